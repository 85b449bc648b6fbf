import { afterEach, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { decodeFrame, encodeFrame } from '../../../src/protocol/codec/frame.ts'
import { OBSERVER_LAG_MS_MAX } from '../../../src/replica/ordering/timing.ts'
import { type InProcessNetwork, until } from '../../support/in-process.ts'
import { numberOf, observedNetwork } from '../../support/observed-network.ts'
import { skippingClock } from '../../support/skipping-clock.ts'

/** An observer measures its lag against the height that f + 1 voters report, because one of them is correct. */

const OBSERVER = 4

let network: InProcessNetwork
afterEach(() => network.close())

const lagMs = () => network.get(OBSERVER).replica.status().observer?.lagMs

/** Makes a voter tell the observer of blocks that do not exist. */
function exaggerate(voter: number): void {
  const { transport } = network.get(voter)
  const send = transport.send.bind(transport)
  transport.send = (to, traffic, bytes) => {
    const frame = decodeFrame(nativeSuite.sha256, bytes)
    if (to !== numberOf(OBSERVER) || frame?.kind !== 'status') return send(to, traffic, bytes)
    return send(to, traffic, encodeFrame({ ...frame, status: { ...frame.status, final: frame.status.final + 1_000 } }))
  }
}

async function outlastLagLimit(): Promise<void> {
  const endMs = skippingClock.monotonicMs() + 3 * OBSERVER_LAG_MS_MAX
  await until(() => skippingClock.monotonicMs() >= endMs, 'the lag limit has passed')
}

it('an observer ignores a height that only one voter claims, and trusts a height that f + 1 voters report', async () => {
  network = await observedNetwork()
  exaggerate(3)
  await outlastLagLimit()
  expect(lagMs()).toBe(0)

  exaggerate(2)
  await outlastLagLimit()
  expect(lagMs()).toBeGreaterThan(OBSERVER_LAG_MS_MAX)
})

it('an observer does not claim to be up to date if only one voter is reachable', async () => {
  network = await observedNetwork()
  await Promise.all([1, 2, 3].map((id) => network.stop(id)))
  await outlastLagLimit()
  expect(network.get(OBSERVER).replica.status().connected).toEqual([0])
  expect(lagMs()).not.toBe(0)
})
