import { createHash, sign } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { Attribute } from '@peculiar/asn1-cms'
import { DOMParser } from '@xmldom/xmldom'
import { ObjectIdentifier, OctetString, Sequence } from 'asn1js'
import { beforeAll, describe, expect, it } from 'vitest'
import { ExclusiveCanonicalization } from 'xml-crypto'
import { verifyCertificate } from '../../../src/apps/certificates/dcc/verdict.ts'
import { flawOf } from '../../../src/apps/certificates/registry.ts'
import { trustStoreOf } from '../../../src/apps/x509/trust.ts'
import { DAY_MS } from '../../../src/base/units.ts'
import { inProcess, temporaryFolder } from '../../cli/support.ts'
import { signedContainer } from '../../support/signed-container.ts'
import { FROM_MS, newSigner, revocationList, type Signer, signedDcc, unsignedDcc } from '../../support/signed-dcc.ts'

/** One key has two certificates. The one under which it signed is revoked, and a forger puts the other one into the file. */

const DS = 'http://www.w3.org/2000/09/xmldsig#'
const EXCLUSIVE = 'http://www.w3.org/2001/10/xml-exc-c14n#'
const METHODS = {
  sha1: `${DS}sha1`,
  sha256: 'http://www.w3.org/2001/04/xmlenc#sha256',
  sha512: 'http://www.w3.org/2001/04/xmlenc#sha512',
  md5: 'http://www.w3.org/2001/04/xmldsig-more#md5',
}
type Hash = keyof typeof METHODS

const at = temporaryFolder()
let authority: Signer
let named: Signer
let other: Signer
let trust: string
let list: string

beforeAll(async () => {
  authority = await newSigner('Authority')
  named = await newSigner('Laboratory', { issuer: authority })
  other = await newSigner('Workshop', { issuer: authority, keys: named.keys })
  trust = authority.certificate.toString('pem')
  list = await revocationList(authority, [named], FROM_MS)
})

function signatureOf(file: string | Buffer) {
  const [anchors, lists] = [trust, list].map((text) => [{ name: 'file', bytes: Buffer.from(text) }])
  return verifyCertificate(Buffer.from(file), trustStoreOf(anchors, lists)).signature
}

const AS_SIGNED = { state: 'valid', signer: 'CN=Laboratory', certificateSigned: true, trust: { revocation: 'revoked' } }
const SWAPPED = { state: 'invalid', why: 'the certificate in the signature is not the one that the signer named' }
const KEY_ONLY = { state: 'valid', signer: 'CN=Workshop', certificateSigned: false }

const hashOf = (hash: Hash, data: string | Buffer): Buffer => createHash(hash).update(data).digest()
const derOf = ({ certificate }: Signer): Buffer => Buffer.from(certificate.rawData)

describe('an XML signature', () => {
  const canonical = (xml: string): string =>
    new ExclusiveCanonicalization()
      .process(new DOMParser().parseFromString(xml, 'text/xml').documentElement as Element, {})
      .toString()
  const digest = (data: string | Buffer, hash: Hash = 'sha256'): string =>
    `<DigestMethod Algorithm="${METHODS[hash]}"/><DigestValue>${hashOf(hash, data).toString('base64')}</DigestValue>`
  const keyInfo = (...signers: readonly Signer[]): string =>
    `<KeyInfo xmlns="${DS}" Id="key"><X509Data>${signers.map((it) => `<X509Certificate>${derOf(it).toString('base64')}</X509Certificate>`).join('')}</X509Data></KeyInfo>`

  function properties(signers: readonly Signer[], name = 'SigningCertificateV2', hash: Hash = 'sha256'): string {
    const certs = signers.map((it) => `<x:Cert><x:CertDigest>${digest(derOf(it), hash)}</x:CertDigest></x:Cert>`)
    const time = '<x:SigningTime>2025-06-01T00:00:00Z</x:SigningTime>'
    return `<x:SignedProperties xmlns="${DS}" xmlns:x="http://uri.etsi.org/01903/v1.3.2#" Id="p"><x:SignedSignatureProperties>${time}<x:${name}>${certs.join('')}</x:${name}></x:SignedSignatureProperties></x:SignedProperties>`
  }

  /** Returns a signed file whose signature contains both parts, and covers only the second one. */
  function signed(loose: string, covered = ''): string {
    const reference = (uri: string, xml: string, transform = '') =>
      `<Reference URI="${uri}"><Transforms>${transform}<Transform Algorithm="${EXCLUSIVE}"/></Transforms>${digest(canonical(xml))}</Reference>`
    const whole = reference('', unsignedDcc(), `<Transform Algorithm="${DS}enveloped-signature"/>`)
    const part = covered === '' ? '' : reference(`#${/Id="(\w+)"/.exec(covered)?.[1]}`, covered)
    const info = `<SignedInfo xmlns="${DS}"><CanonicalizationMethod Algorithm="${EXCLUSIVE}"/><SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#ecdsa-sha256"/>${whole}${part}</SignedInfo>`
    const value = sign('sha256', Buffer.from(canonical(info)), { key: named.privateKey, dsaEncoding: 'ieee-p1363' })
    const signature = `<Signature xmlns="${DS}">${info}<SignatureValue>${value.toString('base64')}</SignatureValue>${loose}<Object>${covered}</Object></Signature>`
    return unsignedDcc().replace('</dcc:digitalCalibrationCertificate>', `${signature}$&`)
  }

  it.each([
    ['SigningCertificateV2', 'sha256'],
    ['SigningCertificateV2', 'sha512'],
    ['SigningCertificate', 'sha1'],
  ] as const)('is valid only with the certificate named in its %s property (%s digest)', (name, hash) => {
    const covered = properties([authority, named], name, hash)
    expect(signatureOf(signed(keyInfo(named), covered))).toMatchObject(AS_SIGNED)
    expect(signatureOf(signed(keyInfo(other, authority, named), covered))).toMatchObject(AS_SIGNED)
    expect(signatureOf(signed(keyInfo(other, authority), covered))).toEqual(SWAPPED)
  })

  it('is verified with the certificate that it covers rather than with another embedded one, and its unsigned properties are ignored', () => {
    const forged = properties([other]).replace('Id="p"', 'Id="q"')
    expect(signatureOf(signed(keyInfo(other) + forged, properties([named])))).toEqual(SWAPPED)
    expect(signatureOf(signed(keyInfo(other) + forged))).toMatchObject({ ...KEY_ONLY, signingTime: null })
    const crowd = keyInfo(...Array.from({ length: 16 }, () => other)).replace('Id="key"', '')
    expect(signatureOf(signed(crowd, keyInfo(named)))).toMatchObject(AS_SIGNED)
  })

  it('is not checked if it references its certificate with an unsupported digest algorithm', () => {
    const file = signed(keyInfo(other), properties([named], 'SigningCertificateV2', 'md5'))
    expect(signatureOf(file)).toMatchObject({ state: 'unsupported' })
  })

  it("proves only the signer's key if the certificate is not part of the signed data", async () => {
    for (const [name, text] of Object.entries({ dcc: signed(keyInfo(other)), trust, list }))
      writeFileSync(at(name), text)
    const { exit, stdout } = await inProcess('verify', at('dcc'), '--trust', at('trust'), '--crl', at('list'))
    expect([exit, stdout]).toEqual([
      0,
      expect.stringMatching(/^valid for the key of the signer: .*ONLY THE KEY IS PROVEN/s),
    ])
    expect(stdout).toContain('no certificate of the chain is revoked, but another one for the same key may be')
  })
})

describe('a signed container', () => {
  /** @param algorithm id of the hash, if the attribute states it */
  function naming(signers: readonly Signer[], type: string, hash: Hash, algorithm?: string): Attribute {
    const stated =
      algorithm === undefined ? [] : [new Sequence({ value: [new ObjectIdentifier({ value: algorithm })] })]
    const ids = signers.map(
      (it) => new Sequence({ value: [...stated, new OctetString({ valueHex: hashOf(hash, derOf(it)) })] }),
    )
    const value = new Sequence({ value: [new Sequence({ value: ids })] })
    return new Attribute({ attrType: `1.2.840.113549.1.9.16.2.${type}`, attrValues: [value.toBER()] })
  }
  const signed = (carried: Signer, ...more: readonly Attribute[]) =>
    signedContainer(carried, unsignedDcc(), FROM_MS + 1_000, false, more)

  it.each([
    ['signingCertificate', '12', 'sha1', undefined],
    ['signingCertificateV2', '47', 'sha256', undefined],
    ['signingCertificateV2 with SHA-512', '47', 'sha512', '2.16.840.1.101.3.4.2.3'],
    ['signingCertificateV2 with SHA3-512', '47', 'sha3-512', '2.16.840.1.101.3.4.2.10'],
  ] as const)('is valid only with the first certificate listed in its %s attribute', (_, type, hash, algorithm) => {
    const attribute = naming([named, other], type, hash, algorithm)
    expect(signatureOf(signed(named, attribute))).toMatchObject(AS_SIGNED)
    expect(signatureOf(signed(other, attribute))).toEqual(SWAPPED)
  })

  it("proves only the signer's key if it has no signing-certificate attribute, and is not checked if that attribute uses MD5", () => {
    expect(signatureOf(signed(other))).toMatchObject(KEY_ONLY)
    expect(signatureOf(signed(other, naming([named], '47', 'md5', '1.2.840.113549.2.5'))).state).toBe('unsupported')
  })
})

it('a certificate is not decided if the given revocation list is outdated, or is that of another authority', async () => {
  const root = await newSigner('Root')
  const file = Buffer.from(signedDcc(await newSigner('Laboratory', { issuer: root })))
  const outcomeWith = (...lists: readonly string[]) => {
    const named = (text: string) => ({ name: 'file', bytes: Buffer.from(text) })
    const store = trustStoreOf([named(root.certificate.toString('pem'))], lists.map(named))
    const { valid, undecided, signature } = verifyCertificate(file, store)
    return [valid, undecided?.code, flawOf('valid', signature, true)?.slice(0, 11)]
  }
  const [passed, open] = [
    [true, undefined, undefined],
    [false, 'proof/not-decided', 'NOT DECIDED'],
  ]
  expect([outcomeWith(), outcomeWith(await revocationList(root, [], FROM_MS))]).toEqual([passed, passed])
  expect(outcomeWith(await revocationList(root, [], FROM_MS - 10_000 * DAY_MS))).toEqual(open)
  expect(outcomeWith(await revocationList(await newSigner('Other'), [], FROM_MS))).toEqual(open)
})
