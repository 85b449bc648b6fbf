import { describe, expect, it, vi } from 'vitest'
import { DAY_MS } from '../../src/base/units.ts'
import { pollUntil, sleep } from '../../src/platform/timers.ts'

describe('sleep', () => {
  it('a 30-day sleep does not overflow its timer and end early, and can be aborted', async () => {
    const stop = new AbortController()
    const [long, short] = [30 * DAY_MS, 50].map((ms) => sleep(ms, stop.signal).then(() => ms))
    expect(await Promise.race([long, short])).toBe(50)
    stop.abort()
    expect(await long).toBe(30 * DAY_MS)
  })

  it('lets other timers run even if the duration is 0', async () => {
    const other = vi.fn()
    setTimeout(other, 0)
    await sleep(0, new AbortController().signal)
    expect(other).toHaveBeenCalled()
  })
})

describe('pollUntil', () => {
  it('stops at the first check that succeeds', async () => {
    let checks = 0
    expect(await pollUntil(async () => ++checks === 3, { intervalMs: 1, timeoutMs: 60_000 })).toBe(true)
    expect(checks).toBe(3)
  })

  it.each([true, false])('checks exactly once without time to wait, and returns %s', async (result) => {
    const isDone = vi.fn(() => result)
    expect(await pollUntil(isDone, { intervalMs: 60_000, timeoutMs: 0 })).toBe(result)
    expect(isDone).toHaveBeenCalledOnce()
  })

  it('gives up only after the timeout', async () => {
    const startMs = performance.now()
    expect(await pollUntil(() => false, { intervalMs: 1, timeoutMs: 20 })).toBe(false)
    expect(performance.now() - startMs).toBeGreaterThanOrEqual(20)
  })
})
