import type { X509Certificate } from 'node:crypto'
import { SignedData, type SignerInfo } from '@peculiar/asn1-cms'
import { AsnConvert } from '@peculiar/asn1-schema'
import { id_ct_tstInfo, TSTInfo } from '@peculiar/asn1-tsp'
import { Certificate, id_ce_subjectKeyIdentifier, SubjectKeyIdentifier } from '@peculiar/asn1-x509'
import type { Profile } from '../../x509/index.ts'
import {
  attributeOf,
  bytesOf,
  der,
  extensionFlawOf,
  extensionOf,
  isUnverifiable,
  isWellFormed,
  LINKS_MAX,
  mayBeSignedBy,
  membersOf,
  nameOf,
  oid,
  openSigned,
  parse,
  parseRevocationList,
  profileOf,
  type RevocationList,
  TAG,
  tagOf,
  toDer,
} from '../../x509/index.ts'
import { HASH_IDS, type HashName } from './hash-tree.ts'

/** A time stamp token (RFC 3161). Whether its signer is trusted is checked separately. */
export interface Token {
  /** Why this Node cannot verify the signature, or `undefined` if the signature is valid. */
  readonly unsupported: string | undefined
  readonly timeMs: number
  /** The stated time plus the authority's stated accuracy: the latest time at which the stamp can have been made. */
  readonly latestMs: number
  /** Returns whether the authority has stamped this hash. */
  readonly covers: (hash: HashName, value: Buffer) => boolean
  readonly nonce: Buffer | undefined
  readonly signer: Profile
  readonly certificates: readonly X509Certificate[]
  readonly lists: readonly RevocationList[]
}

const CONTENT_TYPE = '1.2.840.113549.1.9.3'
const [CERTIFICATES, LISTS] = [TAG.context, TAG.context + 1]

/** The parts of a token that its signature does not cover, so anyone can add to them (RFC 5652, section 5.1). */
export interface Embedded {
  readonly certificates: readonly Buffer[]
  readonly lists: readonly Buffer[]
}

/**
 * Returns the certificates and revocation lists embedded in a token, and a function that re-encodes the token in DER
 * with different ones.
 * @throws Error
 */
export function openToken(token: Uint8Array): Embedded & { readonly embedding: (embedded: Embedded) => Buffer } {
  const [type, content] = membersOf(parse(token))
  const members = membersOf(membersOf(content)[0])
  // Keep only the SEQUENCE members, which are ordinary certificates or revocation lists. The other ASN.1 choices, such
  // as attribute certificates and OCSP responses, are ignored.
  const under = (tag: number): Buffer[] =>
    membersOf(members.find((it) => tagOf(it) === tag))
      .filter((it) => tagOf(it) === TAG.sequence)
      .map(bytesOf)
  const setOf = (tag: number, all: readonly Buffer[]): Buffer[] => {
    const distinct = all.toSorted(Buffer.compare).filter((it, i, sorted) => !sorted[i - 1]?.equals(it))
    return all.length === 0 ? [] : [der(tag, distinct)]
  }
  const embedding = ({ certificates, lists }: Embedded): Buffer => {
    const before = [der(TAG.integer, [Buffer.of(3)]), ...members.slice(1, 3).map(toDer)]
    const body = [
      ...before,
      ...setOf(CERTIFICATES, certificates),
      ...setOf(LISTS, lists),
      ...members.slice(-1).map(toDer),
    ]
    return der(TAG.sequence, [bytesOf(type), der(TAG.context, [der(TAG.sequence, body)])])
  }
  return { certificates: under(CERTIFICATES), lists: under(LISTS), embedding }
}

/**
 * Parses a token in the exact encoding that `embedding` produces, and verifies its signature if this Node can.
 * @throws Error
 */
export function readToken(bytes: Uint8Array): Token {
  const { embedding, certificates, lists } = openToken(bytes)
  if (!embedding({ certificates, lists }).equals(bytes) || !isWellFormed(parse(bytes)))
    throw new Error('the token is not in DER')
  // Leave out the revocation lists, which may exceed the CMS parser's limit on the number of ASN.1 values.
  const bare = embedding({ certificates, lists: [] })
  const { content, signature: found, presumed } = openSigned(bare)
  const signature = presumed ?? found
  if (signature.state !== 'valid')
    throw new Error(
      `the signature of the token is ${signature.state === 'none' ? 'missing' : `${signature.state}: ${signature.why}`}`,
    )
  const { encapContentInfo, digestAlgorithms, signerInfos } = AsnConvert.parse(
    bytesOf(membersOf(membersOf(parse(bare))[1])[0]),
    SignedData,
  )
  const info = signerInfos[0] as SignerInfo
  const type = Buffer.from(attributeOf(info.signedAttrs, CONTENT_TYPE) ?? new ArrayBuffer(0))
  if (encapContentInfo.eContentType !== id_ct_tstInfo || !type.equals(oid(id_ct_tstInfo)))
    throw new Error('the token has no time stamp')
  if (!digestAlgorithms.some((it) => it.algorithm === info.digestAlgorithm.algorithm))
    throw new Error('the token does not list its digest')
  const signer = profileOf(signature.signer)
  if (signer === undefined || !signature.isCertificateSigned || !isNamed(signer, info))
    throw new Error("the token does not name its signer's certificate")
  if (!signer.isForTimeStamps) throw new Error(`the certificate of ${signer.name} was not issued for time stamping`)
  const { version, genTime, accuracy, messageImprint, nonce, extensions = [] } = AsnConvert.parse(content, TSTInfo)
  const flaw = version === 1 ? extensionFlawOf(extensions, []) : `has the version ${version}`
  if (flaw !== undefined) throw new Error(`the token ${flaw}`)
  const timeMs = genTime.getTime()
  if (!(signer.fromMs <= timeMs && timeMs <= signer.toMs))
    throw new Error(`the certificate of ${signer.name} was not valid at the time of its stamp`)
  const { seconds = 0, millis = 0, micros = 0 } = accuracy ?? {}
  const accuracyMs = Math.ceil(Math.abs(seconds) * 1_000 + Math.abs(millis) + Math.abs(micros) / 1_000)
  return {
    unsupported: found.state === 'unsupported' ? found.why : undefined,
    timeMs,
    latestMs: timeMs + accuracyMs,
    covers: (hash, value) =>
      messageImprint.hashAlgorithm.algorithm === HASH_IDS[hash] &&
      value.equals(Buffer.from(messageImprint.hashedMessage.buffer)),
    nonce: nonce && Buffer.from(nonce),
    signer,
    certificates: signature.certificates,
    lists: lists.map(parseRevocationList),
  }
}

/**
 * Returns a message if a token's embedded certificates or revocation lists are damaged, which could make other
 * validators reject it. The token's own signature does not cover them.
 */
export function damageOf({ certificates, lists }: Pick<Token, 'certificates' | 'lists'>): string | undefined {
  const all = certificates.flatMap((it) => profileOf(it) ?? [])
  // Signatures can take milliseconds each, and anyone can add certificates that share one name.
  let attempts = 0
  const isIssued = (name: string, issuers: readonly Profile[], isBy: (issuer: Profile) => boolean): boolean =>
    issuers.some((issuer) => issuer.subject === name && ++attempts <= LINKS_MAX && isBy(issuer))
  const isIntact =
    all.length === certificates.length &&
    all.every((it) => it.subject !== it.issuer || isIssued(it.issuer, [it, ...all], (by) => mayBeSignedBy(it, by))) &&
    lists.every((it) => isIssued(it.issuer, all, (by) => isUnverifiable(it, by) || it.isSignedBy(by)))
  if (attempts > LINKS_MAX) return `the token's certificates and revocation lists need more than ${LINKS_MAX} checks`
  return isIntact ? undefined : 'a certificate or a revocation list in the token is damaged'
}

/**
 * Returns whether the signer identifier matches the certificate. Other validators look up the certificate by this
 * identifier, which the signature does not cover.
 */
function isNamed({ x509, issuer }: Profile, { sid }: SignerInfo): boolean {
  const { serialNumber, extensions = [] } = AsnConvert.parse(x509.raw, Certificate).tbsCertificate
  const isSame = (a?: ArrayBuffer, b?: ArrayBuffer): boolean =>
    a !== undefined && b !== undefined && Buffer.from(a).equals(Buffer.from(b))
  const named = sid.issuerAndSerialNumber
  if (named !== undefined) return nameOf(named.issuer) === issuer && isSame(named.serialNumber, serialNumber)
  return isSame(
    sid.subjectKeyIdentifier?.buffer,
    extensionOf(extensions, id_ce_subjectKeyIdentifier, SubjectKeyIdentifier)?.buffer,
  )
}
