import { AsnConvert } from '@peculiar/asn1-schema'
import * as asn from '@peculiar/asn1-x509'
import { fromBER, Integer } from 'asn1js'
import { isSignatureOf, signatureFlawOf, signatureSchemeOf } from './algorithms.ts'
import { ASN1_DEPTH_MAX } from './der.ts'
import type { Profile } from './profile.ts'
import { extensionFlawOf, extensionOf, nameOf, pointNamesOf, reasonsOf, serialOf } from './x509.ts'

/** Reads a certificate revocation list (RFC 5280, section 5). */

export interface RevocationList {
  readonly der: Uint8Array
  /** The issuer's name, normalized by `nameOf`. */
  readonly issuer: string
  readonly issuedMs: number
  /** When the next list is due. If the list does not state this, it is `issuedMs`, so the list covers no later time. */
  readonly dueMs: number
  readonly number: bigint | undefined
  /** For a delta list, the number of the complete list that it updates. `undefined` for a complete list. */
  readonly baseNumber: bigint | undefined
  /**
   * Revoked certificates that expired at this time or later are still included in the list. Those that expired earlier
   * may be omitted.
   */
  readonly keepsExpiredFromMs: number
  readonly scope: Scope
  /** Entries for the issuer's own certificates, by serial number. */
  readonly entries: ReadonlyMap<string, readonly Entry[]>
  /** Why the list must not be used, phrased to follow the words "the list". */
  readonly flaw: string | undefined
  /** The object identifier of the signature algorithm. */
  readonly signatureAlgorithm: string
  readonly isSignedBy: (issuer: Profile) => boolean
}

/** The issuing distribution point: the certificates and reasons that a list covers. */
interface Scope {
  /** An id that is the same for all lists with the same scope. */
  readonly id: string
  /** The distribution points that the list covers, or `undefined` if it covers all. */
  readonly names: readonly string[] | undefined
  readonly onlyCas: boolean
  readonly onlyUsers: boolean
  readonly reasons: number
}

export interface Entry {
  /**
   * The kind of entry. `retired` means revoked for a stated reason that casts no doubt on the key (RFC 3161, section
   * 4).
   */
  readonly kind: 'revoked' | 'retired' | 'on-hold' | 'removed'
  /** Time of the revocation, or the invalidity date if that is earlier. */
  readonly sinceMs: number
}

/**
 * Maximum number of ASN.1 values in a revocation list. Each entry has 3 to 12.
 * @limit values. Beyond the limit: `dcc/bad-trust-file`
 */
const VALUES_MAX = 500_000

const EXPIRED_CERTS_ON_CRL = '2.5.29.60'
const OF_LIST = [
  asn.id_ce_authorityKeyIdentifier,
  asn.id_ce_cRLNumber,
  asn.id_ce_deltaCRLIndicator,
  asn.id_ce_issuingDistributionPoint,
  EXPIRED_CERTS_ON_CRL,
]
const OF_ENTRY = [asn.id_ce_cRLReasons, asn.id_ce_invalidityDate]
const KINDS: Readonly<Record<number, Entry['kind']>> = {
  [asn.CRLReasons.unspecified]: 'retired',
  [asn.CRLReasons.affiliationChanged]: 'retired',
  [asn.CRLReasons.superseded]: 'retired',
  [asn.CRLReasons.cessationOfOperation]: 'retired',
  [asn.CRLReasons.certificateHold]: 'on-hold',
  [asn.CRLReasons.removeFromCRL]: 'removed',
}

/** @throws Error if the list is damaged or too large */
export function parseRevocationList(der: Uint8Array): RevocationList {
  const berOptions = { maxNodes: VALUES_MAX, maxDepth: ASN1_DEPTH_MAX }
  const list = AsnConvert.parse(der, asn.CertificateList, { berOptions })
  const { tbsCertList: body, signatureAlgorithm } = list
  const all = body.crlExtensions ?? []
  const stated = extensionOf(all, asn.id_ce_issuingDistributionPoint, asn.IssuingDistributionPoint)
  const point = stated ?? new asn.IssuingDistributionPoint()
  const issuedMs = msOf(body.thisUpdate)
  const keeps = extensionOf(all, EXPIRED_CERTS_ON_CRL, asn.Time)
  const { entries, flaw } = entriesOf(body, point.indirectCRL)
  return {
    der,
    issuer: nameOf(body.issuer),
    issuedMs,
    dueMs: msOf(body.nextUpdate ?? body.thisUpdate),
    number: integerOf(all, asn.id_ce_cRLNumber),
    baseNumber: integerOf(all, asn.id_ce_deltaCRLIndicator),
    keepsExpiredFromMs: keeps === undefined ? issuedMs : msOf(keeps),
    scope: scopeOf(point, body.issuer),
    entries,
    flaw:
      signatureFlawOf(signatureAlgorithm) ??
      extensionFlawOf(all, OF_LIST) ??
      (point.onlyContainsAttributeCerts ? 'covers only attribute certificates' : flaw),
    signatureAlgorithm: signatureAlgorithm.algorithm,
    isSignedBy: verifierOf(list),
  }
}

const msOf = (time: asn.Time): number => time.getTime().getTime()

function scopeOf(point: asn.IssuingDistributionPoint, issuer: asn.Name): Scope {
  const scope = {
    names: point.distributionPoint === undefined ? undefined : pointNamesOf(point.distributionPoint, issuer),
    onlyCas: point.onlyContainsCACerts,
    onlyUsers: point.onlyContainsUserCerts,
    reasons: reasonsOf(point.onlySomeReasons),
  }
  return { id: JSON.stringify(scope), ...scope }
}

/** Reads a CRL number as a bigint, because it can have up to 20 bytes. */
function integerOf(all: readonly asn.Extension[], id: string): bigint | undefined {
  const found = all.find(({ extnID }) => extnID === id)
  if (found === undefined) return undefined
  const { result } = fromBER(found.extnValue.buffer)
  if (!(result instanceof Integer) || found.extnValue.byteLength > 32) throw new Error('its number is damaged')
  return result.toBigInt()
}

function entriesOf(body: asn.TBSCertList, isIndirect: boolean): Pick<RevocationList, 'entries' | 'flaw'> {
  const entries = new Map<string, Entry[]>()
  const issuer = nameOf(body.issuer)
  const understood = isIndirect ? [...OF_ENTRY, asn.id_ce_certificateIssuer] : OF_ENTRY
  let isOwn = true
  for (const { userCertificate, revocationDate, crlEntryExtensions: all = [] } of body.revokedCertificates ?? []) {
    const flaw = extensionFlawOf(all, understood)
    if (flaw !== undefined) return { entries, flaw: `has an entry that ${flaw}` }
    // In an indirect list, the issuer that an entry names also applies to the following entries.
    const names = isIndirect ? extensionOf(all, asn.id_ce_certificateIssuer, asn.CertificateIssuer) : undefined
    if (names !== undefined) isOwn = names.some(({ directoryName: it }) => it !== undefined && nameOf(it) === issuer)
    if (!isOwn) continue
    // If no reason is given, assume that the key was compromised.
    const reason = extensionOf(all, asn.id_ce_cRLReasons, asn.CRLReason)?.reason ?? asn.CRLReasons.keyCompromise
    const invalidMs = extensionOf(all, asn.id_ce_invalidityDate, asn.InvalidityDate)?.value.getTime()
    const sinceMs = Math.min(msOf(revocationDate), invalidMs ?? Number.POSITIVE_INFINITY)
    const serial = serialOf(userCertificate)
    const known = entries.get(serial) ?? []
    known.push({ kind: KINDS[reason] ?? 'revoked', sinceMs })
    entries.set(serial, known)
  }
  return { entries, flaw: undefined }
}

/**
 * Returns a signature check that caches its results, because many candidate chains share an issuer and lists can be
 * large.
 */
function verifierOf(list: asn.CertificateList): RevocationList['isSignedBy'] {
  if (list.tbsCertListRaw === undefined) throw new Error('it has no content')
  const signed = Buffer.from(list.tbsCertListRaw)
  const signature = Buffer.from(list.signature)
  const scheme = signatureSchemeOf(list.signatureAlgorithm)
  const results = new WeakMap<Profile, boolean>()
  return (issuer) => {
    const result =
      results.get(issuer) ?? (scheme !== undefined && isSignatureOf(issuer.x509, scheme, signed, signature))
    results.set(issuer, result)
    return result
  }
}
