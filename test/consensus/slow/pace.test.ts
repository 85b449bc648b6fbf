import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../../src/consensus/index.ts'
import { testBatch } from '../cluster.ts'
import { OneReplica, sent } from '../specification/one-replica.ts'

/** L4: the pace. Replica 2 of four. Replica 1 leads regency 1, replica 3 regency 3. */

const { turnMs, finishMs, paceTurnMs, paceFinishMs, lateMsMax, tickMs } = DEFAULT_TIMINGS
const NONE = [
  [0, {}],
  [1, {}],
  [3, {}],
] as const
const MINUTES_10 = 600_000
/** A turn that is just punctual. The turn clock starts at the first tick after a batch arrives. */
const PUNCTUAL_MS = paceTurnMs + tickMs

interface Leader {
  /** Time from the arrival of a batch to its proposal, and from there to finality, ms. */
  readonly turn: (height: number) => number
  readonly finish?: (height: number) => number
  readonly regency?: number
  readonly from?: number
  readonly heights: number
}

/**
 * Serves successive heights, each with a waiting batch. Returns the time after which this replica requests another
 * leader, ms.
 */
function serve(
  one: OneReplica,
  { turn, finish = () => 0, regency = 1, from = 1, heights }: Leader,
): number | undefined {
  const startMs = one.nowMs
  const stopsWithin = (ms: number): boolean => {
    const endMs = one.nowMs + ms
    while (one.nowMs < endMs) {
      const stepMs = Math.min(tickMs, endMs - one.nowMs)
      if (sent(one.wait(stepMs, stepMs), 'stop').some((stop) => stop.kind === 'stop' && stop.regency > 0)) return true
    }
    return false
  }
  for (let height = from; height < from + heights; height++) {
    one.giveBatch(height)
    if (stopsWithin(turn(height))) return one.nowMs - startMs
    const value = one.valueOf(one.value(height).batches, one.wallMs)
    one.propose(height, value, regency)
    if (stopsWithin(finish(height))) return one.nowMs - startMs
    one.writes(height, value, regency)
    one.accepts(height, value, regency)
    one.write()
  }
  return undefined
}

describe('L4: slow-leader detection', () => {
  it('replaces a leader within seconds if every proposal arrives just before the proposal timeout', () => {
    const ms = serve(new OneReplica(2), { turn: () => 0.9 * turnMs, heights: 60 })
    expect(ms).toBeGreaterThanOrEqual(lateMsMax)
    expect(ms).toBeLessThanOrEqual(2 * lateMsMax)
  })

  it('replaces a leader if every block becomes final just before the finality timeout', () => {
    const ms = serve(new OneReplica(2), { turn: () => 0, finish: () => 0.9 * finishMs, heights: 60 })
    expect(ms).toBeGreaterThanOrEqual(lateMsMax)
    expect(ms).toBeLessThanOrEqual(2 * lateMsMax)
  })

  it('keeps a leader that proposes and finalizes every block within the target times', () => {
    const turn = () => paceTurnMs - tickMs
    const finish = () => paceFinishMs - tickMs
    expect(serve(new OneReplica(2), { turn, finish, heights: 600 })).toBeUndefined()
  })

  it('tolerates proposals that miss the target time by one timer tick, but not by two', () => {
    const noticedMs = paceTurnMs + 2 * tickMs
    expect(serve(new OneReplica(2), { turn: () => PUNCTUAL_MS, heights: 400 })).toBeUndefined()
    expect(serve(new OneReplica(2), { turn: () => noticedMs, heights: 400 })).toBeDefined()
  })

  it('keeps a leader that pauses now and then', () => {
    const turn = (height: number) => (height % 100 === 0 ? 0.9 * turnMs : tickMs)
    expect(serve(new OneReplica(2), { turn, heights: 1_000 })).toBeUndefined()
  })

  it('replaces a leader that is late with every third proposal', () => {
    const turn = (height: number) => (height % 3 === 0 ? 0.9 * turnMs : tickMs)
    expect(serve(new OneReplica(2), { turn, heights: 200 })).toBeDefined()
  })

  it.each([
    ['rare, long', 750],
    ['frequent, short', 250],
  ])('replaces a leader only if it is late more than about a sixth of the time (%s delays)', (_, lateMs) => {
    const replacedAfterMs = (lateShare: number) => {
      // Each cycle has one late proposal, and enough punctual ones to make up the rest of the time.
      const cycle = Math.round((lateMs / lateShare - lateMs) / PUNCTUAL_MS)
      const turn = (height: number) => PUNCTUAL_MS + (height % cycle === 0 ? lateMs : 0)
      return serve(new OneReplica(2), { turn, heights: 1_500 })
    }
    expect(replacedAfterMs(0.15)).toBeUndefined()
    expect(replacedAfterMs(0.19)).toBeDefined()
  })

  it('does not count network latency as lateness', () => {
    const one = new OneReplica(2)
    one.step({ kind: 'measured', roundTripMs: 500, proposalMs: 0 })
    for (const id of one.others) one.hear(id, { roundTripMs: 500 })
    expect(serve(one, { turn: () => 1_500, finish: () => 2_500, heights: 60 })).toBeUndefined()
  })

  it('does not give small proposals the extra time that a full-size proposal gets', () => {
    const one = new OneReplica(2)
    one.step({ kind: 'measured', roundTripMs: 0, proposalMs: 500 })
    expect(serve(one, { turn: () => 0.9 * turnMs, heights: 60 })).toBeDefined()
    const other = new OneReplica(2)
    other.step({ kind: 'measured', roundTripMs: 0, proposalMs: 500 })
    expect(serve(other, { turn: () => 0, finish: () => 0.9 * finishMs, heights: 60 })).toBeDefined()
  })

  it('does not make a leader request its own replacement, even if every block becomes final late', () => {
    const leader = new OneReplica(1)
    for (let height = 1; height <= 60; height++) {
      const effects = [...leader.giveBatch(height), ...leader.wait(0.9 * finishMs)]
      expect(sent(effects, 'stop')).toEqual([])
      const [{ value }] = sent(effects, 'propose')
      leader.writes(height, value)
      leader.accepts(height, value)
      leader.write()
    }
    expect(leader.core.status().finalized).toBe(60)
  })

  it('requests no leader change while the network is idle', () => {
    expect(sent(new OneReplica(2).wait(MINUTES_10), 'stop')).toEqual([])
  })

  it('doubles its time allowance after replacing a slow leader, until ten minutes pass without lateness', () => {
    const one = new OneReplica(2)
    const slow = { turn: () => 0.9 * turnMs, heights: 60 }
    expect(serve(one, slow)).toBeDefined()
    const final = one.core.status().finalized
    one.changeTo(3, NONE)
    const twice = { turn: () => 2 * paceTurnMs, regency: 3 }
    expect(serve(one, { ...twice, from: final + 1, heights: 200 })).toBeUndefined()
    one.wait(MINUTES_10)
    expect(serve(one, { ...twice, from: final + 201, heights: 200 })).toBeDefined()
  })
})

describe('L4: if proposed batches arrive late, the leader', () => {
  /**
   * Proposes batches of lane 1 that `from` delivers after some tries to fetch them. Returns the time after which this
   * replica requests another leader, ms.
   */
  function withhold(one: OneReplica, { from = 0, tries = 2, regency = 1, batches = 1, idleMs = 0 }) {
    const startMs = one.nowMs
    for (let i = 0; i < 150; i++) {
      const height = one.core.status().finalized + 1
      const named = Array.from({ length: batches }, (_, k) => testBatch(1, (height - 1) * batches + k + 1))
      const digests = named.map(({ digest }) => digest)
      const value = one.valueOf(digests, one.wallMs)
      one.propose(height, value, regency)
      const effects = one.wait(tries * tickMs)
      for (const batch of named) one.take(batch, 1, { from })
      one.writes(height, value, regency)
      one.accepts(height, value, regency)
      one.write()
      expect(one.core.status().finalized).toBe(height)
      if (sent([...effects, ...one.wait(idleMs)], 'stop').length > 0) return one.nowMs - startMs
    }
    return undefined
  }

  function ledBy3(): OneReplica {
    const one = new OneReplica(2)
    one.changeTo(3, NONE)
    return one
  }

  it.each([1, 5])('is replaced within seconds (batches per proposal: %i)', (batches) => {
    const ms = withhold(new OneReplica(2), { batches })
    expect(ms).toBeGreaterThanOrEqual(lateMsMax)
    expect(ms).toBeLessThanOrEqual(2 * lateMsMax)
  })

  it('is replaced even if another replica created those batches', () => {
    expect(withhold(ledBy3(), { regency: 3, tries: 3 })).toBeDefined()
  })

  it.each([
    ['the leader is the first to deliver the batch, although late', { from: 3, tries: 3 }],
    ["the copy from the batch's creator was merely slow", { from: 1, tries: 3 }],
    ['another peer delivers the batch before the leader responds', { from: 0, tries: 1 }],
    ['every batch is late, but the network is idle most of the time', { idleMs: 600 }],
  ])('is not replaced when %s', (_, delivery) => {
    expect(withhold(ledBy3(), { regency: 3, ...delivery })).toBeUndefined()
  })

  it('is kept if f + 1 previous leaders were also slow, because the network is the likely cause', () => {
    const one = new OneReplica(2)
    expect(withhold(one, {})).toBeDefined()
    one.changeTo(3, NONE)
    expect(withhold(one, { regency: 3 })).toBeDefined()
    one.changeTo(5, NONE)
    expect(withhold(one, { regency: 5 })).toBeUndefined()
    one.wait(MINUTES_10)
    expect(withhold(one, { regency: 5 })).toBeDefined()
  })
})
