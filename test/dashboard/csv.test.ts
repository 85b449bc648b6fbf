import { describe, expect, it } from 'vitest'
import { csvText } from '../../dashboard/src/csv.js'

describe('a CSV download', () => {
  it('quotes its cells as RFC 4180 says', () => {
    expect(
      csvText([
        ['a,b', 'say "no"'],
        ['', 'two\nlines'],
      ]),
    ).toBe('"a,b","say ""no"""\r\n"","two\nlines"')
  })

  it.each(['=1+1', '+A1', '-1+1', '@SUM(A1)', ' =1+1', '＝1+1', '-2+3%'])('marks %j as text', (cell) => {
    expect(csvText([[cell]])).toBe(`"'${cell}"`)
  })

  it.each([';', '\t', '\r', '\n'])('marks a formula after %j, where a spreadsheet may start a cell', (separator) => {
    expect(csvText([[`a${separator}=1+1`]])).toBe(`"a${separator}'=1+1"`)
  })

  it.each(['-5', '-0.25', '-1.234,5', '-1e-7', '+0.12 %', 'meter-7', 'a=b', '2026-03-01'])('keeps %j', (cell) => {
    expect(csvText([[cell]])).toBe(`"${cell}"`)
  })
})
