import { describe, expect, it } from 'vitest'
import type { CoreOptions, Effect } from '../../src/consensus/index.ts'
import type { Accept, ReplicaId, StopData } from '../../src/protocol/types/index.ts'
import { markVerified } from '../../src/protocol/types/verified.ts'
import { Cluster, digestOf, signedBy } from './cluster.ts'
import { all, finality, OneReplica, placeOf, sent, stopDataOf } from './specification/one-replica.ts'

/** T1 and T5: messages that this replica signed and its log lacks. Replica 2 of four, window 4, quorum 3. */

const WINDOW = 4
const SELF = 2

const asking = (changes: Partial<CoreOptions> = {}, n = 4): OneReplica =>
  new OneReplica(SELF % n, { ownVotes: 'ask', ...changes }, n)

const told = (one: OneReplica, from: ReplicaId, ...messages: readonly (Accept | StopData)[]): Effect[] =>
  one.step({
    kind: 'told',
    from,
    messages: messages.map((message) => markVerified(signedBy(SELF, message))),
  })

/** Q - 1 others have no votes of this replica. */
const freed = (changes: Partial<CoreOptions> = {}): OneReplica => {
  const one = asking(changes)
  for (const from of [0, 1]) told(one, from)
  return one
}

const accept = (height: number, regency = 1, name = `value ${height}`): Accept => ({
  ...{ kind: 'accept', height, regency },
  digest: digestOf(name),
  header: digestOf(`header ${name}`),
})

const silent = (one: OneReplica) => one.core.status().silent

/** The replica accepts a height. Returns its ACCEPT. */
function acceptAt(one: OneReplica, height: number): Accept {
  const [said] = sent(one.prepare(height), 'accept')
  return said ?? expect.fail(`no ACCEPT of ${height}`)
}

describe('T1: at startup, a replica', () => {
  it('asks its peers for its own earlier votes, and asks silent peers again until enough have responded', () => {
    const one = asking()
    expect(all(one.restart(), 'ask')).toEqual([{ kind: 'ask', to: [0, 1, 3] }])
    expect(silent(one)).toBe('asking')
    told(one, 1)
    expect(all(one.wait(one.options.timings.resendMs), 'ask')).toEqual([{ kind: 'ask', to: [0, 3] }])
    told(one, 0)
    expect(all(one.wait(1_000), 'ask')).toEqual([])
    expect(silent(one)).toBeUndefined()
  })

  it('waits for responses from enough distinct members to form a quorum with itself', () => {
    const one = asking()
    for (const from of [1, 1, SELF, 9]) told(one, from)
    expect(silent(one)).toBe('asking')
    told(one, 3)
    expect(silent(one)).toBeUndefined()
  })

  it('does not ask for its earlier votes if it is the only replica or does not vote', () => {
    expect(silent(asking({}, 1))).toBeUndefined()
    const follower = asking({ votes: false })
    expect(silent(follower)).toBe('following')
    expect(all(follower.wait(1_000), 'ask')).toEqual([])
  })

  it('does not vote until enough peers have responded', () => {
    const one = asking()
    const early = [...one.prepare(1), ...one.wait(500)]
    expect([...sent(early, 'write'), ...sent(early, 'accept')]).toEqual([])
    told(one, 0)
    const effects = told(one, 1)
    expect(sent(effects, 'write')).toMatchObject([{ height: 1 }])
    expect(sent(effects, 'accept')).toMatchObject([{ height: 1 }])
  })

  it('does not propose as leader until enough peers have responded', () => {
    const one = new OneReplica(1, { ownVotes: 'ask' })
    one.giveBatch(1)
    expect(sent(one.wait(500), 'propose')).toEqual([])
    expect(silent(one)).toBe('asking')
    one.step({ kind: 'told', from: 0, messages: [] })
    expect(sent(one.step({ kind: 'told', from: 3, messages: [] }), 'propose')).toMatchObject([{ height: 1 }])
    expect(silent(one)).toBeUndefined()
  })

  it('sends no STOPDATA until enough peers have responded', () => {
    const one = asking()
    expect(sent([...one.stops(one.others, 2), ...one.wait(500)], 'stop-data')).toEqual([])
    told(one, 0)
    expect(sent(told(one, 1), 'stop-data')).toMatchObject([{ regency: 2 }])
  })

  it('requests the next regency without waiting for responses if it is barred', () => {
    const one = freed()
    one.prepare(1)
    one.restart()
    expect(silent(one)).toBe('barred')
    expect(sent(one.wait(100), 'stop')[0]).toMatchObject({ regency: 2, reason: 'barred' })
    told(one, 0)
    told(one, 1)
    expect(silent(one)).toBe('barred')
  })

  it('writes the same clean-shutdown record if it shuts down again while waiting for responses', () => {
    const one = freed()
    one.giveBatch(1)
    expect(sent(one.propose(1), 'write')).toHaveLength(1)
    one.stopAndRestart()
    expect(silent(one)).toBe('asking')
    const mark = one.log.at(-1)
    expect(mark).toMatchObject({ kind: 'mark', regency: 1, writes: [{ height: 1 }] })
    expect(one.core.mark()).toEqual(mark)
  })
})

describe('T1: a replica treats its disk as lost if', () => {
  it("a peer returns one of the replica's ACCEPTs that the log lacks", () => {
    const one = asking()
    const effects = told(one, 3, accept(7))
    expect(all(effects, 'unknown-vote')).toMatchObject([{ message: { height: 7 } }])
    expect(placeOf(effects, 'lost', 'record')).toBeGreaterThanOrEqual(0)
    expect(one.core.status()).toMatchObject({ silent: 'lost', silentUntil: 0 })
    // The answers of the others change nothing, and the replica is not asked any more.
    told(one, 0)
    told(one, 1)
    expect(all(one.wait(1_000), 'ask')).toEqual([])
    for (const id of one.others) one.hear(id, { requested: 1 })
    expect(one.core.status()).toMatchObject({ silent: 'lost', silentUntil: 2 * WINDOW })
    one.restart()
    expect(silent(one)).toBe('lost')
  })

  it("a peer returns one of the replica's ACCEPTs whose regency, value or header differs from the log", () => {
    for (const change of [{ regency: 2 }, { digest: digestOf('other') }, { header: digestOf('other') }]) {
      const one = freed()
      const said = acceptAt(one, 1)
      one.restart()
      told(one, 0, { ...said, ...change })
      expect(silent(one), JSON.stringify(change)).toBe('lost')
    }
  })

  it('a peer returns a STOPDATA that the replica signed for a higher regency than the log records', () => {
    const one = asking()
    told(one, 3, stopDataOf(2))
    expect(silent(one)).toBe('lost')
  })

  it("a late response contains one of the replica's votes that the log lacks", () => {
    const one = freed()
    told(one, 3, accept(7))
    expect(silent(one)).toBe('lost')
  })

  it("a certificate contains one of the replica's votes that the log lacks", () => {
    const one = freed()
    one.learn(finality(3, 1, digestOf('value 3'), digestOf('header 3')))
    expect(silent(one)).toBe('lost')
  })

  it("the certificate of fetched blocks contains one of the replica's votes that the log lacks", () => {
    const one = freed()
    const certificate = markVerified(finality(1, 1, digestOf('value 1'), digestOf('header 1')))
    one.step({ kind: 'adopted', blocks: [], certificate, kept: true })
    expect(silent(one)).toBe('lost')
  })

  it('a SYNC contains a STOPDATA that the replica has no record of sending', () => {
    const one = freed()
    one.sync(2, [
      [1, {}],
      [SELF, {}],
      [3, {}],
    ])
    expect(silent(one)).toBe('lost')
  })
})

describe('T1: a replica does not suspect a new disk loss when peers send it', () => {
  it('votes that are in its log, whether it crashed or shut down gracefully', () => {
    for (const next of ['restart', 'stopAndRestart'] as const) {
      const one = freed()
      const said = acceptAt(one, 1)
      one[next]()
      for (const from of [0, 1, 3]) expect(all(told(one, from, said), 'unknown-vote')).toEqual([])
      expect(silent(one), next).toBe(next === 'restart' ? 'barred' : undefined)
    }
  })

  it('its own STOPDATA for the regency that it has logged', () => {
    const one = freed()
    const [said] = sent(one.stops(one.others, 2), 'stop-data')
    one.restart()
    for (const from of [0, 1, 3]) told(one, from, said ?? expect.fail())
    expect(silent(one)).toBe('barred')
  })

  it('its own votes that were compacted out of the log after their blocks reached the ledger', () => {
    const one = freed()
    const said = [1, 2].map((height) => {
      const accepted = acceptAt(one, height)
      one.accepts(height)
      return accepted
    })
    one.write()
    one.log = [...one.core.durableRecords()]
    one.restart(2)
    for (const message of said) told(one, 0, message)
    expect(silent(one)).toBe('barred')
  })

  it('its own logged votes for blocks that it has since fetched from peers', () => {
    const one = freed()
    const said = acceptAt(one, 1)
    one.restart()
    const { digest, header } = said
    const certificate = finality(1, 1, digest, header)
    const blocks = [{ height: 1, digest, header, heads: [] }]
    one.step({ kind: 'adopted', blocks, certificate: markVerified(certificate), kept: true })
    one.step({ kind: 'written', certificate })
    told(one, 0, said)
    expect(one.core.status()).toMatchObject({ finalized: 1, silent: 'barred' })
    // The replica did not vote for the blocks that it caught up with.
    told(one, 1, { ...said, header: digestOf('other') })
    expect(silent(one)).toBe('lost')
  })

  it('votes that it has cast since startup', () => {
    const one = freed()
    const said = acceptAt(one, 1)
    one.give(SELF, said)
    one.accepts(1)
    one.give(SELF, said)
    told(one, 3, said)
    one.write()
    told(one, 3, said)
    expect(silent(one)).toBeUndefined()
  })

  it('more of its forgotten votes after it has already detected a disk loss', () => {
    const one = asking()
    told(one, 3, accept(7))
    expect(all(told(one, 0, accept(8), stopDataOf(9)), 'unknown-vote')).toEqual([])
    for (const id of one.others) one.hear(id, { requested: 9 })
    one.learn(finality(2 * WINDOW, 1, digestOf('v'), digestOf('h')))
    told(one, 0, stopDataOf(9))
    expect(silent(one)).toBe('lost')
  })

  it('votes that its log lacks, if the check for forgotten votes is disabled', () => {
    const one = new OneReplica(SELF)
    told(one, 3, accept(7))
    one.learn(finality(3, 1, digestOf('value 3'), digestOf('header 3')))
    one.step({ kind: 'twin' })
    expect(silent(one)).toBeUndefined()
  })
})

describe('T5: a second process with the same key', () => {
  it('is detected from a vote at a height that the replica could not have reached before its restart', () => {
    const one = asking()
    told(one, 3, accept(1))
    for (const id of one.others) one.hear(id, { requested: 1 })
    const effects = one.learn(finality(2 * WINDOW + 1, 1, digestOf('v'), digestOf('h')))
    expect(all(effects, 'abstention')).toMatchObject([{ reason: 'twin' }])
    expect(one.core.status()).toMatchObject({ silent: 'twin', silentUntil: 0 })
  })

  it('makes the replica stop sending consensus messages until it restarts, and write no clean-shutdown record', () => {
    const one = freed()
    one.step({ kind: 'twin' })
    expect(silent(one)).toBe('twin')
    const effects = [...one.prepare(1), ...one.stops(one.others, 2), ...one.wait(5_000)]
    expect(all(effects, 'send')).toEqual([])
    expect(one.core.mark()).toBeUndefined()
    one.stopAndRestart()
    expect(silent(one)).not.toBe('twin')
  })
})

describe('the startup check for forgotten votes', () => {
  const started = (seed: number) => {
    const cluster = new Cluster(4, seed, { ownVotes: 'ask' })
    cluster.run(1_000)
    return cluster
  }
  const serve = (cluster: Cluster, lane: number) => {
    const digest = cluster.submit(lane)
    expect(cluster.run(5_000, () => cluster.nodes.every(({ up }, id) => !up || cluster.isFinal(id, digest)))).toBe(true)
  }

  it('detects that a disk was restored from an old copy, and makes the replica abstain temporarily', () => {
    for (let seed = 1; seed <= 5; seed++) {
      const cluster = started(seed)
      serve(cluster, 0)
      cluster.run(50)
      const copy = cluster.copyDisk(3)
      for (let i = 0; i < 3; i++) serve(cluster, i)
      cluster.run(100)
      cluster.restoreDisk(3, copy)
      cluster.restart(3)
      expect(cluster.node(3).core.status().silent).toMatch(/asking|barred/)
      cluster.run(200)
      expect(cluster.node(3).core.status().silent, `seed ${seed}`).toBe('lost')
      expect(cluster.node(3).unknown.length).toBeGreaterThan(0)
      expect(cluster.run(20_000, () => cluster.node(3).core.status().silent === undefined)).toBe(true)
      cluster.crash(0)
      serve(cluster, 2)
      cluster.checkAgreement()
    }
  })

  it('does not prevent the whole network from starting at the same time', () => {
    const cluster = started(7)
    serve(cluster, 0)
    for (const id of [0, 1, 2, 3]) cluster.stop(id)
    for (const id of [0, 1, 2, 3]) cluster.restart(id)
    serve(cluster, 1)
    for (const id of [0, 1, 2, 3]) cluster.crash(id)
    for (const id of [0, 1, 2, 3]) cluster.restart(id)
    serve(cluster, 2)
    expect(cluster.nodes.flatMap(({ unknown }) => unknown)).toEqual([])
  })
})
