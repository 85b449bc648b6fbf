// Records the histories of contract versions on a released build. See docs/internals/contract-behaviour.md.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { build as bundle } from 'rolldown'
import { RELEASES, releasedBuild } from './releases.mjs'

const [release = '', ...names] = process.argv.slice(2)
if (!RELEASES.includes(release) || names.length === 0) {
  process.stderr.write('usage: node scripts/release/record-history.mjs RELEASE CONTRACT@VERSION...\n')
  process.stderr.write(`RELEASE is one of the commits in scripts/release/releases.mjs: ${RELEASES.join(', ')}\n`)
  process.exit(2)
}

process.chdir(fileURLToPath(new URL('../..', import.meta.url)))
const folder = 'test/fixtures/histories'
const work = mkdtempSync(join(tmpdir(), 'etalon-history-'))

/**
 * Runs the tests of contracts once, and returns the folder with their inputs.
 * @returns {string}
 */
function captured() {
  const inputs = join(work, 'inputs')
  if (mkdirSync(inputs, { recursive: true }) === undefined) return inputs
  const env = { ...process.env, ETALON_CAPTURE: inputs }
  execFileSync(process.execPath, ['scripts/run.mjs', 'test', 'test/contracts/'], { env, stdio: [0, 2, 2] })
  return inputs
}

try {
  const input = ['test/history/build.ts', 'test/history/record.ts']
  const output = { dir: work, entryFileNames: '[name].mjs', chunkFileNames: 'shared-[hash].mjs' }
  await bundle({ input, output, platform: 'node', logLevel: 'silent' })
  const { loadBuild } = await import(pathToFileURL(join(work, 'build.mjs')).href)
  const { record } = await import(pathToFileURL(join(work, 'record.mjs')).href)
  const build = await loadBuild(releasedBuild(release))
  for (const name of names) {
    await record({ build, release, name, folder, captured })
    const file = readFileSync(join(folder, `${name}.jsonl.br`))
    process.stdout.write(`'${name}': '${createHash('sha256').update(file).digest('hex')}',\n`)
  }
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n`)
  process.exitCode = 1
} finally {
  rmSync(work, { recursive: true })
}
