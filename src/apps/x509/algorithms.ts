import { constants, type KeyObject, type VerifyKeyObjectInput, verify, type X509Certificate } from 'node:crypto'
import { RsaSaPssParams } from '@peculiar/asn1-rsa'
import { AsnConvert } from '@peculiar/asn1-schema'
import type { AlgorithmIdentifier } from '@peculiar/asn1-x509'
import { isPostQuantum, parameterSetOf } from './post-quantum.ts'

/** Signature algorithms of X.509 and CMS, as Node names them. SHA-1 is excluded, because collisions are feasible. */
export interface SignatureScheme {
  /** `null` if the algorithm has a built-in hash, as Ed25519 does. */
  readonly hash: string | null
  readonly options: Omit<VerifyKeyObjectInput, 'key'>
  /** The only key type that fits. Without a hash, Node would otherwise use whichever algorithm the key has. */
  readonly keyType?: string
}

const PSS = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_AUTO }
/** ECDSA with r || s instead of DER, as German signature cards write it (BSI TR-03111, section 5.2.1). */
const PLAIN = { dsaEncoding: 'ieee-p1363' } as const

export const DIGESTS: Readonly<Record<string, string>> = {
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
  '2.16.840.1.101.3.4.2.8': 'sha3-256',
  '2.16.840.1.101.3.4.2.9': 'sha3-384',
  '2.16.840.1.101.3.4.2.10': 'sha3-512',
}

const SIGNATURES: Readonly<Record<string, SignatureScheme>> = {
  '1.2.840.113549.1.1.11': { hash: 'sha256', options: {} },
  '1.2.840.113549.1.1.12': { hash: 'sha384', options: {} },
  '1.2.840.113549.1.1.13': { hash: 'sha512', options: {} },
  '1.2.840.10045.4.3.2': { hash: 'sha256', options: {} },
  '1.2.840.10045.4.3.3': { hash: 'sha384', options: {} },
  '1.2.840.10045.4.3.4': { hash: 'sha512', options: {} },
  '0.4.0.127.0.7.1.1.4.1.3': { hash: 'sha256', options: PLAIN },
  '0.4.0.127.0.7.1.1.4.1.4': { hash: 'sha384', options: PLAIN },
  '0.4.0.127.0.7.1.1.4.1.5': { hash: 'sha512', options: PLAIN },
  '1.3.101.112': { hash: null, options: {}, keyType: 'ed25519' },
  '1.3.101.113': { hash: null, options: {}, keyType: 'ed448' },
  '1.2.840.113549.1.1.14': { hash: 'sha224', options: {} },
  '1.2.840.10045.4.3.1': { hash: 'sha224', options: {} },
  '2.16.840.1.101.3.4.3.2': { hash: 'sha256', options: {} },
  '2.16.840.1.101.3.4.3.10': { hash: 'sha3-256', options: {} },
  '2.16.840.1.101.3.4.3.11': { hash: 'sha3-384', options: {} },
  '2.16.840.1.101.3.4.3.12': { hash: 'sha3-512', options: {} },
  '2.16.840.1.101.3.4.3.14': { hash: 'sha3-256', options: {} },
  '2.16.840.1.101.3.4.3.15': { hash: 'sha3-384', options: {} },
  '2.16.840.1.101.3.4.3.16': { hash: 'sha3-512', options: {} },
}
/** In CMS, these algorithms take their hash from the digest algorithm field (RFC 3370, RFC 5753). */
const WITHOUT_HASH = ['1.2.840.113549.1.1.1', '1.2.840.10045.2.1']
const RSA_PSS = '1.2.840.113549.1.1.10'

/**
 * @param digest the name of the message's digest algorithm, in CMS
 * @returns `undefined` for an unsupported algorithm
 */
export function signatureSchemeOf(
  { algorithm, parameters }: AlgorithmIdentifier,
  digest?: string,
): SignatureScheme | undefined {
  const set = parameterSetOf(algorithm)
  if (set !== undefined) return parameters === undefined ? { hash: null, options: {}, keyType: set.keyType } : undefined
  if (algorithm === RSA_PSS) {
    const { hashAlgorithm } = AsnConvert.parse(parameters ?? new ArrayBuffer(0), RsaSaPssParams)
    const hash = DIGESTS[hashAlgorithm.algorithm]
    return hash === undefined ? undefined : { hash, options: PSS }
  }
  if (digest !== undefined && WITHOUT_HASH.includes(algorithm)) return { hash: digest, options: {} }
  return Object.hasOwn(SIGNATURES, algorithm) ? SIGNATURES[algorithm] : undefined
}

/** Returns whether a certificate's key made the signature. */
export function isSignatureOf(
  certificate: X509Certificate,
  { hash, options, keyType }: SignatureScheme,
  signed: Uint8Array,
  signature: Uint8Array,
): boolean {
  try {
    const key = certificate.publicKey
    const fits = keyType === undefined ? !isPostQuantum(key.asymmetricKeyType) : keyType === key.asymmetricKeyType
    return fits && verify(hash, signed, { key, ...options }, signature)
  } catch {
    // This certificate's key type does not match the algorithm.
    return false
  }
}

const BROKEN_HASHES: Readonly<Record<string, string>> = {
  '1.2.840.113549.1.1.4': 'MD5',
  '1.2.840.113549.1.1.5': 'SHA-1',
  '1.2.840.10045.4.1': 'SHA-1',
  '1.2.840.10040.4.3': 'SHA-1',
  '1.3.14.3.2.26': 'SHA-1',
  '1.3.14.3.2.29': 'SHA-1',
}

/** Returns why a certificate's or revocation list's signature algorithm is weak or unsupported, or `undefined`. */
export function signatureFlawOf(identifier: AlgorithmIdentifier): string | undefined {
  if (signatureSchemeOf(identifier) !== undefined) return undefined
  if (parameterSetOf(identifier.algorithm) !== undefined) return 'has forbidden parameters in its signature algorithm'
  const { algorithm } =
    identifier.algorithm === RSA_PSS
      ? AsnConvert.parse(identifier.parameters ?? new ArrayBuffer(0), RsaSaPssParams).hashAlgorithm
      : identifier
  const hash = BROKEN_HASHES[algorithm]
  return `is signed with ${hash === undefined ? `the unsupported algorithm ${algorithm}` : `the weak hash ${hash}`}`
}

/**
 * Minimum size of an RSA or DSA key. It gives 112 bits of security (NIST SP 800-57).
 * @limit bits. Beyond the limit: The signer is not trusted.
 */
const MODULUS_BITS_MIN = 2048
/**
 * Minimum size of an elliptic curve. It gives 112 bits of security.
 * @limit bits. Beyond the limit: The signer is not trusted.
 */
const CURVE_BITS_MIN = 224

/** Returns why a public key is weak or of unknown strength, or `undefined` if it is strong enough. */
export function keyFlawOf({ asymmetricKeyType: type, asymmetricKeyDetails }: KeyObject): string | undefined {
  if (type === 'ed25519' || type === 'ed448') return undefined
  const { modulusLength, publicExponent, namedCurve } = asymmetricKeyDetails ?? {}
  if (publicExponent !== undefined && publicExponent < 3n) return `has a weak key with the exponent ${publicExponent}`
  // For an elliptic curve, take the size from its name, such as 256 from `prime256v1`.
  const bits = modulusLength ?? Number(/\d{3}/.exec(namedCurve ?? '')?.[0])
  if (Number.isNaN(bits)) return 'has a key of unknown strength'
  const bitsMin = modulusLength === undefined ? CURVE_BITS_MIN : MODULUS_BITS_MIN
  return bits < bitsMin ? `has a weak key of ${bits} bits, below the minimum of ${bitsMin}` : undefined
}
