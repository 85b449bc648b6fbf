import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS, type Effect } from '../../../src/consensus/index.ts'
import type { Digest, ReplicaId } from '../../../src/protocol/types/index.ts'
import { Cluster, testBatch } from '../cluster.ts'
import { all, OneReplica, sent } from '../specification/one-replica.ts'

/**
 * An author that sends its batches only to the leader (rule L5). Replica 1 leads regency 1. Lane 3 belongs to the
 * author.
 */

const LEADER = 1
const AUTHOR = 3
const WAIT_MS = DEFAULT_TIMINGS.paceTurnMs / 2
const digest = (number: number, lane = AUTHOR) => testBatch(lane, number).digest
const named = (effects: readonly Effect[]) => sent(effects, 'propose').flatMap(({ value }) => value.batches)

/** Two replicas fetch the leader's batch of lane 3, and the block becomes final. */
function fetched(one: OneReplica, number: number, by: readonly ReplicaId[] = [0, 2]): void {
  const effects = [...one.giveBatch(number, AUTHOR), ...one.wait(100)]
  expect(named(effects)).toContain(digest(number))
  for (const from of by) one.step({ kind: 'fetched', from, batches: [digest(number)] })
  const height = sent(effects, 'propose')[0]?.height ?? expect.fail('no proposal')
  const value = sent(effects, 'propose')[0]?.value ?? expect.fail('no proposal')
  one.writes(height, value, 1, one.others)
  one.accepts(height, value, 1, one.others)
  one.write()
}

const shows = (one: OneReplica, from: ReplicaId, number: number) =>
  one.hear(from, { lanes: [{ lane: AUTHOR, incarnation: 1, number }] })

function withoutStanding(one = new OneReplica(LEADER)): OneReplica {
  for (const number of [1, 2, 3]) fetched(one, number)
  expect(one.core.status().withoutStanding).toEqual([AUTHOR])
  return one
}

describe('L5: poorly distributed batches:', () => {
  it('a lane is penalized once f + 1 members have had to fetch three of its batches', () => {
    const one = new OneReplica(LEADER)
    for (const number of [1, 2]) fetched(one, number)
    // One replica alone may lie. The author does not count, nor does a repeated fetch.
    fetched(one, 3, [0, 0, AUTHOR])
    fetched(one, 4, [2])
    expect(one.core.status().withoutStanding).toEqual([])
    for (const number of [5, 6, 7]) fetched(one, number)
    expect(one.core.status().withoutStanding).toEqual([AUTHOR])
  })

  it("the leader forwards a penalized lane's batches, and proposes them once a quorum, not counting their author, holds them", () => {
    const one = withoutStanding()
    const effects = one.giveBatch(4, AUTHOR)
    expect(all(effects, 'send-batch')).toMatchObject([{ to: [0, 2], digest: digest(4) }])
    expect(named([...effects, ...shows(one, 0, 4), ...shows(one, AUTHOR, 4), ...one.wait(50)])).toEqual([])
    expect(named(shows(one, 2, 4))).toEqual([digest(4)])
  })

  it("a penalized lane's batch is delayed by at most half the target time for a proposal, and other lanes are not delayed", () => {
    const one = withoutStanding()
    const timer = all(one.giveBatch(4, AUTHOR), 'set-timer')
    expect(timer).toMatchObject([{ timer: 'propose', afterMs: WAIT_MS }])
    const effects = [...one.giveBatch(1, 0), ...one.wait(WAIT_MS - 5, 10)]
    expect(named(effects)).toContain(digest(1, 0))
    expect(named(effects)).not.toContain(digest(4))
    expect(named(one.wait(20, 10))).toContain(digest(4))
  })

  it("the leader uses only part of its send window to forward a penalized lane's batches", () => {
    const one = withoutStanding()
    one.step({ kind: 'measured', roundTripMs: 0, proposalMs: 0, windowBytes: 500 })
    const give = (number) => one.take({ ...testBatch(AUTHOR, number), bytes: new Uint8Array(100) })
    const effects = [...[4, 5, 6, 7].flatMap(give), ...one.wait(900)]
    expect(all(effects, 'send-batch').map((it) => it.digest)).toEqual([digest(4), digest(5)])
    expect(named(effects)).not.toContain(digest(6))
    expect(named([...shows(one, 0, 7), ...shows(one, 2, 7), ...one.wait(50)])).toContain(digest(7))
  })

  it('a lane that offends only now and then loses its standing for a second each time', () => {
    const one = withoutStanding()
    one.wait(12_000, 500)
    for (const number of [4, 5, 6]) fetched(one, number)
    expect(one.core.status().withoutStanding).toEqual([AUTHOR])
    one.wait(1_000, 500)
    expect(one.core.status().withoutStanding).toEqual([])
  })

  it("after that warning, a lane's first penalty lasts a minute, and each further one twice as long, up to eight", () => {
    const one = withoutStanding()
    one.wait(8_000, 500)
    for (const number of [4, 5, 6]) fetched(one, number)
    let number = 7
    for (const minutes of [1, 2, 4, 8, 8]) {
      one.wait(minutes * 60_000 - 5_000, 500)
      expect(one.core.status().withoutStanding).toEqual([AUTHOR])
      one.wait(6_000, 500)
      expect(one.core.status().withoutStanding).toEqual([])
      for (let i = 0; i < 3; i++) fetched(one, number++)
      expect(one.core.status().withoutStanding).toEqual([AUTHOR])
    }
  })

  it('no lane is penalized if more than f lanes are affected, which suggests a slow network', () => {
    const one = withoutStanding()
    for (const number of [1, 2, 3]) {
      const effects = [...one.giveBatch(number, 2), ...one.wait(100)]
      const [{ height, value } = expect.fail('no proposal')] = sent(effects, 'propose')
      for (const from of [0, 3]) one.step({ kind: 'fetched', from, batches: value.batches })
      one.writes(height, value, 1, one.others)
      one.accepts(height, value, 1, one.others)
      one.write()
    }
    expect(one.core.status().withoutStanding).toEqual([])
  })
})

describe('a trickle of small batches', () => {
  const ROOMY = { window: 8, proposalTransactions: 500, bounds: { transactionsMax: 500, bytesMax: 1e6, costMax: 1e3 } }

  function underLoad(one: OneReplica): OneReplica {
    const batch = testBatch(0, 1)
    expect(named(one.take({ ...batch, transactions: Array(40).fill(batch.transactions[0]) }))).toEqual([batch.digest])
    return one
  }

  /** Gives the leader a batch every 20 ms for 360 ms. Returns the number of proposals for them, without resends. */
  function trickle(one: OneReplica, first: number): number {
    const effects = Array.from({ length: 18 }, (_, i) => [...one.giveBatch(first + i, AUTHOR), ...one.wait(20, 5)])
    const proposals = sent(effects.flat(), 'propose').filter(({ value }) => !value.batches.includes(digest(1, 0)))
    return new Set(proposals.map(({ height }) => height)).size
  }

  it('causes one proposal every 60 ms while the leader is under load', () => {
    expect(trickle(underLoad(new OneReplica(LEADER, ROOMY)), 1)).toBe(6)
  })

  it.each([
    [160 * 1024, true],
    [160 * 1024 - 1, false],
  ])('is held back after a single transaction of %i bytes: %s', (bytes, isHeld) => {
    const one = new OneReplica(LEADER, ROOMY)
    one.take({ ...testBatch(0, 1), bytes: new Uint8Array(bytes) })
    expect(trickle(one, 1) === 6).toBe(isHeld)
  })

  it('does not increase the proposal rate under load if it comes from a penalized lane', () => {
    expect(trickle(underLoad(withoutStanding(new OneReplica(LEADER, ROOMY))), 4)).toBe(5)
  })

  it('is proposed sooner once the load has ended', () => {
    const one = underLoad(new OneReplica(LEADER, ROOMY))
    one.wait(500)
    expect(named([...one.giveBatch(1, AUTHOR), ...one.wait(20, 5)])).toContain(digest(1))
  })
})

describe('L5: requests for a missing batch', () => {
  it('go first to the leader that proposed it, and then to each peer in turn, with increasing delays', () => {
    const one = new OneReplica(2)
    const value = one.valueOf([digest(1)])
    one.propose(1, value)
    one.writes(1, value, 1, [3])
    const asked = Array.from({ length: 9 }, () => all(one.wait(50), 'fetch').flatMap(({ from }) => from))
    expect(asked).toEqual([[1], [3], [0], [], [1], [], [], [3], []])
  })
})

interface Service {
  readonly fetches: number
  readonly unserved: number
  readonly regencies: readonly number[]
}

/** Three lanes send to all, the fourth one only to the leader. */
function serve(cluster: Cluster, rounds: number, everyMs: number, roundsOfAuthor = 1): Service {
  let fetches = 0
  cluster.watch = (id, effect) => {
    if (id !== AUTHOR && effect.kind === 'fetch' && effect.what.batches.length > 0) fetches += 1
  }
  const submitted: Digest[] = []
  for (let round = 1; round <= rounds; round++) {
    for (const lane of [0, 1, 2]) submitted.push(cluster.submit(lane))
    if (round % roundsOfAuthor !== 0) {
      cluster.run(everyMs)
      continue
    }
    // No other replica could send a lost message again.
    const { lossRate } = cluster
    cluster.lossRate = 0
    submitted.push(cluster.submitBatch(testBatch(AUTHOR, round / roundsOfAuthor), [LEADER]))
    cluster.lossRate = lossRate
    cluster.run(everyMs)
  }
  const left = () => submitted.filter((one) => !cluster.isFinal(0, one)).length
  for (let i = 0; i < 60 && left() > 0; i++) cluster.run(1_000)
  cluster.watch = () => undefined
  cluster.checkAgreement()
  return { fetches, unserved: left(), regencies: cluster.nodes.map(({ regencies }) => regencies) }
}

describe('L5: a replica that sends its batches only to the leader', () => {
  it.each([1, 2, 3])('causes fewer than 40 fetches by the other replicas for 80 such batches (seed %i)', (seed) => {
    const { fetches, unserved, regencies } = serve(new Cluster(4, seed), 80, 50)
    // Without the rule, two or three replicas would fetch each of its 80 batches.
    expect(fetches).toBeLessThan(40)
    expect(unserved).toBe(0)
    expect(regencies).toEqual([1, 1, 1, 1])
  })

  it.each([1, 2, 3])('causes no leader change over more than 300 blocks (seed %i)', (seed) => {
    const cluster = new Cluster(4, seed, { window: 8, bounds: { transactionsMax: 1, bytesMax: 1_000, costMax: 100 } })
    const { unserved, regencies } = serve(cluster, 120, 40, 15)
    expect(cluster.chain(0).length).toBeGreaterThan(300)
    expect(unserved).toBe(0)
    expect(regencies).toEqual([1, 1, 1, 1])
  })

  it('does not cause a leader change, even on slow, lossy links', () => {
    const cluster = new Cluster(4, 7, { window: 8 })
    cluster.delayMs = (from, to) => (from === 0 || to === 0 ? 300 : 20)
    cluster.lossRate = 0.05
    for (const id of [0, 1, 2, 3]) cluster.step(id, { kind: 'measured', roundTripMs: 600, proposalMs: 10 })
    const { unserved, regencies } = serve(cluster, 200, 100, 7)
    expect(unserved).toBe(0)
    expect(regencies).toEqual([1, 1, 1, 1])
  })
})
