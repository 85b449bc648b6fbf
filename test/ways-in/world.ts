import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { vi } from 'vitest'
import { hasPostgres, Postgres } from '../../bench/feed/postgres.ts'
import { LocalAuthority } from '../../bench/timestamp/authority.ts'
import { createProgram } from '../../src/cli/program.ts'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { reading } from '../apps/gateway/support.ts'
import { eventually } from '../support/eventually.ts'
import { RealNetwork } from '../support/real-network.ts'
import { MAIN } from '../support/real-node.ts'
import { writeCertificate } from '../support/tls-files.ts'
import { BILLED_RECORDS, EXAMPLES, etalon, SPARE, write, writeHistory, writeOperatorFiles } from './history.ts'
import { nameIn, type Way } from './way.ts'

/** The history is this old, so that a replica may prune it at once. A replica would doubt a jump of five minutes. */
const AGE_MS = 240_000
const PRUNING = { retainBlocks: 5, snapshotEveryBlocks: 5, pruneWaitMs: 0 }

/** Returns the long options of every command that does something, by its name. */
async function listCommands(): Promise<Map<string, readonly string[]>> {
  const found = new Map<string, readonly string[]>()
  const visit = (command, path: readonly string[]): void => {
    const options = command.options.map(({ long }) => long)
    if (command._actionHandler) found.set(path.join(' '), options)
    for (const sub of command.commands) visit(sub, [...path, sub.name()])
  }
  visit(await createProgram(), [])
  return found
}

export const COMMAND_OPTIONS = await listCommands()

/** A network of four with a history in every contract, copies of it that have fallen behind, and their files. */
export class World {
  readonly #root = mkdtempSync(join(tmpdir(), 'etalon-ways-'))
  readonly #files = join(this.#root, 'files')
  readonly compileCache = join(this.#root, 'compile-cache')
  readonly untrusted = writeCertificate(this.#root, 'replica')
  values: Record<string, string> = {}
  live: RealNetwork
  /** One replica runs in each copy. Two that heard each other would know that no quorum is left. */
  stale: readonly RealNetwork[] = []
  deadUrl = ''
  gatewayUrl = ''
  #authority: LocalAuthority
  #postgres: Postgres | undefined
  #gateway: ChildProcess | undefined
  #runs = 0

  get currentUrls(): readonly string[] {
    return this.live.urls().slice(0, 3)
  }

  get prunedUrl(): string {
    return this.live.node(3).url
  }

  get staleUrls(): readonly string[] {
    return this.stale.flatMap((network) => network.urls())
  }

  /** The servers that are no replicas. */
  get directAddresses(): readonly string[] {
    return [this.values.TSA, this.values.DATABASE].flatMap((url) => (url ? new URL(url).host : []))
  }

  /** Returns the organization whose replica has an address. */
  ownerOf(url: string): string | undefined {
    return [this.live, ...this.stale].flatMap((it) => it.running()).find((node) => node.url === url)?.organization
  }

  optionsOf(way: Way): readonly string[] {
    return COMMAND_OPTIONS.get(nameIn([...COMMAND_OPTIONS.keys()], way) ?? '') ?? []
  }

  async start(): Promise<void> {
    const home = process.cwd()
    mkdirSync(this.#files)
    process.chdir(this.#files)
    try {
      await this.#writeHistory()
      await this.#startNetworks()
      await this.#startServices()
    } finally {
      vi.restoreAllMocks()
      vi.unstubAllEnvs()
      process.chdir(home)
    }
  }

  async #writeHistory(): Promise<void> {
    const { now } = Date
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() - AGE_MS)
    this.live = await RealNetwork.start(4, { folder: join(this.#root, 'live') })
    cpSync(this.live.genesisPath, 'genesis.json')
    for (const { id } of this.live.genesis.organizations) cpSync(this.live.adminKeyFile(id), `${id}.key.json`)
    vi.stubEnv('ETALON_URL', this.live.urls().join(' '))
    vi.stubEnv('ETALON_GENESIS', 'genesis.json')
    vi.stubEnv('XDG_STATE_HOME', this.#root)
    this.values = await writeHistory(this.live)
    const height = await this.live.height()
    await Promise.all(this.live.running().map((node) => node.reaches(height)))
    await this.live.stop()
    clock.mockRestore()
  }

  async #startNetworks(): Promise<void> {
    const [live, stopped, ...stale] = ['live', 'stopped', 'stale-1', 'stale-2'].map((name) => join(this.#root, name))
    for (const copy of [stopped, ...stale]) cpSync(live, copy, { recursive: true })
    await etalon(`keys add --config ${stale[0]}/nmi/config.json --public next.json`)
    await writeOperatorFiles(stopped)
    // All get new ports, so the stale replicas find no quorum.
    this.stale = await Promise.all(stale.map((folder) => RealNetwork.found(4, { folder })))
    this.live = await RealNetwork.found(4, { folder: live })
    this.live.node(3).configure(PRUNING)
    await Promise.all([this.live.start(), ...this.stale.map((network, i) => network.start(i + 1))])
    vi.stubEnv('ETALON_URL', this.currentUrls.join(' '))
    await eventually(async () => {
      await this.live.node(0).append('later')
      return (await fetch(`${this.prunedUrl}/v1/blocks/${this.values.HEIGHT}`)).status === 410
    }, 'replica 3 has pruned the history')
    for (const node of this.stale.flatMap((it) => it.running()))
      await node.until(({ staleCode }) => staleCode === 'cut-off', 'is cut off')
  }

  async #startServices(): Promise<void> {
    this.#authority = await LocalAuthority.start()
    cpSync(this.#authority.rootPath, 'tsa.pem')
    this.#postgres = hasPostgres ? await Postgres.start() : undefined
    this.deadUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`
    Object.assign(this.values, { TSA: this.#authority.url, DATABASE: this.#postgres?.url() ?? '', EXAMPLES })
    this.values.OTHER = this.currentUrls[1]
    await etalon(`timestamp --data stamps --tsa ${this.#authority.url} --tsa-trust tsa.pem --once`)

    write('operator.token', 't'.repeat(43))
    await this.#startGateway()
    const post = (path: string, body = '') =>
      fetch(this.gatewayUrl + path, { method: 'POST', body, headers: { authorization: `Bearer ${'t'.repeat(43)}` } })
    await eventually(async () => (await post('/v1/records', BILLED_RECORDS)).status === 200, 'the gateway has records')
    await eventually(async () => (await post('/v1/closings')).ok, 'the gateway has closed')
    await this.#stopGateway()
    cpSync(join(this.#root, 'gateway'), 'gateway', { recursive: true })
    await etalon('gateway backup --data gateway --out gateway-backup')
    await this.#startGateway()
  }

  async #startGateway(): Promise<void> {
    const options = '--port 0 --workers 0 --wait 100ms --close-every 0d --json --key utility.key.json'.split(' ')
    const args = [MAIN, 'gateway', '--data', join(this.#root, 'gateway'), '--operator-token-file', 'operator.token']
    const gateway = spawn(process.execPath, [...args, ...options], { stdio: ['ignore', 'pipe', 'ignore'] })
    this.#gateway = gateway
    this.gatewayUrl = JSON.parse(`${(await once(gateway.stdout, 'data'))[0]}`).url
    await eventually(async () => (await fetch(`${this.gatewayUrl}/v1/health`)).ok, 'the gateway is healthy')
  }

  async #stopGateway(): Promise<void> {
    if (this.#gateway?.kill()) await once(this.#gateway, 'exit')
  }

  /** Makes a folder for one run, and fills in the values of a line. */
  prepare(line: string, more: Readonly<Record<string, string>> = {}) {
    const number = 1_000 + ++this.#runs
    const folder = join(this.#root, `run-${number}`)
    cpSync(this.#files, folder, { recursive: true })
    write(join(folder, `scales-${number}.csv`), `instrument,type\nA-${number},scale\nB-${number},scale\n`)
    write(
      join(folder, `stations-${number}.csv`),
      `id,name,address,city\n${number}9,Station ${number},${number} Mill Road,Exampleton\n`,
    )
    write(join(folder, `inbox-${number}/record.ocmf`), reading(SPARE, number))
    if (/\$(STOPPED|EMPTY)/.test(line)) cpSync(join(this.#root, 'stopped'), join(folder, 'net'), { recursive: true })
    if (line.includes('$EMPTY')) rmSync(join(folder, 'net/nmi/data'), { recursive: true })
    const ahead = this.live.node(0).parts.replica.status().finalized + 3
    const values = {
      ...this.values,
      ...more,
      STOPPED: 'net',
      EMPTY: 'net/nmi',
      NOW: new Date().toISOString(),
      AHEAD: ahead,
    }
    const filled = line.replaceAll('#', `${number}`).replaceAll(/\$([A-Z0-9]+)/g, (_, name) => values[name])
    return { folder, words: filled.split(' ') }
  }

  async close(): Promise<void> {
    await this.#stopGateway()
    await Promise.all([
      this.live?.close(),
      ...this.stale.map((it) => it.close()),
      this.#authority?.close(),
      this.#postgres?.remove(),
    ])
    rmSync(this.#root, { recursive: true, force: true })
  }
}
