import { UNCOVERED_SIGNER, unconfirmedKeys } from '../../verdicts/index.ts'
import { fingerprintOf } from '../../x509/index.ts'
import type { TrustStore } from '../../x509/trust.ts'
import { readCertificateFile, reportSignature } from './file.ts'
import type { CertificateVerdict } from './interface.ts'

/**
 * Verifies a certificate, given as XML or in a signed container. There is no proof of when it was signed, so every
 * revocation up to now applies.
 * @throws EtalonError as `readCertificateFile`
 */
export function verifyCertificate(
  bytes: Uint8Array,
  store: TrustStore | undefined,
  trustFileKey = false,
): CertificateVerdict {
  const { certificate, signature: finding } = readCertificateFile(bytes)
  const signature = reportSignature(finding, store?.anchors.length === 0 ? undefined : store, Date.now())
  if (signature.state !== 'valid' || finding.state !== 'valid') return { valid: false, certificate, signature }
  if (signature.trust.listsFallShort) return { valid: false, undecided: UNCOVERED_SIGNER, certificate, signature }
  if (signature.trust.state !== 'not-checked' || trustFileKey)
    return { valid: signature.trust.state !== 'not-trusted', certificate, signature }
  return { valid: false, undecided: unconfirmedKeys('signer', [fingerprintOf(finding.signer)]), certificate, signature }
}
