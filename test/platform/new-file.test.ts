import { readdirSync, readFileSync, statSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { writeNewFile, writePublicFile } from '../../src/platform/new-file.ts'
import { temporaryFolder } from '../cli/support.ts'

const at = temporaryFolder()

it('a new file is private, unless its writer says that it is public', () => {
  const mask = process.umask(0o022)
  onTestFinished(() => void process.umask(mask))
  writeNewFile(at('series'), '')
  writePublicFile(at('genesis'), '')
  expect(['series', 'genesis'].map((name) => statSync(at(name)).mode & 0o777)).toEqual([0o600, 0o644])
})

it('no command or application opens a new file without stating its mode', () => {
  const sources = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((it) =>
    /^(apps|cli)\/.*\.ts$/.test(it),
  )
  expect(sources.filter((it) => /open(Sync)?\([^\n]*'[aw]x\+?'\)/.test(readFileSync(`src/${it}`, 'utf8')))).toEqual([])
})
