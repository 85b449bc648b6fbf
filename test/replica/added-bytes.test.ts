import { expect, it } from 'vitest'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { addedBytes, ownBytes } from '../../src/replica/execution/added-bytes.ts'
import { Chain, genesisOf, VIEW as REPLICAS, transaction } from '../contracts/support.ts'

const VIEW = { id: 0, replicas: ['honest', 'liar'].map((organization, id) => ({ id, organization })) }
const sized = (organization, length) => ({ organization, bytes: new Uint8Array(length) })
const batchOf = (lane, ...transactions) => ({
  lane,
  transactions,
  bytes: new Uint8Array(transactions.reduce((sum, { bytes }) => sum + bytes.length, 10)),
})

it("ledger space is charged to the caller, but duplicates and forgeries are charged to the batch's author", () => {
  const [own, repeated, forged, last] = [100, 100, 5_000, 7].map((length) => sized('victim', length))
  const executed = {
    transactions: [own, forged, last],
    receipts: [20, 30, 2].map((length) => new Uint8Array(length)),
    stateGrowth: [300, undefined, -1],
  }
  expect(Object.fromEntries(addedBytes(VIEW, [batchOf(0, own), batchOf(1, repeated, forged, last)], executed))).toEqual(
    {
      victim: 100 + 20 + 300 + (7 + 2 - 1),
      honest: 10,
      liar: 10 + 100 + 5_000 + 30,
    },
  )
  expect(Object.fromEntries(ownBytes(executed))).toEqual({ victim: 100 + 20 + 300 + (7 + 2) })
})

it('the runtime reports state growth per transaction that adds up to the actual growth, and omits it for a retired caller or invalid arguments', () => {
  const chain = new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: REPLICAS }))
  const size = () =>
    [...chain.state.entries].reduce((sum, [key, value]) => sum + Buffer.byteLength(key) + value.length, 0)
  const args = { category: 'a', subject: 'b', payload: 'c' }
  const calls = [
    transaction('identity.retire', { from: 'grid', args: { name: 'operator' } }),
    transaction('pki.revoke', { from: 'inmetro', args: { instrument: 'none', reason: 'größer', invalidSinceMs: 1 } }),
    transaction('logbook.append', { from: 'grid', kind: 'operator', args }),
    transaction('logbook.append', { from: 'grid', args: {} }),
    transaction('governance.propose', {
      from: 'grid',
      args: { title: 'größer 🙂', changes: [{ kind: 'roles', organization: 'grid', roles: [] }], expiresMs: 9_000 },
    }),
  ]
  const before = size()
  const execute = () => chain.runtime.execute({ height: 1, timeMs: 2_000 }, calls, chain.state)
  const { changes, stateGrowth: counted } = execute()
  const stateGrowth = counted.settle(new Set())
  // Knowing the new keys saves reads, and changes no figure.
  const added = changes.map(({ key }) => key).filter((key) => !chain.state.entries.has(key))
  expect(execute().stateGrowth.settle(new Set(added))).toEqual(stateGrowth)
  chain.state.apply(changes)
  expect(stateGrowth.slice(1, 4)).toEqual([0, undefined, undefined])
  expect(Math.min(stateGrowth[0], stateGrowth[4])).toBeGreaterThan(200)
  expect(stateGrowth[0] + stateGrowth[4]).toBe(size() - before)
})
