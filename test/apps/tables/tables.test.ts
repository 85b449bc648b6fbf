import { truncateSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { dateOrdersOf, readDate } from '../../../src/apps/tables/dates.ts'
import { decimalMarkOf, possibleNumbers } from '../../../src/apps/tables/numbers.ts'
import { LINE_LENGTH_MAX, readTableText, TABLE_BYTES_MAX, TABLE_LINES_MAX } from '../../../src/apps/tables/records.ts'
import { parseTable } from '../../../src/apps/tables/table.ts'
import { readBillPeriod } from '../../../src/cli/options/bill-period.ts'
import { readTime } from '../../../src/cli/options/times.ts'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()
const tableOf = (text: string) => parseTable(text, (title) => title === 'serial')

describe('the table reader', () => {
  it.each([
    ['commas and quotes', 'serial,kWh\n"A1","1,5"\nB2, "2,5"\n', [2, 3]],
    ['semicolons and CRLF', 'serial;kWh;\r\nA1;1,5;\r\nB2;2,5;\r\n', [2, 3]],
    ['tabs and empty rows', '\nserial\tkWh\nA1\t1,5\n\t\n\nB2\t2,5', [3, 6]],
    ['a declared separator', 'sep=|\nserial|kWh\nA1|1,5\nB2|2,5', [3, 4]],
    ['titles and a sum', 'Meters, north\nOwner;Utility\nYear;2026\nserial;kWh\nA1;1,5\nB2;2,5\nTotal;4', [5, 6]],
    ['a repeated header', 'serial;kWh\nA1;1,5\nserial;kWh\n# pause\nB2;2,5', [2, 5]],
  ])('reads a table with %s', (_, text, lines) => {
    const { header, rows } = tableOf(text)
    expect(header).toEqual(['serial', 'kWh'])
    expect(rows.map(({ cells }) => cells.slice(0, 2).join(' '))).toEqual(['A1 1,5', 'B2 2,5'])
    expect(rows.map(({ line }) => line)).toEqual(lines)
  })

  it('preserves the positions of empty cells, and keeps line numbers correct after a multi-line cell', () => {
    expect(tableOf('serial\tnote\tkWh\n\t\t1\nB\t"x\ny"\t2\nC\t\t3').rows).toEqual([
      { line: 2, cells: ['', '', '1'] },
      { line: 3, cells: ['B', 'x\ny', '2'] },
      { line: 5, cells: ['C', '', '3'] },
    ])
  })

  it('reads UTF-8, UTF-16 and Windows-1252', async () => {
    const text = 'Zähler;kWh\n1;2\n'
    const forms = [text, `\uFEFF${text}`].flatMap((it) => [
      Buffer.from(it),
      Buffer.from(it, 'utf16le'),
      Buffer.from(it, 'utf16le').swap16(),
    ])
    for (const bytes of [...forms, Buffer.from(text, 'latin1')]) {
      writeFileSync(at('encoded.csv'), bytes)
      expect(await readTableText(at('encoded.csv'))).toBe(text)
    }
  })

  it.each([
    ['line 3: the row is longer than the header', 'serial,kWh\nA,1\nB,2,5\nC,3'],
    ['line 2: all rows are shorter than the header', 'serial,energy, kWh\nA,1\nB,2'],
    ['line 3: a quote is not closed', 'serial,kWh\nA,1\n"B,2\nC,3'],
    ['no rows below its header', 'serial,kWh\n'],
    ['the file is empty', ' \n'],
    ['the file is not text', 'PK\u0003\u0004\0\0'],
    ['line 2: it has more than', `serial\n${'1'.repeat(LINE_LENGTH_MAX + 1)}`],
    ['the file has more than 500000 lines', '1\n'.repeat(TABLE_LINES_MAX + 1)],
  ])('fails with "%s"', (message, text) => {
    expect(() => tableOf(text)).toThrow(message)
  })

  it('rejects a file that is too large', async () => {
    writeFileSync(at('large.csv'), '')
    truncateSync(at('large.csv'), TABLE_BYTES_MAX + 1)
    await expect(readTableText(at('large.csv'))).rejects.toThrow(`more than the limit of ${TABLE_BYTES_MAX} bytes`)
  })

  it('returns both interpretations of the ambiguous number 1.234, and infers the decimal mark from other cells if they agree', () => {
    const cells = ['1.234', '1,234.5', '1.234,5', '0,125', '1 234', '0x10', '1,2,3', '']
    expect(cells.map(possibleNumbers)).toEqual([[1.234, 1234], [1234.5], [1234.5], [0.125], [1234], [], [], []])
    expect([['1.234'], ['1.234', '2,5'], ['1.5', '2,5']].map(decimalMarkOf)).toEqual([undefined, ',', undefined])
  })

  it.each([
    ['2026-03-04T10:00:00+01:00', '2026-03-04T10:00:00+01:00'],
    ['4.3.26 10:00', '2026-03-04T10:00:00'],
    ['04/03/2026 12:30:05 AM', '2026-03-04T00:30:05'],
    ['04-Okt.-2026 10:00:10,5', '2026-10-04T10:00:10.500'],
    ['4 de março de 2026', '2026-03-04'],
    ['March 4, 2026 1:00 PM', '2026-03-04T13:00:00'],
    ['Wed Mar 04 10:00:10 GMT-03:00 2026', '2026-03-04T10:00:10-03:00'],
    ['30.02.2026', undefined],
  ])('reads the date %s as %s', (cell, iso) => {
    expect(readDate(cell, 'dmy')?.iso).toBe(iso)
  })

  it('infers the order of day and month only from unambiguous dates', () => {
    const columns = [['04/03/2026'], ['04/03/2026', '13/03/2026'], ['03/13/2026'], ['13/03/2026', '03/13/2026']]
    expect(columns.map(dateOrdersOf)).toEqual([['dmy', 'mdy'], ['dmy'], ['mdy'], []])
  })
})

it('a compact date in an option is not mistaken for milliseconds', () => {
  expect(readTime('--until', '2051222399000')).toBe(2_051_222_399_000)
  expect(() => readTime('--until', '20341231235959')).toThrow('invalid --until')
  expect(() => readBillPeriod({ to: '20341231235959' })).toThrow('invalid --to')
})
