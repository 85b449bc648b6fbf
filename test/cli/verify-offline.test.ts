import { generateKeyPairSync, sign } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { jwsOf, ocmfOf, testKey } from '../contracts/pki-support.ts'
import { alfenRecord, edl40Sml, householdSml, mennekesXml, pcdfRecord } from '../support/meter-records.ts'
import { newSigner } from '../support/signed-dcc.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

/** `etalon meter verify --public-key` needs neither a network nor a genesis file. */

const at = temporaryFolder()
const key = testKey('p256', 921)
writeFileSync(at('key'), key.key)
const record = ocmfOf(key, 'ECDSA-secp256r1-SHA256', {
  FV: '1.0',
  PG: 'T1',
  RD: [
    { TM: '2026-03-01T10:00:00,000+0100 S', TX: 'B', RV: '100.00', RI: '1-0:1.8.0*255', RU: 'kWh', ST: 'G' },
    { TM: '2026-03-01T11:00:00,000+0100 S', TX: 'E', RV: '112.50', RI: '1-0:1.8.0*255', RU: 'kWh', ST: '?' },
  ],
})
writeFileSync(at('record.ocmf'), record)

const base64 = (text: string) => Buffer.from(text).toString('base64')

const verify = (text: string, ...more: readonly string[]) =>
  inProcess('meter', 'verify', text, '--public-key', at('key'), '--curve', 'p256', '--format', 'ocmf', ...more)

describe('verification with only a public key', () => {
  it('reads a record from the command line or from a file, and shows its readings', async () => {
    const good = await verify(at('record.ocmf'))
    expect([good.exit, good.stdout]).toEqual([0, expect.stringMatching(/^signature good: by the p256 key/)])
    expect(good.stdout).toMatch(/reading\s+2026-03-01T10:00:00.000Z {2}E {2}112.50 /)
    expect(good.stdout).toContain('whether the key was entitled to sign')
    expect(lastJson(await verify(record, '--json'))).toMatchObject({
      cryptographic: { verdict: 'good' },
      legal: { verdict: 'not-checked' },
      quality: { clock: 'synchronized', findings: ['meter-not-good', 'partly-unreadable'] },
      counter: 1,
    })
  })

  it('fails for an altered record, a different key, and input that is not a record', async () => {
    const changed = await verify(record.replace('112.50', '12.50'))
    expect([changed.exit, changed.stdout]).toEqual([1, expect.stringMatching(/^signature bad/)])
    writeFileSync(at('other'), testKey('p256', 922).key)
    const other = ['--public-key', at('other'), '--curve', 'p256']
    expect((await inProcess('meter', 'verify', record, ...other)).stdout).toMatch(/^signature bad/)
    const nonsense = await verify('nonsense', '--json')
    expect([nonsense.exit, lastJson(nonsense)]).toMatchObject([1, { cryptographic: { verdict: 'malformed' } }])
  })

  it('accepts a JWS with a fractional timestamp, and does not check its subject', async () => {
    const jws = jwsOf('ES256', key, '{"sub":"meter","iat":1767225600.25,"counter":4}')
    const { exit, stdout } = await verify(jws, '--format', 'jws', '--json')
    expect([exit, JSON.parse(stdout)]).toMatchObject([0, { counter: 4, quality: { timeMs: 1767225600250 } }])
  })
})

describe('containers of signed records', () => {
  const meterData = { signedMeterData: base64(record), encodingMethod: 'OCMF', signingMethod: '', publicKey: '' }
  const message = { meterValue: [{ sampledValue: [{ value: 1, signedMeterValue: meterData }] }] }
  const ocpi = {
    signed_data: { encoding_method: 'OCMF', signed_values: [{ nature: 'End', signed_data: base64(record) }] },
  }
  const signed = record.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
  const value = (format: string) =>
    `<value><signedData format="${format}" encoding="plain">${signed}</signedData></value>`

  it.each<[string, string, number]>([
    ['OCPP 2.1', JSON.stringify(message), 1],
    ['OCPP 1.6', JSON.stringify({ sampledValue: [{ format: 'SignedData', value: record }] }), 1],
    ['OCPI', JSON.stringify(ocpi), 1],
    [
      'the XML of the transparency software',
      `<?xml version="1.0"?><values>${value('OCMF')}${value('OCMF')}</values>`,
      2,
    ],
  ])('from %s are read', async (_, text, count) => {
    writeFileSync(at('container'), text)
    const { exit, stdout } = await verify(at('container'), '--json')
    const { records } = JSON.parse(stdout) as { records: readonly unknown[] }
    expect([exit, records.length]).toEqual([0, count])
    expect(records[0]).toMatchObject({ cryptographic: { verdict: 'good' }, counter: 1 })
  })

  it('fail verification if a record has an unsupported format, but pass with a note if the container states a different public key', async () => {
    const unknown = '<value><signedData format="NEW">?</signedData></value>'
    const mixed = await verify(`<values>${value('OCMF')}${unknown}</values>`)
    expect([mixed.exit, mixed.stdout]).toEqual([
      1,
      expect.stringMatching(/signature not checked\n[\s\S]*the format new/),
    ])
    const other = base64(`oca:base16:asn1:${testKey('p256', 922).key}`)
    const { exit, stdout } = await verify(JSON.stringify({ ...meterData, publicKey: other }))
    expect([exit, stdout]).toEqual([0, expect.stringContaining('states another public key')])
  })
})

describe('records in formats other than OCMF', () => {
  const weak = testKey('secp192r1', 923)
  const offline = (text: string, ...more: readonly string[]) => inProcess('meter', 'verify', text, ...more)

  it("are recognized and verified even if the key's curve is not specified", async () => {
    writeFileSync(at('weak'), weak.key.slice(2))
    for (const [text, format] of [
      [alfenRecord(weak), 'alfen'],
      [edl40Sml(weak), 'sml'],
      [mennekesXml(weak), 'mennekes'],
    ] as const) {
      const { exit, stdout } = await offline(text, '--public-key', at('weak'), '--json')
      const key = { source: 'given', curve: 'secp192r1' }
      expect([exit, JSON.parse(stdout)]).toMatchObject([0, { format, cryptographic: { verdict: 'good' }, key }])
    }
  })

  it('are shown in local time if the signature does not cover the time zone', async () => {
    const { stdout } = await offline(mennekesXml(weak).replaceAll('+01:00', '+03:00'))
    expect(stdout).toContain('zone-not-signed: The signature covers the local time, but not its time zone.')
    expect(stdout).toMatch(/reading +2026-03-01T10:30:00.000 local time {2}E/)
  })

  it('are not decided if their key comes only from the record, although the signature is good', async () => {
    const { exit, stdout } = await offline(pcdfRecord(key))
    const first = `^NOT DECIDED: the signature is good.*\n  public key +${key.key}\n  what to do .* --public-key`
    expect([exit, stdout]).toEqual([1, expect.stringMatching(first)])
    expect((await offline(pcdfRecord(key), '--trust-file-key')).exit).toBe(0)
    const json = lastJson(await offline(pcdfRecord(key), '--json'))
    expect(json).toMatchObject({ valid: false, cryptographic: { verdict: 'good' }, key: { source: 'stated' } })
    const changed = await offline(pcdfRecord(key).replace('0012.345', '0002.345'))
    expect([changed.exit, changed.stdout]).toEqual([
      1,
      expect.stringMatching(/^signature bad: by the key in the file\n/),
    ])
    const other = await offline(pcdfRecord(key), '--public-key', at('other'), '--curve', 'p256')
    expect([other.exit, other.stdout]).toEqual([1, expect.stringContaining('states another public key')])
  })

  it('have their readings shown, but are never reported as good, if no signature could be checked', async () => {
    writeFileSync(at('file.sml'), Buffer.from(householdSml(), 'hex'))
    const unsigned = await offline(at('file.sml'), '--public-key', at('weak'))
    expect([unsigned.exit, unsigned.stdout]).toEqual([1, expect.stringMatching(/^signature not checked\n/)])
    expect(unsigned.stdout).toContain('the SML file contains no signature')
    expect(unsigned.stdout).toMatch(/readings\s+as stated in the record, without proof/)
    expect(unsigned.stdout).toMatch(/reading\s+unknown time {2}- {2}1234567.8 W h/)
    const keyless = await offline(edl40Sml(weak))
    expect([keyless.exit, keyless.stdout]).toEqual([1, expect.stringContaining('the record states no public key')])
    expect(`${unsigned.stdout}${keyless.stdout}`).not.toMatch(/\b(good|valid)\b/)
  })

  it('are checked for decreasing readings if several are in the same container', async () => {
    const [begin, end] = [alfenRecord(weak), alfenRecord(weak, { value: 100_000 })]
    const { stdout } = await offline(`${begin}\n${end}`, '--json')
    const { records } = JSON.parse(stdout) as { records: readonly { quality: { findings: readonly string[] } }[] }
    expect(records.map(({ quality }) => quality.findings.includes('value-decreasing'))).toEqual([false, true])
  })

  it('are rejected if their format is not recognized', async () => {
    expect((await offline('charger-1')).exit).toBe(2)
    const nonsense = await offline('nonsense', '--public-key', at('weak'))
    expect([nonsense.exit, nonsense.stdout]).toEqual([1, expect.stringContaining('it is in no known format')])
  })
})

describe('detached signatures', () => {
  const bytes = Uint8Array.of(0, 1, 2, 0xff)
  const check = (file: string, signature: string) =>
    inProcess('meter', 'verify-file', file, '--public-key', at('key'), '--curve', 'p256', '--signature', signature)

  it('are verified over the bytes of a file', async () => {
    writeFileSync(at('payload'), bytes)
    writeFileSync(at('signature'), key.signRaw(bytes))
    expect((await check(at('payload'), Buffer.from(key.signRaw(bytes)).toString('hex'))).exit).toBe(0)
    expect((await check(at('payload'), at('signature'))).exit).toBe(0)
    writeFileSync(at('payload'), Uint8Array.of(0, 1, 2, 3))
    const changed = await check(at('payload'), at('signature'))
    expect([changed.exit, changed.stdout]).toEqual([1, expect.stringMatching(/^signature bad/)])
  })

  it('made with RSA keys are verified, and so is an RSA-signed JWS', async () => {
    const pair = generateKeyPairSync('rsa', { modulusLength: 2_048 })
    writeFileSync(at('rsa.pem'), pair.publicKey.export({ type: 'spki', format: 'pem' }))
    writeFileSync(at('text'), 'text')
    const signature = (text: string) => sign('sha512', Buffer.from(text), pair.privateKey)
    const args = ['--public-key', at('rsa.pem'), '--signature', signature('text').toString('base64')]
    const file = await inProcess('meter', 'verify-file', at('text'), ...args, '--hash', 'sha512')
    expect([file.exit, file.stdout]).toEqual([0, expect.stringMatching(/^signature good: .* by the rsa key/)])
    expect((await inProcess('meter', 'verify-file', at('text'), ...args)).exit).toBe(1)
    const signed = `${Buffer.from('{"alg":"RS512"}').toString('base64url')}.${Buffer.from('{}').toString('base64url')}`
    const jws = (text: string) => `${signed}.${signature(text).toString('base64url')}`
    expect((await inProcess('meter', 'verify', jws(signed), '--public-key', at('rsa.pem'))).exit).toBe(0)
    expect((await inProcess('meter', 'verify', jws('other'), '--public-key', at('rsa.pem'))).exit).toBe(1)
  })

  it("can be verified with a certificate's key", async () => {
    const { certificate, privateKey } = await newSigner('charger')
    writeFileSync(at('certificate.pem'), certificate.toString('pem'))
    writeFileSync(at('text'), 'text')
    const signature = sign('sha256', Buffer.from('text'), privateKey).toString('base64')
    const args = ['--public-key', at('certificate.pem'), '--signature', signature]
    expect((await inProcess('meter', 'verify-file', at('text'), ...args)).exit).toBe(0)
  })
})
