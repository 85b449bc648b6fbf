import { setTimeout } from 'node:timers/promises'
import type { RouteModules } from './modules.ts'

/**
 * Age of the newest block from which a read with `recent` makes an idle network produce another. Readers therefore
 * cause at most one block in this time.
 * @limit ms. Beyond the limit: The read waits for a new block.
 */
export const RECENT_BLOCK_MS_MAX = 60_000
/**
 * Maximum time that a read with `recent` waits for a new block.
 * @limit ms. Beyond the limit: It is answered from the old block.
 */
const RECENT_WAIT_MS_MAX = 3_000
const POLL_MS = 25

/**
 * Returns a function that waits until the newest block is recent. A block's time is the only proof that a state is
 * current, and an idle network makes no blocks. Concurrent reads share one attempt.
 */
export function recentBlocks({ askVoters, ledger, replica }: RouteModules): (key: string) => Promise<void> {
  const isRecent = (): boolean => replica.status().timeMs - ledger.tip().header.timeMs <= RECENT_BLOCK_MS_MAX
  async function renew(key: string): Promise<void> {
    const signal = AbortSignal.timeout(RECENT_WAIT_MS_MAX)
    // An observer cannot order anything, so it repeats the read at the voters.
    if (replica.isObserver()) askVoters?.(`/v1/state/${encodeURIComponent(key)}?recent=true`, RECENT_WAIT_MS_MAX)
    else replica.requestBlock()
    while (replica.isRunning() && !isRecent() && !signal.aborted) {
      replica.flush()
      await setTimeout(POLL_MS)
    }
  }
  let attempt: Promise<void> | undefined
  return async (key) => {
    if (isRecent()) return
    attempt ??= renew(key).finally(() => {
      attempt = undefined
    })
    await attempt
  }
}
