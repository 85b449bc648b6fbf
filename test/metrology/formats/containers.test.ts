import { describe, expect, it } from 'vitest'
import { toBase64, utf8 } from '../../../src/base/bytes.ts'
import {
  CONTAINER_LENGTH_MAX,
  CONTAINER_RECORDS_MAX,
  readContainer,
} from '../../../src/metrology/formats/containers/container.ts'
import { MESSAGE_DEPTH_MAX } from '../../../src/metrology/formats/containers/messages.ts'
import { ocmfOf, testKey } from '../../contracts/pki-support.ts'
import {
  alfenRecord,
  bytesOf,
  edl40Sml,
  householdSml,
  mennekesXml,
  signedMeterValue,
} from '../../support/meter-records.ts'

const strong = testKey('p256', 811)
const weak = testKey('secp192r1', 812)
const ocmf = ocmfOf(strong, 'ECDSA-secp256r1-SHA256', { FV: '1.0', PG: 'T1', RD: [] })
const alfen = alfenRecord(weak)
const sml = edl40Sml(weak)

const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
const base64 = (text: string): string => toBase64(utf8(text))
const textsOf = (container: string): unknown => {
  const records = readContainer(container)
  return Array.isArray(records) ? records.map(({ text }) => text) : records
}

const values = (...contents: readonly string[]): string =>
  `<?xml version="1.0"?><values>${contents.map((it) => `<value>${it}</value>`).join('\n')}</values>`

describe('an XML file for the S.A.F.E. transparency software', () => {
  it('may contain plain or base64-encoded records, regardless of what its attributes declare', () => {
    const xml = signedMeterValue(strong)
    const contents = [ocmf, base64(ocmf), alfen, base64(alfen), sml, toBase64(bytesOf(sml)), xml]
    const container = values(
      ...contents.map((it) => `<signedData format="X" encoding="plain">\n${escaped(it)}\n</signedData>`),
    )
    expect(textsOf(container)).toEqual([ocmf, ocmf, alfen, alfen, sml, toBase64(bytesOf(sml)), xml])
  })

  it("yields a record's format and public key, and marks an encrypted record as such", () => {
    const signed = `<signedData format="OCMF">${ocmf}</signedData><publicKey encoding="hex"> ${strong.key} </publicKey>`
    expect(readContainer(values(signed))).toEqual([{ format: 'ocmf', text: ocmf, publicKey: strong.key }])
    const encrypted = '<encodedData format="OCMF">3082</encodedData>'
    expect(readContainer(values(encrypted))).toEqual([{ format: 'encrypted', text: '', publicKey: undefined }])
  })
})

describe('a Mennekes bill', () => {
  it('is split into its charging sessions, each with its original XML', () => {
    const processes = [mennekesXml(weak), mennekesXml(weak, 340_000)]
    const bill = `<Billing><Customer/><Periods><Period>${processes.join('\n')}</Period></Periods></Billing>`
    expect(textsOf(bill)).toEqual(processes)
  })
})

describe('JSON messages', () => {
  const key = base64(`oca:base16:asn1:${strong.key}`)
  const signedMeterValue = { signedMeterData: base64(ocmf), encodingMethod: 'OCMF', signingMethod: '', publicKey: key }
  const record = { format: 'ocmf', text: ocmf, publicKey: `oca:base16:asn1:${strong.key}` }
  it.each<[string, unknown, readonly unknown[]]>([
    ['OCPP 2.0.1', [2, '1', 'MeterValues', { meterValue: [{ sampledValue: [{ signedMeterValue }] }] }], [record]],
    [
      'OCPP 1.6',
      { sampledValue: [{ format: 'SignedData', value: ocmf }] },
      [{ ...record, format: '', publicKey: undefined }],
    ],
    [
      'OCPP 1.6 with the layout of the application note',
      { format: 'SignedData', value: JSON.stringify(signedMeterValue) },
      [record],
    ],
    [
      'OCPI 2.2.1',
      {
        data: [
          {
            signed_data: {
              encoding_method: 'Alfen Eichrecht',
              signed_values: [
                { nature: 'Start', signed_data: base64(alfen) },
                { nature: 'End', signed_data: alfen },
              ],
            },
          },
        ],
      },
      [alfen, alfen].map((text) => ({ format: 'alfen eichrecht', text, publicKey: undefined })),
    ],
  ])('from %s are searched for signed records', (_, message, records) => {
    expect(readContainer(JSON.stringify(message))).toEqual(records)
  })

  it('are searched for records only to a limited depth', () => {
    const nested = (levels: number) => `${'['.repeat(levels)}${JSON.stringify(signedMeterValue)}${']'.repeat(levels)}`
    expect([MESSAGE_DEPTH_MAX, MESSAGE_DEPTH_MAX + 1].map((levels) => readContainer(nested(levels)))).toEqual([
      [record],
      undefined,
    ])
  })

  it('are rejected if they are not valid JSON', () => {
    expect(readContainer('{"signedMeterData"')).toEqual({ problem: 'the message is not JSON' })
  })
})

describe('readContainer', () => {
  it('reads one record per line', () => {
    expect(textsOf(`${alfen}\r\n${alfen}\n`)).toEqual([alfen, alfen])
  })

  it('reads the SML files in a capture that starts and ends mid-message', () => {
    const [first, second] = [householdSml(), sml]
    expect(textsOf(`${first.slice(40)}${first}${second}${first.slice(0, 80)}`)).toEqual([first, second])
    expect(textsOf(`${first.slice(40)} ${first.toUpperCase()}`)).toEqual([first])
    // A file with lost bytes within the capture is reported.
    expect(textsOf(`${first.slice(0, 90)}${first}`)).toEqual([first.slice(0, 90), first])
    expect(textsOf(`${first}${first.slice(0, 80)}`)).toBeUndefined()
  })

  it('returns undefined for input that is not a container of records', () => {
    expect([ocmf, alfen, sml, mennekesXml(weak), '{"a":1}', '', '<a/>'].map(readContainer)).toEqual(
      Array.from({ length: 7 }),
    )
  })

  it('enforces its size limits', () => {
    const many = values(...Array.from({ length: CONTAINER_RECORDS_MAX + 1 }, () => '<signedData/>'))
    expect([many, ' '.repeat(CONTAINER_LENGTH_MAX + 1)].map(readContainer)).toEqual([
      { problem: `the container has more than ${CONTAINER_RECORDS_MAX} records` },
      { problem: `the text has more than ${CONTAINER_LENGTH_MAX} characters` },
    ])
  })
})
