import { checkingWith, type SealChecker, type Sealed } from '../../src/apps/bills/index.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import type { CryptographicVerdict } from '../../src/metrology/rules/pki/signed-record.ts'
// The page is one file, so it carries the worker's code.
import SealWorker from './seal-worker.ts?worker&inline'

/** Checks a smart meter export's signatures in workers. WebCrypto lacks their curve, and JavaScript takes ms for each. */

const WORKERS_MAX = 8
const SEALS_PER_MESSAGE = 32

type Verdicts = readonly CryptographicVerdict[]

const idOf = ({ signedText, seal }: Sealed): string => `${signedText} ${seal}`

/** Returns a checker that remembers its verdicts, so that a change to the bill repeats none of the work. */
export function workerChecker(): SealChecker {
  const known = new Map<string, CryptographicVerdict>()
  return async (readings, onProgress) => {
    const waiting = readings
      .filter((it) => !known.has(idOf(it)))
      .map(({ signedText, seal }): Sealed => ({ signedText, seal }))
    let done = readings.length - waiting.length
    const count = Math.min(
      navigator.hardwareConcurrency || 1,
      WORKERS_MAX,
      Math.ceil(waiting.length / SEALS_PER_MESSAGE),
    )
    const helpers = Array.from({ length: count }, startHelper)
    const work = async ({ check }: Helper): Promise<void> => {
      while (waiting.length > 0) {
        const part = waiting.splice(-SEALS_PER_MESSAGE)
        const verdicts = await check(part)
        for (const [index, reading] of part.entries()) known.set(idOf(reading), verdicts[index] ?? 'not-checked')
        done += part.length
        onProgress(done)
      }
    }
    try {
      await Promise.all(helpers.map(work))
    } finally {
      waiting.length = 0
      for (const { stop } of helpers) stop()
    }
    return readings.map((it) => known.get(idOf(it)) ?? 'not-checked')
  }
}

interface Helper {
  readonly check: (part: readonly Sealed[]) => Promise<Verdicts>
  readonly stop: () => void
}

/** Starts a worker. Whoever publishes the page may forbid workers, and then the page's own thread does the work. */
function startHelper(): Helper {
  let worker: Worker | undefined
  try {
    worker = new SealWorker()
  } catch {
    // `check` falls back.
  }
  const inWorker = (part: readonly Sealed[]) =>
    new Promise<Verdicts | undefined>((resolve) => {
      if (worker === undefined) return resolve(undefined)
      worker.onmessage = ({ data }) => resolve(data)
      worker.onerror = () => resolve(undefined)
      worker.postMessage(part)
    })
  const stop = (): void => {
    worker?.terminate()
    worker = undefined
  }
  const check: Helper['check'] = async (part) => {
    const verdicts = await inWorker(part)
    if (verdicts !== undefined) return verdicts
    stop()
    return await checkingWith(nobleSuite)(part, () => undefined)
  }
  return { check, stop }
}
