import { expect, it } from 'vitest'
import { runningFindings } from '../../src/apps/operations/running-checkup.ts'
import { DAY_MS } from '../../src/base/units.ts'
import { BlockTimeWatch } from '../../src/replica/status/block-time-watch.ts'
import { BLOCK_TIME_AHEAD_MS_MAX } from '../../src/replica/status/timing.ts'
import { stateOf } from '../cli/states.ts'

const NOW_MS = 1_800_000_000_000

/** Replica 0 of four. The times are offsets from the true time. */
function watching(changes: object) {
  const world = { blockMs: 0, ownMs: 0, peersMs: 0, responding: [1, 2, 3], ...changes }
  const log: string[] = []
  const note = (_: object, text: string) => log.push(text)
  const watch = new BlockTimeWatch({
    context: { self: 0, views: { newest: { replicas: [0, 1, 2, 3].map((id) => ({ id })) } } },
    clock: { nowMs: () => NOW_MS + world.ownMs },
    peering: {
      clocks: { networkMs: () => NOW_MS + world.peersMs },
      measures: { roundTripTo: (id: number) => (world.responding.includes(id) ? 1 : undefined) },
    },
    ledger: { tip: () => ({ header: { timeMs: NOW_MS + world.blockMs } }) },
    logger: { info: note, warn: note },
  })
  return { log, watch, world }
}

it.each([
  ['the largest drift that the voters tolerate', { blockMs: 120_000 }],
  ["a clock that is behind its peers'", { ownMs: -DAY_MS }],
  ["peers' clocks that are behind this one", { peersMs: -DAY_MS }],
  ['a lead while only f peers respond', { blockMs: DAY_MS, responding: [1] }],
])('L7: block time is not reported as ahead for %s', (_, changes) => {
  expect(watching(changes).watch.aheadMs).toBeUndefined()
})

it('L7: block time ahead of all clocks is logged once, and again when they have caught up', () => {
  const { log, watch, world } = watching({ blockMs: 3 * DAY_MS, responding: [1, 2] })
  expect(watch.aheadMs).toBe(3 * DAY_MS)
  watch.check()
  watch.check()
  world.responding = []
  watch.check()
  expect(log).toEqual(['block time is 3 days ahead of the clocks'])
  world.ownMs = 3 * DAY_MS
  watch.check()
  expect(log.slice(1)).toEqual(['the clocks caught up with block time'])
})

it('doctor finds a lead that the replica does not report, unless its clock is known to be behind', () => {
  const timeMs = Date.now() + 12 * BLOCK_TIME_AHEAD_MS_MAX
  const found = (clockAheadMs: number) =>
    runningFindings(stateOf(0, { timeMs, clockAheadMs }).status).filter(({ what }) => what === 'time')
  expect(found(0)).toMatchObject([{ isWarning: true, text: expect.stringContaining('either this clock is behind') }])
  expect(found(-12 * BLOCK_TIME_AHEAD_MS_MAX)).toEqual([])
})
