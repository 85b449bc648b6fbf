import { p256 } from '@noble/curves/nist.js'
import { looseSignature } from '../base/crypto/ecdsa.js'
import type { ClientSigner } from './keys.js'

/** Returns a P-256 signature as replicas accept it: r || s with low s. A malformed one stays as it is, and they refuse it. */
export function withLowS(signature: Uint8Array): Uint8Array {
  const compact = looseSignature('p256', signature)
  if (compact === undefined) return signature
  const parsed = p256.Signature.fromBytes(compact)
  return parsed.hasHighS() ? new p256.Signature(parsed.r, p256.Point.Fn.neg(parsed.s)).toBytes() : compact
}

/**
 * Signs a statement, and returns the signature as replicas accept it. A device returns a P-256 signature with a high s half
 * of the time, which this makes low. The client does so for everything that it signs.
 * @example
 * const signature = await signWith(identity.signer, statement)
 */
export function signWith(signer: ClientSigner, statement: Uint8Array): Uint8Array | Promise<Uint8Array> {
  const signature = signer.sign(statement)
  if (signer.keyType !== 'p256') return signature
  return ArrayBuffer.isView(signature) ? withLowS(signature) : Promise.resolve(signature).then(withLowS)
}
