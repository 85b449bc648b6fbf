import { X509Certificate } from 'node:crypto'

/**
 * Returns a certificate's SubjectPublicKeyInfo in hex, or `undefined` if the certificate cannot be parsed. Its
 * signature and validity dates are not checked.
 */
export function certifiedKey(certificate: Buffer | string): string | undefined {
  try {
    return new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' }).toString('hex')
  } catch {
    return undefined
  }
}
