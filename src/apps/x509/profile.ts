import type { X509Certificate } from 'node:crypto'

/**
 * What path validation needs to know about a certificate. The package's type declarations include this file, so it
 * must not import the ASN.1 library.
 */
export interface Profile {
  readonly x509: X509Certificate
  /** The subject in human-readable form. */
  readonly name: string
  /** The subject and issuer names, normalized by `nameOf`. */
  readonly subject: string
  readonly issuer: string
  readonly serial: string
  /** The object identifiers of the subject's key type and of the issuer's signature algorithm. */
  readonly keyAlgorithm: string
  readonly signatureAlgorithm: string
  readonly fromMs: number
  readonly toMs: number
  readonly isCa: boolean
  /**
   * Maximum number of CAs that a chain may have between this CA and the signer. Self-issued certificates do not count.
   */
  readonly pathLength: number
  readonly maySign: boolean
  readonly maySignCertificates: boolean
  readonly maySignLists: boolean
  /** Whether the extended key usage is absent or allows signing documents. */
  readonly isForDocuments: boolean
  /** Whether the extended key usage is critical and allows only time stamping (RFC 3161, section 2.3). */
  readonly isForTimeStamps: boolean
  /** The distribution points at which the issuer itself publishes revocation lists for this certificate. */
  readonly points: readonly Point[]
  /** Why no chain may contain the certificate, phrased to follow the words "the certificate of X". */
  readonly flaw: string | undefined
  /** Why the issuer's signature algorithm is unacceptable. This is ignored for a trust anchor. */
  readonly signatureFlaw: string | undefined
}

interface Point {
  readonly names: readonly string[]
  readonly reasons: number
}

/** @param name a name as Node returns it: one line per part, or `undefined` if the name is empty */
export const oneLine = (name: string | undefined): string => (name ?? '').split('\n').join(', ')
