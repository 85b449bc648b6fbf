import { expect, it } from 'vitest'
import { EtalonError } from '../../src/base/errors.ts'
import { backoffMs, busyMs, type RetryLimits, retry, waitToRetry } from '../../src/client/transport/busy-retry.ts'

/** Repeats an attempt that always asks for the given pauses, on a clock that skips them. Returns the pauses made. */
async function pausesOf(limits: RetryLimits, ...askedMs: readonly number[]): Promise<readonly number[]> {
  const pauses: number[] = []
  const nowMs = (): number => pauses.reduce((sum, ms) => sum + ms, 0)
  const after = (ms: number, callback: () => void): (() => void) => {
    pauses.push(ms)
    queueMicrotask(callback)
    return () => undefined
  }
  const clock = { nowMs, monotonicMs: nowMs, after }
  await retry(
    { clock, ...limits },
    async () => undefined,
    (_, retries) => askedMs[retries],
  )
  return pauses
}

it('the retry loop pauses for as long as a busy replica requests, within the configured bounds', async () => {
  expect(await pausesOf({}, 0, -5, 700, 60_000)).toEqual([50, 50, 700, 60_000])
  expect(await pausesOf({ pauseMsMin: 250, pauseMsMax: 5_000 }, 0, 700, 60_000)).toEqual([250, 700, 5_000])
})

it('the retry loop does not start a pause that would end at or after the deadline', async () => {
  expect(await pausesOf({ endMs: 300 }, 100, 100, 100, 100)).toEqual([100, 100])
})

it('the retry loop ends its pause when the signal aborts, and does not pause again', async () => {
  const stop = new AbortController()
  const waiting = waitToRetry(3_600_000, { signal: stop.signal })
  stop.abort()
  expect(await waiting).toBe(false)
  expect(await pausesOf({ signal: stop.signal }, 100)).toEqual([])
})

it.each([
  [0, 50],
  [3, 400],
  [5_000, 1_000],
])('the backoff after %i retries is jittered around %i ms', (retries, meanMs) => {
  const pauses = Array.from({ length: 100 }, () => backoffMs(retries))
  expect(new Set(pauses).size).toBeGreaterThan(1)
  for (const pauseMs of pauses) expect(Math.abs(pauseMs - meanMs)).toBeLessThanOrEqual(meanMs / 2)
})

it('busyMs returns the shortest requested retry delay, or undefined if enough replicas refuse outright', () => {
  const attempt = (code: string, retryAfterMs: number) => {
    return { url: code, error: EtalonError.reported(code, code), elsewhere: code === 'replica/busy', retryAfterMs }
  }
  const attempts = [attempt('replica/busy', 900), attempt('replica/busy', 300), attempt('probe/no', 1)]
  expect(busyMs(attempts, 2)).toBe(300)
  expect(busyMs(attempts, 1)).toBeUndefined()
  expect(busyMs(attempts.slice(2), 2)).toBeUndefined()
})
