import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { Digest, Height, NetworkParameters, TimeMs } from '../../protocol/types/index.ts'
import { type BlockState, TransactionState } from './block-state.ts'
import { encodeCanonical } from './canonical.ts'
import type {
  Caller,
  Contract,
  Json,
  Method,
  MutableStateView,
  Producer,
  Query,
  StateView,
  Task,
  TaskContext,
} from './contract.ts'
import { ContractMistake } from './mistakes.ts'
import { MUST_NOT_BE_ASYNC } from './promises.ts'
import { type Entry, isCodeOf } from './registry.ts'
import { type InForce, type Settings, settingsOf } from './settings.ts'
import { copyOfSuite, inputText, type PreparedCall, parseFor, runTask } from './task.ts'

/**
 * Maximum number of events that one transaction may emit.
 * @limit events. Beyond the limit: `runtime/contract-fault`
 */
export const EVENTS_MAX = 64
/**
 * Maximum length of a result or event, as canonical JSON.
 * @limit characters. Beyond the limit: `runtime/contract-fault`
 */
export const OUTPUT_LENGTH_MAX = 65_536
/**
 * Maximum length of a refusal's message.
 * @limit characters. Beyond the limit: The rest is truncated.
 */
export const DETAIL_LENGTH_MAX = 512

/**
 * Thrown by `refuse` and turned into a receipt. It does not extend `Error`, because refusals are frequent and capturing
 * a stack trace costs microseconds.
 */
export class Refusal {
  readonly code: string
  readonly detail: string

  constructor(code: string, detail: string) {
    this.code = code
    this.detail = cut(detail)
  }
}

/** Truncates a refusal's detail without leaving a lone surrogate. */
function cut(detail: string): string {
  if (detail === undefined) throw new TypeError('ctx.refuse needs a detail for people as its second argument')
  return (detail.length > DETAIL_LENGTH_MAX ? detail.slice(0, DETAIL_LENGTH_MAX) : detail).toWellFormed()
}

/** Common context of all transactions of a block. */
export interface BlockContext {
  readonly height: Height
  readonly timeMs: TimeMs
  readonly suite: CryptoSuite
  readonly parameters: NetworkParameters
  readonly state: BlockState
  readonly settings: Settings
  readonly network: Digest
  readonly parameterProblem: (contract: string, values: Json) => string | undefined
  /** Returns whether a built-in or operator-installed contract with this name is in effect. False for deployed code. */
  readonly isInstalled: (contract: string) => boolean
  readonly onFuel: ((fuel: number) => void) | undefined
  /** Warns a method's author about a likely mistake. This never affects results. */
  readonly warn: (entry: Entry<Method>, problem: string) => void
}

/** Name and canonical JSON of an event. */
export interface EmittedEvent {
  readonly name: string
  readonly data: string
}

const TOO_LATE = `the method used its context after it had returned, which has no effect. ${MUST_NOT_BE_ASYNC}`

const NO_EVENTS: readonly EmittedEvent[] = Object.freeze([])

/**
 * A single method call. It serves as the handler's context and collects the outcome. Every object that it exposes is
 * either frozen or private to this call, so a handler cannot affect other calls by mutating one.
 */
export class Call implements TaskContext {
  readonly #block: BlockContext
  readonly #entry: Entry<Method>
  readonly #prepared: PreparedCall
  #changes: TransactionState | undefined
  #state: Namespace | undefined
  #events: EmittedEvent[] | undefined
  #crypto: CryptoSuite | undefined
  #parameters: NetworkParameters | undefined
  readonly transaction: Digest
  readonly caller: Caller
  /** The first refusal, recorded so that a handler cannot undo it by catching it. */
  refused: Refusal | undefined
  /** Set when the handler has returned. */
  hasEnded = false

  constructor(block: BlockContext, prepared: PreparedCall, transaction: Digest, caller: Caller) {
    this.#block = block
    this.#entry = prepared.entry
    this.#prepared = prepared
    this.transaction = transaction
    this.caller = { ...caller, roles: [...caller.roles] }
  }

  get state(): MutableStateView {
    this.#state ??= this.#namespace(this.#entry.contract.name)
    return this.#state
  }

  #namespace(contract: string, readOnly = false): Namespace {
    return new Namespace(contract, this.#overlay(), readOnly, this, this.#prepared)
  }

  /** The version of the contract being called. */
  get version(): string {
    return this.#entry.contract.version
  }

  isInstalled(contract: string): boolean {
    return this.#block.isInstalled(contract)
  }

  /** Reports the fuel that this call has used in the sandbox. */
  noteFuel(fuel: number): void {
    this.#block.onFuel?.(fuel)
  }

  warn(problem: string): void {
    this.#block.warn(this.#entry, problem)
  }

  /**
   * Returns the buffer for this call's changes. It is created on first use, because many transactions do not access the
   * state.
   */
  #overlay(): TransactionState {
    this.#changes ??= new TransactionState(this.#block.state)
    return this.#changes
  }

  get height(): Height {
    return this.#block.height
  }

  get timeMs(): TimeMs {
    return this.#block.timeMs
  }

  get crypto(): CryptoSuite {
    this.#crypto ??= copyOfSuite(this.#block.suite)
    return this.#crypto
  }

  get parameters(): NetworkParameters {
    this.#parameters ??= { ...this.#block.parameters }
    return this.#parameters
  }

  get network(): Digest {
    return this.#block.network
  }

  settings<T extends Json = Json>(): T {
    return settingsOf<T>(this.#entry.contract, this.#inForce())
  }

  producer(): Producer {
    return this.#inForce().producer
  }

  #inForce(): InForce {
    return this.#block.settings.inForce(this.#entry, (key) => this.#block.state.text(key))
  }

  other(contract: string): StateView {
    assertReads(this.#entry.contract, contract)
    return this.#namespace(contract, true)
  }

  writable(contract: string): MutableStateView {
    const { name, writes } = this.#entry.contract
    if (writes?.includes(contract) !== true) throw new ContractMistake(`${name} must list ${contract} in writes`)
    return this.#namespace(contract)
  }

  parameterProblem(contract: string, values: Json): string | undefined {
    return this.#block.parameterProblem(contract, values)
  }

  run<I, O>(task: Task<never, I, O>, value: I): O {
    const input = inputText(value)
    const { args, entry, ranAhead } = this.#prepared
    const isKnown = ranAhead !== undefined && entry.definition.ahead?.task === task && ranAhead.input === input
    return JSON.parse(isKnown ? ranAhead.output : runTask(task, args, input, this.crypto)) as O
  }

  emit(name: string, data: Json): void {
    if (this.hasEnded) this.warn(TOO_LATE)
    if (!this.#entry.definition.events.includes(name)) assertUnlisted(this.#entry, 'method', 'event', name)
    this.#events ??= []
    if (this.#events.length >= EVENTS_MAX)
      throw new ContractMistake(`a transaction may emit at most ${EVENTS_MAX} events`)
    this.#events.push({ name, data: encodeOutput(data) })
  }

  refuse(code: string, detail: string): never {
    if (this.hasEnded) this.warn(TOO_LATE)
    if (!this.#entry.refusals.has(code)) assertUnlisted(this.#entry, 'method', 'refusal', code)
    this.refused ??= new Refusal(code, detail)
    throw this.refused
  }

  get events(): readonly EmittedEvent[] {
    return this.#events ?? NO_EVENTS
  }

  get changes(): ReadonlyMap<string, string | undefined> | undefined {
    return this.#changes?.changes
  }
}

export function encodeOutput(value: Json): string {
  const text = encodeCanonical(value)
  if (text.length > OUTPUT_LENGTH_MAX)
    throw new ContractMistake(`a result or event is longer than ${OUTPUT_LENGTH_MAX} characters`)
  return text
}

/**
 * Checks a refusal or event that a method or query uses without having declared it.
 * @throws RangeError unless the definition allows undeclared codes and this one has the form `<contract>/…`
 */
export function assertUnlisted(
  { contract, definition }: Entry<Method | Query>,
  user: 'method' | 'query',
  kind: 'event' | 'refusal',
  code: string,
): void {
  if (definition.unlisted !== true) throw new ContractMistake(`the ${user} does not list the ${kind} ${code}`)
  if (isCodeOf(contract.name, code)) return
  throw new ContractMistake(`the ${kind} ${code} must have the form ${contract.name}/…, in lower case and with hyphens`)
}

export function assertReads(contract: Contract, other: string): void {
  if (!contract.reads.includes(other)) throw new ContractMistake(`${contract.name} must list ${other} in reads`)
}

class Namespace implements MutableStateView {
  readonly #prefix: string
  readonly #state: TransactionState
  readonly #readOnly: boolean
  readonly #call: Call
  readonly #prepared: PreparedCall

  constructor(contract: string, state: TransactionState, readOnly: boolean, call: Call, prepared: PreparedCall) {
    this.#prepared = prepared
    this.#prefix = `${contract}/`
    this.#state = state
    this.#readOnly = readOnly
    this.#call = call
  }

  /** Lets `Table` report a likely mistake. */
  warn(problem: string): void {
    this.#call.warn(problem)
  }

  get<T extends Json = Json>(key: string): T | undefined {
    return parseFor<T>(this.#prepared, this.#state.text(this.#prefix + key))
  }

  set(key: string, value: Json): void {
    this.#beforeChange()
    this.#state.set(this.#prefix + key, value)
  }

  delete(key: string): void {
    this.#beforeChange()
    this.#state.delete(this.#prefix + key)
  }

  #beforeChange(): void {
    if (this.#readOnly) throw new ContractMistake('the state of another contract is read-only')
    if (this.#call.hasEnded) this.warn(TOO_LATE)
  }
}
