import { CURVES } from '../../../src/base/crypto/curves.ts'
import type { TestKey } from '../../contracts/pki-support.ts'
import { didKeyOf } from '../../support/encodings.ts'

const JWK_CURVES: Readonly<Record<string, string>> = { p256: 'P-256', p384: 'P-384', p521: 'P-521', ed25519: 'Ed25519' }

const encoded = (hex: string, encoding: BufferEncoding): string => Buffer.from(hex, 'hex').toString(encoding)

export const pemOf = (der: string): string =>
  `-----BEGIN PUBLIC KEY-----\r\n${encoded(der, 'base64').replaceAll(/.{64}/g, '$&\n')}\n-----END PUBLIC KEY-----\n`

/** Returns a key in every form that pki reads. Some forms do not exist for some curves, and are refused. */
export function keyTexts({ curve, key, compressed }: TestKey): { publicKey: string; curve?: string }[] {
  const isEcdsa = curve !== 'ed25519'
  const prefix = (form: 'compressed' | 'uncompressed'): string =>
    curve === 'ed25519' ? '302a300506032b6570032100' : Buffer.from(CURVES[curve].spki[form]).toString('hex')
  const der = `${prefix('uncompressed')}${key}`
  const [x, y] = isEcdsa ? [key.slice(2, compressed.length), key.slice(compressed.length)] : [key]
  const jwk = {
    kty: isEcdsa ? 'EC' : 'OKP',
    crv: JWK_CURVES[curve] ?? curve,
    x: encoded(x, 'base64url'),
    y: y && encoded(y, 'base64url'),
  }
  const bare = [key, compressed, `${x}${y ?? ''}`, encoded(key, 'base64')]
  const described = [
    pemOf(der),
    `${prefix('compressed')}${compressed}`,
    ` ${der.toUpperCase().replaceAll(/.{32}/g, '$& \t')}`,
    encoded(der, 'base64url'),
    `oca:base16:asn1:${der}`,
    `oca:base64:asn1:${encoded(der, 'base64')}`,
    JSON.stringify(jwk),
    didKeyOf({ curve, compressed }) ?? 'did:key:z6',
  ]
  return [...bare.map((publicKey) => ({ publicKey, curve })), ...described.map((publicKey) => ({ publicKey }))]
}
