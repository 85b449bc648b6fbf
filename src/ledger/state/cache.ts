/**
 * A size-bounded cache that approximates LRU with two generations, and so needs no usage list. Accessed entries move to
 * the young generation. When that reaches half of the size limit, it becomes the old generation, and the previous old
 * one is evicted.
 *
 * Invariant: a key is in at most one generation, and `#youngBytes` is the total weight of the young one.
 */
export class Cache<T extends object | string | null> {
  readonly #generationBytesMax: number
  readonly #weigh: (value: T, key: string) => number
  #young = new Map<string, T>()
  #old = new Map<string, T>()
  #youngBytes = 0

  /** @param weigh returns the approximate memory of an entry, in bytes */
  constructor(bytesMax: number, weigh: (value: T, key: string) => number) {
    this.#generationBytesMax = bytesMax / 2
    this.#weigh = weigh
  }

  get(key: string): T | undefined {
    const young = this.#young.get(key)
    if (young !== undefined) return young
    const old = this.#old.get(key)
    if (old !== undefined) this.set(key, old)
    return old
  }

  set(key: string, value: T): void {
    const young = this.#young.get(key)
    if (young === undefined) this.#old.delete(key)
    else this.#youngBytes -= this.#weigh(young, key)
    this.#young.set(key, value)
    this.#youngBytes += this.#weigh(value, key)
    if (this.#youngBytes < this.#generationBytesMax) return
    this.#old = this.#young
    this.#young = new Map()
    this.#youngBytes = 0
  }

  has(key: string): boolean {
    return this.#young.has(key) || this.#old.has(key)
  }

  /** @returns whether the key was cached */
  delete(key: string): boolean {
    const young = this.#young.get(key)
    if (young === undefined) return this.#old.delete(key)
    this.#youngBytes -= this.#weigh(young, key)
    return this.#young.delete(key)
  }
}
