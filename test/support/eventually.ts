import { backoff } from './backoff.ts'

/** Shorter than the timeout of a test, so that a test reports what it waited for. */
export const WAIT_MS_MAX = 200_000

/** Polls until a condition holds. A rejected promise counts as false. */
export async function eventually(condition: () => boolean | Promise<boolean>, what: string): Promise<void> {
  const end = Date.now() + WAIT_MS_MAX
  const pause = backoff(20)
  let last: unknown
  for (;;) {
    try {
      if (await condition()) return
      last = undefined
    } catch (error) {
      last = error
    }
    if (Date.now() > end) throw new Error(`waited ${WAIT_MS_MAX} ms in vain: ${what}`, { cause: last })
    await pause()
  }
}
