import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readTankLog } from '../../../../src/apps/fuel/tank/index.ts'
import { intervalsOf } from '../../../../src/apps/meters/readers/intervals/intervals.ts'
import { instantsOf, zoneNamed } from '../../../../src/apps/meters/readers/zones.ts'
import { readDate } from '../../../../src/apps/tables/dates.ts'
import { possibleDecimals, possibleNumbers } from '../../../../src/apps/tables/numbers.ts'
import { rowsOf, tableText } from '../../../../src/apps/tables/records.ts'
import { parseTable } from '../../../../src/apps/tables/table.ts'
import { EtalonError } from '../../../../src/base/errors.ts'

const SEEDED = { seed: 25, numRuns: 200 }
const LOCALES = [
  ['de-DE', ',', 'dmy'],
  ['pt-BR', ',', 'dmy'],
  ['en-US', '.', 'mdy'],
] as const
const minutes = fc
  .integer({ min: Date.UTC(2000, 0) / 60_000, max: Date.UTC(2060, 0) / 60_000 })
  .map((it) => it * 60_000)

describe('the table parsers', () => {
  it('return the cells that were written, with four separators and three encodings', async () => {
    const cell = fc.string({ unit: fc.constantFrom(...'aä1 ,;|\t"\n.') }).map((it) => `x${it}x`)
    const rows = fc.array(fc.tuple(cell, cell, cell), { minLength: 1, maxLength: 5 })
    const encodings = fc.constantFrom('utf8', 'utf16le', 'latin1')
    const property = fc.property(rows, fc.constantFrom(...',;|\t'), encodings, (written, separator, encoding) => {
      const all = [['a', 'b', 'c'], ...written]
      const lines = all.map((cells) => cells.map((it) => `"${it.replaceAll('"', '""')}"`).join(separator))
      expect(rowsOf(tableText(Buffer.from(lines.join('\r\n'), encoding))).map(({ cells }) => cells)).toEqual(all)
    })
    await fc.assert(property, SEEDED)
  })

  it('preserve every digit of a number in German, Brazilian or US format', async () => {
    const property = fc.property(
      fc.bigInt(0n, 10n ** 24n),
      fc.nat(999_999),
      fc.constantFrom(...LOCALES),
      (whole, part, [locale, mark]) => {
        const cell = `${whole.toLocaleString(locale)}${mark}${part}`
        expect(possibleDecimals(cell, mark)).toEqual([`${whole}.${part}`])
        expect(possibleNumbers(cell)).toContain(Number(`${whole}.${part}`))
      },
    )
    await fc.assert(property, SEEDED)
  })

  it('parse dates in German, Brazilian and US formats', async () => {
    const formats = LOCALES.flatMap(([locale, , order]) =>
      (['short', 'medium'] as const).map((dateStyle) => {
        return [new Intl.DateTimeFormat(locale, { dateStyle, timeStyle: 'medium', timeZone: 'UTC' }), order] as const
      }),
    )
    const property = fc.property(minutes, fc.constantFrom(...formats), (ms, [format, order]) => {
      expect(readDate(format.format(ms), order)?.ms, format.format(ms)).toBe(ms)
    })
    await fc.assert(property, SEEDED)
  })

  it('include the correct UTC time among the possible interpretations of a local time', async () => {
    const names = fc.constantFrom('Europe/Berlin', 'America/Sao_Paulo', 'America/St_Johns', 'Australia/Lord_Howe')
    const property = fc.property(minutes, names, (ms, timeZone) => {
      const local = Date.parse(`${new Date(ms).toLocaleString('sv-SE', { timeZone }).replace(' ', 'T')}Z`)
      expect(instantsOf(local, zoneNamed(timeZone) ?? (() => 0), false)).toContain(ms)
    })
    await fc.assert(property, SEEDED)
  })
})

const rows = (row: (i: number) => string): string => Array.from({ length: 8 }, (_, i) => row(i)).join('\n')
const SAMPLES = [
  `Datum;von;bis;Bezug (kWh)\n${rows((i) => `25.03.2026;0${i}:00;0${i + 1}:00;0,${9 - i}`)}`,
  `Time,Meter reading,Unit\n${rows((i) => `2026-10-25T0${i}:00Z,10${i}.5,kWh`)}`,
  `SECONDS;PID;VALUE;UNITS\n${rows((i) => `${i};Fuel level input;${i < 4 ? 5 : 11};US gal`)}`,
  `Data,Nível de combustível (%)\n${rows((i) => `1${i}/03/2026,${i < 4 ? 20 : 80}`)}`,
]

describe.each<[string, (text: string) => unknown]>([
  ['a table', (text) => parseTable(text, () => false)],
  ['a log of levels', (text) => readTankLog(text, {}, 50_000_000)],
  ['interval data', (text) => intervalsOf(text, { zone: 'Europe/Berlin' })],
])('the reader of %s', (_, read) => {
  const outcomeOf = (text: string): string => {
    try {
      return read(text) === undefined ? 'nothing' : 'result'
    } catch (error) {
      if (error instanceof EtalonError) return error.code
      throw error
    }
  }

  it('returns a result or throws cli/bad-table for randomly edited files', async () => {
    const piece = fc.oneof(
      fc.constantFrom(...',;\t"\n\r-#:', '1e999', '1.234', '0000', '9999', '24:00', '+99:99', ' - ', '(UTC+99)'),
      fc.string({ unit: 'binary', maxLength: 8 }),
    )
    const edits = fc.array(fc.tuple(fc.nat(300), fc.nat(12), piece), { maxLength: 4 })
    const outcomes = new Set<string>()
    const property = fc.property(fc.constantFrom(...SAMPLES), edits, (base, changes) => {
      const text = changes.reduce((it, [from, cut, put]) => it.slice(0, from) + put + it.slice(from + cut), base)
      outcomes.add(outcomeOf(text))
    })
    await fc.assert(property, SEEDED)
    expect([...outcomes].sort()).toEqual(['cli/bad-table', 'result'])
  })

  it('returns a result or throws an EtalonError for random bytes', async () => {
    const property = fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      expect(outcomeOf(tableText(bytes))).toMatch(/^(?:result|cli\/bad-(?:table|arguments))$/)
    })
    await fc.assert(property, SEEDED)
  })
})
