import { describe, expect, it } from 'vitest'
import { toBase64, toHex } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import { isProblem } from '../../../src/metrology/formats/frozen/problem.ts'
import { parsePublicKey } from '../../../src/metrology/formats/frozen/public-key.ts'
import { meterFormatOf, readMeterRecord } from '../../../src/metrology/formats/frozen/records/formats.ts'
import {
  type MeterFormatName,
  type MeterRecord,
  RECORD_LENGTH_MAX,
} from '../../../src/metrology/formats/frozen/records/record.ts'
import { SML_BYTES_MAX, SML_DEPTH_MAX } from '../../../src/metrology/formats/frozen/sml.ts'
import { checkSignature } from '../../../src/metrology/rules/pki/signed-record.ts'
import { ocmfOf, testKey } from '../../contracts/pki-support.ts'
import {
  alfenRecord,
  bytesOf,
  edl40Sml,
  householdSml,
  isaSml,
  mennekesXml,
  pcdfRecord,
  signedMeterValue,
  smlFile,
} from '../../support/meter-records.ts'

const weak = testKey('secp192r1', 801)
const strong = testKey('p256', 802)

const read = (text: string): MeterRecord => {
  const record = readMeterRecord(meterFormatOf(text) as MeterFormatName, text)
  if (isProblem(record)) throw new Error(record.problem)
  return record
}

const problemOf = (format: MeterFormatName, text: string): string => {
  const record = readMeterRecord(format, text)
  return isProblem(record) ? record.problem : ''
}

/** Verdicts on all signatures of a record, by both implementations. */
function verdicts({ seals }: MeterRecord, key: typeof weak): readonly string[] {
  return [nativeSuite, nobleSuite].flatMap((suite) =>
    seals.map(({ scheme, bytes, signature }) => checkSignature(suite, key, scheme, bytes, signature)),
  )
}

const WATT_HOUR = '\\watt\\hour'

describe('signed records', () => {
  it.each([
    ['alfen', weak, alfenRecord(weak), '12345.6', '1-0:1.8.0*255', 42, '0a01545354000000b002'],
    ['pcdf', strong, pcdfRecord(strong), '0012.345', '1-0:128.8.0*255', 42, 'PDCM0000042'],
    ['sml', weak, edl40Sml(weak), '32750.0', '1-0:1.17.0*255', 33, '1TST0000000042'],
    ['sml', strong, edl40Sml(strong), '32750.0', '1-0:1.17.0*255', 33, '1TST0000000042'],
    ['sml', strong, isaSml(strong), '2500.0', '1-0:1.8.0*255', 24, '1TST0000000042'],
    ['mennekes', weak, mennekesXml(weak), '33000.0', '1-0:1.17.0*255', 34, '1TST0000000042'],
    ['signed-meter-value', weak, signedMeterValue(weak), '32750.0', '1-0:1.17.0*255', 33, '1TST0000000042'],
    ['signed-meter-value', strong, signedMeterValue(strong), '32750.0', '1-0:1.17.0*255', 33, '1TST0000000042'],
  ] as const)('in %s format are recognised, read and verified', (format, key, text, value, obis, counter, serial) => {
    expect(meterFormatOf(text)).toBe(format)
    const record = read(text)
    expect(record.readings.at(-1)).toMatchObject({ value, obis })
    expect([record.counter, record.serials]).toEqual([counter, expect.arrayContaining([serial])])
    expect(new Set(verdicts(record, key))).toEqual(new Set(['good']))
    expect(new Set(verdicts(record, testKey(key.curve, 803)))).toEqual(new Set(['bad']))
  })

  it('expose their public key if the format includes one', () => {
    for (const [text, key] of [
      [alfenRecord(weak), weak],
      [pcdfRecord(strong), strong],
      [mennekesXml(weak), weak],
      [signedMeterValue(strong), strong],
    ] as const) {
      expect(parsePublicKey(read(text).publicKey ?? '', key.curve)).toMatchObject({ key: key.key })
    }
    expect(read(edl40Sml(weak)).publicKey).toBeUndefined()
  })

  it('preserve their time and unit', () => {
    const timeMs = Date.UTC(2026, 2, 1, 10)
    expect(read(alfenRecord(weak)).readings).toMatchObject([
      { timeMs, unit: WATT_HOUR, accumulating: true, meter: 'G' },
    ])
    expect(read(edl40Sml(weak)).readings).toMatchObject([
      { timeMs: timeMs - 3_600_000, unit: WATT_HOUR, accumulating: true },
    ])
    const [begin, end] = read(pcdfRecord(strong)).readings
    expect([begin, end]).toMatchObject([
      { timeMs, reason: 'B', clock: 'synchronized' },
      { timeMs: timeMs + 2_700_000, reason: 'E', unit: '\\kilo\\watt\\hour' },
    ])
    expect(read(mennekesXml(weak)).readings).toMatchObject([
      { timeMs: timeMs - 3_600_000, reason: 'B', value: '32750.0' },
      { timeMs: timeMs - 1_800_000, reason: 'E', value: '33000.0' },
    ])
    expect(read(isaSml(strong)).readings).toMatchObject([
      { timeMs, reason: 'B', value: '2000.0' },
      { timeMs: timeMs + 600_000, reason: 'E', value: '2500.0' },
    ])
  })

  it("expose a reading's local time if the signature does not cover its time zone", () => {
    const localMs = Date.UTC(2026, 2, 1, 10)
    const timesOf = (text: string) => read(text).readings.map((reading) => reading.localMs)
    expect([alfenRecord(weak), pcdfRecord(strong)].flatMap(timesOf)).toEqual([undefined, undefined, undefined])
    expect([edl40Sml(weak), signedMeterValue(weak)].flatMap(timesOf)).toEqual([localMs, localMs])
    expect(timesOf(isaSml(strong))).toEqual([localMs, localMs + 600_000])
    const moved = mennekesXml(weak).replaceAll('+01:00', '+03:00')
    expect([timesOf(moved), new Set(verdicts(read(moved), weak))]).toEqual([
      [localMs, localMs + 1_800_000],
      new Set(['good']),
    ])
  })

  it('report meter errors, and values that may not be billed', () => {
    const meterOf = (text: string) => read(text).readings.at(-1)?.meter
    expect([meterOf(alfenRecord(weak, { status: 2 })), meterOf(alfenRecord(weak, { status: 256 }))]).toEqual(['E', 'G'])
    expect(meterOf(pcdfRecord(strong, { BV: '0' }))).toBe('E')
    expect(read(pcdfRecord(strong, { TV: '0' })).readings[1]?.clock).toBe('unknown')
  })

  it('in PCDF format may have control characters around them', () => {
    const text = `\u0002${pcdfRecord(strong)}\u0003\n`
    expect([meterFormatOf(text), ...verdicts(read(text), strong)]).toEqual(['pcdf', 'good', 'good'])
  })

  it('in Alfen format are flagged if their format version is unknown', () => {
    expect(read(alfenRecord(weak, { version: '4' })).isVersionKnown).toBe(false)
  })
})

describe('a record with both a raw and a compensated meter value', () => {
  it('passes verification, and has the compensated value as its reading', () => {
    const record = read(edl40Sml(strong, { value: 330_000, compensated: 329_000 }))
    expect(record.readings).toMatchObject([{ value: '32900.0' }])
    expect(verdicts(record, strong)).toEqual(['good', 'good'])
  })
})

describe('a changed meter value', () => {
  it('invalidates the signature, because readings are taken from the signed bytes', () => {
    const shown = { value: 999_999 }
    const changed = read(edl40Sml(weak, {}, shown))
    expect(changed.readings).toMatchObject([{ value: '99999.9' }])
    expect(verdicts(changed, weak)).toEqual(['bad', 'bad'])
    const pcdf = read(pcdfRecord(strong).replace('0012.345', '0002.345'))
    expect(verdicts(pcdf, strong)).toEqual(['bad', 'bad'])
  })

  it('invalidates only its own signature in a record with two separately signed readings', () => {
    const text = mennekesXml(weak).replace('<Value>327500<', '<Value>327400<')
    expect(verdicts(read(text), weak)).toEqual(['bad', 'good', 'bad', 'good'])
  })
})

describe('an SML file', () => {
  it('without a signature is read, with a note that nothing was checked', () => {
    const record = read(householdSml())
    expect([record.seals, record.unchecked]).toEqual([[], 'the SML file contains no signature'])
    expect(record.readings).toMatchObject([
      { value: '1234567.8', unit: WATT_HOUR, obis: '1-0:1.8.0*255', timeMs: undefined, clock: 'unknown' },
      { value: '-500', unit: '\\watt', obis: '1-0:16.7.0*255' },
    ])
  })

  it('is accepted in hexadecimal with white space, and in base64', () => {
    const file = edl40Sml(weak)
    const spaced = file.toUpperCase().replaceAll(/(..)/g, '$1 ')
    for (const text of [spaced, toBase64(bytesOf(file))]) expect(verdicts(read(text), weak)).toEqual(['good', 'good'])
  })

  it('has no usable time if its time zone is more than 14 hours from UTC', () => {
    const file = edl40Sml(weak).replaceAll('53003c', '537000')
    expect(read(file)).toMatchObject({ seals: [], readings: [{ timeMs: undefined }] })
  })

  it('with a wrong checksum is read, with a note', () => {
    const file = householdSml()
    expect(read(file).notes).toEqual([])
    expect(read(`${file.slice(0, -4)}0000`).notes).toEqual(['the checksum of the SML file is wrong'])
  })

  it('can contain the escape sequence as data', () => {
    const message =
      '76020162006200726307017701017201620165000013887177070100010800ff0101621e52ff591b1b1b1b1b1b1b1b0101016300'
    expect(read(smlFile(`${message}0000`)).readings[0]?.value).toBe(`${0x1b1b1b1b1b1b1b1bn}`.replace(/(.)$/, '.$1'))
  })

  it('is rejected if it is too large, too deeply nested, truncated or empty', () => {
    const file = householdSml()
    expect(problemOf('sml', toBase64(new Uint8Array(SML_BYTES_MAX + 1)))).toContain(`at most ${SML_BYTES_MAX} bytes`)
    expect(problemOf('sml', smlFile('71'.repeat(SML_DEPTH_MAX + 2)))).toContain('cannot be read at byte')
    expect(problemOf('sml', file.slice(0, -16))).toBe('the SML file has no complete transport frame')
    expect(problemOf('sml', smlFile(file.slice(16, 80)))).toContain('cannot be read at byte')
    expect(problemOf('sml', smlFile(''))).toBe('the SML file contains no list of values')
    expect(problemOf('sml', '?')).toBe('the SML file is neither hexadecimal nor base64')
  })
})

describe('malformed records', () => {
  const alfen = alfenRecord(weak).split(';')
  it.each<[MeterFormatName, string, string]>([
    ['alfen', [...alfen.slice(0, 4), 'AAAA', alfen[5]].join(';'), 'the signed data are not 82 bytes'],
    ['alfen', [...alfen.slice(0, 5), 'AAAA'].join(';'), 'the signature is not 48 bytes'],
    ['alfen', `${alfen.join(';')}more;`, 'a record of Alfen has six parts'],
    ['pcdf', pcdfRecord(strong).replace('(DT:0)', '(DT:0)(RV:9)'), 'a field of the record occurs twice'],
    ['pcdf', pcdfRecord(strong).replace(/\(SG.*/, ''), 'does not end with a signature'],
    ['pcdf', `${pcdfRecord(strong)}x`, 'a record in PCDF has the form'],
    ['mennekes', mennekesXml(weak).replaceAll('MeasurementEnd', 'Other'), 'MeasurementEnd lacks'],
    ['mennekes', mennekesXml(weak).replace(/<ServerId>../, '<ServerId>'), 'ServerId or CustomerIdent'],
    ['mennekes', mennekesXml(weak).replace(/<Value>/, '<Value>x'), 'MeasurementStart lacks its Value'],
    ['mennekes', '<Other/>', 'the root element is not ChargingProcess'],
    ['signed-meter-value', '<signedMeterValue/>', 'encodedMeterValue is not 320 bytes'],
    ['ocmf', `OCMF|${'x'.repeat(RECORD_LENGTH_MAX)}|{}`, `more than ${RECORD_LENGTH_MAX} characters`],
  ])('are reported as invalid when read as %s', (format, text, problem) => {
    expect(problemOf(format, text)).toContain(problem)
  })

  it('are not assigned a format if they resemble no known format', () => {
    expect(['', 'nonsense', '{}', '<a/>', '1b1b1b1b', toHex(new Uint8Array(40))].map(meterFormatOf)).toEqual(
      Array.from({ length: 6 }),
    )
  })
})

describe('OCMF', () => {
  it('records are read and verified through the same interface as the other formats', () => {
    const text = ocmfOf(strong, 'ECDSA-secp256r1-SHA256', { FV: '1.0', PG: 'T1', MS: 'M-1', RD: [] })
    expect(read(text)).toMatchObject({ stream: 'ocmf-T', counter: 1, serials: ['M-1'], publicKey: undefined })
    expect(verdicts(read(text), strong)).toEqual(['good', 'good'])
  })
})
