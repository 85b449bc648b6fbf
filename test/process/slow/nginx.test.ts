import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { type RequestOptions, request } from 'node:https'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import WebSocket from 'ws'
import { type ClientSigner, EtalonClient, type WebSocketLike } from '../../../src/entries/client.ts'
import { RAW_DATA_BYTES_MAX, SALT_BYTES } from '../../../src/metrology/rules/attestation.ts'
import { REQUEST_BYTES_MAX } from '../../../src/node/api/server.ts'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { temporaryFolder } from '../../cli/support.ts'
import { eventually } from '../../support/eventually.ts'
import { signedRead } from '../../support/http.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { newSigner } from '../../support/signed-dcc.ts'

/** nginx as Debian installs it, or any other that the variable names. */
const NGINX = process.env.NGINX_BIN ?? '/usr/sbin/nginx'
const isInstalled = existsSync(NGINX)
if (!isInstalled) process.stderr.write(`no ${NGINX}: tests behind a reverse proxy are skipped\n`)

const PAGE = readFileSync('docs/how-to/run-behind-a-proxy.md', 'utf8')
const ENTRY = { category: 'note', subject: 'proxy', payload: 'hello' }
const REQUESTS_PER_SECOND = 20

const shown = (language: string): string => PAGE.split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? ''

const at = temporaryFolder()
let processes: RealNetwork
let nginx: ChildProcess
let port: number
let tls: { readonly ca: string; readonly checkServerIdentity: () => undefined }

/** Sends a request through nginx. The path is not normalized. */
async function send(path: string, options: RequestOptions = {}, body?: string): Promise<IncomingMessage> {
  const sent = request({ host: '127.0.0.1', port, path, agent: false, ...tls, ...options })
  const [response] = await once(sent.end(body), 'response')
  return response
}

const statusOf = async (...args: Parameters<typeof send>) => (await send(...args)).resume().statusCode
const textOf = async (response: IncomingMessage) => Buffer.concat(await response.toArray()).toString()

function signed(path: string) {
  const { signer } = processes.identity(0) as { readonly signer: ClientSigner }
  return signedRead(processes.genesis, signer, path)
}

function startNginx(): ChildProcess {
  const site = shown('nginx')
    .replace('127.0.0.1:8001', new URL(processes.node(0).url).host)
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replace('listen [::]:443 ssl;', '')
    .replaceAll('/etc/ssl/etalon', at(''))
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((it) => `${it}_temp_path ${at(it)};`)
  const main = `daemon off; master_process off; pid ${at('pid')}; events {}`
  writeFileSync(at('nginx.conf'), `${main} http { access_log off; ${folders.join(' ')}\n${site} }`)
  return spawn(NGINX, ['-p', at(''), '-e', 'stderr', '-c', at('nginx.conf')], { stdio: 'inherit' })
}

describe.skipIf(!isInstalled)('behind nginx with the documented configuration,', () => {
  beforeAll(async () => {
    const { port: _, ...api } = JSON.parse(shown('json')).api
    processes = await RealNetwork.start(1, { api: { ...api, requestsPerSecond: REQUESTS_PER_SECOND }, processes: true })
    const { certificate, privateKey } = await newSigner('replica.example.org')
    tls = { ca: certificate.toString('pem'), checkServerIdentity: () => undefined }
    writeFileSync(at('fullchain.pem'), tls.ca)
    writeFileSync(at('privkey.pem'), privateKey)
    ;[port = 0] = await freePorts(1)
    nginx = startNginx()
    await eventually(async () => nginx.exitCode !== null || (await statusOf('/etalon/v1/ready')) === 200, 'nginx')
    expect(nginx.exitCode).toBeNull()
  })

  afterAll(async () => {
    if (nginx?.kill()) await once(nginx, 'exit')
    await processes?.close()
  })

  it('a server-sent event reaches the client without being buffered', async () => {
    const events = await send('/etalon/v1/events', { headers: await signed('/v1/events') })
    expect(events.statusCode).toBe(200)
    let text = ''
    events.on('data', (part) => {
      text += part
    })
    // A buffer would hold this one event for ever.
    const { transaction } = await processes.client(0).submit('logbook', 'append', ENTRY)
    await eventually(() => text.includes(transaction), 'the event')
    events.destroy()
  })

  it('transactions can be submitted over the WebSocket channel', async () => {
    const client = new EtalonClient({
      genesis: processes.genesis,
      urls: [`https://127.0.0.1:${port}/etalon`],
      timeoutMs: 200_000,
      webSocket: (url, headers) => new WebSocket(url, { headers, ...(tls as object) }) as unknown as WebSocketLike,
    })
    const channel = await client.channel()
    const submitted = await channel.submit(await processes.client(0).encode('logbook', 'append', ENTRY))
    channel.close()
    expect(submitted.kind).toBe('final')
  })

  it("the dashboard's files load without signing in", async () => {
    const base = `https://127.0.0.1:${port}/etalon/`
    const page = await textOf(await send('/etalon/'))
    const files = [...page.matchAll(/(?:src|href)="([^"]+)"/g)].map(([, it = '']) => new URL(it, base).pathname)
    expect(await Promise.all(files.map((path) => statusOf(path)))).toEqual([200, 200, 200])
    const { location = '' } = (await send('/etalon/docs')).resume().headers
    expect(new URL(location, `${base}docs`).href).toBe(`${base}#/api`)
    expect((await send('/etalon')).resume().headers.location).toBe(base)
  })

  it.each(['/v1/entries?prefix=identity%2F&limit=1', `/v1/state/${encodeURIComponent('pki//a/../ü %?')}?minHeight=0`])(
    'a member can read %s with a signed request',
    async (path) => {
      expect(await statusOf(`/etalon${path}`)).toBe(401)
      expect(await statusOf(`/etalon${path}`, { headers: await signed(path) })).toBe(200)
    },
  )

  it('a request of the maximum size reaches the replica', async () => {
    const options = { method: 'POST', headers: { 'content-type': 'application/json' } }
    const body = '{"transactions":["?"]}'.padEnd(REQUEST_BYTES_MAX)
    expect(await textOf(await send('/etalon/v1/transactions/batch', options, body))).toContain('transaction/malformed')
  })

  it('the largest allowed raw data upload reaches the replica', async () => {
    const path = `/v1/attestations/flat/1.0.0?replica=0&inputHash=${'0'.repeat(64)}`
    const headers = { ...(await signed(path)), 'content-type': 'application/octet-stream' }
    const body = ' '.repeat(SALT_BYTES + RAW_DATA_BYTES_MAX)
    expect(await textOf(await send(`/etalon${path}`, { method: 'POST', headers }, body))).toContain('match inputHash')
  })

  it('each client has its own rate limit, whatever address it sends in X-Forwarded-For', async () => {
    const from = (localAddress: string, claimed = '10.0.0.1') =>
      statusOf('/etalon/v1/genesis', { localAddress, headers: { 'x-forwarded-for': claimed } })
    let claims = 0
    const others: unknown[] = []
    await eventually(async () => {
      const busy = Array.from({ length: 2 * REQUESTS_PER_SECOND }, () => from('127.0.0.2', `10.0.1.${claims++ % 256}`))
      const isRefused = (await Promise.all(busy)).includes(429)
      others.push(await from('127.0.0.3'), await statusOf('/etalon/v1/ready', { localAddress: '127.0.0.2' }))
      return isRefused
    }, 'a refusal of the busy client')
    expect(new Set(others)).toEqual(new Set([200]))
  })
})
