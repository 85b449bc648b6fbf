import { spawn, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { temporaryFolder } from '../../../cli/support.ts'
import { InProcessNetwork } from '../../../support/in-process.ts'

/** Schemathesis generates requests from the OpenAPI document, and compares the answers with it. */

const at = temporaryFolder()
const isInstalled = spawnSync('schemathesis', ['--version']).status === 0
if (!isInstalled) console.warn('skipped: schemathesis (Python package) is not installed')

const CHECKS = [
  'not_a_server_error',
  'status_code_conformance',
  'content_type_conformance',
  'response_schema_conformance',
  'negative_data_rejection',
  'unsupported_method',
]

/** A busy replica answers 503, and a read that waits for a future height takes seconds. */
const CONFIG = `
[parameters]
"query.minHeight" = "0"
[checks.not_a_server_error]
expected-statuses = ["2xx", "3xx", "4xx", 503]
`

function run(url: string): Promise<{ readonly exit: number | null; readonly output: string }> {
  writeFileSync(at('schemathesis.toml'), CONFIG)
  const phases = [
    '--phases',
    'coverage,fuzzing',
    '--max-examples',
    '8',
    '--seed',
    '1',
    '--no-shrink',
    '--request-timeout',
    '200',
  ]
  // Events have no end.
  const args = [...phases, '--exclude-path', '/v1/events', '--checks', CHECKS.join(), '--warnings', 'off']
  const config = ['--config-file', at('schemathesis.toml')]
  const child = spawn('schemathesis', [...config, 'run', `${url}/openapi.json`, ...args], { cwd: at('.') })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)))
  return new Promise((resolve) => child.once('close', (exit) => resolve({ exit, output })))
}

it.skipIf(!isInstalled)('the API responds to generated requests as the OpenAPI document specifies', async () => {
  const network = await InProcessNetwork.start(1)
  try {
    const { exit, output } = await run(await network.serve(0))
    expect(exit, output).toBe(0)
    expect(output).toMatch(/\d+ generated/)
  } finally {
    await network.close()
  }
})
