/**
 * Shares a limited resource among client addresses. An address may use at most half, so that it cannot lock the others
 * out. Addresses that many clients share, such as a trusted proxy's, are exempt.
 */
export class AddressQuota {
  readonly #max: number
  readonly #used = new Map<string, number>()
  #total = 0

  constructor(max: number) {
    this.#max = max
  }

  get total(): number {
    return this.#total
  }

  /** Returns whether the amount would keep the address within its half. */
  hasShareLeft(address: string, amount: number): boolean {
    return (this.#used.get(address) ?? 0) + amount <= this.#max / 2
  }

  /**
   * Reserves an amount if it is available, and returns whether it was. The caller must `release` it later.
   * @param isShared whether many clients share the address, in which case it may use more than half
   */
  take(address: string, amount: number, isShared = false): boolean {
    if (!(isShared || this.hasShareLeft(address, amount)) || this.#total + amount > this.#max) return false
    this.#used.set(address, (this.#used.get(address) ?? 0) + amount)
    this.#total += amount
    return true
  }

  release(address: string, amount: number): void {
    const used = (this.#used.get(address) ?? 0) - amount
    this.#total -= amount
    if (used > 0) this.#used.set(address, used)
    else this.#used.delete(address)
  }
}
