import { randomInt } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { MemoryLevel } from 'memory-level'
import { fromHex, toHex } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { ed25519PublicKey } from '../../src/base/crypto/native-keys.ts'
import { type CoreTimings, DEFAULT_TIMINGS } from '../../src/consensus/index.ts'
import {
  BUILT_IN_CONTRACTS,
  createRuntime,
  governanceKeys,
  type ProposalRecord,
  type Runtime,
} from '../../src/contracts/index.ts'
import {
  type ClientSigner,
  type EncodedTransaction,
  EtalonClient,
  encodeCall,
  type Identity,
} from '../../src/entries/client.ts'
import { type Database, nodeLogFileSystem, openLedger, openWriteAheadLog } from '../../src/ledger/index.ts'
import { type Api, type ApiOptions, createApi } from '../../src/node/api/index.ts'
import { createSigner } from '../../src/node/keys/signer.ts'
import { CounterMap } from '../../src/node/monitoring/counters.ts'
import { genesisBlock } from '../../src/node/storage/genesis-block.ts'
import { inlineVerifier } from '../../src/node/workers/inline-verifier.ts'
import { decodeReceipt } from '../../src/protocol/codec/block.ts'
import { DEFAULT_PARAMETERS, networkIdOf, validityMs } from '../../src/protocol/codec/genesis.ts'
import type { Status } from '../../src/protocol/codec/peer-status.ts'
import { decodeLogRecord } from '../../src/protocol/codec/wal.ts'
import type { Clock, KeyRing, Ledger, Logger, Signer, Transport, WriteAheadLog } from '../../src/protocol/ports.ts'
import { type Genesis, ROLES } from '../../src/protocol/types/index.ts'
import { observerId } from '../../src/protocol/types/observer.ts'
import {
  type CheckpointSource,
  contextOf,
  DEFAULT_LANE,
  DEFAULT_PROPOSALS,
  type Forwarder,
  type Outcome,
  type PeerBudgetOptions,
  Replica,
  type ReplicaEvent,
  type SnapshotOptions,
} from '../../src/replica/index.ts'
import type { LogHolds } from '../../src/replica/sync/history/log-holds.ts'
import { createMemoryNetwork, type MemoryNetwork } from './memory-transport.ts'
import { remembered } from './remembered.ts'
import { pause, skippingClock } from './skipping-clock.ts'
import { claimsOf } from './status-claims.ts'

export const silent: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
}

/** Returns a different 32-byte seed for each text. For tests only. */
export const testSeed = (text: string): Uint8Array => nativeSuite.sha256(new TextEncoder().encode(`seed ${text}`))

export const testSigner = remembered((text: string): ClientSigner & Signer => {
  const seed = testSeed(text)
  return { keyType: 'ed25519', publicKey: toHex(ed25519PublicKey(seed)), sign: createSigner(seed).sign }
})

/** One organization per replica, each with all roles, an admin key and a client key. */
export function testGenesis(n: number, changes: Partial<Genesis['parameters']> = {}, organizations = n): Genesis {
  const ids = Array.from({ length: n }, (_, id) => id)
  return {
    format: 'etalon-genesis-1',
    network: 'test',
    createdMs: 1_700_000_000_000,
    organizations: Array.from({ length: organizations }, (_, id) => ({
      id: `org${id}`,
      name: `Organization ${id}`,
      roles: ROLES,
      members: [
        { name: 'admin', keyType: 'ed25519', publicKey: testSigner(`admin ${id}`).publicKey, kind: 'admin' },
        { name: 'client', keyType: 'ed25519', publicKey: testSigner(`client ${id}`).publicKey, kind: 'client' },
      ],
    })),
    replicas: ids.map((id) => ({ id, ...testReplica(id) })),
    parameters: { ...DEFAULT_PARAMETERS, ...changes },
  }
}

/** Fields of a proposal to add a replica. */
export const testReplica = (id: number) => ({
  organization: `org${id}`,
  consensusKey: testSigner(`replica ${id}`).publicKey,
  peerId: `12D3KooW${`${id}`.replaceAll('0', 'a').padStart(44, 'P')}`,
  addresses: [`/memory/${id}`],
})

export interface InProcessReplica {
  readonly replica: Replica
  readonly ledger: Ledger
  readonly runtime: Runtime
  readonly counters: CounterMap
  readonly transport: Transport
}

/** Result of an executed call. */
export interface ReceiptOutcome {
  readonly height: number
  readonly code: string
  readonly result: unknown
}

const NEVER_MS = 1_000_000

/** Timeouts that never expire, so that no leader is replaced because the machine is slow. */
export const PATIENT: Partial<CoreTimings> = {
  turnMs: NEVER_MS,
  finishMs: NEVER_MS,
  paceTurnMs: NEVER_MS,
  paceFinishMs: NEVER_MS,
  timeoutMsMax: NEVER_MS,
}

/** Long, so that no transaction of a test expires because the machine is slow. */
const DEDUP_WINDOW_MS = 600_000

/** Adds a random time up to this to each write to a ledger, ms. It exposes tests that mistake final for written. */
const LEDGER_JITTER_MS = Number(process.env.ETALON_TEST_LEDGER_JITTER_MS ?? 0)

/** Bearer token of the client that the served replicas vouch for. */
export const TEST_TOKEN = 'token-of-the-meter-reader'
export const TEST_CLIENT = 'meter-reader'

export interface StartOptions {
  readonly checkpoints?: CheckpointSource
  readonly forwarder?: Forwarder
  readonly abstains?: boolean
  readonly firstStart?: boolean
  readonly abandonedHeader?: string
  readonly sandboxProblem?: string
  /** Starts it as `etalon init observer` would, under the number of its transport key. */
  readonly observer?: { readonly allowSnapshots?: boolean }
  /** Instead of those of the network. */
  readonly timings?: CoreTimings
  /** Instead of those of the network. */
  readonly snapshots?: SnapshotOptions
  /** Called with the warnings of the replica. */
  readonly warn?: Logger['warn']
  readonly observe?: (event: ReplicaEvent) => void
  readonly logsOf?: (ledger: Ledger, runtime: Runtime) => LogHolds
  /** Replaces the contract runtime with that of another release. */
  readonly release?: (runtime: Runtime) => Runtime
}

/**
 * Replicas in this process that are connected by a memory transport. Their logs and ledgers are real, but kept in
 * memory, and survive restarts.
 */
export class InProcessNetwork {
  readonly genesis: Genesis
  readonly network: MemoryNetwork = createMemoryNetwork()
  readonly folder = mkdtempSync(join(tmpdir(), 'etalon-test-'))
  readonly replicas: (InProcessReplica | undefined)[]
  /** Duration of writing a run of blocks to a ledger, in ms. */
  ledgerWriteDelayMs = 0
  /** Duration of a sync of the log of a replica, in ms. */
  logSyncDelayMs = 0
  /** Free disk space that every replica sees. */
  freeBytes = 2 ** 40
  /** For tests that sign with the keys of correct replicas: replicas started from now on ignore such votes. */
  ignoresOwnVotes = false
  /** For replicas started from now on. */
  snapshots: SnapshotOptions = {}
  contracts = BUILT_IN_CONTRACTS
  /** Budgets of peers, for replicas started from now on. */
  budgets: Partial<PeerBudgetOptions> = {}
  /** Set these before any replica starts. */
  clock: Clock = skippingClock
  logFiles = nodeLogFileSystem
  readonly #databases: Database[]
  readonly timings: CoreTimings
  readonly #apis: Api[] = []
  readonly #keys: TestKeyRing[] = []
  readonly #starts: number[] = []

  constructor(
    n: number,
    timings: Partial<CoreTimings> = {},
    parameters: Partial<Genesis['parameters']> = {},
    organizations = n,
  ) {
    this.genesis = testGenesis(n, { dedupWindowMs: DEDUP_WINDOW_MS, ...parameters }, organizations)
    this.timings = { ...DEFAULT_TIMINGS, ...timings }
    this.replicas = Array.from({ length: n }, () => undefined)
    this.#databases = Array.from({ length: organizations }, () => newDatabase(() => this.ledgerWriteDelayMs))
  }

  static async start(n: number, timings: Partial<CoreTimings> = {}): Promise<InProcessNetwork> {
    const network = new InProcessNetwork(n, timings)
    await Promise.all(network.replicas.map((_, id) => network.start(id)))
    return network
  }

  get(id: number): InProcessReplica {
    const replica = this.replicas[id]
    if (replica === undefined) throw new Error(`replica ${id} is not running`)
    return replica
  }

  async start(
    id: number,
    {
      checkpoints,
      forwarder,
      warn = silent.warn,
      release = (runtime) => runtime,
      logsOf,
      ...options
    }: StartOptions = {},
  ): Promise<InProcessReplica> {
    const { genesis } = this
    const part = testReplica(id)
    const info = { id: options.observer === undefined ? id : observerId(part.peerId), ...part }
    const context = contextOf(genesis, info, nativeSuite)
    const runtime = release(createRuntime({ contracts: this.contracts, suite: nativeSuite, genesis }))
    const ledger = await this.openLedger(id)
    const log = await openWriteAheadLog({ path: this.logPath(id), fileSystem: this.logFiles })
    const wal = slowSync(log, () => this.logSyncDelayMs)
    const counters = new CounterMap()
    const transport = this.network.transport({
      self: id,
      peerId: info.peerId,
      networkId: 'test',
      peers: genesis.replicas,
    })
    const verifier = inlineVerifier(nativeSuite)
    const disk = { freeBytes: async () => this.freeBytes }
    const keys = this.keys(id)
    const modules = { clock: this.clock, keys, verifier, transport, wal, ledger, runtime, counters, disk }
    const make = () =>
      new Replica(
        context,
        {
          ...modules,
          logs: logsOf?.(ledger, runtime),
          checkpoints,
          forwarder,
          suite: nativeSuite,
          logger: { ...silent, warn },
        },
        {
          timings: this.timings,
          lane: DEFAULT_LANE,
          ...DEFAULT_PROPOSALS,
          snapshots: this.snapshots,
          budgets: this.budgets,
          firstStart: this.#starts[id] === undefined,
          start: this.#nextStart(id),
          instance: randomInt(1, 2 ** 47),
          peerId: info.peerId,
          audits: true,
          ignoresOwnVotes: this.ignoresOwnVotes,
          ...options,
        },
      )
    const replica = await closingOnFailure(make, wal, ledger)
    await replica.start()
    const running = { replica, ledger, runtime, counters, transport }
    this.replicas[id] = running
    return running
  }

  /** Waits until a condition holds, in the way that suits `clock`. */
  until(condition: () => boolean, what: string): Promise<void> {
    return until(condition, what)
  }

  /**
   * Waits until these replicas have written all blocks that are final at one of them. A receipt comes earlier.
   * @returns the height of the last block
   */
  async written(ids: readonly number[]): Promise<number> {
    const height = Math.max(...ids.map((id) => this.get(id).replica.status().finalized))
    await this.until(
      () => ids.every((id) => this.get(id).ledger.tip().header.height >= height),
      `block ${height} is written`,
    )
    return height
  }

  /** Returns the ledger of a stopped replica. */
  async openLedger(id: number): Promise<Ledger> {
    const { genesis } = this
    const runtime = createRuntime({ contracts: this.contracts, suite: nativeSuite, genesis })
    return await openLedger({
      database: this.database(id),
      networkId: toHex(networkIdOf(nativeSuite.sha256, genesis)),
      genesis: genesisBlock(genesis, runtime),
      suite: nativeSuite,
      // So small that short tests write and merge runs of the transaction index.
      indexSizes: { transactionsMax: 8, blocksMax: 4, pageBits: 1, mergeBits: 1 },
    })
  }

  logPath(id: number): string {
    return join(this.folder, `wal-${id}`)
  }

  #nextStart(id: number): number {
    const start = (this.#starts[id] ?? 0) + 1
    this.#starts[id] = start
    return start
  }

  /** Of a replica. Kept across restarts. */
  keys(id: number): TestKeyRing {
    const keys = this.#keys[id] ?? new TestKeyRing(`replica ${id}`)
    this.#keys[id] = keys
    return keys
  }

  async stop(id: number): Promise<void> {
    const running = this.replicas[id]
    this.replicas[id] = undefined
    await running?.replica.stop()
  }

  /**
   * Stops a replica as a power failure would: it sends nothing more, and its log has no mark of an orderly stop. Its
   * promises are on disk.
   */
  async crash(id: number): Promise<void> {
    const others = this.replicas.map((_, other) => other).filter((other) => other !== id)
    for (const other of others) this.network.disconnect(id, other)
    await this.stop(id)
    await this.#eraseMark(id)
    for (const other of others) this.network.reconnect(id, other)
  }

  async #eraseMark(id: number): Promise<void> {
    const log = await openWriteAheadLog({ path: this.logPath(id), fileSystem: this.logFiles })
    await log.rewrite([...log.records()].filter((bytes) => decodeLogRecord(bytes)?.kind !== 'mark'))
    await log.close()
  }

  /** Serves the API of a running replica on a free port. */
  async serve(id: number, options: Partial<ApiOptions> = {}): Promise<string> {
    const { replica, ledger, runtime, counters } = this.get(id)
    const { context } = replica
    const modules = { replica, context, ledger, runtime, logger: silent, counters: () => counters.entries() }
    const authenticate = (token: string) => (token === TEST_TOKEN ? { client: TEST_CLIENT } : undefined)
    const api = await createApi({ host: '127.0.0.1', port: 0, reads: 'open', ...options }, { ...modules, authenticate })
    this.#apis.push(api)
    return api.url
  }

  /** Deletes the ledger and the log of a stopped replica. */
  loseDisk(id: number): void {
    this.loseLedger(id)
    rmSync(this.logPath(id), { force: true })
  }

  /** The database of the ledger of a replica. It is accessible while the replica is stopped. */
  database(id: number): Database {
    const database = this.#databases[id]
    if (database === undefined) throw new Error(`no replica ${id}`)
    return database
  }

  /** Replaces the ledger of a stopped replica with an empty one, and keeps its log. */
  loseLedger(id: number): void {
    this.#databases[id] = newDatabase(() => this.ledgerWriteDelayMs)
  }

  async close(): Promise<void> {
    await Promise.all(this.#apis.map((api) => api.close()))
    await Promise.all(this.replicas.map((_, id) => this.stop(id)))
    rmSync(this.folder, { recursive: true, force: true })
  }

  identity(organization: number, who = 'client'): Identity {
    return { organization: `org${organization}`, signer: testSigner(`${who} ${organization}`) }
  }

  /** Returns a client of the first organization, which waits long enough for a slow machine. */
  client(...urls: readonly string[]): EtalonClient {
    const { genesis } = this
    return new EtalonClient({ genesis, urls, identity: this.identity(0), suite: nativeSuite, timeoutMs: 200_000 })
  }

  get #validForMs(): number {
    return validityMs(this.genesis.parameters, 300_000)
  }

  async encode(identity: Identity, contract: string, method: string, args: unknown, validForMs = this.#validForMs) {
    const networkId = this.get(this.replicas.findIndex((replica) => replica !== undefined)).replica.context.networkId
    const call = { contract, method, args, validUntilMs: this.clock.nowMs() + validForMs }
    return await encodeCall({ networkId, sha256: nativeSuite.sha256 }, identity, call)
  }

  submit(id: number, transaction: EncodedTransaction, client?: string): Promise<Outcome> {
    const submitter = client === undefined ? {} : { client }
    return new Promise((resolve) => this.get(id).replica.submit(transaction.bytes, submitter, resolve))
  }

  /** Submits a call and waits for its receipt. Repeats a call that expired, because it was not executed. */
  async call(id: number, identity: Identity, contract: string, method: string, args: unknown): Promise<ReceiptOutcome> {
    const outcome = await this.submit(id, await this.encode(identity, contract, method, args))
    if (outcome.kind === 'refused' && outcome.code === 'transaction/expired')
      return await this.call(id, identity, contract, method, args)
    if (outcome.kind === 'refused') throw new Error(`${outcome.code}: ${outcome.detail}`)
    const { block, index } = outcome
    const receipt = decodeReceipt(block.receipts[index] ?? new Uint8Array())
    const result =
      receipt === undefined || receipt.result.length === 0
        ? undefined
        : JSON.parse(Buffer.from(receipt.result).toString())
    return { height: block.sealed.header.height, code: receipt?.code ?? '', result }
  }

  /**
   * Proposes changes of the view through replica 0, and lets organizations vote until they are approved.
   * @param proposed awaited before the votes
   */
  async changeView(
    changes: readonly object[],
    voters: readonly number[],
    proposed: () => Promise<void> = async () => undefined,
  ): Promise<void> {
    const govern = async (organization: number, method: string, args: unknown) => {
      const outcome = await this.call(0, this.identity(organization, 'admin'), 'governance', method, args)
      if (outcome.code !== '') throw new Error(outcome.code)
      return outcome.result as {
        readonly proposal: number
        readonly status?: string
        readonly approvals?: number
        readonly needed?: number
      }
    }
    const expiresMs = this.clock.nowMs() + 3_600_000
    const { proposal } = await govern(voters[0] ?? 0, 'propose', { title: 'a change', changes, expiresMs })
    await proposed()
    for (const voter of voters) {
      const { status, approvals = 0, needed = 1 } = await govern(voter, 'vote', { proposal, approve: true })
      if (status === 'approved') return
      // The proposal has enough votes, and waits for the replicas that it adds (rule V4).
      if (approvals >= needed)
        return await this.until(() => this.#isApproved(proposal), 'the joining replicas are level')
    }
    throw new Error('the votes do not make a quorum')
  }

  /** Like `written`, after a vote. While a proposal is open, voters announce their next keys, which adds blocks later. */
  async settled(ids: readonly number[]): Promise<number> {
    await this.written(ids)
    await this.until(() => ids.every((id) => this.get(id).replica.status().waiting === 0), 'their own calls are final')
    return this.written(ids)
  }

  #isApproved(proposal: number): boolean {
    const record = this.get(0).ledger.get(governanceKeys.proposal(proposal))
    return (
      record !== undefined && (JSON.parse(new TextDecoder().decode(record)) as ProposalRecord).status === 'approved'
    )
  }

  /** Appends a log entry through a replica, signed by the client of an organization. */
  async append(id: number, payload: string, organization = id): Promise<Outcome> {
    const args = { category: 'test', subject: 'subject', payload }
    return this.submit(id, await this.encode(this.identity(organization), 'logbook', 'append', args))
  }
}

/** Consensus keys derived from a text, one after another. */
export class TestKeyRing implements KeyRing {
  readonly #text: string
  #made = 1
  #oldest = 0
  #named: readonly string[] = []
  readonly #unused = new Set<string>()

  constructor(text: string) {
    this.#text = text
  }

  held(): readonly string[] {
    return Array.from({ length: this.#made - this.#oldest }, (_, i) => this.#key(this.#oldest + i))
  }

  signer(publicKey: string) {
    const at = this.held().indexOf(publicKey)
    return at < 0 ? undefined : testSigner(this.#name(this.#oldest + at))
  }

  next(): string {
    if (this.#named.includes(this.#key(this.#made - 1))) this.#made += 1
    return this.#key(this.#made - 1)
  }

  isUnused(publicKey: string): boolean {
    return this.#unused.has(publicKey)
  }

  use(publicKey: string): void {
    this.#unused.delete(publicKey)
  }

  /** Creates a key for a recovery, as `etalon recovery key` does. */
  forRecovery(): string {
    const made = this.#key(this.#made)
    this.#made += 1
    this.#unused.add(made)
    return made
  }

  retain(publicKeys: readonly string[]): void {
    this.#named = publicKeys
    const at = this.held().findIndex((key) => publicKeys.includes(key))
    if (at > 0) this.#oldest += at
  }

  #name(i: number): string {
    return i === 0 ? this.#text : `${this.#text} key ${i}`
  }

  #key(i: number): string {
    return testSigner(this.#name(i)).publicKey
  }
}

/** A database that keeps its content after `close`, like a disk, and whose batches can be delayed. */
function newDatabase(writeDelayMs: () => number): Database {
  const database = new MemoryLevel({ keyEncoding: 'buffer', valueEncoding: 'buffer', storeEncoding: 'buffer' })
  return new Proxy(database, {
    get(target, property) {
      if (property === 'close') return async () => undefined
      const value: unknown = Reflect.get(target, property)
      if (typeof value !== 'function') return value
      const call = value.bind(target) as (...args: unknown[]) => unknown
      if (property !== 'batch') return call
      return (...args: unknown[]) => {
        const batch = call(...args)
        return args.length > 0 ? batch : slowWrite(batch as ChainedBatch, writeDelayMs)
      }
    },
  }) as unknown as Database
}

interface ChainedBatch {
  write: (options?: unknown) => Promise<void>
}

const delay = (ms: number): Promise<void> => new Promise((resolve) => skippingClock.after(ms, resolve))

function slowWrite(batch: ChainedBatch, delayMs: () => number): ChainedBatch {
  const write = batch.write.bind(batch)
  batch.write = async (options) => {
    const ms = delayMs() + Math.random() * LEDGER_JITTER_MS
    if (ms > 0) await delay(ms)
    await write(options)
  }
  return batch
}

/** A log whose syncs can be delayed. */
function slowSync(log: WriteAheadLog, delayMs: () => number): WriteAheadLog {
  const sync = log.sync.bind(log)
  log.sync = async () => {
    await sync()
    if (delayMs() > 0) await delay(delayMs())
  }
  return log
}

/** Status of a peer that has written all blocks up to a final height, with the given changes. */
export function statusOf({ final, ...changes }: Partial<Status> & Pick<Status, 'final'>): Status {
  const level = { view: 0, regency: 1, requested: 1, executed: final, final, abstainsUntil: 0, awaitsSync: false }
  return {
    ...level,
    lanes: [],
    roundTripMs: 0,
    oldest: 1,
    snapshot: 0,
    instance: 0,
    twins: [],
    roundTrips: [],
    ...claimsOf(final, changes.oldest),
    ...changes,
  }
}

/** Polls every few milliseconds until a condition holds, and skips the time in which the replicas only wait. */
export async function until(condition: () => boolean, what: string, timeoutMs = 200_000): Promise<void> {
  const end = Date.now() + timeoutMs
  while (!condition()) {
    if (Date.now() > end) throw new Error(`waited ${timeoutMs} ms in vain: ${what}`)
    await pause()
  }
}

export const unhex = (text: string): Uint8Array => fromHex(text) as Uint8Array

/** A replica closes its resources itself once it was created. Before that, they must be closed here. */
async function closingOnFailure<T>(make: () => T, ...given: readonly { close(): Promise<void> }[]): Promise<T> {
  try {
    return make()
  } catch (error) {
    await Promise.all(given.map((module) => module.close()))
    throw error
  }
}
