import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS, type Effect } from '../../src/consensus/index.ts'
import type { LanePlace } from '../../src/protocol/types/index.ts'
import { Cluster, digestOf, testBatch } from './cluster.ts'
import { all, OneReplica, sent } from './specification/one-replica.ts'

/** Lanes without gaps, and the duties of a leader. Replica 1 leads regency 1. */

const digest = (number: number, lane = 0, incarnation = 1) => testBatch(lane, number, incarnation).digest

const named = (effects: readonly Effect[]) => sent(effects, 'propose').map(({ value }) => value.batches)

const heldBy = (one: OneReplica) => all(one.wait(DEFAULT_TIMINGS.statusMs), 'send-status')[0]?.status.lanes ?? []

describe('L1: lane numbering:', () => {
  it('a leader does not propose a batch while an earlier batch of the same lane is missing', () => {
    const leader = new OneReplica(1)
    expect(named([...leader.giveBatch(2), ...leader.wait(100)])).toEqual([])
    expect(named(leader.giveBatch(1))).toEqual([[digest(1), digest(2)]])
  })

  it('batches are ordered by their numbers, regardless of arrival order', () => {
    const leader = new OneReplica(1)
    for (const number of [4, 3, 2]) leader.giveBatch(number)
    expect(named(leader.giveBatch(1))).toEqual([[1, 2, 3, 4].map((number) => digest(number))])
  })

  it('a restarted lane needs a higher incarnation number, and must begin with batch 1', () => {
    const leader = new OneReplica(1)
    leader.decide(1)
    expect(named([...leader.giveBatch(1, 0, 0), ...leader.wait(100)])).toEqual([])
    expect(named([...leader.giveBatch(2, 0, 2), ...leader.wait(100)])).toEqual([])
    expect(named(leader.giveBatch(1, 0, 2))).toEqual([[digest(1, 0, 2), digest(2, 0, 2)]])
  })

  it('if two batches have the same number, the leader does not propose the second, and drops both once the first is written', () => {
    const leader = new OneReplica(1)
    const other = { ...testBatch(0, 1), digest: digestOf('another batch of that place') }
    leader.giveBatch(1)
    leader.take(other)
    const value = leader.value(1)
    leader.writes(1, value, 1, [0, 2, 3])
    leader.accepts(1, value, 1, [0, 2, 3])
    expect(named(leader.wait(300)).flat()).not.toContain(other.digest)
    expect(all(leader.write(), 'drop-batches')[0]?.digests).toEqual(expect.arrayContaining([digest(1), other.digest]))
  })

  it('batches leave the pool once their blocks are written, and are dropped if they arrive again', () => {
    const one = new OneReplica(2)
    one.decide(1)
    one.decide(2)
    expect(all(one.write(), 'drop-batches')).toMatchObject([{ digests: [digest(1), digest(2)] }])
    expect(all(one.giveBatch(2), 'drop-batches')).toMatchObject([{ digests: [digest(2)] }])
  })

  it("a restarted leader remembers a lane's last ordered batch, and does not propose it again", () => {
    const one = new OneReplica(1)
    one.decide(1)
    one.write()
    one.stopAndRestart(1)
    expect(named([...one.giveBatch(1), ...one.wait(100)])).toEqual([])
    expect(named(one.giveBatch(2)).flat()).toEqual([digest(2)])
  })

  it('a leader that is missing a final block does not propose batches that may already be in that block', () => {
    const leader = new OneReplica(2)
    leader.giveBatch(1)
    const base = { height: 1, regency: 1, digest: leader.value(1, 3).digest, header: digestOf('block 1') }
    const effects = leader.changeTo(2, [
      [0, { base }],
      [1, {}],
      [3, {}],
    ])
    expect(named([...effects, ...leader.wait(200)])).toEqual([])
  })

  it('a new leader re-proposes the batches of an earlier proposal for which no replica reports a lock', () => {
    const leader = new OneReplica(2)
    leader.giveBatch(1)
    leader.propose(1)
    const effects = leader.changeTo(2, [
      [0, {}],
      [1, {}],
      [3, {}],
    ])
    expect(named(effects)).toEqual([[digest(1)]])
  })
})

describe('L2: status messages', () => {
  it('report, for each lane, the highest batch number that the replica holds without a gap', () => {
    const one = new OneReplica(2)
    for (const number of [1, 2, 4]) one.giveBatch(number)
    one.giveBatch(1, 3)
    expect(heldBy(one)).toEqual([
      { lane: 0, incarnation: 1, number: 2 },
      { lane: 3, incarnation: 1, number: 1 },
    ])
  })
})

describe('L3: round-robin scheduling', () => {
  it('makes the leader propose one batch from each lane in turn', () => {
    const leader = new OneReplica(1, { bounds: { transactionsMax: 1, bytesMax: 1_000, costMax: 100 } })
    const served: string[] = []
    // Lane 0 arrives first, and then each other lane in full, so arrival order differs from the expected order.
    for (const lane of [0, 1, 2, 3])
      for (const number of [1, 2]) served.push(...named(leader.giveBatch(number, lane)).flat())
    for (let height = 1; height <= 8; height++) {
      served.push(...named(leader.wait(100)).flat())
      const name = [...new Set(served)][height - 1] ?? expect.fail(`no proposal ${height}`)
      const value = leader.valueOf([name])
      leader.writes(height, value, 1, [0, 2, 3])
      served.push(...named(leader.accepts(height, value, 1, [0, 2, 3])).flat())
    }
    // Some messages were repeated.
    expect([...new Set(served)]).toEqual([1, 2].flatMap((number) => [0, 1, 2, 3].map((lane) => digest(number, lane))))
  })
})

/** The leader reports that it holds a lane up to this place. */
const shows = (one: OneReplica, lane: number, number: number) =>
  one.hear(1, { lanes: [{ lane, incarnation: 1, number }] })

/** A block of the leader that serves only lane 0. */
function serveOther(one: OneReplica, height: number): Effect[] {
  return one.decide(height)
}

describe('L3: a follower', () => {
  it('requests a leader change if too many proposals omit a batch that the leader has reported holding', () => {
    const one = new OneReplica(2)
    one.giveBatch(1, 3)
    shows(one, 3, 1)
    // A leader may take some time to forward a batch first (rule L5), so for twice as long no proposal counts.
    const uncounted = 15
    for (let height = 1; height <= uncounted; height++) {
      serveOther(one, height)
      one.write()
      expect(sent(one.wait(DEFAULT_TIMINGS.paceTurnMs / uncounted, 10), 'stop')).toEqual([])
    }
    const proposalsMax = 4 + one.options.window
    const stops: number[] = []
    for (let height = uncounted + 1; height <= uncounted + 1 + proposalsMax; height++) {
      serveOther(one, height)
      one.write()
      stops.push(sent(one.wait(50), 'stop').length)
    }
    expect(stops).toEqual([...Array(proposalsMax).fill(0), 1])
  })

  it('does not request a leader change over a skipped lane once a batch from that lane is executed', () => {
    /** Returns the STOPs after 14 blocks. The seventh serves the given lane, and all others serve lane 0. */
    const stopsAfterServing = (lane: number) => {
      const one = new OneReplica(2)
      one.giveBatch(1, 3)
      shows(one, 3, 1)
      // Proposals count against the leader only after this time.
      one.wait(DEFAULT_TIMINGS.paceTurnMs)
      for (let height = 1; height <= 14; height++) {
        const number = height < 7 ? height : height - 1
        const batch = height === 7 ? testBatch(lane, 1) : testBatch(0, number)
        const value = one.valueOf([batch.digest])
        one.take(batch)
        one.propose(height, value)
        one.writes(height, value)
        one.accepts(height, value)
        one.write()
      }
      expect(one.core.status().finalized).toBe(14)
      return sent(one.wait(50), 'stop')
    }
    expect(stopsAfterServing(3)).toEqual([])
    expect(stopsAfterServing(1)).toMatchObject([{ regency: 2 }])
  })

  it('requests a leader change once the leader has skipped a lane for a third of the deduplication window', () => {
    const one = new OneReplica(2, { dedupWindowMs: 9_000 })
    one.giveBatch(1, 3)
    shows(one, 3, 1)
    // Occasional proposals, so that the turn clock does not end the regency.
    let stopped = 0
    for (let i = 1; i <= 7 && stopped === 0; i++) {
      // A leader that reports the batch again does not restart its duty.
      shows(one, 3, 1)
      serveOther(one, i)
      one.write()
      stopped = sent(one.wait(500), 'stop').length === 0 ? 0 : i
    }
    expect(stopped).toBe(6)
  })

  it('does not count values carried over from the previous regency as proposals in which the new leader skipped a lane', () => {
    const one = new OneReplica(2)
    for (let height = 1; height <= 4; height++) one.prepare(height)
    const locks = [1, 2, 3, 4].map((height) => ({ height, regency: 1, digest: one.value(height).digest }))
    one.changeTo(5, [
      [0, { locks }],
      [1, {}],
      [3, {}],
    ])
    one.giveBatch(1, 3)
    shows(one, 3, 1)
    one.wait(DEFAULT_TIMINGS.paceTurnMs)
    for (let height = 1; height <= 4; height++) {
      one.writes(height, one.value(height), 5)
      one.accepts(height, one.value(height), 5)
    }
    one.write()
    for (let height = 5; height <= 12; height++) {
      one.decide(height, 5)
      one.write()
      expect(sent(one.wait(50), 'stop')).toEqual([])
    }
    one.decide(13, 5)
    expect(sent(one.wait(50), 'stop')).toMatchObject([{ regency: 6 }])
  })
})

describe('L3: a replica', () => {
  const place: LanePlace = { incarnation: 1, number: 1 }

  it('sends a batch to a leader that lacks it, even if another replica created the batch', () => {
    const author = new OneReplica(0)
    author.giveBatch(1)
    for (const id of [2, 3]) author.hear(id, { lanes: [{ lane: 0, ...place }] })
    expect(all(author.wait(600), 'send-batch')).toEqual([{ kind: 'send-batch', to: [1], digest: digest(1) }])
    const other = new OneReplica(2)
    other.giveBatch(1)
    expect(all(other.wait(600), 'send-batch')).toEqual([{ kind: 'send-batch', to: [1], digest: digest(1) }])
  })

  it('resends nothing until it has executed what its peers had finalized, even if it keeps trailing them', () => {
    const one = new OneReplica(2)
    one.giveBatch(1, 3)
    const hearFinal = (final) => {
      for (const id of one.others) one.hear(id, { final, executed: final })
    }
    hearFinal(1)
    expect(all(one.wait(700), 'send-batch')).toEqual([])
    hearFinal(2)
    one.decide(1)
    expect(all(one.wait(50), 'send-batch')).toMatchObject([{ to: [1] }])
  })

  it('resends nothing while it is more than a window behind', () => {
    const one = new OneReplica(2)
    one.giveBatch(1, 3)
    for (const id of one.others) one.hear(id, { final: 1, executed: 1 })
    one.wait(700)
    for (const id of one.others) one.hear(id, { final: 100, executed: 100 })
    one.decide(1)
    expect(all(one.wait(200), 'send-batch')).toEqual([])
  })

  it('resends a batch although one member, even the leader, claims to be far ahead', () => {
    const one = new OneReplica(2)
    one.giveBatch(1, 3)
    one.hear(1, { final: 1_000, executed: 1_000 })
    expect(all(one.wait(600), 'send-batch')).toMatchObject([{ to: [1] }])
  })

  it('does not resend a batch to peers that report holding it', () => {
    const author = new OneReplica(0)
    author.giveBatch(1)
    for (const id of [1, 2, 3]) author.hear(id, { lanes: [{ lane: 0, ...place }] })
    expect(all(author.wait(800), 'send-batch')).toEqual([])
  })

  it('waits longer before resending a batch over a high-latency link', () => {
    const author = new OneReplica(0)
    author.step({ kind: 'measured', roundTripMs: 2_000, proposalMs: 0 })
    for (const id of author.others) author.hear(id, { roundTripMs: 2_000 })
    author.giveBatch(1)
    expect(all(author.wait(4_000), 'send-batch')).toEqual([])
    expect(all(author.wait(1_000), 'send-batch')).toHaveLength(1)
  })

  it('does not resend a proposed batch until the leader changes', () => {
    const author = new OneReplica(0)
    author.giveBatch(1)
    author.propose(1)
    expect(all(author.wait(1_500), 'send-batch')).toEqual([])
    author.changeTo(3, [
      [1, {}],
      [2, {}],
      [3, {}],
    ])
    expect(all(author.wait(50), 'send-batch')).toHaveLength(1)
  })

  it('backs off between requests for a proposed batch, because responses may be queued on a slow link', () => {
    const one = new OneReplica(2)
    one.propose(1)
    // The pauses are 30, 30, 60, 120, 240, 480 and 500 ms, each rounded up to whole ticks.
    const ticks = Array.from({ length: 36 }, (_, i) => i + 1)
    const asked = ticks.filter(() => all(one.wait(DEFAULT_TIMINGS.tickMs), 'fetch').length > 0)
    expect(asked).toEqual([1, 2, 3, 5, 8, 13, 23, 33])
  })

  it('requests a leader change if the leader does not acknowledge a batch in time', () => {
    const one = new OneReplica(2)
    one.giveBatch(1, 3)
    let waitedMs = 0
    // The leader serves another lane meanwhile, so that the turn clock does not end the regency.
    for (let height = 1; height <= 30 && waitedMs === 0; height++) {
      one.decide(height)
      one.write()
      one.hear(1, { lanes: [] })
      if (sent(one.wait(250), 'stop').length > 0) waitedMs = height * 250
    }
    const { finishMs, statusMs } = DEFAULT_TIMINGS
    expect(waitedMs).toBeGreaterThanOrEqual(finishMs + statusMs)
    expect(waitedMs).toBeLessThanOrEqual(finishMs + statusMs + 500)
  })

  it('sends its peers a batch that only it has, so that the batch is finalized without a leader change', () => {
    for (let seed = 1; seed <= 3; seed++) {
      const cluster = new Cluster(4, seed)
      const batch = testBatch(0, 1)
      cluster.submitBatch(batch, [0])
      const done = () => [0, 1, 2, 3].every((id) => cluster.isFinal(id, batch.digest))
      expect(cluster.run(2_000, done), `seed ${seed}`).toBe(true)
      expect(cluster.nodes.every(({ regencies }) => regencies === 1)).toBe(true)
    }
  })
})
