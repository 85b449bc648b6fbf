import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { LightClient, readSeries, type SeriesOptions } from '../../../../src/entries/client.ts'
import { verifyEvidence } from '../../../../src/entries/verify.ts'
import { inProcess, lastJson } from '../../../cli/support.ts'
import { ocmfOf, testKey } from '../../../contracts/pki-support.ts'
import { alfenRecord, edl40Sml, isaSml, LOCAL_2026, mennekesXml, pcdfRecord } from '../../../support/meter-records.ts'
import { type Caller, HOUR_MS, hourly, type Meter, newMeter, START_MS, World } from '../support.ts'

/** Bills of stations with the habits of real ones, and billing runs. Only the first archive covers the past, so they share it. */

const world = new World()
const data = world.newFolder()
const DAY_MS = 24 * HOUR_MS
const TEN_MS = LOCAL_2026 * 1_000
const AROUND = [TEN_MS - 3 * DAY_MS, TEN_MS + 3 * DAY_MS] as const

/** Takes records through enrolment, gateway and closing. Returns a function that asks about their series. */
async function wholeWay(meter: Meter, records: readonly string[]) {
  await world.enrol(meter)
  const gateway = await world.start({ data })
  for (const it of records) {
    const [outcome] = await gateway.deliver(it, `/v1/instruments/${meter.instrument}/records`)
    expect(outcome).toMatchObject({ outcome: expect.stringMatching(/accepted|duplicate/) })
  }
  await gateway.close()
  return async ([fromMs, toMs]: readonly number[], options: SeriesOptions, query = '') => {
    const { text } = await world.series(
      gateway,
      `/v1/instruments/${meter.instrument}/series?from=${fromMs}&to=${toMs}${query}`,
    )
    return readSeries(new LightClient(world.nodes.genesis, nativeSuite), nativeSuite, text, options)
  }
}

function ocmfSession({ key, serial }: Meter, counter: number, times: readonly string[], more: object = {}): string {
  const RD = times.map((TM, i) => ({
    TM,
    TX: 'BE'[i],
    RV: 10 * counter + 2.5 * i,
    RI: '1-b:1.8.0',
    RU: 'kWh',
    ST: 'G',
  }))
  return ocmfOf(key, 'ECDSA-secp256r1-SHA256', { FV: '1.0', MS: serial, PG: `T${counter}`, ...more, RD })
}

const PRINTED = '1TST0000000042'
const [short, long] = [testKey('secp192r1', 5_101), testKey('p256', 5_102)]

describe('a bill', () => {
  it.each<[string, Partial<Meter>, string, (meter: Meter) => string[]]>([
    ['Mennekes', { key: short, serial: '0901545354000000002a' }, '250 Wh', ({ key }) => [mennekesXml(key)]],
    ['Isabellenhütte', { key: long, serial: PRINTED }, '500 Wh', ({ key }) => [isaSml(key)]],
    ['Porsche', { serial: 'PDCM0000042' }, '12345 Wh', ({ key }) => [pcdfRecord(key)]],
    [
      'Alfen',
      { key: testKey('secp192r1', 5_103), serial: '0a01545354000000b002' },
      '100 Wh',
      ({ key }) => [alfenRecord(key, { value: 1_000 }), alfenRecord(key, { value: 2_000, later: 1 })],
    ],
    [
      'a clock that was not set',
      {},
      '2500 Wh',
      (meter) => [ocmfSession(meter, 1, ['2026-03-01T10:00:00,000+0100 U', '2026-03-01T11:00:00,000+0100 R'])],
    ],
  ])(
    "that matches a file of signed records also matches the gateway's series of those records (%s)",
    async (_, traits, billed, recordsOf) => {
      const meter = newMeter(traits)
      const records = recordsOf(meter)
      const plain = await verifyEvidence(records.join('\n'), {
        billed,
        publicKey: meter.key.key,
        curve: meter.key.curve,
      })
      expect(plain).toMatchObject({ bill: { verdict: 'matches' } })
      const ask = await wholeWay(meter, records)
      expect(await ask(AROUND, { billed })).toMatchObject({
        valid: true,
        complete: false,
        bill: { verdict: 'matches' },
      })
      expect(await ask(AROUND, { billed, session: true })).toMatchObject({
        complete: true,
        bill: { verdict: 'matches' },
      })
      expect((await ask(AROUND, { billed: '99 kWh' })).bill?.verdict).toBe('undecided')
    },
  )
})

describe("a charging station's series", () => {
  it('uses the arrival time for a session dated 1970, and counts a resent session only once', async () => {
    const meter = newMeter()
    const record = ocmfSession(meter, 1, ['1970-01-01T00:08:51,000+0000 U', '1970-01-01T00:09:59,000+0000 R'])
    const ask = await wholeWay(meter, [record, record])
    const today = [Date.now() - DAY_MS, Date.now() + DAY_MS]
    expect(await ask(today, { billed: '2.5 kWh' })).toMatchObject({ complete: false, bill: { verdict: 'matches' } })
    expect((await ask(today, { billed: '5 kWh', session: true })).bill?.verdict).toBe('differs')
  })

  it("interprets local times in the user's time zone, and leaves a bill undecided if it would match only in another time zone", async () => {
    const key = testKey('secp192r1', 5_104)
    const records = [
      edl40Sml(key, { pagination: 1, value: 1_000 }),
      edl40Sml(key, { pagination: 2, value: 6_000, seconds: LOCAL_2026 + 600 }),
    ]
    const ask = await wholeWay(newMeter({ key, serial: undefined }), records)
    const untilEleven = [AROUND[0], TEN_MS + HOUR_MS]
    const inZone = (hours: number) => ask(untilEleven, { billed: '500 Wh', offsetAt: () => hours * HOUR_MS })
    expect(await inZone(1)).toMatchObject({ complete: false, bill: { verdict: 'matches' } })
    expect(await inZone(-3)).toMatchObject({ energy: { kWh: '0' }, bill: { verdict: 'undecided' } })
  })

  it('leaves a mismatched bill undecided if a record has no time zone and is near a period boundary', async () => {
    const key = testKey('secp192r1', 5_106)
    const onDay = (day: number, first: number) =>
      mennekesXml(key, 1_000 * (first + 2), [first, first + 1], 1_000 * first, 0, day)
    const ask = await wholeWay(newMeter({ key, serial: undefined }), [onDay(1, 1), onDay(5, 3), onDay(9, 5)])
    const days = (from: number, to: number) => [from, to].map((it) => TEN_MS + (it - 1) * DAY_MS)
    expect((await ask(days(3, 7), { billed: '400 Wh' })).bill?.verdict).toBe('differs')
    expect((await ask(days(3, 8.9), { billed: '400 Wh' })).bill?.verdict).toBe('undecided')
  })

  it('gives an exact amount for a session without start and end markers only if both adjacent sessions are present', async () => {
    const key = testKey('secp192r1', 5_105)
    const values = [
      [1, 0],
      [1, 1_000],
      [2, 1_000],
      [2, 3_000],
      [2, 4_000],
      [2, 7_000],
      [3, 7_000],
      [3, 8_000],
    ] as const
    const records = values.map(([session, value], later) => alfenRecord(key, { session, value, later }))
    const ask = await wholeWay(newMeter({ key, serial: undefined }), records)
    const minutes = (from: number, to: number) => [from, to].map((it) => TEN_MS + it * 60_000)
    const exact = { kWh: '0.6', range: { leastKWh: '0.6', mostKWh: '0.6' } }
    expect(await ask(minutes(4.5, 5.5), { session: true })).toMatchObject({ energy: exact })
    expect(await ask(minutes(1.5, 5.5), {})).toMatchObject({ complete: true, energy: exact })
    expect((await ask(minutes(1.5, 9), {})).energy).toMatchObject({
      kWh: '0.7',
      range: { leastKWh: '0.6', mostKWh: null },
    })
    const cut = await ask(minutes(4.5, 5.5), { billed: '600 Wh', session: true }, '&counters=46,47')
    expect(cut).toMatchObject({ energy: { kWh: '0.3' }, bill: { verdict: 'undecided' } })
  })

  it('can be filtered by a card id that is only part of the signed user id, without matching another card that starts with the same digits', async () => {
    const meter = newMeter()
    const session = (counter: number, ID: string) =>
      ocmfSession(
        meter,
        counter,
        [`2026-03-01T1${counter}:00:00,000+0100 S`, `2026-03-01T1${counter}:30:00,000+0100 S`],
        { ID },
      )
    const ask = await wholeWay(meter, [
      session(1, 'contract-id: rfid:04a2b3'),
      session(2, 'contract-id: rfid:04a2b3ff'),
    ])
    expect((await ask(AROUND, {}, '&user=04A2B3')).records).toBe(1)
    expect((await ask(AROUND, {}, '&user=rfid')).records).toBe(0)
    expect((await ask(AROUND, {})).findings).toContainEqual({ code: 'several-users', timeMs: null, count: 2 })
  })
})

describe('a gateway fed by a charging backend', () => {
  const hours = (from: number) => [from, from + 1].map((it) => `2026-03-01T${it}:00:00,000+0000 S`)
  const line = (value: string) =>
    `10:00 received ${JSON.stringify([2, '1', 'MeterValues', { format: 'SignedData', value }])}`

  it('quarantines a truncated log line, accepts the lines around it, and ignores heartbeats', async () => {
    const meter = await world.enrol()
    const gateway = await world.start()
    const [first = '', second = '', third = ''] = [1, 2, 3].map((it) => line(ocmfSession(meter, it, hours(10 + it))))
    const outcomes = await gateway.deliver([first, second.slice(0, -60), third].join('\n'))
    expect(outcomes.map(({ outcome }) => outcome)).toEqual(['accepted', 'set-aside', 'accepted'])
    expect(await gateway.deliver('[2,"7","Heartbeat",{}]')).toEqual([])
    expect(await gateway.deliver('sent [3,"7",{"currentTime":"2026-03-01T10:00:00Z"}]\n')).toEqual([])
    expect(await gateway.aside()).toMatchObject([{ detail: expect.stringContaining('line 2 begins a message') }])
  })

  it("serves a series that confirms one driver's bill without revealing other drivers, even if the counter never changes", async () => {
    const meter = newMeter()
    const records = [1, 2, 3].map((it) => ocmfSession(meter, it, hours(10 + 2 * it), { PG: 'T1', ID: `card-${it}` }))
    const ask = await wholeWay(meter, records)
    const own = await ask(AROUND, { billed: '2.5 kWh', session: true }, '&user=card-2')
    expect(own).toMatchObject({ complete: true, records: 1, bill: { verdict: 'matches' } })
    expect(await ask(AROUND, { billed: '7.5 kWh' })).toMatchObject({ complete: false, bill: { verdict: 'matches' } })
  })

  it.each([
    ['counter-conflict', { ID: 'other' }],
    ['meter-error', { PG: 'F1', RD: undefined }],
  ])("does not hide a %s finding from a driver's series", async (code, more) => {
    const meter = newMeter()
    const RD = [{ TM: '2026-03-01T10:30:00,000+0000 S', RV: 11, RU: 'kWh', RI: '1-b:1.8.0', ST: 'M' }]
    const against =
      'ID' in more
        ? ocmfSession(meter, 1, hours(10), more)
        : ocmfOf(meter.key, 'ECDSA-secp256r1-SHA256', { MS: meter.serial, ...more, RD })
    const ask = await wholeWay(meter, [ocmfSession(meter, 1, hours(10), { ID: 'mine' }), against])
    const verdict = await ask(AROUND, { billed: '2.5 kWh', session: true, user: 'mine' }, '&user=mine')
    expect(verdict).toMatchObject({ energy: { undecided: code }, bill: { verdict: 'undecided' } })
  })
})

describe('a billing run', () => {
  const folder = world.newFolder()
  let tables = 0

  async function run(
    gateway: Pick<Caller, 'url'>,
    table: string,
    out = `${folder}-out-${++tables}`,
    ...more: string[]
  ) {
    writeFileSync(`${out}.csv`, table)
    const network = ['--genesis', world.nodes.genesisPath, '--gateway', gateway.url]
    const outcome = await inProcess(
      'meter',
      'bills',
      `${out}.csv`,
      '--out',
      out,
      '--zone',
      'UTC',
      '--json',
      ...network,
      ...more,
    )
    const rows = (name: string) =>
      parse(readFileSync(join(out, name)), { bom: true, delimiter: /;/.test(table) ? ';' : ',' }).slice(1)
    return { ...outcome, out, rows }
  }

  /** Two meters that use 24 kWh a day for two days. The second replaces a third one at noon of the first day. */
  async function fleet() {
    const [meter, old, next] = [await world.enrol(), await world.enrol(), await world.enrol()]
    await world.call(
      'exchange',
      { instrument: old.instrument, successor: next.instrument, sinceMs: START_MS + 12 * HOUR_MS },
      3,
    )
    const gateway = await world.start({ data })
    await gateway.deliver([hourly(meter, 0, 48), hourly(old, 0, 12), hourly(next, 12, 48)].join('\n'))
    await gateway.close()
    return { gateway, meter, old }
  }

  it('writes the series file for a checked bill, and gives the reason for each bill that does not match', async () => {
    const { gateway, meter, old } = await fleet()
    const id = meter.instrument
    const { exit, out, rows, ...printed } = await run(
      gateway,
      `Rechnung;Zähler;Von;Bis;Verbrauch (kWh);Seriennummer
../R 1;${id};01.01.2025;01.01.2025;24,0;${meter.serial}
R2;${id};01.01.2025;02.01.2025;1.048,5;
R3;${old.instrument};01.01.2025;01.01.2025;24;
R4;${id};01.01.2025;01.01.2025;24000 Wh;SN0
=R5;nobody;01.01.2025;01.01.2025;24;
R6;${id};01.01.2025;bald;24;
R7;${id};01.01.2025;05.01.2025;120;
`,
    )
    expect([exit, lastJson(printed)]).toMatchObject([
      1,
      { bills: 7, matches: 2, differs: 1, undecided: 2, unchecked: 2 },
    ])
    expect(rows('mismatches.csv').map(([result, , why, , , bill]) => [bill, result, why])).toEqual([
      ['R2', 'differs', expect.stringContaining('it states 1048.5 kWh, but the signed readings add up to 48 kWh')],
      ['R4', 'undecided', expect.stringContaining('cannot be checked')],
      ["'=R5", 'unchecked', expect.stringContaining('no closed record of nobody')],
      ['R6', 'unchecked', expect.stringContaining('the end is not a time')],
      ['R7', 'undecided', expect.stringContaining('incomplete')],
    ])
    const [first, , exchanged] = rows('results.csv').map((it) => it[4].split(' '))
    expect([first, exchanged?.length]).toEqual([['2_..-R-1.json'], 2])
    const files = exchanged.map((name) => join(out, name))
    const genesis = world.nodes.genesisPath
    expect((await inProcess('verify', ...files, '--genesis', genesis, '--billed', '24 kWh')).exit).toBe(0)
  })

  it('flags two rows as billed twice only if they cover the same charging session', async () => {
    const meter = newMeter()
    const times = (hour: number) => ['00:40', '59:50'].map((it) => `2026-03-01T${hour}:${it},000+0000 S`)
    await world.enrol(meter)
    const gateway = await world.start({ data })
    await gateway.deliver([1, 2, 3].map((it) => ocmfSession(meter, it, times(9 + it), { ID: `card-${it}` })).join('\n'))
    await gateway.close()
    const row = (hour: number, card = '', register = '') =>
      `${meter.instrument},2026-03-01 ${hour}:00,2026-03-01 ${hour}:59,2.5,${card},${register}`
    const table = [
      'meter,from,to,billed,card,register',
      row(11, '', '1.8.0'),
      row(10),
      row(12, 'card-1'),
      row(11, 'CARD-2', '1-b:1.8.0'),
    ].join('\n')
    const { out, rows } = await run(gateway, table, undefined, '--charges')
    expect(
      rows('results.csv').map(([result, , , findings]) => `${result} ${findings}`.replace(/ ?closed-late/, '').trim()),
    ).toEqual(['undecided billed-twice', 'matches', 'undecided session-unclear', 'undecided billed-twice'])
    const cardsIn = (file: string) => readFileSync(join(out, file), 'utf8').match(/card-\d/g)
    expect(rows('results.csv').map((it) => cardsIn(it[4]))).toEqual([['card-2'], ['card-1'], ['card-1'], ['card-2']])

    const period = ['--from', '2026-03-01', '--to', '2026-03-01', '--zone', 'UTC', '--gateway', gateway.url]
    const series = (file: string, ...more: string[]) =>
      inProcess(
        'meter',
        'series',
        meter.instrument,
        ...period,
        '--genesis',
        world.nodes.genesisPath,
        '--out',
        join(out, file),
        ...more,
      )
    expect((await series('all.json')).stderr).toContain('shows the cards of several users')
    expect((await series('own.json', '--user', 'card-2')).stderr).not.toContain('warning')
  })

  it('resumes after the gateway was unreachable, does not check the bills again once it has finished, and refuses to resume with a different table of bills', async () => {
    const { gateway, meter } = await fleet()
    const table = `meter,from,to,billed\n${`${meter.instrument},2025-01-01,2025-01-01,24\n`.repeat(3)}`
    const failed = await run({ url: 'http://127.0.0.1:1' }, table)
    expect([failed.exit, failed.stderr]).toEqual([1, expect.stringContaining('gateway/no-answer')])
    // A kill leaves rows after the last checkpoint.
    writeFileSync(join(failed.out, 'results.csv'), '"matches","half a ro', { flag: 'a' })
    const { exit, rows, out } = await run(gateway, table, failed.out)
    expect([exit, rows('results.csv').length, rows('mismatches.csv'), readdirSync(out).length]).toEqual([0, 3, [], 6])
    const again = await run({ url: 'http://127.0.0.1:1' }, table, out)
    expect([again.exit, again.stderr, again.rows('results.csv').length]).toEqual([
      0,
      expect.stringContaining('3 of 3 bills were checked earlier'),
      3,
    ])
    const other = await run(gateway, table.replace('24', '25'), out)
    expect([other.exit, other.stderr]).toEqual([2, expect.stringContaining('a different table')])
  })
})
