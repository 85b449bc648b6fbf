import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { EtalonError, type IntervalOptions, readIntervals } from '../../../src/entries/readers.ts'
import { firstDays, household, ofDriver, withForgery, withGap } from '../../cli/bill-support.ts'
import { inProcess, lastJson, temporaryFolder } from '../../cli/support.ts'
import { GENESIS, START_MS } from '../bills/series/operator.ts'

const two = (number: number) => String(number).padStart(2, '0')
const list = (length: number, item: (i: number) => string | number) => Array.from({ length }, (_, i) => item(i))
const table = (head: string, count: number, row: (i: number) => string) => [head, ...list(count, row)].join('\n')
/** The hours of 14 January 2026, each with the cells that follow its time. */
const day = (head: string, cells: string | ((i: number) => string | number)) =>
  table(head, 24, (i) => `14.01.2026 ${two(i)}:00;${typeof cells === 'string' ? cells : cells(i)}`)
const pairs = (head: string, one: string, other: string) => day(head, (i) => `${one}\n14.01.2026 ${two(i)}:00;${other}`)
const MIDNIGHT = Date.parse('2026-01-13T23:00Z') / 1_000
const read = (text: string, options?: IntervalOptions) => readIntervals(text, { zone: 'Europe/Berlin', ...options })

async function outcome(text: string, options?: IntervalOptions) {
  try {
    const { energy, direction } = await read(text, options)
    const total = energy.energyWattHour.reduce((a, b) => a + b)
    return `${new Date(energy.startMs).toISOString().slice(5, 16)} ${total} ${direction}`
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    return `${error.message}. ${error.remedy}`
  }
}

const AT_REST = day('Zeit;Import kWh', '8350.274')
const BOTH = pairs('Zeit;Register;Volume;Unit', 'Offtake;0,1;kWh', 'Injection;0,4;kWh')
const METERS = pairs('Zeit;Meter;kWh', 'A;0,1', 'B;0,4')
const FACTOR = day('Wandlerfaktor;40\nZeit;kWh', '0,01')

describe('the interval data reader', () => {
  it.each<[string, string | null, string, IntervalOptions?]>([
    ['the unit in the rows', 'import', day('Zeit;Read Value;Read Type', '400;Import (W)')],
    ['a sum without a label', null, `${day('Zeit;kWh', '0,4')}\n;9,6`],
    ['a sum in another language above the rows', null, day('Zeit;kWh\nYhteensä;9,6', '0,4')],
    ['group headings', 'import', day('Zeit;Einspeisung;;Bezug;\n;kWh;Status;kWh;Status', '7;W;0,4;W')],
    ['the unit above the header', null, day('Anlage;4711\nEinheit;Wh\n\nZeit;Wert', '400')],
    ['a unit in words', null, day('All values in watt-hours\nTime;Value', '400')],
    [
      'a wide preamble',
      'import',
      day('Point;Debut;Grandeur;Unite\n1;14/01/2026;Consommation;W\nHorodate;Valeur', '400'),
    ],
    [
      'irrelevant lines above the header',
      null,
      day('Exported on 2026-02-01\nAddress;5 Solar St\nVertrag;30 kW\nZeit;kWh', '0,4'),
    ],
    ['an empty last column', 'import', day('Zeit;IMPORT (kWh);NOTES', '0.4')],
    ['an untitled remark', null, day('Zeit;kWh;;', (i) => (i === 20 ? '0,4;checked;' : '0,4;;'))],
    ['both directions in rows', 'export', BOTH, { direction: 'export' }],
    ['both directions in columns', 'export', day('Zeit;A+ kWh;A- kWh', '7;0,4'), { direction: 'export' }],
    ['a chosen column of feed-in', 'export', day('Zeit;Export kWh', '-0,4'), { column: '2' }],
    ['rows of reactive energy', null, pairs('Zeit;Wert;Einheit', '0,4;kWh', '3;kvarh')],
    ['two meters', null, METERS, { where: 'meter=B' }],
    ['two tariffs', null, day('Zeit;HT kWh;NT kWh', (i) => (i < 6 ? ';0,4' : '0,4;')), { column: '2+3' }],
    [
      'a second table of daily totals',
      null,
      table(
        'kWh;;kWh\nFROM;VALUE;FROM;VALUE',
        24,
        (i) => `${two(i + 1)}.01.2026 00:00;9,6;14.01.2026 ${two(i)}:00;0,4`,
      ),
    ],
    [
      'names that sound like feed-in',
      'import',
      day('Energy usage export\nName;Anna Solar\nBusiness unit;North\nZeit;Usage kWh;Tarif', '0,4;Solar Plus'),
    ],
    ['a unit after a date', null, day('Lastgang 01.2026 Wh\nZeit;Wert', '400')],
    ['a transformer factor', null, FACTOR, { factor: '40' }],
    ['a zone above the header', null, day('Zeitzone;UTC+1\nZeit;kWh', '0,4'), { zone: 'Asia/Tokyo' }],
    ['hours from 1 to 24', 'import', table('Fecha;Hora;Consumo_kWh', 24, (i) => `14/01/2026;${i + 1};0,4`)],
    [
      'a row per day',
      null,
      `Unit;kWh\nDate;${list(24, (i) => `${i + 1}:00`).join(';')};Total\n2026-01-14${';0,4'.repeat(24)};9,6`,
    ],
    ['Unix times and steps of 5 minutes', null, table('timestamp,W', 288, (i) => `${MIDNIGHT + i * 300},400`)],
  ])('finds a total of 9.6 kWh in a file with %s', async (_, direction, text, options) => {
    expect(await outcome(text, options)).toBe(`01-13T23:00 9600 ${direction}`)
  })

  it.each([
    ['kWh', (i: number) => (i === 9 ? 1_200 : 1 + (i % 2)), 1_234_000],
    ['Zählerstand kWh', (i: number) => 50 + i + (i < 9 ? 0 : 1_200), 1_223_000],
  ])('keeps an isolated consumption spike in the column %s, and adds a note about it', async (title, value, total) => {
    const { energy, notes } = await read(day(`Zeit;${title}`, value))
    expect(energy.energyWattHour.reduce((a, b) => a + b)).toBe(total)
    expect(notes).toContainEqual(expect.stringContaining('line 11: the jump'))
  })

  it.each<[RegExp, string, IntervalOptions?]>([
    [/may be register readings.*--values register/, AT_REST],
    [/line 11: .*register falls to 8352/, day('Zeit;Import kWh', (i) => (i === 9 ? 8352 : 8350.25 + i / 4))],
    [/line 11: the jump .* exchanged/, day('Zeit;Zählerstand kWh', (i) => (i < 9 ? 12 : 8350) + i)],
    [/line 11: the jump .*--values intervals/, day('Zeit;kWh', (i) => (i === 9 ? '999,9' : `0,${1 + (i % 2)}`))],
    [/line 3: "#REF!" is not a number/, `${day('Zeit;kWh', (i) => (i === 1 ? '#REF!' : '0,4'))}\n;9,6`],
    [/line 26: the row has no time/, `${day('Zeit;kWh', '0,4')}\n;0,4`],
    [
      /line 3: the row has no date/,
      table('Datum;Zeit;kWh', 24, (i) => `${i === 0 ? '14.01.2026' : ''};${two(i)}:00;0,4`),
    ],
    [/line 11: .* another meter/, day('Zeit;Zähler;Zählerstand kWh', (i) => `${i < 9 ? 'A' : 'B'};${12 + i}`)],
    [/line 2: the unit is kW, not kWh/, day('Zeit;Value;Type', '0.4;Import (kW)'), { unit: 'kWh' }],
    [/line 1: the unit is kW, not kWh/, day('Einheit;kW\nZeit;Wert', '0,4'), { unit: 'kWh' }],
    [/line 1: the unit is kW, not kWh as in line 2/, day('Einheit;kW\nZeit;kWh', '0,4')],
    [/is a power and cannot be in kWh/, day('Zeit;Leistung', '0,4'), { unit: 'kWh' }],
    [/feed-in.*line 2 says "Active Export".*--direction export/, day('Zeit;kWh;Read Type', '0.4;Active Export')],
    [/feed-in in "Energy Produced.*--direction export/, day('Zeit;Energy Produced (Wh)', '100')],
    [/feed-in.*line 1 says "Einspeisung"/, day('Energierichtung;Einspeisung\nZeit;kWh', '0,4')],
    [/which is not consumption/, day('Energierichtung;Einspeisung\nZeit;kWh', '0,4'), { direction: 'import' }],
    [/may be consumption or feed-in: line 2 says "Z7"/, day('Zeit;kWh;Direction', '0,4;Z7')],
    [/46036,25 is a spreadsheet serial date/, 'Zeit;kWh\n46036,25;0,4\n46036,5;0,4'],
    [
      /is repeated or follows a gap/,
      table('Start;Wh', 5, (i) => `25.10.2026 ${['1:30', '2:00', '2:00', '2:30', '3:00'][i]};5`),
    ],
    [/"Wirkleistung", which is a power/, day('Wirkleistung\nZeit;Wert', '0,4'), { unit: 'kWh' }],
    [/"1-1:1.5.0", which is a power/, day('Zeit;Wert;OBIS', '0,4;1-1:1.5.0'), { unit: 'kWh' }],
    [/feed-in.*"OUT"/, day('Zeit;kWh;Channel', '0,4;OUT')],
    [/line 5: .*register falls to 0/, table('Start;kWh', 6, (i) => `14.01.2026 0${i}:00;${i < 3 ? 500 + i : i - 3}`)],
    [/follow the sun/, day('Zeit;Wh', (i) => Math.max(0, 30 - (i - 12) ** 2))],
    [/the column "Meter" has "A", "B".*--where/, METERS],
    [/line 1: .* the factor "40".*--factor/, FACTOR],
    [/line 2: a number seems to continue/, day('Zeit,kWh,Notes', '0,4').replaceAll(';', ',')],
    [/line 5: "#REF!" is not a number/, day('Zeit;kWh', (i) => (i === 3 ? '#REF!' : '0,4'))],
    [/end at .*23:20:00Z, within an interval of 15/, table('start,Wh', 4, (i) => `${MIDNIGHT + i * 300},7`)],
  ])('rejects an invalid or ambiguous file with an error that matches %s', async (cause, text, options) => {
    expect(await outcome(text, options)).toMatch(cause)
  })

  it('converts cumulative register readings to consumption, and selects import rather than export by default', async () => {
    expect(await outcome(AT_REST, { values: 'register' })).toBe('01-13T23:00 0 import')
    expect(await outcome(day('Zeit;Import kWh', (i) => 8350 + i / 4))).toBe('01-13T23:00 5750 import')
    expect(await outcome(BOTH)).toBe('01-13T23:00 2400 import')
  })

  it.each([
    ['29/03/2026', 23, '03-28T23:00 230 null'],
    ['25/10/2026', 25, '10-24T22:00 250 null'],
  ])('reads the daylight saving changeover day %s with all its %i numbered hours', async (date, hours, expected) => {
    expect(await outcome(table('Fecha;Hora;Wh', hours, (i) => `${date};${i + 1};10`))).toBe(expected)
  })

  it('restores the order of the intervals in the hour that repeats when daylight saving time ends, if the table is sorted by local time', async () => {
    const times = ['01:30', '02:00', '02:00', '02:30', '02:30', '03:00']
    const { energy } = await read(table('Start;Wh', 6, (i) => `25.10.2026 ${times[i]};${i}`))
    expect(energy.energyWattHour).toEqual([0, 1, 3, 2, 4, 5])
  })

  it('reports values whose status is substitute, missing or unknown', async () => {
    const marks = ['Ersatzwert', 'E', 'Fehlender Wert', 'Q9']
    const { marked, notes } = await read(day('Zeit;kWh;Status', (i) => `0,4;${marks[i] ?? 'Wahrer Wert'}`))
    expect(marked).toEqual([
      { status: 'substitute', count: 2, lines: [2, 3] },
      { status: 'missing', count: 1, lines: [4] },
      { status: 'unknown', count: 1, lines: [5] },
    ])
    const untitled = await read(day('Zeit;kWh;Read Type', (i) => (i === 0 ? '0,4;E' : '0,4;A')))
    expect(untitled.marked).toEqual([{ status: 'substitute', count: 1, lines: [2] }])
    expect(notes.join()).toMatch(/2 values marked as substitute.*1 value marked as missing.*"Q9"/)
  })
})

describe('etalon measure read SERIES', () => {
  const at = temporaryFolder()
  const good = firstDays(household(3), 3)
  const run = (text: string, ...more: string[]) => {
    writeFileSync(at('genesis.json'), GENESIS)
    writeFileSync(at('series.json'), text)
    return inProcess('measure', 'read', at('series.json'), '--genesis', at('genesis.json'), ...more)
  }

  it('returns the signed intervals for the whole series or part of it', async () => {
    const energy = { startMs: START_MS, intervalMinutes: 60, energyWattHour: list(72, () => 400) }
    expect(lastJson(await run(good, '--json'))).toMatchObject({ direction: 'import', inputs: { energy } })
    const { stdout } = await run(good, '--from', '2026-03-02', '--until', '2026-03-03', '--zone', 'Europe/Berlin')
    expect(stdout).toMatch(/24 of 60 minutes, from 2026-03-01T23:00:00Z.*9.600 kWh of consumption/s)
  })

  it.each<[string, () => string, string?]>([
    ['incomplete: counter-gap', withGap],
    ['not valid', withForgery],
    ['incomplete', ofDriver],
    ['does not end a regular interval', () => firstDays(household(3, 7_200_000), 3)],
    ['the series has 1-0:1.8.0', () => good, '--direction=export'],
    ['--unit does not apply', () => good, '--unit=kW'],
  ])('rejects an unsuitable series or option with "%s"', async (cause, text, option = '--json') => {
    const { exit, stderr } = await run(text(), option)
    expect([exit > 0, stderr]).toEqual([true, expect.stringContaining(cause)])
  })
})
