import { beforeAll, expect, it } from 'vitest'
import { checkParameters } from '../../../src/apps/measuring/parameters.ts'
import { formatCodeFile } from '../../../src/contracts/code/code-file.ts'
import { built } from '../../support/built-code.ts'

const algorithmWith = (inputs: string): Promise<string> =>
  built(`import { object } from 'etalon/contracts'
export default {
  name: 'net',
  ${inputs}
  parameters: object({
    tare: Count,
    word: Type.Optional(Type.String({ maxLength: 100, pattern: '^(a+)+$' })),
    code: Type.Optional(Type.String({ maxLength: 9, pattern: '^(${'abc|'.repeat(80)}z)$' })),
  }),
  compute: ({ gram }, { tare }) => ({ values: [{ name: 'net', value: String(gram - tare), unit: 'g' }], checks: [], amounts: [] }),
}`)

let files: readonly string[]

beforeAll(async () => {
  files = [await algorithmWith('inputs: object({ gram: Count }),'), await algorithmWith('')]
})

it('checkParameters accepts valid parameters, whether or not the algorithm declares a schema for its inputs', () => {
  for (const file of files) expect(() => checkParameters(file, { tare: 200 })).not.toThrow()
})

it.each([
  ['a missing field', {}, /^in the parameters, .*tare/],
  ['an unknown field', { tare: 1, tara: 1 }, /^in the parameters, .*tara/],
  ['a value out of range', { tare: -1 }, /^in the parameters, .*tare/],
  ['a value whose validation error is too long for a receipt', { tare: 1, code: 'x' }, /^in the parameters, .{256}/],
  ['a fraction', { tare: 0.5 }, /^the parameters contain a number that is not an integer/],
  ['a value whose validation runs out of fuel', { tare: 1, word: `${'a'.repeat(90)}b` }, /ran out of fuel/],
])('checkParameters rejects %s', (_, parameters, message) => {
  for (const file of files) {
    expect(() => checkParameters(file, parameters)).toThrow(
      expect.objectContaining({ code: 'measuring/bad-parameters', message: expect.stringMatching(message) }),
    )
  }
})

it('checkParameters rejects parameters that are too long for a proposal, and a code file that fails to load', () => {
  const file = formatCodeFile({ engine: 1, kind: 'algorithm', name: 'net', summary: '' }, 'throw new Error("broken")')
  const withCode = (code: string): unknown => expect.objectContaining({ code })
  expect(() => checkParameters(file, { word: 'a'.repeat(9_000) })).toThrow(withCode('runtime/invalid-arguments'))
  expect(() => checkParameters(file, {})).toThrow(withCode('code/invalid'))
})
