import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startNetwork } from 'etalon'
import { weightRegistry } from './contract.js'

test('one organization registers a weight, and a laboratory signs its calibration', async (t) => {
  const { nodes, adminKey, stop } = await startNetwork({ contracts: [weightRegistry] })
  t.after(stop)
  const weights = nodes[0].contract(weightRegistry)
  await weights.register({ id: 'kg-7', nominalGram: 1_000, accuracyClass: 'F1' })
  const calibration = { id: 'kg-7', errorMicrogram: -3_500, uncertaintyMicrogram: 1_500 }
  const { result } = await weights.calibrate(calibration, { key: adminKey('notified') })
  assert.equal(result?.conforms, true)
  assert.equal((await weights.weight({ id: 'kg-7' })).calibration?.laboratory, 'notified')
})
