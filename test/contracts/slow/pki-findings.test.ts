import { describe, expect, it } from 'vitest'
import { BEGIN, END, type Given, START_MS, StationChain } from '../pki-station.ts'

/** Findings on records of charging stations that all versions report. None of them makes a record invalid. */

const VERSIONS = ['2.0.0', '2.1.0']

describe.each(VERSIONS)('within a record, pki %s', (version) => {
  it.each<[string, readonly Given[], object, readonly string[]]>([
    ['nothing about a regular transaction', [BEGIN, END], {}, []],
    ['an end reading that is dated before the start reading', [{ ...BEGIN, at: 180 }, END], {}, ['time-backwards']],
    ['a value that decreases', [BEGIN, { ...END, value: '99.9' }], {}, ['value-decreasing']],
    [
      'a decrease that is masked by a change of unit',
      [
        { ...BEGIN, value: '100500', more: { RU: 'Wh' } },
        { ...END, value: '99.00' },
      ],
      {},
      ['value-decreasing', 'register-changed'],
    ],
    [
      'a decrease in another kind of cumulative register',
      [BEGIN, { ...END, value: '99' }].map((it) => ({ ...it, more: { RI: '1-0:98.8.0*255' } })),
      {},
      ['value-decreasing'],
    ],
    [
      'nothing about a decrease in a net register',
      [BEGIN, { ...END, value: '99' }].map((it) => ({ ...it, more: { RI: '1-0:16.8.0*255' } })),
      {},
      [],
    ],
    [
      'a different register in the end reading',
      [BEGIN, { ...END, more: { RI: '1-0:2.8.0' } }],
      {},
      ['register-changed'],
    ],
    ['an end reading without a start reading', [END], {}, ['begin-missing']],
    ['a clock that was set in between', [{ ...BEGIN, clock: 'R' }, END], {}, ['clock-changed']],
    ['a missing serial number', [BEGIN], { MS: undefined }, ['serial-missing']],
    ['a different serial number', [BEGIN], { MS: 'M-2' }, ['serial-differs']],
    ['an unknown major format version', [BEGIN], { FV: '9.0' }, ['version-unknown']],
    ['an unknown reason', [{ ...BEGIN, reason: 'Z' }], {}, ['partly-unreadable']],
    ['an unknown state of the meter', [{ ...BEGIN, more: { ST: 'Z' } }], {}, ['meter-not-good', 'partly-unreadable']],
    ['unknown error flags', [{ ...BEGIN, more: { EF: 'Z' } }], {}, ['meter-not-good', 'partly-unreadable']],
    ['a clock that was never set', [{ at: -START_MS / 1_000 - 600, clock: 'U' }], {}, ['clock-not-synchronized']],
  ])('reports %s', (_, readings, more, findings) => {
    expect(new StationChain(version).findings('T1', readings, more)).toEqual(findings)
  })
})

describe.each(VERSIONS)('between records, pki %s', (version) => {
  it("reports a value that is lower than at the transaction's start or in the previous transaction", () => {
    const chain = new StationChain(version)
    expect(chain.findings('T1', [BEGIN])).toEqual([])
    expect(chain.findings('T2', [{ ...END, value: '90.0' }])).toEqual(['value-decreasing'])
    expect(chain.findings('T3', [{ at: 180, value: '89.9' }])).toEqual(['value-decreasing'])
    expect(chain.findings('T4', [{ at: 240, value: '95.0', reason: 'E' }])).toEqual([])
  })

  it('allows per-transaction registers to start at zero', () => {
    const chain = new StationChain(version)
    const register = (it: Given): Given => ({ ...it, more: { RI: '1-0:B2.8.0'.replace('B2', '178') } })
    expect(chain.findings('T1', [{ ...BEGIN, value: '0.0' }, END].map(register))).toEqual([])
    expect(chain.findings('T2', [{ at: 180, value: '0.0' }].map(register))).toEqual([])
  })

  it('does not compare a value with an earlier one that the meter flagged as invalid', () => {
    const chain = new StationChain(version)
    const wrong = { ...BEGIN, value: '999', more: { EF: 'E' } }
    expect(chain.findings('T1', [wrong])).toEqual(['meter-not-good'])
    expect(chain.findings('T2', [END])).toEqual([])
  })

  it("compares a record's time with the latest trustworthy time, so a wrong clock neither hides nor causes a time-backwards finding", () => {
    const chain = new StationChain(version)
    const event = (at: number, clock = 'S'): Given => ({ at, clock, reason: 'C' })
    expect(chain.findings('T1', [event(600)])).toEqual([])
    expect(chain.findings('T2', [event(-START_MS / 1_000 + 109, 'U')])).toEqual(['clock-not-synchronized'])
    expect(chain.findings('T3', [event(597)])).toEqual(['time-backwards'])
    expect(chain.findings('T4', [event(100_000)])).toEqual(['time-in-future'])
    expect(chain.findings('T5', [event(601)])).toEqual([])
    expect(chain.findings('T6', [event(3_000, 'I')])).toEqual(['clock-not-synchronized'])
    expect(chain.findings('T7', [event(602)])).toEqual([])
  })

  it('still compares times and register values with the previous record if a batch was anchored in between', () => {
    const chain = new StationChain(version)
    expect(chain.findings('T1', [BEGIN])).toEqual([])
    const { instrument: _, ...batch } = chain.batchOf('station', 2, 5)
    const args = { instrument: 'station', ...batch, stream: 'ocmf-T' }
    expect(chain.send('pki.anchorBatch', { from: 'maker', client: 'c', args }).code).toBe('')
    expect(chain.findings('T6', [{ at: 30, value: '90.0', reason: 'E' }])).toEqual([
      'time-backwards',
      'value-decreasing',
    ])
  })
})
