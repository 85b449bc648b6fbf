import { fromHex } from '../../base/bytes.ts'
import { looseSignature, signatureFromDer } from '../../base/crypto/ecdsa.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { verifyRsa } from '../../base/crypto/rsa.ts'
import type { PublicKey } from '../../metrology/formats/frozen/public-key.ts'

export const HASHES = ['sha256', 'sha384', 'sha512'] as const
type Hash = (typeof HASHES)[number]

export function isSignedBy({ key, curve }: PublicKey, hash: Hash, bytes: Uint8Array, signature: Uint8Array): boolean {
  const point = fromHex(key) ?? new Uint8Array()
  if (curve === 'ed25519') return nativeSuite.verifyEd25519(point, bytes, signature)
  if (curve === 'rsa') return verifyRsa({ curve, hash }, point, bytes, signature)
  const compact = signatureFromDer(curve, signature) ?? looseSignature(curve, signature)
  return compact !== undefined && nativeSuite.verifyEcdsa({ curve, hash, encoding: 'compact' }, point, bytes, compact)
}
