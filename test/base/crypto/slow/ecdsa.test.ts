import { generateKeyPairSync, sign } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { concatBytes, fromHex, toHex } from '../../../../src/base/bytes.ts'
import { ECDSA_CURVES, type EcdsaCurve } from '../../../../src/base/crypto/curve-names.ts'
import { CURVES } from '../../../../src/base/crypto/curves.ts'
import {
  curvePoint,
  type EcdsaScheme,
  isCompactSignature,
  signatureFromDer,
} from '../../../../src/base/crypto/ecdsa.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { nobleSuite } from '../../../../src/base/crypto/noble.ts'
import { Random } from '../../../../src/base/random.ts'
import { shortOrLong } from '../../../support/search.ts'

interface Vector {
  readonly curve: EcdsaCurve
  readonly hash: EcdsaScheme['hash']
  readonly spki: string
  readonly compressedSpki: string
  readonly message: string
  readonly signature: string
}

const VECTORS = JSON.parse(readFileSync('test/vectors/ecdsa/openssl.json', 'utf8')) as readonly Vector[]
const bytes = (hex: string) => fromHex(hex) as Uint8Array
const random = new Random(7)

/** OpenSSL's names, where they differ. */
const OPENSSL: Readonly<Record<string, string>> = {
  p256: 'prime256v1',
  p384: 'secp384r1',
  p521: 'secp521r1',
  secp192r1: 'prime192v1',
}

function verdict(scheme: EcdsaScheme, key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  const [native, noble] = [nativeSuite, nobleSuite].map((suite) => suite.verifyEcdsa(scheme, key, message, signature))
  expect(noble, `${scheme.curve} ${scheme.hash}: key ${toHex(key)}, signature ${toHex(signature)}`).toBe(native)
  return native === true
}

function pointOf({ curve, spki }: Pick<Vector, 'curve' | 'spki'>): Uint8Array {
  return bytes(spki).subarray(CURVES[curve].spki.uncompressed.length)
}

describe('the test vectors signed by OpenSSL', () => {
  it('cover every combination of curve and hash', () => {
    const seen = new Set(VECTORS.map(({ curve, hash }) => `${curve} ${hash}`))
    expect(seen.size).toBe(ECDSA_CURVES.length * 3)
  })

  it.each(ECDSA_CURVES)('verify on %s, with both encodings of the key and of the signature', (curve) => {
    const other = ECDSA_CURVES[(ECDSA_CURVES.indexOf(curve) + 1) % ECDSA_CURVES.length] as EcdsaCurve
    for (const vector of VECTORS.filter((it) => it.curve === curve)) {
      const { hash } = vector
      const [message, der] = [bytes(vector.message), bytes(vector.signature)]
      const { spki } = CURVES[curve]
      expect(vector.spki.startsWith(toHex(spki.uncompressed))).toBe(true)
      expect(vector.compressedSpki.startsWith(toHex(spki.compressed))).toBe(true)
      const compact = signatureFromDer(curve, der) as Uint8Array
      const compressed = bytes(vector.compressedSpki).subarray(spki.compressed.length)
      const key = pointOf(vector)
      expect(verdict({ curve, hash, encoding: 'der' }, key, message, der)).toBe(true)
      expect(verdict({ curve, hash, encoding: 'compact' }, compressed, message, compact)).toBe(true)
      expect(verdict({ curve, hash, encoding: 'compact' }, key, message, der)).toBe(false)
      expect(verdict({ curve, hash, encoding: 'der' }, key, message, compact)).toBe(false)
      expect(verdict({ curve, hash, encoding: 'der' }, key, concatBytes(message, bytes('00')), der)).toBe(false)
      expect(verdict({ curve: other, hash, encoding: 'der' }, key, message, der)).toBe(false)
      const wrong = hash === 'sha256' ? 'sha512' : 'sha256'
      expect(verdict({ curve, hash: wrong, encoding: 'der' }, key, message, der)).toBe(false)
      expect(curvePoint(curve, compressed)).toEqual({
        compressed: toHex(compressed),
        uncompressed: toHex(pointOf(vector)),
      })
    }
  })
})

describe.each(ECDSA_CURVES)('OpenSSL and noble on %s', (curve) => {
  const { bytes: width, order } = CURVES[curve]
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: OPENSSL[curve] ?? curve })
  const spki = new Uint8Array(publicKey.export({ type: 'spki', format: 'der' }))
  const key = spki.subarray(CURVES[curve].spki.uncompressed.length)
  const scheme: EcdsaScheme = { curve, hash: 'sha256', encoding: 'compact' }
  const signed = () => {
    const message = random.bytes(random.below(80))
    const signature = new Uint8Array(sign('sha256', message, { key: privateKey, dsaEncoding: 'ieee-p1363' }))
    return { message, signature }
  }

  it('agree on valid signatures, with low and high s', () => {
    const n = BigInt(`0x${toHex(order)}`)
    for (let i = 0; i < shortOrLong(1, 6); i++) {
      const { message, signature } = signed()
      expect(verdict(scheme, key, message, signature)).toBe(true)
      const s = n - BigInt(`0x${toHex(signature.subarray(width))}`)
      const mirrored = concatBytes(signature.subarray(0, width), bytes(s.toString(16).padStart(2 * width, '0')))
      expect(verdict(scheme, key, message, mirrored)).toBe(true)
    }
  })

  it('both reject a signature after a bit flip in the key or the signature', () => {
    for (let i = 0; i < shortOrLong(4, 24); i++) {
      const { message, signature } = signed()
      const point = key.slice()
      const target = random.pick([point, signature])
      const at = random.below(target.length)
      target[at] = (target[at] as number) ^ (1 << random.below(8))
      expect(verdict(scheme, point, message, signature)).toBe(false)
    }
  })

  it('both reject a signature whose r or s is a boundary value', () => {
    const { message, signature } = signed()
    const zero = new Uint8Array(width)
    const one = bytes('01'.padStart(2 * width, '0'))
    for (const edge of [zero, one, order, new Uint8Array(width).fill(0xff)]) {
      for (const odd of [
        concatBytes(edge, signature.subarray(width)),
        concatBytes(signature.subarray(0, width), edge),
        concatBytes(edge, edge),
      ]) {
        expect(verdict(scheme, key, message, odd)).toBe(false)
        expect(isCompactSignature(curve, odd)).toBe(edge === one)
      }
    }
  })

  it('both reject malformed or unsupported encodings of the public key', () => {
    const { message, signature } = signed()
    const x = key.subarray(1, 1 + width)
    for (const point of [
      Uint8Array.of(0),
      concatBytes(Uint8Array.of(6), key.subarray(1)),
      concatBytes(Uint8Array.of(4), x),
      concatBytes(Uint8Array.of(4), x, x),
      new Uint8Array(1 + 2 * width).fill(0xff),
      concatBytes(Uint8Array.of(2), new Uint8Array(width).fill(0xff)),
      key.subarray(1),
      spki,
      random.bytes(1 + width),
    ]) {
      expect(verdict(scheme, point, message, signature)).toBe(false)
    }
  })

  it('give the same verdict for randomly mutated DER signatures', () => {
    const message = random.bytes(20)
    const der = new Uint8Array(sign('sha256', message, privateKey))
    for (let i = 0; i < shortOrLong(8, 60); i++) {
      const mutated = der.slice()
      mutated[random.below(der.length)] = random.below(256)
      verdict({ ...scheme, encoding: 'der' }, key, message, mutated.subarray(0, der.length - random.below(2)))
    }
  })
})
