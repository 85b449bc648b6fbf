import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { WebSocketServer } from 'ws'
import { ADDRESS_MS_MAX } from '../../../src/net/names.ts'

/** Programs that use names, with a `getent` that is silent on some for longer than a test may take. Like Alpine's, it has no options. */

const GETENT = `#!/bin/sh
echo "$2" >> "$0.log"
case "$2" in
  live*|localhost) echo '127.0.0.1       STREAM live'; echo '127.0.0.1       DGRAM' ;;
  silent*) exec sleep 900 ;;
  *) exit 2 ;;
esac
`
const SILENT = [1, 2, 3, 4, 5].map((i) => `silent${i}.invalid`)

const folder = mkdtempSync(join(tmpdir(), 'etalon-names-'))
const server = createServer((request, response) => response.end(JSON.stringify({ host: request.headers.host })))
const built = (path: string): string => new URL(`../../../dist/src/${path}.js`, import.meta.url).href
const at = (name: string): string => `http://${name}:${(server.address() as AddressInfo).port}`

beforeAll(async () => {
  writeFileSync(join(folder, 'getent'), GETENT, { mode: 0o755 })
  new WebSocketServer({ server })
  await once(server.listen(0, '127.0.0.1'), 'listening')
})

afterAll(() => {
  server.close()
  rmSync(folder, { recursive: true })
})

/** Returns the output of a program, after it has ended by itself, and the names that it has looked up. */
async function run(code: string): Promise<{ readonly printed: string; readonly asked: readonly string[] }> {
  const log = join(folder, 'getent.log')
  writeFileSync(log, '')
  const env = { PATH: `${folder}:${process.env.PATH}` }
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', code], { env })
  return { printed: stdout.trim(), asked: readFileSync(log, 'utf8').split('\n').slice(0, -1) }
}

function clientOf(names: readonly string[]): string {
  const genesis = readFileSync(new URL('../../fixtures/f2da1a4/network/genesis.json', import.meta.url), 'utf8')
  return `
    import { EtalonClient, parseGenesis } from '${built('entries/client')}'
    const genesis = parseGenesis(${JSON.stringify(genesis)})
    const client = new EtalonClient({ genesis, urls: ${JSON.stringify(names.map(at))}, timeoutMs: 900_000 })`
}

it('a client skips hosts whose DNS lookups hang, looks up each at most once, and lets the process exit meanwhile', async () => {
  const { printed, asked } = await run(`${clientOf([...SILENT, 'live.invalid'])}
    const answers = await Promise.all(Array.from({ length: 10 }, () => client.status()))
    const channel = await client.channel()
    channel.close()
    console.log(answers[9].host)`)
  expect(`http://${printed}`).toBe(at('live.invalid'))
  const silent = asked.filter((name) => SILENT.includes(name))
  expect(silent).toEqual([...new Set(silent)])
})

it("a client's error message lists the host names that do not resolve", async () => {
  const { printed } = await run(`${clientOf(['gone.invalid', 'lost.invalid'])}
    await client.status().catch(({ message }) => console.log(message))`)
  for (const name of ['gone.invalid', 'lost.invalid'])
    expect(printed).toContain(`${at(name)} (its name does not resolve)`)
})

it('a client uses the custom fetch dispatcher that the application has installed', async () => {
  const { printed, asked } = await run(`${clientOf(['gone.invalid', 'lost.invalid'])}
    new Response()
    const key = Symbol.for('undici.globalDispatcher.2')
    const lookup = (_name, _options, callback) => callback(null, [{ address: '127.0.0.1', family: 4 }])
    globalThis[key] = new globalThis[key].constructor({ connect: { lookup } })
    console.log((await client.status()).host)`)
  expect([`http://${printed}`, asked]).toEqual([at('gone.invalid'), []])
})

it('in the CLI, hanging name lookups do not block a plain socket from connecting to another host', async () => {
  const { printed } = await run(`
    import { once } from 'node:events'
    import { connect, getDefaultAutoSelectFamilyAttemptTimeout } from 'node:net'
    import { isolateLookups } from '${built('cli/lookups')}'
    isolateLookups()
    const port = ${new URL(at('any')).port}
    for (const name of ${JSON.stringify(SILENT)}) connect(port, name)
    await once(connect(port, 'live.invalid'), 'connect')
    console.log(getDefaultAutoSelectFamilyAttemptTimeout())
    process.exit()`)
  expect(printed).toBe(`${ADDRESS_MS_MAX}`)
})

it('a replica finishes checking whether another process uses its key, even if its own host names do not resolve', async () => {
  const { printed } = await run(`
    import { findKeyOwner } from '${built('p2p/key-owner')}'
    import { generateTransportKey } from '${built('p2p/keys')}'
    const options = { privateKey: await generateTransportKey(), security: 'tls', logger: { debug() {} } }
    const found = await findKeyOwner({ ...options, addresses: ['/dns/silent.invalid/tcp/1', '/dns/gone.invalid/tcp/1'] })
    console.log(found ?? 'nobody')`)
  expect(printed).toBe('nobody')
})

it.each([
  ['with', process.env.PATH],
  ['without', '/nowhere'],
])('the system resolver is used on a machine %s getent', async (_, path) => {
  // The C library answers this form of an address without a server.
  const { printed } = await run(`
    import { inForeground, names } from '${built('net/names')}'
    process.env.PATH = ${JSON.stringify(path)}
    console.log(String(await inForeground(names.current('127.1'))))`)
  expect(printed).toBe('127.0.0.1')
})

/** Returns what a program finds for a name, after some code has run in it. */
async function lookUp(name: string, before = '') {
  return run(`
    import { inForeground, names } from '${built('net/names')}'
    ${before}
    console.log(String(await inForeground(names.current('${name}'))))`)
}

function folderWithGetent(script: string): string {
  const other = mkdtempSync(join(folder, 'other-'))
  writeFileSync(join(other, 'getent'), `#!/bin/sh\n: > "$0.ran"\n${script}\n`, { mode: 0o755 })
  return other
}

it.each([
  ['finds no name at all', 'exit 2'],
  ['does not know the database', 'exit 1'],
  ['prints another format', 'echo 127.0.0.9 name'],
  ['crashes', 'kill -KILL $$'],
])('Node resolves a name itself if getent %s', async (_, script) => {
  const { printed } = await lookUp('127.1', `process.env.PATH = '${folderWithGetent(script)}'`)
  expect(printed).toBe('127.0.0.1')
})

it("a name that getent reports as unknown is not looked up again in Node's thread pool", async () => {
  expect(await lookUp('127.1')).toEqual({ printed: '', asked: ['127.1', 'localhost'] })
})

it('the host name `--help` is not passed to getent, which would read it as an option', async () => {
  expect(await lookUp('--help')).toEqual({ printed: '', asked: [] })
})

it.each([
  `process.env.PATH = '.:/nowhere'`,
  `process.env.PATH = '/nowhere:'`,
  `process.env.PATH = ''`,
  `process.env.PATH = process.cwd(); Object.defineProperty(process, 'platform', { value: 'win32' })`,
])('getent is never run from the current folder after %s', async (code) => {
  const current = folderWithGetent('echo 127.0.0.9 STREAM')
  const { printed } = await lookUp('127.1', `process.chdir('${current}'); ${code}`)
  expect([printed, existsSync(join(current, 'getent.ran'))]).toEqual(['127.0.0.1', false])
})
