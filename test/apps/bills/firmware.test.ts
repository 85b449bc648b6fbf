import { describe, expect, it } from 'vitest'
import { seriesReport } from '../../../src/apps/bills/reports/report.ts'
import { ENGLISH } from '../../../src/apps/bills/reports/wording.ts'
import { verifyContainer } from '../../../src/apps/evidence/records.ts'
import type { SeriesVerdict } from '../../../src/entries/client.ts'
import { key, stationRecord } from '../../contracts/pki-station.ts'
import { testKey } from '../../contracts/pki-support.ts'
import { alfenRecord, pcdfRecord } from '../../support/meter-records.ts'
import { verdictOn } from './series/cases.ts'
import { HOUR_MS, Meter, ocmf, ocmfTime, START_MS } from './series/meter.ts'
import { seriesOf } from './series/operator.ts'

function verdictsOf(records: readonly string[], point = key.key) {
  const values = records.map((it) => `<value><signedData>${it}</signedData><publicKey>${point}</publicKey></value>`)
  return verifyContainer(`<values>${values.join('')}</values>`, undefined) ?? []
}
const noticesOf = (records: readonly string[], point?: string): readonly string[] =>
  verdictsOf(records, point).map(({ quality }) => quality.notes.filter((it) => it.includes('firmware')).join('; '))
const changed = (component: string, from: string, to: string): string =>
  `the signed firmware version of the ${component} changed from "${from}" to "${to}"`

function charge(page: string, minute: number, members: object, clock = 'S'): string {
  const begin = { at: 60 * minute, value: minute, clock }
  return stationRecord(page, [begin, { ...begin, at: begin.at + 30, value: minute + 1, reason: 'E' }], members)
}

describe('a firmware change in a file of records', () => {
  it('is noted on the later record, in any order, and is not a finding', () => {
    const records = [charge('T2', 2, { GV: '2' }), charge('T1', 1, { GV: '1' }), charge('T3', 3, { GV: '2' })]
    expect(noticesOf(records)).toEqual([changed('gateway', '1', '2'), '', ''])
    const verdicts = verdictsOf(records).map((it) => [it.cryptographic.verdict, ...it.quality.findings])
    expect(verdicts).toEqual([['good'], ['good'], ['good']])
  })

  it('is found if the update restarted the counter', () => {
    const records = [charge('T90', 1, { MF: '1' }), charge('T1', 2, { MF: '2' })]
    expect(noticesOf(records)).toEqual(['', changed('meter', '1', '2')])
  })

  it('is found in Alfen and PCDF records', () => {
    const alfen = testKey('secp192r1', 902)
    const records = ['v001', 'v002'].map((firmware, later) => alfenRecord(alfen, { firmware, later }))
    expect(noticesOf(records, alfen.key)).toEqual(['', changed('adapter', 'v001 checksum beef', 'v002 checksum beef')])
    const pcdf = ['0000aaaa', '0000bbbb'].map((CS, i) => pcdfRecord(key, { CS, CSC: `${i + 1}` }))
    expect(noticesOf(pcdf)).toEqual(['', changed('meter', 'checksum 0000aaaa', 'checksum 0000bbbb')])
  })

  it('is not inferred from a forged record, another meter, or two counter sequences without a clock', () => {
    const forged = charge('T2', 2, { MF: '1' }).replace('"MF":"1"', '"MF":"2"')
    expect(noticesOf([charge('T1', 1, { MF: '1' }), forged])).toEqual(['', ''])
    expect(noticesOf([charge('T1', 1, { MF: '1' }), charge('T2', 2, { MS: 'M-2', MF: '2' })])).toEqual(['', ''])
    const undated = ['T1', 'T2', 'F8', 'F9'].map((page, i) => charge(page, i, { MF: `${i % 2}` }, 'U'))
    expect(noticesOf(undated)).toEqual(['', changed('meter', '0', '1'), '', changed('meter', '0', '1')])
  })
})

it('the report on a series lists the first firmware changes, and is otherwise the same', async () => {
  const reportOf = async (versionAt: (hour: number) => string) => {
    const records = Array.from({ length: 11 }, (_, hour) => {
      const timeMs = START_MS + hour * HOUR_MS
      const RD = [{ TM: ocmfTime(timeMs), RV: hour, RI: '1-0:1.8.0', RU: 'kWh', ST: 'G' }]
      return ocmf(JSON.stringify({ PG: `F${hour}`, GV: versionAt(hour), MF: versionAt(hour), RD }), timeMs)
    })
    const closings = [{ timeMs: START_MS + 11 * HOUR_MS, records }]
    const file = seriesOf(new Meter(), START_MS, START_MS + 10 * HOUR_MS, { closings, start: 'empty' })
    return seriesReport((await verdictOn(file, { billed: '10 kWh' })) as SeriesVerdict, ENGLISH)
  }
  const steady = await reportOf(() => 'v0')
  const listed = expect.stringMatching(/^changed from "v0" to "v1" at record 1; .* at record 8 and 2 more$/)
  expect(steady.tone).toBe('good')
  expect(await reportOf((hour) => `v${hour}`)).toEqual({
    ...steady,
    summary: [...steady.summary, ['Firmware', listed]],
  })
})
