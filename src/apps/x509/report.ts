import type { X509Certificate } from 'node:crypto'
import type { RevocationList } from './revocation-list.ts'

/**
 * The result of checking a certificate's signature. Validity, trust and revocation are reported separately: a valid
 * signature need not have a trusted signer, and a trusted signer need not have been checked for revocation.
 */
export type SignatureReport =
  { readonly state: 'none' } | ValidSignature | { readonly state: 'invalid' | 'unsupported'; readonly why: string }

/** A valid signature over the whole certificate. Whether the signer is trusted is a separate question. */
export interface ValidSignature {
  readonly state: 'valid'
  readonly signer: string
  readonly issuer: string
  readonly validTo: string
  readonly algorithm: string
  /**
   * Whether the signature covers the signer's certificate or its digest. If not, it proves only the key: `signer` and
   * `trust` describe a certificate that anyone could have swapped for another with the same key.
   */
  readonly certificateSigned: boolean
  /** The signed time claimed by the signer, or `null` if there is none. */
  readonly signingTime: string | null
  readonly trust: TrustReport
}

/** Whether the signer's certificate chains to a trust anchor, and whether the chain is revoked. */
export interface TrustReport {
  readonly state: 'trusted' | 'not-trusted' | 'not-checked'
  readonly why: string
  /** Subject of the trust anchor. */
  readonly anchor?: string
  /** Time at which the certificates had to be valid. */
  readonly at?: string
  /** `not-checked` if the chain's revocation status is unknown. */
  readonly revocation: 'not-revoked' | 'revoked' | 'not-checked'
  /** Human-readable reason for `revocation`. */
  readonly revocationWhy: string
  /** Set for a calibration certificate if revocation lists were given, but they do not cover the chain or the time. */
  readonly listsFallShort?: true
}

/** Like `TrustReport`, but `unsupported` if the result depends on a signature that this Node cannot verify. */
export type TrustFinding = TrustReport | (Omit<TrustReport, 'state'> & { readonly state: 'unsupported' })

export const TRUST_NOT_CHECKED: TrustReport = {
  state: 'not-checked',
  why: 'no trust anchors given (--trust)',
  revocation: 'not-checked',
  revocationWhy: 'no trust anchors given (--trust)',
}

/** The result of verifying a signature, before checking whether the signer is trusted. */
export type SignatureFinding =
  | Exclude<SignatureReport, ValidSignature>
  | {
      readonly state: 'valid'
      readonly signer: X509Certificate
      readonly isCertificateSigned: boolean
      /** Certificates in the signature. They may lead to a trust anchor. */
      readonly certificates: readonly X509Certificate[]
      /** Revocation lists in a signed container. The signature does not cover them. */
      readonly lists?: readonly RevocationList[]
      readonly algorithm: string
      readonly signingMs: number | undefined
    }
