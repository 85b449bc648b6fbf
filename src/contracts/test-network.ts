import { fromUtf8, toHex, utf8 } from '../base/bytes.ts'
import { nobleSuite } from '../base/crypto/noble.ts'
import { EtalonError } from '../base/errors.ts'
import { DEFAULT_PARAMETERS } from '../protocol/codec/genesis.ts'
import { argumentsText } from '../protocol/codec/nesting.ts'
import type { Height, Receipt, TimeMs, Transaction } from '../protocol/types/index.ts'
import { BUILT_IN_CONTRACTS, runtimeWith } from './built-in.ts'
import { readCodeFile } from './code/code-file.ts'
import { Deployments } from './code/deployments.ts'
import { uploadCalls } from './code/store.ts'
import { MemoryState } from './debug/memory-state.ts'
import { ObservedDeployments } from './debug/observed-deployments.ts'
import { type DebugOptions, Observer } from './debug/observer.ts'
import type { TestArguments, TestMethod } from './debug/test-calls.ts'
import { advanced, genesisOf, type TestCaller, type TestGenesisOptions, TestMembers } from './debug/test-genesis.ts'
import type { RefusalInfo } from './engine/callers.ts'
import { faultAdvice } from './engine/canonical.ts'
import type { Contract, Json } from './engine/contract.ts'
import type { Runtime, RuntimeOptions, Warning } from './engine/interface.ts'
import { assertNotAsync } from './engine/promises.ts'
import { SandboxFault } from './sandbox/faults.ts'
import { warningText } from './taken-names.ts'

/** Options for {@link TestNetwork}. */
export interface TestNetworkOptions extends TestGenesisOptions, DebugOptions {
  /**
   * Runs each call to a trusted module several times, and fails it with `runtime/contract-fault` if its outcome depends
   * on a clock, random numbers or state outside the ledger. Built-in and deployed contracts are not checked. Default:
   * `true`.
   */
  readonly checkContracts?: boolean
  /** Called for likely mistakes in a contract. By default, they are logged to the console. */
  readonly onWarning?: (warning: Warning) => void
}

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

const { sha256 } = nobleSuite

/**
 * An in-memory network for testing contracts, which uses the same runtime as a replica. Each call gets its own block,
 * and the same calls always produce the same receipts. There are no signatures and no consensus.
 * @example
 * const network = new TestNetwork([weights])
 * const { status, result, events } = network.submit('maker', 'weights', 'register', { id: 'kg-7' })
 * const weight = await network.query('weights', 'weight', { id: 'kg-7' })
 */
export class TestNetwork<const C extends readonly (Contract | string)[] = readonly (Contract | string)[]> {
  readonly #runtime: Runtime
  readonly #observer: Observer
  readonly #members: TestMembers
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
  constructor(contracts: C, options: TestNetworkOptions = {}) {
    const modules = contracts.filter((contract) => typeof contract !== 'string')
    for (const contract of modules) assertNotAsync(contract)
    const all = [...BUILT_IN_CONTRACTS, ...modules]
    const genesis = genesisOf(all, options)
    this.#timeMs = genesis.createdMs
    this.#state.timeMs = genesis.createdMs
    this.#members = new TestMembers(genesis)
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
      const receipt = this.#submit(organization, 'governance', method, args)
      if (receipt.status === 'refused') throw this.#errorOf(receipt)
      return receipt.result as Record<string, Json>
    }
    const [proposer = ''] = this.#members.founders
    const { name: contract, version } = declaration
    const code = toHex(sha256(utf8(file)))
    for (const part of uploadCalls(file, code)) govern(proposer, 'upload', part)
    const changes = [{ kind: 'code', contract, version, code }]
    const { proposal } = govern(proposer, 'propose', { title: contract, changes, expiresMs: this.#timeMs + 1 })
    for (const voter of this.#members.founders) {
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
    this.#timeMs = advanced(this.#timeMs, ms)
  }

  /**
   * Executes a call. As with `EtalonClient.submit`, a call that the contract refuses returns a receipt with status
   * `refused`. The compiler checks the method and the arguments of built-in contracts, and of those from
   * `defineContract`. To test invalid arguments, pass them `as unknown`.
   * @throws EtalonError if a replica would reject the transaction, for example because of its arguments or the caller's
   *   roles
   */
  submit<N extends string, M extends string, const A>(
    caller: TestCaller,
    contract: N,
    method: TestMethod<C[number], N, M>,
    args: TestArguments<C[number], N, M, A>,
  ): TestReceipt {
    return this.#submit(caller, contract, method, args)
  }

  #submit(caller: TestCaller, contract: string, method: string, args: unknown): TestReceipt {
    const block = { height: this.#height + 1, timeMs: this.#timeMs }
    const call = { contract, method, args: utf8(argumentsText(args)), validUntilMs: this.#timeMs }
    const transaction = this.#members.transactionOf(caller, call, String(this.#height))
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
