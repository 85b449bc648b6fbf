import { readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { ownZone, smartMeterReport, Wording } from '../../../src/apps/bills/index.ts'
import { attestKeys } from '../../../src/apps/bills/smart-meter/attestation.ts'
import { kindOfHead } from '../../../src/apps/evidence/kind.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { DAY_MS, HOUR_MS } from '../../../src/base/units.ts'
import { LightClient } from '../../../src/entries/client.ts'
import { type EvidenceOptions, parseGenesis, verifyEvidence } from '../../../src/entries/verify.ts'
import { inProcess, temporaryFolder } from '../../cli/support.ts'
import {
  type Entry,
  exportXml,
  FEED_IN,
  IMPORT,
  inContainer,
  MIDNIGHT_MS,
  SmartMeterGateway,
} from '../../support/smart-meter.ts'
import { GENESIS, stateFile } from './series/ledger.ts'

const at = temporaryFolder()
const gateway = new SmartMeterGateway()
const stranger = new SmartMeterGateway()
const hours = (name: string): readonly Entry[] =>
  [-1, 0, 1, 12, 23, 24, 25].map((hour) => gateway.reading(hour, {}, name))
const DAY = hours(IMPORT)
const [NOON, END] = [3, 5]
const LAST = DAY[END] as Entry
const xmlOf = (entries: readonly Entry[]): string => exportXml({ [IMPORT]: entries })
const XML = xmlOf(DAY)
const genesis = parseGenesis(GENESIS)

async function check(file: string | Uint8Array, options: EvidenceOptions = {}) {
  const period = { fromMs: MIDNIGHT_MS, toMs: MIDNIGHT_MS + DAY_MS }
  const trustFileKey = options.publicKey === undefined && options.proof === undefined
  const verdict = await verifyEvidence(file, { billed: '12.000 kWh', trustFileKey, ...period, ...options })
  if (verdict.kind !== 'smart-meter-export') throw new Error(`read as ${verdict.kind}`)
  return verdict
}

/** Returns why the file is not valid, or else the verdict on the bill. */
async function outcome(file: string | Uint8Array, options?: EvidenceOptions): Promise<string | undefined> {
  const { valid, problem, bill } = await check(file, options)
  if (!valid) expect(bill?.verdict).toBe('undecided')
  return problem ?? bill?.verdict
}

describe('the reader of smart meter exports', () => {
  const pem = `-----BEGIN CMS-----\n${inContainer(XML).toString('base64').replaceAll(/.{64}/g, '$&\n')}\n-----END CMS-----\n`
  it.each([
    ['XML', XML],
    ['DER', inContainer(XML)],
    ['BER in chunks', inContainer(XML, 37)],
    ['PEM', pem],
    ['XML with text around it', `preamble\n${XML}<trailer`],
    ['UTF-16', Buffer.from(`\ufeff${XML}`, 'utf16le')],
    [
      'XML with other namespace prefixes',
      XML.replaceAll(/(?<=<\/?)p:|:p(?==)/g, '').replaceAll(/\be(?=[:=])(?<!-de)/g, 'ns2'),
    ],
    ['indented XML', XML.replaceAll('>', '>\r\n  ').replace('<p:attributes>', '<!-- <p:column> -->$&')],
    ['entries in reverse order, with a duplicate', xmlOf([...DAY, LAST].reverse())],
    ['a signature in upper case', xmlOf(DAY.with(END, { ...LAST, seal: LAST.seal.toUpperCase() }))],
    ['a reading in local time', xmlOf(DAY.with(END, gateway.reading(24, { time: '2026-01-15T00:00:04.5+01:00' })))],
    ['a reading with another scaler', xmlOf(DAY.with(END, gateway.reading(24, { value: '4135', scaler: '3' })))],
    [
      'an export with an empty placeholder entry',
      xmlOf(DAY.with(NOON, { ...LAST, status: '3', value: '', unit: '255', seal: '' })),
    ],
    [
      'an export that also has a voltage column',
      exportXml({ '0100200700ff.1abc0012345678.sm': [{ ...LAST, unit: '35' }], [IMPORT]: DAY }),
    ],
  ])('reads %s', async (_, file) => {
    expect(await check(file)).toMatchObject({ valid: true, energy: { kWh: '12' }, bill: { verdict: 'matches' } })
  })

  it.each([
    ['scaler', { scaler: '-13', unit: '0' }],
    ['value', { value: `${LAST.value}-`, scaler: '1' }],
    ['value', { value: `${LAST.value}-1`, scaler: '' }],
    ['unit', { scaler: '-1', unit: '3' }],
    ['capture_time', { time: `${LAST.time}4`, value: LAST.value.slice(1) }],
    ['capture_time', { time: LAST.time.slice(0, -1), value: `Z${LAST.value}` }],
    ['capture_time', { status: '', time: `0${LAST.time}` }],
  ])(
    'rejects a reading with an invalid %s, which could result from moving characters between signed fields: %j',
    async (field, moved) => {
      await expect(check(xmlOf(DAY.with(END, { ...LAST, ...moved })))).rejects.toThrow(`cannot have the ${field}`)
    },
  )

  it.each([
    [
      'is not like OBIS.METER.sm',
      exportXml({ [`${IMPORT}4`]: [{ ...gateway.reading(24, { status: '40' }), status: '0' }] }),
    ],
    ['more than one "scaler"', XML.replace('<e:unit>', '<e:scaler>2</e:scaler>$&')],
    ['several parts', XML.replace('<e:long64>', '<e:long64>1</e:long64>$&')],
    ['two capture objects', exportXml({ [IMPORT]: DAY, [FEED_IN]: [] }).replace('object id="1"', 'object id="0"')],
    ['has no capture object', XML.replace('column id="0"', 'column id="7"')],
    ['more than one export', XML + XML],
    ['cut off', inContainer(XML).subarray(0, 2_000)],
    ['damaged', XML.replace('<p:object', '<!DOCTYPE object>$&')],
    ['entry 8 of a column has no status', XML.replace('</p:column>', '<entry_gateway_signed/><cut')],
    ['has no value', XML.replace(/<e:value>.*?<\/e:value>/, '')],
    ['more than 500000 entries', XML.replace('<p:buffer>', `$&${'<column/>'.repeat(500_000)}`)],
    ['TRuDI', `<?xml version="1.0"?>\n<UsagePoints xmlns="http://vde.de/AR_2418-6.xsd">${'<a/>'.repeat(2 ** 21)}`],
    ['levels', XML.replace('<p:buffer>', '<a>'.repeat(20))],
  ])('rejects an invalid file and reports the cause: %s', async (cause, file) => {
    await expect(check(file)).rejects.toThrow(cause)
  })

  it('does not treat a JSON or XML file as an export just because it embeds one', () => {
    const quoting = [JSON.stringify({ note: XML.replaceAll('"', "'") }), `<values>${XML}</values>`]
    expect(quoting.map((it) => kindOfHead(Buffer.from(it)))).toEqual([undefined, undefined])
  })
})

describe('a bill', () => {
  it('is checked against the readings at both ends of its period, and the verdict lists those readings', async () => {
    const { checked, entries, key } = await check(XML)
    expect(checked).toEqual([
      { timeMs: MIDNIGHT_MS + 1_000, kWh: '4123', signature: 'good' },
      { timeMs: MIDNIGHT_MS + DAY_MS + 1_000, kWh: '4135', signature: 'good' },
    ])
    expect([entries, key]).toEqual([7, { key: gateway.point, source: 'stated' }])
    expect(await outcome(XML, { billed: '12.001 kWh' })).toBe('differs')
  })

  it.each([
    ['bad-signature', { ...LAST, value: '41350001' }],
    ['bad-signature', { ...gateway.reading(24, { status: '4' }), status: '0' }],
    ['bad-signature', gateway.reading(24, {}, FEED_IN)],
    ['bad-signature', { ...LAST, seal: LAST.seal.slice(0, 128) + '0'.repeat(128) }],
    ['unsigned', { ...LAST, seal: '' }],
    ['several-keys', stranger.reading(24)],
  ])('is not checked against a forged reading: %s (%#)', async (problem, entry) => {
    expect(await outcome(xmlOf(DAY.with(END, entry)))).toBe(problem)
  })

  it.each([
    ['missing', DAY.toSpliced(END, 1)],
    ['a repeated value', DAY.with(END, gateway.reading(24, { status: '3' }))],
    ['invalid', DAY.with(END, gateway.reading(24, { status: '4' }))],
    ['a minute late', DAY.with(END, gateway.reading(24, { time: '2026-01-14T23:01:01Z' }))],
  ])(
    'is checked against a minimum and a maximum instead of an exact amount if the reading at the end of its period is %s',
    async (_, entries) => {
      const bills = ['11.4 kWh', '11.5 kWh', '12 kWh', '12.6 kWh']
      const verdicts = await Promise.all(bills.map((billed) => outcome(xmlOf(entries), { billed })))
      expect(verdicts).toEqual(['differs', 'undecided', 'undecided', 'differs'])
    },
  )

  it('is not checked if the first reading after its period is signed by a different key', async () => {
    expect(await outcome(xmlOf([...DAY.slice(0, END), stranger.reading(25)]))).toBe('several-keys')
  })

  it.each([
    ['the register falls', DAY.with(NOON, gateway.reading(12, { value: '5' })), {}],
    ['one time has two values', [...DAY, gateway.reading(24, { value: '41350010' })], {}],
    ['the period is outside the file', DAY, { fromMs: MIDNIGHT_MS + 2 * DAY_MS, toMs: undefined }],
    ['there is one reading', [LAST], { fromMs: undefined, toMs: undefined }],
    ['the file ends with an invalid reading', DAY.slice(1, END).concat({ ...LAST, status: '4' }), { toMs: undefined }],
  ])('is undecided if %s', async (_, entries, options) => {
    expect(await outcome(xmlOf(entries), options)).toBe('undecided')
  })

  it('is checked against the selected meter and register, and is undecided if either is ambiguous', async () => {
    const other = '0100010800ff.1xyz0099999999.sm'
    const idle = [0, 24].map((hour) => gateway.reading(hour, { value: '70' }, other))
    const xml = exportXml({ [FEED_IN]: hours(FEED_IN), [IMPORT]: DAY, [other]: idle })
    expect(await outcome(xml)).toBe('meter-unclear')
    expect(await outcome(XML, { serial: '99999999' })).toBe('meter-unclear')
    expect(await outcome(xml, { serial: '99999999' })).toBe('differs')
    const serial = '1 ABC00 1234 5678'
    expect((await check(xml, { serial })).energy?.register).toBe('1-0:1.8.0*255')
    expect((await check(xml, { serial, register: '2.8.0' })).energy?.register).toBe('1-0:2.8.0*255')
    expect(await outcome(exportXml({ [FEED_IN]: hours(FEED_IN) }))).toBe('register-unclear')
  })
})

describe('the readings that the bill does not rest on', () => {
  const quarters = Array.from({ length: 97 }, (_, i) => gateway.reading(i / 4))
  const altered = quarters.map((it, i) => (i % 96 === 0 ? it : { ...it, value: `${Number(it.value) + 1}` }))

  it('are all checked, after the bill has its verdict', async () => {
    const seen: unknown[] = []
    const verdict = await check(xmlOf(altered), {
      onProgress: ({ checked, total, bill }) => seen.push([checked, total, bill?.verdict]),
    })
    expect(seen).toEqual([0, 64, 97].map((checked) => [checked, 97, 'matches']))
    expect(verdict).toMatchObject({
      valid: false,
      problem: 'bad-signature',
      signatures: { total: 97, checked: 97, failed: 95, firstFailed: { timeMs: MIDNIGHT_MS + 901_000 } },
      bill: { verdict: 'matches' },
    })
    expect(await check(xmlOf(quarters))).toMatchObject({ valid: true, signatures: { checked: 97, failed: 0 } })
  })

  it.each([
    ['bad-signature', 0, { ...gateway.reading(-1), value: '1' }],
    ['unsigned', NOON, { ...gateway.reading(12), seal: '' }],
    ['several-keys', NOON, stranger.reading(12)],
  ])('make the file fail with %s, whoever vouches for the key', async (problem, index, entry) => {
    for (const options of [{}, { publicKey: gateway.point }, { genesis, proof: gateway.proof() }]) {
      const { valid, undecided, ...verdict } = await check(xmlOf(DAY.with(index, entry)), options)
      expect([valid, undecided, verdict.problem]).toEqual([false, undefined, problem])
    }
  })

  it('turn an undecided file into one that is not valid', async () => {
    const { undecided, problem } = await check(xmlOf(altered), { trustFileKey: false })
    expect([undecided, problem]).toEqual([undefined, 'bad-signature'])
  })

  it('fail etalon verify, which tells the verdict on the bill first', async () => {
    writeFileSync(at('altered.xml'), xmlOf(altered))
    const { exit, stdout, stderr } = await inProcess(
      'verify',
      at('altered.xml'),
      '--billed',
      '12 kWh',
      '--trust-file-key',
    )
    expect([exit, stdout.split('\n')[0]]).toEqual([1, 'NOT VALID; the bill matches'])
    expect(stdout).toMatch(/95 readings lack a good signature.*signatures +2 of 97 good/s)
    expect(stderr).toMatch(/^the bill matches; checking all 97 signatures/)
  })
})

describe("the gateway's key", () => {
  it('leaves the export undecided if it was revoked after the readings, and fails it if before', async () => {
    const revoked = (sinceMs: number) => check(XML, { genesis, proof: gateway.proof(['revoked', sinceMs]) })
    expect(await revoked(MIDNIGHT_MS + 9 * DAY_MS)).toMatchObject({
      valid: false,
      undecided: { message: expect.stringContaining('revoked') },
      bill: { verdict: 'undecided' },
    })
    const { valid, undecided } = await revoked(MIDNIGHT_MS + HOUR_MS)
    expect([valid, undecided]).toEqual([false, undefined])
  })

  it('is not attested for readings after the proof, unless an end of the key rules them out', async () => {
    const options = { genesis, fromMs: undefined, toMs: undefined, billed: '1200 kWh' }
    const xml = xmlOf([gateway.reading(0), gateway.reading(2_400)])
    expect(await check(xml, { ...options, proof: gateway.proof() })).toMatchObject({
      valid: false,
      attestation: { undecided: 'dated-after-proof' },
      bill: { verdict: 'undecided' },
    })
    const retired = await check(xml, { ...options, proof: gateway.proof(['retired', MIDNIGHT_MS + DAY_MS]) })
    expect([retired.problem, retired.undecided]).toEqual(['not-entitled', undefined])
  })

  it('leaves the export undecided if it comes only from the file, so that a bill can differ but not match', async () => {
    for (const publicKey of [undefined, [stranger.point, new SmartMeterGateway().point]]) {
      expect(await check(XML, { publicKey, trustFileKey: false })).toMatchObject({
        valid: false,
        undecided: { keys: [gateway.point] },
        bill: { verdict: 'undecided' },
      })
    }
    expect((await check(XML, { trustFileKey: false, billed: '13 kWh' })).bill?.verdict).toBe('differs')
    expect(await outcome(XML, { publicKey: [stranger.point, gateway.point] })).toBe('matches')
  })

  it('can be attested by a proof or supplied by the user, and must then match the key in the file', async () => {
    expect(await check(XML, { genesis, proof: gateway.proof() })).toMatchObject({
      key: { source: 'attested' },
      attestation: { entitled: true, instrument: 'smgw-1', endorsedBy: ['notified'] },
    })
    expect((await check(XML, { publicKey: gateway.point })).key?.source).toBe('given')
    expect(await outcome(XML, { publicKey: stranger.point })).toBe('other-key')
    expect(await outcome(XML, { genesis, proof: stranger.proof() })).toBe('other-key')
  })

  it("is reported with the reader's names for its endorsers", async () => {
    const wording = new Wording('en', ownZone(), false, (id) => `The ${id} body`)
    const { note } = smartMeterReport(await check(XML, { genesis, proof: gateway.proof() }), wording)
    expect(note).toContain('endorsed by The notified body.')
  })

  it('is not decided by a proof that lacks it, even if it is also given', async () => {
    const other = { genesis, proof: stranger.proof() }
    for (const more of [{}, { publicKey: gateway.point }]) {
      const undecided = { message: expect.stringContaining('not in the proof'), keys: [gateway.point] }
      expect(await check(XML, { ...other, ...more })).toMatchObject({ valid: false, undecided, energy: null })
    }
    const forged = xmlOf(DAY.with(END, stranger.reading(24)))
    for (const [file, options] of [
      [XML, { ...other, publicKey: stranger.point }],
      [forged, { genesis, proof: gateway.proof() }],
    ] as const) {
      const { valid, undecided } = await check(file, options)
      expect([valid, undecided]).toEqual([false, undefined])
    }
  })

  it.each([
    ['not-entitled', [['revoked', MIDNIGHT_MS + 9 * DAY_MS]]],
    ['not-entitled', [['retired', MIDNIGHT_MS + HOUR_MS]]],
    [
      'not-entitled',
      [
        ['suspended', MIDNIGHT_MS + HOUR_MS],
        ['resumed', MIDNIGHT_MS + 2 * HOUR_MS],
      ],
    ],
    ['matches', [['retired', MIDNIGHT_MS + 9 * DAY_MS]]],
  ] as const)(
    "gives the bill check the outcome %s if the key's history has the events %j",
    async (expected, events) => {
      expect(await outcome(XML, { genesis, proof: gateway.proof(...events) })).toBe(expected)
    },
  )

  it("is not attested by a state proof for a copy of the instrument's entry that is stored outside the registry", async () => {
    const record = JSON.parse(atob(JSON.parse(gateway.proof()).answer.value))
    const proof = stateFile('notes/smgw-1', record, 5, MIDNIGHT_MS)
    await expect(check(XML, { genesis, proof })).rejects.toThrow('not for a registered instrument')
  })
})

it('etalon verify reads a smart meter container that is larger than a calibration certificate may be, says where the key came from, and writes an HTML report', async () => {
  writeFileSync(at('export.cms'), inContainer(XML.replace('<p:buffer>', `$&${' '.repeat(17 << 20)}`)))
  const day = ['--from', '2026-01-14', '--to', '2026-01-14', '--zone', 'Europe/Berlin']
  const page = ['--page', at('bill.html'), '--language', 'de']
  const { exit, stdout } = await inProcess('verify', at('export.cms'), '--billed', '12 kWh', ...day, ...page)
  expect([exit, stdout.split('\n')[0]]).toEqual([
    1,
    'NOT DECIDED: the key comes only from the file; the bill is NOT DECIDED',
  ])
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('The key came from the file and proves nothing')
  expect(readFileSync(at('bill.html'), 'utf8')).toContain('<section class="open"><h1>Nicht entschieden')
  writeFileSync(at('export.xml'), XML)
  expect(await inProcess('verify', at('export.xml'), '--billed', '14 kWh', ...day)).toMatchObject({ exit: 1 })
  expect(await inProcess('verify', at('export.xml'), '--serial', '12345678', '--trust-file-key')).toMatchObject({
    exit: 0,
  })
})

describe('several exports', () => {
  const morning = xmlOf(DAY.slice(0, NOON + 1))
  const evening = xmlOf(DAY.slice(NOON))

  it('can be combined in any order to check one bill', async () => {
    expect(await outcome(morning)).toBe('undecided')
    expect(await outcome(morning, { moreExports: [inContainer(evening)] })).toBe('matches')
    expect(await outcome(evening, { moreExports: [morning, morning], billed: '13 kWh' })).toBe('differs')
  })

  it.each([12, 25])('leave a bill undecided if they disagree about the reading for hour %i', async (hour) => {
    const other = xmlOf([gateway.reading(hour, { value: String(41_230_001 + hour * 5_000) })])
    expect(await outcome(XML, { moreExports: [other] })).toBe('undecided')
  })

  it('can be passed together to etalon verify, which says which file is unusable', async () => {
    const run = (second: string) => {
      writeFileSync(at('a.xml'), morning)
      writeFileSync(at('b.xml'), second)
      return inProcess('verify', at('a.xml'), at('b.xml'), '--billed', '13 kWh', '--trust-file-key')
    }
    expect(await run(evening)).toMatchObject({ exit: 0, stdout: expect.stringContaining('the bill matches') })
    expect((await run(evening.slice(0, -40))).stderr).toContain('(export 2 of 2)')
    expect((await run(gateway.proof())).stderr).toContain('b.xml is not a smart meter gateway export')
  })
})

describe("a gateway's renewed key", () => {
  const renewed = new SmartMeterGateway()
  const xml = xmlOf([gateway.reading(0), renewed.reading(24)])
  const proofWith = (hour: number, ...more: readonly (readonly [string, number, number])[]): string => {
    const timeMs = Date.UTC(2026, 2, 1)
    const events = [['activated', 1, -24], ['activated', 2, hour], ['retired', 1, hour], ...more] as const
    const history = events.map(([event, key, at]) => ({
      event,
      key,
      by: 'notified',
      height: 2,
      timeMs,
      sinceMs: MIDNIGHT_MS + at * HOUR_MS,
    }))
    const keys = [gateway, renewed].map(({ point }, i) => ({
      number: i + 1,
      curve: 'brainpoolP256r1',
      key: point,
      usages: ['measure'],
      validUntilMs: null,
    }))
    return stateFile('pki/instruments/smgw-1', { instrument: 'smgw-1', type: 'gateway', keys, history }, 5, timeMs)
  }

  it('is accepted if the proof shows that the old and the new key were each entitled when they signed', async () => {
    expect(await check(xml, { genesis, proof: proofWith(12) })).toMatchObject({
      key: { key: gateway.point, source: 'attested' },
      laterKeys: [renewed.point],
      bill: { verdict: 'matches' },
    })
  })

  it('is accepted if both keys are given, and is not decided if neither is', async () => {
    expect(await outcome(xml, { publicKey: [gateway.point, renewed.point] })).toBe('matches')
    expect(await outcome(xml, { publicKey: gateway.point })).toBe('several-keys')
    expect((await check(xml, { trustFileKey: false })).undecided?.keys).toEqual([gateway.point, renewed.point])
  })

  it.each([
    ['the proof lacks it', gateway.proof(), 'several-keys'],
    ['it signed before the renewal', proofWith(30), 'not-entitled'],
    ['the old key signed after the renewal', proofWith(-5), 'not-entitled'],
    ['the old key was revoked later', proofWith(12, ['revoked', 1, 100]), 'not-entitled'],
    ['it was suspended in between', proofWith(12, ['suspended', 2, 14], ['resumed', 2, 15]), 'not-entitled'],
    ['it was revoked later', proofWith(12, ['revoked', 2, 100]), 'not-entitled'],
  ])('is rejected if %s', async (_, proof, problem) => {
    expect(await outcome(xml, { genesis, proof })).toBe(problem)
  })

  it('is not attested by the proof of another instrument', () => {
    const other = new SmartMeterGateway()
    other.instrument = 'smgw-2'
    const texts = [gateway.proof(), other.proof()]
    const readings = [gateway, other].map(({ point }) => ({ key: point, timeMs: MIDNIGHT_MS }))
    expect(attestKeys(nativeSuite, { light: new LightClient(genesis), texts }, readings)).toBeNull()
  })
})

it.each([
  ['3.900', 'DIFFERS', '3.9 kWh or 3900 kWh'],
  ['3.650', 'NOT DECIDED', '3.65 kWh or 3650 kWh'],
  ['3,900', 'comma', '3900 or 3.900 kWh'],
])('etalon verify shows both interpretations of the ambiguous amount %s kWh', async (amount, verdict, meanings) => {
  writeFileSync(at('year.xml'), xmlOf([gateway.reading(0), gateway.reading(7_300)]))
  const { stdout, stderr } = await inProcess('verify', at('year.xml'), '--billed', `${amount} kWh`)
  expect(stdout + stderr).toMatch(new RegExp(`${verdict}.*${meanings}`, 's'))
})
