import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { schemasOf } from '../../../scripts/generate/response-schemas.mjs'
import { temporaryFolder } from '../../cli/support.ts'

const at = temporaryFolder()

function schemas(source: string) {
  writeFileSync(at('types.ts'), source)
  return schemasOf(at('types.ts'))
}

it('the schema generator derives fields, optionality and descriptions from a type', () => {
  const { Answer } = schemas(`
    /** A measurement. */
    type Fractional = number
    interface Base {
      /** Two
       * lines. */
      readonly count: number
    }
    /** An answer. */
    export interface Answer extends Base {
      readonly times?: readonly Fractional[]
      /** A state. */
      readonly state: 'on' | 'off' | undefined
      /** @deprecated Use \`state\`. */
      readonly names: Readonly<Record<string, string>> | null
    }`)
  expect(Answer).toEqual({
    title: 'Answer',
    description: 'An answer.',
    type: 'object',
    properties: {
      count: { description: 'Two lines.', type: 'integer' },
      times: { description: 'A measurement.', type: 'array', items: { type: 'number' } },
      state: { description: 'A state.', type: 'string', 'x-extensible-enum': ['off', 'on'] },
      names: {
        description: 'Use `state`.',
        deprecated: true,
        type: ['object', 'null'],
        additionalProperties: { type: 'string' },
      },
    },
    required: ['names', 'count'],
    additionalProperties: true,
  })
})

it('the schema generator reports every field that has no doc comment, or whose type it cannot convert to JSON Schema', () => {
  const source =
    'export interface Answer {\n bare: string\n /** Big. */\n big: bigint\n /** Either. */\n either: string | number }'
  expect(() => schemas(source)).toThrow(
    /types\.ts:2: bare needs a doc comment\nAnswer\.big: the type bigint has no JSON Schema\nAnswer\.either: /,
  )
})
