import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import { Cluster } from './cluster.ts'
import { OneReplica, sent } from './specification/one-replica.ts'

/** L4: the clocks that judge a leader. Replica 2 of four. Replica 1 leads regency 1. */

const { turnMs, finishMs, timeoutMsMax, tickMs } = DEFAULT_TIMINGS
const NONE = [
  [0, {}],
  [1, {}],
  [3, {}],
] as const

const isAbout = (ms: number, wantedMs: number): void => {
  expect(ms).toBeGreaterThanOrEqual(wantedMs)
  expect(ms).toBeLessThanOrEqual(wantedMs + 2 * tickMs)
}

/** A regency without a final height, and the next one, installed by its STOPs and opened by its SYNC. */
const fail = (one: OneReplica, regency: number): void => {
  one.changeTo(regency, NONE)
}

describe("L4: the turn clock, which times the leader's next proposal,", () => {
  it('runs only while a batch is waiting to be proposed', () => {
    const one = new OneReplica(2)
    expect(sent(one.wait(60_000), 'stop')).toEqual([])
    one.giveBatch(1)
    isAbout(one.waitFor('stop', 5_000), turnMs)
  })

  it('is reset by a proposal, even if other batches are still waiting', () => {
    const one = new OneReplica(2)
    for (const lane of [0, 1, 3]) one.giveBatch(1, lane)
    one.wait(turnMs - 200)
    one.propose(1)
    expect(sent(one.wait(turnMs - 200), 'stop')).toEqual([])
    isAbout(one.waitFor('stop', 5_000), 200)
  })

  it('does not expire on a leader that has proposed its only batch, and does not run while the window is full', () => {
    const leader = new OneReplica(1)
    leader.giveBatch(1)
    expect(sent(leader.wait(finishMs - 100), 'stop')).toEqual([])
    const full = new OneReplica(2, { window: 1 })
    full.giveBatch(1)
    full.propose(1)
    full.giveBatch(2)
    isAbout(full.waitFor('stop', 5_000), finishMs)
  })

  it('allows at least four round trips before it expires', () => {
    const one = new OneReplica(2)
    one.step({ kind: 'measured', roundTripMs: 500, proposalMs: 0 })
    for (const id of one.others) one.hear(id, { roundTripMs: 500 })
    one.giveBatch(1)
    isAbout(one.waitFor('stop', 10_000), 2_000)
  })

  it.each([-600_000, 600_000])('ignores a wall clock that jumps by %i ms (L7)', (jumpMs) => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.wait(100)
    one.wallMs += jumpMs
    isAbout(one.waitFor('stop', 5_000), turnMs - 100)
  })
})

describe('L4: the finish clock, which times a block from proposal to finality,', () => {
  it('runs while the lowest open height is proposed but not final, even on the leader', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.propose(1)
    isAbout(one.waitFor('stop', 5_000), finishMs)
    const leader = new OneReplica(1)
    leader.giveBatch(1)
    isAbout(leader.waitFor('stop', 5_000), finishMs)
  })

  it('restarts when the lowest open height changes', () => {
    const one = new OneReplica(2)
    for (let height = 1; height <= 3; height++) one.prepare(height)
    one.wait(finishMs - 200)
    one.accepts(1)
    isAbout(one.waitFor('stop', 5_000), finishMs)
  })

  it('does not restart when a higher height is proposed', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.wait(finishMs - 200)
    one.prepare(2)
    isAbout(one.waitFor('stop', 5_000), 200)
  })

  it('allows extra time for round trips and for processing a full-size proposal', () => {
    const one = new OneReplica(2)
    one.step({ kind: 'measured', roundTripMs: 300, proposalMs: 400 })
    for (const id of one.others) one.hear(id, { roundTripMs: 300 })
    one.giveBatch(1)
    one.propose(1)
    isAbout(one.waitFor('stop', 10_000), 8 * 300 + 4 * 400)
  })

  it('also runs while the replica waits for a SYNC', () => {
    const one = new OneReplica(2)
    one.stops(one.others, 3)
    isAbout(one.waitFor('stop', 5_000), finishMs)
  })
})

describe('L4: timeouts', () => {
  it('double up to a maximum, starting with the second consecutive regency that finalizes no block', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    const patience: number[] = []
    // Replica 2 leads every fourth regency, and its turn clock does not run then.
    for (const regency of [3, 5, 7, 9, 11, 13, 15]) {
      patience.push(Math.floor(one.waitFor('stop', 60_000) / 1_000))
      fail(one, regency)
    }
    expect(patience).toEqual([1, 1, 2, 4, 8, 16, 30])
    expect(timeoutMsMax).toBe(30_000)
  })

  it('do not double while waiting for a SYNC from a silent leader, so that offline leaders are skipped quickly', () => {
    const one = new OneReplica(2)
    one.step({ kind: 'measured', roundTripMs: 0, proposalMs: 750 })
    one.hear(3, {})
    const waitIn = (regency: number): number => {
      one.stops(one.others, regency)
      return Math.floor(one.waitFor('stop', 60_000) / 1_000)
    }
    // Replica 3 leads the regencies 3, 7 and 11, and replica 0 leads 4 and 12.
    expect([3, 4, 7].map(waitIn)).toEqual([2, 2, 2])
    one.hear(3, {})
    expect([11, 12].map(waitIn)).toEqual([16, 2])
  })

  it('do not include the time allowance for a proposal while the replica waits for a SYNC', () => {
    const one = new OneReplica(2)
    one.step({ kind: 'measured', roundTripMs: 0, proposalMs: 2_000 })
    one.stops(one.others, 3)
    one.hear(3, {})
    isAbout(one.waitFor('stop', 60_000), finishMs)
  })

  it('are halved with every final block, after failed regencies have doubled them', () => {
    // The pace has its own test.
    const one = new OneReplica(2, { timings: { ...DEFAULT_TIMINGS, lateMsMax: Number.POSITIVE_INFINITY } })
    for (const regency of [3, 5, 7, 9]) fail(one, regency)
    const waits: number[] = []
    for (let height = 1; height <= 4; height++) {
      // The leader proposes and then stops: the finish clock runs.
      one.giveBatch(height)
      one.propose(height, one.value(height), 9)
      waits.push(Math.floor(one.waitFor('stop', 60_000) / 1_000))
      one.writes(height, one.value(height), 9)
      one.accepts(height, one.value(height), 9)
      one.write()
      one.wait(tickMs)
    }
    expect(waits).toEqual([16, 8, 4, 2])
  })

  it('use a round-trip estimate that one member of four cannot inflate with a false report', () => {
    const one = new OneReplica(2)
    one.step({ kind: 'measured', roundTripMs: 10, proposalMs: 0 })
    one.hear(0, { roundTripMs: 10 })
    one.hear(1, { roundTripMs: 1_000_000 })
    one.hear(3, { roundTripMs: 12 })
    expect(one.core.status().roundTripMs).toBe(12)
  })
})

describe('L4: a follower', () => {
  it('does not request a leader change after its own process was paused', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.wait(tickMs)
    one.nowMs += 60_000
    expect(sent(one.wait(tickMs), 'stop')).toEqual([])
    one.giveBatch(1, 3)
    one.propose(1)
    expect(sent(one.wait(tickMs), 'stop')).toEqual([])
  })

  it('does not request a leader change early if the monotonic clock appears to run backwards', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.wait(500)
    one.nowMs -= 300
    expect(sent(one.wait(300), 'stop')).toEqual([])
    expect(one.waitFor('stop', 2_000)).toBeLessThanOrEqual(700)
  })

  it('does not request a leader change early if the wall clock jumps in either direction', () => {
    for (const jumpMs of [-86_400_000, 86_400_000]) {
      const one = new OneReplica(2)
      one.giveBatch(1)
      one.wallMs += jumpMs
      expect(sent(one.wait(turnMs - 200), 'stop')).toEqual([])
      isAbout(one.waitFor('stop', 5_000), 200)
    }
  })

  it.each([500, 1_000, 2_000])(
    'still times out a leader that proposes nothing, even if timer ticks are %i ms apart',
    (everyMs) => {
      const one = new OneReplica(2)
      one.giveBatch(1)
      let waitedMs = 0
      while (sent(one.wait(everyMs, everyMs), 'stop').length === 0) {
        waitedMs += everyMs
        if (waitedMs > 60_000) expect.fail('never')
      }
      // A step counts at most half a second.
      expect(waitedMs).toBeLessThanOrEqual((turnMs / Math.min(500, everyMs) + 1) * everyMs)
    },
  )

  it('still helps to replace a crashed leader if timer ticks are late on all replicas', () => {
    const cluster = new Cluster(4, 14)
    cluster.tickDelayMs = () => 600
    cluster.run(2_000)
    cluster.crash(1)
    const digest = cluster.submit(0)
    const done = () => [0, 2, 3].every((id) => cluster.isFinal(id, digest))
    expect(cluster.run(20_000, done)).toBe(true)
  })
})
