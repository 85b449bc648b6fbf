import type { SignatureReport } from '../x509/report.js'
import type { TrustStore } from '../x509/trust.js'
import type { Certificate } from './certificate.js'
import { readCertificateFile, reportSignature } from './file.js'

/** The verdict on a calibration certificate without its registry, which alone knows whether it was revoked or superseded. */
export interface CertificateVerdict {
  /** The signature is valid for the whole file. If trust anchors or revocation lists are given, the signer is also trusted. */
  readonly valid: boolean
  readonly certificate: Certificate
  readonly signature: SignatureReport
}

/**
 * Verifies a certificate, as XML or in a signed container. Nothing proves that its signature existed earlier, so every
 * revocation up to now counts.
 * @throws EtalonError as `readCertificateFile`
 */
export function verifyCertificate(bytes: Uint8Array, store: TrustStore | undefined): CertificateVerdict {
  const { certificate, signature: finding } = readCertificateFile(bytes)
  const signature = reportSignature(finding, store, Date.now())
  return { valid: signature.state === 'valid' && signature.trust.state !== 'not-trusted', certificate, signature }
}
