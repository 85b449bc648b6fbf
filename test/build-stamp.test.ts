import { mkdirSync, mkdtempSync, renameSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { buildIfChanged } from '../scripts/build/build-stamp.mjs'

let folder: string
const at = (path: string): string => join(folder, path)

/** Returns whether the step ran. */
function builds(step = () => writeFileSync(at('output'), 'built')): boolean {
  let ran = false
  buildIfChanged({ stamp: at('stamp'), inputs: [at('src'), at('config')], outputs: [at('output')] }, () => {
    ran = true
    step()
  })
  return ran
}

function writeBackdated(text: string): void {
  writeFileSync(at('src/deep/a.ts'), text)
  utimesSync(at('src/deep/a.ts'), 1_000, 1_000)
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etalon-stamp-'))
  mkdirSync(at('src/deep'), { recursive: true })
  writeBackdated('a')
  expect(builds()).toBe(true)
})

afterEach(() => rmSync(folder, { recursive: true }))

it.each([
  ['an edited source', () => writeFileSync(at('src/deep/a.ts'), 'b')],
  ['a new source', () => writeFileSync(at('src/b.ts'), '')],
  ['a deleted source', () => rmSync(at('src/deep/a.ts'))],
  ['a renamed folder', () => renameSync(at('src/deep'), at('src/other'))],
  ['a new config', () => writeFileSync(at('config'), '')],
  ['a deleted output', () => rmSync(at('output'))],
  ['an output from another build', () => writeFileSync(at('output'), 'built elsewhere')],
])('the build runs again exactly once after %s', (_, change) => {
  expect(builds()).toBe(false)
  change()
  expect([builds(), builds()]).toEqual([true, false])
})

it("the build runs again after an edit that preserves the file's size and modification time", () => {
  const changedMs = () => statSync(at('src/deep/a.ts')).ctimeMs
  const before = changedMs()
  // File times advance in ticks.
  while (changedMs() === before) writeBackdated('b')
  expect(builds()).toBe(true)
})

it('the build runs again if a source file was added during the previous build', () => {
  rmSync(at('output'))
  builds(() => writeFileSync(at('src/b.ts'), ''))
  expect(builds()).toBe(true)
})

it('the build runs again after a failure, even if the cause of the failure was reverted', () => {
  writeFileSync(at('src/broken.ts'), '')
  expect(() => builds(() => expect.fail('type error'))).toThrow('type error')
  rmSync(at('src/broken.ts'))
  expect(builds()).toBe(true)
})

it("a dangling symlink, such as an editor's lock file, does not trigger a rebuild", () => {
  symlinkSync('nowhere', at('src/.#a.ts'))
  expect(builds()).toBe(false)
})
