import { describe, expect, it } from 'vitest'
import { matches, refreshed } from '../support/page-output.ts'

const HASH = '0a'.repeat(32)
const ROW = '4  lab  running  19  18  1  2  7  3  0 1 2 3  5 (4 needed)  0  http://127.0.0.1:8005  0.7.0'

describe("a page's example output", () => {
  it.each<[readonly string[], string, boolean]>([
    [['a'], 'a\n', true],
    [['a'], 'b\n', false],
    [['a'], 'a\nb\n', false],
    [[], '', true],
    [[], 'a\n', false],
    [['a … c'], 'a b c\n', false],
    [['a', '…', 'c'], 'a\nb\nb\nc\n', true],
    [['a', '…', 'c'], 'a\nc\n', true],
    [['a', '…'], 'b\n', false],
    [['a'], '  imported block 7\na\n', true],
    [['a'], 'warning: slow\na\n', false],
  ])('%j is compared with the actual output %j (matches: %s)', (expected, output, ok) => {
    expect(matches(expected, output)).toBe(ok)
  })

  it.each([
    [`transaction ${HASH}`, '0a', 'f1'],
    ['open until 2027-01-08T23:11:31.701Z; vote', '2027-01', '2031-12'],
    ['920 refuels by 40 vehicles, 2026-07 to 2026-12', '2026-12', '2027-01'],
    ['lab was expelled at height 99', '99', '104'],
    ['  time used  35 ms, including compilation', '35', '1135'],
    ['  signed by  nmi, notified, utility', 'nmi', 'maker, nmi'],
    ['Replica 0 of nmi is the leader (regency 0).', '0 of nmi', '2 of maker'],
    ['ledger space used: nmi 6.5 kB, lab 900 bytes', 'nmi 6.5 kB', 'maker 1.0 MB'],
    [ROW, '19  18', '120     121'],
    [ROW, '7  3', '8  0'],
  ])('%s still matches if %s becomes %s', (line, from, to) => {
    expect(line).toContain(from)
    expect(matches([line], line.replace(from, to))).toBe(true)
  })

  it.each([
    [`transaction ${HASH}`, 'transaction', 'receipt'],
    [`transaction ${HASH}`, HASH, 'undefined'],
    ['the meter signed 18.432 kWh', '432', '433'],
    ['proposal 0 is open: 1 for, 0 against; 3 needed', '1 for', '2 for'],
    ['lead  -10.6 % +/- 1.1 %', '10.6', '10.7'],
    ['lead  -10.6 % +/- 1.1 %', 'lead', 'suspect'],
    ['29411750 uL from the medians', '750', '751'],
    ['  calibrated  2026-03-04 to 2026-03-05', '03-05', '04-05'],
    ['  created     2026-07-01T12:00:00.000Z', 'T12', 'T13'],
    ['from 2026-10-24T23:00:00Z', 'T23', 'T22'],
    ['run fuel 1.2.0 from height 100000', '100000', '100001'],
    ['the ledger is at height 100', '100', '99'],
    ['proposal limits: 2048 transactions, 2097152 bytes', '152', '153'],
    ['  signed by  nmi, notified, utility', 'nmi, ', ''],
    ['  outcome    done', '    ', '  '],
    [ROW, 'running', 'follows'],
    [ROW, '19  18', '0  0'],
    [ROW, '1  2  7', '1  3  7'],
    [ROW, '5 (', '4 ('],
    [ROW, '8005', '8004'],
  ])('%s no longer matches if %s becomes %s', (line, from, to) => {
    expect(matches([line], line.replace(from, to))).toBe(false)
  })

  it('may differ from the actual output only within the capture groups of a custom pattern', () => {
    const varying = [/(\d+) kWh in \d+ days/]
    expect(matches(['60 kWh in 7 days'], '61 kWh in 7 days', varying)).toBe(true)
    expect(matches(['60 kWh in 7 days'], '60 kWh in 6 days', varying)).toBe(false)
  })
})

it.each<[readonly string[], string, readonly string[]]>([
  [['old'], 'a\nb\n', ['a', 'b']],
  [['a', 'gone', 'b'], 'a\nb\n', ['a', 'b']],
  [['old', '…'], 'new\nb\nc\n', ['new', '…']],
  [['…', 'the sum is 4', '…'], 'a\nthe total is 5\nb\n', ['…', 'the total is 5', '…']],
  [['a', 'b', '…', 'z'], 'a\nnew\nb\nc\nz\n', ['a', 'new', 'b', '…', 'z']],
  [['a'], 'waiting: nmi is not voting\na\n', ['a']],
])('updating the documented output %j from the actual output %j gives %j', (expected, output, lines) => {
  expect(refreshed(expected, output)).toEqual(lines)
})
