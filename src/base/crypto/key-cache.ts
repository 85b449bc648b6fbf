interface Kept<K> {
  readonly name: string
  readonly key: K
  /** Whether the key has been used since the clock hand last passed it. */
  isUsed: boolean
}

/**
 * Caches imported keys, because importing a key costs more than verifying a signature.
 *
 * Once full, the cache only admits a key that also missed recently, and only evicts an unused one (the clock
 * algorithm). If every miss caused an eviction, a large fleet sending round-robin would evict each key just before its
 * next use, and the evicted keys would hold memory until the next full garbage collection.
 */
export class KeyCache<K> {
  readonly #byName = new Map<string, Kept<K>>()
  readonly #ring: Kept<K>[] = []
  /**
   * Fingerprints of the keys that recently missed the cache. A collision is harmless: at worst, a key is admitted
   * earlier or later than it should be.
   */
  readonly #missed: Int32Array
  #misses = 0
  #hand = 0

  constructor(size: number) {
    this.#missed = new Int32Array(size)
  }

  /** @param load returns `undefined` for an invalid key, which is not kept */
  get(name: string, load: () => K | undefined): K | undefined {
    const known = this.#byName.get(name)
    if (known !== undefined) {
      known.isUsed = true
      return known.key
    }
    const key = load()
    const place = key === undefined ? undefined : this.#placeFor(name)
    if (key === undefined || place === undefined) return key
    const kept = { name, key, isUsed: true }
    this.#ring[place] = kept
    this.#byName.set(name, kept)
    return key
  }

  /**
   * Returns the ring slot for a new key, evicting an old one if needed. Returns `undefined` if the key is not admitted.
   */
  #placeFor(name: string): number | undefined {
    const size = this.#missed.length
    if (this.#ring.length < size) return this.#ring.length
    // The seed changes over time, so that two colliding keys do not keep overwriting each other's fingerprint.
    const fingerprint = fingerprintOf(name, Math.floor(this.#misses++ / size))
    const slot = (fingerprint >>> 0) % size
    const isBack = this.#missed[slot] === fingerprint
    this.#missed[slot] = fingerprint
    if (!isBack) return undefined
    this.#hand = (this.#hand + 1) % size
    const old = this.#ring[this.#hand] as Kept<K>
    const { isUsed } = old
    old.isUsed = false
    if (isUsed) return undefined
    this.#byName.delete(old.name)
    return this.#hand
  }
}

/** Computes FNV-1a over the last eight characters of a cache entry's name, which are bytes of the key. */
function fingerprintOf(name: string, seed: number): number {
  let hash = 0x811c9dc5 ^ Math.imul(seed, 0x9e3779b1)
  for (let i = Math.max(0, name.length - 8); i < name.length; i++)
    hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193)
  return hash
}
