import { fromUtf8, utf8 } from '../../../base/bytes.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { Delivery } from '../../../client/calls/sender.ts'
import type { CoreClient } from '../../../client/index.ts'
import { createRuntime } from '../../../contracts/built-in.ts'
import { canonicalBytes } from '../../../contracts/engine/canonical.ts'
import type { Json } from '../../../contracts/engine/contract.ts'
import type { Execution } from '../../../contracts/engine/interface.ts'
import { IDENTITY_VERSIONS } from '../../../contracts/identity/index.ts'
import { PKI_VERSIONS } from '../../../contracts/pki/index.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { decodeTransaction, isRefused } from '../../../protocol/codec/transaction.ts'
import type { StateReader } from '../../../protocol/ports.ts'
import type { Genesis } from '../../../protocol/types/index.ts'
import { instrumentStateKey } from '../../records/index.ts'
import { DRY_RUN_KEYS_MAX } from '../readers/lists/list-file.ts'
import type { Registry } from './registry.ts'

/** Number of rows that fetch their state concurrently. */
const LANES = 16
/**
 * Matches the keys of the serial number index and of the links to approvals. No refusal depends on them, so the dry run
 * does not fetch them, which saves up to two requests per row.
 */
const INDEX_KEY = /^pki\/(?:serials|approval-links)\//

type Value = Uint8Array | undefined
type Execute = (args: object, state: StateReader) => Execution

interface Attempt extends Execution {
  /** The state values that the call read. A key that has not been fetched yet is treated as absent. */
  readonly read: ReadonlyMap<string, Value>
}

/** Executes a dry run's calls locally with the real contract, against the network's state. It submits nothing. */
export class DryRun {
  readonly #execute: Execute
  readonly #registry: Registry
  #state = new Map<string, Value>()
  /** The pending results of the most recent rows, at most `LANES` of them. */
  readonly #latest: Promise<unknown>[] = []

  private constructor(execute: Execute, registry: Registry) {
    this.#execute = execute
    this.#registry = registry
  }

  /** Creates a dry run. @param client the submitter's client */
  static async of(client: CoreClient, genesis: Genesis, method: string, registry: Registry): Promise<DryRun> {
    // With a validity period of 0, the transaction's expiry is the current network time.
    const { bytes, validUntilMs: timeMs } = await client.encode('pki', method, {}, 0)
    const call = decodeTransaction({ networkId: client.light.networkId, sha256: nativeSuite.sha256 }, bytes)
    if (isRefused(call)) throw new EtalonError(call.refused, call.detail)
    // Load only `identity` and `pki`, because the genesis may name other contracts that this program does not have.
    const contracts = genesis.contracts?.pki === undefined ? {} : { pki: genesis.contracts.pki }
    const runtime = createRuntime({
      contracts: [...IDENTITY_VERSIONS, ...PKI_VERSIONS],
      suite: nativeSuite,
      genesis: { ...genesis, contracts },
    })
    const block = { height: (await client.height()) + 1, timeMs }
    const execute: Execute = (args, state) =>
      runtime.execute(block, [{ ...call, args: utf8(JSON.stringify(args)) }], state)
    return new DryRun(execute, registry)
  }

  /** Returns the result that the network would give for this call, after all earlier calls of the dry run. */
  deliver(args: object, instrument: string, record: InstrumentRecord | null): Promise<Delivery> {
    const previous = this.#latest.at(-1)
    let lane: Promise<unknown> | undefined
    if (this.#latest.length >= LANES) lane = this.#latest.shift()
    const run = async (): Promise<Delivery> => {
      await lane
      this.#learn(instrumentStateKey(instrument), record ?? undefined)
      const ahead = await this.#settled(args, this.#attempt(args))
      await previous
      const { receipts, changes } = await this.#settled(args, ahead)
      for (const { key, value } of changes) this.#state.set(key, value)
      if (this.#state.size > DRY_RUN_KEYS_MAX) this.#state = new Map([...this.#state].slice(DRY_RUN_KEYS_MAX / 2))
      return { kind: 'rehearsed', code: receipts[0]?.code ?? '', detail: receipts[0]?.detail ?? '' }
    }
    const delivery = run()
    this.#latest.push(delivery)
    return delivery
  }

  /** Returns an instrument's record after the calls so far, if the dry run still has it in memory. */
  record(instrument: string): InstrumentRecord | undefined {
    const value = this.#state.get(instrumentStateKey(instrument))
    return value && (JSON.parse(fromUtf8(value) ?? '') as InstrumentRecord)
  }

  /** Fetches the state that an attempt read, and repeats the call until everything it reads is up to date. */
  async #settled(args: object, attempt: Attempt): Promise<Attempt> {
    for (const [key, value] of attempt.read) {
      if (!this.#state.has(key) && !INDEX_KEY.test(key)) this.#learn(key, await this.#registry.value(key))
      if (this.#state.get(key) !== value) return await this.#settled(args, this.#attempt(args))
    }
    return attempt
  }

  #attempt(args: object): Attempt {
    const read = new Map<string, Value>()
    return { ...this.#execute(args, { get: (key) => read.set(key, this.#state.get(key)).get(key) }), read }
  }

  #learn(key: string, value: unknown): void {
    if (!this.#state.has(key)) this.#state.set(key, value === undefined ? undefined : canonicalBytes(value as Json))
  }
}
