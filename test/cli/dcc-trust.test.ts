import { beforeAll, describe, expect, it } from 'vitest'
import { readCertificateFile, reportSignature } from '../../src/apps/certificates/dcc/file.ts'
import type { SignatureReport } from '../../src/apps/x509/report.ts'
import { readCertificates, readRevocationLists } from '../../src/apps/x509/trust.ts'
import { signedContainer } from '../support/signed-container.ts'
import {
  FROM_MS,
  newSigner,
  P256,
  RSA,
  revocationList,
  type Signer,
  signedDcc,
  unsignedDcc,
} from '../support/signed-dcc.ts'

/** Signatures as laboratories make them, and the trust in their signers. */

const DAY_MS = 86_400_000
const NOW_MS = FROM_MS + 500 * DAY_MS

let authority: Signer
let laboratory: Signer
beforeAll(async () => {
  authority = await newSigner('Authority')
  laboratory = await newSigner('Laboratory', { issuer: authority })
})

const read = (text: string | Uint8Array) => readCertificateFile(Buffer.from(text))
const stateOf = (text: string): string => read(text).signature.state

describe('the signature on a calibration certificate', () => {
  it.each([
    ['ECDSA on P-256 with SHA-384', P256, { hash: 'sha384' }],
    ['ECDSA on P-384 with SHA-384', { ...P256, namedCurve: 'P-384' }, { hash: 'sha384' }],
    ['ECDSA on P-521 with SHA-512', { ...P256, namedCurve: 'P-521' }, { hash: 'sha512' }],
    ['RSA with SHA-384', RSA, { hash: 'sha384' }],
    ['RSA-PSS with SHA-256', RSA, { pss: true }],
    ['RSA-PSS with SHA-384', RSA, { pss: true, hash: 'sha384' }],
    ['RSA-PSS with SHA-512', RSA, { pss: true, hash: 'sha512' }],
  ] as const)('made with %s is verified', async (_, algorithm, options) => {
    const signed = signedDcc(await newSigner('Lab', { algorithm }), options)
    expect(stateOf(signed)).toBe('valid')
    expect(read(signed.replace('20.05', '20.06')).signature).toMatchObject({
      state: 'invalid',
      why: 'the signature does not match the content',
    })
  })

  it("is verified whether the signer's certificate comes first or last in the certificate list", () => {
    const certificates = [authority.certificate, laboratory.certificate]
    for (const order of [certificates, [...certificates].reverse()]) {
      const { signature } = read(signedDcc(laboratory, { certificates: order }))
      expect(signature.state === 'valid' && signature.signer.subject).toBe('CN=Laboratory')
    }
    expect(stateOf(signedDcc(laboratory, { certificates: [authority.certificate] }))).toBe('invalid')
  })

  it('may use an XPath filter only to exclude the Signature element', () => {
    const filtered = signedDcc(laboratory, { filter: '/descendant::ds:Signature' })
    expect(stateOf(filtered)).toBe('valid')
    expect(stateOf(filtered.replace('20.05', '20.06'))).toBe('invalid')
    for (const filter of [
      '/descendant::dcc:items',
      '/descendant::ds:Signature | //si:value',
      '/descendant::x:Signature',
    ]) {
      expect(stateOf(signedDcc(laboratory, { filter }))).toBe('unsupported')
    }
  })

  it('is reported as unsupported if its XPath filter would also exclude a second Signature element', () => {
    const filtered = signedDcc(laboratory, { filter: '/descendant::ds:Signature' })
    const hidden = '<Signature xmlns="http://www.w3.org/2000/09/xmldsig#">9</Signature>'
    expect(stateOf(filtered.replace('20.05', `20.05${hidden}`))).toBe('unsupported')
  })
})

describe('trust in the signer', () => {
  const reported = (signed: string, provenMs: number, lists: readonly string[] = [], anchor = authority) =>
    reportSignature(
      read(signed).signature,
      {
        anchors: readCertificates('anchors.pem', Buffer.from(anchor.certificate.toString('pem'))),
        revocationLists: lists.flatMap((list) => readRevocationLists('crl.pem', Buffer.from(list))),
      },
      provenMs,
    )
  const trustOf = (report: SignatureReport) => (report.state === 'valid' ? report.trust : undefined)

  it('is not checked without trust anchors, and the report says so', () => {
    expect(trustOf(reportSignature(read(signedDcc(laboratory)).signature, undefined, NOW_MS))).toMatchObject({
      state: 'not-checked',
      revocation: 'not-checked',
    })
  })

  it('requires a certificate chain to a trust anchor, and does not extend to a certificate that a laboratory issued', async () => {
    expect(trustOf(reported(signedDcc(laboratory), NOW_MS))).toMatchObject({ state: 'trusted', anchor: 'CN=Authority' })
    expect(trustOf(reported(signedDcc(laboratory), NOW_MS, [], laboratory))).toMatchObject({ state: 'trusted' })
    expect(trustOf(reported(signedDcc(laboratory), NOW_MS, [], await newSigner('Authority')))).toMatchObject({
      state: 'not-trusted',
      why: 'no chain leads to a trust anchor',
    })
    // A laboratory is no authority, whatever it signs.
    const impostor = await newSigner('Impostor', { issuer: laboratory })
    const certificates = [impostor.certificate, laboratory.certificate]
    expect(trustOf(reported(signedDcc(impostor, { certificates }), NOW_MS))).toMatchObject({ state: 'not-trusted' })
  })

  it("requires that the signer's certificate had not yet expired when the signature is proven to have existed", async () => {
    const short = await newSigner('Short', { issuer: authority, days: 10 })
    expect(trustOf(reported(signedDcc(short), FROM_MS + 9 * DAY_MS))).toMatchObject({ state: 'trusted' })
    expect(trustOf(reported(signedDcc(short), FROM_MS + 11 * DAY_MS))).toMatchObject({ state: 'not-trusted' })
  })

  it('ends when the certificate is revoked, except for signatures proven to predate the revocation', async () => {
    const list = await revocationList(authority, [laboratory], NOW_MS)
    const signed = signedDcc(laboratory)
    expect(trustOf(reported(signed, NOW_MS + 1, [list]))).toMatchObject({ state: 'not-trusted', revocation: 'revoked' })
    expect(trustOf(reported(signed, NOW_MS - 1, [list]))).toMatchObject({ state: 'trusted', revocation: 'not-revoked' })
    const empty = await revocationList(authority, [], NOW_MS)
    expect(trustOf(reported(signed, NOW_MS, [empty]))).toMatchObject({ revocation: 'not-revoked' })
    // A list of another issuer says nothing.
    const foreign = await revocationList(await newSigner('Authority'), [laboratory], NOW_MS)
    expect(trustOf(reported(signed, NOW_MS, [foreign]))).toMatchObject({ state: 'trusted', revocation: 'not-checked' })
  })

  it('cannot be based on a trust anchor file or a revocation list file that is empty or malformed', () => {
    for (const readFile of [readCertificates, readRevocationLists]) {
      for (const text of [
        '',
        'x',
        '0123',
        laboratory.privateKey,
        '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----',
      ]) {
        expect(() => readFile('file', Buffer.from(text))).toThrow(
          expect.objectContaining({ code: 'dcc/bad-trust-file' }),
        )
      }
    }
  })
})

describe('a signed container (.p7m)', () => {
  it('is opened, and its signature verified, in DER and PEM', () => {
    const der = signedContainer(laboratory, unsignedDcc('IN-A-CONTAINER'), NOW_MS)
    const pem = `-----BEGIN PKCS7-----\n${der.toString('base64')}\n-----END PKCS7-----\n`
    for (const file of [der, Buffer.from(pem)]) {
      const { certificate, signature } = read(file)
      expect(certificate.identifier).toBe('IN-A-CONTAINER')
      expect(signature.state === 'valid' && [signature.signer.subject, signature.signingMs]).toEqual([
        'CN=Laboratory',
        NOW_MS,
      ])
    }
  })

  it('is invalid after a change to its content or its signing time', () => {
    const der = signedContainer(laboratory, unsignedDcc(), NOW_MS)
    const changed = (from: string, to: string): Buffer =>
      Buffer.from(der.toString('latin1').replace(from, to), 'latin1')
    expect(read(changed('20.05', '20.06')).signature).toMatchObject({
      state: 'invalid',
      why: expect.stringContaining('digest'),
    })
    const year = new Date(NOW_MS).toISOString().slice(2, 4)
    expect(read(changed(`\u0017\r${year}`, '\u0017\r24')).signature.state).toBe('invalid')
  })

  it('is rejected if it is damaged', () => {
    const der = signedContainer(laboratory, unsignedDcc(), NOW_MS)
    for (const bytes of [der.subarray(0, 100), Buffer.of(0x30, 0), Buffer.from('-----BEGIN PKCS7-----\nAAAA')]) {
      expect(() => read(bytes)).toThrow(expect.objectContaining({ code: 'dcc/bad-container' }))
    }
  })
})

describe('a calibration certificate of real-world size', () => {
  it('is read even with hundreds of instruments and a long identifier', () => {
    const { certificate } = read(unsignedDcc('I'.repeat(200), 300))
    expect([certificate.identifier.length, certificate.items.length]).toEqual([200, 300])
  })
})
