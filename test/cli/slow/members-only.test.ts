import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { operatorHeaders } from '../../../bench/gateway/processes.ts'
import { tokenHash } from '../../../src/node/config/network-files.ts'
import { soleNode } from '../../support/real-network.ts'
import type { RealNode } from '../../support/real-node.ts'
import { BUILT, inProcess, temporaryFolder } from '../support.ts'

const at = temporaryFolder()
let node: RealNode
let url: string
let transaction: string
let files = 0

const network = () => ['--url', url, '--genesis', node.network.genesisPath]
const key = () => ['--key', node.path('admin.key.json')]

beforeAll(async () => {
  node = await soleNode()
  writeFileSync(at('token'), 'secret', { mode: 0o600 })
  const clients = [{ name: 'reader', tokenHash: tokenHash('secret') }]
  node.configure({ api: { ...node.config().api, reads: 'members' }, clients })
  const started = await node.start()
  url = started.url
  ;({ transaction } = await node.append('hello'))
})
afterEach(() => vi.unstubAllEnvs())
afterAll(() => node.network.close())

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
])('etalon %s authenticates with a key or a token, and suggests both if it has neither', async (line) => {
  const run = (...reader: string[]) => {
    const words = line.split(' ').map((word) => ({ ID: transaction, FILE: at(`${files++}`) })[word] ?? word)
    return inProcess(...words, ...network(), ...reader)
  }
  expect(await run()).toMatchObject({
    exit: 1,
    stderr: expect.stringMatching(/api\/unauthorized.*--token-file or --key/s),
  })
  expect(await run(...key())).toMatchObject({ exit: 0 })
  expect(await run('--token-file', at('token'))).toMatchObject({ exit: 0 })
})

it('etalon diff and etalon keys show authenticate their reads with a key', async () => {
  const diff = await inProcess('diff', url, url, '--genesis', node.network.genesisPath, ...key())
  expect(diff.stdout).toContain('equal up to height')
  const shown = await inProcess('keys', 'show', node.path(node.config().keys), ...network(), ...key())
  expect(shown.stdout).toContain('votes as replica 0')
})

it("the CLI uses the context's key for reads, and opens the key file only if a replica requires authentication", async () => {
  vi.stubEnv('XDG_CONFIG_HOME', at('config'))
  const use = async (genesis: string, address: string, keyFile: string) => {
    const name = `context-${files++}`
    const added = await inProcess('context', 'add', name, '--url', address, '--genesis', genesis, '--key', keyFile)
    expect([added.exit, (await inProcess('context', 'use', name)).exit]).toEqual([0, 0])
    return async () => [(await inProcess('events')).exit, (await inProcess('meter', 'list')).exit]
  }
  expect(await (await use(node.network.genesisPath, url, node.path('admin.key.json')))()).toEqual([0, 0])
  const open = await soleNode()
  try {
    const read = await use(open.network.genesisPath, (await open.start()).url, open.path('admin.key.json'))
    writeFileSync(open.path('admin.key.json'), 'damaged')
    expect(await read()).toEqual([0, 0])
  } finally {
    await open.network.close()
  }
})

it.each([
  ['gateway --data DATA --port 0', '/v1/health', 'etalon_gateway_failing{part="signer"} 1'],
  ['feed postgres://nobody@127.0.0.1:PORT/none --metrics-port 0', '/health', 'etalon_feed_failing{side="signer"} 1'],
])('etalon %s does not retry a failed signer command, and reports the failure', async (line, health, metric) => {
  const attempts = at(`${files++}`)
  const database = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(database, 'listening')
  const { organization, keyType, publicKey } = JSON.parse(readFileSync(node.path('admin.key.json'), 'utf8'))
  writeFileSync(at('device.json'), JSON.stringify({ organization, keyType, publicKey }))
  const words = line.replace('PORT', `${database.address().port}`).split(' ')
  const args = [...words.map((it) => (it === 'DATA' ? at('gateway') : it)), '--key', at('device.json'), '--json']
  const env = { ...process.env, ETALON_SIGNER: `echo tried >> '${attempts}'; exit 1` }
  const service = spawn(process.execPath, [BUILT, ...args, ...network()], { env })
  const closed = once(service, 'close')
  onTestFinished(async () => {
    service.kill('SIGKILL')
    database.close()
    await closed
  })
  let output = ''
  for (const stream of [service.stdout, service.stderr]) stream.on('data', (chunk) => (output += chunk))
  const address = () => /"(?:url|metrics)": ?"(http:[^"]+)"/.exec(output)?.[1]
  await vi.waitUntil(() => output.includes('signs nothing until it is restarted') && address(), 60_000)
  // Both services try their work again every second.
  await sleep(1_500)
  const answer = await fetch(new URL(health, address()))
  expect([answer.status, await answer.text()]).toEqual([503, expect.stringContaining('signer')])
  const headers = words[0] === 'gateway' ? operatorHeaders(at('gateway', 'operator.token')) : {}
  expect(await (await fetch(new URL('/metrics', address()), { headers })).text()).toContain(metric)
  expect(readFileSync(attempts, 'utf8')).toBe('tried\n')
})
