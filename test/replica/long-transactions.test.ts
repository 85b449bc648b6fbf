import { describe, expect, it } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { GOOD_LINK } from '../../src/sim/network.ts'
import { EPOCH_MS } from '../../src/sim/process.ts'
import { type Call, TransactionMaker } from '../../src/sim/transactions.ts'
import { World } from '../../src/sim/world.ts'

const args = { category: 'c', subject: 's', payload: 'long' }
const CALL: Call = { organization: 0, who: 'vouched', contract: 'logbook', method: 'append', args }
const ROUNDS = 5

describe('N4a: slow transactions', () => {
  // Two calls of the costliest methods fill a block. The longest one takes less than 1 s, and more on a slow machine.
  it.each([1_000, 3_000])(
    'become final with at most 1 s of overhead and no leader change, even if each one runs for %i ms',
    async (transactionMs) => {
      const random = new Random(1)
      const world = new World({ n: 4, random, link: GOOD_LINK, transactionMs })
      const { scheduler, machines } = world
      const maker = new TransactionMaker(world.crypto, world.genesis, random)
      for (const machine of machines) world.start(machine)
      while (machines.some(({ running }) => running === undefined)) await scheduler.runUntil(scheduler.nowMs + 1)
      await scheduler.runUntil(scheduler.nowMs + 3_000)
      for (let round = 0; round < ROUNDS; round++) {
        const outcomes: string[] = []
        for (const call of [CALL, CALL]) {
          const { bytes, client } = maker.encode(call, EPOCH_MS + scheduler.nowMs + 50_000)
          world.submit(world.machine(0), bytes, { client: client as string }, ({ kind }) => outcomes.push(kind))
        }
        await scheduler.runUntil(scheduler.nowMs + 2 * transactionMs + 1_000, () => outcomes.length === 2)
        expect(outcomes).toEqual(['final', 'final'])
      }
      expect(world.violations).toEqual([])
      expect(machines.map(({ running }) => running?.replica.status().regency)).toEqual([1, 1, 1, 1])
    },
  )
})
