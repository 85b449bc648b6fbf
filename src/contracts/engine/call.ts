import type { CryptoSuite } from '../../base/crypto/suite.js'
import type { Digest, Height, NetworkParameters, TimeMs } from '../../protocol/types/index.js'
import { type BlockState, parseValue, TransactionState } from './block-state.js'
import { encodeCanonical } from './canonical.js'
import type {
  Caller,
  Contract,
  Json,
  Method,
  MutableStateView,
  Producer,
  StateView,
  Task,
  TaskContext,
} from './contract.js'
import type { Entry } from './registry.js'
import { type InForce, type Settings, settingsOf } from './settings.js'
import { inputText, type PreparedCall, runTask } from './task.js'

/**
 * Events of one transaction.
 * @limit events: `runtime/contract-fault`
 */
export const EVENTS_MAX = 64
/**
 * Result or event, as canonical JSON.
 * @limit characters: `runtime/contract-fault`
 */
export const OUTPUT_LENGTH_MAX = 65_536
/**
 * Text of a refusal.
 * @limit characters: The rest is cut off.
 */
export const DETAIL_LENGTH_MAX = 512

/**
 * Thrown by `refuse`, and becomes a receipt. It is no Error, because refusals are frequent and a stack trace costs
 * microseconds.
 */
export class Refusal {
  readonly code: string
  readonly detail: string

  constructor(code: string, detail: string) {
    this.code = code
    this.detail = cut(detail)
  }
}

/** Truncates a text without leaving a lone surrogate. */
function cut(detail: string): string {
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
}

/** Name and canonical JSON of an event. */
export interface EmittedEvent {
  readonly name: string
  readonly data: string
}

const NO_EVENTS: readonly EmittedEvent[] = []

/** One call of a method: the context of the handler, and the outcome. */
export class Call implements TaskContext {
  readonly #block: BlockContext
  readonly #entry: Entry<Method>
  readonly #prepared: PreparedCall
  #changes: TransactionState | undefined
  #state: Namespace | undefined
  #events: EmittedEvent[] | undefined
  readonly transaction: Digest
  readonly caller: Caller
  /** First refusal. A handler that catches it cannot undo it. */
  refused: Refusal | undefined

  constructor(block: BlockContext, prepared: PreparedCall, transaction: Digest, caller: Caller) {
    this.#block = block
    this.#entry = prepared.entry
    this.#prepared = prepared
    this.transaction = transaction
    this.caller = caller
  }

  get state(): MutableStateView {
    this.#state ??= new Namespace(this.#entry.contract.name, this.#overlay())
    return this.#state
  }

  /** Created on first use, because many transactions do not access the state. */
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
    return this.#block.suite
  }

  get parameters(): NetworkParameters {
    return this.#block.parameters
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
    return new Namespace(contract, this.#overlay(), true)
  }

  writable(contract: string): MutableStateView {
    const { name, writes } = this.#entry.contract
    if (writes?.includes(contract) !== true) throw new RangeError(`${name} must list ${contract} in writes`)
    return new Namespace(contract, this.#overlay())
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
    if (!this.#entry.definition.events.includes(name))
      throw new RangeError(`the method does not list the event ${name}`)
    this.#events ??= []
    if (this.#events.length >= EVENTS_MAX) throw new RangeError(`a transaction may emit at most ${EVENTS_MAX} events`)
    this.#events.push({ name, data: encodeOutput(data) })
  }

  refuse(code: string, detail: string): never {
    if (!this.#entry.refusals.has(code)) throw new RangeError(`the method does not list the refusal ${code}`)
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
    throw new RangeError(`a result or event is longer than ${OUTPUT_LENGTH_MAX} characters`)
  return text
}

export function assertReads(contract: Contract, other: string): void {
  if (!contract.reads.includes(other)) throw new RangeError(`${contract.name} must list ${other} in reads`)
}

class Namespace implements MutableStateView {
  readonly #prefix: string
  readonly #state: TransactionState
  readonly #readOnly: boolean

  constructor(contract: string, state: TransactionState, readOnly = false) {
    this.#prefix = `${contract}/`
    this.#state = state
    this.#readOnly = readOnly
  }

  get<T extends Json = Json>(key: string): T | undefined {
    return parseValue<T>(this.#state.text(this.#prefix + key))
  }

  set(key: string, value: Json): void {
    if (this.#readOnly) throw new RangeError('the state of another contract is read-only')
    this.#state.set(this.#prefix + key, value)
  }

  delete(key: string): void {
    if (this.#readOnly) throw new RangeError('the state of another contract is read-only')
    this.#state.delete(this.#prefix + key)
  }
}
