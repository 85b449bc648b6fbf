import { randomBytes } from 'node:crypto'
import { statSync } from 'node:fs'
import { toHex } from '../../base/bytes.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { EtalonError } from '../../base/errors.ts'
import { retainedKeys } from '../../protocol/chain/retained-keys.ts'
import type { KeyRing, Signer } from '../../protocol/ports.ts'
import { type ReplicaKeys, replaceReplicaKeys } from './keystore.ts'
import { createSigner } from './signer.ts'

interface Held {
  readonly seed: Uint8Array
  readonly publicKey: string
  readonly signer: Signer
}

/** The consensus keys of a key file, oldest first. The file is rewritten whenever they change. */
export class FileKeyRing implements KeyRing {
  readonly #path: string
  readonly #transportSeed: Uint8Array
  #keys: readonly Held[]
  #erased: number
  #unused: readonly string[]
  readonly #started: boolean
  readonly #onChange: () => void
  #changedMs: number
  /** The keys that views already use. The next key must be a different one. */
  #named: ReadonlySet<string> = new Set()

  /** @param onChange called after the file has been rewritten, which outdates its backups */
  constructor(path: string, keys: ReplicaKeys, onChange: () => void = () => undefined) {
    this.#onChange = onChange
    this.#path = path
    this.#changedMs = statSync(path).mtimeMs
    this.#transportSeed = keys.transportSeed
    this.#keys = keys.consensusSeeds.map(held)
    this.#erased = keys.erased
    this.#unused = keys.unused ?? []
    this.#started = keys.started ?? false
  }

  /** When the file was last written, in ms since 1970. */
  get changedMs(): number {
    return this.#changedMs
  }

  signer(publicKey: string): Signer | undefined {
    return this.#keys.find((key) => key.publicKey === publicKey)?.signer
  }

  next(isSpent: (publicKey: string) => boolean = () => false): string {
    // Skip the keys in `#unused`. They are reserved for a recovery or an urgent rotation, and must not be used in any
    // other view.
    const last = this.#keys.findLast(({ publicKey }) => !this.#unused.includes(publicKey))
    if (last !== undefined && !this.#named.has(last.publicKey) && !isSpent(last.publicKey)) return last.publicKey
    const made = held(randomBytes(32))
    this.#store([...this.#keys, made], this.#unused)
    return made.publicKey
  }

  retain(inViews: readonly string[], proposed: readonly string[] = []): void {
    this.#named = new Set(inViews)
    const left = retainedKeys(this.#keys, inViews, proposed)
    const old = this.#keys.filter((key) => !left.includes(key))
    if (left[0] === this.#keys[0]) return
    const unused = this.#unused.filter((key) => left.some(({ publicKey }) => publicKey === key))
    this.#store(left, unused, this.#erased + old.length)
    for (const { seed } of old) seed.fill(0)
  }

  isUnused(publicKey: string): boolean {
    return this.#unused.includes(publicKey)
  }

  use(publicKey: string): void {
    if (!this.isUnused(publicKey)) return
    const unused = this.#unused.filter((key) => key !== publicKey)
    this.#store(this.#keys, unused)
  }

  /**
   * Saves the keys to the file before updating memory, so that the replica never announces a key that a restart would
   * lose.
   * @throws EtalonError `system/refused`
   */
  #store(keys: readonly Held[], unused: readonly string[], erased = this.#erased): void {
    try {
      replaceReplicaKeys(this.#path, {
        consensusSeeds: keys.map(({ seed }) => seed),
        transportSeed: this.#transportSeed,
        erased,
        unused,
        started: this.#started,
      })
    } catch (cause) {
      if (cause instanceof EtalonError) throw cause
      throw new EtalonError('system/refused', `the key file ${this.#path} could not be written: ${String(cause)}.`, {
        cause,
      })
    }
    this.#keys = keys
    this.#unused = unused
    this.#erased = erased
    this.#changedMs = Date.now()
    this.#onChange()
  }
}

function held(seed: Uint8Array): Held {
  return { seed, publicKey: toHex(ed25519PublicKey(seed)), signer: createSigner(seed) }
}
