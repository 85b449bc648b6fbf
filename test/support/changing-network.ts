import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.js'
import { EtalonClient, type VerifiedReceipt } from '../../src/client/index.js'
import { observerProposal } from '../../src/contracts/governance/v2-5/records.js'
import { governanceKeys, type ProposalRecord } from '../../src/contracts/index.js'
import { type NodeConfigFile, readConfig } from '../../src/node/config/config.js'
import { LiveOptions } from '../../src/node/config/live-options.js'
import { createDevelopmentNetwork, type MemberKeyFile } from '../../src/node/config/network-files.js'
import { startNode } from '../../src/node/create-node.js'
import { generateReplicaKeys, readReplicaKeys, writeReplicaKeys } from '../../src/node/keys/keystore.js'
import { publicPartOfReplica } from '../../src/node/keys/replica-part.js'
import { createSigner } from '../../src/node/keys/signer.js'
import { freePorts } from '../../src/node/local-ports.js'
import type { Genesis, NetworkParameters } from '../../src/protocol/types/index.js'
import { observerId } from '../../src/protocol/types/observer.js'
import type { ReplicaStatus } from '../../src/replica/index.js'
import { inProcess, lastJson } from '../cli/support.js'
import { eventually } from './processes.js'

const addressAt = (port: number | undefined): string => `/ip4/127.0.0.1/tcp/${port}`

type ConfigChanges = { readonly [Name in keyof NodeConfigFile]?: NodeConfigFile[Name] | undefined }

/** One replica's folder, and what its operator can do with it. */
export class Site {
  readonly folder: string
  readonly organization: string
  /** Messages and fields of its log, one line each. */
  readonly log: string[] = []
  /** Folder of a released build to run in a process. Without one, this checkout runs in the test's process. */
  build: string | undefined
  #running: { stop(): Promise<unknown>; reload?(): void } | undefined

  constructor(folder: string, organization: string) {
    this.folder = folder
    this.organization = organization
  }

  path(name = 'config.json'): string {
    return join(this.folder, name)
  }

  get config(): NodeConfigFile {
    return JSON.parse(readFileSync(this.path(), 'utf8'))
  }

  get id(): number {
    return this.config.replica
  }

  get url(): string {
    return `http://127.0.0.1:${this.config.api.port}`
  }

  get address(): string {
    return this.config.listen[0] ?? ''
  }

  get isRunning(): boolean {
    return this.#running !== undefined
  }

  publicPart() {
    return publicPartOfReplica(readReplicaKeys(this.path('keys.json')))
  }

  /** Changes the config, and reloads it if the replica runs in this process. */
  configure(changes: ConfigChanges): this {
    writeFileSync(this.path(), JSON.stringify({ ...this.config, ...changes }))
    this.#running?.reload?.()
    return this
  }

  async start(): Promise<void> {
    if (this.build !== undefined) return await this.#spawn(this.build)
    const write = (fields: object, message: string) => void this.log.push(`${message} ${JSON.stringify(fields)}`)
    const logger = { level: 'info', debug() {}, info: write, warn: write, error: write }
    const config = readConfig(this.path())
    const live = new LiveOptions(config)
    const node = await startNode(config, { logger, live })
    this.#running = { stop: () => node.stop(), reload: () => live.reload(this.path(), logger) }
  }

  async #spawn(build: string): Promise<void> {
    const child = spawn(process.execPath, [join(build, 'dist/bundle/cli/main.js'), 'start', this.path()])
    const closed = once(child, 'close')
    child.stdout.resume()
    child.stderr.on('data', (lines) => this.log.push(String(lines).trimEnd()))
    this.#running = { stop: () => (child.kill('SIGTERM') ? closed : Promise.resolve()) }
    await this.until(() => true, 'starts')
  }

  async stop(): Promise<void> {
    const running = this.#running
    this.#running = undefined
    await running?.stop()
  }

  remove(...names: readonly string[]): void {
    for (const name of names) rmSync(this.path(name), { recursive: true, force: true })
  }

  async loseDisk(): Promise<void> {
    await this.stop()
    this.remove('data')
  }

  /** Stops the replica and gives it another address for peers. Nobody is told. */
  async move(): Promise<void> {
    await this.stop()
    this.configure({ listen: (await freePorts(1)).map(addressAt) })
  }

  async get<T>(path: string): Promise<T> {
    return (await (await fetch(this.url + path)).json()) as T
  }

  status(): Promise<ReplicaStatus> {
    return this.get('/v1/status')
  }

  health(): Promise<{ readonly healthy: boolean; readonly advice?: string; readonly silent: readonly object[] }> {
    return this.get('/v1/health')
  }

  until(condition: (status: ReplicaStatus) => boolean | Promise<boolean>, what: string): Promise<void> {
    return eventually(async () => condition(await this.status()), `replica ${this.id} ${what}`)
  }
}

export interface ChangingOptions {
  readonly voters: number
  readonly parameters?: Partial<NetworkParameters>
  /** Options of every replica. */
  readonly config?: ConfigChanges
  /** Writes the founders' files. */
  readonly found?: typeof createDevelopmentNetwork
}

/** A network with real disks and sockets whose replicas come and go. No config has `peers` unless a test adds it. */
export class ChangingNetwork {
  readonly folder = mkdtempSync(join(tmpdir(), 'etalon-changing-'))
  readonly genesisPath = join(this.folder, 'genesis.json')
  readonly sites: Site[] = []
  voters: readonly Site[] = []
  readonly #config: ConfigChanges
  #nextId = 0

  private constructor(config: ConfigChanges) {
    // The worker is not compiled when tests run from the sources.
    this.#config = { verifyWorkers: 0, ...config }
  }

  /** Founds a network whose replicas have not started. */
  static async found(options: ChangingOptions): Promise<ChangingNetwork> {
    const { voters, parameters, config = {}, found = createDevelopmentNetwork } = options
    const network = new ChangingNetwork(config)
    const free = await freePorts(2 * voters)
    const { replicas } = await found({
      folder: network.folder,
      replicas: voters,
      ports: Array.from({ length: voters }, (_, i) => ({ p2p: free[2 * i] ?? 0, api: free[2 * i + 1] ?? 0 })),
      createdMs: Date.now(),
      // A view ends, and a replica with a lost disk votes again, after few blocks.
      parameters: { window: 2, ...parameters },
    })
    network.voters = replicas.map(({ folder, organization }) =>
      new Site(folder, organization).configure(network.#config),
    )
    network.sites.push(...network.voters)
    network.#nextId = voters
    return network
  }

  get genesis(): Genesis {
    return JSON.parse(readFileSync(this.genesisPath, 'utf8'))
  }

  get running(): readonly Site[] {
    return this.voters.filter(({ isRunning }) => isRunning)
  }

  /** Runs a command that must succeed. */
  async etalon(...args: readonly string[]): Promise<Readonly<Record<string, unknown>>> {
    const outcome = await inProcess(...args, '--json')
    expect(outcome.exit, `${args.join(' ')}: ${outcome.stdout}${outcome.stderr}`).toBe(0)
    return lastJson(outcome)
  }

  #adminKey(organization: string): string {
    return join(this.folder, organization, 'admin.key.json')
  }

  client(organization = this.voters[0]?.organization ?? '', sites = this.running): EtalonClient {
    const { publicKey, seed } = JSON.parse(readFileSync(this.#adminKey(organization), 'utf8')) as MemberKeyFile
    const signer = { keyType: 'ed25519', publicKey, sign: createSigner(Buffer.from(seed, 'hex')).sign } as const
    const urls = sites.map(({ url }) => url)
    return new EtalonClient({ genesis: this.genesis, urls, identity: { organization, signer }, suite: nativeSuite })
  }

  /** Repeats a call that has expired, because it was not executed. */
  async submit(contract: string, method: string, args: unknown, organization?: string) {
    for (;;) {
      try {
        const receipt = await this.client(organization).submit<string, string>(contract, method, args)
        expect(receipt.code).toBe('')
        return receipt
      } catch (error) {
        if ((error as { readonly code?: string }).code !== 'transaction/expired') throw error
      }
    }
  }

  /** Adds an entry. It tries again while the network has no quorum, because a second entry does no harm. */
  async append(): Promise<VerifiedReceipt> {
    const entry = { category: 'calibration', subject: 'meter-1', payload: 'checked' }
    const receipts: VerifiedReceipt[] = []
    await eventually(async () => {
      receipts.push(await this.submit('logbook', 'append', entry))
      return true
    }, 'a new block')
    return receipts[0] as VerifiedReceipt
  }

  /** Adds a block, and waits until the replicas have it, are healthy, and are connected to all running voters. */
  async settle(sites = this.running): Promise<void> {
    const { height } = await this.append()
    for (const site of sites) {
      const others = this.running.filter((voter) => voter !== site).map(({ id }) => id)
      await site.until(({ finalized }) => finalized >= height, `reaches block ${height}`)
      await site.until(({ connected }) => others.every((id) => connected.includes(id)), `connects to ${others}`)
      const votes = (status: ReplicaStatus) => !this.voters.includes(site) || status.silent === undefined
      await site.until(async (status) => votes(status) && (await site.health()).healthy, 'is healthy')
    }
  }

  /** Proposes changes, and waits until the organizations have approved them. */
  async decide(changes: readonly object[], meanwhile?: () => Promise<unknown>): Promise<void> {
    const args = { title: 'a change', changes, expiresMs: Date.now() + 3_600_000 }
    const { proposal } = (await this.submit('governance', 'propose', args)).result as { readonly proposal: number }
    const read = async (key: string) => (await this.client().state(key)).value
    await meanwhile?.()
    // A replica that has not announced its next key would keep its old one.
    for (const { id } of this.running)
      await eventually(async () => (await read(governanceKeys.nextKey(id))) !== undefined, `the next key of ${id}`)
    for (const { organization } of this.voters) {
      const { result } = await this.submit('governance', 'vote', { proposal, approve: true }, organization)
      const { approvals, needed } = result as { readonly approvals: number; readonly needed: number }
      if (approvals >= needed) break
    }
    const isApproved = async () => ((await read(governanceKeys.proposal(proposal))) as ProposalRecord).status
    await eventually(async () => (await isApproved()) === 'approved', `the approval of proposal ${proposal}`)
  }

  /** Like `decide`, and waits until the running ones of the next voters are in the new view. */
  async changeView(changes: readonly object[], next = this.voters, meanwhile?: () => Promise<unknown>): Promise<void> {
    const before = Math.max(...(await Promise.all(this.running.map(async (site) => (await site.status()).view))))
    await this.decide(changes, meanwhile)
    this.voters = next
    for (const site of this.running) await site.until(({ view }) => view > before, `enters view ${before + 1}`)
  }

  async #newSite(organization: string, idOf: (peerId: string) => number, listens: boolean): Promise<Site> {
    const site = new Site(join(this.folder, `site-${this.sites.length}`), organization)
    const [port, p2p] = await freePorts(2)
    mkdirSync(site.folder, { mode: 0o700 })
    writeReplicaKeys(site.path('keys.json'), generateReplicaKeys())
    const replica = idOf((await site.publicPart()).peerId)
    const files = { genesis: '../genesis.json', keys: 'keys.json', data: 'data' }
    const ports = { listen: listens ? [addressAt(p2p)] : [], api: { host: '127.0.0.1', port } }
    const config = { format: 'etalon-config-1', replica, organization, ...files, ...ports, ...this.#config }
    writeFileSync(site.path(), JSON.stringify(config))
    this.sites.push(site)
    return site
  }

  /** Returns the folder of an observer that has not started, and that no vote has admitted. */
  async newObserver(): Promise<Site> {
    return (await this.#newSite(this.voters[0]?.organization ?? '', observerId, false)).configure({ observer: {} })
  }

  async admit(...observers: readonly Site[]): Promise<void> {
    for (const site of observers) {
      const { peerId } = await site.publicPart()
      await this.decide([observerProposal({ addObserver: { organization: site.organization, peerId } })])
    }
  }

  /**
   * Replaces a voter by one with new keys, a new number and a new address, and switches the old one off for good.
   * @param isReady the organizations wait for it before they vote
   */
  async replace(old: Site, config: ConfigChanges, isReady?: (site: Site) => Promise<void>): Promise<Site> {
    const { organization } = old
    const site = (await this.#newSite(organization, () => this.#nextId++, true)).configure(config)
    const add = { kind: 'add', organization, ...(await site.publicPart()), addresses: [site.address] }
    const next = this.voters.map((voter) => (voter === old ? site : voter))
    await this.changeView([{ kind: 'remove', replica: old.id }, add], next, () =>
      site.start().then(() => isReady?.(site)),
    )
    await old.stop()
    return site
  }

  /** Gives a voter a new consensus key by a vote, as after a theft. */
  async rotate(site: Site): Promise<void> {
    await site.stop()
    await this.etalon('keys', 'add', '--config', site.path(), '--public', site.path(`key-${site.log.length}.json`))
    const { consensusKey } = await site.publicPart()
    await site.start()
    await this.changeView([{ kind: 'rotate', replica: site.id, consensusKey }])
  }

  /** Stops the voters and begins a new view by a statement. Some may have lost their key files, and so their transport keys. */
  async recover(withoutKeys: readonly Site[] = []): Promise<void> {
    for (const site of this.voters) await site.stop()
    for (const site of withoutKeys) {
      await site.loseDisk()
      site.remove('keys.json', 'keys.json.used')
      writeReplicaKeys(site.path('keys.json'), generateReplicaKeys())
    }
    const folder = mkdtempSync(join(this.folder, 'recovery-'))
    const file = (name: string) => join(folder, `${name}.json`)
    const genesis = ['--genesis', this.genesisPath]
    for (const site of this.voters)
      await this.etalon('recovery', 'key', '--config', site.path(), '--out', file(site.organization))
    const candidates = this.voters.map(({ organization }) => file(organization))
    await this.etalon('recovery', 'draft', ...candidates, '--reason', 'a fire', '--out', file('0'), ...genesis)
    for (const [i, { organization }] of this.voters.entries()) {
      const key = ['--key', this.#adminKey(organization)]
      await this.etalon('recovery', 'sign', file(`${i}`), ...key, '--out', file(`${i + 1}`), ...genesis)
    }
    for (const site of this.voters)
      await this.etalon('recovery', 'apply', file(`${this.voters.length}`), '--config', site.path(), '--yes')
  }

  /** @param showsLogs whether to print the end of each log, after a failure */
  async close(showsLogs = false): Promise<void> {
    for (const site of showsLogs ? this.sites : []) {
      const health = site.isRunning ? await site.health().catch(String) : 'stopped'
      console.error([`== replica ${site.id}: ${JSON.stringify(health)}`, ...site.log.slice(-25)].join('\n'))
    }
    await Promise.all(this.sites.map((site) => site.stop()))
    rmSync(this.folder, { recursive: true, force: true })
  }
}
