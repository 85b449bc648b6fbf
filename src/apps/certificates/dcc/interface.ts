import type { Undecided } from '../../verdicts/index.ts'
import type { SignatureReport } from '../../x509/report.ts'
import type { Certificate } from './certificate.ts'

/**
 * The offline verdict on a calibration certificate. Only its registry can tell whether it was revoked or superseded.
 */
export interface CertificateVerdict {
  /** Whether the signature is valid for the whole file, and the signer is trusted. */
  readonly valid: boolean
  /** Present if the signature is good, but no trust anchors were given, or the given lists do not cover the signer. */
  readonly undecided?: Undecided
  readonly certificate: Certificate
  readonly signature: SignatureReport
}
