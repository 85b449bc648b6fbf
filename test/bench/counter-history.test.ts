import { expect, it } from 'vitest'
import { type Call, counterProblem } from '../../bench/service-reads/history.ts'

const FIRST: Call = [10, 20, 1]
const SECOND: Call = [30, 60, 2]
const parse = (text: string) => text.split(',').map((call) => call.trim().split(' ').map(Number))

it.each([
  ['reads during a write see either count', '0 5 0, 35 40 1, 38 45 2, 39 70 1', undefined],
  ['a stale read', '21 25 0', 'before one that must precede it'],
  ['a read from the future', '21 25 2', 'before one that must precede it'],
  ['a read that goes back', '35 40 2, 45 50 1', 'before one that must precede it'],
  ['an invented count', '70 80 3', 'which no increment did'],
])('the check of a counter judges %s', (_, reads, problem) => {
  expect(counterProblem([FIRST, SECOND], parse(reads))).toEqual(problem && expect.stringContaining(problem))
})

it('the check of a counter refuses a lost increment, and increments out of order', () => {
  expect(counterProblem(parse('10 20 1, 30 40 1'), [])).toContain('do not return 1, 2, 3')
  expect(counterProblem(parse('10 20 2, 30 40 1'), [])).toContain('before one that must precede it')
})
