import { createHash } from 'node:crypto'
import { judgeTrust, oneLine, openContainer, TRUST_NOT_CHECKED } from '../../x509/index.ts'
import type { SignatureFinding, SignatureReport, TrustFinding } from '../../x509/report.ts'
import type { TrustStore } from '../../x509/trust.ts'
import { type Certificate, certificateOf } from './certificate.ts'
import { checkXmlSignature } from './signature.ts'
import { CERTIFICATE_BYTES_MAX, certificateTooLarge } from './size.ts'
import { readXml } from './xml.ts'

/** A certificate and the result of checking its signature, read from an XML file or from a signed container. */
export interface CertificateFile {
  readonly certificate: Certificate
  readonly signature: SignatureFinding
  /** The XML file, taken out of its container. */
  readonly xml: Uint8Array
}

/**
 * Parses a certificate file and checks its signature.
 * @throws EtalonError as `readXml`, and `dcc/not-a-dcc`, `dcc/other-version`, `dcc/incomplete`, `dcc/bad-container`
 */
export function readCertificateFile(bytes: Uint8Array): CertificateFile {
  if (bytes.length > CERTIFICATE_BYTES_MAX) throw certificateTooLarge('the file')
  const hash = createHash('sha256').update(bytes).digest('hex')
  const container = openContainer(bytes)
  const xml = container?.content ?? bytes
  return readXml(xml, (document) => {
    const signature = withReadableDates(container?.signature ?? checkXmlSignature(document))
    return { certificate: certificateOf(document, hash), signature, xml }
  })
}

/**
 * Guards against unparseable dates. A signature need not cover the signer's X.509 certificate, and OpenSSL accepts a
 * certificate with damaged dates.
 */
function withReadableDates(finding: SignatureFinding): SignatureFinding {
  if (finding.state !== 'valid') return finding
  const { signer, signingMs = 0 } = finding
  if ([Date.parse(signer.validFrom), Date.parse(signer.validTo)].some(Number.isNaN))
    return { state: 'unsupported', why: 'the certificate of the signer has a damaged date' }
  return Number.isNaN(signingMs) ? { ...finding, signingMs: undefined } : finding
}

/**
 * Builds the report on a signature, including whether its signer is trusted. If this Node cannot verify the signer's
 * chain, the whole signature is `unsupported`, so that no caller takes it for one whose trust was not asked for.
 * @param provenMs a time by which the signature is known to have existed: now, or when the file was registered
 */
export function reportSignature(
  finding: SignatureFinding,
  store: TrustStore | undefined,
  provenMs: number,
): SignatureReport {
  if (finding.state !== 'valid') return finding
  const { signer, isCertificateSigned, algorithm, signingMs } = finding
  const trust = store === undefined ? TRUST_NOT_CHECKED : trustIn(finding, store, provenMs)
  if (trust.state === 'unsupported') return { state: 'unsupported', why: `in the signer's chain, ${trust.why}` }
  return {
    state: 'valid',
    signer: oneLine(signer.subject),
    issuer: oneLine(signer.issuer),
    validTo: new Date(signer.validTo).toISOString(),
    algorithm,
    certificateSigned: isCertificateSigned,
    signingTime: signingMs === undefined ? null : new Date(signingMs).toISOString(),
    trust,
  }
}

/**
 * Judges a signer. The lists in its container can prove a revocation, but never the absence of one, because the signer
 * chose them.
 */
function trustIn(
  { signer, certificates, lists = [], signingMs }: Extract<SignatureFinding, { state: 'valid' }>,
  { anchors, revocationLists: given }: TrustStore,
  provenMs: number,
): TrustFinding {
  const judge = (revocationLists: TrustStore['revocationLists']): TrustFinding =>
    judgeTrust(signer, certificates, { anchors, revocationLists }, { claimedMs: signingMs, provenMs })
  const own = judge(given)
  // No list can cover an anchor, because nobody above it could revoke it.
  const isCheckable = own.state === 'trusted' && !anchors.some(({ raw }) => raw.equals(signer.raw))
  const fallShort = isCheckable && given.length > 0 && own.revocation === 'not-checked'
  const trust: TrustFinding = fallShort ? { ...own, listsFallShort: true } : own
  if (lists.length === 0 || trust.state !== 'trusted') return trust
  const withEmbedded = judge([...given, ...lists])
  return withEmbedded.state === 'trusted' ? trust : withEmbedded
}
