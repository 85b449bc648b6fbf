import { describe, expect, it } from 'vitest'
import type { ReplicaCore } from '../../src/consensus/index.ts'
import type { Batch, Digest, Evidence, Verified } from '../../src/protocol/types/index.ts'
import { markVerified } from '../../src/protocol/types/verified.ts'
import type { ReplicaContext } from '../../src/replica/context.ts'
import { BatchStore } from '../../src/replica/execution/batch-store.ts'
import { BatchIntake } from '../../src/replica/ordering/batch-intake.ts'
import type { Ingress } from '../../src/replica/peering/ingress.ts'
import { testBatch } from '../consensus/cluster.ts'

const FULL = 512
const FULL_BYTES = 256 * 1_024
const VICTIM = 1
const FLOOD = 3

/** A full batch by default. */
function full(lane: number, number: number, transactions = FULL, bytes = FULL_BYTES): Batch {
  const batch = testBatch(lane, number)
  const [transaction = expect.fail('no transaction')] = batch.transactions
  return {
    ...batch,
    transactions: Array.from({ length: transactions }, () => ({
      ...transaction,
      authentication: { mode: 'vouched', client: 'c' },
    })),
    bytes: new Uint8Array(bytes),
  }
}

/** An intake whose verifications end when the test requests it. */
function intake() {
  const begun: Batch[] = []
  const ends = new Map<Digest, (good: boolean) => void>()
  const taken: Digest[] = []
  const accused: Evidence[] = []
  const wire = new Map<Uint8Array, Batch>()
  const paid = new Map<number, number>()
  let opened = 0
  const ingress: Partial<Ingress> = {
    openBatch: (bytes, { wants = () => true } = {}) => {
      const batch = wire.get(bytes)
      if (batch === undefined || !wants(batch)) return undefined
      opened += 1
      return batch
    },
    signaturesOf: ({ transactions }) => transactions.length,
    verifyBatch: (batch) => {
      begun.push(batch)
      return new Promise<Verified<Batch> | undefined>((resolve) =>
        ends.set(batch.digest, (good) => resolve(good ? markVerified(batch) : undefined)),
      )
    },
    ownBatch: (batch) => markVerified(batch),
    reject: () => undefined,
  }
  const view = { id: 0 }
  const context = { views: { current: { view } } } as unknown as ReplicaContext
  const store = new BatchStore(context)
  const named = new Set<Digest>()
  const held = { incarnation: 0, number: 0 }
  const core = { namesBatch: (digest: Digest) => named.has(digest), heldPosition: () => held } as ReplicaCore
  const one = new BatchIntake({
    context,
    peering: {
      budgets: { ban: () => undefined, charge: () => undefined },
      ingress: ingress as Ingress,
      time: {
        charge: (peer, _, ms) => void paid.set(peer, (paid.get(peer) ?? 0) + ms),
        chargeCopy: () => undefined,
        deposit: () => undefined,
        stopwatch: () => () => 0,
      },
    },
    cores: { changing: undefined, core, wantsBatch: () => true },
    evidence: { add: (evidence) => accused.push(evidence) },
    report: (event) => {
      if (event.kind === 'failed') throw event.error
      if (event.kind === 'batch-verified') taken.push(event.batch.digest)
    },
    execution: { store },
  })
  const give = (batch: Batch, from = batch.lane) => {
    const bytes = batch.bytes
    wire.set(bytes, batch)
    return one.take(from, bytes)
  }
  const end = async (batch: Batch, good = true): Promise<void> => {
    ends.get(batch.digest)?.(good)
    await new Promise((resolve) => setImmediate(resolve))
  }
  return { one, paid, begun, taken, accused, named, held, view, give, end, opened: () => opened }
}

/** Returns whether the reader of the batch must wait. */
const waits = (pending: void | Promise<void>): boolean => pending !== undefined

it('P3: a peer is charged less for forwarding a batch than for authoring it', () => {
  const { give, paid } = intake()
  void give(full(FLOOD, 1))
  void give(full(FLOOD, 2), VICTIM)
  expect(paid.get(VICTIM)).toBeLessThan(paid.get(FLOOD) ?? 0)
})

describe('P2: the batch intake', () => {
  it('queues up to 8 MiB per forwarding peer for batches that a proposal references', () => {
    const { one, give, named } = intake()
    const batches = Array.from({ length: 64 }, (_, i) => full(FLOOD, i + 1))
    for (const { digest } of batches) named.add(digest)
    for (const batch of batches) void give(batch, VICTIM)
    expect(batches.filter(({ digest }) => one.isUnderWay(digest))).toHaveLength(2 + 32)
    for (const batch of batches) void give(batch, 2)
    expect(batches.filter(({ digest }) => one.isUnderWay(digest))).toHaveLength(64)
  })

  it("starts verifying an author's batch immediately, even during a flood from another author", async () => {
    const { begun, give } = intake()
    for (let number = 1; number <= 12; number++) void give(full(FLOOD, number))
    expect(begun.map(({ lane }) => lane)).toEqual([FLOOD, FLOOD])
    void give(full(VICTIM, 1))
    expect(begun.at(-1)).toMatchObject({ lane: VICTIM, number: 1 })
  })

  it.each([0, 3, 6])('makes a batch in lane %i wait for at most one batch per flooded lane', async (lane) => {
    const { begun, give, end } = intake()
    const flooded = [0, 1, 2, 3, 4, 5, 6].filter((other) => other !== lane)
    for (const other of flooded) for (let number = 1; number <= 6; number++) void give(full(other, number))
    const before = begun.length
    void give(full(lane, 1))
    for (let i = 0; !begun.some((batch) => batch.lane === lane); i++)
      await end(begun[i] ?? expect.fail('none under way'))
    expect(begun.length - before).toBeLessThanOrEqual(flooded.length + 1)
  })

  it('stops reading from an author that has too many batches awaiting verification, but keeps reading from other peers', async () => {
    const { begun, give, end } = intake()
    const held: (void | Promise<void>)[] = []
    for (let number = 1; held.at(-1) === undefined; number++) {
      expect(number).toBeLessThan(30)
      held.push(give(full(FLOOD, number)))
    }
    expect(held.length).toBe(2 + 16)
    expect(waits(give(full(VICTIM, 1)))).toBe(false)
    expect(waits(give(full(FLOOD, 40), VICTIM))).toBe(false)
    let goesOn = false
    void held.at(-1)?.then(() => {
      goesOn = true
    })
    await end(begun[0] ?? expect.fail('nothing under way'))
    expect(goesOn).toBe(true)
  })

  it('drops a forwarded batch if its lane has too many batches awaiting verification, unless a proposal references that batch', () => {
    const { one, give, named } = intake()
    for (let number = 1; number <= 18; number++) void give(full(FLOOD, number))
    const [left, wanted] = [full(FLOOD, 50), full(FLOOD, 51)]
    named.add(wanted.digest)
    void give(left, VICTIM)
    void give(wanted, VICTIM)
    expect([left, wanted].map(({ digest }) => one.isUnderWay(digest))).toEqual([false, true])
  })

  it('verifies batches in lane order', async () => {
    const { begun, give, end } = intake()
    for (const number of [1, 2, 9, 4, 7, 3]) void give(full(FLOOD, number))
    for (let i = 0; i < 6; i++) await end(begun[i] ?? expect.fail('nothing under way'))
    expect(begun.map(({ number }) => number)).toEqual([1, 2, 3, 4, 7, 9])
  })

  it('verifies a batch only once, even if another peer sends it again during and after verification', async () => {
    const { begun, give, end, taken } = intake()
    const batch = full(FLOOD, 1)
    void give(batch)
    void give(batch, VICTIM)
    await end(batch)
    void give(batch, VICTIM)
    expect(begun).toHaveLength(1)
    // The store dropped it meanwhile. It is accepted again without verification.
    expect(taken).toEqual([batch.digest, batch.digest])
  })

  it("remembers an invalid batch, and drops its author's other queued batches", async () => {
    const { begun, accused, give, end, one, opened } = intake()
    const batches = [1, 2, 3, 4].map((number) => full(FLOOD, number))
    for (const batch of batches) void give(batch)
    const [first = expect.fail(), , third = expect.fail()] = batches
    await end(first, false)
    expect(accused).toEqual([{ replica: FLOOD, reason: 'bad-batch', messages: [first.bytes] }])
    expect(begun).toHaveLength(2)
    expect(one.isUnderWay(third.digest)).toBe(false)
    const before = opened()
    void give(first)
    expect(opened()).toBe(before)
  })

  it('discards a batch if the view ends during its verification', async () => {
    const { give, end, taken, view } = intake()
    const batch = full(FLOOD, 1)
    void give(batch)
    view.id = 1
    await end(batch)
    expect(taken).toEqual([])
  })
})

describe('P2: batches whose signatures are expensive to verify', () => {
  function signed(number: number): Batch {
    const batch = full(FLOOD, number, 100, 1_000)
    const authentication = { mode: 'signed', keyType: 'p256', publicKey: '' } as const
    return { ...batch, transactions: batch.transactions.map((it) => ({ ...it, authentication })) }
  }

  it('are verified once each and in order, from the start of a new lane up to its first gap', () => {
    const { begun, give } = intake()
    for (const number of [1, 2, 1, 3, 5, 6]) void give(signed(number))
    expect(begun.map(({ number }) => number)).toEqual([1, 2, 3])
  })

  it('are skipped after a gap in their lane, unless a proposal references them or another peer forwards them', () => {
    const { begun, give, named } = intake()
    named.add(signed(3).digest)
    for (const number of [2, 3]) void give(signed(number))
    void give(signed(4), VICTIM)
    void give(full(FLOOD, 9, 100, 1_000))
    expect(begun.map(({ number }) => number)).toEqual([3, 4, 9])
  })

  it('are no longer skipped once the gap in their lane is filled', () => {
    const { begun, give, held } = intake()
    for (const number of [5, 6]) void give(signed(number))
    Object.assign(held, { incarnation: signed(1).incarnation, number: 4 })
    void give(signed(7))
    expect(begun.map(({ number }) => number)).toEqual([7])
  })

  it("are charged to their author's time budget once when skipped, even if they arrive three times, and again when verified", () => {
    const { begun, give, held, paid } = intake()
    for (let i = 0; i < 3; i++) void give(signed(2))
    expect([begun.length, Math.round(paid.get(FLOOD))]).toEqual([0, 30])
    Object.assign(held, { incarnation: signed(1).incarnation, number: 1 })
    void give(signed(2))
    expect([begun.length, Math.round(paid.get(FLOOD))]).toEqual([1, 60])
  })
})
