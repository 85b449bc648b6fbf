import { createPublicKey } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { concatBytes, toHex } from '../../../src/base/bytes.ts'
import { ECDSA_CURVES } from '../../../src/base/crypto/curve-names.ts'
import { CURVES } from '../../../src/base/crypto/curves.ts'
import { curvePoint, isPointForm } from '../../../src/base/crypto/ecdsa.ts'
import { importKey } from '../../../src/base/crypto/native.ts'
import { Random } from '../../../src/base/random.ts'

/** Releases up to 0.10.0 import keys as DER or JWK, and replicas must agree on which keys are valid. */

function imported(input) {
  try {
    return createPublicKey(input)
  } catch {
    return undefined
  }
}

const fromDer = (prefix, point) => imported({ key: Buffer.concat([prefix, point]), format: 'der', type: 'spki' })
const rawOf = (key) => key && toHex(key.export({ format: 'raw-public' }))

/** Valid points, points beside the curve, and coordinates that are not reduced. All have a form that SEC 1 allows. */
function pointsOf(curve, random) {
  const { bytes, noble } = CURVES[curve]
  const { Point } = noble()
  const { p } = Point.CURVE()
  const encode = (tag, ...numbers) =>
    concatBytes(
      Uint8Array.of(tag),
      ...numbers.map((it) => Buffer.from(it.toString(16).padStart(2 * bytes, '0'), 'hex')),
    )
  const xs = [0n, 1n, 2n, 3n, 4n, 5n, 6n, p - 1n, p - 2n, p - 3n]
  xs.push(...Array.from({ length: 8 }, () => BigInt(`0x${toHex(random.bytes(bytes))}`) % p))
  const points = xs.flatMap((x) => {
    const valid = curvePoint(curve, encode(2, x))
    const y = valid === undefined ? 0n : BigInt(`0x${valid.uncompressed.slice(-2 * bytes)}`)
    const compressed = [2, 3].flatMap((tag) => [x, x + p].map((it) => encode(tag, it)))
    return [...compressed, ...[y, p - y, y + 1n, y + p].map((it) => encode(4, x, it)), encode(4, x + p, y)]
  })
  return points.filter((point) => isPointForm(curve, point))
}

describe('a raw public key', () => {
  it.each(ECDSA_CURVES)('on %s is accepted exactly if its DER is, and if noble accepts it', (curve) => {
    const { bytes, spki } = CURVES[curve]
    const accepted = pointsOf(curve, new Random(1)).map((point) => {
      const key = importKey(curve, point)
      const known = fromDer(point.length === bytes + 1 ? spki.compressed : spki.uncompressed, point)
      expect(rawOf(key), toHex(point)).toBe(rawOf(known))
      expect(rawOf(key), toHex(point)).toBe(curvePoint(curve, point)?.uncompressed)
      return key !== undefined
    })
    expect(new Set(accepted)).toEqual(new Set([true, false]))
  })

  it('on p256 is accepted exactly if its JWK is', () => {
    for (const point of pointsOf('p256', new Random(2)).filter(({ length }) => length === 65)) {
      const [x, y] = [point.subarray(1, 33), point.subarray(33)].map((it) => Buffer.from(it).toString('base64url'))
      const known = imported({ key: { kty: 'EC', crv: 'P-256', x, y }, format: 'jwk' })
      expect(rawOf(importKey('p256', point)), toHex(point)).toBe(rawOf(known))
    }
  })

  it('of Ed25519 is accepted exactly if its DER is', () => {
    const random = new Random(3)
    const prefix = Buffer.from('302a300506032b6570032100', 'hex')
    const keys = [0, 1, 0xff].map((byte) => new Uint8Array(32).fill(byte))
    for (const key of [...keys, ...Array.from({ length: 32 }, () => random.bytes(32))])
      expect(rawOf(importKey('ed25519', key))).toBe(rawOf(fromDer(prefix, key)))
  })
})
