import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js'
import { sha512 } from '@noble/hashes/sha2.js'
import { describe, expect, it } from 'vitest'
import { concatBytes, equalBytes, fromHex, utf8 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import { Random } from '../../../src/base/random.ts'
import { openSslSuite } from '../../support/openssl-suite.ts'
import { shortOrLong } from '../../support/search.ts'

/** All replicas must judge a signature alike, so the three implementations must agree on every input. */
const SUITES = { native: nativeSuite, openSsl: openSslSuite, noble: nobleSuite }

interface Case {
  readonly key: Uint8Array
  readonly message: Uint8Array
  readonly signature: Uint8Array
}

function verdict({ key, message, signature }: Case): boolean {
  const verdicts = Object.values(SUITES).map((suite) => suite.verifyEd25519(key, message, signature))
  expect(
    new Set(verdicts).size,
    `${verdicts} for key ${Buffer.from(key).toString('hex')}, signature ${Buffer.from(signature).toString('hex')}`,
  ).toBe(1)
  return verdicts[0] === true
}

const bytes = (hex: string) => fromHex(hex) as Uint8Array

const ORDER = ed25519.Point.Fn.ORDER
const { Point } = ed25519

const toLittleEndian = (value: bigint): Uint8Array =>
  Uint8Array.from({ length: 32 }, (_, i) => Number((value >> BigInt(8 * i)) & 0xffn))
const fromLittleEndian = (it: Uint8Array): bigint => it.reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n)

const flip = (it: Uint8Array, at: number, bits: number): Uint8Array =>
  it.map((byte, i) => (i === at ? byte ^ bits : byte))

const challenge = (r: Uint8Array, a: Uint8Array, message: Uint8Array): bigint =>
  fromLittleEndian(sha512(concatBytes(r, a, message))) % ORDER
const multiple = (point: typeof Point.BASE, k: bigint) => (k % 8n === 0n ? Point.ZERO : point.multiplyUnsafe(k % 8n))

/** The cases on which verifiers disagree (Chalkias et al., "Taming the many EdDSAs", 2020). */
describe('signatures that satisfy the cofactored equation', () => {
  const TORSION = ED25519_TORSION_SUBGROUP.map((hex) => Point.fromHex(hex))

  /** y may also be written as y + p if that fits, and x = 0 with either sign. */
  function encodingsOf(point: typeof Point.BASE): readonly Uint8Array[] {
    const { x, y } = point.toAffine()
    const ys = [y, y + Point.Fp.ORDER].filter((it) => it < 1n << 255n)
    const signs = x === 0n ? [0n, 1n] : [x & 1n]
    return ys.flatMap((it) => signs.map((sign) => toLittleEndian(it | (sign << 255n))))
  }

  /** Every encoding of the points [scalar]B + T: of small order for the scalar 0, and of prime or mixed order otherwise. */
  const pointsWith = (secret: bigint) =>
    [0n, secret].flatMap((scalar) =>
      TORSION.flatMap((small) => {
        const point = scalar === 0n ? small : Point.BASE.multiply(scalar).add(small)
        return encodingsOf(point).map((encoded) => ({ scalar, small, encoded, canonical: point.toBytes() }))
      }),
    )
  const keys = pointsWith(challenge(utf8('secret'), utf8('of'), utf8('A')))
  const commitments = pointsWith(challenge(utf8('secret'), utf8('of'), utf8('R')))

  /** Returns one signature that also satisfies the cofactorless equation, and one that does not, as far as they exist. */
  function signaturesOf(a: (typeof keys)[number], r: typeof a, hashed: 'encoded' | 'canonical') {
    const found = new Map<boolean, Case>()
    for (let i = 0; i < 64 && found.size < 2; i++) {
      const message = utf8(`message ${i}`)
      const k = challenge(r[hashed], a[hashed], message)
      const signature = concatBytes(r.encoded, toLittleEndian((r.scalar + k * a.scalar) % ORDER))
      found.set(r.small.add(multiple(a.small, k)).is0(), { key: a.encoded, message, signature })
    }
    return [...found]
  }

  it('are valid if and only if they also satisfy the cofactorless equation, and neither A nor R has small order', () => {
    // 8 points of small order in 14 encodings, 1 of prime order, and 7 of mixed order.
    expect([keys.length, commitments.length]).toEqual([22, 22])
    let valid = 0
    for (const a of keys) {
      for (const r of commitments) {
        // Some verifiers hash the points after they have encoded them again.
        const isCanonical = equalBytes(a.encoded, a.canonical) && equalBytes(r.encoded, r.canonical)
        const signatures = [...signaturesOf(a, r, 'encoded'), ...(isCanonical ? [] : signaturesOf(a, r, 'canonical'))]
        for (const [isCofactorless, signed] of signatures) {
          const isValid = isCofactorless && a.scalar !== 0n && r.scalar !== 0n
          expect(verdict(signed)).toBe(isValid)
          if (isValid) valid += 1
        }
      }
    }
    // The small part of R must be a multiple of that of A, whose order is 1, 2, 4 (two points) or 8 (four points).
    expect(valid).toBe(1 + 2 + 2 * 4 + 4 * 8)
  })
})

describe('all crypto suites', () => {
  const random = new Random(25519)
  const pair = () => {
    const secret = random.bytes(32)
    return { secret, key: ed25519.getPublicKey(secret) }
  }
  const signed = (length = random.below(80)): Case & { readonly secret: Uint8Array } => {
    const { secret, key } = pair()
    const message = random.bytes(length)
    return { secret, key, message, signature: ed25519.sign(message, secret) }
  }

  it('agree on valid signatures, including those of empty messages', () => {
    for (const length of [0, 1, 63, 64, 65, 1000]) expect(verdict(signed(length)), `${length} bytes`).toBe(true)
  })

  it('agree that a flipped bit invalidates a signature', () => {
    for (let i = 0; i < shortOrLong(30, 300); i++) {
      const it = signed(1 + random.below(60))
      const bit = 1 << random.below(8)
      const what = random.pick(['key', 'message', 'signature'] as const)
      expect(verdict({ ...it, [what]: flip(it[what], random.below(it[what].length), bit) })).toBe(false)
    }
  })

  it('give the same verdict for random keys and signatures', () => {
    for (let i = 0; i < shortOrLong(15, 150); i++) {
      verdict({ key: random.bytes(32), message: random.bytes(8), signature: random.bytes(64) })
      const it = signed()
      verdict({ ...it, signature: concatBytes(it.signature.subarray(0, 32), random.bytes(32)) })
      verdict({ ...it, signature: concatBytes(random.bytes(32), it.signature.subarray(32)) })
    }
  })

  it('reject a signature if a multiple of the group order is added to S', () => {
    for (let i = 0; i < 20; i++) {
      const it = signed()
      const s = fromLittleEndian(it.signature.subarray(32))
      for (let k = 1n; s + k * ORDER < 1n << 256n; k++) {
        const signature = concatBytes(it.signature.subarray(0, 32), toLittleEndian(s + k * ORDER))
        expect(verdict({ ...it, signature })).toBe(false)
      }
    }
  })

  /** Every encoding, canonical or not, of each y that has two encodings, and of the points of small order. */
  const ODD = [
    ...ED25519_TORSION_SUBGROUP.map(bytes),
    ...Array.from({ length: 19 }, (_, i) => toLittleEndian((1n << 255n) - 19n + BigInt(i))),
    ...Array.from({ length: 19 }, (_, i) => toLittleEndian(BigInt(i))),
  ].flatMap((it) => [it, flip(it, 31, 0x80)])

  it('give the same verdict if R or the public key has small order or a non-canonical encoding', () => {
    const it = signed()
    const zero = new Uint8Array(32)
    for (const point of ODD) {
      verdict({ ...it, key: point })
      verdict({ ...it, signature: concatBytes(point, it.signature.subarray(32)) })
      verdict({ ...it, key: point, signature: concatBytes(point, zero) })
      // With S = 0 and A of small order, [S]B - [k]A also has small order, and one of these points is R.
      for (const r of ED25519_TORSION_SUBGROUP.map(bytes)) {
        expect(verdict({ key: point, message: it.message, signature: concatBytes(r, zero) })).toBe(false)
      }
    }
  })

  it('accept a signature by a mixed-order key only if it satisfies the cofactorless equation', () => {
    const torsion = ED25519_TORSION_SUBGROUP.map((hex) => Point.fromHex(hex)).filter((point) => !point.is0())
    expect(torsion).toHaveLength(7)
    for (const small of torsion) {
      // A' = A + T: the prehash of such a signature is that of A', so sign for A' with A's scalar
      const { secret } = pair()
      const { scalar } = ed25519.utils.getExtendedPublicKey(secret)
      const mixed = Point.BASE.multiply(scalar).add(small).toBytes()
      const r = 1n + BigInt(random.uint32())
      const encodedR = Point.BASE.multiply(r).toBytes()
      for (let i = 0; i < 16; i++) {
        const message = random.bytes(8)
        const k = challenge(encodedR, mixed, message)
        const signature = concatBytes(encodedR, toLittleEndian((r + k * scalar) % ORDER))
        // good exactly when [k]T vanishes
        expect(verdict({ key: mixed, message, signature })).toBe(multiple(small, k).is0())
      }
    }
  })

  it('return false, and do not throw, for keys and signatures of the wrong length', () => {
    const it = signed()
    for (const length of [0, 1, 31, 33, 63, 65, 96, 128]) {
      if (length !== 32) expect(verdict({ ...it, key: random.bytes(length) })).toBe(false)
      if (length !== 64) expect(verdict({ ...it, signature: random.bytes(length) })).toBe(false)
    }
  })

  it('accept inputs that are subarrays of a larger buffer', () => {
    const it = signed(20)
    const within = (part: Uint8Array) => {
      const memory = new Uint8Array(part.length + 9)
      memory.set(part, 5)
      return memory.subarray(5, 5 + part.length)
    }
    expect(verdict({ key: within(it.key), message: within(it.message), signature: within(it.signature) })).toBe(true)
  })
})
