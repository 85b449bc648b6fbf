import { retainedKeys } from '../../protocol/chain/retained-keys.ts'
import type { KeyRing, Signer } from '../../protocol/ports.ts'
import type { SimCrypto, SimKey } from './crypto.ts'

/** The consensus keys of a machine, one per view. They outlive its processes, like a key file. */
export class SimKeyRing implements KeyRing {
  readonly #crypto: SimCrypto
  readonly #name: string
  #keys: readonly SimKey[]
  #made = 1
  readonly #used = new Set<string>()
  readonly #lost: string[] = []
  #named: readonly string[] = []
  /** Keys that were created for a recovery, and that no view has used yet. */
  #unused = new Set<string>()
  /** The operator's copy of the key file, which is renewed after each view change and each added key. */
  #backup: { readonly keys: readonly SimKey[]; readonly unused: readonly string[] }

  constructor(crypto: SimCrypto, name: string) {
    this.#crypto = crypto
    this.#name = name
    this.#keys = [crypto.ed25519(name)]
    this.#backup = { keys: this.#keys, unused: [] }
  }

  /** Replaces the keys with the operator's copy, which lacks any key that the replica has created in this view. */
  restore(): void {
    this.#lost.push(...this.#keys.filter((key) => !this.#backup.keys.includes(key)).map(({ publicKey }) => publicKey))
    this.#keys = this.#backup.keys
    this.#unused = new Set(this.#backup.unused)
  }

  /** Returns whether a restore has removed this key. */
  hasLost(publicKey: string): boolean {
    return this.#lost.includes(publicKey)
  }

  /** Returns whether this key was erased after its view had ended. */
  hasLeft(publicKey: string): boolean {
    return this.#used.has(publicKey) && this.signer(publicKey) === undefined
  }

  #backUp(): void {
    this.#backup = { keys: this.#keys, unused: [...this.#unused] }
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
    this.#backUp()
    return made
  }

  /** Returns a key for a rotation, as `etalon keys add` does. */
  unusedKey(): string {
    return this.#keys.findLast(({ publicKey }) => this.#unused.has(publicKey))?.publicKey ?? this.forRecovery()
  }

  isUnused(publicKey: string): boolean {
    return this.#unused.has(publicKey)
  }

  use(publicKey: string): void {
    if (this.#unused.delete(publicKey)) this.#backUp()
  }

  retain(inViews: readonly string[], proposed: readonly string[] = []): void {
    this.#named = inViews
    const [current] = inViews
    if (current !== undefined && this.signer(current) !== undefined) this.#used.add(current)
    const [oldest] = this.#keys
    this.#keys = retainedKeys(this.#keys, inViews, proposed)
    if (this.#keys[0] !== oldest) this.#backUp()
  }
}
