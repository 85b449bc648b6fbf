import { afterEach, beforeEach, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { decodeEnvelope } from '../../../src/protocol/codec/consensus.ts'
import { encodeFrame } from '../../../src/protocol/codec/frame.ts'
import type { Accept, ReplicaId } from '../../../src/protocol/types/index.ts'
import { ByzantineMember, replicaSigner } from '../../support/byzantine.ts'
import { InProcessNetwork, statusOf, until } from '../../support/in-process.ts'
import { skippingClock } from '../../support/skipping-clock.ts'

/** A Byzantine member lies about the votes of others and about process ids (consensus.md, rules T1 and T5). */

/** The attacker controls replica 3. */
const CORRECT: readonly ReplicaId[] = [0, 1, 2]
const DIGEST = 'ab'.repeat(32)
const ACCEPT: Accept = { kind: 'accept', height: 1_000, regency: 1, digest: DIGEST, header: DIGEST }

let network: InProcessNetwork
let attacker: ByzantineMember

beforeEach(async () => {
  network = new InProcessNetwork(4)
  await Promise.all(CORRECT.map((id) => network.start(id)))
  attacker = await ByzantineMember.join(network, 3)
  await until(() => attacker.connected().length === 3, 'connections')
})

/** A quorum needs all three replicas, so each of them votes. */
afterEach(async () => {
  for (const id of CORRECT) expect((await network.append(id, `good at ${id}`)).kind).toBe('final')
  for (const id of CORRECT) expect(status(id)).toMatchObject({ health: 'running' })
  await attacker.leave()
  await network.close()
})

const status = (id: ReplicaId) => network.get(id).replica.status()
const votes = (id: ReplicaId) => until(() => status(id).silent === undefined, `replica ${id} votes`)
const asks = () => attacker.inbox.filter(({ frame }) => frame.kind === 'ask')

/** Restarts replica 0, which then queries its peers. */
async function restart(): Promise<void> {
  await network.stop(0)
  attacker.inbox.length = 0
  await network.start(0)
  await until(() => asks().some(({ from }) => from === 0), 'it asks')
}

/** Answers replica 0 until the answer is counted. */
async function tell(envelopes: readonly Uint8Array[], rejected: string, view = 0): Promise<void> {
  const { counters } = network.get(0)
  const before = counters.get(`rejected.${rejected}`)
  attacker.send(encodeFrame({ kind: 'told', view, envelopes }), 0)
  await until(() => counters.get(`rejected.${rejected}`) > before, `${rejected} is counted`)
}

it('a replica ignores an unsolicited response about its earlier votes', async () => {
  await votes(0)
  // The attacker may have been queried when it joined. The first of these answers that query.
  attacker.send(encodeFrame({ kind: 'told', view: 0, envelopes: [] }), 0)
  const { bytes } = attacker.sign(ACCEPT, { sender: 0, signer: replicaSigner(0) })
  await tell([bytes], 'unwanted-reply')
  expect(status(0).silent).toBeUndefined()
})

it.each([
  [
    'a vote with the signature of another replica',
    () => attacker.sign(ACCEPT, { sender: 0 }).bytes,
    'bad-signature',
    0,
  ],
  ['a vote in the name of another replica', () => attacker.sign(ACCEPT, { sender: 1 }).bytes, 'unwanted-reply', 0],
  [
    'a WRITE with a valid signature',
    () =>
      attacker.sign(
        { kind: 'write', height: 1_000, regency: 1, digest: DIGEST },
        { sender: 0, signer: replicaSigner(0) },
      ).bytes,
    'unwanted-reply',
    0,
  ],
  [
    'a vote from another view',
    () => attacker.sign(ACCEPT, { sender: 0, view: 7, signer: replicaSigner(0) }).bytes,
    'unwanted-reply',
    0,
  ],
  ['a response for another view', () => new Uint8Array(), 'wrong-view', 7],
  ['bytes that are not a message', () => Uint8Array.of(1, 2, 3), 'malformed-message', 0],
])(
  'a restarted replica resumes voting despite a false response about its earlier votes: %s',
  async (_, envelope, rejected, view) => {
    await restart()
    await tell(view === 0 ? [envelope()] : [], rejected, view)
    await votes(0)
    expect(network.get(0).counters.get('unknown-votes')).toBe(0)
  },
)

it("a restarted replica resumes voting if a peer reports an old vote that the replica's own write-ahead log or ledger covers", async () => {
  for (let i = 0; i < 3; i++) await network.append(i, `entry ${i}`)
  const accepts = attacker.inbox.flatMap(({ from, frame }) => {
    if (from !== 0 || frame.kind !== 'envelope') return []
    const { networkId } = attacker
    const carried = decodeEnvelope({ networkId, sha256: nativeSuite.sha256 }, frame.bytes)
    return carried?.signed.message.kind === 'accept' ? [frame.bytes] : []
  })
  expect(accepts.length).toBeGreaterThan(0)
  for (const bytes of [accepts[0], accepts.at(-1)] as Uint8Array[]) {
    await restart()
    attacker.send(encodeFrame({ kind: 'told', view: 0, envelopes: [bytes] }), 0)
    await votes(0)
    expect(network.get(0).counters.get('unknown-votes')).toBe(0)
  }
})

it('a restarted replica resumes voting even if one member never answers the query about its earlier votes', async () => {
  await restart()
  await votes(0)
  expect(attacker.inbox.some(({ frame }) => frame.kind === 'ask')).toBe(true)
})

it('a replica rate-limits its responses if a peer keeps repeating the query about earlier votes', async () => {
  await votes(0)
  attacker.inbox.length = 0
  const startMs = skippingClock.monotonicMs()
  for (let i = 0; i < 2_000; i++) attacker.send(encodeFrame({ kind: 'ask', view: 0 }), 0)
  await until(() => attacker.inbox.some(({ from, frame }) => from === 0 && frame.kind === 'told'), 'an answer')
  // Queries of one burst are answered together. A slow machine may have reached the next second.
  await network.append(1, 'goes on')
  const seconds = 1 + Math.ceil((skippingClock.monotonicMs() - startMs) / 1_000)
  const answers = attacker.inbox.filter(({ from, frame }) => from === 0 && frame.kind === 'told')
  expect(answers.length).toBeLessThanOrEqual(10 * seconds)
})

it('a replica keeps voting if a member falsely accuses it of having a twin, and flags only that member, whose instance id keeps changing', async () => {
  await until(
    () => CORRECT.every((id) => attacker.inbox.some(({ from, frame }) => from === id && frame.kind === 'status')),
    'statuses',
  )
  const twins = attacker.inbox.flatMap(({ from, frame }) =>
    frame.kind === 'status' ? [{ replica: from, instance: frame.status.instance }] : [],
  )
  expect(twins.every(({ instance }) => instance > 0)).toBe(true)
  for (let i = 0; i < 20; i++) {
    const named = twins.slice(0, 100)
    const said = { ...statusOf({ final: 0 }), instance: 1 + (i % 2), twins: named }
    attacker.send(encodeFrame({ kind: 'status', status: said }), CORRECT, 'transfer')
  }
  // Its alternating process ids get only the member itself reported.
  await until(() => CORRECT.every((id) => status(id).twins.includes(3)), 'it is reported')
  for (const id of CORRECT) expect(status(id)).not.toMatchObject({ silent: 'twin' })
  for (const id of CORRECT) expect(status(id).twins).toEqual([3])
})
