import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import TypeBox from 'typebox'
import ts from 'typescript'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import * as client from '../../../src/client/index.js'
import * as contracts from '../../../src/contracts/index.js'
import * as etalon from '../../../src/index.js'

/**
 * What programs of the format-2 release do, and later programs do in another way. test/slow/interface.test.ts checks that it
 * exists.
 */

const folder = mkdtempSync(join(tmpdir(), 'etalon-deprecated-'))
const ENTRY = { category: 'note', subject: 'meter-17', payload: 'seal replaced' }
let node: etalon.Node
let genesis: etalon.Genesis
let maker: etalon.EtalonClient
let identity: etalon.Identity

beforeAll(async () => {
  ;({ genesis } = await etalon.LocalCluster.prepare({
    folder,
    replicas: 1,
    organizations: 4,
    config: { verifyWorkers: 0 },
  }))
  node = await etalon.createNode(etalon.readConfig(join(folder, 'nmi/config.json')), {
    logger: etalon.createLogger('silent'),
  })
  identity = etalon.readMemberKey(readFileSync(join(folder, 'maker/admin.key.json'), 'utf8')) as etalon.Identity
  maker = new etalon.EtalonClient({ genesis, identity, urls: [node.url] })
})

afterAll(async () => {
  await node?.stop()
  rmSync(folder, { recursive: true })
})

describe('the entry point `etalon`', () => {
  it('has the same client as `etalon/client`', () => {
    expect(maker).toBeInstanceOf(client.EtalonClient)
  })

  it('marks its re-exported client names as deprecated, whereas `etalon/client` does not', () => {
    const path = resolve('program.ts')
    const text = "import { Channel, type Sync, createNode } from 'etalon'\nimport { LightClient } from 'etalon/client'"
    const options = { module: ts.ModuleKind.NodeNext, types: [], noLib: true }
    const readFile = (name: string) => (name === path ? text : ts.sys.readFile(name))
    const service = ts.createLanguageService({
      ...ts.sys,
      useCaseSensitiveFileNames: () => true,
      getCompilationSettings: () => options,
      getScriptFileNames: () => [path],
      getScriptVersion: () => '1',
      getScriptSnapshot: (name) => ts.ScriptSnapshot.fromString(readFile(name) ?? ''),
      getDefaultLibFileName: ts.getDefaultLibFilePath,
    })
    const marked = service.getSuggestionDiagnostics(path).filter(({ reportsDeprecated }) => reportsDeprecated)
    expect(marked.map(({ messageText }) => messageText)).toEqual(["'Channel' is deprecated.", "'Sync' is deprecated."])
  })
})

describe('a transaction stored as only its id and bytes', () => {
  it('can still be submitted and executed', async () => {
    const { id, bytes } = await maker.encode('logbook', 'append', ENTRY)
    expect(await maker.submitEncoded({ id, bytes })).toMatchObject({ transaction: id, status: 'done' })
  })

  it('has its expiry time reported in the error if its outcome is unknown', async () => {
    const { id, bytes, validUntilMs } = await maker.encode('logbook', 'append', ENTRY)
    const server = createServer((request) => request.resume().on('end', () => request.socket.destroy()))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())
    const urls = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`]
    const submitted = new etalon.EtalonClient({ genesis, identity, urls }).submitEncoded({ id, bytes })
    await expect(submitted).rejects.toMatchObject({ transaction: { id, validUntilMs } })
  })
})

describe('an EtalonError constructed with its remedy as the third argument', () => {
  it('keeps its custom code, remedy and cause', () => {
    const error = new etalon.EtalonError('scale/empty', 'no load', 'put it on', { cause: 7 })
    expect(error).toMatchObject({ code: 'scale/empty', message: 'no load', remedy: 'put it on', cause: 7 })
  })
})

describe('the deprecated `certificate` field', () => {
  it('is present in final blocks and in receipts, whether a receipt comes from submit(), a file or a channel', async () => {
    const blocks: etalon.FinalBlock[] = []
    onTestFinished(node.replica.onFinal((block) => blocks.push(block)))
    const { proven, file } = await maker.submit('logbook', 'append', ENTRY)
    const { certificate } = proven.finality
    expect(proven.certificate).toBe(certificate)
    expect(blocks.find(({ sealed }) => sealed.hash === proven.sealed.hash)?.certificate).toMatchObject({
      header: certificate.header,
    })
    const read = maker.light.readReceipt(file)
    expect('proven' in read && read.proven.certificate).toEqual(certificate)
    const channel = await maker.channel()
    onTestFinished(() => channel.close())
    const { id, bytes } = await maker.encode('logbook', 'append', ENTRY)
    const submitted = await channel.submit({ id, bytes })
    expect(submitted.kind === 'final' && submitted.proven.certificate?.signatures).toHaveLength(1)
  })

  it("can be passed to a light client, and verifies only its own block's header", async () => {
    const first = (await maker.submit('logbook', 'append', ENTRY)).proven
    const second = (await maker.submit('logbook', 'append', ENTRY)).proven
    const light = new etalon.LightClient(genesis)
    expect(light.headerProblem(first.sealed, first.finality.certificate)).toBeUndefined()
    expect(light.headerProblem(first.sealed, second.finality.certificate)).toBeDefined()
  })
})

describe('an embedded node', () => {
  it('still exposes its deprecated properties, and the `delivered` status field', async () => {
    const { height } = await maker.submit('logbook', 'append', ENTRY)
    await expect.poll(() => node.ledger.tip().header.height, { timeout: 120_000 }).toBeGreaterThanOrEqual(height)
    expect(node.replica.status().delivered).toBeGreaterThanOrEqual(height)
    expect(node.counters.get('submissions')).toBeGreaterThan(0)
    expect([node.context.organization, node.transport.connected(), node.replica.evidence()]).toEqual(['nmi', [], []])
  })

  it('calls the function that a program assigned to `replica.onHalt`', async () => {
    const other = join(folder, 'other')
    const cluster = await etalon.LocalCluster.prepare({
      folder: other,
      replicas: 1,
      organizations: 4,
      config: { verifyWorkers: 0 },
    })
    const halting = await etalon.createNode(etalon.readConfig(join(other, 'nmi/config.json')), {
      logger: etalon.createLogger('silent'),
    })
    onTestFinished(() => halting.stop())
    const halted = new Promise((resolve) => {
      halting.replica.onHalt = resolve
    })
    const failure = new Error('the disk failed')
    Object.assign(halting.ledger, { append: () => Promise.reject(failure) })
    const admin = etalon.readMemberKey(readFileSync(join(other, 'maker/admin.key.json'), 'utf8')) as etalon.Identity
    const sender = new etalon.EtalonClient({ genesis: cluster.genesis, identity: admin, urls: [halting.url] })
    halting.replica.submit((await sender.encode('logbook', 'append', ENTRY)).bytes, {}, () => undefined)
    expect(await halted).toBe(failure)
  })
})

describe('the metric etalon_events_total', () => {
  it('has the same submission count as etalon_submissions_total', async () => {
    await maker.submit('logbook', 'append', ENTRY)
    const text = await (await fetch(`${node.url}/metrics`)).text()
    const [, count] = /^etalon_submissions_total (\d+)$/m.exec(text) ?? []
    expect(Number(count)).toBeGreaterThan(0)
    expect(text).toContain(`\netalon_events_total{name="submissions"} ${count}\n`)
  })
})

describe('`etalon org propose rotate-replica`', () => {
  function propose(...args: readonly string[]): Promise<{ readonly exit: unknown; readonly output: string }> {
    const network = [
      '--url',
      node.url,
      '--genesis',
      join(folder, 'genesis.json'),
      '--key',
      join(folder, 'nmi/admin.key.json'),
    ]
    const line = ['dist/bundle/cli/main.js', 'org', 'propose', 'rotate-replica', '0', ...args, ...network]
    return new Promise((done) => {
      execFile(process.execPath, line, (error, stdout, stderr) =>
        done({ exit: error?.code ?? 0, output: stdout + stderr }),
      )
    })
  }
  const consensusKey = etalon.ed25519Signer(new Uint8Array(32).fill(7)).publicKey

  it('proposes the key given by --consensus-key', async () => {
    expect(await propose('--consensus-key', consensusKey)).toMatchObject({ exit: 0 })
    const { changes } = await maker.query('governance', 'proposal', { id: 0 })
    expect(changes).toEqual([{ kind: 'rotate', replica: 0, consensusKey }])
  })

  it.each([
    [[], 'no new key given'],
    [['--consensus-key', 'abc'], 'invalid --consensus-key "abc"'],
    [['key.json', '--consensus-key', consensusKey], 'the new key is given twice'],
  ])('refuses the arguments %j', async (args, text) => {
    expect(await propose(...args)).toEqual({ exit: 2, output: expect.stringContaining(text) })
  })
})

describe('`etalon/contracts`', () => {
  it('exports the built-in contracts by name, with their settings as `parameters`', () => {
    expect(contracts.BUILT_IN_CONTRACTS).toContain(contracts.fuel)
    expect(contracts.fuel.parameters.defaults).toBe(contracts.fuel.settings.defaults)
  })

  it("throws if a certificate's state key is built without an organization", () => {
    expect(() => Reflect.apply(contracts.logbookKeys.dcc, undefined, ['CLN-1'])).toThrow(
      'expected an organization and an identifier',
    )
  })

  it('runs a contract with TypeBox schemas, `parameters`, and refusal messages', async () => {
    const closed = { additionalProperties: false }
    const grams = TypeBox.Object({ gram: TypeBox.Integer({ minimum: 0, maximum: 1_000 }) }, closed)
    const weigh = contracts.defineQuery({
      summary: 'Weighs',
      args: grams as contracts.Schema<{ gram: number }>,
      refusals: ['scale/too-heavy'],
      handler: (ctx, { gram }) =>
        gram > ctx.settings<{ gram: number }>().gram ? ctx.refuse('scale/too-heavy', `${gram} g`) : gram,
    })
    const scale = {
      ...{ name: 'scale', version: '1.0.0', summary: 'A scale', reads: [], events: {}, methods: {} },
      refusals: { 'scale/too-heavy': 'The load is too heavy.' },
      parameters: { schema: grams as contracts.Schema, defaults: { gram: 500 } },
      queries: { weigh },
    }
    const runtime = contracts.createRuntime({
      contracts: [...contracts.BUILT_IN_CONTRACTS, scale],
      suite: client.nobleSuite,
      genesis,
    })
    const ask = (gram: number) =>
      runtime.query('scale', 'weigh', { gram }, { get: () => undefined, list: async () => [] }, 0)
    expect(await ask(500)).toEqual({ ok: true, value: 500 })
    expect(await ask(501)).toMatchObject({ ok: false, code: 'scale/too-heavy' })
    expect(await ask(1_001)).toMatchObject({ ok: false, code: 'runtime/invalid-arguments' })
    expect(runtime.explain('scale/too-heavy')?.title).toBe('The load is too heavy')
  })
})
