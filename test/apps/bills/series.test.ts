import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { verifyContainer, verifyOffline } from '../../../src/apps/evidence/records.ts'
import { BEGIN, END, type Given, key, stationRecord } from '../../contracts/pki-station.ts'
import { testKey } from '../../contracts/pki-support.ts'
import { pcdfRecord } from '../../support/meter-records.ts'

const container = (records: readonly (string | readonly [string, string])[]): string =>
  `<values>${records
    .map((it) => (typeof it === 'string' ? [it, key.key] : it))
    .map(([text, point]) => `<value><signedData>${text}</signedData><publicKey>${point}</publicKey></value>`)
    .join('')}</values>`

const verdictsOf = (...records: Parameters<typeof container>[0]) => verifyContainer(container(records), undefined) ?? []
const summaryOf = (...records: Parameters<typeof container>[0]): readonly string[] =>
  verdictsOf(...records).map(({ cryptographic, quality }) => [cryptographic.verdict, ...quality.findings].join(' '))

const session = (at: number, from: number): Given[] => [
  { at, value: from },
  { at: at + 60, value: from + 1, reason: 'E' },
]
const [begin, end] = [stationRecord('T1', [BEGIN]), stationRecord('T2', [END])]

describe('the records of one file', () => {
  it('get the same findings regardless of their order and of duplicates', async () => {
    const records = [begin, end, stationRecord('T3', session(300, 90)), stationRecord('T4', [{ at: 600, value: 95 }])]
    const expected = ['good', 'good', 'good value-decreasing', 'good end-missing']
    const orders = fc.shuffledSubarray([0, 1, 2, 3, 0, 1, 2, 3], { minLength: 7 })
    await fc.assert(
      fc.property(orders, (order) => {
        expect(summaryOf(...order.map((i) => records[i] as string))).toEqual(order.map((i) => expected[i]))
      }),
      { seed: 25, numRuns: 20 },
    )
  })

  it('are reported as incomplete if a charging session has no end record', () => {
    expect(summaryOf(begin)).toEqual(['good end-missing'])
    expect(summaryOf(begin, stationRecord('T2', session(300, 101)))).toEqual(['good end-missing', 'good'])
    expect(summaryOf(begin, stationRecord('T9', session(300, 101)))).toEqual(['good end-missing', 'good'])
  })

  it('are reported to have a counter gap if records are missing between a start record and an end record', () => {
    expect(summaryOf(begin, stationRecord('T8', [END]))).toEqual(['good', 'good counter-gap'])
  })

  it("may omit other drivers' charging sessions, which causes a note but no finding", () => {
    const qualities = verdictsOf(begin, end, stationRecord('T5', session(300, 110))).map(({ quality }) => quality)
    expect(qualities.at(-1)).toMatchObject({ findings: [], notes: ['the file lacks the 2 records before this one'] })
  })

  it('get the finding counter-not-new if two of them have the same counter', () => {
    expect(summaryOf(begin, stationRecord('T1', [END]))).toEqual(['good', 'good counter-not-new'])
  })

  it('get no findings from a comparison with a record whose signature is bad', () => {
    expect(summaryOf(begin.replace('100.0', '900.0'), end)).toEqual(['bad', 'good'])
    expect(summaryOf(begin, end.replace('101.0', '001.0'))).toEqual(['good', 'bad'])
    const inserted = stationRecord('T1', [{ ...END, at: 90, value: '100.5' }]).replace('100.5', '900.5')
    expect(summaryOf(begin, inserted, end).filter((it) => it.startsWith('good'))).toEqual(['good', 'good'])
  })

  it('get no findings from a comparison with a record that has the same meter serial number but a different signing key', () => {
    const other = testKey('p256', 902)
    const forged = [stationRecord('T0', session(3_000, 900), {}, other), other.key] as const
    expect(summaryOf(forged, begin, end)).toEqual(['good', 'good', 'good'])
  })
})

it('a PCDF record whose charging process has not ended is reported as missing its end', () => {
  const findings = (SP: string) =>
    verifyOffline({ format: 'pcdf', message: pcdfRecord(key, { SP }) }, undefined).quality.findings
  expect(['0', '1', '3'].map(findings)).toEqual([['end-missing'], [], ['end-missing']])
})
