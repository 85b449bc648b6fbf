import { expect, it } from 'vitest'
import { metricsOf } from '../../../src/node/api/metrics.js'
import type { ApiModules } from '../../../src/node/api/modules.js'

it.each([
  ['etalon_disk_free_bytes', 'diskFreeBytes', 5_000, 5_000],
  ['etalon_consensus_key_since_seconds', 'keySinceMs', 5_000, 5],
])('%s has a sample only while its value is known', async (name, field, value, shown) => {
  let status = {}
  const { registry } = metricsOf({ replica: { status: () => status } } as unknown as ApiModules)
  const samples = async () => (await registry.getSingleMetricAsString(name)).match(/^etalon.*/gm)
  expect(await samples()).toBeNull()
  status = { [field]: value }
  expect(await samples()).toEqual([`${name} ${shown}`])
  status = { [field]: 0 }
  expect(await samples()).toEqual([`${name} 0`])
  status = {}
  expect(await samples()).toBeNull()
})
