import { createHash } from 'node:crypto'
import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js'
import { p256 } from '@noble/curves/nist.js'
import { bytesToNumberLE, numberToBytesBE, numberToBytesLE } from '@noble/curves/utils.js'
import { concatBytes, toHex, utf8 } from '../../../../src/base/bytes.ts'
import { ECDSA_CURVES } from '../../../../src/base/crypto/curve-names.ts'
import { CURVES } from '../../../../src/base/crypto/curves.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { transactionId, transactionStatement } from '../../../../src/protocol/codec/statements.ts'
import { encodeTransaction, encodeTransactionBody } from '../../../../src/protocol/codec/transaction.ts'

const message = utf8('etalon')
const digest = (hash: string, ...parts: Uint8Array[]) =>
  createHash(hash)
    .update(concatBytes(...parts))
    .digest()
const vector = (
  name: string,
  scheme: string,
  valid: boolean,
  key: Uint8Array,
  signature: Uint8Array,
  of = message,
) => ({
  name,
  scheme,
  key: toHex(key),
  message: toHex(of),
  signature: toHex(signature),
  valid,
})

function* ed25519Vectors() {
  const { Point } = ed25519
  const { ORDER } = Point.Fn
  const eighth = ED25519_TORSION_SUBGROUP.map((it) => Point.fromHex(it)).find((it) => !it.multiplyUnsafe(4n).is0())
  const pointOf = (scalar: bigint, small: bigint) =>
    Point.BASE.multiplyUnsafe(scalar)
      .add((eighth as typeof Point.BASE).multiplyUnsafe(small))
      .toBytes()
  /** Each point is a multiple of the base plus one of a point of order 8. */
  const signed = (name: string, valid: boolean, [a, ta, r, tr]: bigint[], { holds = true, more = 0n } = {}) => {
    const [key, commitment] = [pointOf(a as bigint, ta as bigint), pointOf(r as bigint, tr as bigint)]
    for (let i = 0; ; i++) {
      const text = utf8(`message ${i}`)
      const k = bytesToNumberLE(digest('sha512', commitment, key, text)) % ORDER
      if ((((tr as bigint) + k * (ta as bigint)) % 8n === 0n) !== holds) continue
      const s = numberToBytesLE((((r as bigint) + k * (a as bigint)) % ORDER) + more, 32)
      return vector(name, 'ed25519', valid, key, concatBytes(commitment, s), text)
    }
  }
  const good = signed('ordinary', true, [5n, 0n, 7n, 0n])
  yield good
  yield { ...good, name: 'another message', message: '00', valid: false }
  yield { ...good, name: '65 bytes', signature: `${good.signature}00`, valid: false }
  yield { ...good, name: 'key with y above p', key: `f0${'ff'.repeat(30)}7f`, valid: false }
  yield signed('S plus L', false, [5n, 0n, 7n, 0n], { more: ORDER })
  yield signed('key and R of mixed order', true, [5n, 1n, 7n, 3n])
  yield signed('holds only with the cofactor', false, [5n, 1n, 7n, 3n], { holds: false })
  yield signed('key of small order', false, [0n, 1n, 7n, 3n])
  yield signed('R of small order', false, [5n, 1n, 0n, 3n])
  yield signed('key is the identity', false, [0n, 0n, 7n, 0n])
}

const node = (tag: number, ...parts: Uint8Array[]) => {
  const content = concatBytes(...parts)
  return concatBytes(Uint8Array.from([tag, ...(content.length > 127 ? [0x81] : []), content.length]), content)
}

function* ecdsaVectors() {
  for (const curve of ECDSA_CURVES) {
    const { bytes, noble } = CURVES[curve]
    const { Point, Signature, getPublicKey, sign } = noble()
    const hash = bytes > 48 ? 'sha512' : bytes > 32 ? 'sha384' : 'sha256'
    const secret = numberToBytesBE(Point.Fn.ORDER / 3n, bytes)
    const [key, compressed] = [getPublicKey(secret, false), getPublicKey(secret, true)]
    const { r, s } = Signature.fromBytes(sign(digest(hash, message), secret, { prehash: false, lowS: true }))
    const [low, high] = [new Signature(r, s), new Signature(r, Point.Fn.ORDER - s)]
    const [der, compact] = [low.toBytes('der'), low.toBytes('compact')]
    const padded = node(0x30, ...[r, s].map((it) => node(0x02, numberToBytesBE(it, bytes + 2))))
    const of = (name: string, encoding: string, valid: boolean, signature: Uint8Array, point = key) =>
      vector(name, `${curve} ${hash} ${encoding}`, valid, point, signature)
    yield of('ordinary', 'der', true, der)
    yield of('high s', 'compact', true, high.toBytes('compact'))
    yield { ...of('another message', 'der', false, der), message: '00' }
    if (curve !== 'p256') continue
    yield of('compressed key', 'der', true, der, compressed)
    yield of('hybrid key', 'der', false, der, key.with(0, (compressed[0] as number) + 4))
    yield of('key off the curve', 'der', false, der, key.with(64, (key[64] as number) ^ 1))
    yield of('byte after the end', 'der', false, concatBytes(der, Uint8Array.of(0)))
    yield of('r and s are 0', 'compact', false, new Uint8Array(64))
    for (const encoding of ['der', 'loose']) {
      yield of('leading zeros', encoding, encoding === 'loose', padded)
      yield of('r and s without DER', encoding, encoding === 'loose', compact)
      yield of('long form of the length', encoding, encoding === 'loose', Uint8Array.of(0x30, 0x81, ...der.slice(1)))
    }
    yield vector('ordinary', 'p256', true, compressed, compact)
    yield vector('high s', 'p256', false, compressed, high.toBytes('compact'))
    yield vector('uncompressed key', 'p256', false, key, compact)
    yield vector('DER', 'p256', false, compressed, der)
  }
}

export const signatureVectors = () => [...ed25519Vectors(), ...ecdsaVectors()]

export function transactionVectors() {
  const network = digest('sha256', message)
  const secret = new Uint8Array(32).fill(7)
  const signers = { ed25519, p256 }
  const bodyOf = (keyType?: keyof typeof signers, more = {}, id: Uint8Array = network) =>
    encodeTransactionBody(id, {
      ...{ organization: 'nmi', contract: 'logbook', method: 'append', args: utf8('{}') },
      ...{ validUntilMs: 1_800_000_000_000, nonce: new Uint8Array(8).fill(1) },
      authentication: keyType
        ? { mode: 'signed', keyType, publicKey: toHex(signers[keyType].getPublicKey(secret)) }
        : { mode: 'vouched', client: 'client' },
      ...more,
    })
  const of = (name: string, valid: boolean, body: Uint8Array, keyType?: keyof typeof signers) => {
    const id = transactionId(nativeSuite.sha256, network, body)
    const signature = keyType ? signers[keyType].sign(transactionStatement(id), secret) : new Uint8Array()
    return { name, transaction: toHex(encodeTransaction(body, signature)), id: valid ? toHex(id) : null }
  }
  const cases = [
    of('vouched', true, bodyOf()),
    of('signed with Ed25519', true, bodyOf('ed25519'), 'ed25519'),
    of('signed with P-256', true, bodyOf('p256'), 'p256'),
    of('signed with another key', false, bodyOf('ed25519'), 'p256'),
    of('without its signature', false, bodyOf('ed25519')),
    of('vouched with a signature', false, bodyOf(), 'ed25519'),
    of('another network', false, bodyOf(undefined, {}, secret)),
    of('short nonce', false, bodyOf(undefined, { nonce: new Uint8Array(7) })),
    of('organization is no name', false, bodyOf(undefined, { organization: 'nmi\n' })),
    of('unknown field', false, concatBytes(bodyOf(), Uint8Array.of(0x58, 1))),
    of('repeated field', false, concatBytes(bodyOf(), bodyOf().slice(-10))),
    of('fields in another order', false, concatBytes(bodyOf().slice(5), bodyOf().slice(0, 5))),
  ]
  return { network: toHex(network), cases }
}
