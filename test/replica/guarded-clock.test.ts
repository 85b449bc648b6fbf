import os from 'node:os'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../src/base/units.ts'
import { systemClock } from '../../src/node/machine/system-clock.ts'
import { GuardedClock } from '../../src/replica/host/guarded-clock.ts'

const START_MS = Date.UTC(2030, 0)
const YEAR_MS = 365 * DAY_MS

let machine: { passedMs: number; errorMs: number; sleptMs: number; blockMs: number }
let clock: GuardedClock

beforeEach(() => {
  machine = { passedMs: 0, errorMs: 0, sleptMs: 0, blockMs: START_MS }
  const source = {
    ...systemClock,
    nowMs: () => START_MS + machine.passedMs + machine.sleptMs + machine.errorMs,
    monotonicMs: () => machine.passedMs,
    sleptMs: () => 5_000 + machine.sleptMs,
  }
  clock = new GuardedClock(source, () => machine.blockMs)
})
afterEach(() => vi.restoreAllMocks())

/** Changes the machine, and returns the error of the guarded clock. */
function errorAfter(changes: Partial<typeof machine>): number {
  Object.assign(machine, changes)
  return clock.nowMs() - (START_MS + machine.passedMs + machine.sleptMs)
}

describe('L7: the guarded clock', () => {
  it('follows a step of five minutes, and hides a longer one until the clock returns', () => {
    expect([errorAfter({ errorMs: 5 * MINUTE_MS }), errorAfter({ errorMs: 0 })]).toEqual([5 * MINUTE_MS, 0])
    expect(clock.jump).toBeUndefined()
    expect([errorAfter({ errorMs: DAY_MS }), errorAfter({ passedMs: 4_000 })]).toEqual([0, 0])
    expect(clock.jump).toEqual({ aheadMs: DAY_MS, leftMs: 10 * MINUTE_MS - 4_000 })
    expect(errorAfter({ errorMs: 30 })).toBe(30)
    expect(clock.jump).toBeUndefined()
  })

  it.each([
    [5 * MINUTE_MS + 100, 3_001],
    [14 * HOUR_MS, 504_000],
  ])('doubts a jump of %i ms for a hundredth of it, even right after a block', (errorMs, doubtMs) => {
    expect([errorAfter({ errorMs }), errorAfter({ passedMs: doubtMs - 1 })]).toEqual([0, 0])
    expect(errorAfter({ passedMs: doubtMs })).toBe(errorMs)
    expect(errorAfter({ errorMs: errorMs + 2_000 })).toBe(errorMs + 2_000)
  })

  it('adds up the steps of ten minutes, even if blocks follow each of them', () => {
    const step = (minutes, passedMs) =>
      errorAfter({ errorMs: minutes * MINUTE_MS, passedMs, blockMs: clock.nowMs() + passedMs - machine.passedMs })
    expect([step(2, 0), step(4, 4 * MINUTE_MS), step(6, 9 * MINUTE_MS)]).toEqual([2, 4, 4].map((it) => it * MINUTE_MS))
    expect(clock.jump).toEqual({ aheadMs: 2 * MINUTE_MS, leftMs: 3_600 })
    expect([step(4, 9 * MINUTE_MS), step(6, 10 * MINUTE_MS)]).toEqual([4 * MINUTE_MS, 6 * MINUTE_MS])
  })

  it('adds up changes that are too small to be steps', () => {
    for (let i = 1; i <= 400; i++) errorAfter({ errorMs: 900 * i })
    expect(errorAfter({})).toBeLessThanOrEqual(5 * MINUTE_MS)
  })

  it('does not add up the returns of a clock that goes back and forth', () => {
    for (const errorMs of [4, 0, 4, -60, 4].map((it) => it * MINUTE_MS)) expect(errorAfter({ errorMs })).toBe(errorMs)
  })

  it('believes the new time after ten minutes, even if the clock has jumped again meanwhile', () => {
    errorAfter({ errorMs: YEAR_MS })
    expect(errorAfter({ errorMs: 2 * YEAR_MS, passedMs: 10 * MINUTE_MS - 1 })).toBe(0)
    expect(errorAfter({ passedMs: 10 * MINUTE_MS })).toBe(2 * YEAR_MS)
    expect(clock.jump).toBeUndefined()
  })

  it('gives each jump its own ten minutes', () => {
    errorAfter({ errorMs: YEAR_MS })
    errorAfter({ errorMs: 0, passedMs: 9 * MINUTE_MS })
    errorAfter({ errorMs: YEAR_MS })
    expect(errorAfter({ passedMs: 18 * MINUTE_MS })).toBe(0)
  })

  it('takes sleep for no jump, and excuses no later jump with it', () => {
    expect(errorAfter({ sleptMs: 3 * DAY_MS })).toBe(0)
    expect(clock.jump).toBeUndefined()
    expect(errorAfter({ errorMs: 3 * DAY_MS })).toBe(0)
    expect(clock.jump?.aheadMs).toBe(3 * DAY_MS)
  })

  it('takes the return of a clock that was briefly behind for no jump, even if the newest block is old', () => {
    expect(errorAfter({ errorMs: -YEAR_MS, blockMs: START_MS - 30 * DAY_MS })).toBe(-YEAR_MS)
    expect(errorAfter({ errorMs: 0, passedMs: 4_000 })).toBe(0)
    expect(clock.jump).toBeUndefined()
  })

  it('believes a new time as soon as a final block has reached it', () => {
    expect(errorAfter({ errorMs: YEAR_MS })).toBe(0)
    expect(errorAfter({ blockMs: START_MS + YEAR_MS - 1_000 })).toBe(YEAR_MS)
  })
})

it("the machine's clock reports sleep from the system's uptime, and no sleep if that cannot be read", () => {
  const before = systemClock.sleptMs?.() ?? Number.NaN
  const sleptDays = () => Math.round(((systemClock.sleptMs?.() ?? Number.NaN) - before) / DAY_MS)
  const { uptime } = os
  const spy = vi.spyOn(os, 'uptime').mockImplementation(() => uptime() + (2 * DAY_MS) / 1_000)
  expect(sleptDays()).toBe(2)
  spy.mockImplementation(() => {
    throw new Error('EACCES')
  })
  expect(sleptDays()).toBe(2)
})
