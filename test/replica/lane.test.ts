import { expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import type { Batch, LanePlace, Transaction } from '../../src/protocol/types/index.ts'
import type { ReplicaContext } from '../../src/replica/context.ts'
import { LANES } from '../../src/replica/execution/lane-heads.ts'
import { Lane, type LaneModules } from '../../src/replica/intake/lane.ts'

const { sha256 } = nativeSuite
const OPTIONS = { gatherMs: 20, gatheredMax: 100, batchesInFlightMax: 4 }
const TRANSACTION = { bytes: new Uint8Array([1]), validUntilMs: 5 } as unknown as Transaction

/** One life of an author whose ledger ends with this head. */
function live(start: number, head: LanePlace, room = () => Infinity): { readonly lane: Lane; pack(): LanePlace } {
  const packed: Batch[] = []
  const views = { current: { view: { id: 0 }, bounds: { costMax: 100 } } }
  const context = { self: 0, networkId: new Uint8Array(32), sha256, views } as unknown as ReplicaContext
  const state = new TextEncoder().encode(JSON.stringify(head))
  const modules = {
    clock: { soon: (run: () => void) => run(), after: () => () => undefined },
    execution: { chain: { codeCostOf: () => 0 } },
    ordering: {
      cores: { signer: { sign: () => new Uint8Array(64) } },
      uplink: { room, unblocked() {}, finalized() {}, reset() {} },
    },
    ledger: { get: (key: string) => (key === `${LANES}/0` ? state : undefined) },
    report: ({ batch }: { readonly batch: Batch }) => packed.push(batch),
    runtime: { highestCostOf: () => 1 },
  } as unknown as LaneModules
  const lane = new Lane({ ...modules, context }, OPTIONS, start)
  const pack = (): LanePlace => {
    lane.add(TRANSACTION)
    const { incarnation, number } = packed.at(-1) as Batch
    return { incarnation, number }
  }
  return { lane, pack }
}

it('a replica picks a new incarnation of its lane at each restart, even if none of its batches executed', () => {
  // The head is ahead of the start counter, because a view change began another incarnation.
  const head = { incarnation: 6, number: 4 }
  const used = [6, 7, 8].map((start) => live(start, head).pack())
  expect(new Set(used.map(({ incarnation }) => incarnation)).size).toBe(3)
  for (const { incarnation, number } of used) {
    expect(incarnation).toBeGreaterThan(head.incarnation)
    expect(number).toBe(1)
  }
})

it('a replica that restarts after a view change moves its lane to a higher incarnation', () => {
  const head = { incarnation: 0, number: 0 }
  const before = live(1, head)
  before.lane.renew()
  expect(live(2, head).pack().incarnation).toBeGreaterThan(before.pack().incarnation)
})

it("a replica that lost its start counter still picks a higher incarnation than that of its lane's head", () => {
  const head = live(9, { incarnation: 0, number: 0 }).pack()
  const [first, second] = [live(1, head).pack(), live(2, head).pack()]
  expect(first.incarnation).toBeGreaterThan(head.incarnation)
  expect(second.incarnation).toBeGreaterThan(first.incarnation)
})

it('a restarted replica moves its lane to a higher incarnation if catch-up shows that the current one was used before the restart', () => {
  const NOTHING = { incarnation: 0, number: 0 }
  // Both lives are the first start by their own count: the second one has only the key file.
  const earlier = live(1, NOTHING)
  const head = [earlier.pack(), earlier.pack()].at(-1) as LanePlace
  const { lane, pack } = live(1, NOTHING)
  lane.taken(head)
  expect(pack().incarnation).toBeGreaterThan(head.incarnation)
})

it('L9: a replica withdraws from its lane only those transactions that are about to expire and have never been sent in a batch', () => {
  let room = Infinity
  const { lane, pack } = live(1, { incarnation: 0, number: 0 }, () => room)
  pack()
  room = 0
  lane.renew()
  const [early, late] = [6, 20].map((validUntilMs) => ({ ...TRANSACTION, validUntilMs }))
  lane.add(early)
  lane.add(late)
  expect([lane.withdraw(10), lane.gathered]).toEqual([[early], 2])
})
