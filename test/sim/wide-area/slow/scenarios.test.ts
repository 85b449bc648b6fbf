import { expect, it } from 'vitest'
import { runExperiment } from '../../../../src/sim/wide-area/experiment.ts'
import { missesOf, type ScenarioName, WIDE_AREA_SCENARIOS } from '../../../../src/sim/wide-area/scenarios.ts'
import type { Settings } from '../../../../src/sim/wide-area/settings.ts'

it.each<[ScenarioName, Partial<Settings>]>([
  ['full-4', { clients: 600, warmUpSeconds: 2, seconds: 3 }],
  ['two-upload', { bulk: 250, warmUpSeconds: 0, seconds: 5 }],
  ['one-sender', { clients: 100, warmUpSeconds: 3, seconds: 1 }],
  ['slow-uplink', { seconds: 10 }],
  ['slow-downlink', { seconds: 10 }],
  ['broken-link', { rate: 5, warmUpSeconds: 3, seconds: 3 }],
  ['nine-dead', { replicas: 10, dead: 3, seconds: 6 }],
])('the wide-area scenario %s meets its targets in a smaller run: %j', async (name, smaller) => {
  const scenario = WIDE_AREA_SCENARIOS[name]
  expect(missesOf(await runExperiment({ ...scenario.settings, ...smaller }), scenario)).toEqual([])
})
