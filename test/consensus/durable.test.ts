import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import { headerOf, testBatch } from './cluster.ts'
import { all, OneReplica, placeOf, sent } from './specification/one-replica.ts'

/** What a replica stores, and what it may send after the next start. Replica 2 of four. Replica 1 leads regency 1. */

const THREE = [
  [0, {}],
  [1, {}],
  [3, {}],
] as const
const TICK = DEFAULT_TIMINGS.tickMs

const kindsOf = (one: OneReplica): string[] => one.log.map(({ kind }) => kind)

describe('D2: a replica', () => {
  it.each([1, 2])('logs the regency before sending its first WRITE or PROPOSE in that regency (replica %i)', (self) => {
    const one = new OneReplica(self)
    const effects = [...one.giveBatch(1), ...(self === 1 ? [] : one.propose(1))]
    const what = self === 1 ? 'propose' : 'write'
    expect(placeOf(effects, 'regency', 'record')).toBeLessThan(placeOf(effects, what, 'message'))
    expect(kindsOf(one)).toEqual(['regency'])
  })

  it('logs the regency before sending a STOPDATA', () => {
    const one = new OneReplica(2)
    const effects = one.stops(one.others, 3)
    expect(placeOf(effects, 'regency', 'record')).toBeLessThan(placeOf(effects, 'stop-data', 'message'))
    one.restart()
    expect(one.core.status().regency).toBe(3)
  })

  it('is not barred from voting after a crash if it was idle before the crash', () => {
    const one = new OneReplica(2)
    one.wait(1_000)
    one.restart()
    expect(one.core.status().silent).toBeUndefined()
  })
})

describe('D1: the log', () => {
  it('drops a lock and its value once the ledger has the block, not while the block is final only in memory', () => {
    const one = new OneReplica(2)
    one.decide(1)
    one.prepare(2)
    const locked = () =>
      one.core.durableRecords().flatMap((record) => (record.kind === 'accept' ? [record.prepared.cid] : []))
    expect(locked()).toEqual([1, 2])
    expect([...one.core.liveBatches()]).toEqual([...one.value(1).batches, ...one.value(2).batches])
    one.write()
    expect(locked()).toEqual([2])
    expect([...one.core.liveBatches()]).toEqual([...one.value(2).batches])
  })

  it('keeps the lock for a block that is final only in memory, so that a STOPDATA still reports the lock after a power loss', () => {
    const one = new OneReplica(2)
    one.decide(1)
    one.restart(0)
    one.giveBatches()
    const [message] = sent(one.stops(one.others, 3), 'stop-data')
    expect(message).toMatchObject({ base: { height: 0 }, locks: [{ height: 1, regency: 1 }] })
  })
})

describe('D3: after a crash, a replica', () => {
  it('does not vote in the logged regency, and requests the next one', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.propose(1)
    const started = one.restart()
    expect(all(started, 'abstention')).toMatchObject([{ reason: 'barred' }])
    one.giveBatch(1)
    one.giveBatch(1, 3)
    const effects = [...one.propose(1, one.value(1, 3)), ...one.writes(1, one.value(1, 3)), ...one.wait(TICK)]
    expect(sent(effects, 'write')).toEqual([])
    expect(sent(effects, 'accept')).toEqual([])
    expect(sent(effects, 'stop')).toMatchObject([{ regency: 2, reason: 'barred', start: 2 }])
    expect(one.core.status()).toMatchObject({ silent: 'barred', regency: 1 })
  })

  it('does not send another proposal or SYNC if it is the leader of the logged regency', () => {
    const leader = new OneReplica(1)
    leader.giveBatch(1)
    leader.restart()
    expect(sent([...leader.giveBatch(1, 3), ...leader.wait(500)], 'propose')).toEqual([])

    const next = new OneReplica(2)
    const [stopData = expect.fail()] = sent(next.stops(next.others, 2), 'stop-data')
    expect(sent(next.giveFrom([0, 1, 2], stopData), 'sync')).toHaveLength(1)
    next.restart()
    expect(sent([...next.giveFrom([0, 1, 2], stopData), ...next.wait(500)], 'sync')).toEqual([])
  })

  it('votes again from the next regency on', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.propose(1)
    one.restart()
    one.giveBatches()
    one.changeTo(3, THREE)
    expect(one.core.status().silent).toBeUndefined()
    expect(sent(one.propose(1, one.value(1), 3), 'write')).toMatchObject([{ regency: 3 }])
  })

  it('sends a STOPDATA for the next regency, but not for the one in which it is barred', () => {
    const one = new OneReplica(2)
    one.stops(one.others, 3)
    one.restart()
    expect(sent(one.wait(3_000), 'stop-data')).toEqual([])
    expect(sent(one.stops(one.others, 4), 'stop-data')).toHaveLength(1)
  })

  it('resumes voting in the same regency only after more than two windows of new blocks, even if its peers lag', () => {
    const one = new OneReplica(2)
    one.decide(1)
    one.write()
    one.restart(1)
    const silent = () => one.core.status().silent
    // The others are behind. Their answers alone would make H too low.
    for (const id of [0, 1, 3]) one.hear(id, { final: 0 })
    expect(one.core.status().silentUntil).toBe(1 + 2 * one.options.window)
    for (let height = 2; height <= 9; height++) {
      one.decide(height)
      one.write()
      expect(silent()).toBe('barred')
    }
    one.decide(10)
    expect(silent()).toBeUndefined()
    expect(sent([...one.giveBatch(11), ...one.propose(11)], 'write')).toMatchObject([{ regency: 1 }])
  })
})

describe('D4: a graceful shutdown', () => {
  it('lets the restarted replica vote in the same regency, without contradicting its earlier votes', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.propose(1)
    one.stopAndRestart()
    expect(one.core.status().silent).toBeUndefined()
    one.giveBatch(1)
    one.giveBatch(1, 3)
    expect(sent(one.propose(1, one.value(1, 3)), 'write')).toEqual([])
    one.giveBatch(1, 1)
    expect(sent(one.propose(2, one.value(1, 1)), 'write')).toMatchObject([{ height: 2, regency: 1 }])
  })

  it('makes the restarted leader fetch its last proposal from peers instead of proposing that height again', () => {
    const leader = new OneReplica(1)
    leader.giveBatch(1)
    leader.stopAndRestart()
    const value = leader.value(1)
    const waiting = [...leader.giveBatch(1), ...leader.giveBatch(1, 3), ...leader.wait(300)]
    expect(sent(waiting, 'propose')).toEqual([])
    leader.writes(1, value)
    expect(all(leader.wait(100), 'fetch')[0]?.what.values).toEqual([value.digest])
    const effects = [...leader.step({ kind: 'value', value }), ...leader.accepts(1, value), ...leader.wait(100)]
    expect(sent(effects, 'propose')[0]).toMatchObject({ height: 2, value: { batches: [testBatch(3, 1).digest] } })
  })

  it('makes a leader request the next regency if its last proposal was lost in the restart', () => {
    const leader = new OneReplica(0, {}, 1)
    expect(sent(leader.giveBatch(1), 'propose')).toHaveLength(1)
    leader.stopAndRestart()
    const effects = [...leader.giveBatch(1, 0, 2), ...leader.wait(3_000)]
    expect(sent(effects, 'propose')).toEqual([])
    expect(sent(effects, 'stop')[0]).toMatchObject({ regency: 2 })
  })

  it('does not cause a leader to send a second SYNC', () => {
    const leader = new OneReplica(2)
    const [own] = sent(leader.stops([0, 1, 3], 2), 'stop-data')
    const all = [0, 1, 2].map((sender) => leader.give(sender, own ?? expect.fail()))
    expect(sent(all.flat(), 'sync')).toHaveLength(1)
    leader.stopAndRestart()
    const again = [0, 2, 3].flatMap((sender) => leader.give(sender, own ?? expect.fail()))
    expect(sent([...again, ...leader.wait(1_000)], 'sync')).toEqual([])
  })

  it('leaves a clean-shutdown record, which the restarted replica durably invalidates before its first vote', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.propose(1)
    one.stopAndRestart()
    one.giveBatch(2)
    const effects = one.propose(2)
    expect(placeOf(effects, 'regency', 'record')).toBeLessThan(placeOf(effects, 'write', 'message'))
    one.restart()
    expect(one.core.status().silent).toBe('barred')
  })

  it('leaves a clean-shutdown record that stays valid until the restarted replica votes', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.propose(1)
    one.stopAndRestart()
    one.wait(500)
    one.restart()
    expect(one.core.status().silent).toBeUndefined()
  })

  it('writes no clean-shutdown record if the replica is barred', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    one.propose(1)
    one.restart()
    expect(one.core.mark()).toBeUndefined()
  })

  it('lets the replica repeat its earlier ACCEPT if execution gives the same header', () => {
    const one = new OneReplica(2)
    const [before] = sent(one.prepare(1), 'accept')
    one.stopAndRestart()
    one.executes = false
    one.giveBatches()
    one.propose(1)
    one.writes(1)
    expect(sent(one.wait(1_000), 'accept')).toEqual([])
    one.execute(one.executions[0] ?? expect.fail())
    const again = sent(one.wait(1_000), 'accept')
    expect(again.length).toBeGreaterThan(0)
    for (const accept of again) expect(accept).toEqual(before)
  })

  it('leaves the restarted replica barred, with no ACCEPT, if re-execution gives a different header (D3)', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.stopAndRestart()
    one.executes = false
    one.giveBatches()
    one.propose(1)
    one.writes(1)
    const other = headerOf('another release', one.value(1).digest)
    const effects = [...one.execute(one.executions[0] ?? expect.fail(), other), ...one.wait(1_000)]
    expect(sent(effects, 'accept')).toEqual([])
    expect(one.core.status().silent).toBe('barred')
    expect(sent(effects, 'stop')[0]).toMatchObject({ regency: 2, reason: 'barred' })
  })

  it('does not let the restarted replica resend a STOPDATA once it has sent ACCEPT in that regency (R4)', () => {
    const one = new OneReplica(2)
    for (const height of [1, 2]) one.prepare(height)
    const locks = [1, 2].map((height) => ({ height, regency: 1, digest: one.value(height).digest }))
    one.changeTo(3, [
      [0, { locks }],
      [1, {}],
      [3, {}],
    ])
    // Only the lower height is accepted again. A second STOPDATA would omit it, and that gap would free the height
    // above.
    expect(sent(one.writes(1, one.value(1), 3), 'accept')).toMatchObject([{ height: 1, regency: 3 }])
    one.stopAndRestart()
    one.giveBatches()
    expect(one.core.status()).toMatchObject({ regency: 3, phase: 'syncing' })
    expect(sent(one.wait(1_500), 'stop-data')).toEqual([])
    expect(sent(one.stops(one.others, 4), 'stop-data')[0]?.locks).toMatchObject([
      { height: 1, regency: 3 },
      { height: 2, regency: 1 },
    ])
  })

  it('makes a leader resign exactly once, and never makes a follower resign', () => {
    const leader = new OneReplica(1)
    expect(sent(leader.core.resign(), 'stop')).toMatchObject([{ regency: 2, reason: 'resign' }])
    expect(sent(leader.core.resign(), 'stop')).toEqual([])
    expect(new OneReplica(2).core.resign()).toEqual([])
  })
})

describe('D5: a compacted log', () => {
  /** The log is rewritten from the records of the core, then power is lost. */
  function compactAndRestart(one: OneReplica, height = 0): void {
    one.log = [...one.core.durableRecords()]
    one.restart(height)
    one.giveBatches()
  }

  it('contains every lock above the durable height, including the lowest', () => {
    const one = new OneReplica(2)
    for (let height = 1; height <= 3; height++) one.prepare(height)
    compactAndRestart(one)
    const [message] = sent(one.stops(one.others, 3), 'stop-data')
    expect(message?.locks.map(({ height, digest }) => [height, digest])).toEqual(
      [1, 2, 3].map((height) => [height, one.value(height).digest]),
    )
  })

  it('keeps a lock from an earlier regency', () => {
    const one = new OneReplica(2)
    one.prepare(1)
    one.changeTo(3, [
      [0, {}],
      [1, {}],
      [3, {}],
    ])
    compactAndRestart(one)
    expect(sent(one.stops(one.others, 4), 'stop-data')[0]?.locks).toMatchObject([{ height: 1, regency: 1 }])
  })

  it('contains the current regency and any pending leader change request', () => {
    const one = new OneReplica(2)
    one.changeTo(3, THREE)
    one.giveBatch(1)
    expect(one.waitFor('stop', 10_000)).toBeLessThan(10_000)
    compactAndRestart(one)
    expect(one.core.status()).toMatchObject({ regency: 3, silent: 'barred' })
    const [said] = all(one.wait(600), 'send-status')
    expect(said?.status.requested).toBeGreaterThanOrEqual(4)
  })

  it('keeps the record of a STOP that did not lead to a leader change (T2)', () => {
    const one = new OneReplica(2)
    one.giveBatch(1)
    expect(one.waitFor('stop', 5_000)).toBeLessThan(5_000)
    one.log = [...one.core.durableRecords()]
    one.restart()
    expect(one.core.status()).toMatchObject({ regency: 1 })
    expect(all(one.wait(600), 'send-status')[0]?.status.requested).toBe(2)
  })

  it('preserves whether the replica shut down gracefully or is barred after a crash', () => {
    const stopped = new OneReplica(2)
    stopped.giveBatch(1)
    stopped.propose(1)
    stopped.stopAndRestart()
    compactAndRestart(stopped)
    expect(stopped.core.status().silent).toBeUndefined()
    expect(sent(stopped.propose(1, stopped.value(1, 3)), 'write')).toEqual([])
    const crashed = new OneReplica(2)
    crashed.giveBatch(1)
    crashed.propose(1)
    crashed.restart()
    compactAndRestart(crashed)
    expect(crashed.core.status().silent).toBe('barred')
  })

  it('stays bounded after votes for 500 heights and 100 regencies', () => {
    const one = new OneReplica(2)
    for (let height = 1; height <= 500; height++) one.prepare(height)
    for (let regency = 2; regency <= 100; regency++) one.writes(1, one.value(regency), regency)
    expect(one.core.durableRecords().length).toBeLessThanOrEqual(3 + one.options.window)
    expect(one.core.status().openInstances).toBeLessThanOrEqual(2 * one.options.window)
  })
})
