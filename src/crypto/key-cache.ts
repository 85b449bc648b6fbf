/** Share of the keys that a full cache takes in. */
const ADMITTED_SHARE = 1 / 16

/**
 * Keeps imported keys, because an import costs more than a verification. A fleet that sends in turn would evict every key
 * just before its next use. So a full cache takes in only a few new keys, at random, in place of the oldest ones.
 */
export class KeyCache<K> {
  readonly #keys = new Map<string, K>()
  /** Names in the order of their arrival, as a ring. */
  readonly #names: string[] = []
  readonly #size: number
  readonly #random: () => number
  #oldest = 0

  constructor(size: number, random: () => number = Math.random) {
    this.#size = size
    this.#random = random
  }

  /** @param load returns `undefined` for an invalid key, which is not kept */
  get(name: string, load: () => K | undefined): K | undefined {
    const known = this.#keys.get(name)
    if (known !== undefined) return known
    const key = load()
    if (key === undefined) return undefined
    if (this.#names.length < this.#size) this.#names.push(name)
    else if (this.#random() < ADMITTED_SHARE) {
      this.#keys.delete(this.#names[this.#oldest] as string)
      this.#names[this.#oldest] = name
      this.#oldest = (this.#oldest + 1) % this.#size
    } else return key
    this.#keys.set(name, key)
    return key
  }
}
