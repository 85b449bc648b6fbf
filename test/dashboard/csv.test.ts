import { describe, expect, it } from 'vitest'
import { CSV_LENGTH_MAX, CSV_ROWS_MAX, collectRows, csvRows } from '../../dashboard/src/csv.ts'
import { completed } from '../../dashboard/src/fuel/region.ts'
import { emptyFinding } from '../../src/contracts/fuel/analysis/analyse.ts'
import { csvLine, unmarked } from '../../src/metrology/formats/spreadsheet.ts'

const csvText = (rows) =>
  rows
    .map((it) => csvLine(it))
    .join('')
    .trimEnd()

describe('a CSV download', () => {
  it('has no soft hyphens in its header, and keeps those in its cells', () => {
    expect(csvRows([[{ 'Baumuster\u00adprüfung': 'a\u00adb' }]])).toEqual([['Baumusterprüfung'], ['a\u00adb']])
  })

  it('quotes its cells according to RFC 4180', () => {
    expect(
      csvText([
        ['a,b', 'say "no"'],
        ['', 'two\nlines'],
      ]),
    ).toBe('"a,b","say ""no"""\r\n"","two\nlines"')
  })

  it.each(['=1+1', '+A1', '-1+1', '@SUM(A1)', ' =1+1', '＝1+1', '-2+3%'])(
    'escapes %j so that spreadsheets treat it as text',
    (cell) => {
      expect(csvText([[cell]])).toBe(`"'${cell}"`)
    },
  )

  it.each([';', '\t', '\r', '\n'])('escapes a formula after %j, which may start a new cell', (separator) => {
    expect(csvText([[`a${separator}=1+1`]])).toBe(`"a${separator}'=1+1"`)
  })

  it.each(['meter-7', 'a=b', '87654321', 'May', 'meter-1', '2026-03-01T00:00:00.000Z'])(
    'does not escape the harmless text %j',
    (cell) => {
      expect(csvText([[cell]])).toBe(`"${cell}"`)
    },
  )

  it.each(['00700123', '0042', '+4930123', '1E5', '3/4', '1.10', '12345678901234567890', 'MAR-12', '1.Dez', "'SEP1"])(
    'marks the id %j as text, and reads it back',
    (id) => {
      expect(csvText([[id]])).toBe(`"'${id}"`)
      expect(unmarked(`'${id}`)).toBe(id)
    },
  )

  it('keeps numbers as numbers, with all their digits, but no formula that claims to be one', () => {
    const cells = [-5, -1e-7, { decimal: '-0.250' }, { decimal: '=1+1' }]
    expect(csvText([cells])).toBe(`"-5","-1e-7","-0.250","'=1+1"`)
  })
})

describe('the rows of a download', () => {
  async function* numbers(count: number, text = '') {
    for (let i = 0; i < count; i += 1) yield [{ i, text }]
  }
  const collected = async (source: Parameters<typeof collectRows>[0], onRow = (_: number) => true) => {
    const { rows, shortfall } = await collectRows(source, onRow)
    return [rows.length, shortfall]
  }

  it('keep related columns adjacent even if only some rows have them', () => {
    const rows = [
      [{}, { id: 'a' }],
      [{ value: -1.5, unit: 'K' }, { id: 'b' }],
    ]
    expect(csvRows(rows).map(String)).toEqual(['value,unit,id', ',,a', '-1.5,K,b'])
  })

  it('are all included up to the row and size limits, and are marked as truncated beyond them', async () => {
    expect(await collected(numbers(CSV_ROWS_MAX))).toEqual([CSV_ROWS_MAX, undefined])
    expect(await collected(numbers(CSV_ROWS_MAX + 1))).toEqual([CSV_ROWS_MAX, 'limit'])
    expect(await collected(numbers(20, 'x'.repeat(CSV_LENGTH_MAX / 10)))).toEqual([9, 'limit'])
  })

  it('stop loading after a cancellation', async () => {
    expect(await collected(numbers(Number.POSITIVE_INFINITY), (count) => count < 3)).toEqual([3, undefined])
  })

  it('include the dispensers beyond the first 100 that the ranking query returns', () => {
    const findings = Array.from({ length: 103 }, (_, i) => ({
      ...emptyFinding(`pump-${i}`, 0),
      conformingPpm: i,
    }))
    const first = findings.slice(0, 100).map((finding, i) => ({ ...finding, rank: i + 1 }))
    const last = completed(first, findings.toReversed()).slice(99)
    expect(last.map(({ rank, dispenser }) => `${rank} ${dispenser}`)).toEqual(
      [99, 100, 101, 102].map((i) => `${i + 1} pump-${i}`),
    )
  })
})
