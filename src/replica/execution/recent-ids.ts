import { hexDigitAt } from '../../base/bytes.js'
import type { Digest, TimeMs } from '../../protocol/types/index.js'

/** Initial size of the table, in slots of 8 bytes. It doubles when it fills. */
const SLOTS_MIN = 1 << 12
/** Hexadecimal digits of an id in one slot. 48 bits fit a number exactly. */
const PREFIX_DIGITS = 12

/** A set of id prefixes with open addressing: 8 bytes per slot, at most half full. */
class PrefixSet {
  #slots = new Float64Array(SLOTS_MIN)
  #size = 0

  /** Adds one to each prefix, because zero marks an empty slot. */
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
 * Filter for written transactions. A negative answer is certain and saves a lookup in the ledger. A positive one may
 * be wrong, if two ids share 48 bits. Then the index of the ledger decides, so all replicas agree.
 */
export class RecentIds {
  readonly #windowMs: number
  #current = new PrefixSet()
  #previous = new PrefixSet()
  #sinceMs: TimeMs | undefined

  constructor(windowMs: number) {
    this.#windowMs = windowMs
  }

  /** Adds the ids of a written block. The times of such blocks never decrease. */
  add(ids: readonly Digest[], timeMs: TimeMs): void {
    this.#sinceMs ??= timeMs
    if (timeMs - this.#sinceMs > this.#windowMs) {
      this.#previous = this.#current
      this.#current = new PrefixSet()
      this.#sinceMs = timeMs
    }
    // With the parsing out of this loop, the processor can wait for several cache misses at once.
    for (const prefix of ids.map(PrefixSet.of)) this.#current.add(prefix)
  }

  perhaps(id: Digest): boolean {
    const prefix = PrefixSet.of(id)
    return this.#current.has(prefix) || this.#previous.has(prefix)
  }
}
