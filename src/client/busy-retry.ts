import { busyMs, confirmedRefusal, type FailedAttempt } from './attempts.js'
import { pause } from './environment.js'
import type { Requests } from './requests.js'

/** Shortest pause, whatever a replica asks for, ms. */
const PAUSE_MS_MIN = 50

/** The result of asking the replicas once. */
export type Round<T> = { readonly value: T } | { readonly attempts: readonly FailedAttempt[] }

/** Repeats a read that failed while a replica was busy, until the client's timeout. Returns the last round. */
export async function retryWhileBusy<T>(requests: Requests, ask: () => Promise<Round<T>>): Promise<Round<T>> {
  const { clock, timeoutMs } = requests
  const endMs = clock.monotonicMs() + timeoutMs
  for (;;) {
    const round = await ask()
    if ('value' in round || confirmedRefusal(round.attempts, requests.witnesses) !== undefined) return round
    const askedMs = busyMs(round.attempts)
    if (askedMs === undefined) return round
    const pauseMs = Math.max(askedMs, PAUSE_MS_MIN)
    if (clock.monotonicMs() + pauseMs >= endMs) return round
    await pause(clock, pauseMs)
  }
}
