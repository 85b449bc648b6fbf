import type { CertificateVerdict } from '../interface.js'
import type { TrustStore } from '../x509/trust.js'
import { readCertificateFile, reportSignature } from './file.js'

/**
 * Verifies a certificate, given as XML or in a signed container. There is no proof of when it was signed, so every
 * revocation up to now applies.
 * @throws EtalonError as `readCertificateFile`
 */
export function verifyCertificate(bytes: Uint8Array, store: TrustStore | undefined): CertificateVerdict {
  const { certificate, signature: finding } = readCertificateFile(bytes)
  const signature = reportSignature(finding, store, Date.now())
  return { valid: signature.state === 'valid' && signature.trust.state !== 'not-trusted', certificate, signature }
}
