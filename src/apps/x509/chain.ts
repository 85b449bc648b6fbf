import type { X509Certificate } from 'node:crypto'
import { missingSupportOf } from './post-quantum.ts'
import type { Profile } from './profile.ts'
import { profileOf } from './x509.ts'

/** Builds and validates chains of certificates (RFC 5280, section 6.1). */

/**
 * A certificate chain. The signer comes first, and each certificate is signed by the next one. A complete chain ends
 * with a trust anchor.
 */
export type Chain = readonly Profile[]

/**
 * Maximum length of a certificate chain.
 * @limit certificates. Beyond the limit: The signer is not trusted.
 */
export const CHAIN_MAX = 8
/**
 * Maximum number of X.509 certificates in a signed container.
 * @limit certificates. Beyond the limit: Further ones are not used.
 */
const CERTIFICATES_MAX = 100
/**
 * Maximum number of issuers tried in one search for certificate chains, or for the certificates and lists in one time
 * stamp.
 *
 * CAs that certify each other form exponentially many chains.
 * @bound issuers. Beyond the limit: The search stops. The signer is not trusted unless a valid chain was already found.
 * The time stamp is invalid.
 */
export const LINKS_MAX = 1000

export interface Search {
  /** The chains that were found, shortest first. */
  readonly chains: readonly Chain[]
  /** A description of the limit that cut the search short, if any. */
  readonly limit: string | undefined
}

/**
 * Finds the chains from a signer to the anchors. It verifies their signatures, except those that
 * `missingSupportIn` reports, and leaves the other checks to `chainFlawOf`.
 */
export function findChains(
  signer: Profile,
  others: readonly X509Certificate[],
  anchors: readonly X509Certificate[],
): Search {
  const trusted = new Set(anchors.map(idOf))
  const isAnchor = ({ x509 }: Profile): boolean => trusted.has(idOf(x509))
  const given = distinct(others)
  const issuers = distinct([...anchors, ...given.slice(0, CERTIFICATES_MAX)]).flatMap((it) => profileOf(it) ?? [])
  let limit = given.length > CERTIFICATES_MAX ? `${CERTIFICATES_MAX} certificates in a signature` : undefined
  let links = 0
  const verified = new Map<string, boolean>()
  const queue: Chain[] = [[signer]]
  search: for (const chain of queue) {
    const last = chain.at(-1) as Profile
    if (isAnchor(last)) continue
    for (const issuer of issuers) {
      if (issuer.subject !== last.issuer || chain.some(({ x509 }) => x509.raw.equals(issuer.x509.raw))) continue
      links += 1
      if (links > LINKS_MAX) {
        limit = `${LINKS_MAX} attempts`
        break search
      }
      const link = `${idOf(last.x509)} ${idOf(issuer.x509)}`
      if (!verified.has(link)) verified.set(link, mayBeSignedBy(last, issuer))
      if (!verified.get(link)) continue
      if (chain.length < CHAIN_MAX) queue.push([...chain, issuer])
      else limit ??= `${CHAIN_MAX} certificates in a chain`
    }
  }
  return { chains: queue.filter((chain) => isAnchor(chain.at(-1) as Profile)), limit }
}

const idOf = ({ fingerprint256 }: X509Certificate): string => fingerprint256

const distinct = (all: readonly X509Certificate[]): readonly X509Certificate[] => [
  ...new Map(all.map((it) => [idOf(it), it])).values(),
]

/** Returns whether a signature fits the issuer's key type, but this Node cannot verify it. */
export const isUnverifiable = ({ signatureAlgorithm }: Pick<Profile, 'signatureAlgorithm'>, issuer: Profile): boolean =>
  signatureAlgorithm === issuer.keyAlgorithm && missingSupportOf(signatureAlgorithm) !== undefined

export const mayBeSignedBy = (certificate: Profile, issuer: Profile): boolean =>
  isUnverifiable(certificate, issuer) || isSignedBy(certificate, issuer)

/** Returns why this Node cannot verify a signature in the chain, or `undefined`. The anchor's own does not matter. */
export const missingSupportIn = (chain: Chain): string | undefined =>
  chain.slice(0, -1).flatMap((it) => missingSupportOf(it.signatureAlgorithm) ?? [])[0]

export function isSignedBy({ x509 }: Profile, issuer: Profile): boolean {
  try {
    return x509.verify(issuer.x509.publicKey)
  } catch {
    // This issuer's key type does not match the signature.
    return false
  }
}

/** The kind of data that the signer's certificate must be valid for. */
export type Purpose = 'documents' | 'time-stamps'

/** Returns why a chain is invalid at a given time, or `undefined`. An anchor's own constraints are enforced too. */
export function chainFlawOf(chain: Chain, atMs: number, purpose: Purpose): string | undefined {
  for (const [index, certificate] of chain.entries()) {
    const flaw =
      (index === 0 ? signerFlawOf(certificate, purpose) : issuerFlawOf(certificate, chain.slice(1, index))) ??
      certificate.flaw ??
      (index === chain.length - 1 ? undefined : certificate.signatureFlaw) ??
      validityFlawOf(certificate, atMs)
    if (flaw !== undefined) return `the certificate of ${certificate.name} ${flaw}`
  }
  return undefined
}

function signerFlawOf({ maySign, isForDocuments, isForTimeStamps }: Profile, purpose: Purpose): string | undefined {
  if (!maySign) return 'has a key usage that does not allow signatures'
  if (purpose === 'time-stamps') return isForTimeStamps ? undefined : 'is not a time-stamping certificate'
  return isForDocuments ? undefined : 'has an extended key usage that does not allow signing documents'
}

/** @param below the CAs between this one and the signer */
function issuerFlawOf({ isCa, maySignCertificates, pathLength }: Profile, below: Chain): string | undefined {
  if (!isCa) return 'is not a CA certificate'
  if (!maySignCertificates) return 'has a key usage that does not allow signing certificates'
  const length = below.filter(({ subject, issuer }) => subject !== issuer).length
  return length <= pathLength ? undefined : `allows a path length of ${pathLength}, and the chain has ${length}`
}

function validityFlawOf({ fromMs, toMs, x509 }: Profile, atMs: number): string | undefined {
  return fromMs <= atMs && atMs <= toMs ? undefined : `was valid from ${x509.validFrom} to ${x509.validTo}`
}
