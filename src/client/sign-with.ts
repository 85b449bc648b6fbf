import { p256 } from '@noble/curves/nist.js'
import { looseSignature } from '../base/crypto/ecdsa.ts'
import type { ClientSigner } from './keys.ts'

/**
 * Normalizes a P-256 signature to the form that replicas accept: r || s with low s. A malformed signature is returned
 * unchanged, and replicas will reject it.
 */
export function withLowS(signature: Uint8Array): Uint8Array {
  const compact = looseSignature('p256', signature)
  if (compact === undefined) return signature
  const parsed = p256.Signature.fromBytes(compact)
  return parsed.hasHighS() ? new p256.Signature(parsed.r, p256.Point.Fn.neg(parsed.s)).toBytes() : compact
}

/** The last queued signature request of each asynchronous signer. */
const pending = new WeakMap<ClientSigner, Promise<Uint8Array>>()

/**
 * Requests one signature at a time, because hardware keys have few sessions. If a request fails, those queued behind it
 * fail too, so that repeated wrong PINs do not lock the device.
 */
function signInTurn(signer: ClientSigner, statement: Uint8Array): Uint8Array | Promise<Uint8Array> {
  const signature = pending.get(signer)?.then(() => signer.sign(statement)) ?? signer.sign(statement)
  if (ArrayBuffer.isView(signature)) return signature
  const last: Promise<Uint8Array> = Promise.resolve(signature).finally(() => {
    if (pending.get(signer) === last) pending.delete(signer)
  })
  pending.set(signer, last)
  return last
}

/**
 * Signs a statement, and returns the signature in the form that replicas accept. P-256 signatures are normalized to
 * low-S, because devices return a high S half the time. The client uses this for everything it signs. Each signer is
 * asked for one signature at a time.
 * @example
 * const signature = await signWith(identity.signer, statement)
 */
export function signWith(signer: ClientSigner, statement: Uint8Array): Uint8Array | Promise<Uint8Array> {
  const signature = signInTurn(signer, statement)
  if (signer.keyType !== 'p256') return signature
  return ArrayBuffer.isView(signature) ? withLowS(signature) : Promise.resolve(signature).then(withLowS)
}
