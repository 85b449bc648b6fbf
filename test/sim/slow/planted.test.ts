import { existsSync, readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { parseSync } from 'rolldown/utils'
import { describe, expect, it } from 'vitest'
import { variantsOf } from '../../../src/sim/planted/anchor.ts'
import { MUTANTS } from '../../../src/sim/planted/mutants.ts'
import { placeOf, readProgram, runPlanted } from '../../../src/sim/planted/run.ts'
import { SIMULATED } from '../../../src/sim/planted/simulated.ts'
import { TESTED } from '../../../src/sim/planted/tested.ts'

describe('planted bugs', () => {
  it('have a unique name, a rule and a description', () => {
    expect(MUTANTS.length).toBeGreaterThan(0)
    expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length)
    for (const { name, rule, about } of MUTANTS) {
      expect(rule).not.toBe('')
      expect(name).toMatch(/^[a-z-]+$/)
      expect(about).toMatch(/^[A-Z].+\.$/)
    }
  })

  it('match the count in the testing guide', () => {
    const guide = readFileSync('docs/internals/testing.md', 'utf8')
    expect(guide).toContain(`| \`src/sim/planted/simulated.ts\` | ${SIMULATED.length} |`)
    expect(guide).toContain(`| \`src/sim/planted/tested.ts\` | ${TESTED.length} |`)
  })

  it('refer only to test files that exist', () => {
    expect(MUTANTS.filter(({ test }) => test !== undefined && !existsSync(`test/${test}`))).toEqual([])
  })

  it('are detectable: the test for votes-across-regencies fails with that bug, and passes without it', async () => {
    const result = await runPlanted(['votes-across-regencies'], () => undefined)
    expect(result).toMatchObject({ planted: 1, found: 1, control: true, mutants: [{ kind: 'test' }] })
  })

  const program = readProgram('.')

  it.each(MUTANTS)('each match exactly one location in the sources, and produce valid code: $name', (mutant) => {
    const { code, planted } = placeOf(program, mutant)
    expect(planted).not.toBe(stripTypeScriptTypes(code))
    // Semantic errors include the use of a private field that the class no longer has.
    expect(parseSync('planted.js', planted, { showSemanticErrors: true }).errors).toEqual([])
  })
})

describe("a planted bug's patch", () => {
  const edit = { in: 'Votes.count', find: '$ALL.length >= $QUORUM', replace: '$ALL.length >= $QUORUM - 1' }
  const bug = { name: 'few', rule: 'N6', about: 'Too few.', ...edit }

  it('still matches after changes to names, formatting, comments and neighbouring code', () => {
    expect(variantsOf('class Votes { count(q) { return this.all.length >= q } }', edit)).toEqual([
      'class Votes { count(q) { return this.all.length >= q - 1 } }',
    ])
    const refactored = `
      const other = (list) => list.length >= 1
      export class Votes {
        isEmpty() { return !(this.#cast.length >= 1) }
        /** A quorum, in μs. */
        count({ quorum }) {
          return this.#cast.length
            >= quorum.votes
        }
      }`
    const [planted, ...more] = variantsOf(refactored, edit)
    expect(planted).toBe(refactored.trim().replace(/length\s+>= quorum.votes/, 'length >= quorum.votes - 1'))
    expect(more).toEqual([])
  })

  it.each([
    ['function f(a) { return a }', 'function f(a) { return 0; { return a } }', 'return 0'],
    ['export const f = (a) => a', 'export const f = (a) => { return 0; return a }', 'return 0'],
    ['const e = 1, f = 5', 'const e = 1, f = 0', '0'],
  ])(
    "without a `find` pattern replaces a constant's value or prepends code to a function: %s",
    (code, planted, replace) => {
      expect(variantsOf(code, { in: 'f', replace })).toEqual([planted])
    },
  )

  it('fails to apply if it matches no location, or more than one', () => {
    const code = 'class Votes { count(q) { return this.all.length >= q } }'
    const programOf = (...codes: string[]) => new Map(codes.map((one, i) => [`${i}.js`, one]))
    expect(placeOf(programOf('', code), bug).path).toBe('1.js')
    expect(() => placeOf(programOf(code.replace('count', 'tally')), bug)).toThrow('matches 0 places in Votes.count')
    expect(() => placeOf(programOf(code, code), bug)).toThrow('matches 2 places')
  })
})
