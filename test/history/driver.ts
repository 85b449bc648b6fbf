import { encodeTransaction, encodeTransactionBody } from '../../src/protocol/codec/transaction.ts'
import type { Authentication, Genesis, KeyType } from '../../src/protocol/types/index.ts'
import type { Build } from './build.ts'
import { Machine } from './machine.ts'
import { type Entry, type Executed, type Outcome, type StartStep, type Step, toBinary } from './steps.ts'

/** A transaction before it is encoded. */
export interface Call {
  /** `contract.method` */
  readonly method: string
  readonly from: string
  /** Bytes are sent as they are, and anything else as JSON. */
  readonly args: unknown
  /** Member whose current key the transaction names. The default is `admin`. */
  readonly member?: string
  /** Client that the replica vouches for, instead of a member. */
  readonly client?: string
  readonly authentication?: Authentication
}

/** Receives each step with its outcome. */
export type Observer = (entry: Entry) => void | Promise<void>

/** Turns calls into the steps of one network, and performs them on a build. */
export class Driver {
  readonly build: Build
  readonly machine: Machine
  readonly genesis: Genesis
  /** The contract versions that generated calls are meant for. They are those of the genesis until a test changes them. */
  readonly versions: Record<string, string>
  /** Lets `must` go on after a refusal, so that a script can run on any state. */
  isLenient = false
  /** Height of the newest block. */
  height = 0
  /** Time of the next block. */
  timeMs: number
  readonly #observe: Observer
  #blocks = 0

  private constructor(build: Build, start: StartStep, observe: Observer) {
    this.build = build
    this.machine = new Machine(build, start)
    this.genesis = start.genesis
    this.versions = { ...start.genesis.contracts }
    this.timeMs = start.genesis.createdMs + 1_000
    this.#observe = observe
  }

  static async start(build: Build, start: StartStep, observe: Observer): Promise<Driver> {
    const driver = new Driver(build, start, observe)
    await driver.#perform(start)
    return driver
  }

  /** Executes calls in one block. The next block is a second later. */
  async block(calls: readonly Call[]): Promise<Outcome> {
    this.height += 1
    this.#blocks += 1
    const transactions = calls.map((call, index) => toBinary(this.#encode(call, index)))
    const outcome = await this.#perform({ height: this.height, timeMs: this.timeMs, transactions })
    this.timeMs += 1_000
    return outcome
  }

  /** Executes calls in one block, and returns their results. @throws Error if one is refused */
  async must(...calls: readonly Call[]): Promise<Record<string, unknown>[]> {
    const { transactions = [], stopped } = await this.block(calls)
    if (stopped !== undefined) throw new Error(stopped)
    return transactions.map((it: Executed) => {
      if ('code' in it && it.code === '') return JSON.parse(it.result)
      if (this.isLenient) return {}
      throw new Error(`a call of a scenario failed: ${JSON.stringify(it)}`)
    })
  }

  ask(query: string, args: unknown = {}): Promise<Outcome> {
    return this.#perform({ query, args: JSON.parse(JSON.stringify(args)), height: this.height })
  }

  /** Runs an action, and then rolls back its blocks. */
  async aside(action: () => Promise<unknown>): Promise<void> {
    const [blocks, height, timeMs] = [this.#blocks, this.height, this.timeMs]
    await action()
    if (this.#blocks > blocks) await this.#perform({ undo: this.#blocks - blocks })
    Object.assign(this, { height, timeMs })
    this.#blocks = blocks
  }

  /** Tries each call on the current state. */
  async tryEach(calls: readonly Call[]): Promise<void> {
    for (const call of calls) await this.aside(() => this.block([call]))
  }

  /** Tries a call a millisecond before a time, at it, and after it. */
  async tryAround(timeMs: number, call: Call): Promise<void> {
    for (const at of [timeMs - 1, timeMs, timeMs + 1]) {
      await this.aside(() => {
        this.timeMs = at
        return this.block([call])
      })
    }
  }

  get<T>(key: string): T | undefined {
    const bytes = this.machine.state.get(key)
    return bytes === undefined ? undefined : (JSON.parse(Buffer.from(bytes).toString()) as T)
  }

  async #perform(step: Step): Promise<Outcome> {
    const outcome = await this.machine.perform(step)
    await this.#observe([step, outcome])
    return outcome
  }

  /** The signature is zero, because replicas verify it before a transaction reaches the runtime. */
  #encode(call: Call, index: number): Uint8Array {
    const [contract = '', ...method] = call.method.split('.')
    const authentication = this.#authenticationOf(call)
    const body = encodeTransactionBody(this.machine.networkId, {
      organization: call.from,
      authentication,
      contract,
      method: method.join('.'),
      args: call.args instanceof Uint8Array ? call.args : Buffer.from(JSON.stringify(call.args)),
      validUntilMs: 2 ** 48,
      nonce: Buffer.from(`${this.height}.${index}`.padStart(8)),
    })
    return encodeTransaction(body, new Uint8Array(authentication.mode === 'signed' ? 64 : 0))
  }

  #authenticationOf({ from, member = 'admin', client, authentication }: Call): Authentication {
    if (authentication !== undefined) return authentication
    if (client !== undefined) return { mode: 'vouched', client }
    const known = this.get<{ keyType: KeyType; publicKey: string }>(`identity/members/${from}/${member}`)
    return { mode: 'signed', keyType: known?.keyType ?? 'ed25519', publicKey: known?.publicKey ?? '11'.repeat(32) }
  }
}
