import { assert } from '../base/assert.ts'
import { compareUtf8, fromUtf8, toHex, utf8 } from '../base/bytes.ts'
import { nobleSuite } from '../base/crypto/noble.ts'
import { EtalonError } from '../base/errors.ts'
import { DEVELOPMENT_ORGANIZATIONS } from '../metrology/rules/development-organizations.ts'
import { DEFAULT_PARAMETERS, networkIdOf } from '../protocol/codec/genesis.ts'
import { argumentsText } from '../protocol/codec/nesting.ts'
import {
  decodeTransaction,
  encodeTransaction,
  encodeTransactionBody,
  isRefused,
} from '../protocol/codec/transaction.ts'
import type { StateChange } from '../protocol/ports.ts'
import type {
  Authentication,
  Genesis,
  Height,
  Member,
  Receipt,
  Role,
  TimeMs,
  Transaction,
} from '../protocol/types/index.ts'
import { BUILT_IN_CONTRACTS, runtimeWith } from './built-in.ts'
import { readCodeFile } from './code/code-file.ts'
import { Deployments } from './code/deployments.ts'
import { uploadCalls } from './code/store.ts'
import { ObservedDeployments } from './debug/observed-deployments.ts'
import { type DebugOptions, Observer } from './debug/observer.ts'
import type { RefusalInfo } from './engine/callers.ts'
import { faultAdvice } from './engine/canonical.ts'
import type { Contract, Json } from './engine/contract.ts'
import type { Runtime, RuntimeOptions, Warning } from './engine/interface.ts'
import { newestVersions } from './engine/next-version.ts'
import { assertNotAsync } from './engine/promises.ts'
import type { QueryReader } from './engine/query-context.ts'
import { SandboxFault } from './sandbox/faults.ts'
import { refuseTakenNames, warningText } from './taken-names.ts'

/** Options for {@link TestNetwork}. */
export interface TestNetworkOptions extends DebugOptions {
  /**
   * The network's organizations, each with a replica and therefore a vote. Defaults to those of `etalon up`: `nmi`,
   * `notified`, `maker` and `utility`.
   */
  readonly organizations?: readonly { readonly id: string; readonly roles: readonly Role[] }[]
  /** The initial time. Defaults to the start of 2026 (UTC). */
  readonly timeMs?: TimeMs
  /**
   * The initial version of each contract, keyed by name. Defaults to the newest. `null` leaves a contract that has
   * `byVotes` out of the genesis, so that it must be added by vote.
   */
  readonly versions?: Readonly<Record<string, string | null>>
  /**
   * Runs each call to a trusted module several times, and fails it with `runtime/contract-fault` if its outcome depends
   * on a clock, random numbers or state outside the ledger. Built-in and deployed contracts are not checked. Default:
   * `true`.
   */
  readonly checkContracts?: boolean
  /** Called for likely mistakes in a contract. By default, they are logged to the console. */
  readonly onWarning?: (warning: Warning) => void
}

/**
 * Who makes a test call: an organization id (its admin signs), an organization's member of a given kind (who signs), or
 * a client that the organization's replica vouches for.
 */
export type TestCaller =
  | string
  | { readonly organization: string; readonly kind: Member['kind'] }
  | { readonly organization: string; readonly client: string }

/** The receipt that a client gets, without its proof. */
export interface TestReceipt extends Pick<Receipt, 'transaction' | 'status' | 'code' | 'detail'> {
  readonly height: Height
  readonly timeMs: TimeMs
  /** `null` if the call was refused. */
  readonly result: Json
  readonly events: readonly { readonly name: string; readonly data: Json }[]
  /**
   * The reason for a `runtime/contract-fault`. Its `cause` is what the handler threw. For deployed code, its `stack` is
   * the sandboxed code's stack trace.
   */
  readonly fault?: Error
  /** The fuel used by sandboxed code. Each unit of a method's cost buys 10,000. */
  readonly fuel?: number
}

const START_MS = 1_767_225_600_000
const KINDS: readonly Member['kind'][] = ['admin', 'operator', 'client']
const { sha256 } = nobleSuite

/**
 * An in-memory network for testing contracts, which uses the same runtime as a replica. Each call gets its own block,
 * and the same calls always produce the same receipts. There are no signatures and no consensus.
 * @example
 * const network = new TestNetwork([weights])
 * const { status, result, events } = network.submit('maker', 'weights', 'register', { id: 'kg-7' })
 * const weight = await network.query('weights', 'weight', { id: 'kg-7' })
 */
export class TestNetwork {
  readonly #runtime: Runtime
  readonly #observer: Observer
  readonly #networkId: Uint8Array
  readonly #founders: readonly string[]
  readonly #state = new MemoryState()
  #height: Height = 0
  #timeMs: TimeMs
  /** The last fault that the runtime has reported. */
  #fault: Error | undefined
  #fuel: number | undefined

  /**
   * @param contracts custom contracts to run in addition to the built-in ones, as exported by a module. A string is
   *   treated as the contents of a file from `etalon code build`, and is deployed.
   * @throws AssertionFailed if a contract definition violates a rule of `Contract`
   */
  constructor(contracts: readonly (Contract | string)[], options: TestNetworkOptions = {}) {
    const modules = contracts.filter((contract) => typeof contract !== 'string')
    for (const contract of modules) assertNotAsync(contract)
    const all = [...BUILT_IN_CONTRACTS, ...modules]
    const genesis = genesisOf(all, options)
    this.#timeMs = genesis.createdMs
    this.#state.timeMs = genesis.createdMs
    this.#networkId = networkIdOf(sha256, genesis)
    this.#founders = genesis.organizations.map(({ id }) => id)
    this.#observer = new Observer(options)
    const runtimeOptions: RuntimeOptions = {
      contracts: all,
      suite: nobleSuite,
      genesis,
      checkContracts: options.checkContracts ?? true,
      onWarning: options.onWarning ?? printWarning,
      onFuel: (fuel) => {
        this.#fuel = fuel
      },
      onFault: ({ error }) => {
        this.#fault = new Error(faultAdvice(error), { cause: error })
        if (error instanceof SandboxFault) this.#fault.stack = error.stack ?? error.message
      },
    }
    this.#runtime = runtimeWith(runtimeOptions, new ObservedDeployments(new Deployments(nobleSuite), this.#observer))
    this.#state.apply(this.#runtime.genesisState())
    for (const contract of contracts) if (typeof contract === 'string') this.deploy(contract)
  }

  /**
   * Uploads a file from `etalon code build`, and has the organizations approve it. It then runs in the sandbox, as it
   * would on a replica. A file with a higher version replaces the previous one.
   * @throws EtalonError `code/invalid`, or a `governance` refusal code
   */
  deploy(file: string): void {
    const declaration = readCodeFile(file)
    if ('problem' in declaration || declaration.kind !== 'contract') {
      const problem = 'problem' in declaration ? declaration.problem : 'it is an algorithm'
      throw new EtalonError('code/invalid', `the text is no built contract: ${problem}`)
    }
    const govern = (organization: string, method: string, args: unknown): Record<string, Json> => {
      const receipt = this.submit(organization, 'governance', method, args)
      if (receipt.status === 'refused') throw this.#errorOf(receipt)
      return receipt.result as Record<string, Json>
    }
    const [proposer = ''] = this.#founders
    const { name: contract, version } = declaration
    const code = toHex(sha256(utf8(file)))
    for (const part of uploadCalls(file, code)) govern(proposer, 'upload', part)
    const changes = [{ kind: 'code', contract, version, code }]
    const { proposal } = govern(proposer, 'propose', { title: contract, changes, expiresMs: this.#timeMs + 1 })
    for (const voter of this.#founders) {
      if (govern(voter, 'vote', { proposal, approve: true }).status !== 'open') break
    }
    // Execute an empty block, because the contract gets its initial state in the first block after its approval.
    this.#fault = undefined
    this.#execute([])
    if (this.#fault !== undefined)
      throw new EtalonError('code/invalid', `its genesis failed: ${(this.#fault as Error).message}`)
  }

  #execute(transactions: readonly Transaction[]): readonly Receipt[] {
    const height = this.#height + 1
    const { receipts, changes } = this.#runtime.execute({ height, timeMs: this.#timeMs }, transactions, this.#state)
    this.#state.apply(changes)
    this.#state.timeMs = this.#timeMs
    this.#height = height
    this.#observer.report()
    return receipts
  }

  /** The time of the next block. Only `advance` changes it. */
  get timeMs(): TimeMs {
    return this.#timeMs
  }

  /** Advances the clock. As in a real network, queries see the new time only after the next call. */
  advance(ms: number): void {
    assert(Number.isSafeInteger(ms) && ms >= 0, `expected a whole number of ms that is not negative, got ${ms}`)
    this.#timeMs += ms
  }

  /**
   * Executes a call. As with `EtalonClient.submit`, a call that the contract refuses returns a receipt with status
   * `refused`.
   * @throws EtalonError if a replica would reject the transaction, for example because of its arguments or the caller's
   *   roles
   */
  submit(caller: TestCaller, contract: string, method: string, args: unknown): TestReceipt {
    const block = { height: this.#height + 1, timeMs: this.#timeMs }
    const transaction = this.#transactionOf(caller, contract, method, args)
    const rejection = this.#runtime.admit(transaction, this.#state, block.height)
    if (rejection !== undefined) throw this.#errorOf(rejection)
    if (this.#runtime.inForce(block.height, this.#state).costOf(transaction) > DEFAULT_PARAMETERS.proposalCostMax)
      throw new EtalonError('transaction/over-cost', `${contract}/${method} costs more than a block`)
    this.#fuel = undefined
    const receipt = this.#execute([transaction])[0] as Receipt
    const fault = this.#faultOf(receipt)
    return {
      ...receipt,
      ...block,
      result: receipt.status === 'done' ? parsed(receipt.result) : null,
      events: receipt.events.map(({ name, data }) => ({ name, data: parsed(data) })),
      ...(fault === undefined ? {} : { fault }),
      ...(this.#fuel === undefined ? {} : { fuel: this.#fuel }),
    }
  }

  /**
   * Runs a query and returns its answer. `T` is the expected result type.
   * @throws EtalonError with the refusal's code. For `runtime/contract-fault`, `cause` holds the reason.
   */
  async query<T = Json>(contract: string, query: string, args: unknown = {}): Promise<T> {
    const answer = await this.#runtime.query(contract, query, transmitted(args), this.#state, this.#height)
    this.#observer.report()
    if (!answer.ok) throw this.#errorOf(answer)
    return transmitted(answer.value) as T
  }

  /** Encodes and decodes a call, so that the limits of a real transaction apply. */
  #transactionOf(caller: TestCaller, contract: string, method: string, args: unknown): Transaction {
    const who = typeof caller === 'string' ? ({ organization: caller, kind: 'admin' } as const) : caller
    const { organization } = who
    if ('kind' in who && !this.#founders.includes(organization)) {
      const remedy = `Call as one of ${this.#founders.join(', ')}, or pass the option \`organizations\`.`
      throw EtalonError.reported('identity/unknown-key', `the test network has no keys of ${organization}`, remedy)
    }
    const authentication: Authentication =
      'client' in who ? { mode: 'vouched', client: who.client } : { mode: 'signed', ...keyOf(organization, who.kind) }
    const body = encodeTransactionBody(this.#networkId, {
      organization,
      authentication,
      contract,
      method,
      args: utf8(argumentsText(args)),
      validUntilMs: this.#timeMs,
      nonce: sha256(utf8(String(this.#height))),
    })
    const signature = new Uint8Array('client' in who ? 0 : 64)
    const transaction = decodeTransaction({ networkId: this.#networkId, sha256 }, encodeTransaction(body, signature))
    if (isRefused(transaction)) throw new EtalonError(transaction.refused, transaction.detail)
    return transaction
  }

  #faultOf({ code }: RefusalInfo): Error | undefined {
    return code === 'runtime/contract-fault' ? this.#fault : undefined
  }

  #errorOf(refusal: RefusalInfo & { readonly remedy?: string }): EtalonError {
    const { code, detail, remedy = this.#runtime.explain(code)?.remedy } = refusal
    const error = EtalonError.reported(code, detail, remedy)
    const cause = this.#faultOf(refusal)
    return cause === undefined ? error : Object.assign(error, { cause })
  }
}

function printWarning(warning: Warning): void {
  console.warn(warningText(warning))
}

const parsed = (bytes: Uint8Array): Json => JSON.parse(fromUtf8(bytes) as string) as Json

/** Round-trips a value through JSON, as a real connection would. */
const transmitted = (value: unknown): unknown => JSON.parse(argumentsText(value))

/** Derives a placeholder public key. The test network does not verify signatures, so any 32 bytes will do. */
const keyOf = (organization: string, holder: string): Pick<Member, 'keyType' | 'publicKey'> => ({
  keyType: 'ed25519',
  publicKey: toHex(sha256(utf8(`${organization} ${holder}`))),
})

function genesisOf(contracts: readonly Contract[], options: TestNetworkOptions): Genesis {
  const { organizations = DEVELOPMENT_ORGANIZATIONS, timeMs = START_MS, versions } = options
  // Other taken names only cause a warning, so that the contracts of a network that was founded with one can be tested.
  const identities = contracts.filter(({ name }) => name === 'identity')
  refuseTakenNames(identities, BUILT_IN_CONTRACTS)
  const newest = newestVersions(contracts).toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const named = Object.entries({ ...Object.fromEntries(newest.map((it) => [it.name, it.version])), ...versions })
  return {
    format: 'etalon-genesis-1',
    network: 'test',
    createdMs: timeMs,
    organizations: organizations.map((organization) => ({
      name: organization.id,
      ...organization,
      members: KINDS.map((kind) => ({ name: kind, kind, ...keyOf(organization.id, kind) })),
    })),
    replicas: organizations.map(({ id: organization }, id) => ({
      id,
      organization,
      consensusKey: keyOf(organization, 'replica').publicKey,
      peerId: organization,
      addresses: [],
    })),
    parameters: DEFAULT_PARAMETERS,
    contracts: Object.fromEntries(named.filter((entry): entry is [string, string] => entry[1] !== null)),
  }
}

class MemoryState implements QueryReader {
  /** Time of the last block. */
  timeMs: TimeMs = 0
  #values: Map<string, Uint8Array>
  /**
   * Set when a query pins the map, so that the next change copies the map instead of modifying what the query reads.
   */
  #isShared = false

  constructor(values: Map<string, Uint8Array> = new Map()) {
    this.#values = values
  }

  tip(): { readonly header: { readonly timeMs: TimeMs } } {
    return { header: { timeMs: this.timeMs } }
  }

  pin(): QueryReader & { release(): void } {
    this.#isShared = true
    return Object.assign(new MemoryState(this.#values), { release: () => undefined })
  }

  apply(changes: readonly StateChange[]): void {
    if (this.#isShared) this.#values = new Map(this.#values)
    this.#isShared = false
    for (const { key, value } of changes) {
      if (value === undefined) this.#values.delete(key)
      else this.#values.set(key, value)
    }
  }

  get(key: string): Uint8Array | undefined {
    return this.#values.get(key)
  }

  list(prefix: string, limit: number, after = ''): ReturnType<QueryReader['list']> {
    const entries = [...this.#values].filter(([key]) => key.startsWith(prefix) && compareUtf8(key, after) > 0)
    const first = entries.toSorted(([a], [b]) => compareUtf8(a, b)).slice(0, Math.max(limit, 0))
    return Promise.resolve(first.map(([key, value]) => ({ key, value })))
  }
}
