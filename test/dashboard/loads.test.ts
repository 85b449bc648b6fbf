import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { Loads } from '../../dashboard/src/loads.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

function started(loads: Loads<string>) {
  const { promise, resolve, reject } = Promise.withResolvers<string>()
  const done = loads.start(() => promise)
  return {
    ends: (data: string) => Promise.all([resolve(data), done]),
    fails: (message: string) => Promise.all([reject(new Error(message)), done]),
  }
}

it('shows a slow load although another has started, unless that one has ended first', async () => {
  const loads = new Loads<string>()
  const [first, second, third] = [started(loads), started(loads), started(loads)]
  await first.ends('first')
  expect(loads.state).toEqual({ data: 'first' })
  await third.ends('third')
  await second.ends('second')
  expect(loads.state).toEqual({ data: 'third' })
})

it('keeps the data beside the error of a refresh, until a load succeeds', async () => {
  const loads = new Loads<string>()
  await started(loads).ends('old')
  await started(loads).fails('offline')
  expect(loads.state).toEqual({ data: 'old', error: 'offline' })
  expect(loads.waitMs(60_000)).toBe(15_000)
  await started(loads).ends('new')
  expect(loads.state).toEqual({ data: 'new' })
})

it('pauses from the end of a load, and waits ever longer for loads that hang', async () => {
  const loads = new Loads<string>()
  expect(loads.waitMs(5_000)).toBe(0)
  const slow = started(loads)
  vi.advanceTimersByTime(45_000)
  expect(loads.waitMs(5_000)).toBe(15_000)
  await slow.ends('slow')
  expect(loads.waitMs(5_000)).toBe(5_000)
  for (const waitMs of [60_000, 120_000, 240_000]) {
    started(loads)
    expect(loads.waitMs(5_000)).toBe(waitMs)
  }
})
