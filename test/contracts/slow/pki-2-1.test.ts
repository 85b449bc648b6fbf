import { describe, expect, it } from 'vitest'
import { BUILT_IN_CONTRACTS } from '../../../src/contracts/index.ts'
import { instrumentStateKey, judgeAnchored } from '../../../src/entries/client.ts'
import {
  alfenRecord,
  edl40Sml,
  householdSml,
  isaSml,
  LOCAL_2026,
  mennekesXml,
  pcdfRecord,
  signedMeterValue,
} from '../../support/meter-records.ts'
import { BEGIN, END, type Given, StationChain, stationRecord } from '../pki-station.ts'
import { MeterChain, type TestKey, testKey } from '../pki-support.ts'
import { genesisOf, type Result } from '../support.ts'

const of = (RI: string | undefined, ...readings: readonly Given[]): Given[] =>
  readings.map((it) => ({ ...it, more: { RI, ...it.more } }))
const session = (at: number, from: string, to: string): Given[] => [
  { at, value: from },
  { at: at + 60, value: to, reason: 'E' },
]

describe('findings within a record', () => {
  it.each<[string, readonly Given[], readonly string[], readonly string[]]>([
    ['an additional register in the end reading', [BEGIN, END, ...of('1-0:1.9.0', END)], ['register-changed'], []],
    ['readings listed register by register', [BEGIN, END, ...of('1-0:2.8.0', BEGIN, END)], ['time-backwards'], []],
    [
      'an end reading listed before its start reading',
      [END, BEGIN],
      ['time-backwards', 'value-decreasing', 'begin-missing'],
      [],
    ],
    [
      'an end reading whose time is relative to the start reading',
      [
        { ...BEGIN, clock: 'I' },
        { ...END, clock: 'R' },
      ],
      ['clock-not-synchronized', 'clock-changed'],
      ['clock-not-synchronized'],
    ],
    [
      'a duration in seconds',
      [BEGIN, END, ...of('1-0:0.8.6', { ...END, value: 60, more: { RU: 'sec' } })],
      ['register-changed', 'unit-unknown'],
      [],
    ],
    ['a decrease in an unnamed register', of(undefined, BEGIN, { ...END, value: '99' }), [], ['value-decreasing']],
    ['two registers without names', of(undefined, BEGIN, END, { ...END, value: '1.0' }), [], []],
    [
      'a decrease in the second of two registers',
      [BEGIN, END, ...of('1-0:2.8.0', BEGIN, { ...END, value: '99' })],
      ['time-backwards', 'value-decreasing'],
      ['value-decreasing'],
    ],
    [
      'a time that goes back in the second of two registers',
      [BEGIN, END, ...of('1-0:2.8.0', { ...BEGIN, at: 180 }, END)],
      ['time-backwards'],
      ['time-backwards'],
    ],
    [
      'an end reading dated before a start reading that has no value',
      [{ at: 180 }, END],
      ['time-backwards'],
      ['time-backwards'],
    ],
  ])('are as expected under both pki 2.0.0 and pki 2.1.0 for %s', (_, readings, released, current) => {
    expect(new StationChain('2.0.0').findings('T1', readings)).toEqual(released)
    expect(new StationChain('2.1.0').findings('T1', readings)).toEqual(current)
  })
})

describe('the comparison of consecutive records', () => {
  const findingsOf = (...records: readonly (readonly [string, readonly Given[]])[]) => {
    const chain = new StationChain('2.1.0')
    return records.map(([page, readings]) => chain.findings(page, readings).join())
  }

  it.each(['1-0:1.8.0', '1-0:1.8.0*198', '01-00:98.08.00.FF', undefined])(
    'allows the register %s to restart from zero',
    (code) => {
      const second = of(code, ...session(300, '0.000', '3'))
      const records = [
        ['T1', of(code, ...session(60, '0', '12.5'))],
        ['T2', second.slice(0, 1)],
        ['T3', second.slice(1)],
        ['T5', of(code, { at: 500, value: '1', reason: 'E' })],
      ] as const
      expect(findingsOf(...records)).toEqual(['', '', '', 'counter-gap,begin-missing'])
    },
  )

  it('reports a decrease within a charging transaction, even for a register that starts each transaction at zero', () => {
    const records = [
      { at: 60, value: '0' },
      { at: 90, value: '5', reason: 'C' },
      { ...END, value: '4' },
    ]
    expect(findingsOf(...records.map((it, i) => [`T${i + 1}`, [it]] as const))).toEqual(['', '', 'value-decreasing'])
  })

  it('reports a cumulative register that was reset, or that decreased after its first transaction', () => {
    expect(findingsOf(['T1', session(60, '100', '101')], ['T2', session(300, '0', '1')])).toEqual([
      '',
      'value-decreasing',
    ])
    expect(findingsOf(['T1', session(60, '0', '12')], ['T2', session(300, '5', '6')])).toEqual(['', 'value-decreasing'])
  })

  it('reports a decrease between records whose readings have no register code', () => {
    const end = of(undefined, { ...END, value: '99' })
    expect(findingsOf(['T1', of(undefined, BEGIN)], ['T2', end])).toEqual(['', 'value-decreasing'])
  })

  it("lets each record of a charging transaction repeat that transaction's earlier readings", () => {
    const middle = { at: 90, value: '100.5', reason: 'C' }
    const records = [
      ['T1', [BEGIN]],
      ['T2', [BEGIN, middle]],
    ] as const
    expect(findingsOf(...records, ['T3', [BEGIN, middle, END]])).toEqual(['', '', ''])
    expect(findingsOf(...records, ['T3', [BEGIN, { ...END, value: '100.2' }]])).toEqual(['', '', 'value-decreasing'])
  })

  it("reports a charging transaction's missing end reading when the next transaction begins", () => {
    expect(findingsOf(['T1', [BEGIN]], ['T2', session(300, '101', '102')])).toEqual(['', 'end-missing'])
    expect(findingsOf(['T1', [BEGIN]], ['T3', session(300, '101', '102')])).toEqual(['', 'counter-gap'])
  })

  it("does not report a transaction's end as missing if an anchored batch may contain that end", () => {
    const chain = new StationChain('2.1.0')
    chain.findings('T1', [BEGIN])
    const args = { ...chain.batchOf('station', 2, 5), stream: 'ocmf-T' }
    expect(chain.send('pki.anchorBatch', { from: 'maker', client: 'c', args }).code).toBe('')
    expect(chain.findings('T6', session(300, '101', '102'))).toEqual([])
  })

  it('is skipped when an already anchored record is verified again', async () => {
    const chain = new StationChain('2.1.0')
    chain.findings('T1', [BEGIN])
    chain.findings('T2', [END])
    chain.findings('T3', session(300, '101', '102'))
    const args = { instrument: 'station', format: 'ocmf', message: stationRecord('T2', [END]) }
    expect(await chain.ask('pki.verify', args)).toMatchObject({ value: { quality: { findings: ['counter-not-new'] } } })
  })
})

describe('pki 2.1.0', () => {
  const HOUR_MS = 3_600_000
  const [weak, strong] = [testKey('secp192r1', 1), testKey('p256', 2)]
  const FORMATS = [
    ['alfen', weak, alfenRecord(weak), 42, '12345.6', ['clock-not-synchronized', 'weak-curve']],
    ['pcdf', strong, pcdfRecord(strong), 42, '0012.345', []],
    ['sml', weak, edl40Sml(weak), 33, '32750.0', ['clock-not-synchronized', 'weak-curve', 'zone-not-signed']],
    ['sml', strong, isaSml(strong), 24, '2500.0', ['clock-not-synchronized', 'zone-not-signed']],
    ['mennekes', weak, mennekesXml(weak), 34, '33000.0', ['clock-not-synchronized', 'weak-curve', 'zone-not-signed']],
    [
      'signed-meter-value',
      weak,
      signedMeterValue(weak),
      33,
      '32750.0',
      ['clock-not-synchronized', 'weak-curve', 'zone-not-signed'],
    ],
  ] as const

  /** Registers a meter two days before its records, and goes on a day after them. */
  function chainWith(key: TestKey, args: object = {}, version = '2.1.0'): MeterChain {
    const chain = new MeterChain(BUILT_IN_CONTRACTS, genesisOf({ contracts: { pki: version } }))
    chain.timeMs = LOCAL_2026 * 1_000 - 48 * HOUR_MS
    chain.enliven('meter', key, args)
    chain.timeMs += 72 * HOUR_MS
    return chain
  }
  const anchor = (chain: MeterChain, format: string, message: string): Result =>
    chain.record({ instrument: 'meter', format, message })
  const findings = (result: Result) => (result.value.quality as { findings: string[] }).findings

  it.each(FORMATS)(
    'registers a meter with a record in the format %s as proof of possession, and anchors that record only once',
    async (format, key, message, counter, value, expected) => {
      const chain = chainWith(key, { possession: undefined, record: { format, message } })
      const verdicts = {
        cryptographic: { verdict: 'good' },
        legal: { verdict: 'entitled' },
        quality: { findings: expected },
      }
      expect(await chain.ask('pki.verify', { instrument: 'meter', format, message })).toMatchObject({ value: verdicts })
      expect(anchor(chain, format, message).value).toMatchObject({
        ...verdicts,
        counter,
        readings: { last: { value } },
      })
      expect(anchor(chain, format, message).code).toBe('pki/counter-replayed')
    },
  )

  it.each(FORMATS)(
    'refuses a record in the format %s signed by another key, while 2.0.0 refuses the format itself',
    (format, key, message) => {
      expect(anchor(chainWith(testKey(key.curve, 9)), format, message).code).toBe('pki/bad-signature')
      expect(anchor(chainWith(key, {}, '2.0.0'), format, message).code).toBe('runtime/invalid-arguments')
    },
  )

  it('refuses an SML file without a signature', () => {
    const { code, receipt } = anchor(chainWith(weak), 'sml', householdSml())
    expect([code, receipt.detail]).toEqual(['pki/bad-record', 'the SML file contains no signature'])
  })

  it("lets a final PCDF record reuse an unfinished record's counter, but refuses a replay of either record", () => {
    const chain = chainWith(strong)
    const unfinished = pcdfRecord(strong, { SP: '0', CT: '260301101500', RV: '0004.000*kWh' })
    expect(findings(anchor(chain, 'pcdf', unfinished))).toEqual(['end-missing'])
    expect(anchor(chain, 'pcdf', unfinished).code).toBe('pki/counter-replayed')
    const end = anchor(chain, 'pcdf', pcdfRecord(strong))
    expect([findings(end), end.value.gap]).toEqual([[], 0])
    expect(anchor(chain, 'pcdf', pcdfRecord(strong)).code).toBe('pki/counter-replayed')
  })

  it('checks the counters of both readings in a Mennekes record', () => {
    const chain = chainWith(weak)
    const next = (...rest: [number, [number, number], number, number]) =>
      findings(anchor(chain, 'mennekes', mennekesXml(weak, ...rest))).filter((it) => it.startsWith('counter'))
    expect(next(330_000, [33, 34], 327_500, 0)).toEqual([])
    expect(next(331_000, [35, 36], 330_000, 1)).toEqual([])
    expect(next(332_000, [37, 40], 331_000, 2)).toEqual(['counter-gap'])
    expect(next(333_000, [40, 41], 332_000, 3)).toEqual(['counter-not-new'])
  })

  it("lets a meter's local time go back by 50 minutes, which daylight saving can explain, but reports a step of more than an hour", () => {
    const chain = chainWith(weak)
    const at = (pagination: number, seconds: number) =>
      findings(anchor(chain, 'sml', edl40Sml(weak, { pagination, seconds: LOCAL_2026 + seconds })))
    at(1, 0)
    expect(at(2, -3_000)).not.toContain('time-backwards')
    expect(at(3, -6_700)).toContain('time-backwards')
  })

  it.each([
    [-20, undefined, 'pki/suspended'],
    [-5, undefined, 'pki/suspended'],
    [5, 'undecided', ''],
    [13, 'entitled', ''],
  ])(
    "allows for an unknown time zone when it judges a record whose key was suspended %i hours after the record's local time",
    (hours, verdict, code) => {
      const chain = chainWith(weak)
      chain.suspend('meter', { sinceMs: LOCAL_2026 * 1_000 + hours * HOUR_MS })
      const { value, code: refusal } = anchor(chain, 'sml', edl40Sml(weak))
      expect([(value.legal as { verdict: string } | undefined)?.verdict, refusal]).toEqual([verdict, code])
    },
  )

  it('gives "undecided" when a client rechecks an anchored record that has no time zone after a backdated suspension', () => {
    const chain = chainWith(weak)
    const { value: result, events } = anchor(chain, 'sml', edl40Sml(weak))
    const receipt = { result, events, height: chain.height, timeMs: chain.timeMs }
    const key = instrumentStateKey('meter')
    const verdict = () => {
      const value = JSON.parse(new TextDecoder().decode(chain.state.get(key)))
      return judgeAnchored({ key, value, height: chain.height } as never, receipt as never)?.verdict
    }
    expect(verdict()).toBe('entitled')
    chain.suspend('meter', { sinceMs: LOCAL_2026 * 1_000 + 5 * HOUR_MS })
    expect(verdict()).toBe('undecided')
  })
})
