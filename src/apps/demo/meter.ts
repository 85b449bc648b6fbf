import { createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto'
import { possessionStatement } from '../../metrology/rules/pki/statements.ts'

/** A meter with its own key. */
export interface Meter {
  readonly id: string
  readonly privateKey: KeyObject
  readonly pem: string
  /** The public key as an uncompressed point, in hexadecimal. */
  readonly point: string
}

export const newKey = (): KeyObject => generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey

export function makeMeter(id: string, privateKey = newKey()): Meter {
  const publicKey = createPublicKey(privateKey)
  const pem = publicKey.export({ type: 'spki', format: 'pem' }) as string
  const der = publicKey.export({ type: 'spki', format: 'der' })
  return { id, privateKey, pem, point: der.subarray(der.length - 65).toString('hex') }
}

/** Signs a string with a meter's key, and returns the signature in base64. */
export const signText = (meter: Meter, text: string): string =>
  sign('sha256', Buffer.from(text), meter.privateKey).toString('base64')

/** Returns the arguments of `pki.propose`. */
export function proposal(organization: string, meter: Meter) {
  const possession = signText(meter, possessionStatement(organization, meter.id, meter.point))
  return { instrument: meter.id, type: 'electricity meter', pem: meter.pem, possession }
}
