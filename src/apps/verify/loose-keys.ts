import { parseKeyText } from '../../metrology/formats/containers/key-text.js'
import { isProblem } from '../../metrology/formats/frozen/problem.js'
import type { KeyCurve, PublicKey } from '../../metrology/formats/frozen/public-key.js'

/**
 * Signature checks per file to find the keys of records that have none assigned.
 * @limit signatures: The remaining records are `not checked`.
 */
const KEY_TRIALS_MAX = 4_096

/** PEM, hexadecimal in groups, or a run of base64 or hexadecimal. */
const KEY_LIKE =
  /-----BEGIN PUBLIC KEY-----[^-]{64,1024}-----END PUBLIC KEY-----|\b[\da-f]{2,4}(?:[ :][\da-f]{2,4}\b){23,160}|(?<![\w+/])[\w+/]{64,800}(?![\w+/])={0,2}/gi

/** Reads a key that may be only a point. */
export function parseKey(text: string, curve: KeyCurve | undefined): PublicKey | undefined {
  const own = parseKeyText(text)
  const key = isProblem(own) ? parseKeyText(text, curve) : own
  return isProblem(key) ? undefined : key
}

/** The keys anywhere in a file, such as in another member, column or line. Only a signature shows whose key one is. */
export class LooseKeys {
  readonly #text: string
  readonly #isUnassigned: boolean
  readonly #byCurve = new Map<KeyCurve | undefined, readonly PublicKey[]>()
  #trials = 0
  /** Keys mostly have the order of their records, so a search begins at the last match. */
  #last = 0

  /** @param isUnassigned the file assigns no key to any record */
  constructor(text: string, isUnassigned: boolean) {
    this.#text = text
    this.#isUnassigned = isUnassigned
  }

  /** Returns the key that made a signature. The only key of a file counts as that of all its records. */
  find(curve: KeyCurve | undefined, hasSigned: (key: PublicKey) => boolean): PublicKey | undefined {
    const keys = this.#byCurve.get(curve) ?? this.#keysOn(curve)
    this.#byCurve.set(curve, keys)
    if (keys.length === 1 && this.#isUnassigned) return keys[0]
    for (let i = 0; i < keys.length && this.#trials < KEY_TRIALS_MAX; i++) {
      this.#trials += 1
      const at = (this.#last + i) % keys.length
      if (!hasSigned(keys[at] as PublicKey)) continue
      this.#last = at
      return keys[at]
    }
    return undefined
  }

  #keysOn(curve: KeyCurve | undefined): readonly PublicKey[] {
    const texts = [...new Set(this.#text.replaceAll('\\/', '/').match(KEY_LIKE))].slice(0, KEY_TRIALS_MAX)
    // Every second hash is also a bare point of Ed25519.
    const keys = texts.flatMap((text) => parseKey(text, curve === 'ed25519' ? undefined : curve) ?? [])
    return [...new Map(keys.filter((it) => it.curve === (curve ?? 'rsa')).map((it) => [it.key, it])).values()]
  }
}
