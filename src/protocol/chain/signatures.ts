import { fromHex } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/index.ts'
import { digestBytes, statementBytes, transactionStatement } from '../codec/statements.ts'
import type { SignatureJob } from '../ports.ts'
import type { Batch, Digest, Transaction, ViewId } from '../types/index.ts'

/** Returns the bytes that the author of a batch signs. */
export const batchStatement = (networkId: Uint8Array, view: ViewId, digest: Digest): Uint8Array =>
  statementBytes(networkId, { view, kind: 'batch', regency: 0, height: 0, digest })

/**
 * Finds a transaction that the batch's author vouched for without being allowed to. A replica may vouch only for its
 * own organization's clients.
 */
export const foreignVouching = ({ transactions }: Batch, organization: string | undefined): Transaction | undefined =>
  transactions.find(
    ({ authentication, organization: own }) => authentication.mode === 'vouched' && own !== organization,
  )

/** Returns the client signature that a transaction needs. A vouched transaction needs none. */
export function clientSignature({ authentication, id, signature }: Transaction): SignatureJob | undefined {
  if (authentication.mode === 'vouched') return undefined
  const publicKey = fromHex(authentication.publicKey) ?? new Uint8Array()
  return { keyType: authentication.keyType, publicKey, message: transactionStatement(digestBytes(id)), signature }
}

/** Verifies a signature of a client or an administrator, by the type of the key. */
export const isValidSignature = (
  suite: Pick<CryptoSuite, 'verifyEd25519' | 'verifyP256'>,
  { keyType, publicKey, message, signature }: SignatureJob,
): boolean =>
  keyType === 'ed25519'
    ? suite.verifyEd25519(publicKey, message, signature)
    : suite.verifyP256(publicKey, message, signature)
