import { existsSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { MUTANTS } from '../../src/sim/planted/mutants.js'
import { countOf, runPlanted } from '../../src/sim/planted/run.js'
import { SIMULATED } from '../../src/sim/planted/simulated.js'
import { TESTED } from '../../src/sim/planted/tested.js'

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

  it('are as many as the guide to testing says', () => {
    const guide = readFileSync('docs/internals/testing.md', 'utf8')
    expect(guide).toContain(`| \`src/sim/planted/simulated.ts\` | ${SIMULATED.length} |`)
    expect(guide).toContain(`| \`src/sim/planted/tested.ts\` | ${TESTED.length} |`)
  })

  it('name tests that exist', () => {
    expect(MUTANTS.filter(({ test }) => test !== undefined && !existsSync(`test/${test}`))).toEqual([])
  })

  it('make their test fail, which passes again without the bug', async () => {
    const result = await runPlanted(['votes-across-regencies'], () => undefined)
    expect(result).toMatchObject({ planted: 1, found: 1, control: true, mutants: [{ kind: 'test' }] })
  })

  it.each(MUTANTS)('$name matches exactly one place in the compiled program', ({ file, find, replace }) => {
    // `npm test` compiles this file before it runs the tests.
    const built = readFileSync(new URL(`../../dist/src/${file}`, import.meta.url), 'utf8')
    expect(countOf(built, find)).toBe(1)
    expect(replace).not.toBe(find)
  })
})
