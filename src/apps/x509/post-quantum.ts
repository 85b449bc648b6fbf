import { createPublicKey, verify } from 'node:crypto'
import { der, oid, TAG } from './der.ts'

/**
 * The pure forms of ML-DSA (RFC 9881, RFC 9882) and SLH-DSA (RFC 9909, RFC 9814), with an empty context. One object
 * identifier names both the key type and the signature algorithm.
 */
export interface ParameterSet {
  readonly id: string
  /** Node's name for the key type. */
  readonly keyType: string
  readonly keyBytes: number
  /** The shortest digest of the content that a CMS signature may use. */
  readonly digestBytesMin: number
}

/** RFC 9882 lets a verifier accept a digest that is weaker than the key, so the minimum is the same as for ECDSA. */
const ML_DSA = Object.entries({ 44: 1_312, 65: 1_952, 87: 2_592 }).map(([level, keyBytes]) => ({
  keyType: `ml-dsa-${level}`,
  keyBytes,
  digestBytesMin: 32,
}))

/** The key and the digest both have twice as many bits as the security level. */
const SLH_DSA = ['sha2', 'shake'].flatMap((hash) =>
  [128, 192, 256].flatMap((bits) =>
    ['s', 'f'].map((form) => ({
      keyType: `slh-dsa-${hash}-${bits}${form}`,
      keyBytes: bits / 4,
      digestBytesMin: bits / 4,
    })),
  ),
)

/** NIST numbers the parameter sets in this order, starting at 17. */
const SETS: readonly ParameterSet[] = [...ML_DSA, ...SLH_DSA].map((it, index) => ({
  id: `2.16.840.1.101.3.4.3.${17 + index}`,
  ...it,
}))

export const parameterSetOf = (id: string): ParameterSet | undefined => SETS.find((it) => it.id === id)

export const isPostQuantum = (keyType: string | undefined): boolean => SETS.some((it) => it.keyType === keyType)

const support = new Map<ParameterSet, boolean>()

/** Returns why this Node cannot verify a post-quantum algorithm. Returns `undefined` if it can, and for any other one. */
export function missingSupportOf(id: string): string | undefined {
  const set = parameterSetOf(id)
  if (set === undefined) return undefined
  if (!support.has(set)) support.set(set, canVerify(set))
  if (support.get(set)) return undefined
  return `${set.keyType.toUpperCase()} is unsupported by this Node's OpenSSL ${process.versions.openssl}`
}

/** Tries the algorithm, because a Node may use the system's OpenSSL, or only the providers of its configuration. */
function canVerify({ id, keyType, keyBytes }: ParameterSet): boolean {
  const zeros = der(TAG.sequence, [der(TAG.sequence, [oid(id)]), der(TAG.bits, [Buffer.alloc(1 + keyBytes)])])
  try {
    const key = createPublicKey({ key: zeros, format: 'der', type: 'spki' })
    return key.asymmetricKeyType === keyType && !verify(null, zeros, key, zeros)
  } catch {
    return false
  }
}
