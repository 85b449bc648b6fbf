import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { afterEach, beforeAll, expect, it, vi } from 'vitest'
import { CONFIG_FIELDS } from '../../src/node/config/config.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
const path = at('network', 'nmi', 'config.json')

interface Setting {
  readonly name: string
  readonly value: unknown
  readonly origin: string
}

beforeAll(async () => {
  await inProcess('init', '--dev', '--replicas', '1', '--out', at('network'))
  const config = JSON.parse(readFileSync(path, 'utf8'))
  writeFileSync(path, JSON.stringify({ ...config, logLevel: 'warn' }))
})
afterEach(() => vi.unstubAllEnvs())

it('etalon config show prints every option with its value and origin, but no token hashes', async () => {
  vi.stubEnv('ETALON_PASSPHRASE_FILE', at('passphrase'))
  const shown = await inProcess('config', 'show', '--config', path, '--json')
  expect(shown.exit).toBe(0)
  const { settings } = lastJson(shown) as unknown as { readonly settings: readonly Setting[] }
  const names = new Set(settings.map(({ name }) => name.replace(/\..*/, '')))
  expect([...names].sort()).toEqual([...CONFIG_FIELDS, 'ETALON_PASSPHRASE_FILE'].sort())
  expect(settings).toEqual(
    expect.arrayContaining([
      { name: 'logLevel', value: 'warn', origin: 'file' },
      { name: 'keys', value: at('network', 'nmi', 'keys.json'), origin: 'file' },
      { name: 'security', value: 'both', origin: 'default' },
      { name: 'organization', value: 'nmi', origin: 'default' },
      { name: 'api.trustedProxies', value: [], origin: 'default' },
      { name: 'api.requestsPerSecond', value: 2_000, origin: 'default' },
      { name: 'ETALON_PASSPHRASE_FILE', value: at('passphrase'), origin: 'environment' },
    ]),
  )
  expect(shown.stdout).not.toContain('tokenHash')
})

it('etalon config show adds a column with the origin of each option if --origin is given', async () => {
  const text = async (...more: string[]) => (await inProcess('config', 'show', '--config', path, ...more)).stdout
  expect(await text()).toMatch(/^logLevel +warn$/m)
  expect(await text('--origin')).toMatch(/^logLevel +file +warn$/m)
})

it('etalon config show finds the config of an `etalon up` network, and otherwise suggests a --config path', async () => {
  const before = process.cwd()
  try {
    process.chdir(at())
    const missing = await inProcess('config', 'show')
    expect([missing.exit, missing.stderr]).toEqual([2, expect.stringContaining('--config network/nmi/config.json')])
    cpSync(at('network'), at('.etalon', 'up'), { recursive: true })
    expect((await inProcess('config', 'show')).stdout).toMatch(/^logLevel +warn$/m)
  } finally {
    process.chdir(before)
  }
})
