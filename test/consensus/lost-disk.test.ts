import { describe, expect, it } from 'vitest'
import type { WalRecord } from '../../src/consensus/index.ts'
import { Cluster } from './cluster.ts'
import { all, OneReplica, sent } from './specification/one-replica.ts'

/** T2: a replica with a lost disk. Replica 2 of four, window 4. */

const WINDOW = 4

const lost = (changes = {}, records: readonly WalRecord[] = [{ kind: 'lost' }], n = 4): OneReplica => {
  const one = new OneReplica(2, changes, n, { height: 0, heads: [], records })
  one.log.push(...records)
  return one
}

/** Answers of the others: H is 0, and G is the highest regency that they name. */
function told(asked: readonly number[] = [1, 1, 1]): OneReplica {
  const one = lost()
  for (const [i, id] of one.others.entries()) one.hear(id, { requested: asked[i] ?? 1 })
  return one
}

/** Blocks that it learns from the votes of others, without its own. */
function follow(one: OneReplica, from: number, to: number, regency = 1): void {
  for (let height = from; height <= to; height++) {
    one.decide(height, regency)
    one.write()
  }
}

describe('T2: to learn from which height and regency it may vote again after a disk loss, a replica', () => {
  it('needs responses from a quorum of other replicas', () => {
    const one = lost()
    one.hear(0, {})
    one.hear(1, {})
    one.wait(5_000)
    expect(one.core.status()).toMatchObject({ silent: 'lost', silentUntil: 0 })
    one.hear(3, {})
    expect(one.core.status().silentUntil).toBe(2 * WINDOW)
  })

  it("accepts a peer's final height only if it comes with a certificate", () => {
    const one = lost()
    const certificate = { ...new OneReplica(0).certificateOf(1), cid: 3, digest: 'd', header: 'h' }
    one.hear(0, {})
    one.hear(1, {})
    one.hear(3, { final: 1_000_000 })
    expect(one.core.status().silentUntil).toBe(0)
    one.hear(3, { final: 3 }, certificate)
    expect(one.core.status().silentUntil).toBe(3 + 2 * WINDOW)
  })

  it('discards the highest reported regency as possibly false if more than a quorum of peers responded', () => {
    const one = lost({}, [{ kind: 'lost' }], 7)
    for (const id of one.others) one.hear(id, { requested: id === 0 ? 1_000_000 : 1 })
    expect(one.log.at(-1)).toMatchObject({ kind: 'lost', bounds: { regency: 1 } })
  })

  it('ignores responses from another view and from non-members', () => {
    const one = lost()
    one.hear(0, { view: 1 })
    one.hear(9, {})
    one.hear(1, {})
    one.hear(3, {})
    one.wait(3_000)
    expect(one.core.status().silentUntil).toBe(0)
  })

  it('ignores the voting bounds that it logged in another view, and keeps abstaining', () => {
    const bounds = { view: 7, height: 0, regency: 1 }
    const one = lost({}, [{ kind: 'lost', bounds }])
    follow(one, 1, 2 * WINDOW + 2)
    expect(one.core.status()).toMatchObject({ silent: 'lost', silentUntil: 0 })
  })

  it('logs both values, and reuses the logged height after a restart', () => {
    const one = told([1, 3, 1])
    expect(one.log).toEqual([{ kind: 'lost' }, { kind: 'lost', bounds: { view: 0, height: 0, regency: 3 } }])
    expect(one.core.durableRecords()).toContainEqual(one.log[1])
    one.restart()
    expect(one.core.status()).toMatchObject({ silent: 'lost', silentUntil: 2 * WINDOW })
  })
})

describe('T2: a replica with a lost disk', () => {
  it('resumes voting only after passing the highest reported height by more than two windows', () => {
    const one = told()
    follow(one, 1, 2 * WINDOW)
    expect(one.core.status().silent).toBe('lost')
    expect(sent([...one.giveBatch(9), ...one.propose(9)], 'write')).toEqual([])
    follow(one, 9, 9)
    expect(one.core.status().silent).toBeUndefined()
    expect(sent([...one.giveBatch(10), ...one.propose(10)], 'write')).toMatchObject([{ height: 10 }])
  })

  it('abstains until it reaches the highest regency that its peers have requested', () => {
    const one = told([1, 3, 1])
    follow(one, 1, 2 * WINDOW + 1)
    expect(one.core.status()).toMatchObject({ regency: 1, silent: 'lost' })
    expect(sent([...one.giveBatch(10), ...one.propose(10)], 'write')).toEqual([])
    one.changeTo(3, [
      [0, { base: { ...zero(one), height: 9 } }],
      [1, {}],
      [3, {}],
    ])
    expect(one.core.status()).toMatchObject({ regency: 3 })
    expect(one.core.status().silent).toBeUndefined()
  })

  it('requests a leader change once it has enough blocks to vote again, but the current regency is still too low', () => {
    const one = told([1, 3, 1])
    follow(one, 1, 2 * WINDOW)
    expect(sent(one.wait(10_000), 'stop')).toEqual([])
    follow(one, 9, 9)
    expect(sent(one.wait(1_000), 'stop')).toContainEqual(expect.objectContaining({ regency: 2, reason: 'barred' }))
  })

  it("gets its peers' support for a leader change at most once a minute", () => {
    const one = new OneReplica(2)
    follow(one, 1, 2 * WINDOW + 1)
    one.wait(5_000)
    const ask = (): number => {
      one.hear(3, { final: 9, abstention: 'lost', abstainsUntil: 2 * WINDOW, requested: 4 })
      one.stop(3, 2, 'barred')
      return sent(one.wait(1_000), 'stop').filter((stop) => stop.kind === 'stop' && stop.regency === 2).length
    }
    expect(ask()).toBeGreaterThan(0)
    one.wait(10_000)
    expect(ask()).toBe(0)
    one.wait(60_000)
    expect(ask()).toBeGreaterThan(0)
  })

  it('gets no support for a leader change if its status does not report the lost disk, or shows that it has not caught up', () => {
    const one = new OneReplica(2)
    follow(one, 1, 2 * WINDOW + 1)
    one.wait(5_000)
    for (const status of [
      { abstention: 'lost', abstainsUntil: 2 * WINDOW + 1 },
      { abstention: 'lost', abstainsUntil: 0 },
      { abstention: 'barred', abstainsUntil: 2 * WINDOW },
      {},
    ] as const) {
      one.hear(3, { final: 9, abstainsUntil: 0, requested: 4, ...status })
      one.stop(3, 2, 'barred')
      expect(sent(one.wait(1_000), 'stop')).toEqual([])
    }
  })

  it("votes again in an idle network, even if another replica's earlier leader change request had no effect", () => {
    const cluster = new Cluster(4, 31)
    cluster.run(2_000)
    // Only replica 0 is cut off for a while, and requests another leader. No other replica receives this.
    cluster.passes = (from, to) => ![from, to].includes(0)
    cluster.submit(0)
    cluster.run(1_500)
    cluster.passes = () => true
    cluster.run(1_000)
    expect(cluster.node(0).wal).toContainEqual({ kind: 'stop', regency: 2 })
    expect(cluster.node(0).core.status()).toMatchObject({ regency: 1 })
    cluster.loseDisk(2)
    cluster.restart(2)
    expect(cluster.node(2).core.status().silent).toBe('lost')
    expect(cluster.run(30_000, () => cluster.node(2).core.status().silent === undefined)).toBe(true)
  })

  it('abstains again if it crashes before writing the block that ended its abstention', () => {
    const one = told()
    follow(one, 1, 2 * WINDOW)
    one.decide(9)
    expect(one.core.status().silent).toBeUndefined()
    one.restart(8)
    expect(one.core.status().silent).toBe('lost')
  })

  it('is barred from voting in the current regency if it resumes voting and then crashes (D3)', () => {
    const one = told()
    follow(one, 1, 2 * WINDOW + 1)
    one.giveBatch(10)
    expect(sent(one.propose(10), 'write')).toHaveLength(1)
    one.restart(9)
    expect(one.core.status()).toMatchObject({ silent: 'barred', silentUntil: 0 })
    for (const id of one.others) one.hear(id, {})
    expect(one.core.status()).toMatchObject({ silent: 'barred', silentUntil: 9 + 2 * WINDOW })
    expect(one.core.durableRecords()).toContainEqual(one.log[1])
  })

  it('sends no STOPDATA until the regency is higher than any that its peers had requested, and it has written more than two windows of blocks', () => {
    const one = told([1, 3, 1])
    follow(one, 1, 2 * WINDOW + 1)
    expect(sent(one.stops(one.others, 3), 'stop-data')).toEqual([])
    expect(sent(one.stops(one.others, 4), 'stop-data')).toHaveLength(1)
    const memory = told()
    follow(memory, 1, 2 * WINDOW)
    memory.decide(9)
    expect(sent(memory.stops(memory.others, 3), 'stop-data')).toEqual([])
  })

  it('reports in its status that it has requested the regency after the highest one that its peers have requested', () => {
    const one = told([1, 3, 1])
    expect(all(one.wait(600), 'send-status')[0]?.status.requested).toBe(4)
  })

  it('asks to be replaced as leader, but only after a quorum of peers have reported their status', () => {
    const leader = new OneReplica(1, {}, 4, { height: 0, heads: [], records: [{ kind: 'lost' }] })
    leader.hear(0, {})
    leader.hear(2, {})
    expect(sent(leader.wait(5_000), 'stop')).toEqual([])
    leader.hear(3, {})
    expect(sent(leader.wait(100), 'stop')).toMatchObject([{ regency: 2, reason: 'barred' }])
  })

  it('does not request a leader change while it is a follower waiting for blocks', () => {
    expect(sent(told().wait(5_000), 'stop')).toEqual([])
  })

  it.each([
    ['a follower', 3],
    ['the leader', 1],
  ])('votes again in an idle network if it was %s', (_, victim) => {
    for (let seed = 1; seed <= 3; seed++) {
      const cluster = new Cluster(4, seed)
      const first = cluster.submit(0)
      cluster.run(2_000, () => [0, 1, 2, 3].every((id) => cluster.isFinal(id, first)))
      cluster.run(50)
      expect(cluster.node(0).core.status().leader).toBe(1)
      cluster.loseDisk(victim)
      cluster.restart(victim)
      const votes = () => cluster.node(victim).core.status().silent === undefined
      expect(cluster.run(20_000, votes), `seed ${seed}`).toBe(true)
      cluster.run(3_000)
      expect(cluster.chain(0).length).toBeLessThan(40)
      // Now its vote is needed.
      cluster.crash(0)
      const digest = cluster.submit(2)
      expect(
        cluster.run(10_000, () => [1, 2, 3].every((id) => cluster.isFinal(id, digest))),
        `seed ${seed}`,
      ).toBe(true)
      cluster.checkAgreement()
    }
  })
})

const zero = (one: OneReplica) => {
  const { cid: height, regency, digest, header } = one.written ?? expect.fail()
  return { height, regency, digest, header }
}

describe('T2: empty blocks', () => {
  it('are proposed by an idle leader once a peer that lost its disk reports that it needs more blocks before it can vote', () => {
    const leader = new OneReplica(1)
    leader.decide(1)
    expect(sent(leader.wait(500), 'propose')).toEqual([])
    leader.hear(3, { abstention: 'lost', abstainsUntil: 2 * WINDOW })
    const [empty] = sent(leader.wait(200), 'propose')
    expect(empty).toMatchObject({ height: 2, value: { batches: [] } })
  })

  it('are limited in number, even if a peer asks for a million blocks or keeps asking for more', () => {
    const leader = new OneReplica(1)
    leader.hear(3, { abstention: 'lost', abstainsUntil: 1_000_000 })
    expect(sent(leader.wait(500), 'propose')).toEqual([])
    let count = 0
    for (let round = 0; round < 60; round++) {
      leader.hear(3, { abstention: 'lost', abstainsUntil: leader.core.status().finalized + 3 * WINDOW })
      for (const { height, value } of sent(leader.wait(150), 'propose')) {
        count += 1
        leader.writes(height, value)
        leader.accepts(height, value)
      }
    }
    expect(count).toBeGreaterThan(0)
    expect(count).toBeLessThanOrEqual(3 * WINDOW + 1)
  })

  it('are not proposed for a peer that abstains with reason "following"', () => {
    const leader = new OneReplica(1)
    leader.hear(3, { abstention: 'following', abstainsUntil: 0 })
    expect(sent(leader.wait(500), 'propose')).toEqual([])
  })
})
