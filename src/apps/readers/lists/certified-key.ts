import { X509Certificate } from 'node:crypto'

/** Returns the SubjectPublicKeyInfo of a certificate. Its signature and its dates are not checked. */
export function certifiedKey(certificate: Buffer | string): string | undefined {
  try {
    return new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' }).toString('hex')
  } catch {
    return undefined
  }
}
