import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { temporaryFolder } from '../cli/support.ts'

const at = temporaryFolder()
const FROM_SOURCE = ['--import', './scripts/from-source.mjs']
const node = async (...args: readonly string[]) => (await promisify(execFile)(process.execPath, args)).stdout

it('`code build` writes the same file from the sources and from the bundle', async () => {
  const build = ['code', 'build', 'examples/own-contract/contract.ts', '--out']
  await node(...FROM_SOURCE, 'src/cli/main.ts', ...build, at('source.js'))
  await node('dist/bundle/cli/main.js', ...build, at('bundle.js'))
  expect(readFileSync(at('source.js'), 'utf8')).toBe(readFileSync(at('bundle.js'), 'utf8'))
})

it('the sources load no compiled module, not even for the sealed files', async () => {
  const script = `import { registerHooks } from 'node:module'
    registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) })
    await import('./src/index.ts')`
  const loaded = (await node(...FROM_SOURCE, '--eval', script)).split('\n').filter((it) => !it.includes('node_modules'))
  expect(loaded).toContainEqual(expect.stringMatching(/\/src\/sealed\/formats\/decimal\.ts$/))
  expect(loaded.filter((url) => url.includes('/dist/'))).toEqual([])
})
