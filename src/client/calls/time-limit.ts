import { EtalonError } from '../../base/errors.ts'
import { TIMER_MS_MAX } from '../../base/units.ts'
import { checkWaitOptions, type WaitOptions } from './call-options.ts'

/** The reason why the caller stopped waiting for a call or query. */
export interface Abandonment {
  readonly isTimeout: boolean
  /** The reason as a clause for error messages, such as `its signal aborted`. */
  readonly text: string
  readonly cause?: unknown
}

/**
 * Calls with the same signal share one listener. Node warns if a signal has more than ten listeners, and adding a
 * listener takes linear time.
 */
const waitingOn = new WeakMap<AbortSignal, { readonly callbacks: Set<() => void>; readonly listener: () => void }>()

/** Returns the reason not to start at all (an aborted signal or a zero timeout), or `undefined` if there is none. */
export function alreadyAbandoned({ signal, timeoutMs }: WaitOptions): Abandonment | undefined {
  if (signal?.aborted === true) return aborted(signal)
  return timeoutMs === 0 ? timedOut(0) : undefined
}

/** Runs `work` with a signal that aborts when the caller's signal aborts or the timeout expires. */
export async function cancellable<T>(
  options: WaitOptions,
  work: (signal: AbortSignal) => Promise<T>,
  errorOf: (why: Abandonment) => EtalonError,
): Promise<T> {
  checkWaitOptions(options)
  const early = alreadyAbandoned(options)
  if (early !== undefined) throw errorOf(early)
  const controller = new AbortController()
  return await untilAbandoned(options, work(controller.signal), (why) => {
    controller.abort()
    return errorOf(why)
  })
}

export function cancelled(what: 'call' | 'query', { text, cause }: Abandonment): EtalonError {
  const outcome = what === 'call' ? ' before it was sent, so it will never execute' : ''
  return new EtalonError('client/cancelled', `the ${what} was abandoned${outcome}: ${text}`, { cause })
}

const timedOut = (ms: number): Abandonment => ({ isTimeout: true, text: `its time limit of ${ms} ms has passed` })
const aborted = ({ reason }: AbortSignal): Abandonment => ({
  isTimeout: false,
  text: 'its signal aborted',
  cause: reason,
})

/**
 * Returns the result of `work`, unless the signal aborts or the timeout expires first.
 * @param abandon cancels the work, and returns the error to throw
 */
export function untilAbandoned<T>(
  { signal, timeoutMs = Number.POSITIVE_INFINITY }: WaitOptions,
  work: Promise<T>,
  abandon: (why: Abandonment) => EtalonError,
): Promise<T> {
  if (signal === undefined && timeoutMs > TIMER_MS_MAX) return work
  return new Promise((resolve, reject) => {
    const unwatch = (): void => {
      clearTimeout(timer)
      unlisten?.()
    }
    const end = (why: Abandonment): void => {
      unwatch()
      reject(abandon(why))
    }
    const late = (): void => end(timedOut(timeoutMs))
    const timer = setTimeout(late, Math.min(timeoutMs, TIMER_MS_MAX))
    const unlisten = signal && listen(signal, () => end(aborted(signal)))
    work.then(resolve, reject).then(unwatch, unwatch)
  })
}

function listen(signal: AbortSignal, callback: () => void): () => void {
  let waiting = waitingOn.get(signal)
  if (waiting === undefined) {
    const callbacks = new Set<() => void>()
    const listener = (): void => {
      for (const call of callbacks) call()
    }
    waiting = { callbacks, listener }
    waitingOn.set(signal, waiting)
  }
  const { callbacks, listener } = waiting
  if (callbacks.size === 0) signal.addEventListener('abort', listener)
  callbacks.add(callback)
  return () => {
    callbacks.delete(callback)
    if (callbacks.size === 0) signal.removeEventListener('abort', listener)
  }
}
