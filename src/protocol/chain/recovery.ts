import { fromHex, fromUtf8, toHex } from '../../base/bytes.ts'
import { passesGate } from '../../base/crypto/ed25519-gate.ts'
import type { CryptoSuite } from '../../base/crypto/index.ts'
import { verifyStateProof } from '../../base/crypto/sparse-merkle.ts'
import { RECOVERY_REASON_LENGTH_MAX, recoveryBytes, recoveryDigest } from '../codec/recovery.ts'
import type {
  Digest,
  FinalityCertificate,
  Height,
  ProvenRecord,
  Recovery,
  RecoverySignature,
  View,
  ViewLink,
} from '../types/index.ts'
import { quorumOf } from '../types/quorum.ts'
import { isCertificateOf } from './certificates.ts'
import { isValidSignature } from './signatures.ts'

/**
 * Verifies recoveries (rule T3). When so many disks are lost that a view can no longer reach a quorum, administrators
 * sign a statement that starts a new view from a certified block, the "base".
 *
 * Verification needs only the genesis and the view links. The base header is certified, its state root proves the
 * administrators' keys, and administrators from a quorum of the old view's organizations must have signed.
 */

/** The view that a recovery replaces. */
export interface OldView {
  readonly view: View
  /** First height that the view orders. */
  readonly from: Height
  /** The view's hash. Unless a recovery started the view, the last header before it commits to this hash. */
  readonly hash: Digest
  /** Hash of the header below `from`. Absent if unknown. */
  readonly below?: Digest
}

export interface RecoveryChecks {
  readonly networkId: Uint8Array
  readonly suite: CryptoSuite
  /**
   * Explains why a certificate is invalid under the view that orders its height. Returns `undefined` if it is valid.
   */
  readonly certificateProblem: (certificate: FinalityCertificate) => string | undefined
  /** Returns whether a consensus key belongs to a known view. */
  readonly isKnownKey: (consensusKey: string) => boolean
}

/** A view link that contains a recovery statement, which may not have been verified yet. */
export type RecoveryLink = ViewLink & { readonly recovery: Recovery }

export const isRecovery = (link: ViewLink): link is RecoveryLink => link.recovery !== undefined

/** Returns whether two recoveries have the same content. Signatures are not compared. */
export function isSameRecovery({ networkId, suite }: RecoveryChecks, one: RecoveryLink, other: RecoveryLink): boolean {
  const digest = (link: RecoveryLink): string => toHex(recoveryDigest(suite.sha256, networkId, link))
  return digest(one) === digest(other)
}

/**
 * Explains why a recovery is invalid. Returns `undefined` if it is valid. Every signature must be valid, not just a
 * quorum of them. Cheap checks come first.
 */
export function recoveryProblem(link: RecoveryLink, old: OldView, checks: RecoveryChecks): string | undefined {
  return (
    statementProblem(link, old, checks) ??
    signersProblem(link, old, checks) ??
    checks.certificateProblem(link.certificate)
  )
}

/** Explains why the content of a statement is invalid, signatures aside. Returns `undefined` if it is valid. */
export function statementProblem(link: RecoveryLink, old: OldView, checks: RecoveryChecks): string | undefined {
  const { view, recovery } = link
  if (view.id !== old.view.id + 1) return `it names view ${view.id - 1}, not ${old.view.id}`
  const { reason, timeMs } = recovery
  if (reason.trim() === '' || reason.length > RECOVERY_REASON_LENGTH_MAX) return 'its reason is empty or too long'
  if (!Number.isSafeInteger(timeMs) || timeMs <= 0) return 'its time is invalid'
  return baseProblem(link, old) ?? membersProblem(view, old.view, checks)
}

/**
 * Checks a recovery's base. It must be a block of the old view other than that view's last block, or the block just
 * before the old view.
 */
function baseProblem({ sealed, certificate }: RecoveryLink, { view, from, hash, below }: OldView): string | undefined {
  const { height } = sealed.header
  if (height === 0) return 'its base is the genesis, so no block was final'
  if (height < from - 1) return `its base ${height} is below view ${view.id}, which begins at ${from}`
  if (!isCertificateOf(certificate, sealed)) return 'the certificate is for another block'
  if (height >= from) return sealed.header.view === hash ? undefined : `the header of its base ends view ${view.id}`
  return below === undefined || below === sealed.hash ? undefined : `view ${view.id} begins above another header`
}

/** Checks that every member of the new view was a member of the old one, and has a new key. */
function membersProblem({ replicas }: View, old: View, { isKnownKey }: RecoveryChecks): string | undefined {
  if (replicas.length === 0) return 'the new view has no replica'
  for (const { id, organization, consensusKey } of replicas) {
    const isMember = old.replicas.some((replica) => replica.id === id && replica.organization === organization)
    if (!isMember) return `replica ${id} of ${organization} is not in view ${old.id}`
    const key = fromHex(consensusKey, 32)
    if (key === undefined || !passesGate(key)) return `the key of replica ${id} is malformed`
    if (isKnownKey(consensusKey)) return `the key of replica ${id} is not new`
  }
  for (const field of ['id', 'consensusKey', 'peerId'] as const) {
    if (new Set(replicas.map((replica) => replica[field])).size < replicas.length)
      return `two replicas have the same ${field}`
  }
  return undefined
}

function signersProblem(link: RecoveryLink, old: OldView, checks: RecoveryChecks): string | undefined {
  const { signatures } = link.recovery
  const organizations = signatures.map(({ organization }) => organization)
  const isAscending = organizations.every((name, i) => i === 0 || (organizations[i - 1] as string) < name)
  if (!isAscending) return 'the signatures are not sorted by organization, or an organization signed twice'
  const { votes } = quorumOf(old.view.replicas.length)
  if (signatures.length < votes) return `${signatures.length} organizations signed, but ${votes} are needed`
  for (const signature of signatures) {
    const problem = signatureProblem(link, signature, old.view, checks)
    if (problem !== undefined) return problem
  }
  return undefined
}

/** Explains why a signature does not count for its organization. Returns `undefined` if it does. */
export function signatureProblem(
  link: RecoveryLink,
  signature: RecoverySignature,
  old: View,
  { networkId, suite }: RecoveryChecks,
): string | undefined {
  const { organization, publicKey, keyType } = signature
  if (!old.replicas.some((replica) => replica.organization === organization)) {
    return `${organization} runs no replica of view ${old.id}`
  }
  const problem = administratorProblem(suite, link.sealed.header.stateRoot, signature)
  if (problem !== undefined) return problem
  const message = recoveryBytes(recoveryDigest(suite.sha256, networkId, link))
  const key = fromHex(publicKey) ?? new Uint8Array()
  return isValidSignature(suite, { keyType, publicKey: key, message, signature: signature.signature })
    ? undefined
    : `the signature of ${organization} is wrong`
}

/**
 * Checks the proof that a key belonged to an active administrator at the recovery's base. Returns the problem, or
 * `undefined` if there is none.
 */
export function administratorProblem(
  suite: CryptoSuite,
  stateRoot: Digest,
  administrator: Omit<RecoverySignature, 'signature'>,
): string | undefined {
  const { organization, publicKey, keyType, key, standing } = administrator
  const root = fromHex(stateRoot, 32) as Uint8Array
  const isProven = (name: string, { value, siblings }: ProvenRecord): boolean =>
    verifyStateProof(suite.sha256, root, `identity/${name}`, value, { siblings })
  if (!isProven(`keys/${publicKey}`, key)) return `the key of ${organization} is not proven to be in the state`
  if (!isProven(`organizations/${organization}`, standing)) return `${organization} is not proven to be in the state`
  const member = readJson(key)
  const isAdmin = member.organization === organization && member.kind === 'admin' && member.keyType === keyType
  if (!isAdmin) return `the key does not belong to an administrator of ${organization}`
  if (member.retired !== false) return `the key of ${organization} is retired`
  return readJson(standing).ended === undefined ? undefined : `${organization} was expelled`
}

/** Parses a state record. It has been proven against the state root, so it is known to be valid JSON. */
function readJson({ value }: ProvenRecord): Readonly<Record<string, unknown>> {
  return (JSON.parse(fromUtf8(value) ?? 'null') ?? {}) as Readonly<Record<string, unknown>>
}

/**
 * Returns the error message for a block that the old view certified above the recovery's base, and that is therefore
 * abandoned.
 */
export const leftBehind = (height: Height, view: number, base: Height): string =>
  `block ${height} was certified by view ${view} but the recovery at height ${base} left it behind`
