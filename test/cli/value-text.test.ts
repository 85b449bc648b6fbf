import { expect, it } from 'vitest'
import { fieldsText, valueRows, valueText } from '../../src/cli/text/value-text.ts'

it('a formatted value shows each field on its own line, with nested fields below their parent', () => {
  const value = { counter: 4, range: { min: 1, max: 2 }, keys: [1, 2], changes: [{ kind: 'admit' }], sinceMs: 1.7e12 }
  expect(valueText(value).split('\n')).toEqual([
    'counter   4',
    'range',
    '  min     1',
    '  max     2',
    'keys      1, 2',
    'changes',
    '  1',
    '    kind  admit',
    'sinceMs   2023-11-14T22:13:20.000Z',
  ])
})

it('a formatted value omits empty fields', () => {
  expect(valueText({ seals: [], quality: {}, approval: null, note: '', counter: 0, valid: false })).toBe(
    'counter  0\nvalid    false',
  )
})

it('valueRows returns one label-value row per field, with the label only in the first row', () => {
  expect(valueRows('result', { a: 1, b: 2 })).toEqual([
    ['result', 'a  1'],
    ['', 'b  2'],
  ])
  expect(valueRows('result', 'done')).toEqual([['result', 'done']])
})

it('fieldsText shows all fields on one line', () => {
  expect(fieldsText({ counter: 4, place: 'Hall 2', key: 'a' })).toBe('counter=4 place="Hall 2" key=a')
})
