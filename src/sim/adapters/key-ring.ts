import type { KeyRing, Signer } from '../../protocol/ports.js'
import type { SimCrypto, SimKey } from './crypto.js'

/** The consensus keys of a machine, one per view. They outlive its processes, like a key file. */
export class SimKeyRing implements KeyRing {
  readonly #crypto: SimCrypto
  readonly #name: string
  #keys: readonly SimKey[]
  #made = 1
  #named: readonly string[] = []
  /** Keys that were created for a recovery, and that no view has used yet. */
  readonly #unused = new Set<string>()

  constructor(crypto: SimCrypto, name: string) {
    this.#crypto = crypto
    this.#name = name
    this.#keys = [crypto.ed25519(name)]
  }

  signer(publicKey: string): Signer | undefined {
    return this.#keys.find((key) => key.publicKey === publicKey)
  }

  next(isSpent: (publicKey: string) => boolean = () => false): string {
    // Skip unused recovery keys, because they are reserved for the view that a recovery starts.
    const last = this.#keys.findLast(({ publicKey }) => !this.#unused.has(publicKey))
    if (last !== undefined && !this.#named.includes(last.publicKey) && !isSpent(last.publicKey)) return last.publicKey
    return this.#make()
  }

  #make(): string {
    const made = this.#crypto.ed25519(`${this.#name} key ${this.#made}`)
    this.#made += 1
    this.#keys = [...this.#keys, made]
    return made.publicKey
  }

  /** Creates a key for a recovery, as `etalon recovery key` does. */
  forRecovery(): string {
    const made = this.#make()
    this.#unused.add(made)
    return made
  }

  isUnused(publicKey: string): boolean {
    return this.#unused.has(publicKey)
  }

  use(publicKey: string): void {
    this.#unused.delete(publicKey)
  }

  retain(publicKeys: readonly string[]): void {
    this.#named = publicKeys
    const oldest = this.#keys.findIndex(({ publicKey }) => publicKeys.includes(publicKey))
    if (oldest > 0) this.#keys = this.#keys.slice(oldest)
  }
}
