import { describe, expect, it } from 'vitest'
import { DEFAULT_TIMINGS } from '../../../src/consensus/index.ts'
import { InProcessNetwork, PATIENT, until } from '../../support/in-process.ts'
import { Cluster } from '../cluster.ts'

/**
 * A request for another leader binds nothing (rule R1) and expires (R2). So a replica that alone made one is still
 * available to a quorum.
 */

const situation = (cluster: Cluster): string =>
  cluster.nodes.map((node) => JSON.stringify(node.core.status())).join('\n')

/**
 * Replica 0 is cut off, requests another leader because of a batch that only it has, and returns. Nobody else has any
 * work.
 */
function afterLoneWish(seed: number, silent?: number): { cluster: Cluster; digest: string } {
  const cluster = new Cluster(4, seed)
  let isWanted = false
  cluster.watch = (id, effect) => {
    if (id === 0 && effect.kind === 'send' && effect.message.kind === 'stop') isWanted = true
  }
  cluster.passes = (from, to) => from !== 0 && to !== 0
  const digest = cluster.submit(0)
  expect(
    cluster.run(5_000, () => isWanted),
    `seed ${seed}: STOP of replica 0`,
  ).toBe(true)
  cluster.run(2_000)
  expect(cluster.node(0).core.status()).toMatchObject({ regency: 1, phase: 'normal' })
  if (silent !== undefined) cluster.crash(silent)
  cluster.passes = () => true
  return { cluster, digest }
}

describe('after reconnecting, a replica that was the only one to send a STOP', () => {
  it('gets its batch ordered within seconds, without a leader change', () => {
    for (let seed = 1; seed <= 5; seed++) {
      const { cluster, digest } = afterLoneWish(seed)
      const done = cluster.run(5_000, () => [0, 1, 2, 3].every((id) => cluster.isFinal(id, digest)))
      expect(done, `seed ${seed}\n${situation(cluster)}`).toBe(true)
      expect(cluster.nodes.map(({ regencies }) => regencies)).toEqual([1, 1, 1, 1])
    }
  })

  it.each([1, 2, 3])('still counts towards a quorum when replica %i is down', (silent) => {
    for (let seed = 1; seed <= 5; seed++) {
      const { cluster, digest } = afterLoneWish(seed, silent)
      const left = [0, 1, 2, 3].filter((id) => id !== silent)
      const done = cluster.run(10_000, () => left.every((id) => cluster.isFinal(id, digest)))
      expect(done, `seed ${seed}\n${situation(cluster)}`).toBe(true)
      cluster.checkAgreement()
    }
  })

  it.each([1, 2, 3])("helps to finalize another replica's batch when replica %i is down", (silent) => {
    const { cluster } = afterLoneWish(1, silent)
    const left = [0, 1, 2, 3].filter((id) => id !== silent)
    cluster.passes = (from) => from !== 0
    const digest = cluster.submit(left[1] ?? 1)
    cluster.run(3_000)
    cluster.passes = () => true
    const done = cluster.run(20_000, () => left.every((id) => cluster.isFinal(id, digest)))
    expect(done, situation(cluster)).toBe(true)
    cluster.checkAgreement()
  })

  it("has withdrawn that STOP, so another replica's later STOP causes no leader change", () => {
    const { cluster, digest } = afterLoneWish(3)
    cluster.run(5_000, () => [0, 1, 2, 3].every((id) => cluster.isFinal(id, digest)))
    cluster.run(500)
    // Now replica 3 is cut off and makes a request alone.
    cluster.passes = (from, to) => from !== 3 && to !== 3
    cluster.submit(3)
    cluster.run(3_000)
    cluster.passes = () => true
    cluster.run(3_000)
    expect(cluster.nodes.map(({ regencies }) => regencies)).toEqual([1, 1, 1, 1])
  })

  it('gets a receipt for its transaction in an end-to-end run', async () => {
    // Only replica 0 ever wants another leader, however slow the machine is.
    const network = new InProcessNetwork(4, PATIENT)
    try {
      await Promise.all([1, 2, 3].map((id) => network.start(id)))
      const { counters } = await network.start(0, { timings: DEFAULT_TIMINGS })
      for (const id of [1, 2, 3]) network.network.disconnect(0, id)
      const outcome = network.append(0, 'known to replica 0 alone')
      await until(() => counters.get('signatures-made') > 0, 'its STOP')
      for (const id of [1, 2, 3]) network.network.reconnect(0, id)
      expect(await outcome).toMatchObject({ kind: 'final' })
      expect([0, 1, 2, 3].map((id) => network.get(id).replica.status().regency)).toEqual([1, 1, 1, 1])
    } finally {
      await network.close()
    }
  })
})

describe('after random partitions and one crash, the network', () => {
  it("converges, and orders the correct replicas' batches", () => {
    let changed = 0
    for (let seed = 1; seed <= 30; seed++) {
      const cluster = new Cluster(4, seed)
      const { random } = cluster
      const digests: { lane: number; digest: string }[] = []
      for (let round = 0; round < 8; round++) {
        // Each direction between two replicas is open or closed independently.
        const shut = new Set(Array.from({ length: 16 }, (_, way) => way).filter(() => random.chance(0.4)))
        cluster.passes = (from, to) => !shut.has(4 * from + to)
        const lane = random.below(4)
        if (random.chance(0.6)) digests.push({ lane, digest: cluster.submit(lane) })
        cluster.run(random.below(2_500))
      }
      const silent = random.below(4)
      cluster.crash(silent)
      const left = [0, 1, 2, 3].filter((id) => id !== silent)
      if (left.some((id) => cluster.node(id).core.status().regency > 1)) changed += 1
      cluster.passes = () => true
      const wanted = digests.filter(({ lane }) => lane !== silent)
      const done = () => left.every((id) => wanted.every(({ digest }) => cluster.isFinal(id, digest)))
      expect(cluster.run(240_000, done), `seed ${seed}, silent ${silent}\n${situation(cluster)}`).toBe(true)
      cluster.checkAgreement()
    }
    expect(changed).toBeGreaterThan(5)
  })
})
