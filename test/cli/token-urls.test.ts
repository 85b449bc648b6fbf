import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { Feed } from '../../src/apps/export/feed/feed.ts'
import { startGateway } from '../../src/apps/gateway/gateway.ts'
import { BlockReader } from '../../src/apps/operations/block-reader.ts'
import { genesisOf, urlsOf } from '../../src/cli/network.ts'
import { submittingClient } from '../../src/cli/submit/submit-call.ts'
import { optionalReader, submitterOf } from '../../src/cli/submit/submitter.ts'
import { networkOf } from '../../src/node/config/network-id.ts'
import type { Logger } from '../../src/protocol/ports.ts'
import { inProcess, temporaryFolder } from './support.ts'

/** Four stand-ins for replicas that serve only members. All claim to belong to `maker`, but only the third does. */

const at = temporaryFolder()
const up = at('up')
const genesis = at('up', 'genesis.json')
const tokenFile = at('up', 'maker', 'client.token')
const CLIENT = { organization: 'maker', client: 'client', tokenFile }
const ID = 'a'.repeat(64)

const servers: Server[] = []
const urls: string[] = []
let own: string
let first: string
let ownState: 'serving' | 'down' | 'refusing'
let finalized: number
const receivers = new Set<string>()
const served: string[] = []

function standIn(index: number): Server {
  return createServer(({ url = '', headers, socket }, response) => {
    const answer = (status: number, body: object): void => void response.writeHead(status).end(JSON.stringify(body))
    const isOwn = urls[index] === own
    const hasToken = headers.authorization !== undefined
    if (hasToken) receivers.add(urls[index] ?? '')
    if (isOwn && ownState === 'down') socket.destroy()
    else if (url === '/v1/status') answer(200, { organization: 'maker', finalized, oldest: 1, timeMs: Date.now() })
    else if (url.startsWith('/v1/views')) answer(200, { view: 0, links: [] })
    else if (isOwn && hasToken && ownState === 'serving') {
      served.push(url.replace(/\?.*/, ''))
      answer(200, { height: 0, value: url.includes('directory') ? { instruments: [], next: null } : [], entries: [] })
    } else answer(401, { code: 'api/unauthorized', detail: 'members only' })
  })
}

beforeAll(async () => {
  await inProcess('init', '--dev', '--replicas', '4', '--out', up)
  for (const [index, { organization }] of genesisOf({ up }).replicas.entries()) {
    const server = standIn(index).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const path = at('up', organization, 'config.json')
    writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), api: { host: '127.0.0.1', port } }))
    servers.push(server)
    urls.push(`http://127.0.0.1:${port}`)
  }
  ;[first = '', , own = ''] = urls
})
afterAll(() => {
  for (const server of servers) server.close().closeAllConnections()
})

let homes = 0
beforeEach(() => {
  receivers.clear()
  ownState = 'serving'
  finalized = 1
  vi.stubEnv('XDG_CONFIG_HOME', at(`home-${homes++}`))
  vi.stubEnv('XDG_STATE_HOME', at(`state-${homes}`))
  vi.stubEnv('ETALON_URL', '')
  vi.stubEnv('ETALON_GENESIS', '')
})
afterEach(() => vi.unstubAllEnvs())

const ownFirst = (): string[] => [own, ...urls.filter((url) => url !== own)]

describe.each([
  'tx submit logbook append {} --organization maker --client client',
  `tx show ${ID}`,
  'query pki instruments',
  'query pki instruments --confirm',
  'state a/b',
  'events',
  'export --out FILE',
  'fuel ranking',
  'meter list',
])('etalon %s', (line) => {
  const run = (...network: string[]) =>
    inProcess(...line.replace('FILE', at(`export-${homes}`)).split(' '), '--token-file', tokenFile, ...network)

  it.each<[string, () => string[]]>([
    ['an up folder', () => ['--up', up]],
    ['--token-url', () => ['--genesis', genesis, '--url', urls.join(), '--token-url', own]],
  ])('sends the token only to the replica of %s, even while that is down', async (_, network) => {
    ownState = 'refusing'
    await run(...network())
    expect([...receivers]).toEqual([own])
    ownState = 'down'
    const { exit, stderr } = await run(...network())
    expect([...receivers]).toEqual([own])
    expect(exit).not.toBe(0)
    expect(stderr).toMatch(/the token is (not sent|sent to no other replica)/)
  })

  it('refuses to choose among several addresses, and needs no option for one', async () => {
    const { exit, stderr } = await run('--genesis', genesis, '--url', ownFirst().join())
    expect([exit, ...receivers]).toEqual([2])
    expect(stderr).toMatch(/--token-url is required.*\n.*Name your organization's replica.*replace it/)
    if (line.includes('--confirm')) return
    await run('--genesis', genesis, '--url', `${own},${own}/`)
    expect([...receivers]).toEqual([own])
  })
})

describe('the addresses of a token', () => {
  const ofSubmitter = (options: object) => submitterOf({ ...CLIENT, ...options }).tokenUrls

  it('follow the config that lists it in an up folder, whatever --organization and --url say', () => {
    expect(ofSubmitter({ up, organization: 'nmi' })).toEqual([own])
    expect(ofSubmitter({ up, url: urls })).toEqual([own])
    expect(() => ofSubmitter({ up, tokenUrl: [first] })).toThrow('is the replica of nmi')
  })

  it('are none for a token that an up folder does not list, unless --organization names a replica', () => {
    const unknown = { up, tokenFile: at('unknown.token') }
    writeFileSync(unknown.tokenFile, 'unknown', { mode: 0o600 })
    expect(optionalReader(unknown).tokenUrls).toEqual([])
    expect(ofSubmitter(unknown)).toEqual([own])
    expect(() => ofSubmitter({ ...unknown, organization: 'nobody' })).toThrow('nobody has no replica')
  })

  it('may be several, which reads use even if --url omits them', () => {
    const options = { url: [first], tokenUrl: [`${own}/`, 'http://127.0.0.1:1'] }
    expect(ofSubmitter(options)).toEqual([own, 'http://127.0.0.1:1'])
    expect(urlsOf(options)).toEqual([first, own, 'http://127.0.0.1:1'])
  })

  it('are stored in a context', async () => {
    const who = ['--organization', 'maker', '--client', 'client', '--token-file', tokenFile]
    await inProcess('context', 'add', 'a', '--url', urls.join(), '--genesis', genesis, '--token-url', own, ...who)
    await inProcess('context', 'use', 'a')
    for (const it of [submitterOf({}), optionalReader({}), optionalReader({ tokenFile })])
      expect(it.tokenUrls).toEqual([own])
  })

  it("are a context's only address, even with ETALON_URL, and must be named if it has several", () => {
    const folder = `${process.env.XDG_CONFIG_HOME}/etalon`
    const contexts = { a: { url: [own], genesis, ...CLIENT }, b: { url: ownFirst(), genesis, ...CLIENT } }
    const use = (current: string) =>
      writeFileSync(`${folder}/contexts.json`, JSON.stringify({ format: 'etalon-contexts-1', current, contexts }))
    mkdirSync(folder, { recursive: true })
    use('a')
    vi.stubEnv('ETALON_URL', first)
    expect([submitterOf({}).tokenUrls, optionalReader({}).tokenUrls]).toEqual([[own], [own]])
    use('b')
    for (const read of [submitterOf, optionalReader])
      expect(() => read({})).toThrow(expect.objectContaining({ remedy: expect.stringContaining('add it again') }))
    expect(optionalReader({ tokenUrl: [own] }).tokenUrls).toEqual([own])
  })
})

describe('a service with a token', () => {
  const options = () => ({ ...CLIENT, genesis, url: urls, tokenUrl: [own] })

  function recordingLogger(): { readonly logger: Logger; readonly problems: string[] } {
    const problems: string[] = []
    const note = ({ problem }: { readonly problem?: string }): void => void problems.push(problem ?? '')
    const logger = { debug: note, info: note, warn: note, error: note, child: () => logger } as Logger
    return { logger, problems }
  }

  it('the feed waits for its replica and says why, but ends if that replica refuses the token', async () => {
    ownState = 'down'
    const { logger, problems } = recordingLogger()
    const network = genesisOf({ genesis })
    const chain = new BlockReader(network, urls, optionalReader(options()))
    const database = first.replace('http://', 'postgres://nobody@')
    const target = { url: `${database}/none`, schema: 'public', network: networkOf(network), from: undefined }
    const ended = new Feed(chain, target, logger).run(false).catch((error: unknown) => error)
    await vi.waitUntil(
      () => problems.some((it) => it.startsWith(`${own} does not answer: other side closed; only members`)),
      30_000,
    )
    ownState = 'refusing'
    expect(await ended).toMatchObject({ code: 'api/unauthorized', message: expect.stringMatching(/^members only/) })
    expect([...receivers]).toEqual([own])
  })

  it('the gateway takes the instruments from the replica that issued the token', async () => {
    finalized = 0
    const { logger, problems } = recordingLogger()
    const { client } = submittingClient(options())
    const http = { host: '127.0.0.1', port: 0, tokens: {} }
    const anchoring = { mode: 'batch', batchSize: 10, waitMs: 0, backlogMax: 10, closeEveryMs: 0 } as const
    const settings = { ...anchoring, data: at('gateway'), workers: 0, http }
    const gateway = await startGateway(settings, { client, organization: 'maker', urls }, logger)
    onTestFinished(() => gateway.stop())
    await vi.waitUntil(() => served.includes('/v1/query/pki/directory'), 30_000)
    expect(problems.filter((it) => /members|unauthorized|no-quorum/.test(it))).toEqual([])
    expect([...receivers]).toEqual([own])
  })
})
