import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { intervalsOf } from '../../../src/apps/meters/readers/intervals/intervals.ts'
import type { IntervalOptions } from '../../../src/apps/meters/readers/intervals/options.ts'
import { EtalonError } from '../../../src/base/errors.ts'

const BERLIN = { zone: 'Europe/Berlin' } as const
const lines = (...all: readonly string[]): string => `${all.join('\n')}\n`
const STARTS = ['00:00', '00:15', '00:30']
const ENDS = ['00:15', '00:30', '00:45']
const KWH = ['0.25', '1.005', '0.07']

/** Three quarter hours from midnight of 13 March 2026. */
const table = (header: string, row: (start: string, value: string, end: string, i: number) => string): string =>
  lines(header, ...STARTS.map((start, i) => row(start, KWH[i] ?? '', ENDS[i] ?? '', i)))
const comma = (value: string) => value.replace('.', ',')
const plain = table('Start,Energy (kWh)', (at, it) => `2026-03-13 ${at},${it}`)
const hourly = (header: string, day: string, ...hours: readonly string[]) =>
  lines(header, ...hours.map((hour, i) => `${day} ${hour}:00;${9 - i}`))

function outcome(text: string, options: IntervalOptions): string {
  try {
    const { startMs, intervalMinutes, energyWattHour } = intervalsOf(text, options).energy
    return `${new Date(startMs).toISOString().slice(0, 16)} ${intervalMinutes} ${energyWattHour}`
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    return `${error.message} ${error.remedy}`
  }
}

describe('interval data', () => {
  it.each<[string, string, IntervalOptions?]>([
    ['one column of times', plain],
    ['a unit in two words', plain.replace('kWh', 'kW h')],
    ['a unit written as k_wh', plain.replace('Energy (kWh)', 'energy_k_wh')],
    [
      'UTC offsets',
      table('timestamp,energy_kwh', (at, it) => `2026-03-13T${at}:00+01:00,${it}`),
      { zone: 'Asia/Tokyo' },
    ],
    [
      'UTC offsets without minutes',
      table('timestamp,kWh', (at, it) => `2026-03-13 ${at}:00+01,${it}`),
      { zone: undefined },
    ],
    ['an offset in the title', table('Time (UTC+1),kWh', (at, it) => `2026-03-13 ${at},${it}`), { zone: undefined }],
    [
      'title rows and a sum',
      `Zähler;4711\nZeitraum;13.03.2026\n\n${table('Datum;von;bis;Bezug [kWh];Status', (at, it, end) => `13.03.2026;${at};${end};${comma(it)};W`)}Summe;;;1,325;`,
    ],
    ['interval end times', table('Ende;Verbrauch in kWh', (_, it, end) => `13.03.2026 ${end};${comma(it)}`)],
    [
      'times that an option declares as end times',
      table('Zeit;kWh', (_, it, end) => `13.03.2026 ${end};${comma(it)}`),
      { times: 'end' },
    ],
    ['time ranges', table('Zeit;kWh', (at, it, end) => `13.03.2026 ${at}-${end};${comma(it)}`)],
    [
      'time ranges beside a date column',
      table('Tag;Zeit;kWh', (at, it, end) => `13.03.2026;${at} – ${end};${comma(it)}`),
    ],
    ['Brazilian dates', table('Data;Hora;Consumo;Unidade', (at, it) => `13/03/2026;${at};${comma(it)};kWh`)],
    ['a date with midnight', table('Date,Time,kWh', (at, it) => `2026-03-13 00:00:00,${at},${it}`)],
    ['US dates', table('Start time,Usage', (at, it) => `3/13/2026 12${at.slice(2)} AM,${it} kWh`)],
    [
      'end times that are one minute early',
      table(
        'TYPE,DATE,START TIME,END TIME,USAGE,UNITS,COST',
        (at, it, _, i) => `Electric usage,2026-03-13,${at},00:${14 + i * 15},${it},kWh,$0.05`,
      ),
    ],
    ['a row of units', table('Zeit;Wert\n;kWh', (at, it) => `13.03.2026 ${at};${comma(it)}`)],
    [
      'an additional feed-in column',
      table('Start,Export (kWh),Import (kWh),Demand (kW)', (at, it) => `2026-03-13 ${at},7,${it},9`),
    ],
    ['mean power', table('Beginn;Leistung (kW)', (at, _, __, i) => `13.03.2026 ${at};${['1', '4,02', '0,28'][i]}`)],
    [
      'thousands separators',
      table('Beginn;Wh', (at, _, __, i) => `13.03.2026 ${at};${['250', '1.005', '70'][i]}`),
      { decimal: 'comma' },
    ],
    ['no header', lines(...plain.trim().split('\n').slice(1)), { unit: 'kwh' }],
    ['the newest row first', lines('Start,kWh', ...plain.trim().split('\n').slice(1).reverse())],
    [
      'cumulative register readings',
      `${table('Zeit;Zählerstand (kWh)', (at, _, __, i) => `13.03.2026 ${at};${['100', '100,25', '101,255'][i]}`)}13.03.2026 00:45;101,325`,
    ],
    [
      'faults outside the period',
      `${plain}2026-03-13 00:45,-\n2026-03-13 01:15,1`,
      { from: '2026-03-13', until: '2026-03-13T00:45' },
    ],
    [
      'fractional Wh and the rounding option',
      table('Start,Wh', (at, _, __, i) => `2026-03-13 ${at},${[250.4, 1004.4, 70.4][i]}`),
      { round: true },
    ],
  ])('is read correctly from a table with %s', (_, text, options = {}) => {
    expect(outcome(text, { ...BERLIN, ...options })).toBe('2026-03-12T23:00 15 250,1005,70')
  })

  it.each([
    ['once', 'All times in UTC', '00:00'],
    ['twice', 'All times in UTC\nTime zone,UTC', '00:00'],
    ['twice, in different spellings', 'All times in UTC\nTime zone,GMT+00:00', '00:00'],
    ['twice, by its name', 'All times in America/Recife\nTime zone,America/Recife', '03:00'],
  ])('takes its time zone from a file that states it %s', (_, remarks, start) => {
    const { energy, notes } = intervalsOf(`${remarks}\n\n${plain}`, BERLIN)
    expect(energy.startMs).toBe(Date.parse(`2026-03-13T${start}Z`))
    expect(notes).toContainEqual(expect.stringContaining('the time zone is taken from the file'))
  })

  it('takes its time zone from the options if the file states a winter and a summer offset', () => {
    const remarks = 'Winter times in UTC+2\nSummer times in UTC+3'
    expect(outcome(`${remarks}\n\n${plain}`, BERLIN)).toBe('2026-03-12T23:00 15 250,1005,70')
  })

  it.each([
    ['2026-03-29T00:00 60 9,8,7', hourly('Beginn;Wh', '29.03.2026', '01', '03', '04')],
    ['2026-03-28T23:00 60 9,8,7', hourly('Ende;Wh', '29.03.2026', '01', '02', '04')],
    ['2026-10-24T23:00 60 9,8,7,6', hourly('Beginn;Wh', '25.10.2026', '01', '02', '02', '03')],
    ['2026-10-25T01:00 60 9,8', hourly('Beginn;Wh', '25.10.2026', '02', '03')],
    ['2026-10-24T23:00 60 9,8,7,6', hourly('Ende;Wh', '25.10.2026', '02', '03', '03', '04')],
    ['2026-10-25T21:00 60 9,8', hourly('Ende;Wh', '25.10.2026', '23', '24')],
  ])('in local time is read as "%s" around a daylight saving change', (expected, text) => {
    expect(outcome(text, BERLIN)).toBe(expected)
  })

  it.each<[RegExp, string, IntervalOptions?]>([
    [/line 2: .* has no time zone.*--zone/, plain, { zone: undefined }],
    [/invalid --zone "BST"/, plain, { zone: 'BST' }],
    [/invalid --zone "Europe\/Bonn"/, plain, { zone: 'Europe/Bonn' }],
    [/line 2: .* day or the month first.*--dates/, plain.replaceAll('2026-03-13', '01/02/2024')],
    [/line 2: .* is not a date/, plain.replaceAll('2026-03-13', '13/03/2026'), { dates: 'mdy' }],
    [/line 2: 1.234 may mean 1.234 or 1234.*--decimal/, table('Start,kWh', (at) => `2026-03-13 ${at},1.234`)],
    [/line 5: there is a gap of 15 minutes.*--until/, `${plain}2026-03-13 01:00,1`],
    [/line 5: .* is repeated/, `${plain}2026-03-13 00:30,1`],
    [/line 5: .* is not 15 minutes after/, `${plain}2026-03-13 00:46,1`],
    [/line 5: the row is incomplete/, `${plain}2026-03-13 00:45`],
    [/line 5: the interval has no value/, `${plain}2026-03-13 00:45,`],
    [/line 5: the value -1 is negative/, `${plain}2026-03-13 00:45,-1`],
    [/line 5: .* not a whole number of Wh.*--round/, `${plain}2026-03-13 00:45,0.0005`],
    [/line 5: .* more than 1 GWh/, `${plain}2026-03-13 00:45,1000000.001`],
    [/line 5: the unit is Wh, not kWh/, `${plain}2026-03-13 00:45,5 Wh`],
    [/line 1: unknown unit "kvarh"/, plain.replace('kWh', 'kvarh')],
    [/line 1: unknown unit ".*"/, plain.replace('kWh', 'kWh x 1000')],
    [/line 1: unknown unit "mWh"/, plain.replace('kWh', 'mWh')],
    [/line 1: .* names no unit.*--unit/, plain.replace(' (kWh)', '')],
    [
      /line 1: several columns may be the energy.*--column/,
      table('Start,HT (kWh),NT (kWh)', (at, it) => `2026-03-13 ${at},${it},1`),
    ],
    [/line 1: no column title indicates the consumed energy/, plain.replace('Energy', 'Einspeisung')],
    [/line 2: .* start or the end.*--times/, hourly('Zeit;Wh', '13.03.2026', '01', '02')],
    [/line 2: .* register readings.*--values/, table('Start,kWh', (at, _, __, i) => `2026-03-13 ${at},4711.${i}`)],
    [/line 3: the register falls/, hourly('Zeit;Zählerstand (Wh)', '13.03.2026', '01', '02')],
    [/line 3: .* does not exist in this zone.*--zone/, hourly('Beginn;Wh', '29.03.2026', '01', '02', '03')],
    [/line 4: there is a gap of 60 minutes.*--zone/, hourly('Beginn;Wh', '25.10.2026', '01', '02', '03')],
    [/line 2: .* occurs twice.*--zone/, hourly('Beginn;Wh', '25.10.2026', '02'), { minutes: '60' }],
    [
      /line 2: .* not a multiple of 60 minutes/,
      hourly('Beginn;Wh', '13.03.2026', '01', '02'),
      { zone: 'Asia/Kolkata' },
    ],
    [/line 2: the intervals last 120 minutes/, hourly('Beginn;Wh', '13.03.2026', '02', '04')],
    [
      /line 4: .* does not last 15 minutes/,
      table('Start,End,kWh', (at, it, end, i) => `2026-03-13 ${at},${i === 2 ? '01:00' : end},${it}`),
    ],
    [
      /line 4: .* does not last 15 minutes/,
      table('Start,End,kWh', (at, it, end, i) => `2026-03-13 ${at},${i === 2 ? '00:43' : end},${it}`),
    ],
    [/line 2: no column has a time of day/, lines('Date,kWh', '2026-03-13,5', '2026-03-14,6')],
  ])('is refused with an error that matches %s', (cause, text, options = {}) => {
    expect(outcome(text, { ...BERLIN, ...options })).toMatch(cause)
  })

  it('may give feed-in as negative values, but is refused if the signs are mixed or if only one value is negative and the rest are zero', () => {
    const feedIn = (...values: readonly number[]) =>
      outcome(
        table('Start,Export (Wh)', (at, _, __, i) => `2026-03-13 ${at},${values[i]}`),
        { ...BERLIN, column: 'Export (Wh)' },
      )
    expect(feedIn(-5, 0, -1)).toBe('2026-03-12T23:00 15 5,0,1')
    expect(feedIn(0, -1, 0)).toMatch(/line 3: the value -1 is negative/)
    expect(feedIn(-5, 2, -1)).toMatch(/line 2: the value -5 is negative/)
  })

  it('may have up to 2,980 intervals (the longest month), and a longer table is refused with a hint to use --from', () => {
    const rows = Array.from({ length: 2_981 }, (_, i) => `${new Date(i * 900_000).toISOString()},${i % 7}`)
    expect(intervalsOf(lines('Start,Wh', ...rows.slice(1)), {}).energy.energyWattHour).toHaveLength(2_980)
    expect(outcome(lines('Start,Wh', ...rows), {})).toMatch(/line 2982: .* 2981 intervals.*--from/)
  })

  it('is read back unchanged from generated tables in local time that span a daylight saving change', async () => {
    const changes = fc.constantFrom(
      ...([
        ['Europe/Berlin', '2026-03-29T01:00Z', 'de-DE', 'dmy'],
        ['Europe/Berlin', '2026-10-25T01:00Z', 'de-DE', 'dmy'],
        ['America/Sao_Paulo', '2018-02-18T02:00Z', 'pt-BR', 'dmy'],
        ['America/Sao_Paulo', '2018-11-04T03:00Z', 'pt-BR', 'dmy'],
        ['America/New_York', '2026-03-08T07:00Z', 'en-US', 'mdy'],
        ['America/New_York', '2026-11-01T06:00Z', 'en-US', 'mdy'],
      ] as const),
    )
    const energies = fc.array(fc.nat(1e9), { minLength: 13, maxLength: 30 })
    const shapes = fc.tuple(
      fc.constantFrom(15, 30, 60),
      fc.constantFrom('Start', 'End', 'Start;End'),
      fc.nat(8),
      fc.boolean(),
    )
    const property = fc.property(
      changes,
      energies,
      shapes,
      ([zone, change, locale, dates], energyWattHour, [intervalMinutes, header, before, isReversed]) => {
        const stepMs = intervalMinutes * 60_000
        const startMs = Date.parse(change) - before * stepMs
        const clock = new Intl.DateTimeFormat(locale, { timeZone: zone, dateStyle: 'short', timeStyle: 'short' })
        const number = new Intl.NumberFormat(locale, { minimumFractionDigits: 4 })
        const rows = energyWattHour.map((it, i) => {
          const times = header.split(';').map((edge) => clock.format(startMs + (i + Number(edge === 'End')) * stepMs))
          return [...times, number.format(it / 1_000)].join(';')
        })
        const text = lines(`${header};kWh`, ...(isReversed ? rows.reverse() : rows))
        expect(intervalsOf(text, { zone, dates, values: 'intervals' }).energy).toEqual({
          startMs,
          intervalMinutes,
          energyWattHour,
        })
      },
    )
    await fc.assert(property, { seed: 25, numRuns: 150 })
  })
})
