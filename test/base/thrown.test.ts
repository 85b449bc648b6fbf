import { readFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { EtalonError } from '../../src/base/errors.ts'
import { errorCode, errorMessage } from '../../src/base/thrown.ts'

it("returns an error's message without its name, even if the message is empty", () => {
  expect(errorMessage(new TypeError('too long'))).toBe('too long')
  expect(errorMessage(new Error(''), 'unknown')).toBe('')
})

it('converts other values to strings', () => {
  expect(['stop', 7, null, undefined].map((it) => errorMessage(it))).toEqual(['stop', '7', 'null', 'undefined'])
})

it('uses a fallback without converting the value, which may be impossible', () => {
  expect(errorMessage(Object.create(null), 'unknown')).toBe('unknown')
})

it("returns the codes of the system's errors and of etalon's", async () => {
  expect(await readFile(new URL('missing', import.meta.url)).catch(errorCode)).toBe('ENOENT')
  expect(errorCode(new EtalonError('replica/busy', 'too many calls'))).toBe('replica/busy')
})

it.each([
  ['an error without a code', new Error('failed')],
  ['an error whose cause has the code', new Error('failed', { cause: { code: 'EIO' } })],
  ['an error with a numeric code', new DOMException('stopped', 'AbortError')],
  ['a string', 'ENOENT'],
  ['null', null],
  ['undefined', undefined],
])('finds no code in %s', (_, thrown) => {
  expect(errorCode(thrown)).toBeUndefined()
})
