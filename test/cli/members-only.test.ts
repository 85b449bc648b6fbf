import { writeFileSync } from 'node:fs'
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest'
import { tokenHash } from '../../src/node/config/network-files.js'
import { RealNode } from '../support/real-node.js'
import { inProcess, temporaryFolder } from './support.js'

const at = temporaryFolder()
let node: RealNode
let url: string
let transaction: string
let files = 0

const network = () => ['--url', url, '--genesis', node.genesisPath]
const key = () => ['--key', node.path('admin.key.json')]

beforeAll(async () => {
  node = await RealNode.create()
  writeFileSync(at('token'), 'secret', { mode: 0o600 })
  const clients = [{ name: 'reader', tokenHash: tokenHash('secret') }]
  node.configure({ api: { ...node.config().api, reads: 'members' }, clients })
  const started = await node.start()
  url = started.url
  ;({ transaction } = await node.append(started, 'hello'))
})
afterEach(() => vi.unstubAllEnvs())
afterAll(() => node.close())

it.each([
  'events',
  'export --out FILE',
  'query pki instruments',
  'fuel ranking',
  'state identity/organizations/nmi',
  'tx show ID',
  'tx wait ID',
  'org list',
  'org proposals',
  'meter list',
  'log list --subject s',
])('etalon %s reads with a key or a token, and names both otherwise', async (line) => {
  const run = (...reader: string[]) => {
    const words = line.split(' ').map((word) => ({ ID: transaction, FILE: at(`${files++}`) })[word] ?? word)
    return inProcess(...words, ...network(), ...reader)
  }
  expect(await run()).toMatchObject({ exit: 1, stderr: expect.stringMatching(/api\/unauthorized.*--key/s) })
  expect(await run(...key())).toMatchObject({ exit: 0 })
  expect(await run('--token-file', at('token'))).toMatchObject({ exit: 0 })
})

it('diff and keys show read with a key', async () => {
  const diff = await inProcess('diff', url, url, '--genesis', node.genesisPath, ...key())
  expect(diff.stdout).toContain('equal up to height')
  const shown = await inProcess('keys', 'show', node.path(node.config().keys), ...network(), ...key())
  expect(shown.stdout).toContain('votes as replica 0')
})

it('the key of the context reads, and is opened only if a replica demands it', async () => {
  vi.stubEnv('XDG_CONFIG_HOME', at('config'))
  const use = async (genesis: string, address: string, keyFile: string) => {
    const name = `context-${files++}`
    const added = await inProcess('context', 'add', name, '--url', address, '--genesis', genesis, '--key', keyFile)
    expect([added.exit, (await inProcess('context', 'use', name)).exit]).toEqual([0, 0])
    return async () => [(await inProcess('events')).exit, (await inProcess('meter', 'list')).exit]
  }
  expect(await (await use(node.genesisPath, url, node.path('admin.key.json')))()).toEqual([0, 0])
  const open = await RealNode.create()
  try {
    const read = await use(open.genesisPath, (await open.start()).url, open.path('admin.key.json'))
    writeFileSync(open.path('admin.key.json'), 'damaged')
    expect(await read()).toEqual([0, 0])
  } finally {
    await open.close()
  }
})
