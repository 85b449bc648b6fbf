import { afterEach, describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { DEFAULT_TIMINGS } from '../../../../src/consensus/index.ts'
import { createSigner } from '../../../../src/node/keys/signer.ts'
import { decodeEnvelope } from '../../../../src/protocol/codec/consensus.ts'
import type { Vote } from '../../../../src/protocol/types/index.ts'
import { Authenticity } from '../../../../src/replica/peering/authenticity.ts'
import { ByzantineMember } from '../../../support/byzantine.ts'
import { InProcessNetwork, testSeed, until } from '../../../support/in-process.ts'
import { Cluster, digestOf } from '../../cluster.ts'
import { kinds, OneReplica } from '../one-replica.ts'

/** Pitfalls that only several replicas show. The others are in pitfalls.test.ts. */

const WINDOW = 4
const ALL = [0, 1, 2, 3] as const
const NONE = [
  [0, {}],
  [1, {}],
  [3, {}],
] as const

const finalEverywhere =
  (cluster: Cluster, digests: readonly string[], ids: readonly number[] = ALL) =>
  (): boolean =>
    ids.every((id) => digests.every((digest) => cluster.isFinal(id, digest)))

const situation = (cluster: Cluster): string =>
  cluster.nodes.map((node) => JSON.stringify(node.core.status())).join('\n')

let network: InProcessNetwork | undefined

afterEach(async () => {
  await network?.close()
  network = undefined
})

describe('L6: on a lossy transport,', () => {
  it('ordering stalls while all messages of one kind are lost, and then resumes without a leader change', () => {
    for (const kind of ['propose', 'write', 'accept'] as const) {
      // The timeouts of leaders are long: lost messages must be repeated without a change.
      const cluster = new Cluster(4, 6, { timings: { ...DEFAULT_TIMINGS, turnMs: 20_000, finishMs: 20_000 } })
      cluster.passes = (_from, _to, message) => message?.kind !== kind
      const digest = cluster.submit(0)
      cluster.run(1_000)
      expect(cluster.isFinal(0, digest), `final without ${kind}`).toBe(false)
      cluster.passes = () => true
      expect(cluster.run(3_000, finalEverywhere(cluster, [digest])), `after ${kind}\n${situation(cluster)}`).toBe(true)
      expect(cluster.nodes.every(({ regencies }) => regencies === 1)).toBe(true)
    }
  })

  it('a regency change completes after a period in which all STOP, all STOPDATA or all SYNC messages are lost', () => {
    for (const kind of ['stop', 'stop-data', 'sync'] as const) {
      const cluster = new Cluster(4, 6)
      cluster.crash(1)
      cluster.passes = (_from, _to, message) => message?.kind !== kind
      const digest = cluster.submit(0)
      cluster.run(1_700)
      cluster.passes = () => true
      const done = finalEverywhere(cluster, [digest], [0, 2, 3])
      expect(cluster.run(4_000, done), `after ${kind}\n${situation(cluster)}`).toBe(true)
      expect([0, 2, 3].every((id) => cluster.node(id).regencies <= 3)).toBe(true)
    }
  })

  it('replicas finalize every transaction, even if broken connections lose in-flight messages', async () => {
    network = await InProcessNetwork.start(4)
    const { network: links } = network
    const pending = []
    for (let round = 0; round < 12; round++) {
      pending.push(network.append(round % 4, `entry ${round}`))
      const [a, b] = [round % 4, (round + 1 + (round % 3)) % 4]
      links.disconnect(a, b)
      await new Promise((resolve) => setTimeout(resolve, 20))
      links.reconnect(a, b)
    }
    for (const outcome of await Promise.all(pending)) expect(outcome).toMatchObject({ kind: 'final' })
  })
})

/** Derives the vote of a member from the envelope of a proposal or block. */
function voteSeen(networkId: Uint8Array, bytes: Uint8Array): Vote | undefined {
  const message = decodeEnvelope({ networkId, sha256: nativeSuite.sha256 }, bytes)?.signed.message
  if (message?.kind === 'accept') return message
  if (message?.kind !== 'propose') return undefined
  return { kind: 'write', height: message.height, regency: message.regency, digest: message.value.digest }
}

describe('P1: an invalid signature on an ACCEPT', () => {
  it('is never included in a certificate', async () => {
    const running = new InProcessNetwork(4)
    network = running
    // Forged votes must keep arriving. Other tests cover the ban of their sender.
    running.budgets = { banMs: 0 }
    await Promise.all([0, 1, 2].map((id) => running.start(id)))
    const attacker = await ByzantineMember.join(running, 3)
    await until(() => attacker.connected().length === 3, 'connections')
    // For each proposal and ACCEPT, votes at once for the same, in its own name and with invalid signatures in that of
    // others.
    const nobody = createSigner(testSeed('nobody'))
    let forged = 0
    const forge = setInterval(() => {
      for (const { frame } of attacker.inbox.splice(0)) {
        if (frame.kind !== 'envelope') continue
        const vote = voteSeen(attacker.networkId, frame.bytes)
        if (vote === undefined) continue
        forged += 1
        for (const sender of ALL) attacker.say(vote, { sender, signer: nobody })
      }
    }, 1)
    const outcomes = await Promise.all(Array.from({ length: 9 }, (_, i) => running.append(i % 3, `entry ${i}`)))
    clearInterval(forge)
    for (const outcome of outcomes) expect(outcome).toMatchObject({ kind: 'final' })
    expect(forged).toBeGreaterThan(0)
    await until(() => [0, 1, 2].every((id) => running.get(id).ledger.tip().header.height > 0), 'written blocks')
    for (const id of [0, 1, 2]) {
      const { ledger, replica, counters } = running.get(id)
      await until(() => counters.get('rejected.bad-signature') > 0, 'rejected votes')
      const certificates = Array.from({ length: ledger.tip().header.height }, (_, i) => ledger.certificate(i + 1))
      const proofs = certificates.filter((certificate) => certificate !== undefined)
      expect(proofs.length).toBeGreaterThan(0)
      const authenticity = new Authenticity(replica.context)
      for (const proof of proofs) expect(authenticity.certificateProblem(proof, 'accept')).toBeUndefined()
    }
    await attacker.leave()
  })
})

describe('after a state transfer, a replica', () => {
  it('skips an already executed transaction that a member includes in a new batch', async () => {
    const running = await InProcessNetwork.start(4)
    network = running
    const args = { category: 'c', subject: 's', payload: 'once' }
    const encode = (payload: string) => running.encode(running.identity(0), 'logbook', 'append', { ...args, payload })
    const transaction = await encode('once')
    expect(await running.submit(0, transaction)).toMatchObject({ kind: 'final' })
    await running.stop(2)
    running.loseLedger(2)
    await running.start(2)
    await until(() => running.get(2).ledger.locate(transaction.id) !== undefined, 'the transfer')
    await running.stop(3)
    const member = await ByzantineMember.join(running, 3)
    await until(() => member.connected().length === 3, 'connections')
    const late = await encode('new in the same batch')
    member.sendBatch(member.batch([transaction.bytes, late.bytes]).bytes)
    for (const id of [0, 1, 2]) {
      await until(() => running.get(id).ledger.locate(late.id) !== undefined, 'the new one')
    }
    const place = running.get(0).ledger.locate(late.id) ?? expect.fail()
    const hashes = [0, 1, 2].map((id) => running.get(id).ledger.header(place.height)?.hash)
    expect(new Set(hashes).size).toBe(1)
    expect(running.get(2).ledger.receipts(place.height)).toHaveLength(1)
    for (const id of [0, 1, 2]) expect(running.get(id).replica.status().health).toBe('running')
    await member.leave()
  })
})

describe('N2: a replica', () => {
  it('keeps state for at most two windows of heights after votes for 500 heights and 200 regencies', () => {
    const replica = new OneReplica(2)
    for (let height = 1; height <= 500; height++) {
      const { digest } = replica.value(height)
      replica.giveFrom([0, 1, 3], { kind: 'write', height, regency: 1, digest })
      replica.giveFrom([0, 1], { kind: 'accept', height, regency: 1, digest, header: digestOf(`${height}`) })
    }
    for (let regency = 2; regency <= 200; regency++) replica.writes(1, replica.value(regency), regency)
    expect(replica.core.status().openInstances).toBeLessThanOrEqual(2 * replica.options.window)
    expect(replica.core.durableRecords().length).toBeLessThanOrEqual(3 + replica.options.window)
  })

  it('catches up across many windows of blocks after being disconnected under load', () => {
    const cluster = new Cluster(4, 9)
    const paused = 3
    const digests: string[] = []
    let openMax = 0
    cluster.passes = (from, to) => from !== paused && to !== paused
    for (let i = 0; i < 200; i++) {
      digests.push(cluster.submit(i % 3))
      cluster.run(50)
      for (const { core } of cluster.nodes) openMax = Math.max(openMax, core.status().openInstances)
    }
    const behind = cluster.chain(0).length - cluster.chain(paused).length
    expect(behind).toBeGreaterThan(10 * WINDOW)
    cluster.passes = () => true
    expect(cluster.run(30_000, finalEverywhere(cluster, digests)), situation(cluster)).toBe(true)
    cluster.checkAgreement()
    expect(openMax).toBeLessThanOrEqual(2 * WINDOW)
    // Another member is down, so its vote is needed.
    cluster.crash(0)
    expect(cluster.run(10_000, finalEverywhere(cluster, [cluster.submit(1)], [1, 2, 3])), situation(cluster)).toBe(true)
  })

  it('keeps finalizing blocks while a peer is disconnected, and keeps state for at most two windows of heights', async () => {
    const running = await InProcessNetwork.start(4)
    network = running
    const paused = 3
    for (const id of [0, 1, 2]) running.network.disconnect(id, paused)
    const { window } = running.genesis.parameters
    for (let i = 0; i < 3 * window; i++) {
      expect(await running.append(i % 3, `without ${i}`)).toMatchObject({ kind: 'final' })
      for (const id of ALL) expect(running.get(id).replica.status().openInstances).toBeLessThanOrEqual(2 * window)
    }
    const heightOf = (id: number): number => running.get(id).ledger.tip().header.height
    const height = await running.written([0, 1, 2])
    expect(height - heightOf(paused)).toBeGreaterThan(2 * window)
    for (const id of [0, 1, 2]) running.network.reconnect(id, paused)
    await until(() => heightOf(paused) >= height, 'the paused replica level again')
    await running.stop(0)
    expect(await running.append(paused, 'needs it')).toMatchObject({ kind: 'final' })
  })
})

describe('L6: losing every WRITE of the first regency on any two links', () => {
  const links = ALL.flatMap((from) => ALL.filter((to) => to !== from).map((to) => `${from}-${to}`))

  function withoutWrites(cluster: Cluster, dropped: readonly string[]): void {
    cluster.passes = (from, to, message) =>
      message?.kind !== 'write' || message.regency > 1 || !dropped.includes(`${from}-${to}`)
  }

  const pairs = (all: readonly string[]): (readonly [string, string])[] =>
    all.flatMap((one, i) => all.slice(i + 1).map((other) => [one, other] as const))

  it('does not stall any replica', () => {
    for (const [seed, pair] of pairs(links).entries()) {
      const cluster = new Cluster(4, seed)
      withoutWrites(cluster, pair)
      const digests = ALL.map((lane) => cluster.submit(lane))
      const done = cluster.run(20_000, finalEverywhere(cluster, digests))
      expect(done, `without ${pair.join(' and ')}\n${situation(cluster)}`).toBe(true)
      cluster.checkAgreement()
    }
  })

  it('causes neither a stall nor a leader change, even if a follower is down (L6)', () => {
    let changed = 0
    for (const gone of [0, 2, 3]) {
      const left = ALL.filter((id) => id !== gone)
      for (const [seed, pair] of pairs(links.filter((link) => !link.includes(String(gone)))).entries()) {
        const cluster = new Cluster(4, seed)
        cluster.crash(gone)
        withoutWrites(cluster, pair)
        const digests = left.map((lane) => cluster.submit(lane))
        const done = cluster.run(20_000, finalEverywhere(cluster, digests, left))
        expect(done, `without ${gone}, ${pair.join(' and ')}\n${situation(cluster)}`).toBe(true)
        if (left.some((id) => cluster.node(id).regencies > 1)) changed += 1
        cluster.checkAgreement()
      }
    }
    expect(changed).toBe(0)
  })
})

describe('L4: leader timeouts and reads:', () => {
  it('consecutive failed regencies double the timeouts up to the maximum, and a block can still become final', () => {
    const replica = new OneReplica(2)
    replica.giveBatch(1)
    const patience: number[] = []
    for (const regency of [3, 5, 7, 9, 11, 13, 15]) {
      patience.push(Math.floor(replica.waitFor('stop', 60_000) / 1_000))
      replica.changeTo(regency, NONE)
    }
    expect(patience).toEqual([1, 1, 2, 4, 8, 16, 30])
    const value = replica.valueOf(replica.value(1).batches, replica.wallMs)
    replica.propose(1, value, 15)
    replica.writes(1, value, 15)
    expect(kinds(replica.accepts(1, value, 15))).toContain('final')
    replica.giveBatch(2)
    replica.wait(50)
    expect(Math.floor(replica.waitFor('stop', 60_000) / 1_000)).toBeLessThanOrEqual(30)
  })

  it.each([
    [1, 2],
    [2, 1],
    [3, 1],
  ])(
    'each final block halves a 4 s timeout, down to the default: after block %i, the timeout is %i s',
    (heights, seconds) => {
      const replica = new OneReplica(2)
      for (const regency of [3, 5, 7]) replica.changeTo(regency, NONE)
      for (let height = 1; height <= heights; height++) {
        replica.giveBatch(height)
        const value = replica.valueOf(replica.value(height).batches, replica.wallMs)
        replica.propose(height, value, 7)
        replica.writes(height, value, 7)
        expect(kinds(replica.accepts(height, value, 7))).toContain('final')
        replica.write()
      }
      replica.giveBatch(heights + 1)
      expect(Math.floor(replica.waitFor('stop', 60_000) / 1_000)).toBe(seconds)
    },
  )

  it('hundreds of reads at one replica do not block transactions, and need no other replica', async () => {
    const running = await InProcessNetwork.start(4)
    network = running
    const url = await running.serve(0)
    const read = async () => (await fetch(`${url}/v1/status`)).ok && (await fetch(`${url}/v1/blocks/1`)).ok
    expect(await running.append(0, 'first')).toMatchObject({ kind: 'final' })
    const reads = Promise.all(Array.from({ length: 200 }, read))
    const writes = await Promise.all(Array.from({ length: 8 }, (_, i) => running.append(i % 4, `entry ${i}`)))
    for (const outcome of writes) expect(outcome).toMatchObject({ kind: 'final' })
    expect((await reads).every(Boolean)).toBe(true)
    for (const id of [1, 2, 3]) await running.stop(id)
    expect(await read()).toBe(true)
  })

  it('reads do not count as pending work, so they cause no leader change', async () => {
    // Any work would make these replicas request another leader at once.
    const running = await InProcessNetwork.start(4, { turnMs: 1, finishMs: 1 })
    network = running
    const url = await running.serve(0)
    await until(() => running.get(0).replica.status().stale === undefined, 'replica 0 has heard its peers')
    const state = `${url}/v1/state/${encodeURIComponent('identity/organizations/org0')}`
    const reads = await Promise.all(Array.from({ length: 200 }, () => fetch(state)))
    expect(reads.every(({ ok }) => ok)).toBe(true)
    expect((await fetch(`${state}?minHeight=1`)).status).toBe(503)
    for (const id of ALL) expect(running.get(id).replica.status().regency).toBe(1)
  })
})
