import { randomUUID } from 'node:crypto'
import { nativeSuite } from '../../../base/crypto/native.js'
import { LIST_ROWS_MAX } from '../../readers/lists/list-file.js'
import type { Refusal, Request } from './action.js'

/**
 * Finds rows of a list that name the same instrument or the same public key. Nobody can tell which of them is right, so
 * all are refused. A row that only repeats an earlier one is harmless.
 */
export class Duplicates {
  readonly #subjects = new FirstLines()
  readonly #keys = new FirstLines()
  readonly #contents = new FirstLines()
  /** By line: the other line of a contradiction, negative if it is about the key, and 0 for a repetition. */
  readonly #found = new Map<number, number>()

  add(line: number, { args, key }: Request): void {
    const { instrument, key: number = '' } = args as { readonly instrument: string; readonly key?: number }
    if (this.#contents.of(JSON.stringify([args, key?.compressed]), line) !== line) {
      this.#found.set(line, 0)
      return
    }
    this.#note(line, this.#subjects.of(`${instrument}\n${number}`, line), 1)
    if (key !== undefined) this.#note(line, this.#keys.of(`${key.curve}\n${key.compressed}`, line), -1)
  }

  /** Adds a row of which only the id is known. It may be the right one of two. */
  addUnreadable(line: number, instrument: string): void {
    this.#note(line, this.#subjects.of(`${instrument}\n`, line), 1)
  }

  of(line: number): Refusal | 'repeated' | undefined {
    const other = this.#found.get(line)
    if (other === undefined) return undefined
    if (other === 0) return 'repeated'
    const what = other > 0 ? 'the same instrument with other values' : 'the same public key'
    return { code: 'list/duplicate', reason: `line ${Math.abs(other)} has ${what}` }
  }

  #note(line: number, first: number, sign: 1 | -1): void {
    if (first === line) return
    if (!this.#found.has(line)) this.#found.set(line, sign * first)
    if (!this.#found.has(first)) this.#found.set(first, sign * line)
  }
}

/** At most half of them are used. */
const SLOTS = 2 * LIST_ROWS_MAX

/**
 * The line on which each text first occurs. A slot has the line and 64 bits of the hash, and 21 more bits choose the
 * slot. That takes 24 MiB at most, a fraction of what a `Map` takes.
 */
class FirstLines {
  readonly #slots = new Uint32Array(3 * SLOTS)
  /** Keeps the author of a list from choosing texts that collide. */
  readonly #salt = randomUUID()

  /** @param line from 1; it is remembered if the text is new */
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
