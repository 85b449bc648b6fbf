import { afterEach, describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { createSigner } from '../../../src/node/keys/signer.ts'
import { decodeBlockBody, decodeValue } from '../../../src/protocol/codec/block.ts'
import { encodeFrame } from '../../../src/protocol/codec/frame.ts'
import {
  LIMITS,
  type Message,
  type PreparedCertificate,
  type ReplicaId,
  type StopData,
} from '../../../src/protocol/types/index.ts'
import type { FrameClass, PeerBudgetOptions } from '../../../src/replica/index.ts'
import { defaultBudgets } from '../../../src/replica/peering/peer-budgets.ts'
import { ByzantineMember, replicaSigner } from '../../support/byzantine.ts'
import { InProcessNetwork, testSeed, until } from '../../support/in-process.ts'
import { skippingClock } from '../../support/skipping-clock.ts'

/**
 * Limits on the cost that one peer can cause (rules P1 and P2). The tests assert counts, and bounds on them that follow
 * from the elapsed time.
 */

const CORRECT: readonly ReplicaId[] = [0, 1, 2]
const DIGEST = 'ab'.repeat(32)
const { perSecond, burstSeconds, forgeryChecks } = defaultBudgets(4, 8)

let network: InProcessNetwork
let attacker: ByzantineMember
let startedMs: number

async function begin(budgets: Partial<PeerBudgetOptions> = {}): Promise<void> {
  startedMs = skippingClock.monotonicMs()
  network = new InProcessNetwork(4)
  network.budgets = budgets
  await Promise.all(CORRECT.map((id) => network.start(id)))
  attacker = await ByzantineMember.join(network, 3)
  await until(() => attacker.connected().length === 3, 'connections')
}

afterEach(async () => {
  await attacker.leave()
  await network.close()
})

const count = (id: ReplicaId, name: string): number => network.get(id).counters.get(name)

/** Maximum that a budget has allowed since the start. */
const allowed = (rate: number): number => rate * (burstSeconds + (skippingClock.monotonicMs() - startedMs) / 1_000)

/** The three other replicas produce blocks. Each of them is needed, since the attacker casts no votes. */
async function expectService(times = 3): Promise<void> {
  for (let i = 0; i < times; i++) {
    const outcomes = await Promise.all(CORRECT.map((id) => network.append(id, `meanwhile ${i}`)))
    for (const outcome of outcomes) expect(outcome).toMatchObject({ kind: 'final' })
  }
}

const next = (): number => network.get(0).ledger.tip().header.height + 1
const vote = (height = next()): Message => ({ kind: 'write', height, regency: 1, digest: DIGEST })
const stranger = createSigner(testSeed('stranger'))

/** A budget of one class that is small enough for a test to exhaust. */
const small = (of: FrameClass, rate: Partial<(typeof perSecond)[FrameClass]>): Partial<PeerBudgetOptions> => ({
  perSecond: { ...perSecond, [of]: { ...perSecond[of], ...rate } },
})

describe('P1: a replica flooded by a peer', () => {
  it("verifies forged votes only within the peer's budget, and pauses reading once the budget is used up", async () => {
    await begin()
    for (let i = 0; i < 4_000; i++) attacker.say(vote(next() + (i % 8)), { sender: 1 }, 0)
    await until(() => count(0, 'peers.paused.votes') > 0, 'the pause')
    await expectService()
    const most = allowed(perSecond.votes.checks) / (1 + forgeryChecks) + 1
    expect(count(0, 'rejected.bad-signature')).toBeGreaterThan(0)
    expect(count(0, 'rejected.bad-signature')).toBeLessThanOrEqual(most)
  })

  it("verifies the peer's valid votes only within the peer's budget", async () => {
    await begin(small('votes', { checks: 40 }))
    for (let i = 0; i < 2_000; i++)
      attacker.say({ kind: 'stop', regency: 2, reason: 'unserved', start: 1, number: i }, {}, 0)
    await until(() => count(0, 'peers.paused.votes') > 0, 'the pause')
    const checked = count(0, 'signatures-checked')
    expect(checked).toBeGreaterThan(0)
    expect(checked).toBeLessThanOrEqual(allowed(40) + 1)
  })

  it("verifies the signatures in expensive STOPDATA certificates only within the peer's budget", async () => {
    await begin(small('proofs', { checks: 100 }))
    // Two of three signatures are valid and the last is not, so all must be verified before the error is found.
    const proofs = (height: number): PreparedCertificate => {
      const certificate = { kind: 'write', view: 0, cid: height, regency: 1, digest: DIGEST } as const
      const signatures = CORRECT.map((replica) => {
        const signer = replica === 2 ? stranger : replicaSigner(replica)
        return { replica, signature: attacker.vote(certificate, signer) }
      })
      return { ...certificate, signatures }
    }
    for (let i = 1; i <= 400; i++) {
      const message: StopData = {
        kind: 'stop-data',
        regency: 5,
        base: { height: 0, regency: 0, digest: '00'.repeat(32), header: '00'.repeat(32) },
        locks: [{ height: i, regency: 1, digest: DIGEST }],
      }
      attacker.say(message, { proofs: [proofs(i)] }, 1)
    }
    await until(() => count(1, 'peers.paused.proofs') > 0, 'the pause')
    await expectService()
    expect(count(1, 'rejected.bad-certificate')).toBeGreaterThan(0)
    expect(count(1, 'peers.checks.proofs')).toBeLessThanOrEqual(allowed(100) + 4)
  })

  it("answers fetch requests only within the peer's byte budget", async () => {
    const bytes = 32 * 1_024
    await begin(small('pulls', { bytes }))
    for (let i = 0; i < 20; i++) await network.append(0, `${i}`)
    await until(() => network.get(0).ledger.tip().header.height >= 20, 'blocks')
    for (let i = 0; i < 500; i++) attacker.fetch({ fromHeight: 1, toHeight: 20 }, 0)
    await until(() => count(0, 'peers.paused.pulls') > 0, 'the pause')
    await expectService()
    expect(attacker.replies().length).toBeGreaterThan(0)
    expect(count(0, 'peers.bytes.pulls')).toBeLessThanOrEqual(allowed(bytes) + LIMITS.fetchReplyBytesMax)
    expect(attacker.replies().length).toBeLessThan(500)
  })

  it("charges the peer's budget for the full size of fetched blocks, even if the response omits their batches", async () => {
    await begin()
    for (let i = 0; i < 20; i++) await network.append(0, `${i}`)
    await until(() => network.get(0).ledger.tip().header.height >= 20, 'blocks')
    attacker.fetch({ fromHeight: 1, toHeight: 20 }, 0)
    await until(() => attacker.replies().length > 0, 'the blocks')
    const held = attacker.replies()[0]?.blocks.flatMap(({ body }) => {
      const carried = decodeBlockBody(body)
      return (carried && decodeValue(nativeSuite.sha256, carried.value)?.batches) ?? []
    })
    const before = count(0, 'peers.bytes.pulls')
    attacker.fetch({ fromHeight: 1, toHeight: 20, held: held ?? [] }, 0)
    await until(() => attacker.replies().length > 1, 'the same without batches')
    const [whole = 0, partial = 0] = attacker
      .replies()
      .map(({ blocks }) => blocks.reduce((sum, { body }) => sum + body.length, 0))
    expect(partial).toBeLessThan(whole / 2)
    expect(count(0, 'peers.bytes.pulls') - before).toBeGreaterThanOrEqual(whole)
  })

  it("reads undecodable frames only within the peer's byte budget", async () => {
    const bytes = 16 * 1_024
    await begin(small('votes', { bytes }))
    for (let i = 0; i < 4_000; i++) attacker.send(Uint8Array.of(255, 255, 255), 0)
    await until(() => count(0, 'peers.paused.votes') > 0, 'the pause')
    expect(count(0, 'rejected.malformed-frame')).toBeLessThanOrEqual(allowed(bytes) / 64 + 1)
    await expectService()
  })

  it('disconnects the peer after a few large batches with invalid client signatures', async () => {
    await begin()
    const entry = { category: 'c', subject: 's', payload: 'flood' }
    const { bytes } = await network.encode(network.identity(3), 'logbook', 'append', entry)
    const bad = bytes.with(-1, (bytes.at(-1) ?? 0) ^ 1)
    const transactions = [...Array.from({ length: 255 }, () => bytes), bad]
    const batches = Array.from({ length: 30 }, () => attacker.batch(transactions))
    for (const batch of batches) attacker.sendBatch(batch.bytes, 0)
    await until(() => count(0, 'peers.banned') === 1, 'the ban')
    await expectService()
    // Signatures whose verification had already begun when the first invalid one was found.
    expect(count(0, 'client-signatures-checked')).toBeLessThanOrEqual(1_024 + 256 + 100)
    expect(count(0, 'rejected.bad-signature')).toBeLessThanOrEqual(5)
    expect(attacker.connected()).not.toContain(0)
  })
})

describe('P1: an invalid signature', () => {
  it("on a peer's own vote gets that peer disconnected for a limited time", async () => {
    await begin({ banMs: 400 })
    attacker.say(vote(), { signer: stranger }, 0)
    await until(() => count(0, 'peers.banned') === 1, 'the ban')
    await until(() => !attacker.connected().includes(0), 'the connection to close')
    expect(attacker.connected()).toEqual(expect.arrayContaining([1, 2]))
    await until(() => attacker.connected().includes(0), 'the peer to reconnect')
    await expectService()
  })

  it("on a peer's own batch gets that peer banned", async () => {
    await begin()
    const entry = { category: 'c', subject: 's', payload: 'x' }
    const { bytes } = await network.encode(network.identity(3), 'logbook', 'append', entry)
    attacker.sendBatch(attacker.batch([bytes], { signer: stranger }).bytes, 0)
    await until(() => count(0, 'peers.banned') === 1, 'the ban')
    await expectService()
  })

  it('on a forwarded message disconnects neither the claimed sender nor the peer that forwarded it', async () => {
    await begin()
    for (const sender of CORRECT) attacker.say(vote(), { sender })
    const stops = CORRECT.map((sender) => {
      const stop = { kind: 'stop', regency: 2, reason: 'unserved', start: 1, number: 9 } as const
      return attacker.sign(stop, { sender }).bytes
    })
    attacker.send(encodeFrame({ kind: 'installation', stops }))
    for (const id of CORRECT) await until(() => count(id, 'rejected.bad-signature') >= 5, 'rejections')
    await expectService()
    for (const id of CORRECT) {
      expect(count(id, 'peers.banned')).toBe(0)
      expect([...network.get(id).replica.status().connected].sort()).toEqual([0, 1, 2, 3].filter((one) => one !== id))
    }
  })
})

describe('P1: correct peers', () => {
  it('are neither paused nor banned in normal operation', async () => {
    await begin()
    const sent = Array.from({ length: 900 }, (_, i) => network.append(i % 3, `${i}`))
    for (const outcome of await Promise.all(sent)) expect(outcome).toMatchObject({ kind: 'final' })
    for (const id of CORRECT) {
      for (const of of Object.keys(perSecond)) expect(count(id, `peers.paused.${of}`)).toBe(0)
      expect(count(id, 'peers.banned')).toBe(0)
    }
  })
})
