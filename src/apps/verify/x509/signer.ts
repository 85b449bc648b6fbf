import { createHash, type X509Certificate } from 'node:crypto'
import type { SignatureFinding } from './report.js'

/**
 * Selects the certificate of the signer. A key can have several certificates, with other names and of which only some are
 * revoked, and anyone can replace one that the signature does not cover. XAdES and CAdES therefore sign its digest
 * (ETSI EN 319 102-1, section 5.2.3).
 */

/** The signed digest of a certificate. */
export interface CertificateDigest {
  /** Name in Node. `undefined`: the algorithm is unknown. SHA-1 counts here, because a forger needs a second preimage. */
  readonly hash: string | undefined
  readonly digest: Uint8Array
}

type Selected = Pick<SignatureFinding & { readonly state: 'valid' }, 'signer' | 'isCertificateSigned'>

/**
 * @param candidates the certificates whose key made the signature, at least one
 * @param named for each signed property that names the signer, the digests of which one must match
 * @param covered the certificates that the signature covers whole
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
