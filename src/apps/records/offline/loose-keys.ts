import { parseKeyText } from '../../../metrology/formats/containers/key-text.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { KeyCurve, PublicKey } from '../../../metrology/formats/frozen/public-key.ts'

/**
 * Maximum number of trial signature checks per file, to find the signer of records for which the file names no key.
 * @limit signatures. Beyond the limit: The remaining records are `not checked`.
 */
const KEY_TRIALS_MAX = 4_096

/** Matches anything that looks like a key: PEM, grouped hexadecimal, or a run of base64 or hexadecimal. */
const KEY_LIKE =
  /-----BEGIN PUBLIC KEY-----[^-]{64,1024}-----END PUBLIC KEY-----|\b[\da-f]{2,4}(?:[ :][\da-f]{2,4}\b){23,160}|(?<![\w+/])[\w+/]{64,800}(?![\w+/])={0,2}/gi

/** Parses a key, assuming `curve` if it is a bare point. Returns `undefined` if it cannot be parsed. */
export function parseKey(text: string, curve: KeyCurve | undefined): PublicKey | undefined {
  const own = parseKeyText(text)
  const key = isProblem(own) ? parseKeyText(text, curve) : own
  return isProblem(key) ? undefined : key
}

/**
 * Finds keys anywhere in a file, such as in another JSON member, column or line. Nothing links such a key to a record,
 * so the keys are tried against the record's signature.
 */
export class LooseKeys {
  readonly #text: string
  readonly #isUnassigned: boolean
  readonly #byCurve = new Map<KeyCurve | undefined, readonly PublicKey[]>()
  #trials = 0
  /** Keys are usually in the same order as their records, so each search starts at the last match. */
  #last = 0

  /** @param isUnassigned whether the file assigns no key to any record */
  constructor(text: string, isUnassigned: boolean) {
    this.#text = text
    this.#isUnassigned = isUnassigned
  }

  /**
   * Returns the key that made a signature, or `undefined` if none is found within the limit on trials. If the file
   * assigns no keys to records and contains only one key on this curve, that key is returned without being tested.
   */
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
    // About half of all hashes are also valid Ed25519 points, so bare points are not accepted for that curve.
    const keys = texts.flatMap((text) => parseKey(text, curve === 'ed25519' ? undefined : curve) ?? [])
    return [...new Map(keys.filter((it) => it.curve === (curve ?? 'rsa')).map((it) => [it.key, it])).values()]
  }
}
