import { expect, it, vi } from 'vitest'
import { Pacer } from '../../../src/replica/ordering/flow/spreading/pacer.ts'
import { Scheduler } from '../../../src/sim/scheduler.ts'

it('L11: a lane that is held back for a lagging member resumes although nothing more arrives', async () => {
  const scheduler = new Scheduler()
  const clock = { monotonicMs: () => scheduler.nowMs, after: (ms, callback) => scheduler.after(ms, callback) }
  const [report, isMemberLagging] = [vi.fn(), vi.fn(() => false)]
  const pacer = new Pacer({ clock, report, flights: { isMemberLagging } })
  pacer.noteSpread(80)
  expect(pacer.holdsBack(0)).toBe(false)
  isMemberLagging.mockReturnValue(true)
  expect([pacer.holdsBack(0), pacer.holdsBack(0)]).toEqual([true, true])
  await scheduler.runUntil(79)
  expect(report).not.toHaveBeenCalled()
  await scheduler.runUntil(80)
  expect([report.mock.calls, pacer.holdsBack(80)]).toEqual([[[{ kind: 'pacing-ended' }]], false])
})
