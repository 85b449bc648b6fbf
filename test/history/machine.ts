import type { QueryReader } from '../../src/contracts/index.ts'
import type { StateChange, TaskWorkers } from '../../src/protocol/ports.ts'
import type { Receipt, Transaction } from '../../src/protocol/types/index.ts'
import type { Build } from './build.ts'
import { PROBE_CONTRACTS } from './probe.ts'
import type { Step } from './steps.ts'
import { type BlockStep, type Executed, fromBinary, type Outcome, type QueryStep, type StartStep } from './steps.ts'

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString()

/** Sorts the keys of objects. Their order in the answer to a query has no meaning, so no history records it. */
const sortedJson = (value: unknown): string =>
  JSON.stringify(value, (_, it) =>
    typeof it === 'object' && it !== null && !Array.isArray(it)
      ? Object.fromEntries(Object.entries(it).sort(([a], [b]) => (a < b ? -1 : 1)))
      : it,
  )

/** One network on one build: its runtime, codec and state tree, with the state in memory. */
export class Machine {
  readonly state = new Map<string, Uint8Array>()
  readonly networkId: Uint8Array
  readonly runtime: ReturnType<Build['createRuntime']>
  /** Whether an answer keeps the order of its keys. */
  keepsKeyOrder = false
  readonly #build: Build
  readonly #tree: InstanceType<Build['StateTree']>
  /** For each block, the changes that roll it back. */
  readonly #undo: StateChange[][] = []
  readonly #workers: TaskWorkers | undefined
  #reader = this.#newReader()

  /** @param workers run the tasks of each block ahead, on the state before it */
  constructor(build: Build, { genesis, probe }: StartStep, workers?: TaskWorkers) {
    this.#workers = workers
    const { BUILT_IN_CONTRACTS, suite } = build
    const contracts = probe ? [...BUILT_IN_CONTRACTS, ...PROBE_CONTRACTS] : BUILT_IN_CONTRACTS
    this.#build = build
    this.runtime = build.createRuntime({ contracts, suite, genesis })
    this.networkId = build.networkIdOf(suite.sha256, genesis)
    // The cache holds all pages, so the tree never loads one.
    const pages = { load: () => undefined, cacheBytesMax: 2 ** 32 }
    this.#tree = new build.StateTree({ sha256: suite.sha256, root: new Uint8Array(32), ...pages })
  }

  /** Performs a step. The first one must be the step that the machine was created with. */
  async perform(step: Step): Promise<Outcome> {
    try {
      if ('genesis' in step) {
        return { contractSet: this.runtime.contractSetHash, ...this.#apply(this.runtime.genesisState()) }
      }
      if ('undo' in step) return this.#rollBack(step.undo)
      return 'query' in step ? await this.#query(step) : await this.#block(step)
    } catch (error) {
      if ((error as { code?: unknown }).code !== 'runtime/contract-missing') throw error
      if ('transactions' in step) this.#undo.push([])
      return { stopped: 'runtime/contract-missing' }
    }
  }

  async #block({ height, timeMs, transactions }: BlockStep): Promise<Outcome> {
    const { decodeTransaction, encodeReceipt, MerkleTree, suite } = this.#build
    const context = { networkId: this.networkId, sha256: suite.sha256 }
    const decoded = transactions.map((bytes) => decodeTransaction(context, fromBinary(bytes)))
    const valid = decoded.filter((it): it is Transaction => !('refused' in it))
    // A replica admits only the transactions of its own clients. Copies take the path of all others.
    const admissions = valid.map((it) => this.runtime.admit(height % 2 === 0 ? it : { ...it }, this.#reader, height))
    // Release 0.1.0 has one cost for both purposes.
    const inForce = this.runtime.inForce?.(height, this.#reader) ?? this.runtime
    if (this.#workers) await this.#runAhead(this.#workers, valid, height)
    const { receipts, changes, contractSet } = this.runtime.execute({ height, timeMs }, valid, this.#reader)
    this.#undo.push(changes.map(({ key }) => ({ key, value: this.state.get(key) })))
    const executed = decoded.map((it): Executed => {
      if ('refused' in it) return { undecodable: it.refused }
      const index = valid.indexOf(it)
      const early = admissions[index]
      const { status, code, detail, result, events } = receipts[index] as Receipt
      return {
        method: `${it.contract}.${it.method}`,
        cost: [inForce.costOf(it), this.runtime.costOf(it)],
        admission: early === undefined ? null : `${early.code}: ${early.detail}`,
        status,
        code,
        detail,
        result: text(result),
        events: events.map(({ name, data }) => [name, text(data)]),
      }
    })
    const receiptRoot = hex(MerkleTree.ofData(suite.sha256, receipts.map(encodeReceipt)).root)
    return { transactions: executed, ...this.#apply(changes), contractSet, receiptRoot }
  }

  async #runAhead(workers: TaskWorkers, transactions: readonly Transaction[], height: number): Promise<void> {
    const started = this.runtime.ahead(transactions, this.#reader, height).flatMap((ahead) => {
      const job = ahead.job(this.#reader)
      return job ? { ahead, job } : []
    })
    if (started.length === 0) return
    const outputs = await workers.run(started.map(({ job }) => job))
    for (const [i, { ahead, job }] of started.entries()) if (outputs[i] !== undefined) ahead.done(job, outputs[i])
  }

  async #query({ query, args, height }: QueryStep): Promise<Outcome> {
    const [contract = '', name = ''] = query.split('.')
    const answer = await this.runtime.query(contract, name, structuredClone(args), this.#reader, height)
    if (!answer.ok) return { answer: { code: answer.code, detail: answer.detail } }
    return { answer: { value: this.keepsKeyOrder ? JSON.stringify(answer.value) : sortedJson(answer.value) } }
  }

  #rollBack(blocks: number): Outcome {
    for (let i = 0; i < blocks; i++) this.#write(this.#undo.pop() ?? [])
    // The runtime caches per reader.
    this.#reader = this.#newReader()
    return {}
  }

  #apply(changes: readonly StateChange[]): Outcome {
    const stateRoot = this.#write(changes)
    return { changes: changes.map(({ key, value }) => [key, value === undefined ? null : text(value)]), stateRoot }
  }

  #write(changes: readonly StateChange[]): string {
    for (const { key, value } of changes) {
      if (value === undefined) this.state.delete(key)
      else this.state.set(key, value)
    }
    const staged = this.#tree.stage(changes)
    this.#tree.commit(staged)
    return staged.root
  }

  #newReader(): QueryReader {
    const compare = (a: string, b: string): number => Buffer.compare(Buffer.from(a), Buffer.from(b))
    return {
      get: (key) => this.state.get(key),
      list: async (prefix, limit, after) =>
        [...this.state.keys()]
          .filter((key) => key.startsWith(prefix) && (after === undefined || compare(key, after) > 0))
          .sort(compare)
          .slice(0, limit)
          .map((key) => ({ key, value: this.state.get(key) as Uint8Array })),
    }
  }
}
