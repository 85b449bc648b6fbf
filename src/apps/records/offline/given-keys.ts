import { parseKeyText } from '../../../metrology/formats/containers/key-text.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import { KEY_CURVES, type KeyCurve, type PublicKey } from '../../../metrology/formats/frozen/public-key.ts'
import { parseKey } from './loose-keys.ts'

/** The public keys that a user got from outside the file. It also runs in browsers. */

/**
 * Maximum number of failed signature checks per file, to find which of several given keys signed records that name none
 * of them.
 * @limit signatures. Beyond the limit: The remaining such records are `not checked`.
 */
const GIVEN_KEY_TRIALS_MAX = 65_536

/**
 * Reads the keys in one file or text. It throws if there are none.
 * @param pointCurve the curve to assume for a bare point
 */
export type KeySource = (pointCurve: KeyCurve | undefined) => readonly PublicKey[]

export class GivenKeys {
  readonly #sources: readonly KeySource[]
  readonly #byCurve = new Map<KeyCurve | undefined, readonly PublicKey[]>()
  #trials = 0
  /** Records of one meter usually follow each other, so each search starts at the last match. */
  #last = 0

  constructor(sources: readonly KeySource[]) {
    this.#sources = sources
  }

  /** Returns the distinct keys, assuming `curve` for bare points. */
  on(curve: KeyCurve | undefined): readonly PublicKey[] {
    const keys = this.#byCurve.get(curve) ?? this.#read(curve)
    this.#byCurve.set(curve, keys)
    return keys
  }

  /** Whether `signer` has given up, because of the limit on trials. */
  get isExhausted(): boolean {
    return this.#trials >= GIVEN_KEY_TRIALS_MAX
  }

  /** Returns the key that made a signature, or `undefined` if none did. */
  signer(curve: KeyCurve | undefined, hasSigned: (key: PublicKey) => boolean): PublicKey | undefined {
    const keys = this.on(curve)
    for (let i = 0; i < keys.length && !this.isExhausted; i++) {
      const at = (this.#last + i) % keys.length
      if (hasSigned(keys[at] as PublicKey)) {
        this.#last = at
        return keys[at]
      }
      this.#trials += 1
    }
    return undefined
  }

  #read(curve: KeyCurve | undefined): readonly PublicKey[] {
    const keys = this.#sources.flatMap((source) => {
      try {
        return source(curve)
      } catch (error) {
        // One of several sources may be a bare point on the curve of other records.
        if (this.#sources.length > 1 && KEY_CURVES.some((other) => hasKeys(source, other))) return []
        throw error
      }
    })
    return [...new Map(keys.map((it) => [it.key, it])).values()]
  }
}

function hasKeys(source: KeySource, curve: KeyCurve): boolean {
  try {
    return source(curve).length > 0
  } catch {
    return false
  }
}

const PEM = /-----BEGIN PUBLIC KEY-----[^-]*-----END PUBLIC KEY-----/g

/**
 * Returns the keys in a list: PEM blocks, one key per line, or a column of a table. It skips lines that begin with `#`,
 * and any other text.
 * @param curve the curve that every key must use
 * @param pointCurve the curve to assume for a bare point, if `curve` is not given
 */
export function parseKeyList(
  text: string,
  curve: KeyCurve | undefined,
  pointCurve: KeyCurve | undefined,
): readonly PublicKey[] {
  if (text.includes('PRIVATE KEY-----')) return []
  const read = (part: string): readonly PublicKey[] => {
    const key = curve === undefined ? parseKey(part, pointCurve) : parseKeyText(part, curve)
    return key === undefined || isProblem(key) ? [] : [key]
  }
  const active = text.replaceAll(/^[ \t]*#.*$/gm, '')
  const ofLine = (line: string): readonly PublicKey[] => {
    const whole = read(line)
    return whole.length > 0 ? whole : line.split(/[,;\t]/).flatMap((cell) => read(cell))
  }
  const lines = active.replaceAll(PEM, '').split(/[\r\n]+/)
  return [...(active.match(PEM) ?? []).flatMap((block) => read(block)), ...lines.flatMap(ofLine)]
}
