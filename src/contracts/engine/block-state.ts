import { compareUtf8, fromUtf8, utf8Length } from '../../base/bytes.ts'
import { slabUtf8 } from '../../base/slab.ts'
import type { StateChange, StateReader } from '../../protocol/ports.ts'
import { encodeCanonical } from './canonical.ts'
import type { Json, StateView } from './contract.ts'
import { ContractMistake } from './mistakes.ts'

/**
 * Maximum size of a state key in UTF-8, including the contract name.
 * @limit bytes. Beyond the limit: `runtime/contract-fault`
 */
export const STATE_KEY_BYTES_MAX = 512
/**
 * Maximum length of a state value, as canonical JSON.
 * @limit characters. Beyond the limit: `runtime/contract-fault`
 */
export const STATE_VALUE_LENGTH_MAX = 65_536
/**
 * Maximum number of state keys that one transaction may change.
 * @limit keys. Beyond the limit: `runtime/contract-fault`
 */
export const STATE_CHANGES_MAX = 256

/**
 * Thrown when the state cannot be read, for example because of a failing disk. The failure is local to one replica, so
 * it must not end up in a receipt, which all replicas agree on. It propagates out of `execute` and must stop the node.
 * @example
 * if (error instanceof StateUnreadable) process.exit(1)
 */
export class StateUnreadable extends Error {
  override readonly name = 'StateUnreadable'
}

/** Canonical JSON of a value, or `undefined` if the key is absent. */
type Text = string | undefined

const sizeOf = (key: string, text: Text): number => (text === undefined ? 0 : utf8Length(key) + utf8Length(text))

/** The state while a block executes: the block's changes layered over the ledger. Values are kept as canonical JSON. */
export class BlockState {
  readonly #reader: StateReader
  readonly #read = new Map<string, Text>()
  readonly #changed = new Map<string, Text>()
  /** Set when a read fails, so that a handler cannot hide the failure by catching the error. */
  failure: StateUnreadable | undefined

  constructor(reader: StateReader) {
    this.#reader = reader
  }

  text(key: string): Text {
    const changed = this.#changed.get(key)
    if (changed !== undefined || this.#changed.has(key)) return changed
    return this.#fromLedger(key)
  }

  /**
   * Returns how many bytes the changes would add to the state, which is negative if they shrink it. Never reads from
   * the ledger.
   * @param onUnread called for each key whose old value is not cached. Such a key is counted as new
   */
  growthBy(changes: ReadonlyMap<string, Text>, onUnread: (key: string) => void): number {
    let growth = 0
    for (const [key, text] of changes) {
      const known = this.#changed.has(key) ? this.#changed : this.#read
      if (!known.has(key)) onUnread(key)
      growth += sizeOf(key, text) - sizeOf(key, known.get(key))
    }
    return growth
  }

  /** Returns the size in bytes of a key and its value before this block, or 0 if the key was not set. */
  sizeBefore(key: string): number {
    return sizeOf(key, this.#fromLedger(key))
  }

  /** Applies the changes of a successful transaction. */
  commit(changes: ReadonlyMap<string, Text>): void {
    for (const [key, text] of changes) this.#changed.set(key, text)
  }

  /**
   * Returns the last change to each key, sorted by the keys' UTF-8 bytes. Deletions of keys that the ledger does not
   * have are omitted.
   */
  changes(): StateChange[] {
    const changes: StateChange[] = []
    for (const [key, text] of this.#changed) {
      if (text !== undefined) changes.push({ key, value: slabUtf8(text) })
      else if (this.#fromLedger(key) !== undefined) changes.push({ key, value: undefined })
    }
    return changes.sort((a, b) => compareUtf8(a.key, b.key))
  }

  #fromLedger(key: string): Text {
    const known = this.#read.get(key)
    if (known !== undefined || this.#read.has(key)) return known
    const text = this.#readText(key)
    this.#read.set(key, text)
    return text
  }

  #readText(key: string): Text {
    try {
      return readText(this.#reader, key)
    } catch (error) {
      this.failure = error instanceof StateUnreadable ? error : new StateUnreadable(`key ${key}`, { cause: error })
      throw this.failure
    }
  }
}

export function readText(reader: StateReader, key: string): Text {
  const value = reader.getTextOrBytes === undefined ? reader.get(key) : reader.getTextOrBytes(key)
  return typeof value === 'object' ? textOf(key, value) : value
}

/** @throws StateUnreadable if the value is not UTF-8 */
export function textOf(key: string, value: Uint8Array): string {
  const text = fromUtf8(value)
  if (text === undefined) throw new StateUnreadable(`the value of ${key} is not UTF-8`)
  return text
}

/** @throws StateUnreadable if the text is not JSON */
export function parseValue<T extends Json>(text: Text): T | undefined {
  if (text === undefined) return undefined
  try {
    return JSON.parse(text) as T
  } catch (error) {
    throw new StateUnreadable('a value is not JSON', { cause: error })
  }
}

/** Buffers one transaction's changes, which are discarded if it is refused. */
export class TransactionState {
  readonly #block: BlockState
  #changes: Map<string, Text> | undefined

  constructor(block: BlockState) {
    this.#block = block
  }

  text(key: string): Text {
    if (this.#changes?.has(key) === true) return this.#changes.get(key)
    return this.#block.text(key)
  }

  set(key: string, value: Json): void {
    const text = encodeCanonical(value)
    if (text.length > STATE_VALUE_LENGTH_MAX)
      throw new ContractMistake(`the value of ${key} is longer than ${STATE_VALUE_LENGTH_MAX} characters`)
    this.#change(key, text)
  }

  delete(key: string): void {
    this.#change(key, undefined)
  }

  /** The buffered changes by key, or `undefined` if there are none. */
  get changes(): ReadonlyMap<string, Text> | undefined {
    return this.#changes
  }

  #change(key: string, text: Text): void {
    assertKey(key)
    this.#changes ??= new Map()
    this.#changes.set(key, text)
    if (this.#changes.size > STATE_CHANGES_MAX)
      throw new ContractMistake(`a transaction may change at most ${STATE_CHANGES_MAX} keys`)
  }
}

function assertKey(key: string): void {
  if (!key.isWellFormed()) throw new ContractMistake('a key contains a lone surrogate')
  // UTF-8 needs at most three bytes per UTF-16 code unit, so short keys do not have to be measured.
  if (key.length * 3 > STATE_KEY_BYTES_MAX && utf8Length(key) > STATE_KEY_BYTES_MAX) {
    throw new ContractMistake(`a key is longer than ${STATE_KEY_BYTES_MAX} bytes`)
  }
}

/** Returns a read-only view of one contract's state. */
export function viewOf(reader: StateReader, contract: string): StateView {
  return {
    get: <T extends Json>(key: string) => parseValue<T>(readText(reader, `${contract}/${key}`)),
  }
}
