import { gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { verifyContainer } from '../../../src/apps/evidence/records.ts'
import { formatOf } from '../../../src/apps/records/offline/signatures.ts'
import { toBase64, toHex, utf8 } from '../../../src/base/bytes.ts'
import {
  CONTAINER_DEPTH_MAX,
  CONTAINER_RECORDS_MAX,
  readContainer,
} from '../../../src/metrology/formats/containers/container.ts'
import { recordFileText } from '../../../src/metrology/formats/containers/file-text.ts'
import { parseKeyText } from '../../../src/metrology/formats/containers/key-text.ts'
import { ocmfOf, testKey } from '../../contracts/pki-support.ts'
import { chargeItValue, spkiOf } from '../../support/field-files.ts'
import {
  alfenRecord,
  bytesOf,
  edl40Sml,
  mennekesXml,
  pcdfRecord,
  signedMeterValue,
} from '../../support/meter-records.ts'

const strong = testKey('p256', 821)
const weak = testKey('secp192r1', 822)
const spki = spkiOf(strong)

const payloadOf = (counter: number) => ({ FV: '1.0', GI: 'Zähler | OCMF|{', PG: `T${counter}`, RD: [] })
const [first, second] = [1, 2].map((counter) => ocmfOf(strong, 'ECDSA-secp256r1-SHA256', payloadOf(counter))) as [
  string,
  string,
]
const both = [first, second]

function multiLine(counter: number, lineBreak = '\n'): string {
  const payload = JSON.stringify(payloadOf(counter), undefined, 1).replaceAll('\n', lineBreak)
  return `OCMF|${payload}|${JSON.stringify({ SE: 'base64', SD: strong.sign(payload) }, undefined, 1)}`
}

const base64 = (text: string): string => toBase64(utf8(text))
const hex = (text: string): string => toHex(utf8(text))
const wrapped = (text: string): string => text.replaceAll(/.{64}/g, '$&\r\n')
const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
const values = (...records: readonly string[]): string =>
  `<?xml version="1.0"?>\n<values>\n${records
    .map((it) => `<value><signedData>${escaped(it)}</signedData><publicKey>${spki}</publicKey></value>\n`)
    .join('')}</values>`
const ocpp = (value: string, indent = 0): string =>
  JSON.stringify([2, 'm', 'MeterValues', { sampledValue: [{ value, format: 'SignedData' }] }], undefined, indent)
const each = (form: (record: string) => string, separator = '\n'): string => both.map(form).join(separator)

function textsOf(container: string): unknown {
  const records = readContainer(container)
  return Array.isArray(records) ? records.map(({ text }) => text) : records
}
const verdictsOf = (container: string): unknown =>
  verifyContainer(container, undefined)?.map(({ cryptographic }) => cryptographic.verdict)

describe('a file of records', () => {
  it.each<[string, string]>([
    ['one after another', both.join('')],
    ['with titles and remarks', `Export (2026) [draft\n\nBegin: ${first} ok\nEnd: "${second}"\n\u001a`],
    ['in CSV cells', `id;record\n${each((it) => `7;"${it.replaceAll('"', '""')}";x`)}`],
    ['in JSON strings', each((it) => `record=${JSON.stringify(it)}`)],
    ['in base64, one per line', each(base64)],
    ['in base64url, one per line', each((it) => Buffer.from(it).toString('base64url'))],
    ['in wrapped blocks of base64', each((it) => wrapped(base64(it)), '\r\n\r\n')],
    ['in hexadecimal, one per line', each(hex).toUpperCase()],
    ['in hexadecimal with colons', each((it) => hex(it).replaceAll(/..(?!$)/g, '$&:'))],
    ['in base64 below a title and a key', `Signed data\n${spki}\n${each(base64)}`],
    ['in a log with one message per line', `[3,"m",{}]\n${each(ocpp)}\n[2,"n","Heartbeat",{}]`],
    ['in a log with times and directions', each((it) => `[2026-04-02 10:00:00] [INFO] CP "1" >> ${ocpp(it)} (3 ms)`)],
    ['in a log whose lines begin with an arrow', each((it) => `<< ${ocpp(it)}`)],
    ['in a coloured log', each((it) => `\u001b[32mINFO\u001b[0m ${ocpp(it)}`)],
    ['in a log with indented messages', each((it) => `received:\n${ocpp(it, 2)}`)],
    ['in a JSON log with messages as strings', each((it) => JSON.stringify({ level: 30, msg: `in ${ocpp(it)}` }))],
    ['in a Python log', each((it) => `{'signed_meter_data': '${base64(it)}'}`)],
    ['in a log beside an access token', `Bearer eyJ${'a'.repeat(70)}.b.c sent\n${each(ocpp)}`],
    [
      'in JSON with an unknown structure',
      JSON.stringify({ id: 'a'.repeat(300), start: first, session: { stop: [base64(second)] } }),
    ],
    ['in the lines of a batch file', each((message) => JSON.stringify({ instrument: 'm', format: 'ocmf', message }))],
    [
      'in XML with an unknown structure',
      `<s:Envelope>${each((it) => `<value format="SignedData">${it}</value>`)}</s:Envelope>`,
    ],
    ['in two XML documents', each((it) => values(it))],
    ['in XML below a title', `Receipt\n${values(...both)}`],
    [
      'in base64-encoded XML inside an OCPP message',
      ocpp(JSON.stringify({ signedMeterData: base64(values(...both.map(base64))) })),
    ],
    ['in a single XML element', values(both.join('\n'))],
  ])('may contain records %s', (_, file) => {
    expect(textsOf(file)).toEqual(both)
  })

  it('may contain multi-line records, and records in several formats', () => {
    const records = [multiLine(1), multiLine(2), alfenRecord(weak), edl40Sml(weak), pcdfRecord(strong)]
    const elements = [signedMeterValue(strong), mennekesXml(weak)].map((it) => it.replace(/^<\?.*?\?>/, '').trim())
    expect(textsOf([...records, ...elements].join('\n\n'))).toEqual([...records, ...elements])
  })

  it.each([base64, hex, (it: string) => wrapped(base64(it))])(
    'may consist of a single record in base64 or hexadecimal (%#)',
    (encoded) => {
      expect(textsOf(encoded(first))).toEqual([first])
    },
  )

  it('is not treated as a container if it holds just one bare record, or no record at all', () => {
    const records = [multiLine(1), `\u0002${pcdfRecord(strong)}\u0003`, wrapped(toBase64(bytesOf(edl40Sml(weak))))]
    const others = [`<?xml version="1.0"?>${mennekesXml(weak).replace(/^<\?.*?\?>/, '')}`, first.slice(0, 25)]
    expect([...records, ...others, 'a'.repeat(300), '[3,"m",{}]\n[3,"n",{}]'].map(readContainer)).toEqual(
      Array.from({ length: 7 }),
    )
  })

  it.each<[string, string]>([
    ['beside the records', JSON.stringify({ key: spki, start: first, stop: second })],
    ['in an enclosing object', JSON.stringify({ publicKey: toBase64(bytesOf(spki)), key: 'k'.repeat(40), all: both })],
    ['as hexadecimal in base64', each((it) => JSON.stringify({ signedMeterData: it, publicKey: base64(spki) }))],
    ['as a fourth section', each((it) => `${it}|${spki}`)],
  ])('may include the public key %s', (_, file) => {
    expect(verdictsOf(file)).toEqual(['good', 'good'])
  })

  it('in XML stays valid with CRLF line breaks, either throughout the file or only in the signed payload', () => {
    const files = [values(multiLine(1)).replaceAll('\n', '\r\n'), values(multiLine(1, '\r\n'))]
    expect(files.map(verdictsOf)).toEqual([['good'], ['good']])
  })
})

describe('a damaged record next to a valid one', () => {
  it.each<[string, string]>([
    ['a truncated record', `${second.slice(0, 25)}\n${first}`],
    ['a truncated base64 record', `${base64(alfenRecord(weak)).slice(0, 101)}\n\n${base64(first)}`],
    ['a base64 record whose start was changed', `AAAA${base64(second).slice(4)}\n\n${base64(first)}`],
    ['a record whose start was changed', `${alfenRecord(weak).toLowerCase()}\n${first}`],
  ])('gets a verdict of its own: %s', (_, file) => {
    expect(verdictsOf(file)).toHaveLength(2)
    expect(textsOf(file)).toEqual([expect.not.stringContaining(second), first])
  })

  it.each([90, 120, ocpp(second).length - 2])(
    'affects only its own log line if it is truncated after %i characters',
    (length) => {
      const log = [ocpp(first), ocpp(second).slice(0, length), ocpp(first)].join('\n')
      const damage = 'line 2 begins a message with signed data that is cut off or not JSON'
      expect(readContainer(log)).toMatchObject([{ text: first }, { damage }, { text: first }])
    },
  )

  it('makes the whole file fail with a line number if it cannot be separated from the other records', () => {
    const files = [
      `${ocpp(first)}\n${JSON.stringify(JSON.parse(ocpp(second)), null, 1).slice(0, -90)}`,
      `${first}\n\n${multiLine(2).replace(/OCMF/g, 'OMF')}`,
    ]
    expect(files.map((it) => readContainer(it))).toEqual([
      { problem: 'line 2 begins a message with signed data that is cut off or not JSON' },
      { problem: 'line 8 has the signature of a record that does not begin with OCMF|' },
    ])
  })
})

describe("chargeIT's JSON", () => {
  const file = (...signedMeterValues: readonly object[]): string => JSON.stringify({ signedMeterValues })

  it('may contain EMH meter values and Alfen records', () => {
    const verdicts = verifyContainer(file(chargeItValue(weak), { payload: alfenRecord(weak) }), undefined)
    expect(verdicts).toMatchObject([
      { cryptographic: { verdict: 'good' }, counter: 26, readings: [{ value: '11676.5', obis: '1-0:1.17.0*255' }] },
      { cryptographic: { verdict: 'good' }, format: 'alfen' },
    ])
  })

  it.each([
    ['"116765"', '"116766"', 'bad'],
    ['"235DD5BB"', '"235DD5BC"', 'bad'],
    ['0100011100FF', '0100021100FF', 'bad'],
    ['"scale":-1', '"scale":255', 'malformed'],
    ['"116765"', `"${2n ** 64n + 116_765n}"`, 'malformed'],
    ['"signature"', '"seal"', 'malformed'],
  ])('fails verification if %s is changed to %s', (signed, changed, verdict) => {
    expect(verdictsOf(file(chargeItValue(weak)).replace(signed, changed))).toEqual([verdict])
  })
})

describe('the limits of a container', () => {
  it('cap the number of records, even if they are nested in one XML element', () => {
    const many = Array.from({ length: CONTAINER_RECORDS_MAX + 1 }, () => first).join('\n')
    const problem = `the container has more than ${CONTAINER_RECORDS_MAX} records`
    expect([many, values(many)].map(readContainer)).toEqual([{ problem }, { problem }])
  })

  it('cap the number of nested encodings around a record', () => {
    const nested = (levels: number): string => (levels === 0 ? first : base64(nested(levels - 1)))
    expect(textsOf(nested(CONTAINER_DEPTH_MAX + 1))).toEqual([first])
    expect(textsOf(nested(CONTAINER_DEPTH_MAX + 2))).toBeUndefined()
  })
})

describe('recordFileText', () => {
  const little = (text: string): Buffer => Buffer.from(text, 'utf16le')
  it.each<[string, Uint8Array]>([
    ['UTF-8 with a byte order mark', utf8(`\uFEFF${first}`)],
    ['UTF-16LE', little(first)],
    ['UTF-16LE with a byte order mark', little(`\uFEFF${first}`)],
    ['UTF-16BE', little(first).swap16()],
    ['UTF-16BE with a byte order mark', little(`\uFEFF${first}`).swap16()],
    ['Windows-1252', Buffer.from(first, 'latin1')],
  ])('decodes %s', (_, bytes) => {
    expect(recordFileText(bytes)).toBe(first)
  })

  it.each<[string, Uint8Array]>([
    ['UTF-8', utf8(`${first}\0`)],
    ['UTF-8 with a byte order mark', utf8(`\uFEFF${first}\0\0`)],
    ['a padded buffer', Buffer.concat([utf8(first)], 1_024)],
    ['UTF-16LE', little(`${first}\0`)],
    ['UTF-16BE with a byte order mark', little(`\uFEFF${first}\0`).swap16()],
    ['Windows-1252', Buffer.from(`${first}\0`, 'latin1')],
  ])('drops trailing NUL characters from %s', (_, bytes) => {
    expect(recordFileText(bytes)).toBe(first)
  })

  it('does not mistake a short text in a padded buffer for UTF-16', () => {
    expect(recordFileText(Buffer.concat([utf8('[3,"1",{}]')], 256))).toBe('[3,"1",{}]')
  })

  it.each([
    ['only zeros', '000000'],
    ['a NUL inside a text', `${hex(first)}004100`],
    ['a binary SML file', `${edl40Sml(weak).toLowerCase()}00`],
    ['binary data that is valid UTF-8', '1b1b1b1b0101010100'],
    ['a binary key without control characters', `02${'c941'.repeat(15)}e700`],
  ])('keeps the trailing zero of %s', (_, digits) => {
    expect(recordFileText(bytesOf(digits))).toBe(digits)
  })

  it('lets a record be found in base64 that includes its NUL', () => {
    expect(readContainer(base64(`${first}\0`))).toMatchObject([{ text: first }])
  })

  it('converts a binary SML file to text that is recognized as SML', () => {
    expect(formatOf(recordFileText(bytesOf(edl40Sml(weak))))).toBe('sml')
  })

  it('leaves a gzip file recognizable, so that readContainer can report it as compressed', () => {
    const problem = 'the file is compressed with gzip; unpack it'
    expect(readContainer(recordFileText(gzipSync(first)))).toEqual({ problem })
  })
})

describe('parseKeyText', () => {
  const pem = `-----BEGIN PUBLIC KEY-----\n${toBase64(bytesOf(spki))}\n-----END PUBLIC KEY-----\n`
  const separated = (separator: string): string => spki.toUpperCase().replaceAll(/..(?!$)/g, `$&${separator}`)
  it.each<[string, string]>([
    ['with colons', separated(':').replaceAll(/.{45}/g, '$&\n    ')],
    ['with hyphens', separated('-')],
    ['with non-breaking spaces', separated('\u00a0')],
    ['as a list of bytes', `0x${separated(', 0x')}`],
    ['after a label', `Public key: ${spki}`],
    ['in quotes', `"${spki}"\r\n`],
    ['as hexadecimal in base64', base64(spki)],
    ['as PEM in base64', base64(pem)],
    ['as PEM in a JSON string', JSON.stringify(pem)],
    ['as PEM below a title', `Meter 7\n${pem}`],
  ])('reads a key %s', (_, text) => {
    expect(parseKeyText(text)).toMatchObject({ curve: 'p256', key: strong.key })
  })

  it('reads a raw elliptic curve point only if its curve is given', () => {
    const point = strong.key.replaceAll(/..(?!$)/g, '$&:')
    expect(parseKeyText(point, 'p256')).toMatchObject({ key: strong.key })
    expect(parseKeyText(point)).toEqual({ problem: expect.stringContaining('say the curve') })
  })

  it('explains why a key is invalid', () => {
    expect([pem + pem, pem.replaceAll('PUBLIC', 'PRIVATE')].map((it) => parseKeyText(it))).toEqual([
      { problem: 'it has 2 keys; keep only that of the meter' },
      { problem: 'it is a private key; pass its public key' },
    ])
  })
})
