import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, onTestFinished } from 'vitest'
import { Postgres } from '../../../bench/feed/postgres.ts'
import { type Gateway, type GatewayOptions, startGateway } from '../../../src/apps/gateway/gateway.ts'
import { TokenFile } from '../../../src/apps/gateway/http/token-file.ts'
import type { Outcome } from '../../../src/apps/gateway/sorting/placer.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import {
  type ClientOptions,
  EtalonClient,
  LightClient,
  readSeries,
  type SeriesVerdict,
  type VerifiedReceipt,
} from '../../../src/entries/client.ts'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import type { Logger } from '../../../src/protocol/ports.ts'
import { inProcess } from '../../cli/support.ts'
import { ocmfOf, type TestKey, testKey } from '../../contracts/pki-support.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'

const [NMI, NOTIFIED, MAKER, UTILITY] = [0, 1, 2, 3]

export interface Meter {
  readonly instrument: string
  readonly serial: string
  readonly key: TestKey
}

let meters = 0

export function newMeter(changed: Partial<Meter> = {}): Meter {
  meters += 1
  return { instrument: `meter-${meters}`, serial: `SN${meters}`, key: testKey('p256', 7_000 + meters), ...changed }
}

/** A reading in OCMF. */
export function reading({ serial, key }: Meter, counter: number, timeMs = Date.UTC(2025, 0, 1, 0, counter)): string {
  const TM = `${new Date(timeMs).toISOString().slice(0, -1).replace('.', ',')}+0000 S`
  const RD = [{ TM, RV: counter, RI: '1-b:1.8.0', RU: 'kWh', ST: 'G' }]
  return ocmfOf(key, 'ECDSA-secp256r1-SHA256', { FV: '1.0', MS: serial, PG: `F${counter}`, RD })
}

export const HOUR_MS = 3_600_000
/** The start of the readings of `hourly`. */
export const START_MS = Date.UTC(2025, 0, 1)

/** Readings with the counters from one to another, both included. Counter n is n hours after the start, and shows n kWh. */
export const hourly = (meter: Meter, first: number, last = first): string =>
  Array.from({ length: last - first + 1 }, (_, i) => reading(meter, first + i, START_MS + (first + i) * HOUR_MS)).join(
    '\n',
  )

/** Path of a route of an instrument, for the period between two hours after the start. */
export function during({ instrument }: Meter, route: string, from: number, to: number): string {
  const [first, last] = [from, to].map((hours) => new Date(START_MS + hours * HOUR_MS).toISOString())
  return `/v1/instruments/${instrument}/${route}?from=${first}&to=${last}`
}

/** The codes of the findings. All records of the tests are closed late. */
export const codesOf = ({ findings }: SeriesVerdict): readonly string[] =>
  findings.map(({ code }) => code).filter((code) => code !== 'closed-late')

export const MODES = ['batch', 'single'] as const

/** Path of the records of an instrument with a counter. */
export const at = (instrument: string, counter: number): string => `/v1/instruments/${instrument}/records/${counter}`

/** Returns the code of each record that was set aside, and the outcome of each other one. */
export const outcomes = (all: readonly { outcome: string; code?: string }[]): readonly string[] =>
  all.map(({ outcome, code }) => code ?? outcome)

/** Returns a function that sets the clock of the gateways of a test off by a time. The replica keeps the true one. */
export function wrongClock(): (offsetMs: number) => void {
  const now = Date.now
  let offsetMs = 0
  const isGateway = (): boolean => /src\/(?:apps\/gateway|client)\//.test(new Error().stack?.split('\n')[3] ?? '')
  Date.now = () => now() + (isGateway() ? offsetMs : 0)
  onTestFinished(() => {
    Date.now = now
  })
  return (ms) => {
    offsetMs = ms
  }
}

export type LogLine = { readonly message: string } & Readonly<Record<string, unknown>>

export interface Health {
  readonly healthy: boolean
  readonly problems: Readonly<Record<string, string>>
  readonly warnings: Readonly<Record<string, string>>
  readonly backlog: number
  readonly waitingFiles: number
  readonly aside: number
  readonly instruments: number
  readonly closing: object | null
  readonly leader: boolean
  readonly members: number
}

/** Calls the routes of a running gateway. */
export class Caller {
  readonly url: string
  readonly stop: () => Promise<void>
  readonly log: readonly LogLine[]

  constructor(gateway: Pick<Gateway, 'url' | 'stop'>, log: readonly LogLine[] = []) {
    this.log = log
    this.url = gateway.url
    this.stop = gateway.stop
  }

  async json<T = Record<string, unknown>>(path: string, method = 'GET'): Promise<T> {
    return (await (await fetch(this.url + path, { method })).json()) as T
  }

  health(): Promise<Health> {
    return this.json('/v1/health')
  }

  healthy(): Promise<void> {
    return eventually(async () => (await this.health()).healthy, 'a healthy gateway')
  }

  /** Waits for a warning, and returns its text. The log and the metrics must have it too. */
  async warning(kind: string): Promise<string> {
    await eventually(async () => kind in (await this.health()).warnings, `the warning ${kind}`)
    expect(await this.metric(`warning{kind="${kind}"}`)).toBe(1)
    const text = (await this.health()).warnings[kind] ?? ''
    expect(this.log).toContainEqual({ warning: kind, message: text })
    return text
  }

  /** @param name without `etalon_gateway_`, and with its label */
  async metric(name: string): Promise<number> {
    const lines = (await (await fetch(`${this.url}/metrics`)).text()).split('\n')
    return Number(lines.find((line) => line.startsWith(`etalon_gateway_${name} `))?.split(' ')[1])
  }

  /** Returns when a whole pass has run, with a directory as new as the ledger. It delivers the body twice for that. */
  async pass(body: string): Promise<void> {
    for (let i = 0; i < 2; i++) await this.deliver(body)
  }

  send(body: string, path = '/v1/records'): Promise<Response> {
    return fetch(this.url + path, { method: 'POST', body })
  }

  /** Delivers a body, and returns what became of its records. */
  async deliver(body: string, path?: string): Promise<readonly Outcome[]> {
    return ((await (await this.send(body, path)).json()) as { records: readonly Outcome[] }).records
  }

  async aside(query = ''): Promise<readonly { number: number; code: string; detail: string; source: string }[]> {
    return (await this.json<{ entries: [] }>(`/v1/aside${query}`)).entries
  }

  async close(): Promise<Record<string, unknown>> {
    const closing = await this.json('/v1/closings', 'POST')
    expect(closing).toMatchObject({ height: expect.any(Number) })
    return closing
  }

  /** Waits until nothing is left to anchor. */
  drained(): Promise<void> {
    return eventually(async () => (await this.json('/v1/health')).backlog === 0, 'an empty backlog')
  }

  async proof(path: string): Promise<string> {
    await eventually(async () => (await fetch(`${this.url}${path}/proof`)).ok, `the proof of ${path}`)
    return (await fetch(`${this.url}${path}/proof`)).text()
  }
}

/** The replicas for the tests of a file, and the gateways of each test. */
export class World {
  /** `false` while in-postgres.test.ts loads the other files. */
  static inFolders = true
  readonly inFolders = World.inFolders
  nodes: RealNetwork = undefined as never
  readonly folder = mkdtempSync(join(tmpdir(), 'etalon-gateway-'))
  postgres: Postgres | undefined
  #callers: Caller[] = []
  #folders = 0

  constructor(replicas = 1) {
    beforeAll(async () => {
      if (!this.inFolders) this.postgres = await Postgres.start()
      this.nodes = await RealNetwork.start(replicas, { organizations: 4 })
    })
    afterEach(async () => {
      await Promise.all(this.#callers.splice(0).map(({ stop }) => stop()))
    })
    afterAll(async () => {
      await this.nodes.close()
      await this.postgres?.remove()
      rmSync(this.folder, { recursive: true })
    })
  }

  get urls(): readonly string[] {
    return this.nodes.urls()
  }

  newFolder(): string {
    return join(this.folder, String(this.#folders++))
  }

  tokenFile(content: string): TokenFile {
    const path = this.newFolder()
    writeFileSync(path, content, { mode: 0o600 })
    return new TokenFile(path)
  }

  client(organization = UTILITY, options: Partial<ClientOptions> = {}): EtalonClient {
    const { nodes } = this
    const identity = nodes.identity(organization)
    const own = { genesis: nodes.genesis, urls: this.urls, suite: nativeSuite, timeoutMs: 200_000 }
    return new EtalonClient({ ...own, identity, ...options })
  }

  async start(
    options: Partial<GatewayOptions> = {},
    client = this.client(UTILITY, { publishPersonalData: options.publishPersonalData }),
  ): Promise<Caller> {
    const http = { host: '127.0.0.1', port: 0, tokens: {} }
    const defaults = { mode: 'batch', batchSize: 100, waitMs: 0, backlogMax: 1_000, passMs: 25, http } as const
    // A slow machine must not make one gateway take another for dead. One that has a schema to itself need not wait.
    const silentBeats = this.inFolders ? 1_000 : 1
    const all = { ...defaults, silentBeats, data: this.newFolder(), outcomeWaitMs: 200_000, ...options }
    if (!this.inFolders) Object.assign(all, { data: this.postgres?.url(), schema: `folder_${basename(all.data)}` })
    const network = { client, organization: 'utility', urls: this.urls }
    const log: LogLine[] = []
    const write: Logger['info'] = (fields, message) => void log.push({ ...fields, message })
    const logger = { debug: write, info: write, warn: write, error: write }
    const caller = new Caller(await startGateway(all, network, logger), log)
    this.#callers.push(caller)
    return caller
  }

  /** Calls `pki` for the institute, or for another organization. */
  async call(method: string, args: object, organization = NMI): Promise<void> {
    const client = this.client(organization)
    const receipt: VerifiedReceipt = await client.submitEncoded(await client.encode('pki', method, args))
    expect(`${receipt.code}${receipt.detail}`).toBe('')
  }

  async propose({ instrument, serial, key }: Meter, args: object = {}): Promise<void> {
    const given = { instrument, serial, type: 'meter', publicKey: key.key, curve: key.curve, operator: 'utility' }
    await this.call('propose', { ...given, ...args }, MAKER)
  }

  /** Attests the key, which has always been in use. */
  endorse({ instrument }: Meter): Promise<void> {
    return this.call('endorse', { instrument, attested: 'register', sinceMs: 0 }, NOTIFIED)
  }

  async enrol(meter = newMeter(), args: object = {}): Promise<Meter> {
    await this.propose(meter, args)
    await this.endorse(meter)
    return meter
  }

  /** Adds a block. @returns its time */
  async block(): Promise<number> {
    return (await this.client(NMI).submit('logbook', 'append', { category: 'note', subject: 'a', payload: 'b' })).timeMs
  }

  /** Backs up the only replica. @returns a function by which it loses its disk, and recovers from that backup */
  async backUp(): Promise<() => Promise<void>> {
    const organization = this.nodes.genesis.organizations[NMI]?.id ?? ''
    const folder = this.newFolder()
    mkdirSync(folder)
    const places: Readonly<Record<string, readonly string[]>> = {
      CONFIG: ['--config', join(this.nodes.folder, organization, 'config.json')],
      GENESIS: ['--genesis', this.nodes.genesisPath],
      KEY: ['--key', this.nodes.adminKeyFile(organization)],
    }
    const etalon = async (line: string): Promise<string> => {
      const args = line.split(' ').flatMap((word) => places[word] ?? word.replace(/^\//, `${folder}/`))
      const { exit, stdout, stderr } = await inProcess(...args)
      expect(exit, stderr).toBe(0)
      return stdout
    }
    // A final block is written a little later, and only then does a backup have it.
    const height = await this.client().height()
    do rmSync(join(folder, 'backup'), { recursive: true, force: true })
    while (JSON.parse(await etalon('backup CONFIG --out /backup --json')).height < height)
    return async () => {
      await this.nodes.stop(0)
      rmSync(join(this.nodes.folder, organization, 'data'), { recursive: true })
      await etalon('restore /backup CONFIG')
      await etalon('recovery key CONFIG --out /candidate')
      await etalon('recovery draft /candidate --reason lost GENESIS --out /statement')
      await etalon('recovery sign /statement KEY GENESIS --out /signed')
      await etalon('recovery combine /signed GENESIS --out /recovery')
      await etalon('recovery apply /recovery CONFIG --yes')
      await this.nodes.start(0)
    }
  }

  /** Returns a function that counts the records which the ledger has anchored from now on. */
  async counting(): Promise<() => Promise<number>> {
    const client = this.client()
    const from = (await client.height()) + 1
    return async () => {
      const heights = Array.from({ length: (await client.height()) + 1 - from }, (_, i) => from + i)
      const blocks = await Promise.all(heights.map((height) => client.block(height)))
      const events = blocks.flatMap(({ transactions }) => transactions.flatMap((it) => it.events))
      const anchored = events.filter(({ name }) => name.endsWith('anchored'))
      return anchored.reduce((sum, { data }) => sum + ((data as { count?: number }).count ?? 1), 0)
    }
  }

  /** Starts a gateway with an archive of its own, which ends the current one of the utility. */
  async startArchive(options: Partial<GatewayOptions> = {}): Promise<Caller> {
    const gateway = await this.start(options)
    const { value } = await this.client().state('pki/archives/utility', { minHeight: await this.client().height() })
    const { archive = 0 } = (value ?? {}) as { archive?: number }
    expect(await gateway.json(`/v1/archive?replace=${archive}`, 'POST')).toEqual({ archive: archive + 1 })
    return gateway
  }

  /** Fetches a series, and verifies it. */
  async series(gateway: Caller, path: string): Promise<SeriesVerdict & { readonly text: string }> {
    const answer = await fetch(gateway.url + path)
    const text = await answer.text()
    expect(answer.status, text).toBe(200)
    return { ...(await readSeries(new LightClient(this.nodes.genesis, nativeSuite), nativeSuite, text)), text }
  }

  /** Expects a series without any fault, except that `startArchive` has opened the archive after its period. */
  async expectSeries(gateway: Caller, meter: Meter, records: number): Promise<void> {
    const series = await this.series(gateway, during(meter, 'series', 1, records))
    expect(series).toMatchObject({ valid: true, records })
    expect(codesOf(series).filter((code) => code !== 'other-archive')).toEqual([])
  }

  verify(proof: string): ReturnType<typeof verifyEvidence> {
    return verifyEvidence(proof, { genesis: this.nodes.genesis })
  }
}
