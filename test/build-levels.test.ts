import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { buildLevelFor } from '../scripts/test-needs.mjs'
import { transpileChanged } from '../scripts/transpile.mjs'

it.each([
  ['base/utf8', 'modules'],
  ['replica/readiness', 'modules'],
  ['process/receipt-file', 'bundles'],
  ['apps/measuring/attestation/slow/program', 'bundles'],
  ['docs/public-types', 'declarations'],
])('the test %s needs the build level "%s"', (name, level) => {
  expect(buildLevelFor([`test/${name}.test.ts`])).toBe(level)
})

it('the transpile-only build picks up an edit and its revert, and fails on a syntax error until it is fixed', () => {
  const root = mkdtempSync(join(tmpdir(), 'etalon-transpile-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, 'src'))
  writeFileSync(join(root, 'tsconfig.json'), readFileSync('tsconfig.json'))
  const compileAll = vi.fn(() => mkdirSync(join(root, 'dist')))
  const build = () => transpileChanged(root, ['src'], compileAll)
  const edit = (value: string) => writeFileSync(join(root, 'src/a.ts'), `export const a: number = ${value}`)
  edit('1')
  build()
  for (const value of ['22', '1']) {
    edit(value)
    build()
    expect(readFileSync(join(root, 'dist/src/a.js'), 'utf8')).toContain(`export const a = ${value};`)
  }
  edit('((')
  expect(build).toThrow('a.ts')
  expect(build).toThrow('a.ts')
  edit('333')
  build()
  expect(readFileSync(join(root, 'dist/src/a.js'), 'utf8')).toContain('export const a = 333;')
  // Like the full build, it takes a file without imports and exports for a module.
  writeFileSync(join(root, 'src/a.ts'), 'Date.now()')
  build()
  expect(readFileSync(join(root, 'dist/src/a.js'), 'utf8')).toMatch(/^Date\.now\(\);\nexport \{\};\n/)
  expect(compileAll).toHaveBeenCalledOnce()
})
