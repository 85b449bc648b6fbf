import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ERRORS } from '../../src/base/error-catalogue.ts'
import { RUNTIME_REFUSALS } from '../../src/contracts/engine/describe.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'

interface Generator {
  limitsPage(): string
  limitsOf(file: string, text: string): readonly object[]
}

const { limitsOf, limitsPage }: Generator = await import(
  new URL('../../scripts/generate/reference-limits.mjs', import.meta.url).href
)

const page = readFileSync('docs/reference/limits.md', 'utf8')

/** A constant with MAX or MIN in its name, and the line above it. */
const BOUND = /(?<=^(.*)\n)(?:export )?const ([A-Z0-9_]+_(?:MAX|MIN)(?:_[A-Z]+)*)\b/gm
const EXEMPT = /^(sim|sealed|codec\/generated)\//

const uncommented = (source: string): string[] =>
  [...source.matchAll(BOUND)].flatMap(([, above = '', name = '']) => (above.endsWith('*/') ? [] : name))

describe('a limit constant in the source', () => {
  it('has a doc comment, unless it is in the simulator or in sealed or generated code', () => {
    const files = readdirSync('src', { recursive: true, encoding: 'utf8' })
    const missing = files
      .filter((file) => file.endsWith('.ts') && !EXEMPT.test(file))
      .flatMap((file) => uncommented(readFileSync(join('src', file), 'utf8')).map((name) => `${file}: ${name}`))
    expect(missing).toEqual([])
  })

  it('is reported as undocumented even if the preceding constant has a comment', () => {
    expect(uncommented('/** Rows. */\nconst ROWS_MIN = 1\nexport const ROWS_MAX = 7\n')).toEqual(['ROWS_MAX'])
  })
})

describe('docs/reference/limits.md', () => {
  it('matches the output of `npm run codegen`', () => {
    expect(page).toBe(limitsPage())
  })

  it("lists the dashboard's limits", () => {
    expect(page).toMatch(/^## Dashboard$[^#]*stations per region that the dashboard's search reads \| 20,000 /m)
  })

  it('mentions only error codes that exist', () => {
    const catalogues = [ERRORS, RUNTIME_REFUSALS, ...BUILT_IN_CONTRACTS.map(({ refusals }) => refusals)]
    const codes = [...page.matchAll(/`([a-z]+\/[a-z-]+)`/g)].map(([, code]) => String(code))
    expect(codes.length).toBeGreaterThan(50)
    expect(codes.filter((code) => !catalogues.some((catalogue) => code in catalogue))).toEqual([])
  })

  it("takes each limit's value from its constant, and its description from the doc comment", () => {
    const source =
      'const KIB = 1_024\n/**\n * Size of a page.\n * @limit bytes. Beyond the limit: It is cut.\n */\nconst PAGE = 3 * KIB'
    expect(limitsOf('a.ts', source)).toEqual([
      { file: 'a.ts', meaning: 'Size of a page.', limit: '3 KiB', beyond: 'It is cut.' },
    ])
  })

  it('includes only the first paragraph of a doc comment', () => {
    const source =
      '/**\n * Rows.\n *\n * They fit\n * in a frame.\n * @limit rows. Beyond the limit: It is cut.\n */\nconst ROWS = 3'
    expect(limitsOf('a.ts', source)).toEqual([
      { file: 'a.ts', meaning: 'Rows.', limit: '3 rows', beyond: 'It is cut.' },
    ])
  })

  it('fails to generate if a @limit tag is malformed or misplaced', () => {
    expect(() => limitsOf('a.ts', '/** Size. @limit It is cut. */\nconst PAGE = 3')).toThrow('malformed')
    expect(() =>
      limitsOf('a.ts', '/** Size. @limit bytes. Beyond the limit: It is cut. */\nfunction page() {}'),
    ).toThrow('misplaced')
  })
})
