import { chmodSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { RealNetwork } from '../support/real-network.ts'
import { inProcess, lastJson, spawned, temporaryFolder } from './support.ts'

const at = temporaryFolder()
const up = at('up')
const PROPOSAL = JSON.stringify({ instrument: 'm-1', type: 'meter', pem: 'x', possession: 'x' })
const ENTRY = JSON.stringify({ category: 'note', subject: 'first', payload: 'hello' })

let cluster: RealNetwork
let url: string
let key: string
let genesis: string

beforeAll(async () => {
  cluster = await RealNetwork.start(1, { folder: up })
  const [replica] = cluster.nodes
  url = replica?.url ?? ''
  key = cluster.adminKeyFile('nmi')
  genesis = at('up', 'genesis.json')
})
afterAll(() => cluster?.stop())

beforeEach(() => {
  vi.stubEnv('ETALON_URL', '')
  vi.stubEnv('ETALON_GENESIS', '')
})

const submit = (...args: readonly string[]) => inProcess('tx', 'submit', ...args)

describe('before the first transaction', () => {
  it('the CLI shows the initial state, verified against the genesis file', async () => {
    const early = await inProcess('state', 'identity/organizations/nmi', '--up', up, '--json')
    expect(early.exit).toBe(0)
    expect(lastJson(early)).toMatchObject({ present: true, height: 0, value: { id: 'nmi' } })
    expect(early.stderr).toContain('at height 0, proven by the genesis')
  })
})

describe('etalon tx submit', () => {
  it('waits for finality, shows the receipt and saves it', async () => {
    const out = at('receipt.json')
    const done = await submit(
      'logbook',
      'append',
      ENTRY,
      '--url',
      url,
      '--genesis',
      genesis,
      '--key',
      key,
      '--out',
      out,
    )
    expect(done.exit).toBe(0)
    expect(done.stdout).toMatch(/^transaction [0-9a-f]{64}\n {2}outcome +done\n/)
    expect(done.stdout).toContain('signed by  replica 0 of nmi, National Metrology Institute')
    expect(JSON.parse(readFileSync(out, 'utf8'))).toMatchObject({ format: 'etalon-receipt-1', status: 'done' })
  })

  it('reads arguments from a file, and the network from the environment', async () => {
    writeFileSync(at('args.json'), ENTRY)
    vi.stubEnv('ETALON_URL', `http://127.0.0.1:1, ${url}/`)
    vi.stubEnv('ETALON_GENESIS', genesis)
    const done = await submit('logbook', 'append', `@${at('args.json')}`, '--key', key, '--json')
    expect(done.exit).toBe(0)
    expect(lastJson(done)).toMatchObject({ status: 'done', signers: [{ replica: 0, organization: 'nmi' }] })
  })

  it('reads arguments from standard input, for a client that the replica vouches for', async () => {
    const who = ['--organization', 'nmi', '--client', 'client', '--token-file', at('up', 'nmi', 'client.token')]
    const args = ['tx', 'submit', 'logbook', 'append', '-', '--up', up, ...who, '--json']
    const done = await spawned(args, { input: ENTRY })
    expect(done.exit).toBe(0)
    expect(done.stdout.trim().split('\n')).toHaveLength(1)
    expect(lastJson(done)).toMatchObject({
      status: 'done',
      events: [{ data: { organization: 'nmi', member: 'client' } }],
    })
  })

  it('exits with status 1 and a proven receipt if the contract refuses the transaction', async () => {
    const args = JSON.stringify({ category: 'note', subject: 'empty' })
    const refused = await submit(
      'logbook',
      'append',
      args,
      '--up',
      up,
      '--key',
      key,
      '--json',
      '--out',
      at('refused.json'),
    )
    expect(refused.exit).toBe(1)
    expect(lastJson(refused)).toMatchObject({ status: 'refused', code: 'logbook/empty' })
    expect(refused.stderr).toContain('error logbook/empty: ')
    const proven = await inProcess('verify', at('refused.json'), '--up', up)
    expect(proven.exit).toBe(0)
    expect(proven.stdout).toContain('refused with logbook/empty')
  })

  it.each([
    ['an unknown method', ['logbook', 'apend', ENTRY], 1, 'runtime/unknown-method'],
    ['arguments that do not match the method', ['logbook', 'append', '{}'], 1, 'runtime/invalid-arguments'],
    ['a missing role', ['pki', 'propose', PROPOSAL], 1, 'identity/not-authorized'],
    ['arguments that are not JSON', ['logbook', 'append', '{category: "note"}'], 2, 'cli/bad-arguments'],
    ['arguments that are a JSON array', ['logbook', 'append', '[]'], 2, 'cli/bad-arguments'],
    ['a missing arguments file', ['logbook', 'append', '@nowhere.json'], 2, 'cli/unreadable'],
  ])('refuses %s', async (_, call, exit, code) => {
    const refused = await submit(...call, '--up', up, '--key', key, '--json')
    expect(refused.exit).toBe(exit)
    expect(lastJson(refused)).toMatchObject({ error: { code } })
  })

  it('rejects keys that are not enrolled, are readable by others, or belong to a replica', async () => {
    await inProcess('keys', 'member', '--organization', 'nmi', '--name', 'eve', '--out', at('eve.json'))
    const unknown = await submit('logbook', 'append', ENTRY, '--up', up, '--key', at('eve.json'))
    expect([unknown.exit, unknown.stderr]).toEqual([1, expect.stringContaining('error identity/unknown-key')])
    copyFileSync(key, at('open.json'))
    chmodSync(at('open.json'), 0o644)
    const open = await submit('logbook', 'append', ENTRY, '--up', up, '--key', at('open.json'))
    expect([open.exit, open.stderr]).toEqual([1, expect.stringContaining('error keys/too-open')])
    const replica = await submit('logbook', 'append', ENTRY, '--up', up, '--key', at('up', 'nmi', 'keys.json'))
    expect([replica.exit, replica.stderr]).toEqual([1, expect.stringContaining("is a replica's key file")])
  })

  it('rejects a wrong token, --client without a token, and --client combined with --key', async () => {
    await inProcess('keys', 'token', '--out', at('wrong.token'))
    const client = ['--organization', 'nmi', '--client', 'client']
    const wrong = await submit('logbook', 'append', ENTRY, '--up', up, ...client, '--token-file', at('wrong.token'))
    expect([wrong.exit, wrong.stderr]).toEqual([1, expect.stringContaining('error api/unauthorized')])
    expect((await submit('logbook', 'append', ENTRY, '--up', up, ...client)).exit).toBe(2)
    expect((await submit('logbook', 'append', ENTRY, '--up', up, ...client, '--key', key)).exit).toBe(2)
  })

  it('submits nothing if the --out file for the receipt already exists', async () => {
    const record = (...out: readonly string[]) => submit('logbook', 'record', ENTRY, '--up', up, '--key', key, ...out)
    expect((await record()).exit).toBe(0)
    const refused = await record('--out', at('receipt.json'))
    expect([refused.exit, refused.stderr]).toEqual([2, expect.stringContaining('error cli/exists')])
    const listed = await inProcess('query', 'logbook', 'subjects', '--up', up)
    expect(JSON.parse(listed.stdout)).toMatchObject([{ name: 'first', counter: 1 }])
  })

  it("rejects another network's genesis, and reports when no replica responds", async () => {
    await inProcess('init', '--dev', '--replicas', '1', '--out', at('other'))
    const args = ['logbook', 'append', ENTRY, '--key', key]
    const other = await submit(...args, '--url', url, '--genesis', at('other', 'genesis.json'))
    expect([other.exit, other.stderr]).toEqual([1, expect.stringContaining('error transaction/wrong-network')])
    const nobody = await submit(...args, '--url', 'http://127.0.0.1:1', '--genesis', genesis)
    expect([nobody.exit, nobody.stderr]).toEqual([1, expect.stringContaining('error client/unreachable')])
    const noGenesis = await submit(...args, '--url', url, '--genesis', at('nowhere.json'))
    expect([noGenesis.exit, noGenesis.stderr]).toEqual([2, expect.stringContaining('error cli/unreadable')])
    const noUrl = await submit(...args, '--url', 'localhost', '--genesis', genesis)
    expect([noUrl.exit, noUrl.stderr]).toEqual([2, expect.stringContaining('is not a replica URL')])
  })
})

describe('etalon query', () => {
  it('prints the result and the replica that returned it', async () => {
    const answer = await inProcess(
      'query',
      'identity',
      'organization',
      '{"id":"nmi"}',
      '--url',
      'http://127.0.0.1:1',
      '--url',
      url,
    )
    expect(answer.exit).toBe(0)
    expect(JSON.parse(answer.stdout)).toMatchObject({ id: 'nmi' })
    expect(answer.stderr).toContain(`answer from ${url} without proof`)
  })

  it.each([
    ['an unknown query', ['identity', 'organisations'], 'runtime/unknown-query'],
    ['an unknown contract', ['../status', 'x'], 'runtime/unknown-contract'],
    [
      'arguments that the contract refuses',
      ['identity', 'organization', '{"id":"nobody"}'],
      'identity/unknown-organization',
    ],
  ])('refuses %s', async (_, call, code) => {
    const refused = await inProcess('query', ...call, '--up', up, '--json')
    expect(refused.exit).toBe(1)
    expect(lastJson(refused)).toMatchObject({ error: { code } })
  })
})

describe('etalon state', () => {
  it('proves the presence or absence of a state key', async () => {
    const present = await inProcess('state', 'identity/organizations/nmi', '--up', up, '--json')
    expect(present.exit).toBe(0)
    expect(lastJson(present)).toMatchObject({ present: true, value: { id: 'nmi' } })
    const absent = await inProcess('state', 'identity/organizations/nobody', '--up', up)
    expect([absent.exit, absent.stdout]).toEqual([0, 'absent\n'])
    expect(absent.stderr).toContain('proven by the signatures of a quorum')
  })

  it('accepts --quorum or --min-height, but not both', async () => {
    const quorum = await inProcess('state', 'identity/organizations/nmi', '--up', up, '--quorum', '--json')
    expect(quorum.exit).toBe(0)
    const { height, replicas } = lastJson(quorum) as { height: number; replicas: number[] }
    expect(replicas).toEqual([0])
    const key = 'identity/organizations/nmi'
    const least = await inProcess('state', key, '--up', up, '--min-height', String(height), '--json')
    expect((lastJson(least) as { height: number }).height).toBeGreaterThanOrEqual(height)
    expect((await inProcess('state', key, '--up', up, '--min-height', '-3')).exit).toBe(2)
    expect((await inProcess('state', key, '--up', up, '--min-height', '1', '--quorum')).exit).toBe(2)
  })

  it('rejects a replica of another network', async () => {
    const other = await inProcess(
      'state',
      'identity/organizations/nmi',
      '--url',
      url,
      '--genesis',
      at('other', 'genesis.json'),
    )
    expect([other.exit, other.stderr]).toEqual([1, expect.stringContaining('error client/unproven')])
  })
})

describe('etalon status', () => {
  it('succeeds if all replicas are running', async () => {
    const fine = await inProcess('status', '--up', up)
    expect(fine.exit).toBe(0)
    expect(fine.stdout).toMatch(/^replica {2}organization {2}health {3}final/)
    expect(fine.stdout).toMatch(/^0 {8}nmi {11}running/m)
  })

  it('fails if a server does not answer or is not a replica', async () => {
    const server = await htmlServer()
    const { port } = server.address() as AddressInfo
    const urls = [url, 'http://127.0.0.1:1', `http://127.0.0.1:${port}`].flatMap((each) => ['--url', each])
    const away = await inProcess('status', ...urls, '--json')
    server.close()
    expect(away.exit).toBe(1)
    expect(lastJson(away)).toMatchObject({
      healthy: false,
      replicas: [{ health: 'running' }, { error: 'client/unreachable' }, { error: 'client/unexpected-answer' }],
    })
  })
})

function htmlServer(): Promise<Server> {
  const server = createServer((_, response) => response.end('<html>hello</html>'))
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(server)))
}

describe('etalon bench', () => {
  it("rejects a --length above the logbook's payload limit", async () => {
    const { exit, stderr } = await inProcess('bench', '--length', '4097', '--up', up, '--key', key, '--yes')
    expect([exit, stderr]).toEqual([2, expect.stringContaining('invalid --length "4097"')])
  })

  it('benchmarks a running network only if --yes allows it to write to the ledger', async () => {
    const options = ['bench', '--clients', '3', '--for', '300ms', '--up', up, '--key', key, '--json'] as const
    expect(await inProcess(...options)).toMatchObject({ exit: 2 })
    const measured = await inProcess(...options, '--yes')
    expect(measured.exit, measured.stderr).toBe(0)
    expect(lastJson(measured)).toMatchObject({ refused: 0, latencyMs: { p50: expect.any(Number) } })
    expect(lastJson(measured).transactions).toBeGreaterThanOrEqual(3)
  })
})
