import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TestNetwork } from 'etalon/contracts'
import { weightRegistry } from './contract.js'
import type { Weight } from './records.js'

const WEIGHT = { id: 'kg-7', nominalGram: 1_000, accuracyClass: 'F1' }
const CALIBRATION = { id: 'kg-7', errorMicrogram: -3_500, uncertaintyMicrogram: 1_500 }

function networkWithWeightOf(owner: string): TestNetwork {
  const network = new TestNetwork([weightRegistry])
  assert.equal(network.submit(owner, 'weights', 'register', WEIGHT).status, 'done')
  return network
}

test('a weight conforms if its error and the uncertainty together stay within the limit', () => {
  const network = networkWithWeightOf('maker')
  const within = network.submit('notified', 'weights', 'calibrate', CALIBRATION)
  assert.deepEqual(within.result, { id: 'kg-7', conforms: true })
  const beyond = network.submit('notified', 'weights', 'calibrate', { ...CALIBRATION, errorMicrogram: -3_501 })
  assert.deepEqual(beyond.result, { id: 'kg-7', conforms: false })
})

test('a weight keeps the time of its calibration', async () => {
  const network = networkWithWeightOf('maker')
  network.advance(86_400_000)
  network.submit('notified', 'weights', 'calibrate', CALIBRATION)
  const { calibration } = await network.query<Weight>('weights', 'weight', { id: 'kg-7' })
  assert.equal(calibration?.timeMs, network.timeMs)
})

test('only a laboratory calibrates, and not its own weights', () => {
  const network = networkWithWeightOf('notified')
  assert.throws(() => network.submit('maker', 'weights', 'calibrate', CALIBRATION), { code: 'identity/not-authorized' })
  assert.equal(network.submit('notified', 'weights', 'calibrate', CALIBRATION).code, 'weights/own-weight')
})
