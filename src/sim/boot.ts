import { toHex } from '../base/bytes.ts'
import type { Random } from '../base/random.ts'
import { type CoreTimings, DEFAULT_TIMINGS } from '../consensus/index.ts'
import { BUILT_IN_CONTRACTS, createRuntime } from '../contracts/index.ts'
import { openLedger, openWriteAheadLog } from '../ledger/index.ts'
import type {
  Ledger,
  LogFields,
  Logger,
  NewBlock,
  SignatureVerifier,
  Transport,
  WriteAheadLog,
} from '../protocol/ports.ts'
import type { Genesis, ReplicaId } from '../protocol/types/index.ts'
import { contextOf, DEFAULT_LANE, DEFAULT_PROPOSALS, Replica, type SnapshotOptions } from '../replica/index.ts'
import { WAL_BYTES_MAX } from '../replica/ordering/effect-runner.ts'
import { busyRuntime } from './adapters/busy-runtime.ts'
import type { SimCrypto } from './adapters/crypto.ts'
import { unreliableWorkers } from './adapters/workers.ts'
import { ObservedLedger, type OnHeld } from './checks/observed-ledger.ts'
import { DEPLOYED } from './clients/deployed-code.ts'
import type { Monitor } from './conformance/monitor.ts'
import { genesisBlock, organizationName } from './genesis.ts'
import type { Machine, Running } from './machine.ts'
import type { SimProcess } from './process.ts'

/**
 * Minimum interval between runs of pruning, and between runs of the scrub, in ms. It is long because range reads on a
 * simulated disk are slow.
 */
const CARE_MS = 60_000

/** Ticks and statuses are less frequent than in a real node, because they take most of the simulation's time. */
const CALM_TIMINGS = { tickMs: 200, statusMs: 2_000 } as const

/**
 * Number of process ids (the `instance` option) reserved for each machine, so that no two processes get the same id.
 */
const INSTANCES_OF_MACHINE = 1_000_000

/**
 * Size limits for the transaction index. They are tiny, so that even a short simulation writes and merges index runs.
 */
const INDEX_SIZES = { transactionsMax: 16, blocksMax: 8, pageBits: 1, mergeBits: 1 }

const LOG_PATH = 'wal'
/** Log growth that triggers a compaction, in bytes. It amounts to a few blocks. */
export const LOG_BYTES_MAX = 16 * 1024

const silent: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
}

/**
 * Settings for histories with full disks, in bytes. `RESERVE_BYTES` is the space that the log reserves. A replica
 * refuses its clients when less than `SIM_FREE_BYTES_MIN` is free.
 */
const RESERVE_BYTES = 64 * 1024
export const SIM_FREE_BYTES_MIN = 32 * 1024

export interface SimSnapshots extends SnapshotOptions {
  /** Replicas that keep every block while the others prune. */
  readonly full?: readonly ReplicaId[]
}

/** Returns the snapshot options for one replica. Full replicas do not prune. */
export function snapshotsOf(id: ReplicaId, { full = [], ...options }: SimSnapshots = {}): SnapshotOptions {
  const { retainBlocks: _, ...keepingAll } = options
  return full.includes(id) ? keepingAll : options
}

/** The options that all replicas of a simulated world share. */
export interface BootOptions {
  readonly genesis: Genesis
  readonly crypto: SimCrypto
  readonly random: Random
  /** Whether the core checks its expensive invariants after every step. */
  readonly audits: boolean
  readonly timings?: Partial<CoreTimings>
  readonly snapshots?: SimSnapshots
  /** Log growth that triggers a compaction, in bytes. */
  readonly logBytesMax?: number
  readonly answerBytesMax?: number
  /** Maximum number of transactions that may wait in a lane to be packed into a batch. */
  readonly gatheredMax?: number
  /** Whether disks may fill up. If so, each log reserves space. */
  readonly disksFill?: boolean
  /** CPU time per transaction, in ms. Zero by default. */
  readonly transactionMs?: number
  /** Returns whether a replica has workers that run tasks ahead of execution. By default, no replica does. */
  readonly hasWorkers?: (id: number) => boolean
}

/** The environment and callbacks for one run of a replica, from start to exit. */
export interface Life {
  readonly machine: Machine
  readonly process: SimProcess
  readonly transport: Transport
  /** The replica's start counter, which counts its starts including this one. */
  readonly start: number
  readonly votesLost: boolean
  /** Checks conformance with the specification. `undefined` if this machine is not checked. */
  readonly monitor: Monitor | undefined
  readonly onWritten: (block: NewBlock) => void
  readonly onHeld: OnHeld
  readonly onHalt: (error: unknown) => void
  readonly onCount: (name: string, amount: number) => void
  readonly onWarning: (fields: LogFields, message: string) => void
  readonly onContractFault: (text: string) => void
  /** Called when execution has blocked the event loop for too long. */
  readonly onBlocked: (forMs: number) => void
}

/**
 * Builds a production replica on a simulated clock, network and disk. This is the simulator's counterpart to
 * `createNode`. Returns `undefined` if the process died during startup.
 */
export async function boot(options: BootOptions, life: Life): Promise<Running | undefined> {
  const { genesis, crypto, random, timings, snapshots, transactionMs, answerBytesMax } = options
  const { machine, process, transport, start, votesLost, onCount } = life
  const { suite } = crypto
  const context = contextOf(genesis, { id: machine.id, organization: organizationName(machine.organization) }, suite)
  const onFault = ({ contract, method, error }: { contract: string; method: string; error: unknown }): void => {
    const isIntended = DEPLOYED.includes(contract) && method === 'spill'
    if (!isIntended) life.onContractFault(`contract ${contract}.${method}: ${String(error)}`)
  }
  const runtime = createRuntime({ contracts: BUILT_IN_CONTRACTS, suite, genesis, onFault })
  const opened = await openLedger({
    database: machine.database.mount(process),
    networkId: toHex(context.networkId),
    genesis: genesisBlock(suite.sha256, genesis, runtime),
    suite,
    indexSizes: INDEX_SIZES,
  })
  const fileSystem = machine.disk.mount(process)
  const reserveBytes = options.disksFill === true ? RESERVE_BYTES : 0
  const log = await openWriteAheadLog({ path: LOG_PATH, fileSystem, salt: () => random.uint32(), reserveBytes })
  if (process.dead) return undefined
  const ledger: Ledger = new ObservedLedger(opened, life.onWritten, life.onHeld)
  const replica = new Replica(
    context,
    {
      clock: process.clock,
      keys: machine.keys,
      verifier: verifierOf(crypto, process),
      workers: options.hasWorkers?.(machine.id) ? unreliableWorkers(suite, process, random, onCount) : undefined,
      transport,
      disk: { freeBytes: async () => machine.disk.health.roomBytes },
      wal: scaled(life.monitor?.start(log, votesLost) ?? log, options.logBytesMax ?? LOG_BYTES_MAX, () =>
        onCount('compactions', 1),
      ),
      ledger,
      runtime: transactionMs === undefined ? runtime : busyRuntime(runtime, process, transactionMs, life.onBlocked),
      suite,
      logger: { ...silent, warn: life.onWarning, error: (fields) => failOnSurvived(life, fields) },
      counters: { add: (name, amount = 1) => onCount(name, amount) },
    },
    {
      timings: { ...DEFAULT_TIMINGS, ...CALM_TIMINGS, ...timings },
      lane: { ...DEFAULT_LANE, gatheredMax: options.gatheredMax ?? DEFAULT_LANE.gatheredMax },
      ...DEFAULT_PROPOSALS,
      snapshots: { careMs: CARE_MS, ...snapshotsOf(machine.id, snapshots) },
      start,
      instance: machine.address * INSTANCES_OF_MACHINE + start,
      audits: options.audits,
      // A Byzantine replica must keep lying, even after peers show it proof of its earlier votes.
      ignoresOwnVotes: machine.twin || machine.adversary !== undefined,
      abstains: votesLost,
      // Voters that take snapshots also prune, so an observer may need a snapshot to catch up.
      ...(machine.observer && { ...machine.observer, observer: { allowSnapshots: snapshots !== undefined } }),
      onHalt: life.onHalt,
      observe: (event) => life.monitor?.observe(event),
      diskFreeBytesMin: SIM_FREE_BYTES_MIN,
      ...(answerBytesMax === undefined ? {} : { answerBytesMax }),
    },
  )
  return { process, replica, ledger, context, runtime }
}

/**
 * Fails the history if the replica logs an error that it caught in a callback or a submission. In a simulation, such an
 * error always indicates a bug. The checkers also run in callbacks, so their failures would otherwise be swallowed.
 */
function failOnSurvived({ onHalt }: Life, { callback, problem, refusal }: LogFields): void {
  if (callback !== undefined || refusal !== undefined) onHalt(new Error(String(problem)))
}

/** Verifies signatures with a short delay, like worker threads. */
function verifierOf({ suite }: SimCrypto, process: SimProcess): SignatureVerifier {
  return {
    verify: async (jobs) => {
      await process.delay(1)
      return jobs.map(({ keyType, publicKey, message, signature }) =>
        keyType === 'ed25519'
          ? suite.verifyEd25519(publicKey, message, signature)
          : suite.verifyP256(publicKey, message, signature),
      )
    },
    close: async () => undefined,
  }
}

/**
 * Wraps a log to scale the size that it reports, so that a compaction is triggered by `bytesMax` of growth instead of
 * `WAL_BYTES_MAX`.
 */
function scaled(log: WriteAheadLog, bytesMax: number, onRewrite: () => void): WriteAheadLog {
  const scale = WAL_BYTES_MAX / bytesMax
  return {
    records: () => log.records(),
    append: (record) => log.append(record),
    sync: () => log.sync(),
    size: () => log.size() * scale,
    rewrite: (records) => {
      onRewrite()
      return log.rewrite(records)
    },
    close: () => log.close(),
  }
}
