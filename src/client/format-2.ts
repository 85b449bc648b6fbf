import type { CryptoSuite } from '../base/crypto/index.ts'
import { isSignedBy, type Members } from '../protocol/chain/index.ts'
import { type Format2Statement, format2Statement, NO_REGENCY } from '../protocol/codec/format-2.ts'
import type { ReplicaSignature, View } from '../protocol/types/index.ts'
import { quorumOf } from '../protocol/types/quorum.ts'

/**
 * A certificate in the old ledger format 2, in which ACCEPT votes decided a value and PERSIST votes made its block
 * final.
 */
export interface Format2Certificate extends Format2Statement {
  readonly signatures: readonly ReplicaSignature[]
}

/** Returns why a format-2 certificate is invalid under a view's keys, or `undefined` if it is valid. */
export function format2CertificateProblem(
  certificate: Format2Certificate,
  { view, members }: { readonly view: View; readonly members: Members },
  { networkId, suite }: { readonly networkId: Uint8Array; readonly suite: CryptoSuite },
): string | undefined {
  const { kind, regency, signatures } = certificate
  if (certificate.view !== view.id) return `of view ${certificate.view}, not ${view.id}`
  if ((kind === 'persist') !== (regency === NO_REGENCY)) return `regency ${regency} with kind ${kind}`
  const { votes } = quorumOf(view.replicas.length)
  if (signatures.length < votes) return `${signatures.length} signatures, a quorum is ${votes}`
  const statement = format2Statement(networkId, certificate)
  let previous = -1
  for (const { replica, signature } of signatures) {
    if (replica <= previous) return 'signers are not ascending'
    if (!isSignedBy(suite, members, replica, statement, signature))
      return `the signature of replica ${replica} is wrong`
    previous = replica
  }
  return undefined
}
