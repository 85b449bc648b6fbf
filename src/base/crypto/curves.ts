import { ecdsa, weierstrass } from '@noble/curves/abstract/weierstrass.js'
import { brainpoolP256r1, brainpoolP384r1, brainpoolP512r1 } from '@noble/curves/misc.js'
import { p256, p384, p521 } from '@noble/curves/nist.js'
import { secp256k1 } from '@noble/curves/secp256k1.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { concatBytes, fromHex } from '../bytes.ts'
import type { EcdsaCurve } from './curve-names.ts'

type NobleCurve = ReturnType<typeof ecdsa>

interface Curve {
  /** Length of a coordinate in bytes. On these curves, a scalar has the same length. */
  readonly bytes: number
  /** Order of the group, big-endian. */
  readonly order: Uint8Array
  /** The DER bytes that precede the point in a SubjectPublicKeyInfo (RFC 5480), for each point encoding. */
  readonly spki: { readonly uncompressed: Uint8Array; readonly compressed: Uint8Array }
  readonly noble: () => NobleCurve
}

const hex = (text: string): Uint8Array => fromHex(text) as Uint8Array

/** Defers creating a curve until its first use, because most processes need only a few curves. */
function once<T>(make: () => T): () => T {
  let made: T | undefined
  return () => {
    made ??= make()
    return made
  }
}

/** Curves of SEC 2 (version 1.0, sections 2.5.1 and 2.5.2) that noble lacks, from their published parameters. */
const secp192k1 = once(() =>
  ecdsa(
    weierstrass({
      p: 0xfffffffffffffffffffffffffffffffffffffffeffffee37n,
      n: 0xfffffffffffffffffffffffe26f2fc170f69466a74defd8dn,
      h: 1n,
      a: 0n,
      b: 3n,
      Gx: 0xdb4ff10ec057e9ae26b07d0280b7f4341da5d1b1eae06c7dn,
      Gy: 0x9b2f2f6d9c5628a7844163d015be86344082aa88d95e2f9dn,
    }),
    sha256,
  ),
)
const secp192r1 = once(() =>
  ecdsa(
    weierstrass({
      p: 0xfffffffffffffffffffffffffffffffeffffffffffffffffn,
      n: 0xffffffffffffffffffffffff99def836146bc9b1b4d22831n,
      h: 1n,
      a: 0xfffffffffffffffffffffffffffffffefffffffffffffffcn,
      b: 0x64210519e59c80e70fa7e9ab72243049feb8deecc146b9b1n,
      Gx: 0x188da80eb03090f67cbf20eb43a18800f4ff0afd82ff1012n,
      Gy: 0x07192b95ffc8da78631011ed6b24cdd573f977a11e794811n,
    }),
    sha256,
  ),
)

const EC_PUBLIC_KEY = hex('06072a8648ce3d0201')

/** Encodes the tag and length of a DER value that is shorter than 256 bytes. */
const derHead = (tag: number, length: number): Uint8Array =>
  length < 0x80 ? Uint8Array.of(tag, length) : Uint8Array.of(tag, 0x81, length)

/**
 * Returns the DER encoding of a SubjectPublicKeyInfo, up to but excluding the point. Its structure is SEQUENCE {
 * SEQUENCE { id-ecPublicKey, curve }, BIT STRING { 0 unused bits, point } }.
 */
function spkiPrefix(oid: Uint8Array, pointBytes: number): Uint8Array {
  const algorithm = concatBytes(EC_PUBLIC_KEY, oid)
  const bitString = concatBytes(derHead(0x03, pointBytes + 1), Uint8Array.of(0))
  const body = concatBytes(derHead(0x30, algorithm.length), algorithm, bitString)
  return concatBytes(derHead(0x30, body.length + pointBytes), body)
}

function curve(bytes: number, order: string, oid: string, noble: () => NobleCurve): Curve {
  const uncompressed = spkiPrefix(hex(oid), 1 + 2 * bytes)
  return { bytes, order: hex(order), spki: { uncompressed, compressed: spkiPrefix(hex(oid), 1 + bytes) }, noble }
}

export const CURVES: Readonly<Record<EcdsaCurve, Curve>> = {
  p256: curve(
    32,
    'ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551',
    '06082a8648ce3d030107',
    () => p256,
  ),
  p384: curve(
    48,
    'ffffffffffffffffffffffffffffffffffffffffffffffffc7634d81f4372ddf581a0db248b0a77aecec196accc52973',
    '06052b81040022',
    () => p384,
  ),
  p521: curve(
    66,
    '01fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffa51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409',
    '06052b81040023',
    () => p521,
  ),
  secp256k1: curve(
    32,
    'fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141',
    '06052b8104000a',
    () => secp256k1,
  ),
  brainpoolP256r1: curve(
    32,
    'a9fb57dba1eea9bc3e660a909d838d718c397aa3b561a6f7901e0e82974856a7',
    '06092b2403030208010107',
    () => brainpoolP256r1,
  ),
  brainpoolP384r1: curve(
    48,
    '8cb91e82a3386d280f5d6f7e50e641df152f7109ed5456b31f166e6cac0425a7cf3ab6af6b7fc3103b883202e9046565',
    '06092b240303020801010b',
    () => brainpoolP384r1,
  ),
  brainpoolP512r1: curve(
    64,
    'aadd9db8dbe9c48b3fd4e6ae33c9fc07cb308db3b3c9d20ed6639cca70330870553e5c414ca92619418661197fac10471db1d381085ddaddb58796829ca90069',
    '06092b240303020801010d',
    () => brainpoolP512r1,
  ),
  secp192r1: curve(24, 'ffffffffffffffffffffffff99def836146bc9b1b4d22831', '06082a8648ce3d030101', secp192r1),
  secp192k1: curve(24, 'fffffffffffffffffffffffe26f2fc170f69466a74defd8d', '06052b8104001f', secp192k1),
}
