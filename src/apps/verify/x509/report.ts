import type { X509Certificate } from 'node:crypto'

/** What was checked about the signature of a certificate. Each statement stands alone; none implies another. */
export type SignatureReport =
  | { readonly state: 'none' }
  | ValidSignature
  | { readonly state: 'invalid' | 'unsupported'; readonly why: string }

/** The signature matches, and covers the whole certificate. Whether the signer can be trusted is a question of its own. */
export interface ValidSignature {
  readonly state: 'valid'
  readonly signer: string
  readonly issuer: string
  readonly validTo: string
  readonly algorithm: string
  /**
   * Whether the signature covers the certificate of the signer, or its digest. If not, it proves only the key: `signer` and
   * `trust` are those of a certificate that anyone can have put in place of another one for the same key.
   */
  readonly certificateSigned: boolean
  /** Time that the signer stated and signed. `null`: none. */
  readonly signingTime: string | null
  readonly trust: TrustReport
}

/** Whether a chain leads from the signer to a trust anchor, and whether it is revoked. */
export interface TrustReport {
  readonly state: 'trusted' | 'not-trusted' | 'not-checked'
  readonly why: string
  /** Subject of the trust anchor. */
  readonly anchor?: string
  /** Time at which the certificates had to be valid. */
  readonly at?: string
  /** `not-checked`: it is unknown whether the chain is revoked. */
  readonly revocation: 'not-revoked' | 'revoked' | 'not-checked'
  /** Reason for `revocation`, in words. */
  readonly revocationWhy: string
}

export const TRUST_NOT_CHECKED: TrustReport = {
  state: 'not-checked',
  why: 'no trust anchors given (--trust)',
  revocation: 'not-checked',
  revocationWhy: 'no trust anchors given (--trust)',
}

/** Result of the verification of a signature, before the signer is judged. */
export type SignatureFinding =
  | Exclude<SignatureReport, ValidSignature>
  | {
      readonly state: 'valid'
      readonly signer: X509Certificate
      readonly isCertificateSigned: boolean
      /** Certificates in the signature. They may lead to a trust anchor. */
      readonly certificates: readonly X509Certificate[]
      readonly algorithm: string
      readonly signingMs: number | undefined
    }
