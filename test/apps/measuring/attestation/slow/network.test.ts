import { randomBytes } from 'node:crypto'
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { toBase64, utf8 } from '../../../../../src/base/bytes.ts'
import { EtalonClient, readMemberKey } from '../../../../../src/entries/client.ts'
import { attestationStatement } from '../../../../../src/metrology/rules/attestation.ts'
import { readReplicaKeys } from '../../../../../src/node/keys/keystore.ts'
import { createSigner } from '../../../../../src/node/keys/signer.ts'
import { inProcess, lastJson, temporaryFolder } from '../../../../cli/support.ts'
import { NET } from '../../../../contracts/measuring-bench.ts'
import { eventually } from '../../../../support/eventually.ts'
import { RealNetwork } from '../../../../support/real-network.ts'
import { checksumOf, resultWith, wasiProgram } from '../../../../support/wasi-program.ts'

/** Programs on a network of four, from the command line and the SDK. The tests build on each other. */

const MIB = 1024 * 1024
const at = temporaryFolder()
const up = at('up')
/** Part of all raw data that is measured here. It does not compress, so LevelDB would store it as it is. */
const SECRET = randomBytes(24).toString('hex')
const RAW = utf8(`1 ${SECRET}`)
const FLAT = { system: 'flat', version: '1.0.0', rawData: RAW }

let cluster: RealNetwork
const logs = () => cluster.nodes.map(({ log }) => log).join('')

const fileWith = (name: string, content: string | Uint8Array): string => {
  writeFileSync(at(name), content)
  return at(name)
}
const as = (organization: string, ...args: readonly string[]) =>
  inProcess(...args, '--up', up, '--key', cluster.adminKeyFile(organization), '--json')
const done = async (organization: string, ...args: readonly string[]) => {
  const outcome = await as(organization, ...args)
  expect(outcome.exit, outcome.stderr).toBe(0)
  return lastJson(outcome)
}
const failure = async (organization: string, ...args: readonly string[]) =>
  lastJson(await as(organization, ...args)).error
const proposal = (version: string, code: string, vector: string, parameters = '{}') => [
  ...['measure', 'propose', 'heat', version, parameters, '--certificate', 'X', '--source', at('source.tar')],
  ...['--code', code, '--vector', fileWith('vector', vector)],
]

type Interceptor = (url: string, init: RequestInit) => Promise<Response>

/** Returns a client, and the replicas that were sent raw data. @param faults replace the attestations of some replicas */
function clientOf(organization = 'utility', faults: Readonly<Record<number, Interceptor>> = {}, count = 4) {
  const urls = cluster.urls()
  const saw: number[] = []
  const send: Interceptor = (url, init) => {
    if (!url.includes('/v1/attestations/')) return fetch(url, init)
    const replica = urls.findIndex((it) => url.startsWith(`${it}/`))
    saw.push(replica)
    return (faults[replica] ?? fetch)(url, init)
  }
  const identity = readMemberKey(readFileSync(cluster.adminKeyFile(organization), 'utf8'))
  const options = { genesis: cluster.genesis, urls: urls.slice(0, count), identity, fetch: send, timeoutMs: 300_000 }
  const client = new EtalonClient(options)
  const measure = (measurement = FLAT, more = {}) => client.measure(measurement, { timeoutMs: 300_000, ...more })
  return { client, measure, saw }
}

const attestersOf = ({ receipt }) => receipt.result.attestation.attesters.map(({ replica }) => replica)
const problem = (status: number, code: string, more = {}) => Response.json({ code, detail: code, ...more }, { status })

/** Signs a wrong result with the replica's real key. */
const lying: Interceptor = async (url, init) => {
  const answer = { ...(await (await fetch(url, init)).json()), result: resultWith(11) }
  const inputHash = new URL(url).searchParams.get('inputHash')
  const network = Buffer.from(clientOf().client.light.networkId).toString('hex')
  const { organization } = cluster.genesis.replicas[answer.replica]
  const [seed] = readReplicaKeys(join(up, organization, 'keys.json')).consensusSeeds
  const signature = createSigner(seed).sign(attestationStatement({ ...FLAT, ...answer, network, inputHash }))
  return Response.json({ ...answer, signature: toBase64(signature) })
}

async function approveChange(...change: readonly string[]): Promise<void> {
  const { result } = await done('nmi', 'org', 'propose', ...change)
  for (const organization of ['nmi', 'notified', 'maker'])
    await as(organization, 'org', 'vote', `${result.proposal}`, '--approve')
}

beforeAll(async () => {
  const attestation = { timeMsMax: 300_000, memoryBytesMax: 300 * MIB }
  cluster = await RealNetwork.start(4, {
    folder: up,

    config: { attestation },
  })
  fileWith('heat.wasm', wasiProgram({ padding: 600_000 }))
  fileWith('source.tar', 'sources')
  fileWith('raw', RAW)
})
afterAll(() => cluster?.stop())

describe('the approval of a measuring program', () => {
  it.each([
    ['C', 'measure/vector-differs'],
    ['R', 'measure/vector-differs'],
    ['!no', 'measuring/bad-input'],
    ['T', 'measure/program-failed'],
  ])(
    'cannot be requested if the program is nondeterministic on its test vector, rejects it or traps (vector %s)',
    async (vector, code) => {
      expect(await failure('maker', ...proposal('1.0.0', at('heat.wasm'), vector))).toMatchObject({ code })
    },
  )

  it('cannot be requested without a test vector and sources, or for a native executable', async () => {
    const bare = ['measure', 'propose', 'heat', '1.0.0', '{}', '--certificate', 'X', '--code', at('heat.wasm')]
    expect(await failure('maker', ...bare)).toMatchObject({ code: 'cli/usage' })
    const native = await failure('maker', ...proposal('1.0.0', fileWith('a.out', '\x7fELF\x02\x01\x01\0'), '1'))
    expect(native).toMatchObject({ code: 'code/invalid', remedy: expect.stringContaining('wasm32-wasip1') })
  })

  it("is required before any measurement, and needs the approver's files to match the proposal", async () => {
    await done('maker', ...proposal('1.0.0', at('heat.wasm'), '123'))
    await done('utility', 'measure', 'register', 'flat', 'heat')
    const early = await done('utility', 'measure', 'run', 'flat', '1.0.0', `@${at('raw')}`)
    expect(early.result).toMatchObject({ outcome: 'refused-version', reason: 'not-approved' })
    const approve = ['measure', 'approve', 'heat', '1.0.0']
    const wrong = [
      [],
      ['--code', fileWith('other.wasm', wasiProgram())],
      ['--code', at('heat.wasm'), '--source', at('raw')],
    ]
    for (const options of wrong)
      expect(await failure('notified', ...approve, ...options)).toMatchObject({ code: 'measure/other-code' })
    await done('notified', ...approve, '--code', at('heat.wasm'), '--source', at('source.tar'))
  })

  it('fails if the proposal states a result that the program does not give', async () => {
    const { codeHash, sourceHash, vectors } = await done('maker', 'measure', 'show', 'heat', '1.0.0')
    expect(vectors).toMatchObject([{ result: checksumOf(utf8('123')) }])
    const args = { software: 'heat', version: '1.0.1', codeHash, sourceHash, parameters: '{}', certificate: 'X' }
    const cheat = JSON.stringify({ ...args, vectors: [{ ...vectors[0], result: resultWith(9) }] })
    await done('maker', 'tx', 'submit', 'measuring', 'proposeProgram', cheat)
    const error = await failure('notified', 'measure', 'approve', 'heat', '1.0.1', '--code', at('heat.wasm'))
    expect(error).toMatchObject({ code: 'measure/vector-differs' })
  })
})

describe('the SDK', () => {
  it('sends at most 8 MiB of raw data, to exactly f + 1 replicas', async () => {
    const { measure, saw } = clientOf()
    const rawData = Buffer.concat([RAW, randomBytes(8 * MIB - RAW.length)])
    const measured = await measure({ ...FLAT, rawData })
    expect(measured.receipt.result).toMatchObject({ finding: checksumOf(rawData) })
    expect([attestersOf(measured), saw.sort()]).toEqual([
      [0, 1],
      [0, 1],
    ])
    await expect(measure({ ...FLAT, rawData: new Uint8Array(8 * MIB + 1) })).rejects.toMatchObject({
      code: 'client/bad-arguments',
    })
    expect(saw).toHaveLength(2)
  })

  it('sends no raw data if it knows fewer than f + 1 replica URLs', async () => {
    const { measure, saw } = clientOf('utility', {}, 1)
    await expect(measure()).rejects.toThrow('needs at least 2 addresses')
    expect(saw).toEqual([])
  })

  it.each<[string, Interceptor]>([
    ['dead', () => Promise.reject(new Error('refused'))],
    ['busy', async () => problem(429, 'replica/busy', { retryAfterMs: 100 })],
    ['out of memory', async () => problem(422, 'measure/program-failed')],
    ['lying about the input', async () => problem(422, 'measuring/bad-input')],
    ['lying about the version', async () => problem(409, 'measure/not-in-force')],
    [
      'not signing its answer',
      async (...request) => Response.json({ ...(await (await fetch(...request)).json()), result: {} }),
    ],
    [
      'claiming a later view',
      async (...request) => Response.json({ ...(await (await fetch(...request)).json()), view: 7 }),
    ],
    ['signing a wrong result', lying],
  ])('asks exactly one more replica if one is %s', async (fault, interceptor) => {
    const { measure, saw } = clientOf('utility', { 0: interceptor })
    const measured = await measure()
    expect(measured.receipt.result).toMatchObject({ finding: checksumOf(RAW) })
    expect([attestersOf(measured), saw.sort()]).toEqual([
      [1, 2],
      [0, 1, 2],
    ])
    const isDissent = fault === 'signing a wrong result'
    expect(measured.dissent).toMatchObject(isDissent ? [{ replica: 0, result: resultWith(11) }] : [])
    expect(measured.failures).toHaveLength(isDissent ? 0 : 1)
    // It remembers a replica that has failed.
    await measure()
    expect(saw.slice(3).includes(0)).toBe(fault === 'busy')
  })

  it('skips a slow replica, and waits for busy ones if no others are left', async () => {
    const silent: Interceptor = (_, { signal }) => new Promise((_, reject) => signal?.addEventListener('abort', reject))
    const timedOut: (() => void)[] = []
    const clock = {
      nowMs: Date.now,
      monotonicMs: () => performance.now(),
      after(ms: number, callback: () => void) {
        if (ms === 299_999) timedOut.push(callback)
        const timer = setTimeout(callback, ms)
        return () => clearTimeout(timer)
      },
    }
    let refusals = 2
    const urls = cluster.urls()
    const send: Interceptor = async (url, init) => {
      if (!url.includes('/v1/attestations/')) return fetch(url, init)
      if (url.startsWith(`${urls[0]}/`)) {
        setImmediate(timedOut.at(-1))
        return silent(url, init)
      }
      const isBusy = url.startsWith(`${urls[2]}/`) && refusals-- > 0
      return isBusy ? problem(429, 'replica/busy', { retryAfterMs: 1 }) : fetch(url, init)
    }
    const identity = readMemberKey(readFileSync(cluster.adminKeyFile('utility'), 'utf8'))
    const client = new EtalonClient({ genesis: cluster.genesis, urls: urls.slice(0, 3), identity, fetch: send, clock })
    const measured = await client.measure(FLAT, { timeoutMs: 299_999 })
    expect([attestersOf(measured), refusals]).toEqual([[1, 2], -1])
    expect(measured.failures).toMatchObject([{ url: urls[0], error: { code: 'client/unreachable' } }])
  })

  it('gives up once f + 1 replicas have rejected the input, but tries all four replicas if the program traps', async () => {
    const rejected = clientOf()
    const rejection = rejected.measure({ ...FLAT, rawData: utf8(`!${SECRET}`) })
    await expect(rejection).rejects.toMatchObject({ code: 'measuring/bad-input', message: SECRET })
    expect(rejected.saw).toHaveLength(2)
    const trapped = clientOf()
    const trap = trapped.measure({ ...FLAT, rawData: utf8(`T${SECRET}`) })
    await expect(trap).rejects.toMatchObject({
      code: 'measure/too-few-attesters',
      message: expect.stringContaining('unreachable'),
    })
    expect(trapped.saw).toHaveLength(4)
  })
})

describe('the attestation service', () => {
  it('refuses an organization that does not operate the measuring system', async () => {
    await expect(clientOf('maker').measure()).rejects.toMatchObject({ code: 'measuring/not-operator' })
  })

  it('signs nothing for a retired measuring system', async () => {
    await done('utility', 'measure', 'register', 'scrapped', 'heat')
    const { client, measure } = clientOf()
    const { height } = await client.submit('measuring', 'retire', { system: 'scrapped', reason: 'replaced' })
    // The contract would refuse the result with the same code, but the signatures would exist by then.
    const submit = () => expect.fail('the voters attested a result')
    await expect(measure({ ...FLAT, system: 'scrapped' }, { minHeight: height, submit })).rejects.toMatchObject({
      code: 'measuring/retired',
    })
  })

  it('rejects a request that is unsigned, or signed for a different replica or different raw data', async () => {
    const [first, second] = cluster.urls()
    const codes: string[] = []
    const replaying: Interceptor = async (url, init) => {
      const copies = [
        fetch(url, { ...init, headers: { 'content-type': 'application/octet-stream' } }),
        fetch(url.replace(first, second), init),
        fetch(url.replace(first, second).replace('replica=0', 'replica=1'), init),
        fetch(url, { ...init, body: new Uint8Array(40) }),
      ]
      for (const answer of await Promise.all(copies)) codes.push((await answer.json()).code)
      return fetch(url, init)
    }
    await clientOf('utility', { 0: replaying }).measure()
    expect(codes).toEqual(['api/unauthorized', 'api/unauthorized', 'api/unauthorized', 'api/invalid-request'])
  })

  it("serves other members while one member's program loops, and survives a program that runs out of memory", async () => {
    await done('nmi', 'measure', 'register', 'hostile', 'heat')
    const hostile = (text: string) =>
      clientOf('nmi', {}, 2).measure({ ...FLAT, system: 'hostile', rawData: utf8(text) })
    await expect(hostile('M')).rejects.toThrow('it used more than 300 MiB of memory')
    const loops = Promise.allSettled([hostile('L'), hostile('L')])
    const { url } = cluster.node(0)
    await eventually(async () => (await (await fetch(`${url}/v1/status`)).json()).attestation.waiting === 1, 'a queue')
    expect(attestersOf(await clientOf().measure())).toEqual([0, 1])
    expect(await (await fetch(`${url}/metrics`)).text()).toMatch(
      /etalon_attestations_total\{[^}]*kind="failed"[^}]*\} [1-9]/,
    )
    expect(logs()).toMatch(/a measuring program failed.*"system":"hostile".*300 MiB/)

    // A replica stops although a program runs. This one comes back with the service turned off.
    for (const id of [0, 1]) await cluster.stop(id)
    await loops
    const path = join(up, 'nmi', 'config.json')
    writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), attestation: { enabled: false } }))
    for (const id of [0, 1]) await cluster.start(id)
  })

  it('can be turned off, and then receives no raw data', async () => {
    // A client passes over the restarted replicas for as long as they say that they may be behind.
    for (const { url } of cluster.running()) {
      const status = async () => await (await fetch(`${url}/v1/status`)).json()
      await expect.poll(status, { timeout: 200_000 }).not.toHaveProperty('stale')
    }
    const { measure, saw } = clientOf()
    const measured = await measure()
    expect([attestersOf(measured), saw.sort()]).toEqual([
      [1, 2],
      [1, 2],
    ])
    expect(measured.failures).toMatchObject([{ error: { code: 'measure/not-attesting' } }])
  })
})

describe('a measurement result', () => {
  const receipt = at('result.json')
  const genesis = ['--genesis', join(up, 'genesis.json')]

  it('is saved with its raw data, program, salt and parameters, and its receipt lists the attesting replicas', async () => {
    const measured = await done('utility', 'measure', 'run', 'flat', '1.0.0', `@${at('raw')}`, '--out', receipt)
    const saved = (name: string) => readFileSync(`${receipt}.data/${name}`)
    expect([saved('raw-data'), saved('program.wasm')]).toEqual([readFileSync(at('raw')), readFileSync(at('heat.wasm'))])
    expect([`${saved('salt.txt')}`, `${saved('parameters.json')}`]).toEqual([`${measured.salt}\n`, '{}'])
    expect(statSync(`${receipt}.data`).mode & 0o077).toBe(0)
    const { stdout } = await inProcess('verify', receipt, ...genesis)
    expect(stdout).toMatch(/^valid\n.*attested by +replica 1 of notified, replica 3 of utility; /s)
  })

  it('can be forged by f + 1 voters, but recomputing it reveals the forgery', async () => {
    const { receipt: forged, salt } = await clientOf('utility', { 1: lying, 2: lying }).measure()
    const given = [fileWith('forged.json', forged.file), `@${at('raw')}`, '--salt', Buffer.from(salt).toString('hex')]
    const { exit, stdout, stderr } = await inProcess('measure', 'reevaluate', ...given, '--up', up)
    expect([exit, stderr]).toEqual([1, expect.stringContaining('DIFFERENT from the receipt')])
    expect(stdout).toMatch(/computed by +this machine\n$/)
  })

  // The last test of this group checks that the raw data of these requests did not reach the ledger.
  it('is refused if the measuring system or the program version is unknown', async () => {
    const json = JSON.stringify({ secret: SECRET })
    expect((await done('utility', 'measure', 'run', 'flat', '1.0.9', json)).result).toMatchObject({ reason: 'unknown' })
    expect(lastJson(await as('utility', 'measure', 'run', 'flats', '1.0.0', json))).toMatchObject({
      code: 'measuring/unknown-system',
    })
  })

  it('for an unapproved version is logged as refused, even if the caller has only a token', async () => {
    const token = [
      '--token-file',
      join(up, 'utility', 'client.token'),
      '--organization',
      'utility',
      '--client',
      'client',
    ]
    const run = await inProcess('measure', 'run', 'flat', '1.0.1', `@${at('raw')}`, '--up', up, ...token, '--json')
    expect(lastJson(run), run.stderr).toMatchObject({ result: { reason: 'not-approved' } })
  })

  it('is attested again if the view changes before it is recorded', async () => {
    const { client, measure } = clientOf()
    const codes: string[] = []
    const submit = async (args) => {
      if (codes.length === 0) {
        await approveChange('bounds', '--cost-max', '9000')
        await eventually(async () => (await client.status()).view === 1, 'the next view')
      }
      const submitted = await client.submit('measuring', 'measureAttested', args)
      codes.push(submitted.code)
      return submitted
    }
    const { receipt: final } = await measure(FLAT, { submit })
    expect([codes, final.result.attestation.view]).toEqual([['measuring/other-view', ''], 1])
  })

  it('needs as many attesting voters as the `attestersMin` setting requires', async () => {
    const earlier = clientOf()
    await earlier.measure()
    await approveChange('parameters', 'measuring', '{"attestersMin":3}')
    const { client, measure, saw } = clientOf()
    const measured = await measure(FLAT, { minHeight: await client.height() })
    expect([attestersOf(measured), saw.length]).toEqual([[1, 2, 3], 3])
    // This client may still remember the earlier setting.
    expect(attestersOf(await earlier.measure())).toEqual([1, 2, 3])
  })

  it('can come from a JavaScript algorithm', async () => {
    const code = fileWith('net.js', NET)
    await done('maker', ...proposal('2.0.0', code, '{"gram":300}', '{"tare":200}'))
    await done('notified', 'measure', 'approve', 'heat', '2.0.0', '--code', code)
    const raw = JSON.stringify({ gram: 700, note: SECRET })
    await done('utility', 'measure', 'run', 'flat', '1.0.0', raw, '--out', at('net.json'))
    rmSync(at('net.json'))
    const { result } = await done('utility', 'measure', 'run', 'flat', '2.0.0', raw, '--out', at('net.json'))
    expect(readdirSync(at('net.json.data')).sort()).toEqual([
      'approval.json',
      'parameters.json',
      'program.js',
      'raw-data',
      'salt.txt',
    ])
    expect(result.finding).toMatchObject({ algorithm: 'program:js', values: [{ value: '500' }] })
    expect(await inProcess('measure', 'reevaluate', at('net.json'), ...genesis)).toMatchObject({ exit: 0 })
  })

  it('can be recomputed with the program stored on the ledger, even after that version is withdrawn', async () => {
    await done(
      'notified',
      'tx',
      'submit',
      'measuring',
      'withdraw',
      '{"software":"heat","version":"1.0.0","reason":"x"}',
    )
    cpSync(receipt, at('alone.json'))
    const again = ['measure', 'reevaluate', at('alone.json'), `@${at('raw')}`]
    expect(await failure('nmi', ...again)).toMatchObject({ code: 'cli/usage' })
    expect(await failure('nmi', ...again, '--salt', '0'.repeat(64))).toMatchObject({ code: 'measure/input-differs' })
    const salt = readFileSync(`${receipt}.data/salt.txt`, 'utf8').trim()
    expect(await done('nmi', ...again, '--salt', salt)).toMatchObject({ same: true })
  })

  it('can be recomputed offline, unless its saved program, parameters or raw data were changed', async () => {
    await cluster.stop()
    const recompute = async () => lastJson(await inProcess('measure', 'reevaluate', receipt, ...genesis, '--json'))
    expect(await recompute()).toMatchObject({ same: true, attestation: { view: 0 } })
    for (const [name, content, code] of [
      ['program.wasm', wasiProgram(), 'measure/other-code'],
      ['parameters.json', '{"a":1}', 'measure/input-differs'],
      ['raw-data', '2', 'measure/input-differs'],
    ] as const) {
      const path = `${receipt}.data/${name}`
      const original = readFileSync(path)
      writeFileSync(path, content)
      expect(await recompute()).toMatchObject({ error: { code } })
      writeFileSync(path, original)
    }
    rmSync(`${receipt}.data`, { recursive: true })
  })

  it("does not leave its raw data in any replica's folder or log", () => {
    const paths = [
      fileWith('log', logs()),
      ...readdirSync(up, { recursive: true, encoding: 'utf8' }).map((name) => join(up, name)),
    ]
    const contents = paths
      .filter((path) => existsSync(path) && statSync(path).isFile())
      .map((path) => readFileSync(path))
    const forms = [SECRET, ...[0, 1, 2].map((shift) => btoa(SECRET.slice(shift)).slice(0, 40))]
    expect(contents.filter((content) => forms.some((form) => content.includes(form)))).toEqual([])
    // The search does find what a transaction carried.
    expect(contents.some((content) => content.includes('measureAttested'))).toBe(true)
  })
})

describe('etalon code run', () => {
  it('runs a program offline', async () => {
    const run = (...args: readonly string[]) => inProcess('code', 'run', ...args, '--json')
    expect(lastJson(await run(at('heat.wasm'), at('raw')))).toMatchObject(checksumOf(RAW))
    expect(lastJson(await run(at('heat.wasm'), fileWith('bad', '!\x1b[2Jcold')))).toMatchObject({
      error: { code: 'measuring/bad-input' },
    })
    const decimal = await run(fileWith('net.js', NET), '{"gram":200.5}', '--parameters', '{"tare":200}', '--attested')
    expect(lastJson(decimal)).toMatchObject({ values: [{ value: '0.5' }] })
  })
})
