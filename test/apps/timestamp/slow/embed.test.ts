import { spawnSync } from 'node:child_process'
import { generateKeyPairSync, type KeyPairKeyObjectResult, X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { LocalAuthority } from '../../../../bench/timestamp/authority.ts'
import { readToken } from '../../../../src/apps/timestamp/age/token.ts'
import { Authority } from '../../../../src/apps/timestamp/authority.ts'
import { Embedder, missingDataInToken } from '../../../../src/apps/timestamp/embed.ts'
import { decoded } from '../../../../src/apps/timestamp/rounds.ts'
import { readCertificates } from '../../../../src/apps/x509/trust.ts'
import { certificate, der, flag, integer, oid, sequence } from '../../../support/x509.ts'

const DAY_MS = 86_400_000

/** Returns a "certs-only" message. */
function bundle(...certificates: readonly Buffer[]): Buffer {
  const content = sequence(oid('1.2.840.113549.1.7.1'))
  const signedData = sequence(integer(1), der(0x31), content, der(0xa0, ...certificates), der(0x31))
  return sequence(oid('1.2.840.113549.1.7.2'), der(0xa0, signedData))
}

const pem = (label: string, bytes: Buffer) =>
  Buffer.from(`-----BEGIN ${label}-----\n${bytes.toString('base64')}\n-----END ${label}-----\n`)

describe.skipIf(spawnSync('openssl', ['version']).status !== 0)('the certificate chain in a time-stamp token', () => {
  let tsa: LocalAuthority
  let root: X509Certificate
  let ca: X509Certificate
  beforeAll(async () => {
    tsa = await LocalAuthority.start()
    root = new X509Certificate(readFileSync(tsa.rootPath))
    ca = new X509Certificate(Buffer.from(await (await fetch(new URL('/ca.cer', tsa.url))).arrayBuffer()))
  })
  beforeEach(() => {
    tsa.intercept = undefined
  })
  afterAll(() => tsa.close())

  /** Has a hash stamped while some paths have other answers. */
  async function stamp(answers: Readonly<Record<string, Buffer | number>>, anchors: readonly X509Certificate[] = []) {
    tsa.intercept = ({ url = '' }, genuine) => answers[url] ?? genuine()
    const embedder = new Embedder({ anchors, revocationLists: [] })
    const token = decoded((await new Authority(tsa.url).stamp('sha256', Buffer.alloc(32), embedder)).token)
    const { certificates, signer } = readToken(token)
    const issuers = certificates.filter(({ raw }) => !raw.equals(signer.x509.raw)).map((it) => it.fingerprint256)
    return { token, issuers: issuers.sort(), missingData: [...embedder.missingData] }
  }
  const whole = () => ({ issuers: [ca.fingerprint256, root.fingerprint256].sort(), missingData: [] })

  /** Returns a certificate for the name and the key of the CA, from a root that nobody knows. */
  function crossCertificate(toMs: number): Buffer {
    const keys = { publicKey: ca.publicKey } as KeyPairKeyObjectResult
    const extensions = { '2.5.29.14': undefined, '2.5.29.19!': sequence(flag()) }
    const plan = { name: 'Example CA', keys, serial: 7, hash: 'sha256', fromMs: 0, toMs, extensions } as const
    return certificate(plan, { name: 'Foreign', keys: generateKeyPairSync('ec', { namedCurve: 'P-256' }) }).raw
  }

  it.each<[string, (raw: Buffer) => Buffer]>([
    ['a .p7c file', (raw) => bundle(raw)],
    ['a .p7c file in PEM', (raw) => pem('PKCS7', bundle(raw))],
    ['PEM', (raw) => pem('CERTIFICATE', raw)],
  ])('is complete if each issuer is served as %s', async (_, wrap) => {
    expect(await stamp({ '/ca.cer': wrap(ca.raw), '/root.cer': wrap(root.raw) })).toMatchObject(whole())
  })

  it('is completed from one downloaded file that contains both the intermediate CA and the root', async () => {
    expect(await stamp({ '/ca.cer': bundle(root.raw, ca.raw), '/root.cer': 404 })).toMatchObject(whole())
  })

  it('skips a CA certificate that has expired or does not lead to a trust anchor', async () => {
    const [expired, foreign] = [crossCertificate(Date.now() - DAY_MS), crossCertificate(Date.now() + DAY_MS)]
    expect(await stamp({ '/ca.cer': bundle(expired, ca.raw) })).toMatchObject(whole())
    expect(await stamp({ '/ca.cer': bundle(foreign, ca.raw) }, [root])).toMatchObject(whole())
  })

  it('is reported as incomplete if the download of an issuer contains no certificate', async () => {
    const { token, missingData } = await stamp({ '/root.cer': bundle() })
    const missing = 'the issuer of CN=Example CA is not known (--tsa-trust)'
    expect(missingData).toEqual([
      `${missing}; ${new URL('/root.cer', tsa.url)}: the response contains no X.509 certificate`,
    ])
    expect(missingDataInToken(token, [], Date.now())).toBe(missing)
    expect(missingDataInToken(token, [ca], Date.now())).toBeUndefined()
  })

  it("excludes a revocation list that a different key signed in the CA's name", async () => {
    const namesake = await LocalAuthority.start()
    onTestFinished(() => namesake.close())
    const rootList = tsa.list('root')
    const { token } = await stamp({ '/ca.crl': namesake.list('ca'), '/root.crl': rootList })
    expect(readToken(token).lists.map((it) => Buffer.from(it.der))).toEqual([rootList])
  })

  it("expires with the root certificate if the signer's certificate outlives the root", async () => {
    const lasting = await LocalAuthority.start({ days: 20 * 365 + 1 })
    onTestFinished(() => lasting.close())
    const embedder = new Embedder({ anchors: [], revocationLists: [] })
    const { expiresMs } = await new Authority(lasting.url).stamp('sha256', Buffer.alloc(32), embedder)
    expect(expiresMs).toBe(Date.parse(new X509Certificate(readFileSync(lasting.rootPath)).validTo))
  })

  it('is not accepted as a file of trust anchors, whereas a .p7c file is', async () => {
    expect(readCertificates('a.p7c', bundle(root.raw, ca.raw)).map(({ raw }) => raw)).toEqual([root.raw, ca.raw])
    const { token } = await stamp({})
    expect(() => readCertificates('a.p7m', token)).toThrow('a.p7m contains no X.509 certificate')
  })
})
