import { describe, expect, it } from 'vitest'
import { toBase64, utf8 } from '../../../src/base/bytes.ts'
import { Random } from '../../../src/base/random.ts'
import { possessionStatement, recordStatement, rotationStatement } from '../../../src/metrology/rules/pki/statements.ts'
import { decodeReceipt } from '../../../src/protocol/codec/block.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { EPOCH_MS } from '../../../src/sim/process.ts'
import { type Call, TransactionMaker } from '../../../src/sim/transactions.ts'
import { World } from '../../../src/sim/world.ts'
import { shortOrLong } from '../../support/search.ts'

const METERS = 20
const ROUNDS = 8

/** Meters of org0. Each call comes with the outcome that it must have in the order of the calls. */
class Meters {
  readonly #world: World
  readonly #keys = new Map<string, number>()
  #counter = 0

  constructor(world: World) {
    this.#world = world
  }

  #sign = (instrument: string, key: number, text: string): string =>
    toBase64(this.#world.crypto.ed25519(`${instrument} ${key}`).sign(utf8(text)))

  #offer(instrument: string, key: number) {
    this.#keys.set(instrument, key)
    const { publicKey } = this.#world.crypto.ed25519(`${instrument} ${key}`)
    const possession = this.#sign(instrument, key, possessionStatement('org0', instrument, publicKey))
    return { instrument, publicKey, curve: 'ed25519', possession }
  }

  propose = (instrument: string) => call('propose', { ...this.#offer(instrument, 1), type: 'meter' }, '')

  rotate(instrument: string) {
    const old = this.#keys.get(instrument) as number
    const offer = this.#offer(instrument, old + 1)
    const coSignature = this.#sign(instrument, old, rotationStatement(instrument, offer.publicKey))
    return call('rotate', { ...offer, coSignature }, '')
  }

  /** @param age 0: signed with the current key, 1: with the one before */
  anchor(instrument: string, age: number) {
    const counter = ++this.#counter
    const key = (this.#keys.get(instrument) as number) - age
    const signature = this.#sign(instrument, key, recordStatement(instrument, counter, 'reading'))
    const args = { instrument, format: 'etalon-1', message: 'reading', counter, signature }
    return call('anchor', args, age === 0 ? '' : 'pki/bad-signature')
  }
}

const call = (method: string, args: object, code: string): Call & { code: string } => ({
  ...{ organization: 0, who: 'vouched', contract: 'pki', method, args },
  code,
})

/** Replica 0 has no workers. Replica 3 misses some rounds, and executes their blocks when it catches up. */
async function run(seed: number, pki: string): Promise<World> {
  const random = new Random(seed)
  const link = { ...GOOD_LINK, jitterMs: 10 }
  const options = { contracts: { pki }, hasWorkers: (id: number) => id > 0, parameters: { endorsements: 0 } }
  const world = new World({ n: 4, random, link, ...options })
  const { scheduler } = world
  const maker = new TransactionMaker(world.crypto, world.genesis, random)
  const meters = new Meters(world)
  const names = Array.from({ length: METERS }, (_, i) => `meter-${i}`)
  async function send(calls: readonly ReturnType<typeof call>[]): Promise<void> {
    const codes: (string | undefined)[] = []
    let open = calls.length
    for (const [i, one] of calls.entries()) {
      const { bytes, client } = maker.encode(one, EPOCH_MS + scheduler.nowMs + 50_000)
      world.submit(world.machine(0), bytes, { client: client as string }, (outcome) => {
        const receipt = outcome.kind === 'final' ? outcome.block.receipts[outcome.index] : undefined
        codes[i] = receipt ? decodeReceipt(receipt)?.code : JSON.stringify(outcome)
        open -= 1
      })
    }
    await scheduler.runUntil(scheduler.nowMs + 50_000, () => open === 0 || world.violations.length > 0)
    expect(world.violations).toEqual([])
    expect(codes).toEqual(calls.map(({ code }) => code))
  }
  for (const machine of world.machines) world.start(machine)
  while (world.machines.some(({ running }) => running === undefined)) await scheduler.runUntil(scheduler.nowMs + 1)
  await scheduler.runUntil(scheduler.nowMs + 3_000)
  await send(names.map(meters.propose))
  for (let round = 0; round < ROUNDS; round++) {
    if (round === 2) world.losePower(world.machine(3))
    if (round === 5) world.start(world.machine(3))
    // One batch: the first stage sees the old key of a meter, and the ordered stage the new one.
    const rotated = names.filter(() => random.chance(0.3))
    const before = names.map((name) => meters.anchor(name, 0))
    const rotations = rotated.map((name) => meters.rotate(name))
    await send([...before, ...rotations, ...rotated.flatMap((name) => [1, 0].map((age) => meters.anchor(name, age)))])
  }
  await scheduler.runUntil(scheduler.nowMs + 20_000)
  return world
}

describe.each(['2.0.0', '2.1.0'])('the contract pki %s with unreliable worker threads', (pki) => {
  it.each(Array.from({ length: shortOrLong(2, 12) }, (_, i) => i + 1))(
    "computes the same blocks as without workers, even if an instrument's key is rotated after a worker has read the old key: seed %i",
    async (seed) => {
      const { violations, machines, counts } = await run(seed, pki)
      expect(violations).toEqual([])
      const tips = machines.map(({ running }) => running?.ledger.tip().hash)
      expect(tips).toEqual(machines.map(() => machines[0]?.running?.ledger.tip().hash))
      for (const name of ['tasks-ahead', 'tasks-late', 'workers.dropped', 'blocks-from-peers'])
        expect(counts.get(name), name).toBeGreaterThan(0)
    },
  )
})
