import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { MUTANTS } from '../../src/sim/planted/mutants.ts'

/** Keeps docs/internals/consensus.md, the code and the tests consistent: they refer to the rules of the protocol by their ids. */

const ID = /\b([FHNDRVLPOT]\d{1,2}[ab]?)\b/g
const DEFINED = /^### ([FHNDRVLPOT]\d{1,2}[ab]?)\. /gm
/** `rule N1`, `rules R1 and R2`, `rules N7, D1`. */
const CITED = /\brules? ((?:[FHNDRVLPOT]\d{1,2}[ab]?(?:, | and | to | or )?)+)/g
const TITLE = /\b(?:describe|it)(?:\.each)?\((?:[^'"`]*\)\()?\s*(['"`])(.*?)\1/gs

const page = readFileSync('docs/internals/consensus.md', 'utf8')
const defined = new Set([...page.matchAll(DEFINED)].map(([, id]) => String(id)))

const read = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.startsWith('sim/') && !file.includes('generated'))
    .map((file) => readFileSync(join(folder, file), 'utf8').replace(/\n\s*(?:\*|\/\/) ?/g, ' '))

const idsIn = (text: string): string[] => [...text.matchAll(ID)].map(([, id]) => String(id))
const citedIn = (sources: readonly string[]): Set<string> =>
  new Set(sources.flatMap((text) => [...text.matchAll(CITED)].flatMap(([, ids]) => idsIn(String(ids)))))
const titledIn = (sources: readonly string[]): Set<string> =>
  new Set(sources.flatMap((text) => [...text.matchAll(TITLE)].flatMap(([, , title]) => idsIn(String(title)))))

const missing = (wanted: Iterable<string>, from: ReadonlySet<string>): string[] =>
  [...wanted].filter((id) => !from.has(id)).sort()

describe('the protocol rules', () => {
  const code = citedIn(read('src'))
  const tests = titledIn(read('test'))

  it('are each cited in the source code', () => {
    expect(defined.size).toBeGreaterThan(35)
    expect(missing(defined, code)).toEqual([])
  })

  it('are all in the index, in their order and with their titles', () => {
    const index = page.split(/^## /m).find((section) => section.startsWith('Index of rules')) ?? ''
    const listed = [...index.matchAll(/\[(\w+)\]\(#(\w+)-[^)]*\) (.*?)(?= [·|])/g)]
    expect(listed.map(([, id, , title]) => `### ${id}. ${title}`)).toEqual(page.match(/^### \w+\d\w?\. .*/gm))
    expect(listed.map(([, , anchor]) => anchor)).toEqual([...defined].map((id) => id.toLowerCase()))
  })

  it('are each named in a test title', () => {
    expect(missing(defined, tests)).toEqual([])
  })

  it('each have a planted bug that violates them', () => {
    expect(missing(defined, new Set(MUTANTS.map(({ rule }) => rule)))).toEqual([])
  })

  it('include every rule id that the code or the tests cite', () => {
    expect(missing(code, defined)).toEqual([])
    expect(missing(tests, defined)).toEqual([])
  })

  it("are reported if they are missing from the code's citations or from the test titles", () => {
    expect(missing(['N1', 'N99'], citedIn(['/** Bounds (rules N1 and N2). */']))).toEqual(['N99'])
    expect(missing(['N1', 'D4'], titledIn(["it('N1: a proposal is bounded', () => {})"]))).toEqual(['D4'])
  })
})
