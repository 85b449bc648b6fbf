import { expect, it } from 'vitest'
import { runExperiment } from '../../../../src/sim/wide-area/experiment.ts'
import { missesOf, WIDE_AREA_SCENARIOS } from '../../../../src/sim/wide-area/scenarios.ts'

it.each(Object.entries(WIDE_AREA_SCENARIOS))('the wide-area scenario %s meets its targets', async (_, scenario) => {
  expect(missesOf(await runExperiment(scenario.settings), scenario)).toEqual([])
})

it('under sustained overload, replicas refuse transactions instead of letting them expire', async () => {
  const figures = await runExperiment({ uplinkMbit: 1, rate: 200, payloadBytes: 4_000, seconds: 100 })
  expect(figures).toMatchObject({ expired: 0, leaderChanges: 0, violation: undefined })
  expect(figures.refused).toBeGreaterThan(0)
})

it('a wide-area experiment counts the transactions that expire while there is no quorum', async () => {
  const figures = await runExperiment({ replicas: 2, cut: [[0, 1]], rate: 1, seconds: 120 })
  expect(figures).toMatchObject({ tps: 0, gapMs: 120_000 })
  expect(figures.expired).toBeGreaterThan(0)
})
