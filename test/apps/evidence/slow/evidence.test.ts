import { spawnSync } from 'node:child_process'
import { cpSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import { type EvidenceOptions, parseGenesis, verifyEvidence } from '../../../../src/entries/verify.ts'
import { canonicalText } from '../../../../src/protocol/codec/genesis.ts'
import { BUILT, inProcess, lastJson, temporaryFolder } from '../../../cli/support.ts'
import { ocmfOf, testKey } from '../../../contracts/pki-support.ts'
import { alfenRecord } from '../../../support/meter-records.ts'
import { signedContainer } from '../../../support/signed-container.ts'
import { FROM_MS, newSigner, revocationList, signedDcc, unsignedDcc } from '../../../support/signed-dcc.ts'

/** `etalon verify` and `verifyEvidence` must agree on every file. */

const at = temporaryFolder()
const fixture = (path: string): string => readFileSync(`test/fixtures/1e5742b/${path}`, 'utf8')
const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le')

/** Contents of the files that the options name. */
interface Given {
  readonly genesis?: string
  readonly proof?: string
  readonly publicKey?: string
  readonly trust?: string
  readonly crl?: string
}

const NETWORK = { genesis: fixture('network/genesis.json') }

function command(file: string | Uint8Array, given: Given = {}, ...more: readonly string[]) {
  writeFileSync(at('file'), file)
  const flags = Object.entries(given).flatMap(([name, text]) => {
    writeFileSync(at(name), text)
    return [name === 'publicKey' ? '--public-key' : `--${name}`, at(name)]
  })
  return inProcess('verify', at('file'), ...flags, ...more)
}

const optionsOf = ({ genesis, trust, crl, ...texts }: Given): EvidenceOptions => ({
  ...texts,
  genesis: genesis === undefined ? undefined : parseGenesis(genesis),
  trust: trust === undefined ? undefined : [trust],
  crl: crl === undefined ? undefined : [crl],
})

/** Returns the kind and the validity that the library finds, or the code of its error, after comparing the command. */
async function verdictOf(file: string | Uint8Array, given: Given = {}): Promise<string> {
  const outcome = await command(file, given, '--json')
  try {
    const { kind, valid } = await verifyEvidence(file, optionsOf(given))
    const named = kind === 'receipt' || kind === 'state' ? {} : { kind }
    expect([outcome.exit, lastJson(outcome)]).toMatchObject([valid ? 0 : 1, { valid, ...named }])
    return `${valid ? 'valid' : 'invalid'} ${kind}`
  } catch (error) {
    const { code } = error as { readonly code?: string }
    if (code === undefined) throw error
    const [exit, own] = code === 'verify/bad-option' ? [2, 'cli/usage'] : [1, code]
    expect([outcome.exit, lastJson(outcome)]).toMatchObject([exit, { error: { code: own } }])
    return code
  }
}

describe('an evidence file from a network', () => {
  const FILES = [
    ['receipt', 'receipts/pki.json', 'receipt/not-proven'],
    ['state', 'files/meter.proof.json', 'proof/not-proven'],
    ['batch-record', 'files/batch-record.json', 'proof/not-proven'],
    ['log-export', 'files/log-export.json', 'log/not-proven'],
    ['block-export', 'files/blocks.jsonl', 'invalid block-export'],
  ] as const

  it.each(FILES)(
    'is recognized as kind %s and passes verification, even if it was reformatted and saved as UTF-16',
    async (kind, path) => {
      const text = fixture(path)
      const documents = kind === 'block-export' ? text.trim().split('\n') : [text]
      const sorted = documents.map((it) => canonicalText(JSON.parse(it))).join('\r\n')
      for (const file of [text, utf16(sorted)]) expect(await verdictOf(file, NETWORK)).toBe(`valid ${kind}`)
    },
  )

  it.each(FILES)('fails verification if its signature is changed (kind: %s)', async (_, path, result) => {
    const changed = fixture(path).replaceAll(
      /(signature\\?": ?\\?")(.)/g,
      (_, key, it) => key + (it === 'a' ? 'b' : 'a'),
    )
    expect(await verdictOf(changed, NETWORK)).toBe(result)
  })

  it.each(FILES)('is refused with options that belong to another file type (kind: %s)', async (_, path) => {
    for (const name of ['publicKey', 'trust', 'crl'])
      expect(await verdictOf(fixture(path), { ...NETWORK, [name]: '' })).toBe('verify/bad-option')
  })

  it('can be verified with --proof if it is a record from a batch, but not if it is a logbook receipt or a state proof', async () => {
    const given = { ...NETWORK, proof: fixture('files/meter.proof.json') }
    expect(await verdictOf(fixture('files/batch-record.json'), given)).toBe('valid batch-record')
    expect(await verdictOf(fixture('receipts/logbook.json'), given)).toBe('verify/bad-option')
    expect(await verdictOf(given.proof, given)).toBe('verify/bad-option')
  })

  it('cannot be verified without the genesis file', async () => {
    await expect(verifyEvidence(fixture('receipts/pki.json'))).rejects.toThrow('a receipt requires the genesis option')
  })

  it('may be a ledger folder, and --page is rejected if it is a data folder', async () => {
    cpSync('test/fixtures/1e5742b/network/nmi/data', at('data'), { recursive: true })
    const genesis = ['--genesis', 'test/fixtures/1e5742b/network/genesis.json']
    const outcome = await inProcess('verify', at('data', 'ledger'), ...genesis, '--json')
    expect([outcome.exit, lastJson(outcome)]).toMatchObject([0, { kind: 'ledger', valid: true, problems: [] }])
    const paged = await inProcess('verify', at('data'), ...genesis, '--page', at('page'))
    expect([paged.exit, paged.stderr]).toEqual([2, expect.stringMatching(/--page does not apply .* data folder/)])
  })
})

describe('signed records', () => {
  const key = testKey('p256', 941)
  const reading = { TM: '2026-03-01T10:00:00,000+0100 S', TX: 'B', RV: '100.00', RI: '1-0:1.8.0', RU: 'kWh', ST: 'G' }
  const record = ocmfOf(key, 'ECDSA-secp256r1-SHA256', { FV: '1.0', PG: 'T1', RD: [reading] })
  const changed = record.replace('100.00', '10.00')
  const container = (...records: readonly string[]): string =>
    `<values>${records.map((it) => `<value><signedData>${it}</signedData></value>`).join('')}</values>`

  it.each([
    ['a record', record, 'valid'],
    ['a record in UTF-16', utf16(record), 'valid'],
    ['a record in base64', Buffer.from(record).toString('base64'), 'valid'],
    ['a changed record', changed, 'invalid'],
    ['a container', container(record, record), 'valid'],
    ['a container with one changed record', container(record, changed), 'invalid'],
    ['an empty container', container(), 'invalid'],
  ])('get the expected verdict with the given key: %s', async (_, file, result) => {
    expect(await verdictOf(file, { publicKey: key.key })).toBe(`${result} records`)
  })

  it('fail verification with a different key, or if no key is given or embedded', async () => {
    expect(await verdictOf(record, { publicKey: testKey('p256', 942).key })).toBe('invalid records')
    expect(await verdictOf(record)).toBe('invalid records')
    expect(await verdictOf(record, { publicKey: 'no key' })).toBe('keys/invalid')
  })

  it('are reported with the detected file type, and as not decided if the key is embedded', async () => {
    const { exit, stdout, stderr } = await command(alfenRecord(testKey('secp192r1', 943)))
    expect([exit, stderr]).toEqual([1, `${at('file')} was read as a file of signed meter records\n`])
    expect(stdout).toMatch(/^NOT DECIDED/)
  })

  it('cause a usage error if given with a genesis file, an unknown curve, or a curve without a key', async () => {
    expect(await verdictOf(record, NETWORK)).toBe('verify/bad-option')
    expect((await command(record, {}, '--curve', 'p256')).exit).toBe(2)
    expect((await command(record, { publicKey: key.key }, '--curve', 'p1')).exit).toBe(2)
  })
})

describe('a calibration certificate', () => {
  let files: Readonly<Record<'xml' | 'trust' | 'other' | 'crl', string> & Record<'cms' | 'plain', Buffer>>
  beforeAll(async () => {
    const [authority, other] = [await newSigner('Authority'), await newSigner('Other')]
    const signer = await newSigner('Laboratory', { issuer: authority })
    files = {
      xml: signedDcc(signer),
      cms: signedContainer(signer, unsignedDcc(), FROM_MS + 1_000),
      plain: signedContainer(signer, unsignedDcc(), FROM_MS + 1_000, true),
      trust: authority.certificate.toString('pem'),
      other: other.certificate.toString('pem'),
      crl: await revocationList(authority, [signer], FROM_MS + 2_000),
    }
  })

  it.each(['xml', 'cms', 'plain'] as const)(
    'is valid with a trusted signer, but not with an untrusted or revoked one, or after a change: %s',
    async (form) => {
      const { [form]: file, trust, other, crl } = files
      expect(await verdictOf(file, { trust })).toBe('valid certificate')
      expect(await verdictOf(file, { trust: other })).toBe('invalid certificate')
      expect(await verdictOf(file, { trust, crl })).toBe('invalid certificate')
      expect(await verdictOf(file, { crl })).toBe('invalid certificate')
      const changed = Buffer.from(Buffer.from(file).toString('latin1').replace('20.05', '00.05'), 'latin1')
      expect(await verdictOf(changed, { trust })).toBe('invalid certificate')
      expect(await verdictOf(file, NETWORK)).toBe('verify/bad-option')
    },
  )

  it('is recognized in PEM, in UTF-16, and after a long XML comment', async () => {
    const wide = files.xml.replace('UTF-8', 'UTF-16')
    const forms = [
      `-----BEGIN CMS-----\n${files.cms.toString('base64')}\n-----END CMS-----\n`,
      utf16(wide),
      Buffer.from(wide, 'utf16le').swap16(),
      files.xml.replace('?>', `?><!-- <values> ${' '.repeat(70_000)}-->`),
    ]
    for (const file of forms) expect(await verdictOf(file, { trust: files.trust })).toBe('valid certificate')
  })

  it('is not decided without trust anchors, and is reported as "NOT SIGNED" without a signature', async () => {
    const undecided = /^NOT DECIDED.*: certificate LAB-1\n.*signer SHA-256 +[\da-f]{64}\n.* --trust\./s
    for (const given of [{}, { crl: files.crl }])
      expect(await command(files.xml, given)).toMatchObject({ exit: 1, stdout: expect.stringMatching(undecided) })
    expect(await verifyEvidence(files.cms)).toMatchObject({ valid: false, undecided: { code: 'proof/not-decided' } })
    expect((await command(files.xml, {}, '--trust-file-key')).exit).toBe(0)
    expect((await command(files.xml, { crl: files.crl }, '--trust-file-key')).exit).toBe(2)
    expect(await command(unsignedDcc())).toMatchObject({ exit: 1, stdout: expect.stringMatching(/^NOT SIGNED/) })
  })

  it('is rejected if the file itself, or a --trust or --crl file, is too large', async () => {
    writeFileSync(at('large'), files.xml)
    truncateSync(at('large'), 2 ** 30)
    for (const words of ['verify', 'log dcc check', 'log dcc register']) {
      const outcome = await inProcess(...words.split(' '), at('large'), '--json')
      expect(lastJson(outcome)).toMatchObject({ error: { code: 'dcc/too-large' } })
    }
    for (const flag of ['--trust', '--crl'])
      expect((await command(files.xml, {}, flag, at('large'))).stderr).toContain('it has 1073741824 bytes')
  })

  it('can be read from a pipe', () => {
    writeFileSync(at('piped'), files.xml)
    const line = 'cat "$0" | "$1" "$2" verify /dev/stdin --trust-file-key'
    expect(spawnSync('sh', ['-c', line, at('piped'), process.execPath, BUILT]).status).toBe(0)
  })
})

it.each([
  ['', 'it is empty'],
  ['a letter', 'no reader recognizes its content'],
  ['<html></html>', 'no reader recognizes its content'],
  [NETWORK.genesis, 'it has the format etalon-genesis-1'],
  [fixture('receipts/pki.json').slice(0, 500), 'it names etalon-receipt-1, but is not valid JSON'],
])('the verifier explains why it rejects an unknown file, and lists the supported types (%#)', async (file, cause) => {
  expect(await verdictOf(file)).toBe('receipt/not-a-receipt')
  const { stderr } = await command(file)
  expect(stderr).toContain(cause)
  expect(stderr).toMatch(/Pass a receipt, .* signed meter records, or a calibration certificate/)
})

it('the verifier can be imported by package name without loading libp2p, Fastify or LevelDB', () => {
  const hook = `export const resolve = (name, context, next) => {
    if (/libp2p|fastify|^level$/.test(name)) throw new Error('loaded ' + name)
    return next(name, context)
  }`
  const run = (name: string) => {
    const program = `(await import('node:module')).register(${JSON.stringify(`data:text/javascript,${encodeURIComponent(hook)}`)})
      const { verifyEvidence } = await import('${name}')
      console.log((await verifyEvidence(${JSON.stringify(unsignedDcc())})).kind)`
    return spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' })
  }
  expect(run('etalon/verify').stdout).toBe('certificate\n')
  expect(run('fastify').stderr).toContain('loaded fastify')
})
