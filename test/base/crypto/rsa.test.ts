import { constants, generateKeyPairSync, privateEncrypt, sign } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { concatBytes, fromHex, toHex, utf8 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { RSA_BYTES_MAX, RSA_BYTES_MIN, type RsaScheme, verifyRsa } from '../../../src/base/crypto/rsa.ts'

/** test/vectors/jws contains signatures by keys of 2048, 3072 and 4096 bits. */

const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 })
const modulus = new Uint8Array(Buffer.from(publicKey.export({ format: 'jwk' }).n ?? '', 'base64url'))
const message = utf8('meter-1;1012.30 kWh')
const scheme: RsaScheme = { curve: 'rsa', hash: 'sha256' }
const good = new Uint8Array(sign('sha256', message, privateKey))

/** Signs a block that has any padding. */
const signBlock = (hex: string) => {
  const block = Buffer.from(hex.padEnd(512, 'f').slice(0, 512), 'hex')
  return new Uint8Array(privateEncrypt({ key: privateKey, padding: constants.RSA_NO_PADDING }, block))
}

const DIGEST = toHex(nativeSuite.sha256(message))
const INFO = `3031300d060960864801650304020105000420${DIGEST}`
const padded = (end: string) => `0001${end.padStart(508, 'f')}`

describe('RSA signatures made by OpenSSL', () => {
  it.each(['sha256', 'sha384', 'sha512'] as const)('verify with %s', (hash) => {
    const signature = new Uint8Array(sign(hash, message, privateKey))
    expect(verifyRsa({ curve: 'rsa', hash }, modulus, message, signature)).toBe(true)
    const other = hash === 'sha512' ? 'sha256' : 'sha512'
    expect(verifyRsa({ curve: 'rsa', hash: other }, modulus, message, signature)).toBe(false)
    expect(verifyRsa({ curve: 'rsa', hash }, modulus, concatBytes(message, message), signature)).toBe(false)
  })

  it('are rejected after a bit flip, or with the wrong length', () => {
    for (const at of [0, 100, 255]) {
      const changed = good.slice()
      changed[at] = (changed[at] ?? 0) ^ 1
      expect(verifyRsa(scheme, modulus, message, changed)).toBe(false)
      expect(verifyRsa(scheme, changed, message, good)).toBe(false)
    }
    for (const signature of [new Uint8Array(), good.subarray(1), concatBytes(Uint8Array.of(0), good), modulus]) {
      expect(verifyRsa(scheme, modulus, message, signature)).toBe(false)
    }
  })

  it('are rejected with the modulus added to them', () => {
    // Find a message whose sum is as long as a signature, so that the length check cannot reject it.
    for (let attempt = 0; ; attempt++) {
      const text = utf8(`reading ${attempt}`)
      const signature = new Uint8Array(sign('sha256', text, privateKey))
      const sum = (BigInt(`0x${toHex(signature)}`) + BigInt(`0x${toHex(modulus)}`)).toString(16)
      if (sum.length > 2 * modulus.length) continue
      expect([signature, fromHex(sum)].map((it) => verifyRsa(scheme, modulus, text, it))).toEqual([true, false])
      return
    }
  })

  it('must have exactly the padding and digest that the standard specifies', () => {
    expect(verifyRsa(scheme, modulus, message, signBlock(padded(`00${INFO}`)))).toBe(true)
    const without = INFO.replace('3031300d', '302f300b').replace('05000420', '0420')
    const wrong = [padded(`00${without}`), padded(`00${DIGEST}`), `0001ffffffffffffffff00${INFO}`, padded(`01${INFO}`)]
    for (const block of [...wrong, padded(`00${INFO}`).replace('0001ff', '0002ff')]) {
      expect(verifyRsa(scheme, modulus, message, signBlock(block)), block).toBe(false)
    }
    const padding = constants.RSA_PKCS1_PSS_PADDING
    const pss = new Uint8Array(sign('sha256', message, { key: privateKey, padding }))
    expect(verifyRsa(scheme, modulus, message, pss)).toBe(false)
  })

  it('are rejected if the modulus is too short or too long', () => {
    const short = generateKeyPairSync('rsa', { modulusLength: 1_024 })
    const shortModulus = Buffer.from(short.publicKey.export({ format: 'jwk' }).n ?? '', 'base64url')
    expect(verifyRsa(scheme, shortModulus, message, sign('sha256', message, short.privateKey))).toBe(false)
    for (const length of [0, RSA_BYTES_MIN - 1, RSA_BYTES_MAX + 1]) {
      const bytes = new Uint8Array(length).fill(0xff)
      expect(verifyRsa(scheme, bytes, message, bytes)).toBe(false)
    }
  })
})
