import { expect, it } from 'vitest'
import { metricsOf } from '../../../src/node/api/metrics.ts'
import type { ApiModules } from '../../../src/node/api/modules.ts'

it.each([
  ['etalon_disk_free_bytes', 'diskFreeBytes', 5_000, 5_000],
  ['etalon_consensus_key_since_seconds', 'keySinceMs', 5_000, 5],
])('the gauge %s has a sample only while its value is known', async (name, field, value, shown) => {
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

it.each([
  ['etalon_uplink_limited', 1],
  ['etalon_uplink_bytes_per_second', 2_000],
  ['etalon_uplink_queued_bytes', 3_000],
  ['etalon_uplink_window_bytes', 4_000],
  ['etalon_uplink_queueing_delay_seconds', 0.05],
])('the gauge %s exports the matching uplink status field, in Prometheus base units', async (name, shown) => {
  const uplink = { limited: true, bytesPerS: 2_000, queuedBytes: 3_000, windowBytes: 4_000, queueingDelayMs: 50 }
  const { registry } = metricsOf({ replica: { status: () => ({ uplink }) } } as unknown as ApiModules)
  expect((await registry.getSingleMetricAsString(name)).match(/^etalon.*/gm)).toEqual([`${name} ${shown}`])
})
