import { afterEach, describe, expect, it } from 'vitest'
import { REPLICA_CLIENT } from '../../src/protocol/types/index.ts'
import { ByzantineMember } from '../support/byzantine.ts'
import { InProcessNetwork, testSigner, until } from '../support/in-process.ts'

let network: InProcessNetwork
afterEach(() => network.close())

describe('a network of replicas', () => {
  it('finalizes signed transactions, with identical blocks on every replica', async () => {
    network = await InProcessNetwork.start(4)
    const outcomes = await Promise.all(Array.from({ length: 40 }, (_, i) => network.append(i % 4, `entry ${i}`)))
    for (const outcome of outcomes) expect(outcome).toMatchObject({ kind: 'final' })
    const height = await network.written([0, 1, 2, 3])
    for (let h = 1; h <= height; h++) {
      const hashes = network.replicas.map((_, id) => network.get(id).ledger.header(h)?.hash)
      expect(new Set(hashes).size).toBe(1)
    }
  })

  it("accepts a vouched transaction only from the client named in it, and only at a replica of that client's organization", async () => {
    network = await InProcessNetwork.start(4)
    const args = { category: 'test', subject: 'subject', payload: 'vouched' }
    const own = await network.encode({ organization: 'org1', client: 'meter-reader' }, 'logbook', 'append', args)
    expect(await network.submit(1, own, 'meter-reader')).toMatchObject({ kind: 'final' })
    expect(await network.submit(1, own, 'somebody-else')).toMatchObject({ code: 'api/unauthorized' })
    const foreign = await network.encode({ organization: 'org1', client: 'meter-reader' }, 'logbook', 'append', args)
    expect(await network.submit(2, foreign, 'meter-reader')).toMatchObject({ code: 'transaction/foreign-vouching' })
  })

  it('refuses clients at a replica whose disk is nearly full', async () => {
    network = new InProcessNetwork(1)
    network.freeBytes = 255 * 1024 * 1024
    await network.start(0)
    const refusal = { kind: 'refused', code: 'replica/disk-full', retryAfterMs: 5_000 }
    expect(await network.append(0, 'refused')).toMatchObject(refusal)
    expect(network.get(0).replica.status()).toMatchObject({
      health: 'running',
      problem: expect.stringMatching(/^replica\/disk-full/),
    })
    network.freeBytes = 256 * 1024 * 1024
    await until(() => network?.get(0).replica.status().problem === undefined, 'room')
    expect(await network.append(0, 'taken')).toMatchObject({ kind: 'final' })
  })

  it("accepts a replica's own call even while that replica refuses clients as busy", async () => {
    network = await InProcessNetwork.start(1)
    const encode = (client: string, payload: string) =>
      network.encode({ organization: 'org0', client }, 'logbook', 'append', { category: 'test', subject: 's', payload })
    const many = await Promise.all(Array.from({ length: 1_025 }, (_, i) => encode('meter-reader', `entry ${i}`)))
    const own = await encode(REPLICA_CLIENT, 'own')
    // All in one turn, so that none is final before the last one arrives.
    const others = many.map((transaction) => network.submit(0, transaction, 'meter-reader'))
    expect(await network.submit(0, own, REPLICA_CLIENT)).toMatchObject({ kind: 'final' })
    expect(await others.at(-1)).toMatchObject({ code: 'replica/busy' })
  })

  it('reports the same block when a transaction is submitted to three different replicas', async () => {
    network = await InProcessNetwork.start(4)
    const args = { category: 'test', subject: 'subject', payload: 'once' }
    const transaction = await network.encode(network.identity(0), 'logbook', 'append', args)
    const both = await Promise.all([network.submit(0, transaction), network.submit(1, transaction)])
    const again = await network.submit(2, transaction)
    const heights = [...both, again].map((outcome) =>
      outcome.kind === 'final' ? outcome.block.sealed.header.height : 0,
    )
    expect(new Set(heights).size).toBe(1)
    expect(heights[0]).toBeGreaterThan(0)
  })

  it('continues after the leader stops, and lets the old leader rejoin after a restart', async () => {
    network = await InProcessNetwork.start(4)
    expect(await network.append(0, 'before')).toMatchObject({ kind: 'final' })
    await network.stop(1)
    expect(await network.append(0, 'without the leader')).toMatchObject({ kind: 'final' })
    const { latencyMs, leaderChanges, regency, viewSinceMs } = network.get(0).replica.status()
    expect(leaderChanges[0]).toMatchObject({ regency, cause: 'resign' })
    expect(latencyMs?.p99).toBeGreaterThanOrEqual(latencyMs?.p50 ?? Number.NaN)
    expect(viewSinceMs).toBe(network.get(0).replica.context.genesis.createdMs)
    await network.start(1)
    const { height } = network.get(0).ledger.tip().header
    await until(() => network.get(1).ledger.tip().header.height >= height, 'the leader of old caught up')
    expect(await network.append(1, 'back again')).toMatchObject({ kind: 'final' })
  })

  it('serves a final block to a peer even while a slow ledger is still writing it', async () => {
    network = new InProcessNetwork(4)
    network.ledgerWriteDelayMs = 40
    for (const id of [0, 1, 2]) await network.start(id)
    const peer = await ByzantineMember.join(network, 3)
    await until(() => peer.connected().length === 3, 'connections')
    const { ledger, replica } = network.get(2)
    const fetched = () => peer.replies().flatMap(({ blocks }) => blocks.map(({ sealed }) => sealed.header.height))
    let early = 0
    for (let i = 0; early < 3; i++) {
      if (i > 200) throw new Error('no block was final before it was written')
      expect(await network.append(2, `entry ${i}`)).toMatchObject({ kind: 'final' })
      const { finalized } = replica.status()
      if (finalized > ledger.tip().header.height) early += 1
      peer.fetch({ fromHeight: finalized, toHeight: finalized }, 2)
      await until(() => fetched().includes(finalized), `block ${finalized} from a peer`)
    }
    await peer.leave()
  })

  it("accepts a transaction from a newly enrolled client even while a slow ledger is still writing the enrollment's block", async () => {
    network = new InProcessNetwork(4)
    network.ledgerWriteDelayMs = 40
    for (const id of [0, 1, 2, 3]) await network.start(id)
    const { ledger, replica } = network.get(2)
    let early = 0
    for (let i = 0; early < 3; i++) {
      if (i > 200) throw new Error('no block was final before it was written')
      const signer = testSigner(`member ${i}`)
      const member = { name: `member-${i}`, keyType: 'ed25519', publicKey: signer.publicKey, kind: 'client' }
      const enrolled = await network.call(2, network.identity(2, 'admin'), 'identity', 'enroll', member)
      expect(enrolled.code).toBe('')
      const entry = { category: 'test', subject: 'subject', payload: 'first' }
      const transaction = await network.encode({ organization: 'org2', signer }, 'logbook', 'append', entry)
      if (replica.status().finalized > ledger.tip().header.height) early += 1
      expect(await network.submit(2, transaction)).toMatchObject({ kind: 'final' })
    }
  })

  it('finalizes new blocks after all replicas are stopped and restarted', async () => {
    network = await InProcessNetwork.start(4)
    expect(await network.append(0, 'before')).toMatchObject({ kind: 'final' })
    const height = await network.written([0])
    for (let id = 0; id < 4; id++) await network.stop(id)
    for (let id = 0; id < 4; id++) await network.start(id)
    const after = await network.append(2, 'after')
    expect(after).toMatchObject({ kind: 'final' })
    await until(() => network.get(2).ledger.tip().header.height > height, 'the new block')
  })
})
