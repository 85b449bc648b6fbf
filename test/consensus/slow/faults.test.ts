import { describe, expect, it } from 'vitest'
import { nobleSuite } from '../../../src/base/crypto/index.ts'
import { DEFAULT_TIMINGS } from '../../../src/consensus/index.ts'
import { makeValue } from '../../../src/protocol/codec/block.ts'
import type { Digest, Message, Propose, Value } from '../../../src/protocol/types/index.ts'
import { Cluster } from '../cluster.ts'

const { sha256 } = nobleSuite

/** Crashes, unfair leaders, wrong clocks and lost messages, each with a schedule that breaks a weaker protocol. */

const LEADER = 1
const OTHERS = [0, 2, 3] as const
const ALL = [0, 1, 2, 3] as const

/** Regency changes that any replica observed. */
function countChanges(cluster: Cluster): () => number {
  let highest = 1
  const before = cluster.watch
  cluster.watch = (id, effect) => {
    before(id, effect)
    if (effect.kind === 'regency-installed') highest = Math.max(highest, effect.regency)
  }
  return () => highest - 1
}

/** A leader that replaces each proposed value by another one, and votes for it. */
function rewriteProposals(cluster: Cluster, from: number, rewrite: (message: Propose) => Value | undefined): void {
  const others = new Map<Digest, Digest>()
  cluster.instead = (sender, _, message): readonly Message[] => {
    if (sender !== from) return [message]
    if (message.kind === 'propose') {
      const value = rewrite(message)
      if (value === undefined) return [message]
      others.set(message.value.digest, value.digest)
      return [{ ...message, value }]
    }
    if (message.kind === 'write') return [{ ...message, digest: others.get(message.digest) ?? message.digest }]
    return [message]
  }
}

/** Lanes submit one batch each in turn until the time is up. Returns the time to finality at the own replica, ms. */
function serve(
  cluster: Cluster,
  lanes: readonly number[],
  everyMs: number,
  forMs: number,
): ReadonlyMap<Digest, number> {
  const open = new Map<Digest, { readonly lane: number; readonly atMs: number }>()
  const took = new Map<Digest, number>()
  const note = (): void => {
    for (const [digest, { lane, atMs }] of open) {
      if (!cluster.isFinal(lane, digest)) continue
      took.set(digest, cluster.nowMs - atMs)
      open.delete(digest)
    }
  }
  const endMs = cluster.nowMs + forMs
  while (cluster.nowMs < endMs) {
    for (const lane of lanes) open.set(cluster.submit(lane), { lane, atMs: cluster.nowMs })
    cluster.run(everyMs)
    note()
  }
  cluster.run(60_000, () => {
    note()
    return open.size === 0
  })
  for (const [digest, { atMs }] of open) took.set(digest, cluster.nowMs - atMs + 1_000_000)
  return took
}

describe('D1, N5: a decided block', () => {
  it('is preserved if only one replica has finalized it and all the other replicas then crash', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const cluster = new Cluster(4, seed, { window: 8 })
      cluster.delayMs = () => 2
      for (let height = 1; height <= 8; height++) {
        cluster.submit(height % 4)
        cluster.run(30)
      }
      const reached = Math.max(...ALL.map((id) => cluster.chain(id).length))
      // From here on only replica 3 receives ACCEPTs, so it alone decides a whole window of heights.
      cluster.passes = (_, to, message) => message?.kind !== 'accept' || to === 3
      for (let i = 0; i < 10; i++) {
        cluster.submit(i % 4)
        cluster.run(10 + seed)
      }
      const alone = cluster.chain(3).length
      expect(alone).toBeGreaterThan(reached)
      for (const id of [0, 1, 2]) cluster.crash(id)
      cluster.passes = (from, to) => from !== 3 && to !== 3
      for (const id of [0, 1, 2]) cluster.restart(id)
      for (let i = 0; i < 12; i++) {
        cluster.submit(i % 3)
        cluster.run(400)
      }
      expect(Math.max(...[0, 1, 2].map((id) => cluster.chain(id).length))).toBeGreaterThanOrEqual(alone)
      cluster.passes = () => true
      cluster.run(5_000)
      cluster.checkAgreement()
    }
  })
})

describe('L1, L3, L4: a leader', () => {
  it('is replaced if it proposes only empty values', () => {
    const cluster = new Cluster(4, 1)
    const changes = countChanges(cluster)
    rewriteProposals(cluster, LEADER, ({ value }) => makeValue(sha256, value.timestampMs, []))
    const took = serve(cluster, OTHERS, 100, 10_000)
    expect(changes()).toBeGreaterThan(0)
    expect(Math.max(...took.values())).toBeLessThan(5_000)
  })

  it('that delays each proposal by 300 ms cannot keep a batch waiting for 10 s', () => {
    const cluster = new Cluster(4, 2, { window: 8 })
    const changes = countChanges(cluster)
    let lastMs = cluster.nowMs
    // Each proposal is sent as late as possible.
    cluster.delayMs = (from, _, message) => {
      if (from !== LEADER || message?.kind !== 'propose') return 2
      lastMs = Math.max(lastMs, cluster.nowMs) + 300
      return Math.max(2, lastMs - cluster.nowMs)
    }
    const took = serve(cluster, OTHERS, 2_000, 60_000)
    expect(Math.max(...took.values())).toBeLessThan(10_000)
    expect(changes()).toBeLessThan(3)
  })

  it('is replaced if it ignores one lane', () => {
    const cluster = new Cluster(4, 3)
    const changes = countChanges(cluster)
    const victim = new Set<Digest>()
    rewriteProposals(cluster, LEADER, ({ value }) =>
      makeValue(
        sha256,
        value.timestampMs,
        value.batches.filter((digest) => !victim.has(digest)),
      ),
    )
    const open: { readonly digest: Digest; readonly atMs: number }[] = []
    for (let i = 0; i < 40; i++) {
      const digest = cluster.submit(0)
      victim.add(digest)
      open.push({ digest, atMs: cluster.nowMs })
      for (const lane of [2, 3]) cluster.submit(lane)
      cluster.run(200)
    }
    expect(cluster.run(5_000, () => open.every(({ digest }) => cluster.isFinal(2, digest)))).toBe(true)
    expect(changes()).toBeGreaterThan(0)
  })

  it("is replaced if it repeats a lane's old batch instead of proposing the next one", () => {
    const cluster = new Cluster(4, 4)
    const first = cluster.submit(0)
    cluster.run(100)
    expect(cluster.isFinal(2, first)).toBe(true)
    const changes = countChanges(cluster)
    const victim = new Set<Digest>()
    rewriteProposals(cluster, LEADER, ({ value }) => {
      const kept = value.batches.filter((digest) => !victim.has(digest))
      return makeValue(sha256, value.timestampMs, kept.length === 0 ? [] : [first, ...kept])
    })
    const open = Array.from({ length: 20 }, () => {
      const digest = cluster.submit(0)
      victim.add(digest)
      cluster.submit(2)
      cluster.run(200)
      return digest
    })
    expect(cluster.run(8_000, () => open.every((digest) => cluster.isFinal(2, digest)))).toBe(true)
    expect(changes()).toBeGreaterThan(0)
  })
})

describe('L4, L7: clock faults:', () => {
  it('a dead leader is still replaced after two wall clocks are set back by an hour', () => {
    const cluster = new Cluster(4, 5)
    cluster.clockErrorMs.set(0, 3_600_000)
    cluster.clockErrorMs.set(2, 3_600_000)
    cluster.run(4_000)
    cluster.clockErrorMs.clear()
    cluster.crash(LEADER)
    const digest = cluster.submit(0)
    expect(cluster.run(6_000, () => OTHERS.every((id) => cluster.isFinal(id, digest)))).toBe(true)
  })

  it.each([500, 700, 1_500])('a dead leader is still replaced if ticks are %d ms late', (lateMs) => {
    const cluster = new Cluster(4, 6)
    cluster.tickDelayMs = () => lateMs
    cluster.crash(LEADER)
    const digest = cluster.submit(0)
    expect(cluster.run(30_000, () => OTHERS.every((id) => cluster.isFinal(id, digest)))).toBe(true)
  })

  it('a long pause of one follower causes no leader change', () => {
    const cluster = new Cluster(4, 7)
    const changes = countChanges(cluster)
    cluster.tickDelayMs = (id) => (id === 0 ? 30_000 : 0)
    serve(cluster, [1, 2, 3], 500, 20_000)
    expect(changes()).toBe(0)
  })
})

describe('L6: a block is final within 600 ms, without a leader change,', () => {
  const LOST = ['propose', 'write', 'accept'] as const
  it.each(LOST.flatMap((kind) => [50, 200, 5_000].map((everyMs) => ({ kind, everyMs }))))(
    'if one $kind message is lost, with a batch every $everyMs ms and one replica down',
    ({ kind, everyMs }) => {
      const cluster = new Cluster(4, 8, { window: 8 })
      cluster.delayMs = () => 2
      cluster.crash(3)
      const changes = countChanges(cluster)
      let lost: { readonly atMs: number; readonly height: number } | undefined
      cluster.passes = (from, to, message) => {
        if (lost !== undefined || message?.kind !== kind || from !== 1 || to !== 2) return true
        lost = { atMs: cluster.nowMs, height: message.height }
        return false
      }
      let done: number | undefined
      for (let t = 0; t < 6_000; t += 50) {
        if (t % everyMs === 0) cluster.submit(1)
        cluster.run(50)
        const isDone = lost !== undefined && [0, 1, 2].every((id) => cluster.chain(id).length >= (lost?.height ?? 0))
        if (isDone) done ??= cluster.nowMs - (lost?.atMs ?? 0)
      }
      expect(lost).toBeDefined()
      expect(done).toBeLessThan(2 * DEFAULT_TIMINGS.finishMs)
      expect(done).toBeLessThan(600)
      expect(changes()).toBe(0)
    },
  )
})

describe('R10: evidence against a leader', () => {
  it('spreads from one replica to all followers, which then replace the leader', () => {
    const cluster = new Cluster(4, 9)
    const changes = countChanges(cluster)
    // Two proposals for one height, the second one to replica 3 only.
    cluster.instead = (from, to, message) => {
      if (from !== LEADER || message.kind !== 'propose' || to !== 3) return [message]
      return [message, { ...message, value: makeValue(sha256, message.value.timestampMs + 1, message.value.batches) }]
    }
    const took = serve(cluster, OTHERS, 200, 5_000)
    expect(changes()).toBeGreaterThan(0)
    for (const id of OTHERS) expect(cluster.node(id).misbehaviour).toContain(`${LEADER} equivocation`)
    expect(Math.max(...took.values())).toBeLessThan(5_000)
    expect(new Set(OTHERS.map((id) => cluster.node(id).core.status().regency)).size).toBe(1)
  })
})

describe('L4, L6: once round trips are measured,', () => {
  it.each([150, 400, 1_500])('a one-way latency of %d ms causes no leader change', (oneWayMs) => {
    const cluster = new Cluster(4, 10)
    cluster.delayMs = () => oneWayMs
    for (const id of ALL) cluster.step(id, { kind: 'measured', roundTripMs: 2 * oneWayMs, proposalMs: 10 })
    cluster.run(4 * oneWayMs + 1_000)
    let batches = 0
    cluster.watch = (_, effect) => {
      if (effect.kind === 'send-batch') batches += effect.to.length
    }
    const changes = countChanges(cluster)
    const took = serve(cluster, ALL, 500, 20_000)
    expect(changes()).toBe(0)
    expect(batches).toBe(0)
    expect(Math.max(...took.values())).toBeLessThan(12 * oneWayMs + 500)
  })
})
