import { readFileSync, writeFileSync } from 'node:fs'
import { afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest'
import { endpointsOf, genesisOf } from '../../src/cli/network.ts'
import { submitterOf } from '../../src/cli/submit/submitter.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

const at = temporaryFolder()
const genesis = at('network', 'genesis.json')
const URL = 'http://192.0.2.1:8001'

beforeAll(() => inProcess('init', '--dev', '--replicas', '1', '--out', at('network')))
beforeEach(() => {
  vi.stubEnv('XDG_CONFIG_HOME', at('home'))
  vi.stubEnv('ETALON_URL', '')
  vi.stubEnv('ETALON_GENESIS', '')
})
afterEach(() => vi.unstubAllEnvs())

it('a CLI context sets the default network and key, but options and ETALON_URL take precedence', async () => {
  const key = at('network', 'nmi', 'admin.key.json')
  const add = ['context', 'add', 'trial', '--url', `${URL}/`, '--genesis', genesis, '--key', key]
  expect((await inProcess(...add)).exit).toBe(0)
  expect((await inProcess(...add)).exit).toBe(2)
  expect(() => submitterOf({})).toThrow('no submitter given')

  expect((await inProcess('context', 'use', 'trial')).exit).toBe(0)
  expect(endpointsOf({})).toEqual([{ url: URL }])
  expect(genesisOf({}).replicas).toHaveLength(1)
  expect(submitterOf({}).identity.organization).toBe('nmi')
  expect(() => submitterOf({ organization: 'maker' })).toThrow('no submitter given')
  expect(() => submitterOf({ up: at('network') })).toThrow('no submitter given')
  expect(endpointsOf({ url: ['http://192.0.2.2:1'] })).toEqual([{ url: 'http://192.0.2.2:1' }])
  vi.stubEnv('ETALON_URL', 'http://192.0.2.3:1')
  expect(endpointsOf({})).toEqual([{ url: 'http://192.0.2.3:1' }])
})

it('--up puts an IPv6 API address in brackets', () => {
  const path = at('network', 'nmi', 'config.json')
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), api: { host: '::1', port: 8001 } }))
  expect(endpointsOf({ up: at('network') })).toEqual([{ url: 'http://[::1]:8001', organization: 'nmi' }])
})

it('contexts can be listed and removed', async () => {
  expect((await inProcess('context', 'list')).stdout).toMatch(/^\* {2}trial {2}http:\/\/192\.0\.2\.1:8001 {2}/)
  expect((await inProcess('context', 'use', 'other')).exit).toBe(2)
  expect((await inProcess('context', 'remove', 'trial')).exit).toBe(0)
  expect(lastJson(await inProcess('context', 'list', '--json'))).toEqual({ current: null, contexts: {} })
})

it('context add rejects an invalid name, an invalid URL, a missing genesis file and incomplete credentials', async () => {
  const add = (...options: string[]) => inProcess('context', 'add', ...options)
  expect((await add('Trial', '--url', URL, '--genesis', genesis)).exit).toBe(2)
  expect((await add('trial', '--url', 'nowhere', '--genesis', genesis)).exit).toBe(2)
  expect((await add('trial', '--url', URL, '--genesis', at('nowhere'))).exit).toBe(2)
  expect((await add('trial', '--url', URL, '--genesis', genesis, '--client', 'billing')).exit).toBe(2)
})
