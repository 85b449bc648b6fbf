import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const FILES = readdirSync('src/replica', { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'))
const isTable = (name) => name.endsWith('timing.ts')
/** Matches a scalar time constant, and the end of the doc comment above it. */
const CONSTANT = /(\*\/\n)?^(?:export )?const (\w+_(?:MS|SECONDS)(?:_\w+)?)\b[^=\n]*= [^{]/gm
const constantsIn = (names) =>
  names.flatMap((name) => [...readFileSync(`src/replica/${name}`, 'utf8').matchAll(CONSTANT)])

it("time constants are declared only in their subsystem's table", () => {
  expect(constantsIn(FILES.filter((name) => !isTable(name))).map(([, , name]) => name)).toEqual([])
})

it('each time constant is documented, and has a name of its own', () => {
  const constants = constantsIn(FILES.filter(isTable))
  const names = constants.map(([, , name]) => name)
  expect(names).toContain('STATUS_MS_MAX')
  expect(constants.filter(([, comment]) => comment === undefined).map(([, , name]) => name)).toEqual([])
  expect(names).toEqual([...new Set(names)])
})
