import { execFile } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { temporaryFolder } from '../../cli/support.ts'

const run = promisify(execFile)
const at = temporaryFolder()

it('the key-value example prints what its README shows', async () => {
  writeFileSync(at('package.json'), '{ "type": "module" }')
  mkdirSync(at('node_modules'))
  symlinkSync(resolve('.'), at('node_modules', 'etalon'))
  // `npm run check` checks its types.
  await run('node_modules/.bin/tsc', ['-p', 'examples/key-value', '--noCheck', '--outDir', at('dist')])
  const { stdout } = await run(process.execPath, [at('dist', 'main.js')])
  expect(readFileSync('examples/key-value/README.md', 'utf8')).toContain(`$ node dist/main.js\n${stdout}\`\`\``)
})
