import { householdSml } from '../../../support/meter-records.ts'
import type { Options, SeriesVectors } from './cases.ts'
import { payloadOf, secondVersion } from './dishonest.ts'
import { GENESIS, stateFile } from './ledger.ts'
import {
  HOUR_MS,
  jwsRecord,
  Meter,
  ocmf,
  ocmfRecord,
  ocmfTime,
  type Reading,
  type Signed,
  START_MS,
  timedRecord,
} from './meter.ts'
import { CLOSING_HEIGHT, type SeriesDocument, type SeriesPlan, seriesOf } from './operator.ts'

/** Small series for the period from hour 0 to hour 2, with the verdicts that the specification gives them. */

const at = (hours: number): number => START_MS + hours * HOUR_MS
const REGISTER = '1-0:1.8.0*255'

const reading = (hours: number, wh: number, more: object = {}): Reading => ({ timeMs: at(hours), wh, more })
const F = (counter: number, hours: number, wh: number, more = {}, key = 1) =>
  ocmfRecord(`F${counter}`, [reading(hours, wh, more)], key)
const T = (counter: number, ...readings: [hours: number, wh: number, TX: string][]) =>
  ocmfRecord(
    `T${counter}`,
    readings.map(([hours, wh, TX]) => reading(hours, wh, { TX })),
  )
const [begin, middle, end] = [F(5, 0, 1_000), F(6, 1, 2_000), F(7, 2, 3_500)]
const HONEST = [begin, middle, end]

interface Plan extends SeriesPlan {
  readonly meter?: Meter
  readonly hide?: readonly Signed[]
  /** The hour of the closing that takes all records. */
  readonly closed?: number
}

function series(records: Signed[], { meter = new Meter(), hide = [], closed = 4, ...plan }: Plan = {}): SeriesDocument {
  const form = (it: Signed) => (hide.includes(it) ? 'timed' : 'shown')
  return seriesOf(meter, at(0), at(2), {
    closings: [{ timeMs: at(closed), records }],
    start: 'empty',
    neighbours: 0,
    form,
    ...plan,
  })
}

/** An honest series that starts with a closing at an hour. */
const startingAt = (hours: number, earlier: Signed[] = []) =>
  series([], {
    closings: [
      { timeMs: at(hours), records: earlier },
      { timeMs: at(4), records: HONEST },
    ],
    start: 0,
    neighbours: 1,
  })

const finding = (code: string, hours: number | null, more: object = {}) => ({
  code,
  timeMs: hours === null ? null : at(hours),
  ...more,
})
const ofValue = (code: string, hours: number, counter: number) => finding(code, hours, { counter, register: REGISTER })
const gap = finding('counter-gap', 0, { counter: 6, count: 1 })

/** @param energy a number of kWh, or the reason why it is undecided */
const verdict =
  (valid: boolean, complete: boolean) =>
  (energy: string, ...findings: object[]) => ({
    ...{ valid, complete, findings },
    energy: /^\d/.test(energy) ? { kWh: energy, undecided: null } : { kWh: null, undecided: energy },
  })
const [complete, incomplete, invalid] = [verdict(true, true), verdict(true, false), verdict(false, false)]

type Question = readonly [Options, object | string]
type Row = readonly [name: string, file: SeriesDocument | string, verdict: object | string, ...more: Question[]]

const bill = (billed: string, billedKWh: string, result: string, differenceKWh: string | null): Question => [
  { billed },
  { bill: { billedKWh, verdict: result, differenceKWh } },
]
const bounded = (leastKWh: string, mostKWh: string | null, options: Options = {}): Question => [
  options,
  { energy: { range: { leastKWh, mostKWh } } },
]
const inTenthsOfWh = (how: string, first: number, last: number, question: Question): Row => [
  `a session whose readings are ${how} to whole Wh`,
  series([ocmfRecord('T1', [reading(0.1, 0, { TX: 'B', RV: first }), reading(1, 0, { TX: 'E', RV: last })])]),
  { valid: true },
  [{ session: true, ...question[0] }, question[1]],
]
const revoked = new Meter().event('revoked', at(3), { key: 1 })
const stateAt = (height: number, meter: Meter) => ({
  proof: stateFile(`pki/instruments/${meter.id}`, meter.state, height, at(5)),
})
const segment = (key: number, firstCounter: number, lastCounter: number, first: number, last: number) => ({
  ...{ stream: 'ocmf-F', key, firstCounter, lastCounter, firstMs: at(first), lastMs: at(last) },
})

const questions = (): Row[] => [
  [
    'honest',
    startingAt(-1.01, [F(4, -2, 900)]),
    {
      ...{
        valid: true,
        complete: true,
        findings: [],
        instrument: 'meter-7',
        records: 3,
        knownAtHeight: CLOSING_HEIGHT,
      },
      archive: { organization: 'org0', archive: 1, firstClosing: 1, lastClosing: 2, closedMs: at(4) },
      segments: [segment(1, 5, 7, 0, 2)],
      energy: {
        ...{
          register: REGISTER,
          basis: 'register',
          kWh: '2.5',
          steps: [
            [at(1), '1'],
            [at(2), '1.5'],
          ],
        },
        ...{ first: { timeMs: at(0), kWh: '1' }, last: { timeMs: at(2), kWh: '3.5' } },
      },
    },
    [{ fromMs: at(0.5), toMs: at(1.5) }, complete('1')],
    [{ toMs: at(3) }, incomplete('end-unproven', finding('end-unproven', 3))],
    [{ toMs: at(0) }, 'verify/bad-option'],
    [{ fromMs: -1 }, 'verify/bad-option'],
    [stateAt(CLOSING_HEIGHT, revoked), complete('2.5')],
    [stateAt(CLOSING_HEIGHT + 1, revoked), { valid: false, energy: null, knownAtHeight: CLOSING_HEIGHT + 1 }],
    [stateAt(CLOSING_HEIGHT + 1, new Meter('other')), 'proof/not-proven'],
    bill('2.5 kWh', '2.5', 'matches', '0'),
    bill('3 kWh', '3', 'matches', '0.5'),
    // The display showed 1 and then 3.
    bill('2 kWh', '2', 'matches', '-0.5'),
    bill('1 kWh', '1', 'differs', '-1.5'),
    bill('4 kWh', '4', 'differs', '1.5'),
    bill('3.0 kWh', '3', 'differs', '0.5'),
    bill(' 2,50KWH ', '2.5', 'matches', '0'),
    bill('2501 Wh', '2.501', 'differs', '0.001'),
    bill('0,003 MWh', '3', 'matches', '0.5'),
    bill('0 MWh', '0', 'differs', '-2.5'),
    ...['2,500 kWh', '2.5', '-1 kWh', '1,000.5 kWh', '2 mWh', '1e3 Wh'].map(
      (billed): Question => [{ billed }, 'verify/bad-option'],
    ),
  ],
  [
    'several registers',
    series(
      [0, 2].map((hours, page) =>
        ocmfRecord(`F${page}`, [
          reading(hours, 0, { RI: '01-00:01.08.00*FF', RV: ` ${hours}.5e3 `, RU: 'Wh' }),
          ...['1-0:2.8.0', '1-0:16.8.0'].map((RI) => reading(hours, hours * 100, { RI })),
        ]),
      ),
    ),
    {
      ...complete('2'),
      registers: [
        { register: REGISTER, kWh: '2' },
        { register: '1-0:2.8.0*255', kWh: '0.2' },
      ],
    },
    [{ register: '2.8.0' }, complete('0.2')],
    [{ register: '0100020800FF' }, complete('0.2')],
    [
      { register: '16.8.0', billed: '1 kWh' },
      { energy: null, bill: { verdict: 'undecided', differenceKWh: null } },
    ],
  ],
]

const stated = (wh: number) => `"obis":"1-0:1.8.0","value":${wh},"unit":"\\\\watt\\\\hour"`
const excluded = (code: string, hours: number | null) => [code, finding(code, hours, { count: 1 }), gap] as const

const records = (): Row[] => [
  [
    'etalon-2 and JWS',
    series([
      timedRecord(1, at(0), `{${stated(7)}}`),
      jwsRecord(`{"counter":2,"iat":${at(2) / 1_000},${stated(9)}}`, at(2)),
    ]),
    complete('0.002'),
  ],
  ['no such key', series([begin, { ...middle, key: 2 }, end]), invalid(...excluded('bad-signature', 1))],
  [
    'a record without a signature',
    series([begin, { timeMs: 0, key: 1, record: { format: 'sml', message: householdSml() } }, end]),
    invalid(...excluded('not-checked', null)),
  ],
  [
    'suspended',
    series(HONEST, { meter: new Meter().event('suspended', at(1)).event('resumed', at(2)) }),
    invalid(...excluded('not-entitled', 1)),
  ],
  [
    'an entry without a time',
    series([begin, { ...middle, timeMs: 0 }, end]),
    incomplete('2.5', finding('not-signed', null, { count: 1, placed: 1 })),
    bounded('0', null),
  ],
  [
    'closed early',
    series(HONEST, { closed: 0 }),
    invalid('proof-too-old', finding('time-in-future', 2, { count: 1 }), finding('proof-too-old', null)),
    [stateAt(CLOSING_HEIGHT + 1, new Meter()), incomplete('2.5', finding('time-in-future', 2, { count: 1 }))],
  ],
  [
    'closed late, and after the verification has ended',
    series(HONEST, { closed: 50, meter: new Meter().event('verified', at(-9), { untilMs: at(2) }) }),
    complete(
      '2.5',
      finding('closed-late', 0, { count: 2, delayMs: 50 * HOUR_MS }),
      finding('verification-expired', 2, { count: 1 }),
    ),
  ],
]

const counters = (): Row[] => [
  ['repeated', series([...HONEST, middle]), incomplete('2.5', finding('record-repeated', 1, { counter: 6 }))],
  [
    'signed twice',
    series([...HONEST, F(6, 1, 2_001)]),
    incomplete('counter-conflict', finding('counter-conflict', 1, { counter: 6 })),
  ],
  ['a gap', series([begin, end]), incomplete('2.5', gap), [{ toMs: at(1) }, incomplete('counter-gap', gap)]],
  ['no begin', series([middle, end]), incomplete('begin-unproven', finding('begin-unproven', 0))],
  [
    'no records',
    series([], { neighbours: 1 }),
    { complete: false, energy: null, findings: [finding('begin-unproven', 0), finding('end-unproven', 2)] },
  ],
  [
    'a new key',
    series([begin, F(6, 2, 3_500, {}, 2)], { meter: new Meter().rotate(at(1)) }),
    {
      ...complete('2.5', finding('key-changed', 2, { counter: 6 })),
      segments: [segment(1, 5, 5, 0, 0), segment(2, 6, 6, 2, 2)],
    },
  ],
  [
    'a new key and counter',
    series([begin, F(1, 2, 3_500, {}, 2)], { meter: new Meter().rotate(at(1)) }),
    incomplete('2.5', finding('counter-restarted', 2, { counter: 1 })),
  ],
  [
    'a clock that jumps beyond the end and comes back',
    series([F(3, 0, 1_000), F(4, 3, 1_500), F(5, 1, 2_000), F(6, 2, 3_500)]),
    incomplete('counter-restarted', finding('counter-restarted', 1, { counter: 5 })),
  ],
  [
    'installed and exchanged',
    series(HONEST, {
      meter: new Meter().event('installed', at(0), { predecessor: 'a' }).event('exchanged', at(2), { successor: 'b' }),
    }),
    complete('2.5'),
    [
      { fromMs: at(-9), toMs: at(9) },
      complete('2.5', finding('installed', 0, { instrument: 'a' }), finding('exchanged', 2, { instrument: 'b' })),
    ],
    [{ fromMs: at(-9), toMs: at(1) }, complete('1', finding('installed', 0, { instrument: 'a' }))],
    [{ toMs: at(9), billed: '7 kWh' }, { bill: { verdict: 'undecided', leastKWh: '2.5', mostKWh: null } }],
    [{ toMs: at(9), billed: '1 kWh' }, { bill: { verdict: 'differs' } }],
  ],
]

const [early, opening] = [F(4, -1, 900), F(5, -0.5, 1_000)]
const rival = secondVersion(opening, -1, -60_000)
const transferred = new Meter().event('transferred', at(1), { from: 'org2', to: 'org0' })

const range = (): Row[] => [
  ['hidden outside', series([early, ...HONEST], { hide: [early] }), complete('2.5')],
  [
    'hidden within',
    series(HONEST, { hide: [middle] }),
    incomplete('record-hidden', gap, finding('record-hidden', 1, { count: 1 })),
  ],
  [
    'hidden without its time',
    series([early, ...HONEST], { form: (it) => (it === early ? 'hidden' : 'shown') }),
    incomplete('record-hidden', finding('record-hidden', null, { count: 1 })),
  ],
  [
    'another version of the first value, hidden before the opening record of another stream',
    series([rival, opening, middle, end, T(1, [-0.25, 1_000, 'E']), T(2, [3, 3_500, 'B'])], { hide: [opening] }),
    incomplete('record-hidden', finding('record-hidden', -0.5, { count: 1 })),
  ],
  [
    'a start whose closing may have the opening record',
    startingAt(-1),
    incomplete('closings-missing', finding('closings-missing', -1)),
  ],
  [
    'a second archive',
    series(HONEST, { archive: { archive: 2, openedMs: at(1) } }),
    incomplete('other-archive', finding('other-archive', null)),
    [{ fromMs: at(1) }, complete('1.5')],
  ],
  [
    'another operator before',
    series(HONEST, { meter: transferred }),
    incomplete('other-archive', finding('other-archive', null)),
    [{ fromMs: at(1) }, complete('1.5')],
  ],
  [
    'an old state',
    series(HONEST, { height: CLOSING_HEIGHT - 1 }),
    invalid('proof-too-old', finding('proof-too-old', null)),
    [stateAt(CLOSING_HEIGHT, new Meter()), complete('2.5')],
  ],
]

const sessions = [
  T(1, [-1, 100, 'B']),
  T(2, [0, 400, 'E']),
  T(3, [0.5, 500, 'B'], [1, 1_500, 'L']),
  T(4, [1.5, 1_500, 'B'], [2, 3_500, 'E']),
] as const
const otherBegin = T(1, [-0.9, 300, 'B'])

const energy = (): Row[] => [
  ['decreasing', series([begin, F(6, 1, 900), end]), complete('value-decreasing', ofValue('value-decreasing', 1, 6))],
  [
    'an error',
    series([begin, F(6, 1, 2_000, { EF: 'E' }), end]),
    complete('meter-error', ofValue('meter-error', 1, 6)),
    bill('2.5 kWh', '2.5', 'undecided', null),
  ],
  [
    'far from a boundary',
    series([F(5, -1.5, 1_000), middle, F(7, 2.1, 3_500)]),
    complete('boundary-apart', ofValue('boundary-apart', -1.5, 5)),
    bounded('0', '2.5'),
    bill('1 kWh', '1', 'undecided', null),
    bill('2.6 kWh', '2.6', 'differs', '0.1'),
  ],
  [
    'sessions',
    series([...sessions]),
    {
      complete: true,
      energy: {
        basis: 'transactions',
        kWh: '1.3',
        steps: [
          [at(0), '0.3'],
          [at(1), '1'],
        ],
      },
    },
    [{ fromMs: at(1.25) }, complete('0')],
    // One session ends at the begin of the period, and one at its end.
    bounded('1', '3.3'),
    bill('3 kWh', '3', 'undecided', null),
    bill('3.4 kWh', '3.4', 'differs', '2.1'),
  ],
  ['a session without its begin', series(sessions.slice(1)), complete('begin-missing', ofValue('begin-missing', 0, 2))],
  [
    'another version of a begin, hidden before the opening record',
    series([otherBegin, ...sessions], { hide: [otherBegin] }),
    incomplete('1.3', finding('record-hidden', -0.9, { count: 1 })),
  ],
  [
    'sessions before the installation, and at the exchange',
    series([...sessions], {
      meter: new Meter()
        .event('installed', at(0.25), { predecessor: 'a' })
        .event('exchanged', at(1), { successor: 'b' }),
    }),
    complete('1', finding('installed', 0.25, { instrument: 'a' }), finding('exchanged', 1, { instrument: 'b' })),
  ],
  [
    'sessions only outside the period',
    series([T(1, [-1, 900, 'E']), ...HONEST, T(2, [3, 3_500, 'B'])]),
    complete('2.5'),
  ],
  [
    'a session in a record after the closing one',
    series([...sessions, T(5, [1.2, 0, 'B'], [1.3, 9_000, 'E'], [3, 9_000, 'C'])]),
    complete('1.3'),
  ],
]

const [earlier, later] = [
  T(1, [-2, 50, 'B'], [-1, 100, 'E']),
  (counter: number) => T(counter, [3, 900, 'B'], [4, 950, 'E']),
]
const ofMeter = (serial: string, it: Signed) =>
  ocmf(payloadOf(it).replace('"MS":"M-1"', `"GS":"G","MS":"${serial}"`), it.timeMs)
const late = 5 / 3_600

const bills = (): Row[] => [
  [
    'a session that is signed at a power failure, and again at its end',
    series([earlier, T(2, [0.1, 100, 'B'], [0.5, 300, 'P']), T(3, [0.1, 100, 'B'], [1, 350, 'E']), later(4)]),
    complete('0.25'),
    bill('0.45 kWh', '0.45', 'differs', '0.2'),
    [{ fromMs: at(0.75) }, complete('0.05')],
    // A bill may count the whole session at its begin.
    bounded('0', '0.25', { fromMs: at(0.75) }),
  ],
  [
    'sessions that claim the same part of the register',
    series([earlier, T(2, [0.1, 100, 'B'], [0.5, 300, 'E']), T(3, [0.6, 200, 'B'], [1, 350, 'E']), later(4)]),
    complete('value-decreasing', ofValue('value-decreasing', 0.6, 3)),
  ],
  [
    'sessions that count from zero',
    series([earlier, T(2, [0.1, 0, 'B'], [0.5, 300, 'E']), T(3, [0.6, 0, 'B'], [1, 300, 'E']), later(4)]),
    complete('0.6'),
  ],
  [
    'a lost session',
    series([earlier, T(2, [0.1, 100, 'B'], [0.5, 300, 'E']), later(4)]),
    incomplete('0.2', finding('counter-gap', 0.5, { counter: 3, count: 1 })),
    bounded('0.2', '0.8'),
    bill('0.8 kWh', '0.8', 'undecided', null),
    bill('0.9 kWh', '0.9', 'differs', '0.7'),
  ],
  [
    'a lost session at a controller, which may have been of another meter',
    series([earlier, T(2, [0.1, 100, 'B'], [0.5, 300, 'E']), later(4)].map((it) => ofMeter('left', it))),
    incomplete('0.2', finding('counter-gap', 0.5, { counter: 3, count: 1 })),
    bounded('0.2', null),
  ],
  inTenthsOfWh('truncated', 0.1009, 0.3502, bill('250 Wh', '0.25', 'matches', '0.0007')),
  inTenthsOfWh('rounded', 0.1004, 0.3506, bill('251 Wh', '0.251', 'matches', '0.0008')),
  inTenthsOfWh('raised', 0.1001, 0.3503, bill('251 Wh', '0.251', 'undecided', null)),
  [
    'a lost record within a session',
    series([earlier, T(2, [0.1, 100, 'B']), T(5, [1, 350, 'E']), later(6)]),
    { energy: { kWh: null, undecided: 'begin-missing', range: { leastKWh: '0', mostKWh: '0.8' } } },
    [{ session: true, billed: '0.25 kWh' }, { bill: { verdict: 'undecided' } }],
    [{ session: true, billed: '0.26 kWh' }, { bill: { verdict: 'differs' } }],
  ],
  [
    'sessions of two meters with one key',
    series([
      ofMeter('left', earlier),
      ofMeter('left', T(2, [0.1, 500, 'B'])),
      ofMeter('right', T(3, [0.2, 100, 'B'])),
      ofMeter('left', T(4, [1, 510, 'E'])),
      ofMeter('right', T(5, [3, 130, 'E'])),
    ]),
    complete('0.01'),
  ],
  [
    'a register of two meters',
    series([ofMeter('left', begin), ofMeter('right', middle), ofMeter('right', end)]),
    complete('serial-differs', ofValue('serial-differs', 1, 6)),
    [{ serial: 'right', fromMs: at(1) }, complete('1.5')],
    [{ serial: 'left', fromMs: at(1), billed: '1.5 kWh' }, { bill: { verdict: 'undecided' } }],
  ],
  [
    'another serial number than on the ledger',
    series(HONEST, { meter: Object.assign(new Meter(), { serial: 'M-2' }) }),
    complete('serial-differs', finding('serial-differs', 0, { count: 3, serial: 'M-1' })),
    bill('99 kWh', '99', 'undecided', null),
  ],
  [
    'a manipulation within a session, without a value',
    series([
      earlier,
      T(2, [0.1, 100, 'B']),
      ocmfRecord('T3', [reading(0.5, 0, { TX: 'X', ST: 'M', RV: undefined })]),
      T(4, [1, 350, 'E']),
      later(5),
    ]),
    complete('meter-error', ofValue('meter-error', 0.5, 3)),
  ],
  [
    'a flag on the time',
    series([begin, F(6, 1, 2_000, { EF: 't' }), end]),
    complete('2.5', finding('time-flagged', 1, { count: 1 })),
  ],
  ...(
    [
      ['seal-broken', 'seal-renewed'],
      ['suspended', 'resumed'],
    ] as const
  ).map(
    ([code, over]): Row => [
      `${code} between two readings`,
      series(HONEST, { meter: new Meter().event(code, at(0.25)).event(over, at(0.5)) }),
      complete(code, finding(code, 0.25)),
      [{ fromMs: at(1) }, complete('1.5')],
    ],
  ),
  [
    'rejected between two readings',
    series(HONEST, {
      meter: new Meter()
        .event('rejected', at(0.25))
        .event('seal-broken', at(0.25), { derived: true })
        .event('passed', at(0.5))
        .event('seal-renewed', at(0.5), { derived: true }),
    }),
    complete('rejected', finding('rejected', 0.25)),
    [{ fromMs: at(1) }, complete('1.5')],
  ],
  [
    'readings five seconds after each boundary',
    series([F(4, -2 + late, 100), F(5, late, 1_000), F(6, 2 + late, 1_200)]),
    complete('0.2'),
    bill('0.9 kWh', '0.9', 'undecided', null),
    bounded('0', '1.1'),
  ],
  [
    'an amount whose point may separate thousands',
    series([F(5, 0, 1_000_900), F(6, 2, 4_500_100)]),
    complete('3499.2'),
    bill('3500 kWh', '3500', 'matches', '0.8'),
    bill('3.500 kWh', '3.5', 'undecided', null),
    bill('3.600 kWh', '3.6', 'differs', '-3495.6'),
  ],
  [
    'readings that the supplier has rounded',
    series([F(5, 0, 1_000_400), F(6, 2, 4_506_600)]),
    complete('3506.2'),
    bill('3505 kWh', '3505', 'differs', '-1.2'),
    bill('3506 kWh', '3506', 'matches', '-0.2'),
    bill('3507 kWh', '3507', 'matches', '0.8'),
    bill('3508 kWh', '3508', 'differs', '1.8'),
  ],
  [
    'short codes of import and export',
    series(
      [0, 2].map((hours, page) =>
        ocmfRecord(`F${page}`, [reading(hours, hours, { RI: '1.8.0' }), reading(hours, 9_000, { RI: '2.8.0' })]),
      ),
    ),
    complete('0.002'),
    [{ register: '2.8.0' }, complete('0')],
  ],
  [
    'a household with one session',
    series([...HONEST, earlier, T(2, [0.1, 1_100, 'B'], [0.5, 1_300, 'E']), T(3, [3, 3_600, 'B'])]),
    complete('0.2'),
    bounded('0.2', '2.5'),
    bill('2.5 kWh', '2.5', 'undecided', null),
  ],
]

/** A session of a meter whose clock was not set. It counts from `clockMs`. */
function unset(counter: number, clockMs: number, fromWh: number, toWh: number): Signed {
  const readings = [
    reading(0, fromWh, { TX: 'B', TM: ocmfTime(clockMs, 'U') }),
    reading(0, toWh, { TX: 'E', TM: ocmfTime(clockMs + 60_000, 'R') }),
  ]
  return { ...ocmfRecord(`T${counter}`, readings), timeMs: 0 }
}

const ofUser = (user: string, counter: number, hours: number, fromWh: number, toWh: number) =>
  ocmfRecord(`T${counter}`, [reading(hours, fromWh, { TX: 'B' }), reading(hours + 0.25, toWh, { TX: 'E' })], 1, user)
const [ann, bob] = [ofUser('ann', 2, 0.25, 100, 300), ofUser('bob', 3, 1, 300, 750)]
const otherAnn = ofUser('bob', 2, 0.25, 100, 900)
const inRegisters = (...names: string[]) =>
  ocmfRecord(
    'T1',
    names.flatMap((RI, i) => [reading(0.5, 0, { TX: 'B', RI }), reading(1, 1_000 - 10 * i, { TX: 'E', RI })]),
  )
const ofSession = (options: Options, found: object): Question => [{ session: true, ...options }, found]
const timeless = (count: number) => finding('not-signed', null, { count, placed: count })

const stations = (): Row[] => [
  [
    'one session, before the next customer has come',
    series([earlier, ann], { form: (it) => (it === ann ? 'shown' : 'hidden') }),
    { complete: false, ofSession: false },
    ofSession({ billed: '0.2 kWh' }, { ...complete('0.2'), ofSession: true, bill: { verdict: 'matches' } }),
    ofSession({ billed: '0.3 kWh' }, { bill: { verdict: 'differs' } }),
    ofSession(
      { fromMs: at(1) },
      incomplete('session-unclear', finding('session-unclear', null, { count: 0, register: REGISTER })),
    ),
  ],
  [
    'sessions of two users',
    series([earlier, ann, bob, later(4)], {
      meter: new Meter().event('seal-broken', at(0.6)).event('seal-renewed', at(0.7)),
    }),
    complete('seal-broken', finding('seal-broken', 0.6), finding('several-users', null, { count: 2 })),
    ofSession({}, incomplete('session-unclear', finding('session-unclear', null, { count: 2, register: REGISTER }))),
    [{ session: at(0.3) }, complete('0.2')],
    [{ session: at(1.3) }, complete('0.45')],
    [{ session: at(0.75) }, { energy: { undecided: 'session-unclear' } }],
    [{ session: 1.5 }, 'verify/bad-option'],
  ],
  [
    'a seal that is broken during one session',
    series([ann], { meter: new Meter().event('seal-broken', at(0.3)).event('seal-renewed', at(0.4)) }),
    { complete: false },
    ofSession({}, complete('seal-broken', finding('seal-broken', 0.3))),
  ],
  [
    'a session whose last record is that of a power failure',
    series([T(2, [0.1, 100, 'B'], [0.5, 300, 'P'])]),
    { complete: false },
    ofSession({ billed: '0.3 kWh' }, { bill: { verdict: 'undecided', leastKWh: '0.2', mostKWh: null } }),
  ],
  [
    'a bill with a serial number',
    series(HONEST),
    complete('2.5'),
    [{ serial: 'm 1' }, complete('2.5')],
    [{ serial: 'METER7' }, complete('2.5')],
    [{ serial: '1' }, complete('other-meter', finding('other-meter', null, { serial: '1' }))],
  ],
  [
    'a clock that was not set, with a plausible date',
    series([unset(1, at(-1), 50, 100), unset(2, at(1), 100, 300), unset(3, at(3), 300, 900)]),
    incomplete('0.2', timeless(3)),
    bill('0.2 kWh', '0.2', 'matches', '0'),
    bill('0.8 kWh', '0.8', 'undecided', null),
    ofSession({ billed: '0.8 kWh' }, { ...complete('0.2'), bill: { verdict: 'differs' } }),
  ],
  [
    'a clock that counts from 1970',
    series([unset(1, 9_000, 0, 300), unset(2, 99_000, 0, 300)]),
    incomplete('0.6', timeless(2), finding('begin-unproven', 0), finding('end-unproven', 2)),
    bounded('0', null),
  ],
  [
    'a session from 1970 before one with a date',
    series([unset(0, 9_000, 0, 50), earlier, ann, later(3)]),
    incomplete('0.2', timeless(1)),
  ],
  [
    'a clock that counts from 1970, closed before the period',
    series([unset(1, 9_000, 0, 300)], { closed: -0.5 }),
    { energy: { kWh: '0' } },
  ],
  [
    'registers with and without the loss in the cable',
    series([inRegisters('01-00:B0.08.00*FF', '01-00:B2.08.00*FF')]),
    { energy: { kWh: '1' } },
    ofSession({ billed: '990 Wh' }, { energy: { register: '1-0:178.8.0*255' }, bill: { verdict: 'matches' } }),
    ofSession({ billed: '995 Wh' }, { bill: { verdict: 'differs' } }),
  ],
  [
    'a register of its own beside export',
    series([inRegisters('1-0:2.8.0', '1-0:98.8.0')]),
    { energy: { kWh: '0.99' } },
  ],
  ['two outlets', series([inRegisters('1-1:1.8.0', '1-2:1.8.0')]), { energy: null }],
  [
    'replaced',
    series([begin, middle], { meter: new Meter().event('exchanged', at(1), { successor: 'meter-8' }) }),
    { energy: { kWh: '1' } },
  ],
  [
    'successor',
    series([F(1, 1, 0), F(2, 2, 600)], {
      meter: new Meter('meter-8').event('installed', at(1), { predecessor: 'meter-7' }),
    }),
    { energy: { kWh: '0.6' } },
  ],
]

const withMembers = (members: string, it: Signed) => ocmf(payloadOf(it).replace('"RD":', `${members},"RD":`), it.timeMs)
const atOutlet = (number: number, user: string, it: Signed) =>
  withMembers(`"ID":"${user}","CI":"XX*ABC*E1*${number}"`, it)
const judged = (options: Options, result: string): Question => [options, { bill: { verdict: result } }]
const SECOND = 1 / 3_600
const manipulated = { ST: 'M', EF: 'E' }

const lines = (): Row[] => [
  [
    'two outlets that charge at once',
    series([
      atOutlet(1, 'cid', earlier),
      atOutlet(1, 'ann', T(2, [0.25, 500, 'B'])),
      atOutlet(2, 'bob', T(3, [0.5, 100, 'B'])),
      atOutlet(1, 'ann', T(4, [1, 510, 'E'])),
      atOutlet(2, 'bob', T(5, [1.5, 130, 'E'])),
      atOutlet(1, 'cid', later(6)),
    ]),
    complete('0.04', finding('several-users', null, { count: 2 })),
    [{ user: 'ANN' }, complete('0.01')],
    [{ outlet: 'xxabce12' }, complete('0.03')],
    [
      { outlet: '2', session: true },
      {
        energy: {
          charges: [
            {
              ...{ serial: 'M-1', outlet: 'XX*ABC*E1*2', user: 'bob', beginMs: at(0.5), endMs: at(1.5), whole: true },
              ...{ kWh: '0.03', leastKWh: '0.03', mostKWh: '0.03' },
            },
          ],
        },
      },
    ],
    [{ session: at(0.75) }, { energy: { undecided: 'session-unclear' } }],
    [{ session: { fromMs: at(0.25), toMs: at(1.01) } }, complete('0.01')],
    judged({ user: 'ann', billed: '40 Wh' }, 'differs'),
    [{ user: 'ann', outlet: '2' }, complete('other-charges', finding('other-charges', null, { register: REGISTER }))],
  ],
  [
    'a driver who begins in the minute in which another one ends',
    series([
      earlier,
      T(2, [0.25, 100, 'B'], [1 + 10 * SECOND, 300, 'E']),
      T(3, [1 + 40 * SECOND, 300, 'B'], [1.5, 350, 'E']),
    ]),
    { complete: false },
    [{ session: at(1) }, { energy: { undecided: 'session-unclear' } }],
    [{ session: at(1 + 10 * SECOND) }, complete('0.2')],
    [{ session: { fromMs: at(1), toMs: at(1.5) } }, complete('0.05')],
  ],
  [
    'two meters of a controller',
    series(
      [earlier, T(2, [0.1, 100, 'B'], [0.5, 110, 'E']), T(3, [1, 7, 'B'], [1.5, 37, 'E']), later(4)].map((it, i) =>
        ofMeter(i === 2 ? 'right' : 'left', it),
      ),
    ),
    complete('0.04'),
    [{ serial: 'left' }, complete('0.01')],
    [{ serial: 'G' }, complete('0.04')],
    judged({ serial: 'left', session: at(1.25), billed: '30 Wh' }, 'undecided'),
  ],
  [
    'a session without an end',
    series([earlier, T(2, [0.1, 100, 'B'], [0.2, 240, 'C']), T(3, [1, 250, 'B'], [1.5, 350, 'E']), later(4)]),
    complete('0.1', ofValue('end-missing', 0.1, 2)),
    bounded('0.1', '0.25'),
    [{ session: at(0.5) }, complete('end-missing', ofValue('end-missing', 0.1, 2))],
  ],
  [
    'an error before the record that repeats the begin',
    series([
      earlier,
      T(2, [0.1, 100, 'B']),
      ocmfRecord('T3', [reading(0.5, 200, { TX: 'C', ...manipulated })]),
      T(4, [0.1, 100, 'B'], [1, 350, 'E']),
      later(5),
    ]),
    complete('meter-error', ofValue('meter-error', 0.5, 3)),
  ],
  [
    'an error in the other stream',
    series([earlier, ann, bob, later(4), F(1, -1, 100), F(2, 0.4, 200, manipulated), F(3, 3, 900)]),
    { energy: { undecided: 'meter-error' } },
    [{ session: at(0.3) }, complete('meter-error', ofValue('meter-error', 0.4, 2))],
    [{ session: at(1.1) }, complete('0.45')],
  ],
  [
    'a register that is renamed',
    series([earlier, ann, ocmf(payloadOf(bob).replaceAll('1-0:1.8.0', '1-0:98.8.0'), bob.timeMs), later(4)]),
    {
      energy: { kWh: null, undecided: 'register-changed' },
      findings: [finding('several-users', null, { count: 2 }), ofValue('register-changed', 1.25, 3)],
    },
    [{ register: '98.8.0' }, { energy: { kWh: '0.45' } }],
  ],
  [
    'a counter that never moves',
    series([earlier, T(1, [0.1, 100, 'B'], [0.5, 300, 'E']), T(1, [3, 300, 'B'], [4, 350, 'E'])]),
    incomplete(
      '0.2',
      finding('counter-restarted', 0.5, { counter: 1 }),
      finding('counter-restarted', 4, { counter: 1 }),
    ),
    ofSession({ billed: '0.3 kWh' }, { ...complete('0.2'), bill: { verdict: 'differs' } }),
  ],
  [
    'two versions of one session, with a counter that never moves',
    series([T(1, [0.1, 100, 'B'], [0.5, 300, 'E']), T(1, [0.2, 100, 'B'], [0.6, 900, 'E'])]),
    { energy: { undecided: 'counter-conflict' } },
  ],
  [
    'a hidden record within one session',
    series([earlier, ann, otherAnn], { hide: [otherAnn] }),
    { complete: false },
    ofSession({}, incomplete('0.2', finding('record-hidden', 0.5, { count: 1 }))),
  ],
  [
    'sessions that a bill rounds one by one',
    series([earlier, T(2, [0.1, 100, 'B'], [0.5, 336, 'E']), T(3, [1, 336, 'B'], [1.5, 452, 'E']), later(4)]),
    complete('0.352'),
    ...Object.entries({
      '0.35': 'matches',
      '0.36': 'matches',
      '0.34': 'undecided',
      '0.33': 'differs',
      '0.37': 'differs',
    }).map(([kWh, result]) => judged({ billed: `${kWh} kWh` }, result)),
    bill('0.35199999999999998 kWh', '0.352', 'matches', '0'),
    bill('0.3521 kWh', '0.3521', 'matches', '0.0001'),
  ],
  [
    'feed-in',
    series(
      [0, 2].map((hours) => F(hours / 2, hours, 500 * hours, { RI: '1-0:2.8.0' })),
      { meter: new Meter('meter-9') },
    ),
    complete('1'),
  ],
]

const changed = (component: string, from: string, to: string, counter: number, hours: number | null) => ({
  ...{ component, from, to, counter, timeMs: hours === null ? null : at(hours) },
})
const stating = (members: readonly string[], records = HONEST) =>
  series(records.map((it, i) => (members[i] ? withMembers(members[i], it) : it)))

const firmware = (): Row[] => [
  [
    'new firmware',
    stating(['"GV":"1.4","MF":7,"CF":"a"', '"GV":"1.5","MF":" "', '"GV":"1.5","MF":8,"CF":"b"']),
    {
      ...complete('2.5'),
      firmwareChanges: [
        changed('gateway', '1.4', '1.5', 6, 1),
        changed('meter', '7', '8', 7, 2),
        changed('controller', 'a', 'b', 7, 2),
      ],
    },
    bill('2.5 kWh', '2.5', 'matches', '0'),
  ],
  [
    'firmware that changes between two streams',
    stating(['"VV":"1"', '', '"GV":"2"', '"GV":"2"'], [...HONEST, T(1, [0.1, 1_100, 'B'], [0.5, 1_300, 'E'])]),
    { firmwareChanges: [changed('gateway', '1', '2', 1, 0.5)] },
  ],
  [
    'new firmware with a clock that was not set',
    stating(['"GV":"1"', '"GV":"2"'], [unset(1, at(-1), 50, 100), unset(2, at(1), 100, 300)]),
    { firmwareChanges: [changed('gateway', '1', '2', 2, null)] },
  ],
  [
    'two meters with different firmware',
    stating(
      ['"MF":"1"', '"MF":"2"', '"MF":"1"'],
      HONEST.map((it, i) => ofMeter(i === 1 ? 'right' : 'left', it)),
    ),
    { firmwareChanges: [] },
  ],
]

function damaged(): Row[] {
  const file = series([begin])
  const text = JSON.stringify(file)
  const { instrument, closing } = file.states
  const { value } = JSON.parse(closing).answer
  const elsewhere = stateFile('logbook/entries/1', JSON.parse(atob(value)), CLOSING_HEIGHT, at(4))
  return [
    ['cut off', text.slice(0, 200), 'proof/not-a-proof'],
    ['of a later release', '{"format":"etalon-series-2"}', 'release/newer'],
    ['an entry less', { ...file, closings: file.closings.map((it) => ({ ...it, entries: [] })) }, 'proof/not-proven'],
    [
      'another time of the closing',
      { ...file, closings: file.closings.map((it) => ({ ...it, timeMs: at(3) })) },
      'proof/not-proven',
    ],
    ['states swapped', { ...file, states: { instrument: closing, closing: instrument } }, 'proof/not-proven'],
    ['a closing under another key', { ...file, states: { instrument, closing: elsewhere } }, 'proof/not-proven'],
    ['entries at the start', { ...file, start: { digest: '0'.repeat(64), link: '0'.repeat(64) } }, 'proof/not-proven'],
    ['closed with a false time', series([{ ...begin, timeMs: at(1) }]), 'proof/not-proven'],
  ]
}

export function seriesVectors(): SeriesVectors {
  const rows = [questions, records, counters, range, energy, bills, stations, lines, firmware, damaged].flatMap(
    (make) => make(),
  )
  const files = rows.map(([name, file, first, ...more]) => ({
    name,
    text: typeof file === 'string' ? file : JSON.stringify(file),
    questions: [[{}, first] as const, ...more].map(([options, verdict]) => ({ options, verdict })),
  }))
  return { genesis: GENESIS, files }
}
