import assert from 'node:assert/strict'
import { fromUtf8 } from '../../src/base/bytes.ts'
import type { CryptoSuite } from '../../src/base/crypto/suite.ts'
import type { Random } from '../../src/base/random.ts'
import { readCodeFile } from '../../src/contracts/code/code-file.ts'
import { uploadCalls } from '../../src/contracts/code/store.ts'
import { BUILT_IN_CONTRACTS, createRuntime, foundingVersions, type Runtime } from '../../src/contracts/index.ts'
import { machineOfQueries } from '../../src/contracts/sandbox/sandbox.ts'
import type { Genesis, Transaction } from '../../src/protocol/types/index.ts'
import { genesisOf, hashOf, MemoryState, transaction, VIEW } from '../contracts/support.ts'
import type { Call, Step } from './steps.ts'

export const GENESIS: Genesis = genesisOf({ replicas: VIEW, contracts: foundingVersions() })

/** All that replicas must agree on after a block. */
interface Executed {
  readonly receipts: readonly { code: string; detail: string; result?: string; events: string[]; fuel?: number }[]
  readonly changes: Readonly<Record<string, string | null>>
}

/** The runtime of one replica with its state. */
export class Replica {
  /** The shortest CPU time that each call has taken, by its height and its place in the block. */
  readonly times = new Map<string, { readonly ns: number; readonly fuel: number }>()
  readonly #state = new MemoryState()
  readonly #genesis: Genesis
  readonly #suite: CryptoSuite
  readonly #random: Random | undefined
  /** Calls that this replica may repeat, in queries and in blocks that it rolls back. */
  readonly #seen: Call[] = []
  #runtime: Runtime
  #height = 0
  #fuel: number | undefined

  /** @param random lets it restart, roll back blocks, and answer queries in the middle of a block */
  constructor(genesis: Genesis, suite: CryptoSuite, random?: Random) {
    this.#genesis = genesis
    this.#suite = suite
    this.#random = random
    this.#runtime = this.#start()
    this.#state.apply(this.#runtime.genesisState())
  }

  #start(): Runtime {
    const onFuel = (fuel: number): void => {
      this.#fuel = fuel
    }
    return createRuntime({ contracts: BUILT_IN_CONTRACTS, suite: this.#suite, genesis: this.#genesis, onFuel })
  }

  /** Returns the outcome of a step. @throws if the runtime throws, or breaks a promise that one replica can check */
  async take(step: Step): Promise<object> {
    if (this.#random?.chance(0.15)) this.#runtime = this.#start()
    if ('deploy' in step) return await this.#deploy(step.deploy)
    if ('query' in step) {
      // A query that never reaches the engine must not report the fuel of an earlier one.
      machineOfQueries().begin(new Map(), 0, () => '')
      return { ...(await this.#ask(step.query)), fuel: machineOfQueries().fuelUsed }
    }
    this.#seen.push(...step.block)
    const transactions = step.block.map((call, index) => this.#transaction(call, 'maker', index))
    if (this.#random?.chance(0.3)) await this.#execute(transactions.toReversed())
    const earlier = this.#random && (await this.#execute(transactions))
    const executed = await this.#execute(transactions, true)
    assert.deepEqual(earlier ?? executed, executed, 'a block has another outcome after a rollback')
    const owners = step.block.filter((_, i) => executed.receipts[i]?.code === '').map(({ contract }) => contract)
    assertWithin(executed, owners)
    return executed
  }

  #ask({ contract, name, args }: Call) {
    return this.#runtime.query(contract, name, args, this.#state, this.#height)
  }

  /** Returns the first refusal by `governance`, or else the initial state. */
  async #deploy(file: string): Promise<object> {
    const govern = async (from: string, name: string, args: object) => {
      const call = { contract: 'governance', name, args } as Call
      const { receipts } = await this.#execute([this.#transaction(call, from, 0)], true)
      return receipts[0] as Executed['receipts'][number]
    }
    const code = hashOf(file)
    for (const part of uploadCalls(file, code)) {
      const uploaded = await govern('ptb', 'upload', part)
      assert.notEqual(uploaded.code, 'runtime/contract-fault', 'a file has made `upload` throw')
      if (uploaded.code !== '') return uploaded
    }
    const { name: contract, version } = readCodeFile(file) as { name: string; version: string }
    const changes = [{ kind: 'code', contract, version, code }]
    const proposed = await govern('ptb', 'propose', { title: contract, changes, expiresMs: 1e6 })
    if (proposed.result === undefined) return proposed
    const { proposal } = JSON.parse(proposed.result)
    for (const { organization } of this.#genesis.replicas) {
      const voted = await govern(organization, 'vote', { proposal, approve: true })
      if (voted.result?.includes('approved')) break
    }
    const first = await this.#execute([], true)
    assertWithin(first, [contract])
    JSON.stringify(this.#runtime.describe(this.#runtime.inForce(this.#height, this.#state).versions))
    return first
  }

  #transaction({ contract, name, args }: Call, from: string, index: number): Transaction {
    return { ...transaction(`${contract}.${name}`, { from, args }), id: hashOf(`${this.#height} ${index}`) }
  }

  async #execute(transactions: readonly Transaction[], isKept = false): Promise<Executed> {
    const height = this.#height + 1
    const random = this.#random
    for (const it of transactions) if (random?.chance(0.5)) this.#runtime.admit(it, this.#state, height)
    const steps = this.#runtime.execution({ height, timeMs: 1_000 + height }, transactions, this.#state)
    const fuels: (number | undefined)[] = []
    const queries: Promise<unknown>[] = []
    for (;;) {
      this.#fuel = undefined
      const start = process.cpuUsage()
      const step = steps.next()
      if (step.done === true) {
        await Promise.all(queries)
        const { receipts, changes } = step.value
        if (isKept) this.#state.apply(changes)
        if (isKept) this.#height = height
        return {
          receipts: receipts.map(({ status, code, detail, result, events }, i) => ({
            code,
            detail,
            ...(status === 'done' ? { result: fromUtf8(result) } : {}),
            events: events.map(({ name, data }) => `${name} ${fromUtf8(data)}`),
            fuel: fuels[i],
          })),
          changes: Object.fromEntries(changes.map(({ key, value }) => [key, (value && fromUtf8(value)) ?? null])),
        }
      }
      this.#noteTime(transactions[fuels.length] as Transaction, process.cpuUsage(start))
      fuels.push(this.#fuel)
      if (this.#seen.length > 0 && random?.chance(0.05)) queries.push(this.#ask(random.pick(this.#seen)))
      // This lets a query advance, so that it holds its machine while the next call runs.
      await undefined
    }
  }

  #noteTime({ id, contract, method }: Transaction, { user, system }: NodeJS.CpuUsage): void {
    const ns = 1_000 * (user + system)
    const name = `${contract}/${method} in block ${this.#height + 1} (${id.slice(0, 4)})`
    const isShorter = ns < (this.times.get(name)?.ns ?? Number.POSITIVE_INFINITY)
    if (this.#fuel !== undefined && isShorter) this.times.set(name, { ns, fuel: this.#fuel })
  }
}

function assertWithin({ changes }: Executed, contracts: readonly string[]): void {
  for (const key of Object.keys(changes)) assert(contracts.includes(key.split('/')[0] as string), `${key} was written`)
}
