import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { fromBase64, utf8 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { Random } from '../../../src/base/random.ts'
import type { EncodedTransaction } from '../../../src/entries/client.ts'
import { createSigner } from '../../../src/node/keys/signer.ts'
import { decodeBlockBody, decodeValue, makeValue, sealHeader } from '../../../src/protocol/codec/block.ts'
import { decodeEnvelope } from '../../../src/protocol/codec/consensus.ts'
import { encodeFrame } from '../../../src/protocol/codec/frame.ts'
import {
  type Base,
  type BlockRecord,
  type FinalityCertificate,
  LIMITS,
  type Lock,
  type Message,
  type PreparedCertificate,
  type ReplicaId,
  type Stop,
  type StopData,
} from '../../../src/protocol/types/index.ts'
import { ByzantineMember, replicaSigner } from '../../support/byzantine.ts'
import { InProcessNetwork, PATIENT, statusOf, testSeed, testSigner, until } from '../../support/in-process.ts'
import { plain } from '../../support/plain.ts'

const { sha256 } = nativeSuite
/** Correct replicas. The attacker controls replica 3. Replica 1 leads regency 1, the attacker leads regency 3. */
const CORRECT: readonly ReplicaId[] = [0, 1, 2]
const DIGEST = 'ab'.repeat(32)
const FAR = 1_000_003

let network: InProcessNetwork
let attacker: ByzantineMember

beforeEach(() => begin())

/** @param ignoresOwnVotes whether correct replicas ignore votes that a test signs with their keys */
async function begin(ignoresOwnVotes = false): Promise<void> {
  // Only the attacker could cause a change of the regency.
  network = new InProcessNetwork(4, PATIENT)
  network.ignoresOwnVotes = ignoresOwnVotes
  // Disables bans: one invalid signature would otherwise end the test (see budgets.test.ts).
  network.budgets = { banMs: 0 }
  await Promise.all(CORRECT.map((id) => network.start(id)))
  attacker = await ByzantineMember.join(network, 3)
  await until(() => attacker.connected().length === 3, 'connections')
  // A replica that still asks for its votes would wait for ever if a test stopped one of the others (rule T1).
  await until(() => CORRECT.every((id) => network.get(id).replica.status().silent === undefined), 'votes')
}

/**
 * After each attack, all three correct replicas run, agree and finalize valid transactions. A quorum needs each of
 * them.
 */
afterEach(async () => {
  const outcomes = await Promise.all(CORRECT.map((id) => network.append(id, `good at ${id}`)))
  for (const outcome of outcomes) expect(outcome).toMatchObject({ kind: 'final' })
  const height = await network.written(CORRECT)
  expect(new Set(CORRECT.map((id) => network.get(id).ledger.header(height)?.hash)).size).toBe(1)
  for (const id of CORRECT) {
    const { health, regency } = network.get(id).replica.status()
    expect(health).toBe('running')
    // An attacker may delay the network by its own turns as leader at most.
    expect(regency).toBeLessThan(20)
  }
  await attacker.leave()
  await network.close()
})

/** Waits until a counter of a replica has reached a value. */
async function counted(id: ReplicaId, name: string, count = 1): Promise<void> {
  const { counters } = network.get(id)
  await until(() => counters.get(name) >= count, `${count} of ${name}, not ${counters.get(name)}`)
  expect(counters.get(name)).toBe(count)
}

/** Waits until a replica has written all blocks that it knows to be final. @returns the height of the last one */
async function level(id: ReplicaId): Promise<number> {
  const { ledger, replica } = network.get(id)
  await until(() => ledger.tip().header.height === replica.status().finalized, 'all to be written')
  return ledger.tip().header.height
}

const next = (): number => network.get(0).ledger.tip().header.height + 1
const write = (changes: Partial<Extract<Message, { kind: 'write' }>> = {}): Message => ({
  kind: 'write',
  height: next(),
  regency: 1,
  digest: DIGEST,
  ...changes,
})

/** Signatures with the keys of all correct replicas, which none of the replicas made. */
const forged = () => CORRECT.map((replica) => ({ replica, signature: new Uint8Array(64).fill(replica + 1) }))

const forgedLock = (height: number): PreparedCertificate => ({
  kind: 'write',
  view: 0,
  cid: height,
  regency: 1,
  digest: DIGEST,
  signatures: forged(),
})

const forgedFinality = (height: number, digest = DIGEST, header = DIGEST): FinalityCertificate => ({
  ...forgedLock(height),
  kind: 'accept',
  digest,
  header,
})

/** No block is final, and no value is locked. */
const NOWHERE: Base = { height: 0, regency: 0, digest: '00'.repeat(32), header: '00'.repeat(32) }
const baseAt = (height: number): Base => ({ height, regency: 1, digest: DIGEST, header: DIGEST })
const lockAt = (height: number): Lock => ({ height, regency: 1, digest: DIGEST })
const stopData = (regency: number, changes: Partial<StopData> = {}): StopData => ({
  kind: 'stop-data',
  regency,
  base: NOWHERE,
  locks: [],
  ...changes,
})

describe('frames', () => {
  it('are counted and dropped when they contain random bytes', async () => {
    const random = new Random(1)
    for (let i = 0; i < 300; i++) attacker.send(random.bytes(random.below(200)), 0)
    const { counters } = network.get(0)
    await until(() => {
      const names = ['malformed-frame', 'malformed-message', 'bad-batch']
      return names.reduce((sum, name) => sum + counters.get(`rejected.${name}`), 0) > 200
    }, 'rejections')
  })

  it('are counted as rejected when they are truncated at any byte', async () => {
    const whole = encodeFrame({ kind: 'envelope', bytes: attacker.sign(write()).bytes })
    for (let length = 0; length < whole.length; length++) attacker.send(whole.subarray(0, length), 0)
    await counted(0, 'rejected.malformed-frame', whole.length)
  })

  it('that exceed the size limit of their class close the connection, but the sender may reconnect', async () => {
    attacker.send(new Uint8Array(2 * 1024 * 1024), 0, 'consensus')
    await until(() => (attacker.counters().connectionsClosed ?? 0) > 0, 'the cut')
    await until(() => attacker.connected().length === 3, 'the connection back')
  })

  it('are counted as rejected if they contain an envelope or a batch that exceeds the protocol limits', async () => {
    attacker.sendEnvelope(new Uint8Array(LIMITS.envelopeBytesMax + 1), 0)
    await counted(0, 'rejected.malformed-message')
    attacker.sendBatch(new Uint8Array(LIMITS.batchBytesMax + 1), 0)
    await counted(0, 'rejected.bad-batch')
  })
})

describe('votes', () => {
  it('are counted as rejected if they come from a non-member, belong to another view, or are signed with another key', async () => {
    attacker.say(write(), { sender: 9 }, 0)
    await counted(0, 'rejected.unknown-sender')
    attacker.say(write(), { view: 1 }, 0)
    await counted(0, 'rejected.wrong-view')
    attacker.say(write(), { sender: 1 }, 0)
    attacker.say(write(), { signer: createSigner(testSeed('stranger')) }, 0)
    await counted(0, 'rejected.bad-signature', 2)
  })

  it('are rejected if any byte is changed after they were signed', async () => {
    const { bytes } = attacker.sign(write())
    for (let at = 0; at < bytes.length; at++) attacker.sendEnvelope(bytes.with(at, (bytes[at] ?? 0) ^ 1), 0)
    // The counted message arrives after all of them.
    attacker.send(Uint8Array.of(255), 0)
    await counted(0, 'rejected.malformed-frame')
    const { counters, replica } = network.get(0)
    const rejected = (name: string) => counters.get(`rejected.${name}`)
    // Votes for slots far ahead are dropped before any verification. Every signature that was verified was invalid.
    expect(rejected('bad-signature')).toBeGreaterThan(64)
    expect(counters.get('signatures-checked')).toBe(rejected('bad-signature'))
    expect(replica.status().openInstances).toBe(0)
  })

  it('by one member for two different values in the same slot are kept as verifiable evidence', async () => {
    const one = attacker.say(write())
    const two = attacker.say(write({ digest: 'cd'.repeat(32) }))
    for (const id of CORRECT) await counted(id, 'misbehaviour.equivocation')
    const url = await network.serve(0)
    const { evidence } = (await (await fetch(`${url}/v1/evidence`)).json()) as {
      readonly evidence: readonly { readonly replica: number; readonly reason: string; readonly messages: string[] }[]
    }
    expect(evidence).toMatchObject([{ replica: 3, reason: 'equivocation' }])
    const messages = evidence[0]?.messages.map((text) => fromBase64(text) ?? expect.fail('not base64')) ?? []
    expect(messages.map((bytes) => Buffer.from(bytes).toString('hex'))).toEqual(
      [one, two].map(({ bytes }) => Buffer.from(bytes).toString('hex')),
    )
    const publicKey = Buffer.from(network.genesis.replicas[3]?.consensusKey ?? '', 'hex')
    for (const bytes of messages) {
      const carried = decodeEnvelope({ networkId: attacker.networkId, sha256 }, bytes) ?? expect.fail('not a message')
      expect(nativeSuite.verifyEd25519(publicKey, carried.statement, carried.signed.signature)).toBe(true)
    }
  })

  it('for the same value with two different headers count as equivocation within one regency, but not across regencies', async () => {
    const accept = { kind: 'accept', height: next(), regency: 1, digest: DIGEST, header: DIGEST } as const
    attacker.say(accept)
    attacker.say({ ...accept, regency: 2, header: 'cd'.repeat(32) })
    attacker.say({ ...accept, header: 'ef'.repeat(32) })
    for (const id of CORRECT) await counted(id, 'misbehaviour.equivocation')
  })

  it('with forged signatures do not form a certificate', async () => {
    const before = network.get(0).replica.status()
    for (const certificate of [forgedFinality(next()), forgedLock(next()), forgedFinality(FAR)]) {
      attacker.send(encodeFrame({ kind: 'certificate', certificate }))
    }
    for (const id of CORRECT) await counted(id, 'rejected.bad-certificate', 3)
    expect(network.get(0).replica.status()).toMatchObject({ finalized: before.finalized, openInstances: 0 })
  })

  it('cannot grow the evidence list beyond its limit, even after a thousand equivocations', async () => {
    attacker.say(write())
    for (let i = 0; i < 1_000; i++) attacker.say(write({ digest: i.toString(16).padStart(64, '0') }), {}, 0)
    await counted(0, 'misbehaviour.equivocation', 1_000)
    expect(network.get(0).replica.evidence().length).toBeLessThanOrEqual(16)
  })

  it('for slots far ahead do not make a replica allocate consensus instances', async () => {
    const before = network.get(0).replica.status().openInstances
    for (let i = 0; i < 1_000; i++) attacker.say(write({ height: FAR + i }), {}, 0)
    attacker.say(write({ height: Number.MAX_SAFE_INTEGER, regency: Number.MAX_SAFE_INTEGER }), {}, 0)
    attacker.fetch({ fromHeight: 1, toHeight: 1 }, 0)
    attacker.say(write({ height: 0 }), {}, 0)
    // The counted message arrives after all those that are not counted.
    attacker.say(write(), { sender: 9 }, 0)
    await counted(0, 'rejected.unknown-sender')
    expect(network.get(0).replica.status().openInstances).toBe(before)
  })
})

describe('a leader', () => {
  const value = () => makeValue(sha256, Date.now(), [])

  it('cannot be impersonated: proposals from another replica get no votes', async () => {
    const height = next()
    attacker.say({ kind: 'propose', height, regency: 1, value: value() })
    attacker.say({ kind: 'propose', height, regency: 1, value: value() }, { sender: 1 })
    for (const id of CORRECT) await counted(id, 'rejected.bad-signature')
    const votes = attacker.inbox.filter(({ frame }) => frame.kind === 'envelope')
    expect(votes).toEqual([])
  })

  it('is exposed as equivocating if it sends two proposals for one slot in its regency', async () => {
    const height = next()
    const one = attacker.say({ kind: 'propose', height, regency: 3, value: makeValue(sha256, Date.now(), []) }, {}, 0)
    const two = attacker.say(
      { kind: 'propose', height, regency: 3, value: makeValue(sha256, Date.now() + 1, []) },
      {},
      0,
    )
    await counted(0, 'misbehaviour.equivocation')
    expect(plain(network.get(0).replica.evidence())).toEqual(
      plain([{ replica: 3, reason: 'equivocation', messages: [one.bytes, two.bytes] }]),
    )
  })
})

describe('a regency change', () => {
  const stop = (number: number, changes: Partial<Stop> = {}): Stop => ({
    kind: 'stop',
    regency: 2,
    reason: 'unserved',
    start: 1,
    number,
    ...changes,
  })

  async function expectNoChange(): Promise<void> {
    const outcomes = await Promise.all(CORRECT.map((id) => network.append(id, 'no change')))
    for (const outcome of outcomes) expect(outcome).toMatchObject({ kind: 'final' })
    for (const id of CORRECT) expect(network.get(id).replica.status()).toMatchObject({ regency: 1, phase: 'normal' })
  }

  it('is not triggered by STOPs from a single follower, whatever reason they give', async () => {
    let number = 0
    for (const regency of [2, FAR, Number.MAX_SAFE_INTEGER]) {
      for (const reason of ['unserved', 'barred', 'resign'] as const) attacker.say(stop(++number, { regency, reason }))
    }
    attacker.say(stop(Number.MAX_SAFE_INTEGER, { start: Number.MAX_SAFE_INTEGER }))
    await expectNoChange()
  })

  it('is not triggered by forged STOPs or by repeated STOPs from one replica', async () => {
    const own = Array.from({ length: 3 }, (_, i) => attacker.sign(stop(i + 1)).bytes)
    const borrowed = CORRECT.map((sender) => attacker.sign(stop(9), { sender }).bytes)
    for (const stops of [own, borrowed, []]) attacker.send(encodeFrame({ kind: 'installation', stops }))
    for (const id of CORRECT) await counted(id, 'rejected.bad-signature', 3)
    await expectNoChange()
  })

  it('is not triggered by invalid evidence', async () => {
    const { bytes: first } = attacker.say(write())
    const { bytes: other } = attacker.sign(write({ height: next() + 1 }))
    const { bytes: foreign } = attacker.sign(write({ digest: 'cd'.repeat(32) }), { sender: 1 })
    for (const second of [first, other]) attacker.send(encodeFrame({ kind: 'evidence', first, second }))
    attacker.send(encodeFrame({ kind: 'evidence', first: foreign, second: foreign }))
    for (const id of CORRECT) await counted(id, 'rejected.bad-signature', 2)
    for (const id of CORRECT) expect(network.get(id).replica.evidence()).toEqual([])
    await expectNoChange()
  })

  it('is not triggered by a STOPDATA with forged or missing certificates', async () => {
    const { replica } = network.get(1)
    // Replica 1 leads regency 5.
    attacker.say(stopData(5, { base: baseAt(1_000) }), { proofs: [forgedFinality(1_000)] }, 1)
    attacker.say(stopData(5, { locks: [lockAt(next())] }), { proofs: [forgedLock(next())] }, 1)
    await counted(1, 'rejected.bad-certificate', 2)
    // Anyone could have removed the certificates. A claim without one is ignored and is no evidence.
    attacker.say(stopData(5, { base: baseAt(1_000) }), {}, 1)
    attacker.say(stopData(5, { locks: [lockAt(next())] }), {}, 1)
    attacker.say(write(), { sender: 9 }, 1)
    await counted(1, 'rejected.unknown-sender')
    expect(replica.evidence()).toEqual([])
    expect(replica.status()).toMatchObject({ regency: 1, finalized: 0 })
  })

  it('is not triggered by a SYNC that contains forged certificates or forged STOPDATA', async () => {
    const sync = { kind: 'sync', regency: 3, stopData: [attacker.sign(stopData(3))], proofs: [] } as const
    const borrowed = [0, 1].map((sender) => attacker.sign(stopData(3), { sender }))
    attacker.say({ ...sync, proofs: [forgedFinality(7)] }, {}, 0)
    attacker.say({ ...sync, proofs: [forgedLock(next())] }, {}, 0)
    attacker.say({ ...sync, stopData: [...borrowed, ...sync.stopData] }, {}, 0)
    await counted(0, 'rejected.bad-certificate', 3)
    expect(network.get(0).replica.status()).toMatchObject({ regency: 1, phase: 'normal' })
  })

  it('is not triggered by an invalid SYNC for a nearby or a very distant regency', async () => {
    const far = Number.MAX_SAFE_INTEGER - (Number.MAX_SAFE_INTEGER % 4) - 1
    const regencies = [3, FAR, far]
    for (const regency of regencies) {
      const own = attacker.sign(stopData(regency))
      attacker.say({ kind: 'sync', regency, stopData: [own], proofs: [] })
      attacker.say({ kind: 'sync', regency, stopData: [], proofs: [] })
      attacker.say({ kind: 'sync', regency, stopData: [own, own, own], proofs: [] })
    }
    for (const id of CORRECT) await counted(id, 'misbehaviour.bad-sync', 3 * regencies.length)
    await expectNoChange()
  })

  it("does not happen if the SYNC omits a STOPDATA's certificate, and the SYNC is kept as evidence against its sender", async () => {
    // Looks as if two correct replicas had made the claim and the attacker had removed its own proof. Replicas would
    // not detect the removal.
    await attacker.leave()
    await network.close()
    await begin(true)
    const told = [0, 1].map((sender) => attacker.sign(stopData(3), { sender, signer: replicaSigner(sender) }))
    for (const claim of [{ base: baseAt(1) }, { locks: [lockAt(1)] }]) {
      const own = attacker.sign(stopData(3, claim))
      attacker.say({ kind: 'sync', regency: 3, stopData: [...told, own], proofs: [] })
    }
    for (const id of CORRECT) {
      await counted(id, 'misbehaviour.bad-sync', 2)
      expect(network.get(id).replica.evidence()).toMatchObject([
        { replica: 3, reason: 'bad-sync' },
        { replica: 3, reason: 'bad-sync' },
      ])
    }
    await expectNoChange()
  })
})

describe('batches', () => {
  const entry = (payload: string) => ({ category: 'c', subject: 's', payload })
  const good = (payload: string) => network.encode(network.identity(3), 'logbook', 'append', entry(payload))

  it('with one invalid client signature are rejected as a whole, and are kept as evidence against the replica that signed them', async () => {
    const transactions = await Promise.all(Array.from({ length: 5 }, (_, i) => good(`${i}`)))
    const bad = transactions.map(({ bytes }, i) => (i === 3 ? bytes.with(-1, (bytes.at(-1) ?? 0) ^ 1) : bytes))
    const { bytes } = attacker.batch(bad)
    attacker.sendBatch(bytes)
    for (const id of CORRECT) {
      await counted(id, 'rejected.bad-signature')
      await counted(id, 'misbehaviour.bad-batch')
      expect(plain(network.get(id).replica.evidence())).toEqual(
        plain([{ replica: 3, reason: 'bad-batch', messages: [bytes] }]),
      )
    }
    await network.append(0, 'after')
    await network.written([0])
    for (const { id } of transactions) expect(network.get(0).ledger.locate(id)).toBeUndefined()
  })

  it("are rejected unless they are signed by the lane's owner for the current view", async () => {
    const { bytes } = await good('x')
    attacker.sendBatch(attacker.batch([bytes], { sender: 0 }).bytes, 0)
    attacker.sendBatch(attacker.batch([bytes], { signer: createSigner(testSeed('stranger')) }).bytes, 0)
    await counted(0, 'rejected.bad-signature', 2)
    attacker.sendBatch(attacker.batch([bytes], { sender: 9 }).bytes, 0)
    await counted(0, 'rejected.unknown-sender')
    attacker.sendBatch(attacker.batch([bytes], { view: 1 }).bytes, 0)
    await counted(0, 'rejected.wrong-view')
  })

  it('are rejected if their sender vouches for a client of another organization', async () => {
    const args = entry('vouched')
    const foreign = await network.encode({ organization: 'org1', client: 'meter-reader' }, 'logbook', 'append', args)
    attacker.sendBatch(attacker.batch([foreign.bytes]).bytes)
    for (const id of CORRECT) await counted(id, 'rejected.foreign-vouching')
    await network.append(0, 'after')
    await network.written([0])
    expect(network.get(0).ledger.locate(foreign.id)).toBeUndefined()
  })

  it('are rejected if they are empty, have too many transactions, or contain a malformed transaction', async () => {
    const { bytes } = await good('x')
    attacker.sendBatch(attacker.batch([]).bytes, 0)
    attacker.sendBatch(attacker.batch(Array.from({ length: LIMITS.batchTransactionsMax + 1 }, () => bytes)).bytes, 0)
    attacker.sendBatch(attacker.batch([Uint8Array.of(1, 2, 3)]).bytes, 0)
    attacker.sendBatch(attacker.batch([bytes, new Uint8Array()]).bytes, 0)
    await counted(0, 'rejected.bad-batch', 4)
  })

  it('are executed even with unusable transactions: those that are expired or valid for too long are skipped, and those with an unknown signer are refused', async () => {
    const { dedupWindowMs } = network.genesis.parameters
    const expired = await network.encode(network.identity(3), 'logbook', 'append', entry('old'), -1_000)
    const long = await network.encode(network.identity(3), 'logbook', 'append', entry('long'), 2 * dedupWindowMs)
    const stranger = { organization: 'org3', signer: testSigner('nobody') }
    const unknown = await network.encode(stranger, 'logbook', 'append', entry('who'))
    attacker.sendBatch(attacker.batch([expired.bytes, long.bytes, unknown.bytes]).bytes)
    for (const id of CORRECT) {
      const { ledger } = network.get(id)
      await until(() => ledger.locate(unknown.id) !== undefined, 'the one with a receipt')
      expect(ledger.locate(expired.id)).toBeUndefined()
      expect(ledger.locate(long.id)).toBeUndefined()
      const { height = 0, index = 0 } = ledger.locate(unknown.id) ?? {}
      expect(Buffer.from(ledger.receipts(height)?.[index] ?? []).includes('identity/unknown-key')).toBe(true)
    }
  })

  it('are executed only in lane order, and gaps or duplicates do not block other lanes', async () => {
    const [first, twin, second, beyond, old] = await Promise.all([
      good('1'),
      good('1b'),
      good('2'),
      good('4'),
      good('0'),
    ])
    const send = (transaction: EncodedTransaction, incarnation: number, number: number) =>
      attacker.sendBatch(attacker.batch([transaction.bytes], { place: { incarnation, number } }).bytes)
    send(beyond, 5, 4)
    send(second, 5, 2)
    send(first, 5, 1)
    send(twin, 5, 1)
    const isIn = (id: ReplicaId, { id: transaction }: EncodedTransaction) =>
      network.get(id).ledger.locate(transaction) !== undefined
    for (const id of CORRECT) await until(() => isIn(id, second), 'the second of the lane')
    send(old, 4, 1)
    await Promise.all(CORRECT.map((id) => network.append(id, 'beside')))
    for (const id of CORRECT) {
      expect([first, twin].filter((one) => isIn(id, one))).toHaveLength(1)
      expect(isIn(id, beyond) || isIn(id, old)).toBe(false)
    }
  })

  it("from a flooding member cannot crowd out other replicas' batches", async () => {
    for (let i = 0; i < 400; i++) attacker.sendBatch(attacker.batch([(await good(`flood ${i}`)).bytes]).bytes)
    const outcomes = await Promise.all(CORRECT.map((id) => network.append(id, 'between')))
    for (const outcome of outcomes) expect(outcome).toMatchObject({ kind: 'final' })
  })
})

describe('fetch requests', () => {
  it('for absurd ranges are answered within the response size limit, or not at all', async () => {
    for (let i = 0; i < LIMITS.fetchBlocksMax + 6; i++) await network.append(0, `${i}`)
    const height = await level(0)
    expect(height).toBeGreaterThan(LIMITS.fetchBlocksMax)
    const max = Number.MAX_SAFE_INTEGER
    for (const [fromHeight, toHeight] of [
      [0, 0],
      [0, max],
      [max, max],
      [max, 1],
      [height + 1, max],
      [5, 4],
    ] as const) {
      attacker.fetch({ fromHeight, toHeight }, 0)
    }
    attacker.fetch({ batches: Array.from({ length: 64 }, () => DIGEST), values: [DIGEST] }, 0)
    attacker.fetch({ fromHeight: 1, toHeight: max }, 0)
    await until(() => attacker.replies().length > 0, 'the one answer')
    expect(attacker.replies()).toHaveLength(1)
    expect(attacker.replies()[0]?.blocks.map(({ sealed }) => sealed.header.height)).toEqual(
      Array.from({ length: LIMITS.fetchBlocksMax }, (_, i) => i + 1),
    )
  })

  it('for a proposed value are still answered after a member has sent a thousand unsolicited values', async () => {
    // Two remaining replicas have no quorum, so the proposal of the leader stays undecided.
    const leader = () => network.get(0).replica.status().leader
    await until(() => CORRECT.includes(leader()), 'a correct leader')
    const stopped = leader() === 2 ? 1 : 2
    await network.stop(stopped)
    const outcome = network.append(0, 'open')
    const proposal = () =>
      attacker.inbox.flatMap(({ frame }) => {
        if (frame.kind !== 'envelope') return []
        const message = decodeEnvelope({ networkId: attacker.networkId, sha256 }, frame.bytes)?.signed.message
        return message?.kind === 'propose' ? [message] : []
      })[0]
    await until(() => proposal() !== undefined, 'the proposal')
    const { value } = proposal() ?? expect.fail('no proposal')
    for (let i = 0; i < 1_000; i++) {
      const flood = makeValue(sha256, i + 1, [])
      attacker.reply({ values: [flood.bytes] }, 0)
      attacker.say({ kind: 'propose', height: next(), regency: 1, value: flood }, {}, 0)
    }
    // Correct peers add to them if a value is fetched from two of them.
    await until(() => network.get(0).counters.get('rejected.unwanted-reply') >= 1_000, 'all values are rejected')
    attacker.fetch({ values: [value.digest] }, 0)
    await until(() => attacker.replies().length > 0, 'the answer')
    expect(attacker.replies()[0]?.values.map((bytes) => Buffer.from(bytes).toString('hex'))).toEqual([
      Buffer.from(value.bytes).toString('hex'),
    ])
    await network.start(stopped)
    expect(await outcome).toMatchObject({ kind: 'final' })
  })

  it('for blocks are answered without the batches that the requester already holds', async () => {
    await network.append(0, 'one')
    const answered = async (held: readonly string[]) => {
      const { length } = attacker.replies()
      attacker.fetch({ fromHeight: 1, toHeight: 1, held }, 0)
      await until(() => attacker.replies().length > length, 'the answer')
      const { body } = attacker.replies().at(-1)?.blocks[0] ?? expect.fail('no block')
      return decodeBlockBody(body) ?? expect.fail('no body')
    }
    const whole = await answered([DIGEST])
    const { batches } = decodeValue(sha256, whole.value) ?? expect.fail('no value')
    expect(whole.batches.map(({ length }) => length > 0)).toEqual([true])
    expect((await answered(batches)).batches.map(({ length }) => length)).toEqual([0])
  })

  it('cannot be answered with malformed batches or an unrequested value, and a response with old or out-of-sequence blocks does not extend the ledger', async () => {
    await network.append(0, 'one')
    attacker.fetch({ fromHeight: 1, toHeight: 1 }, 0)
    await until(() => attacker.replies().length > 0, 'a true block')
    const [record = expect.fail('no block')] = attacker.replies()[0]?.blocks ?? []
    const unproven = withoutCertificate(record)
    const ahead = { ...record.sealed, header: { ...record.sealed.header, height: 50 } }
    attacker.reply({ batches: [utf8('no batch'), new Uint8Array()] }, 0)
    await counted(0, 'rejected.bad-batch', 2)
    // A slow replica asks twice for its votes at the start, and counts the second answer.
    const before = network.get(0).counters.get('rejected.unwanted-reply')
    attacker.reply({ values: [utf8('no value')] }, 0)
    await counted(0, 'rejected.unwanted-reply', before + 1)
    // Blocks that are already final here are skipped, whether valid or not.
    attacker.reply({ blocks: [unproven, record] }, 0)
    attacker.send(
      encodeFrame({ kind: 'reply', reply: { batches: [], values: [], blocks: [{ ...record, sealed: ahead }] } }),
      0,
    )
    attacker.say(write(), { sender: 9 }, 0)
    await counted(0, 'rejected.unknown-sender')
    expect(await level(0)).toBe(1)
  })
})

describe('a status message', () => {
  it('with false heights does not keep the other replicas from finalizing blocks, even after one of them restarts', async () => {
    const status = statusOf({ final: FAR, snapshot: FAR })
    for (let i = 0; i < 50; i++) attacker.send(encodeFrame({ kind: 'status', status }), [0, 1, 2], 'transfer')
    for (const status of [
      statusOf({ view: 7, regency: FAR, requested: FAR, executed: 2, final: 3, oldest: FAR }),
      statusOf({ regency: 0, executed: 9, final: Number.MAX_SAFE_INTEGER, oldest: 9, snapshot: 1 }),
      statusOf({
        final: 0,
        abstention: 'lost',
        abstainsUntil: Number.MAX_SAFE_INTEGER,
        requested: FAR,
        awaitsSync: true,
      }),
      statusOf({ final: 0, roundTripMs: 1_000_000, lanes: [{ lane: 3, incarnation: FAR, number: FAR }] }),
    ]) {
      attacker.send(encodeFrame({ kind: 'status', status }), [0, 1, 2], 'transfer')
    }
    await network.append(0, 'on')
    await network.stop(2)
    await network.start(2)
    await until(() => network.get(2).ledger.tip().header.height >= 1, 'replica 2 level again')
  })
})

const withoutCertificate = ({ sealed, body }: BlockRecord): BlockRecord => ({ sealed, body })

/** The same block with another state root, and with another parent. */
function forgedHeader({ sealed, body }: BlockRecord, previous: string): BlockRecord {
  return { sealed: sealHeader(sha256, { ...sealed.header, previous, stateRoot: DIGEST }), body }
}

describe('a lagging replica', () => {
  /**
   * Blocks that the others produced while replica 2 was disconnected, as received by the attacker. Replica 2 is then
   * connected to the attacker only.
   */
  async function lag() {
    await network.append(0, 'with all')
    await until(() => CORRECT.every((id) => network.get(id).ledger.tip().header.height >= 1), 'height 1')
    await network.stop(2)
    // A correct replica 3 temporarily replaces the attacker.
    await attacker.leave()
    await network.start(3)
    for (let i = 0; i < 3; i++) await network.append(0, `without ${i}`)
    await network.stop(3)
    attacker = await ByzantineMember.join(network, 3)
    await until(() => attacker.connected().length === 2, 'connections')
    const height = await level(0)
    attacker.fetch({ fromHeight: 1, toHeight: height }, 0)
    await until(() => attacker.replies().length > 0, 'true blocks')
    network.network.disconnect(2, 0)
    network.network.disconnect(2, 1)
    await network.start(2)
    await until(() => attacker.connected().length === 3, 'replica 2')
    const { blocks } = attacker.replies()[0] ?? expect.fail('no reply')
    expect(blocks).toHaveLength(height)
    return { blocks: blocks.slice(network.get(2).ledger.tip().header.height), height }
  }

  /** Waits until replica 2 has read all frames sent to it: the counted frame is the last one. */
  async function nothingCame(): Promise<void> {
    attacker.send(encodeFrame({ kind: 'envelope', bytes: attacker.sign(write(), { sender: 9 }).bytes }), 2, 'transfer')
    await counted(2, 'rejected.unknown-sender')
  }

  /** The other replicas reconnect, and replica 2 receives the valid blocks from them. */
  async function catchUp(height: number): Promise<void> {
    network.network.reconnect(2, 0)
    network.network.reconnect(2, 1)
    await until(() => network.get(2).ledger.tip().header.height >= height, 'replica 2 level again')
    for (let at = 1; at <= height; at++) {
      const [mine, theirs] = [2, 0].map((id) => network.get(id).ledger.record(at))
      expect(mine?.sealed.hash).toBe(theirs?.sealed.hash)
    }
  }

  it('rejects a block whose certificate is forged, lacks a quorum, is missing or belongs to another block', async () => {
    const { blocks, height } = await lag()
    const [first = expect.fail(), second = expect.fail()] = blocks
    const certificate = first.certificate ?? expect.fail()
    const { digest, header, signatures } = certificate
    const { counters, ledger } = network.get(2)
    const before = ledger.tip().header.height
    attacker.reply({ blocks: [{ ...first, certificate: forgedFinality(certificate.cid, digest, header) }] }, 2)
    attacker.reply({ blocks: [{ ...first, certificate: { ...certificate, signatures: signatures.slice(1) } }] }, 2)
    const [one = expect.fail()] = signatures
    attacker.reply({ blocks: [{ ...first, certificate: { ...certificate, signatures: [one, one, one] } }] }, 2)
    await counted(2, 'rejected.bad-certificate', 3)
    attacker.reply({ blocks: [{ ...first, certificate: second.certificate ?? expect.fail() }] }, 2)
    await counted(2, 'rejected.bad-block')
    attacker.reply({ blocks: [withoutCertificate(first)] }, 2)
    await nothingCame()
    expect(counters.get('blocks-from-peers')).toBe(0)
    expect(ledger.tip().header.height).toBe(before)
    await catchUp(height)
  })

  it('rejects a run of blocks with a forged header chain or without a certificate for its last block', async () => {
    const { blocks, height } = await lag()
    const [first = expect.fail(), second = expect.fail(), third = expect.fail()] = blocks
    const otherwise = forgedHeader(withoutCertificate(first), first.sealed.header.previous)
    const above = forgedHeader(withoutCertificate(second), otherwise.sealed.hash)
    // A valid certificate does not cover headers that are not its ancestors.
    attacker.reply({ blocks: [otherwise, second] }, 2)
    attacker.reply({ blocks: [otherwise, above, third] }, 2)
    attacker.reply({ blocks: [otherwise, { ...above, certificate: second.certificate ?? expect.fail() }] }, 2)
    await counted(2, 'rejected.bad-block', 3)
    const { height: at, value } = above.sealed.header
    attacker.reply({ blocks: [otherwise, { ...above, certificate: forgedFinality(at, value, above.sealed.hash) }] }, 2)
    await counted(2, 'rejected.bad-certificate')
    attacker.reply({ blocks: [first, second, third].map(withoutCertificate) }, 2)
    await nothingCame()
    expect(network.get(2).counters.get('blocks-from-peers')).toBe(0)
    await catchUp(height)
  })

  it("accepts valid blocks that are proven only by a later block's certificate", async () => {
    const { blocks, height } = await lag()
    attacker.reply(
      { blocks: blocks.map((block, i) => (i === blocks.length - 1 ? block : withoutCertificate(block))) },
      2,
    )
    await until(() => network.get(2).ledger.tip().header.height >= height, 'the true blocks')
    for (const { sealed } of blocks) {
      const { certificate, headers } = network.get(2).ledger.finality(sealed.header.height) ?? expect.fail()
      expect(certificate.cid).toBe(height)
      expect(headers).toHaveLength(height - sealed.header.height)
    }
    await catchUp(height)
  })

  it('rejects a block whose body differs from the decided one', async () => {
    const { blocks, height } = await lag()
    const [first = expect.fail(), second = expect.fail()] = blocks
    for (const body of [new Uint8Array(), utf8('no body'), second.body, first.body.subarray(0, -1)]) {
      attacker.reply({ blocks: [{ ...first, body }] }, 2)
    }
    await counted(2, 'rejected.bad-block', 4)
    expect(network.get(2).counters.get('blocks-from-peers')).toBe(0)
    await catchUp(height)
  })

  it('accepts valid blocks even from a Byzantine peer that sends each block twice', async () => {
    const { blocks, height } = await lag()
    attacker.reply({ blocks: [...blocks, ...blocks] }, 2)
    await until(() => network.get(2).ledger.tip().header.height >= height, 'the true blocks')
    await catchUp(height)
  })

  it('ignores blocks that do not directly follow the tip of its ledger', async () => {
    const { blocks, height } = await lag()
    attacker.reply({ blocks: blocks.slice(1) }, 2)
    await nothingCame()
    expect(network.get(2).counters.get('blocks-from-peers')).toBe(0)
    await catchUp(height)
  })

  it('restores a lost ledger from its peers, and does not equivocate if its write-ahead log is intact', async () => {
    for (let i = 0; i < 5; i++) await network.append(0, `${i}`)
    await network.stop(2)
    network.loseLedger(2)
    await network.start(2)
    const height = await level(0)
    await until(() => network.get(2).ledger.tip().header.height >= height, 'replica 2 level again')
    for (const id of CORRECT) expect(network.get(id).replica.evidence()).toEqual([])
  })
})

it("a replica does not count a bad signature if a correct replica's signed message is delivered by another peer", async () => {
  const signed = attacker.sign(write(), { sender: 0, signer: replicaSigner(0) })
  attacker.sendEnvelope(signed.bytes, 1)
  attacker.say(write(), { sender: 9 }, 1)
  await counted(1, 'rejected.unknown-sender')
  expect(network.get(1).counters.get('rejected.bad-signature')).toBe(0)
})
