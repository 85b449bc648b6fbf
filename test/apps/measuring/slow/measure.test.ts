import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { machineClock } from '../../../../src/client/transport/environment.ts'
import { uploadFileCalls } from '../../../../src/contracts/measuring/files/content.ts'
import { type ClientOptions, EtalonClient, readMemberKey } from '../../../../src/entries/client.ts'
import { temporaryFolder } from '../../../cli/support.ts'
import { WAIT_MS_MAX } from '../../../support/eventually.ts'
import { RealNetwork } from '../../../support/real-network.ts'
import { resultWith, wasiProgram } from '../../../support/wasi-program.ts'

/** `client.measure` on the replicas of nmi, notified, maker and utility. The tests build on each other. */

const at = temporaryFolder()
const FLAT = { system: 'flat', version: '1.0.0' }
const rawData = Buffer.from('123')
const hashOf = (file: Uint8Array) => createHash('sha256').update(file).digest('hex')

let cluster: RealNetwork
let urls: readonly string[]
let minHeight = 0
/** Proven answers from before the system's registration, by path. */
const outdated = new Map<string, string>()

function clientOf(organization: string, options: Partial<ClientOptions> = {}): EtalonClient {
  const identity = readMemberKey(readFileSync(cluster.adminKeyFile(organization), 'utf8'))
  return new EtalonClient({ genesis: cluster.genesis, urls, identity, timeoutMs: WAIT_MS_MAX, ...options })
}

async function submit(organization: string, method: string, args: object, contract = 'measuring') {
  const receipt = await clientOf(organization).submit(contract, method, args)
  expect(receipt.detail).toBe('')
  minHeight = receipt.height
  return receipt.result
}

const calibrate = (organization: string, gain: number) =>
  submit(organization, 'calibrate', { ...FLAT, values: JSON.stringify({ gain }), reason: 'test' })

/** Measures through these replicas. `saw` lists those that were sent raw data. */
function operatorOf(replicas: readonly number[], attest = (_: number, send: () => Promise<Response>) => send()) {
  const saw: number[] = []
  const client = clientOf('utility', {
    urls: replicas.map((id) => urls[id]),
    fetch(url, init) {
      if (!url.includes('/v1/attestations/')) return fetch(url, init)
      const replica = urls.indexOf(new URL(url).origin)
      saw.push(replica)
      return attest(replica, () => fetch(url, init))
    },
  })
  const measure = (more = {}) => client.measure({ ...FLAT, rawData }, { minHeight, timeoutMs: WAIT_MS_MAX, ...more })
  return { client, saw, measure }
}

beforeAll(async () => {
  cluster = await RealNetwork.start(4, {
    folder: at('up'),

    config: { attestation: { timeMsMax: 300_000 } },
  })
  urls = cluster.urls()
  const code = wasiProgram()
  for (const file of [code, rawData]) {
    for (const part of uploadFileCalls(file, hashOf(file))) await submit('maker', 'uploadFile', part)
    await submit('maker', 'completeFile', { hash: hashOf(file) })
  }
  const deviceParameters = [{ name: 'gain', minimum: 1, maximum: 9 }]
  const version = { software: 'heat', version: '1.0.0', codeHash: hashOf(code), deviceParameters }
  const vectors = [{ rawData: hashOf(rawData), result: resultWith(0), deviceValues: '{"gain":1}' }]
  const terms = { parameters: '{}', sourceHash: hashOf(code), vectors, certificate: 'X' }
  const { parametersHash } = await submit('maker', 'proposeProgram', { ...version, ...terms })
  await submit('notified', 'approve', { ...version, parametersHash })
  for (const key of ['governance/parameters/measuring', 'measuring/systems/flat']) {
    const path = `/v1/state/${encodeURIComponent(key)}`
    outdated.set(path, await (await fetch(urls[0] + path)).text())
  }
  await submit('utility', 'register', { system: 'flat', software: 'heat' })
})
afterAll(() => cluster?.stop())

it('the client reports a missing calibration, and once the instrument is calibrated, prefers an attestation from a voter that belongs to neither the operator nor the manufacturer of the instrument', async () => {
  await expect(operatorOf([0, 1, 2, 3]).measure()).rejects.toMatchObject({ code: 'measuring/not-calibrated' })
  await calibrate('maker', 2)
  const { measure, saw } = operatorOf([3, 2, 1, 0])
  expect([(await measure()).receipt.result.attestation.independent, saw.sort()]).toEqual([true, [1, 3]])
  expect((await operatorOf([3, 2]).measure()).receipt.result.attestation.independent).toBe(false)
})

it("the client still picks an independent voter if the operator's replica replays an outdated state proof", async () => {
  for (const url of urls) await clientOf('nmi', { urls: [url] }).state('measuring/logs/flat', { minHeight })
  const client = clientOf('utility', {
    urls: urls.toReversed(),
    async fetch(url, init) {
      const { origin, pathname } = new URL(url)
      return origin === urls[3] && outdated.has(pathname) ? new Response(outdated.get(pathname)) : fetch(url, init)
    },
  })
  const { receipt } = await client.measure({ ...FLAT, rawData }, { timeoutMs: WAIT_MS_MAX })
  expect(receipt.result.attestation.independent).toBe(true)
})

it('the client records a result even if a recalibration happens during the computation', async () => {
  const { client, measure } = operatorOf([0, 1, 2, 3])
  const codes: string[] = []
  const overtaken = async (args) => {
    if (codes.length === 0) await calibrate('notified', 3)
    const receipt = await client.submit('measuring', 'measureAttested', args)
    codes.push(receipt.code)
    return receipt
  }
  const { receipt } = await measure({ submit: overtaken })
  expect([codes, receipt.result.calibration.values]).toEqual([['measuring/not-attested', ''], { gain: 3 }])
})

it('the client retries with the same voters, and reports no disagreement, if a recalibration happens between their attestations', async () => {
  let recalibrated: () => void
  const between = new Promise<void>((resolve) => {
    recalibrated = resolve
  })
  const { measure, saw } = operatorOf([0, 1, 2, 3], async (replica, send) => {
    if (replica === 1) await between
    const answer = await send()
    if (replica !== 0 || saw.length > 2) return answer
    await calibrate('notified', 4)
    for (const url of urls) await clientOf('nmi', { urls: [url] }).state('measuring/logs/flat', { minHeight })
    recalibrated()
    return answer
  })
  const { receipt, dissent } = await measure()
  expect([receipt.result.calibration.values, dissent, saw.sort()]).toEqual([{ gain: 4 }, [], [0, 0, 1, 1]])
})

it.each([
  ['its time limit for one run', {}, 630_000],
  ['its queue length', { waiting: 3 }, 1_530_000],
  ['no time limit, so the highest limit is assumed', { timeMsMax: undefined }, 1_230_000],
  ['a huge queue, so the timeout is capped at one hour', { waiting: 1e9 }, 3_600_000],
])('the client derives its attestation timeout from what the replica reports: %s', async (_, claim, expectedMs) => {
  const timers: number[] = []
  const client = clientOf('utility', {
    clock: {
      ...machineClock,
      after(ms, callback) {
        timers.push(ms)
        return machineClock.after(ms, callback)
      },
    },
    async fetch(url, init) {
      if (!url.endsWith('/v1/status')) return fetch(url, init)
      const status = await (await fetch(url, init)).json()
      return Response.json({ ...status, attestation: { ...status.attestation, ...claim } })
    },
  })
  await client.measure({ ...FLAT, rawData }, { minHeight })
  expect(Math.max(...timers)).toBe(expectedMs)
})

it('the client sends no raw data if the network requires an independent voter and none is available', async () => {
  const values = JSON.stringify({ attestersMin: 1, independentAttester: true })
  const changes = [{ kind: 'parameters', contract: 'measuring', values }]
  const expiresMs = Date.now() + 3_600_000
  const { proposal } = await submit('nmi', 'propose', { title: 't', changes, expiresMs }, 'governance')
  for (const organization of ['nmi', 'notified', 'maker', 'utility'])
    minHeight = (await clientOf(organization).submit('governance', 'vote', { proposal, approve: true })).height
  const { measure, saw } = operatorOf([3, 2])
  await expect(measure()).rejects.toMatchObject({
    code: 'measure/too-few-attesters',
    message: expect.stringContaining('demands a voter of neither'),
    remedy: expect.stringContaining('nmi, notified'),
  })
  expect(saw).toEqual([])
  expect((await operatorOf([3, 2, 0]).measure()).receipt.status).toBe('done')
})
