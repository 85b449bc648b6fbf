import type { X509Certificate } from 'node:crypto'
import { AsnConvert, AsnProp, AsnPropTypes } from '@peculiar/asn1-schema'
import * as asn from '@peculiar/asn1-x509'
import { keyFlawOf, signatureFlawOf } from './algorithms.ts'
import { parameterSetOf } from './post-quantum.ts'
import { oneLine, type Profile } from './profile.ts'

/** Reads the fields of an X.509 certificate that path validation needs (RFC 5280, section 4). */

// The library's schema matches no valid X.400 address, which would make a certificate or token that has one unreadable.
AsnProp({ type: AsnPropTypes.Any, context: 3, implicit: true, repeated: 'sequence' })(
  asn.GeneralName.prototype,
  'x400Address',
)

/** A bit mask of all revocation reasons. Bit 0 is unused. */
export const ALL_REASONS = 0x1fe

/**
 * The extensions that may be marked critical. Any policy is acceptable, so the policy extensions matter only if a CA
 * requires an explicit policy.
 */
const UNDERSTOOD = [
  asn.id_ce_basicConstraints,
  asn.id_ce_keyUsage,
  asn.id_ce_extKeyUsage,
  asn.id_ce_subjectAltName,
  asn.id_ce_cRLDistributionPoints,
  asn.id_ce_certificatePolicies,
  asn.id_ce_policyMappings,
  asn.id_ce_policyConstraints,
  asn.id_ce_inhibitAnyPolicy,
  asn.id_ce_nameConstraints,
]

/**
 * Extended key usages that allow signing documents: any purpose, e-mail protection, and document signing as defined by
 * RFC 9336, Microsoft and Adobe.
 */
const DOCUMENT_PURPOSES = [
  '2.5.29.37.0',
  '1.3.6.1.5.5.7.3.4',
  '1.3.6.1.5.5.7.3.36',
  '1.3.6.1.4.1.311.10.3.12',
  '1.2.840.113583.1.1.5',
]

/** Caches parsed certificates, because the same anchors are used for every chain. */
const profiles = new WeakMap<X509Certificate, Profile>()

/** @returns `undefined` if the certificate, its key or one of its extensions is damaged */
export function profileOf(x509: X509Certificate): Profile | undefined {
  try {
    if (!profiles.has(x509)) profiles.set(x509, readProfile(x509))
    return profiles.get(x509)
  } catch {
    return undefined
  }
}

function readProfile(x509: X509Certificate): Profile {
  const { tbsCertificate: body, signatureAlgorithm } = AsnConvert.parse(x509.raw, asn.Certificate)
  const all = [...(body.extensions ?? [])]
  const basic = extensionOf(all, asn.id_ce_basicConstraints, asn.BasicConstraints)
  const usage = extensionOf(all, asn.id_ce_keyUsage, asn.KeyUsage)
  const purposes = extensionOf(all, asn.id_ce_extKeyUsage, asn.ExtendedKeyUsage)
  const points = [...(extensionOf(all, asn.id_ce_cRLDistributionPoints, asn.CRLDistributionPoints) ?? [])]
  const allows = (flags: number): boolean => usage === undefined || (bitsOf(usage) & flags) !== 0
  return {
    x509,
    name: oneLine(x509.subject),
    subject: nameOf(body.subject),
    issuer: nameOf(body.issuer),
    serial: serialOf(body.serialNumber),
    keyAlgorithm: body.subjectPublicKeyInfo.algorithm.algorithm,
    signatureAlgorithm: signatureAlgorithm.algorithm,
    fromMs: body.validity.notBefore.getTime().getTime(),
    toMs: body.validity.notAfter.getTime().getTime(),
    isCa: basic?.cA === true,
    pathLength: Number(basic?.pathLenConstraint ?? Number.POSITIVE_INFINITY),
    maySign: allows(asn.KeyUsageFlags.digitalSignature | asn.KeyUsageFlags.nonRepudiation),
    maySignCertificates: allows(asn.KeyUsageFlags.keyCertSign),
    maySignLists: allows(asn.KeyUsageFlags.cRLSign),
    isForDocuments: purposes === undefined || DOCUMENT_PURPOSES.some((it) => purposes.includes(it)),
    isForTimeStamps:
      purposes?.join() === asn.id_kp_timeStamping &&
      all.some((it) => it.extnID === asn.id_ce_extKeyUsage && it.critical),
    points: points.flatMap(({ distributionPoint, reasons, cRLIssuer }) =>
      distributionPoint === undefined || cRLIssuer !== undefined
        ? []
        : [{ names: pointNamesOf(distributionPoint, body.issuer), reasons: reasonsOf(reasons) }],
    ),
    flaw: extensionFlawOf(all, UNDERSTOOD) ?? constraintFlawOf(all) ?? subjectKeyFlawOf(x509, body, usage),
    signatureFlaw: signatureFlawOf(signatureAlgorithm),
  }
}

/** The key usages that RFC 9881 and RFC 9909 forbid. */
const ENCRYPTION =
  asn.KeyUsageFlags.keyEncipherment |
  asn.KeyUsageFlags.dataEncipherment |
  asn.KeyUsageFlags.keyAgreement |
  asn.KeyUsageFlags.encipherOnly |
  asn.KeyUsageFlags.decipherOnly

/** Judges a post-quantum key without importing it, so that the result is the same on every Node. */
function subjectKeyFlawOf(
  x509: X509Certificate,
  { subjectPublicKeyInfo: { algorithm, subjectPublicKey } }: asn.TBSCertificate,
  usage: asn.KeyUsage | undefined,
): string | undefined {
  const set = parameterSetOf(algorithm.algorithm)
  if (set === undefined) return keyFlawOf(x509.publicKey)
  if (algorithm.parameters !== undefined || subjectPublicKey.byteLength !== set.keyBytes) return 'has a malformed key'
  const mayEncrypt = usage !== undefined && (bitsOf(usage) & ENCRYPTION) !== 0
  return mayEncrypt ? 'has a key usage that allows encryption with a signature key' : undefined
}

function constraintFlawOf(all: readonly asn.Extension[]): string | undefined {
  if (all.some(({ extnID }) => extnID === asn.id_ce_nameConstraints)) {
    return 'has name constraints, which are not evaluated'
  }
  const policy = extensionOf(all, asn.id_ce_policyConstraints, asn.PolicyConstraints)
  return policy?.requireExplicitPolicy === undefined ? undefined : 'requires a policy, which is not evaluated'
}

/**
 * Returns why the extensions of a certificate, a revocation list or a list entry forbid its use, or `undefined` if they
 * do not.
 */
export function extensionFlawOf(all: readonly asn.Extension[], understood: readonly string[]): string | undefined {
  const unknown = all.find(({ extnID, critical }) => critical && !understood.includes(extnID))
  if (unknown !== undefined) return `has the unknown critical extension ${unknown.extnID}`
  return new Set(all.map(({ extnID }) => extnID)).size < all.length ? 'has a duplicate extension' : undefined
}

/** @throws Error if the extension is damaged */
export function extensionOf<T>(all: readonly asn.Extension[], id: string, type: new () => T): T | undefined {
  const found = all.find(({ extnID }) => extnID === id)
  return found === undefined ? undefined : AsnConvert.parse(found.extnValue, type)
}

/** Normalizes a distinguished name for comparison, ignoring string type, letter case and repeated spaces. */
export function nameOf(name: readonly asn.RelativeDistinguishedName[]): string {
  const textOf = ({ type, value }: asn.AttributeTypeAndValue): string =>
    value.anyValue === undefined
      ? `${type}=${value.toString().normalize('NFKC').toLowerCase().replace(/\s+/g, ' ').trim()}`
      : `${type}#${value.toString()}`
  return JSON.stringify(Array.from(name, (part) => Array.from(part, textOf).sort()))
}

/** Returns the names of a distribution point, normalized for comparison. */
export function pointNamesOf(point: asn.DistributionPointName, issuer: asn.Name): readonly string[] {
  if (point.nameRelativeToCRLIssuer !== undefined) return [nameOf([...issuer, point.nameRelativeToCRLIssuer])]
  return (point.fullName ?? []).map((name) =>
    name.directoryName === undefined
      ? Buffer.from(AsnConvert.serialize(name)).toString('hex')
      : nameOf(name.directoryName),
  )
}

export const reasonsOf = (reasons: asn.Reason | undefined): number =>
  reasons === undefined ? ALL_REASONS : bitsOf(reasons) & ALL_REASONS

/** Returns the first 9 bits of an ASN.1 bit string as a number, with the first bit as the least significant. */
function bitsOf({ value }: { readonly value: ArrayBuffer }): number {
  const bytes = new Uint8Array(value)
  let bits = 0
  for (let at = 0; at < 9; at++) bits |= (((bytes[at >> 3] ?? 0) >> (7 - (at & 7))) & 1) << at
  return bits
}

export const serialOf = (serial: ArrayBuffer): string => Buffer.from(serial).toString('hex').replace(/^0+/, '')
