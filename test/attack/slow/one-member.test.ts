import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { CounterMap } from '../../../src/node/monitoring/counters.ts'
import { makeValue } from '../../../src/protocol/codec/block.ts'
import { encodeEnvelope, encodeMessageBody } from '../../../src/protocol/codec/consensus.ts'
import { type BlockRecord, LIMITS } from '../../../src/protocol/types/index.ts'
import { Ingress } from '../../../src/replica/peering/ingress.ts'
import { openWhole } from '../../../src/replica/sync/transfer/snapshot-window.ts'
import { stopDataOf } from '../../consensus/specification/one-replica.ts'
import { ScriptedAttack } from '../../support/scripted.ts'

const { sha256 } = nativeSuite

/** As the first leader, decides blocks without replica 3. Only the last of them gets a certificate. */
async function decideWithoutOne(attack: ScriptedAttack, blocks: number, payloads?: readonly number[]): Promise<void> {
  const to = [0, 2]
  attack.world.network.cutOff([3])
  attack.onFrame = (_, message) => {
    if (message?.kind === 'accept' && message.height === blocks) attack.say(to, message)
  }
  for (let height = 1; height <= blocks; height++) {
    const batches = [3, 2, 1, 0].map((below) => attack.batch(4 * height - below, payloads))
    const value = makeValue(
      sha256,
      attack.nowMs,
      batches.map(({ digest }) => digest),
    )
    for (const batch of batches) attack.send(to, batch)
    attack.say(to, { kind: 'propose', height, regency: 1, value })
    attack.say(to, { kind: 'write', height, regency: 1, digest: value.digest })
    await attack.run(20)
  }
  await attack.run(300)
  expect(attack.correct.map((id) => attack.running(id).ledger.tip().header.height)).toEqual([blocks, blocks, 0])
  attack.world.network.heal()
}

/** Sends altered blocks to replica 3 before it asks for them, and expects that it ends up with the real ones. */
async function expectHarmless(alter: (records: readonly BlockRecord[]) => readonly BlockRecord[]): Promise<void> {
  const attack = await new ScriptedAttack(1).start()
  await decideWithoutOne(attack, 2)
  const recordsAt = (id: number) => [1, 2].flatMap((height) => attack.running(id).ledger.record(height) ?? [])
  attack.send([3], { kind: 'reply', reply: { batches: [], values: [], blocks: alter(recordsAt(0)) } })
  expect(await attack.serves()).toBe(true)
  expect(recordsAt(3).map(({ body }) => sha256(body))).toEqual(recordsAt(0).map(({ body }) => sha256(body)))
}

describe('one Byzantine member', () => {
  it('cannot stall a replica with a run of blocks that is too large for any frame', async () => {
    const attack = await new ScriptedAttack(1).start()
    const most = Array<number>(10).fill(48_000)
    const rest = 40_000 + LIMITS.batchBytesMax - attack.batch(1, [...most, 40_000]).bytes.length
    await decideWithoutOne(attack, attack.world.genesis.parameters.window, [...most, rest - 32])
    expect(await attack.serves()).toBe(true)
  })

  it('cannot stall a replica by sending only the beginning of a run of blocks', () =>
    expectHarmless((records) => records.map((record, i) => (i === 0 ? record : { ...record, body: new Uint8Array() }))))

  it("cannot put a forged batch signature into another replica's ledger", () =>
    expectHarmless((records) =>
      records.map((record) => ({ ...record, body: new Uint8Array(record.body).fill(1, -64) })),
    ))

  it('cannot cause more than one leader change by reporting its own disk as lost to one replica after another (T2)', async () => {
    const attack = await new ScriptedAttack(3).start()
    while (attack.status(0).finalized < 2) expect(await attack.serves()).toBe(true)
    await attack.run(10_000)
    let number = 0
    for (const id of attack.correct) {
      attack.claim([id], { abstention: 'lost', abstainsUntil: 1 })
      for (let i = 0; i < 10; i++) {
        attack.say(attack.correct, { kind: 'stop', regency: 15, reason: 'barred', start: 1, number: ++number })
        await attack.run(20)
      }
    }
    expect(attack.status(0).regency).toBe(2)
  })

  it('cannot extend its time as leader by skipping a height and proposing later blocks (L4)', async () => {
    const attack = await new ScriptedAttack(1).start()
    attack.send(attack.correct, attack.batch(1))
    for (let height = 2; height <= 5; height++) {
      attack.say(attack.correct, { kind: 'propose', height, regency: 1, value: makeValue(sha256, attack.nowMs, []) })
      await attack.run(500)
    }
    expect(attack.status(0).regency).toBe(2)
  })

  it("cannot keep a restarted replica from voting again by forging that replica's STOPDATA in a SYNC (T1)", async () => {
    const attack = await new ScriptedAttack(3).start()
    const message = stopDataOf(Number.MAX_SAFE_INTEGER)
    const signature = new Uint8Array(64)
    const bytes = encodeEnvelope('stop-data', 0, 0, encodeMessageBody(message), signature)
    const forged = { sender: 0, view: 0, message, signature, bytes }
    attack.say(attack.correct, { kind: 'sync', regency: 0, stopData: [forged], proofs: [] })
    const { world } = attack
    world.stop(world.machine(0))
    await attack.run(2_000)
    world.start(world.machine(0))
    await attack.run(2_000)
    expect(await attack.serves()).toBe(true)
  })

  it('cannot depose a correct leader by sending it a flood of batches with the first one missing (L3)', async () => {
    const attack = await new ScriptedAttack(3).start()
    for (let number = 2; number <= 100; number++) attack.send([1], attack.batch(number))
    await attack.run(500)
    attack.send([0, 2], attack.batch(1))
    await attack.run(30_000)
    expect(attack.status(0).regency).toBe(1)
    expect(attack.status(0).finalized).toBeGreaterThan(0)
  })

  it('cannot depose a correct leader by sending it two batches with the same number and then getting one evicted from its buffer (L3)', async () => {
    const attack = await new ScriptedAttack(3).start()
    const hidden = attack.batch(2)
    const filling = Array.from({ length: 62 }, (_, i) => attack.batch(4 + i))
    for (const batch of [attack.batch(2), hidden, ...filling]) attack.send([1], batch)
    for (const batch of [attack.batch(1), hidden]) {
      await attack.run(200)
      attack.send(attack.correct, batch)
    }
    await attack.run(30_000)
    expect(attack.status(0).regency).toBe(1)
  })

  it('cannot make a block unusable in snapshots by including one transaction with two different signatures', async () => {
    const attack = await new ScriptedAttack(1).start()
    // Simulated signatures are unique. A real key has many valid ones for a message.
    Object.assign(attack.world.crypto.suite, { verifyEd25519: () => true })
    const executed = attack.entry(1, 'client', 1)
    const batches = [attack.batchOf(9, [new Uint8Array(executed).fill(1, -1)]), attack.batchOf(1, [executed])]
    for (const batch of batches) attack.send(attack.correct, batch)
    const value = makeValue(
      sha256,
      attack.nowMs,
      batches.map(({ digest }) => digest),
    )
    attack.say(attack.correct, { kind: 'propose', height: 1, regency: 1, value })
    await attack.run(500)
    const { context, ledger } = attack.running(0)
    const verifier = { verify: async () => [], close: async () => undefined }
    const ingress = new Ingress(context, { counters: new CounterMap(), verifier })
    expect(ledger.tip().header).toMatchObject({ height: 1, transactions: 1 })
    expect(openWhole(context, ingress, ledger.whole(1) ?? expect.fail(), ledger.tip().hash)).toBeDefined()
  })

  it('cannot trigger a leader change by reporting a batch in a lane that does not exist (L3)', async () => {
    const attack = await new ScriptedAttack(1).start()
    attack.claim(attack.correct, { lanes: [{ lane: 99, incarnation: 1, number: 1 }] })
    await attack.run(30_000)
    // A duty for the lane would have expired.
    expect(attack.status(0).regency).toBe(1)
  })

  it("cannot make a replica keep more than 64 of the member's batches by referencing them in proposals for a later regency", async () => {
    const attack = await new ScriptedAttack(3).start()
    for (let height = 1; height <= 3; height++) {
      const batches = Array.from({ length: 64 }, (_, i) => attack.batch(100 * height + i))
      const value = makeValue(
        sha256,
        attack.nowMs,
        batches.map(({ digest }) => digest),
      )
      attack.say([0], { kind: 'propose', height, regency: 3, value })
      for (const batch of batches) attack.send([0], batch)
      await attack.run(100)
      expect(await attack.serves()).toBe(true)
    }
    await attack.run(5_000)
    expect(attack.status(0).heldBatches).toBe(64)
  })
})
