import { randomUUID } from 'node:crypto'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { LIST_ROWS_MAX } from '../readers/lists/list-file.ts'
import { type AnyRequest, type Refusal, subjectOf } from './action.ts'

/**
 * Finds the rows of a list that name the same instrument and key number, or the same public key. There is no way to
 * tell which of them is right, so all are refused. An exact repeat of an earlier row is harmless.
 */
export class Duplicates {
  readonly #subjects = new FirstLines()
  readonly #keys = new FirstLines()
  readonly #contents = new FirstLines()
  /**
   * Maps a line to the line that it conflicts with. The value is negated if the conflict is over the public key, and is
   * 0 for an exact repeat.
   */
  readonly #found = new Map<number, number>()

  readonly #isHistory: boolean

  /** @param isHistory whether a subject may have several rows, so that only exact repeats are found */
  constructor(isHistory = false) {
    this.#isHistory = isHistory
  }

  add(line: number, request: AnyRequest): void {
    const { args, key } = request
    const { key: number = '' } = args as { readonly key?: number }
    if (this.#contents.of(JSON.stringify([args, key?.compressed]), line) !== line) {
      this.#found.set(line, 0)
      return
    }
    if (this.#isHistory) return
    this.#note(line, this.#subjects.of(`${subjectOf(request)}\n${number}`, line), 1)
    if (key !== undefined) this.#note(line, this.#keys.of(`${key.curve}\n${key.compressed}`, line), -1)
  }

  /**
   * Adds an invalid row of which only the instrument id is known. It still conflicts with other rows for that
   * instrument, because it may be the correct one.
   */
  addUnreadable(line: number, instrument: string): void {
    if (!this.#isHistory) this.#note(line, this.#subjects.of(`${instrument}\n`, line), 1)
  }

  of(line: number): Refusal | 'repeated' | undefined {
    const other = this.#found.get(line)
    if (other === undefined) return undefined
    if (other === 0) return 'repeated'
    const what = other > 0 ? 'the same instrument with different values' : 'the same public key'
    return { code: 'list/duplicate', reason: `line ${Math.abs(other)} has ${what}` }
  }

  #note(line: number, first: number, sign: 1 | -1): void {
    if (first === line) return
    if (!this.#found.has(line)) this.#found.set(line, sign * first)
    if (!this.#found.has(first)) this.#found.set(first, sign * line)
  }
}

/** Size of the hash table, which stays at most half full. */
const SLOTS = 2 * LIST_ROWS_MAX

/**
 * A compact hash table that maps each string to the line on which it first occurs. A slot holds the line and 64 bits of
 * the hash, and 21 more bits choose the slot. This takes at most 24 MiB, a fraction of what a `Map` would.
 */
class FirstLines {
  readonly #slots = new Uint32Array(3 * SLOTS)
  /** A random salt for the hash, which prevents a list's author from crafting strings whose hashes collide. */
  readonly #salt = randomUUID()

  /** Returns the line on which `text` first occurred. @param line starts at 1, and is stored if the text is new */
  of(text: string, line: number): number {
    const { buffer, byteOffset } = nativeSuite.sha256(Buffer.from(this.#salt + text))
    const hash = new DataView(buffer, byteOffset)
    const [high, low] = [hash.getUint32(0), hash.getUint32(4)]
    const slots = this.#slots
    for (let slot = hash.getUint32(8); ; slot += 1) {
      const at = 3 * (slot % SLOTS)
      if (slots[at] === 0) slots.set([line, high, low], at)
      if (slots[at + 1] === high && slots[at + 2] === low) return slots[at] ?? line
    }
  }
}
