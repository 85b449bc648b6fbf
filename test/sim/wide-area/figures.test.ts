import { expect, it } from 'vitest'
import { type Figures, latencyOf, limitOf, serviceOf } from '../../../src/sim/wide-area/figures.ts'
import type { Call } from '../../../src/sim/wide-area/load.ts'
import { missesOf, WIDE_AREA_SCENARIOS } from '../../../src/sim/wide-area/scenarios.ts'
import { settingsOf } from '../../../src/sim/wide-area/settings.ts'

const call = (state: Call['state'], sentMs: number, endMs = Infinity): Call => ({ state, sentMs, endMs })

it('the share of calls served excludes warm-up calls, and the latency percentiles include pending and expired calls', () => {
  const warmUp = [call('final', 0, 500), call('final', 0, 1_100), call('refused', 0, 0)]
  const measured = [
    call('final', 1_200, 1_300),
    call('refused', 1_200, 1_200),
    call('expired', 1_200, 2_000),
    call('open', 1_500),
  ]
  expect(serviceOf([...warmUp, ...measured], 1_000, 3_000)).toEqual({
    tps: 1,
    servedShare: 0.25,
    gapMs: 1_700,
    refused: 2,
    expired: 1,
  })
  expect(latencyOf(measured, 3_000)).toEqual({ p50Ms: 800, p99Ms: undefined, samples: 3, unanswered: 2 })
  expect(latencyOf(Array(34).fill(measured).flat(), 3_000)).toMatchObject({ p50Ms: 800, p99Ms: 1_500 })
})

it.each([
  [1, undefined, undefined],
  [2, 2, undefined],
  [99, 50, undefined],
  [100, 51, 100],
  [1_000, 501, 991],
])('a percentile needs enough samples: %d give %s and %s', (samples, p50Ms, p99Ms) => {
  const calls = Array.from({ length: samples }, (_, i) => call('final', 0, i + 1))
  expect(latencyOf(calls, 5_000)).toEqual({ p50Ms, p99Ms, samples, unanswered: 0 })
})

it.each([
  [{}, 4_000],
  [{ at: [0] }, 1_000],
  [{ dead: 1 }, 4_500],
  [{ slow: [0], slowUplinkMbit: 12 }, 3_500],
  [{ downlinkMbit: 6 }, 1_000],
  [{ downlinkMbit: 6, at: [0, 1] }, 750],
])('the throughput limit is derived from the link speeds: %j', (given, tps) => {
  expect(limitOf(settingsOf({ uplinkMbit: 24, ...given }), 1_000)).toBeCloseTo(tps)
})

it('the scenario check reports missed targets, unmeasured figures and violations', () => {
  const misses = (figures: Partial<Figures>) => missesOf(figures as Figures, WIDE_AREA_SCENARIOS['full-4'])
  expect(misses({ shareOfLimit: 0.85, leaderChanges: 0, gapMs: 1_000 })).toEqual([])
  expect(misses({ shareOfLimit: 0.849, gapMs: 1_001, violation: 'a fork' })).toEqual([
    'a fork',
    'shareOfLimit is 0.849, but must be at least 0.85',
    'leaderChanges could not be measured',
    'gapMs is 1001, but must be at most 1000',
  ])
})
