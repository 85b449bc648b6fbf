import type { Certificate } from './certificate.js'
import { readCertificateFile, reportSignature } from './file.js'
import type { SignatureReport } from './report.js'
import { readCertificates, readRevocationLists, type TrustStore } from './trust.js'

/** The verdict on a calibration certificate without its registry, which alone knows whether it was revoked or superseded. */
export interface CertificateVerdict {
  /** The signature is valid for the whole file. If trust anchors or revocation lists are given, the signer is also trusted. */
  readonly valid: boolean
  readonly certificate: Certificate
  readonly signature: SignatureReport
}

/** The bytes of a file, and its name in messages. */
export interface NamedBytes {
  readonly name: string
  readonly bytes: Uint8Array
}

/** Reads trust anchors and revocation lists, if there are any. @throws EtalonError `dcc/bad-trust-file` */
export function trustStoreOf(
  anchors: readonly NamedBytes[] | undefined,
  lists: readonly NamedBytes[] | undefined,
): TrustStore | undefined {
  if (anchors === undefined && lists === undefined) return undefined
  return {
    anchors: (anchors ?? []).flatMap(({ name, bytes }) => readCertificates(name, bytes)),
    revocationLists: (lists ?? []).flatMap(({ name, bytes }) => readRevocationLists(name, bytes)),
  }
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
