import { hexDigitAt } from '../../base/bytes.ts'
import type { Digest, TimeMs } from '../../protocol/types/index.ts'

/** Initial size of the table, in slots of 8 bytes. The table doubles once it is half full. */
const SLOTS_MIN = 1 << 12
/** Number of leading hex digits stored per id. Twelve digits are 48 bits, which fit in a JavaScript number exactly. */
const PREFIX_DIGITS = 12

/**
 * An open-addressing hash set of transaction id prefixes, using 8 bytes per slot.
 *
 * Invariant: the table size is a power of two, and the table is at most half full, so probing always ends.
 */
class PrefixSet {
  #slots = new Float64Array(SLOTS_MIN)
  #size = 0

  /** Returns the id's prefix plus one, because zero marks an empty slot. */
  static of(id: Digest): number {
    let prefix = 0
    for (let i = 0; i < PREFIX_DIGITS; i++) prefix = prefix * 16 + hexDigitAt(id, i)
    return prefix + 1
  }

  has(prefix: number): boolean {
    const slots = this.#slots
    return slots[slotOf(slots, prefix)] === prefix
  }

  add(prefix: number): void {
    if (this.#size * 2 >= this.#slots.length) this.#grow()
    const slot = slotOf(this.#slots, prefix)
    if (this.#slots[slot] === 0) this.#size += 1
    this.#slots[slot] = prefix
  }

  #grow(): void {
    const grown = new Float64Array(this.#slots.length * 2)
    for (let at = 0; at < this.#slots.length; at++) {
      const prefix = this.#slots[at] as number
      if (prefix !== 0) grown[slotOf(grown, prefix)] = prefix
    }
    this.#slots = grown
  }
}

/** Returns the slot that holds a prefix, or the empty one where it belongs. The number of slots is a power of two. */
function slotOf(slots: Float64Array, prefix: number): number {
  const mask = slots.length - 1
  let at = prefix & mask
  while (slots[at] !== 0 && slots[at] !== prefix) at = (at + 1) & mask
  return at
}

/**
 * An in-memory filter of recently written transaction ids, which avoids a ledger lookup for most new transactions.
 * False positives are possible, for example if two ids share their first 48 bits. The caller resolves them with the
 * ledger's index, so all replicas agree.
 *
 * Invariant: an id stays in one of the two generations for at least one window of block time, so there are no false
 * negatives within the window.
 */
export class RecentIds {
  readonly #windowMs: number
  #current = new PrefixSet()
  #previous = new PrefixSet()
  #sinceMs: TimeMs | undefined

  constructor(windowMs: number) {
    this.#windowMs = windowMs
  }

  /**
   * Adds the transaction ids of a written block. `timeMs` is the block's time or later, and never decreases from call
   * to call.
   */
  add(ids: readonly Digest[], timeMs: TimeMs): void {
    this.#sinceMs ??= timeMs
    if (timeMs - this.#sinceMs > this.#windowMs) {
      this.#previous = this.#current
      this.#current = new PrefixSet()
      this.#sinceMs = timeMs
    }
    // Parse all ids before inserting any. The insertion loop then stays short, so the CPU can overlap its cache misses.
    for (const prefix of ids.map(PrefixSet.of)) this.#current.add(prefix)
  }

  perhaps(id: Digest): boolean {
    const prefix = PrefixSet.of(id)
    return this.#current.has(prefix) || this.#previous.has(prefix)
  }
}
