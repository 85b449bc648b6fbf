import { createHash, type X509Certificate } from 'node:crypto'
import type { SignatureFinding } from './report.ts'

/**
 * Selects the signer's certificate. One key can have several certificates with different names, only some of which may
 * be revoked, and anyone can swap a certificate that the signature does not cover. XAdES and CAdES therefore sign its
 * digest (ETSI EN 319 102-1, section 5.2.3).
 */

/** The signed digest of a certificate. */
export interface CertificateDigest {
  /**
   * Node's name for the hash, or `undefined` if it is unknown. SHA-1 is accepted here, because a forger would need a
   * second preimage and not just a collision.
   */
  readonly hash: string | undefined
  readonly digest: Uint8Array
}

/** Returns the SHA-256 of a certificate, in hexadecimal. */
export const fingerprintOf = ({ raw }: X509Certificate): string => createHash('sha256').update(raw).digest('hex')

type Selected = Pick<SignatureFinding & { readonly state: 'valid' }, 'signer' | 'isCertificateSigned'>

/**
 * @param candidates the certificates whose key made the signature. There must be at least one.
 * @param named one list of digests per signed property that names the signer. The certificate must match one digest in
 * each list.
 * @param covered the certificates that the signature covers in full
 */
export function selectSigner(
  candidates: readonly X509Certificate[],
  named: readonly (readonly CertificateDigest[])[],
  covered: readonly X509Certificate[] = [],
): Selected | (SignatureFinding & { readonly state: 'invalid' | 'unsupported' }) {
  const matches = ({ raw }: X509Certificate, { hash, digest }: CertificateDigest): boolean =>
    hash !== undefined && createHash(hash).update(raw).digest().equals(digest)
  const fitting = candidates.filter((it) => named.every((digests) => digests.some((digest) => matches(it, digest))))
  const signer = fitting.find((it) => covered.includes(it)) ?? fitting[0]
  if (signer !== undefined) return { signer, isCertificateSigned: named.length > 0 || covered.includes(signer) }
  return named.flat().some(({ hash }) => hash === undefined)
    ? { state: 'unsupported', why: 'the digest algorithm with which it names the certificate of the signer' }
    : { state: 'invalid', why: 'the certificate in the signature is not the one that the signer named' }
}
