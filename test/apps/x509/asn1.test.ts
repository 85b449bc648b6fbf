import { createHash, sign, type X509Certificate } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { readCertificateFile, reportSignature } from '../../../src/apps/certificates/dcc/file.ts'
import { readToken } from '../../../src/apps/timestamp/age/token.ts'
import { ASN1_DEPTH_MAX, parse } from '../../../src/apps/x509/der.ts'
import { judgeTrust, readRevocationLists } from '../../../src/apps/x509/trust.ts'
import { AT_MS, BASIC, DAY_MS, ecKeys, NUMBER, POINTS, SCOPE } from '../../support/chains.ts'
import { unsignedDcc } from '../../support/signed-dcc.ts'
import {
  certificate,
  der,
  type Extensions,
  flag,
  generalizedTime,
  integer,
  name,
  oid,
  point,
  sequence,
} from '../../support/x509.ts'

/** Verdicts that depend on how the ASN.1 libraries read optional, unusual and damaged fields. */

const NULL = der(5)
const ECDSA = sequence(oid('1.2.840.10045.4.3.2'))
const SHA_256 = sequence(oid('2.16.840.1.101.3.4.2.1'))
const PURPOSES = '2.5.29.37!'
const SERIAL = 9
const utc = (text: string): Buffer => der(0x17, Buffer.from(text))
const sha256 = (bytes: Uint8Array): Buffer => der(4, createHash('sha256').update(bytes).digest())

const validity = { hash: 'sha256', fromMs: AT_MS - 99 * DAY_MS, toMs: AT_MS + 99 * DAY_MS } as const
const ca = { ...validity, name: 'CA', keys: ecKeys(), serial: 1, extensions: { [BASIC]: sequence(flag()) } }
const lab = { ...validity, name: 'Lab', keys: ecKeys(), serial: SERIAL }
const anchors = [certificate(ca, ca)]
const labWith = (extensions: Extensions = {}) => certificate({ ...lab, extensions }, ca)

const signed = (body: Buffer, { keys } = ca): Buffer =>
  sequence(body, ECDSA, der(3, Buffer.of(0), sign('sha256', body, keys.privateKey)))
const extension = (id: string, value: Buffer): Buffer =>
  sequence(oid(id.replace('!', '')), ...(id.endsWith('!') ? [flag()] : []), der(4, value))
const extensions = (...all: Buffer[]): Buffer => der(0xa0, sequence(...all))

/** Returns a list that is issued at `AT_MS`, with the given fields after that time. */
const listOf = (fields: Buffer[], issuer = name('CA'), signer = ca): Buffer =>
  signed(sequence(integer(1), ECDSA, issuer, generalizedTime(AT_MS), ...fields), signer)
const DUE = generalizedTime(AT_MS + DAY_MS)
const revokedAt = (time: Buffer): Buffer => sequence(sequence(integer(SERIAL), time))
const REVOKED = revokedAt(generalizedTime(AT_MS - DAY_MS))
const NUMBERED = extensions(extension(NUMBER, integer(7)))

const storeOf = (lists: Buffer[]) => ({
  anchors,
  revocationLists: lists.flatMap((it) => readRevocationLists('list', it)),
})
const judge = (signer: X509Certificate, ...lists: Buffer[]) =>
  judgeTrust(signer, [], storeOf(lists), { claimedMs: undefined, provenMs: AT_MS })

function container(type: string, content: Buffer, signer: X509Certificate, lists: Buffer[]): Buffer {
  const attribute = (id: string, value: Buffer) => sequence(oid(`1.2.840.113549.1.9.${id}`), der(0x31, value))
  const attributes = [
    attribute('3', oid(type)),
    attribute('4', sha256(content)),
    attribute('16.2.47', sequence(sequence(sequence(sha256(signer.raw))))),
  ].sort(Buffer.compare)
  const signature = der(4, sign('sha256', der(0x31, ...attributes), lab.keys.privateKey))
  const id = sequence(name('CA'), integer(SERIAL))
  const data = sequence(
    integer(3),
    der(0x31, SHA_256),
    sequence(oid(type), der(0xa0, der(4, content))),
    der(0xa0, signer.raw),
    ...(lists.length === 0 ? [] : [der(0xa1, ...lists)]),
    der(0x31, sequence(integer(1), id, SHA_256, der(0xa0, ...attributes), ECDSA, signature)),
  )
  return sequence(oid('1.2.840.113549.1.7.2'), der(0xa0, data))
}

function tokenOf(fields: Buffer[], lists: Buffer[] = []) {
  const imprint = sequence(SHA_256, sha256(NULL))
  const info = sequence(integer(1), oid('1.2.3'), imprint, integer(1), generalizedTime(AT_MS), ...fields)
  const signer = labWith({ [PURPOSES]: sequence(oid('1.3.6.1.5.5.7.3.8')) })
  return readToken(container('1.2.840.113549.1.9.16.1.4', info, signer, lists))
}

const dccWith = (lists: Buffer[]) =>
  readCertificateFile(container('1.2.840.113549.1.7.1', Buffer.from(unsignedDcc()), labWith(), lists))
const trustInDcc = (embedded: Buffer[], ...given: Buffer[]) =>
  reportSignature(dccWith(embedded).signature, storeOf(given), AT_MS).trust

describe('a revocation list without nextUpdate', () => {
  it.each([
    ['with extensions', [REVOKED, NUMBERED]],
    ['without extensions', [REVOKED]],
  ])('revokes the signer of a certificate and of a time stamp, %s', (_, fields) => {
    const list = listOf(fields)
    expect(trustInDcc([], list)).toMatchObject({ state: 'not-trusted', revocation: 'revoked' })
    const { signer, lists } = tokenOf([], [list])
    const time = { claimedMs: AT_MS, provenMs: AT_MS, stampedMs: AT_MS }
    expect(judgeTrust(signer.x509, [], { anchors, revocationLists: lists }, time, 'time-stamps')).toMatchObject({
      state: 'not-trusted',
      revocation: 'revoked',
    })
  })

  it('keeps its scope and its critical extensions if it has no entries', () => {
    const whyWith = (...all: Buffer[]) => judge(labWith(), listOf([extensions(...all)])).revocationWhy
    expect(whyWith(extension(NUMBER, integer(7)))).toBe('no certificate of the chain is revoked')
    expect(whyWith(extension(SCOPE, sequence(point('other.crl'))))).toContain('another distribution point')
    expect(whyWith(extension('1.2.3!', NULL))).toContain('unknown critical extension')
  })
})

describe('a revocation list in a signed container', () => {
  it('revokes the signer, even if a given list does not', () => {
    for (const given of [[], [listOf([DUE])]])
      expect(trustInDcc([listOf([REVOKED])], ...given)).toMatchObject({ state: 'not-trusted', revocation: 'revoked' })
  })

  it('does not prove that the signer is not revoked', () => {
    expect(trustInDcc([listOf([DUE])])).toMatchObject({ state: 'trusted', revocation: 'not-checked' })
    expect(trustInDcc([listOf([DUE])], listOf([DUE, REVOKED])).revocation).toBe('revoked')
  })

  it('is ignored unless the issuer signed it', () => {
    const forged = listOf([DUE, REVOKED], name('CA'), lab)
    expect(trustInDcc([forged], listOf([DUE]))).toMatchObject({ state: 'trusted', revocation: 'not-revoked' })
  })
})

describe('a name', () => {
  const URI = der(0x86, Buffer.from('http://ca.example/ca.crl'))
  const pointOf = (...names: Buffer[]) => sequence(der(0xa0, der(0xa0, ...names)))
  const MAIL = oid('1.3.6.1.5.5.7.3.4')

  it.each([
    ['extended key usage', (...more: Buffer[]) => ({ [PURPOSES]: sequence(MAIL, ...more) })],
    ['distribution point', (...more: Buffer[]) => ({ [POINTS]: sequence(pointOf(URI, ...more)) })],
  ])("or purpose that is NULL damages a certificate's %s", (_, extensionsWith) => {
    expect(judge(labWith(extensionsWith())).state).toBe('trusted')
    expect(judge(labWith(extensionsWith(NULL))).why).toBe('the certificate of the signer is damaged')
  })

  it("that is NULL damages a list's scope and a token's authority, and so do malformed reasons", () => {
    const read = (scope: Buffer) => () => storeOf([listOf([DUE, extensions(extension(SCOPE, scope))])])
    expect(read(pointOf(URI))).not.toThrow()
    for (const scope of [pointOf(URI, NULL), sequence(der(0x83, Buffer.of(0xff, 0xff)))])
      expect(read(scope)).toThrow(expect.objectContaining({ code: 'dcc/bad-trust-file' }))
    expect(() => tokenOf([der(0xa0, der(0xa4, NULL, name('Lab')))])).toThrow('does not match')
  })

  it.each([
    ['an X.400 address', der(0xa3, sequence())],
    ['an EDI party', der(0xa5, der(0xa1, der(12, Buffer.from('Lab'))))],
  ])('may be %s, in a certificate, a list and a token', (_, other) => {
    const list = listOf([DUE, extensions(extension(SCOPE, pointOf(other)))])
    expect(judge(labWith({ [POINTS]: sequence(pointOf(other)) }), list).revocation).toBe('not-revoked')
    expect(judge(labWith({ [POINTS]: sequence(pointOf(URI)) }), list).revocation).toBe('not-checked')
    expect(tokenOf([der(0xa0, other)]).timeMs).toBe(AT_MS)
  })

  it('in a UniversalString keeps its characters beyond U+FFFF', () => {
    const universal = (hex: string) => sequence(der(0x31, sequence(oid('2.5.4.3'), der(28, Buffer.from(hex, 'hex')))))
    // The last 16 bits of U+10043 are those of "C".
    const revocationBy = (hex: string) => judge(labWith(), listOf([DUE, REVOKED], universal(hex))).revocation
    expect(['0000004300000041', '0001004300000041'].map(revocationBy)).toEqual(['revoked', 'not-checked'])
  })
})

describe('a time', () => {
  it.each([
    ['2605310000Z', 'revoked'],
    ['2606020000Z', 'not-revoked'],
    ['260601003000+0100', 'revoked'],
    ['260531233000-0100', 'not-revoked'],
  ])('of a revocation may lack seconds or have an offset: %s', (time, revocation) => {
    expect(judge(labWith(), listOf([DUE, revokedAt(utc(time))])).revocation).toBe(revocation)
  })

  it('of a token may have an accuracy without seconds', () => {
    expect(tokenOf([sequence(der(0x80, Buffer.of(5)))]).latestMs).toBe(AT_MS + 5)
  })
})

describe('ASN.1', () => {
  const nested = (levels: number): Buffer => Array.from({ length: levels }).reduce((it) => sequence(it), NULL)

  it('is read up to a counted depth', () => {
    expect(parse(nested(ASN1_DEPTH_MAX)).error).toBe('')
    expect(() => parse(nested(ASN1_DEPTH_MAX + 1))).toThrow('depth')
    const deep = nested(5_000)
    const error = (code: string) => expect.objectContaining({ code, message: expect.stringContaining('depth') })
    expect(() => readCertificateFile(deep)).toThrow(error('dcc/bad-container'))
    expect(() => readRevocationLists('list', deep)).toThrow(error('dcc/bad-trust-file'))
  })
})
