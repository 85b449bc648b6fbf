import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { readHead } from '../../../src/replica/execution/lane-heads.ts'
import { Chain } from '../../../src/replica/execution/staged-chain.ts'
import { Ingress } from '../../../src/replica/peering/ingress.ts'
import { SAVED_MS_MAX, WASTE_MS_PER_SECOND } from '../../../src/replica/peering/peer-time.ts'
import { ByzantineMember } from '../../support/byzantine.ts'
import { InProcessNetwork, until } from '../../support/in-process.ts'
import { skippingClock } from '../../support/skipping-clock.ts'

/** Each step of a replica that opens a batch, or reads blocks for a peer, counts as this much time on any machine, ms. */
const STEP_MS = 50

let network: InProcessNetwork
let member: ByzantineMember
let startedMs: number
let transaction: Uint8Array

const count = (name: string): number => network.get(0).counters.get(name)

beforeEach(async () => {
  let busyMs = 0
  vi.spyOn(skippingClock, 'busyMs').mockImplementation(() => busyMs)
  const { openBatch } = Ingress.prototype
  vi.spyOn(Ingress.prototype, 'openBatch').mockImplementation(function (this: Ingress, ...args) {
    busyMs += STEP_MS
    return openBatch.apply(this, args)
  })
  const { records } = Chain.prototype
  vi.spyOn(Chain.prototype, 'records').mockImplementation(function (this: Chain, ...args) {
    busyMs += STEP_MS
    return records.apply(this, args)
  })
  startedMs = skippingClock.monotonicMs()
  network = new InProcessNetwork(4)
  await Promise.all([0, 1, 2].map((id) => network.start(id)))
  member = await ByzantineMember.join(network, 3)
  await until(() => member.connected().length === 3, 'connections')
  const entry = { category: 'c', subject: 's', payload: 'x' }
  transaction = (await network.encode(network.identity(3), 'logbook', 'append', entry)).bytes
})

afterEach(async () => {
  await member.leave()
  await network.close()
  vi.restoreAllMocks()
})

describe('P3: a peer', () => {
  it.each(['batches', 'pulls'] as const)(
    'cannot exceed its "%s" CPU time budget by making a replica verify batches that follow a gap in their lane',
    async (of) => {
      const behindGap = (i: number) => member.batch([transaction], { place: { incarnation: 1, number: i + 2 } }).bytes
      const batches = Array.from({ length: 64 }, (_, i) => behindGap(i))
      if (of === 'pulls') member.reply({ batches }, 0)
      else for (const batch of batches) member.sendBatch(batch, 0)
      const verified = () => count('client-signatures-checked')
      await until(() => count(`peers.throttled.${of}`) > 0 || verified() === batches.length, 'the pause')
      const allowedMs = SAVED_MS_MAX[of] + (WASTE_MS_PER_SECOND[of] * (skippingClock.monotonicMs() - startedMs)) / 1_000
      expect(verified()).toBeLessThanOrEqual(allowedMs / STEP_MS + 1)
      expect(await network.append(0, 'meanwhile')).toMatchObject({ kind: 'final' })
    },
  )

  it('is not throttled for batches that become final, even if it resends each batch once', async () => {
    for (let round = 1; round <= 6; round++) {
      const batches = Array.from({ length: 20 }, () => member.batch([transaction]).bytes)
      for (const batch of batches) member.sendBatch(batch)
      await until(() => readHead(network.get(0).ledger, 3).number === 20 * round, 'the blocks')
      expect(count('peers.throttled.batches')).toBe(0)
      for (const batch of batches) member.sendBatch(batch, 0)
    }
  })

  it('is throttled for fetching the same blocks a second time, but not the first time', async () => {
    const heights = Array.from({ length: 30 }, (_, i) => i + 1)
    for (const height of heights) await network.append(0, `${height}`)
    for (const height of heights) member.fetch({ fromHeight: height, toHeight: height }, 0)
    await until(() => member.replies().length === heights.length, 'the answers')
    expect(count('peers.throttled.pulls')).toBe(0)
    for (const height of heights) member.fetch({ fromHeight: height, toHeight: height }, 0)
    await until(() => count('peers.throttled.pulls') > 0 || member.replies().length === 2 * heights.length, 'the pause')
    expect(count('peers.throttled.pulls')).toBeGreaterThan(0)
  })
})
