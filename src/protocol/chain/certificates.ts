import type { CryptoSuite } from '../../base/crypto/index.ts'
import { statementBytes } from '../codec/statements.ts'
import {
  type Certificate,
  type Finality,
  type FinalityCertificate,
  LIMITS,
  type ReplicaId,
  type SealedHeader,
  type View,
  type VoteKind,
} from '../types/index.ts'
import { quorumOf } from '../types/quorum.ts'
import { isSignedBy, type Members } from './members.ts'

/** Verifies the signature of one replica in a certificate. The caller knows the keys and the network. */
export type VoteVerifier = (certificate: Certificate, replica: ReplicaId, signature: Uint8Array) => boolean

/**
 * Returns why a certificate is malformed, or `undefined` if it is well-formed. It must have the expected kind and view,
 * and list at least a quorum of distinct members. They must be in ascending order, so that a set of signers has only
 * one encoding. Signatures are not verified.
 */
export function certificateProblem(certificate: Certificate, kind: VoteKind, view: View): string | undefined {
  if (certificate.kind !== kind) return `the certificate has kind ${certificate.kind}, not ${kind}`
  if (certificate.view !== view.id) return `of view ${certificate.view}, not ${view.id}`
  if (certificate.cid < 1 || certificate.regency < 1) return 'instances and regencies count from 1'
  // Reject a fractional regency. The signed statement contains only its integer part, so the signatures would still
  // verify.
  if (!Number.isSafeInteger(certificate.regency)) return 'the regency is not an integer'
  const members = new Set(view.replicas.map((replica) => replica.id))
  let previous = -1
  for (const { replica } of certificate.signatures) {
    if (replica <= previous) return 'signers are not ascending'
    if (!members.has(replica)) return `replica ${replica} is not in view ${view.id}`
    previous = replica
  }
  const { votes } = quorumOf(view.replicas.length)
  const count = certificate.signatures.length
  return count < votes ? `${count} signatures, a quorum is ${votes}` : undefined
}

/**
 * Explains why a certificate is invalid, signatures included. Returns `undefined` if it is valid. Every signature must
 * be valid, not just a quorum of them.
 */
export function verifyCertificate(
  certificate: Certificate,
  kind: VoteKind,
  view: View,
  verifies: VoteVerifier,
): string | undefined {
  const problem = certificateProblem(certificate, kind, view)
  if (problem !== undefined) return problem
  const bad = certificate.signatures.find(({ replica, signature }) => !verifies(certificate, replica, signature))
  return bad === undefined ? undefined : `the signature of replica ${bad.replica} is wrong`
}

/**
 * Explains why a finality certificate is invalid under the keys of a view. Returns `undefined` if it is valid (rule
 * N6).
 */
export function finalityProblem(
  certificate: FinalityCertificate,
  { view, members }: { readonly view: View; readonly members: Members },
  { networkId, suite }: { readonly networkId: Uint8Array; readonly suite: CryptoSuite },
): string | undefined {
  const statement = statementBytes(networkId, certificate)
  return verifyCertificate(certificate, 'accept', view, (_, replica, signature) =>
    isSignedBy(suite, members, replica, statement, signature),
  )
}

/** Returns whether a certificate is for this header. Does not verify signatures. */
export const isCertificateOf = (
  { cid: height, digest, header: hash }: FinalityCertificate,
  { header, hash: own }: SealedHeader,
): boolean => height === header.height && digest === header.value && hash === own

/**
 * Checks that a hash chain links a header to its finality certificate (rule N6). Returns the problem, or `undefined` if
 * there is none. Does not verify the certificate's signatures.
 */
export function chainProblem(sealed: SealedHeader, { headers, certificate }: Finality): string | undefined {
  if (headers.length > LIMITS.windowMax) return `too many headers (${headers.length}) lead to the certificate`
  let below = sealed
  for (const above of headers) {
    if (above.header.height !== below.header.height + 1 || above.header.previous !== below.hash) {
      return `the header of height ${above.header.height} does not follow the one below`
    }
    below = above
  }
  return isCertificateOf(certificate, below) ? undefined : 'the certificate is for another block'
}
