import { hexDigitAt } from './bytes.ts'
import { renewed } from './renewed.ts'

interface Entry<T> {
  readonly digest: string
  value: T
}

/** Seven hex digits are 28 bits, which V8 never allocates on the heap. */
const PREFIX_DIGITS = 7

function prefixOf(digest: string): number {
  let prefix = 0
  for (let i = 0; i < PREFIX_DIGITS; i++) prefix = (prefix << 4) | hexDigitAt(digest, i)
  return prefix
}

/**
 * A map from hex digests, in insertion order, for those that live briefly, such as transaction ids. A `Map` in Node 26
 * interns each string key that it is asked for, which moves it to the old generation and costs several percent of a
 * replica's CPU time.
 *
 * Invariant: an entry's key is its digest's prefix, or the whole digest if another entry had that prefix when it was
 * added. Digests that were made to collide therefore cost no more than in a `Map`.
 */
export class DigestMap<T> {
  #entries = new Map<number | string, Entry<T>>()
  /** Number of entries whose key is their whole digest. */
  #collisions = 0

  get size(): number {
    return this.#entries.size
  }

  get(digest: string): T | undefined {
    return this.#find(digest, this.#entries.get(prefixOf(digest)))?.value
  }

  has(digest: string): boolean {
    return this.#find(digest, this.#entries.get(prefixOf(digest))) !== undefined
  }

  set(digest: string, value: T): void {
    const prefix = prefixOf(digest)
    const holder = this.#entries.get(prefix)
    const entry = this.#find(digest, holder)
    if (entry !== undefined) {
      entry.value = value
      return
    }
    if (holder !== undefined) this.#collisions += 1
    this.#entries.set(holder === undefined ? prefix : digest, { digest, value })
  }

  delete(digest: string): void {
    const prefix = prefixOf(digest)
    if (this.#entries.get(prefix)?.digest === digest) this.#entries.delete(prefix)
    else if (this.#collisions > 0 && this.#entries.delete(digest)) this.#collisions -= 1
  }

  /** Call it after many deletions, for the reason that `renewed` gives. */
  renew(): void {
    this.#entries = renewed(this.#entries)
  }

  *keys(): Generator<string> {
    for (const { digest } of this.#entries.values()) yield digest
  }

  *[Symbol.iterator](): Generator<[string, T]> {
    for (const { digest, value } of this.#entries.values()) yield [digest, value]
  }

  /** @param holder the entry under the digest's prefix */
  #find(digest: string, holder: Entry<T> | undefined): Entry<T> | undefined {
    if (holder?.digest === digest) return holder
    return this.#collisions === 0 ? undefined : this.#entries.get(digest)
  }
}
