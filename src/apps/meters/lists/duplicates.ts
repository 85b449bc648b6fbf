import { randomUUID } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { nativeSuite } from '../../../base/crypto/native.ts'
import type { Row } from '../../tables/index.ts'
import { LIST_ROWS_MAX } from '../readers/lists/list-file.ts'
import { type AnyAction, type AnyRequest, type Refusal, type Skipped, subjectOf } from './action.ts'

/**
 * Finds the rows of a list that name the same instrument and key number, or the same public key. There is no way to
 * tell which of them is right, so all are refused. A row that repeats an earlier one in every column but the row number
 * is harmless.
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

  /** Maps a line to the earlier one that requests the same, although their cells differ. */
  readonly #variants = new Map<number, number>()
  /** The checksum of each line's cells. */
  #checksums = new Uint32Array(1_024)
  /** Whether a subject may have several rows. */
  readonly #isHistory: boolean
  readonly #definesSubject: boolean
  readonly #ignored: readonly number[]

  /** @param ignored the indexes of the columns in which a repeated row may differ */
  constructor({ history, definesSubject }: Pick<AnyAction, 'history' | 'definesSubject'>, ignored: readonly number[]) {
    this.#isHistory = history !== undefined
    this.#definesSubject = definesSubject === true
    this.#ignored = ignored
  }

  add(row: Row, request: AnyRequest): void {
    const { line } = row
    const { args, key, serial } = request
    const { key: number = '' } = args as { readonly key?: number }
    const cells = this.#ignored.length === 0 ? row.cells : row.cells.filter((_, i) => !this.#ignored.includes(i))
    const text = cells.slice(0, cells.findLastIndex((it) => it !== '') + 1).join('\0')
    const checksum = crc32(text)
    const first = this.#contents.of(JSON.stringify([args, key?.compressed, serial]), line)
    if (first !== line) {
      if (this.#checksums[first] === checksum || this.#contents.of(text, line) !== line) this.#found.set(line, 0)
      else if (this.#definesSubject) this.#note(line, first, 1)
      else this.#variants.set(line, first)
      return
    }
    this.#remember(line, checksum)
    if (this.#isHistory) return
    this.#note(line, this.#subjects.of(`${subjectOf(request)}\n${number}`, line), 1)
    if (key !== undefined) this.#note(line, this.#keys.of(`${key.curve}\n${key.compressed}`, line), -1)
  }

  #remember(line: number, checksum: number): void {
    if (line >= this.#checksums.length) {
      const grown = new Uint32Array(2 * line)
      grown.set(this.#checksums)
      this.#checksums = grown
    }
    this.#checksums[line] = checksum
  }

  /**
   * Adds an invalid row of which only the instrument id is known. It still conflicts with other rows for that
   * instrument, because it may be the correct one.
   */
  addUnreadable(line: number, instrument: string): void {
    if (!this.#isHistory) this.#note(line, this.#subjects.of(`${instrument}\n`, line), 1)
  }

  of(line: number): Refusal | Skipped | 'repeated' | undefined {
    const other = this.#found.get(line)
    if (other === undefined) {
      const first = this.#variants.get(line)
      return first === undefined ? undefined : { skipped: `line ${first} asks for the same, although the rows differ` }
    }
    if (other === 0) return 'repeated'
    const what =
      other > 0
        ? `the same ${this.#isHistory ? 'repairer' : 'instrument'} with different values`
        : 'the same public key'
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
