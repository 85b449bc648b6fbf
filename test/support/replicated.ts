import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { vi } from 'vitest'
import { BUILT_IN_CONTRACTS, type CommandLog, defineLog } from '../../src/contracts/index.ts'
import type { EtalonError, LogBlock, LogPosition, ReplicateOptions } from '../../src/index.ts'
import { LedgerTip } from '../../src/node/embedded/ledger-tip.ts'
import { CheckpointStore } from '../../src/node/services/checkpoints/store/checkpoint-store.ts'
import { CHUNK_BYTES } from '../../src/node/services/checkpoints/store/format.ts'
import type { ServiceModules } from '../../src/node/services/modules.ts'
import { ServiceQueries } from '../../src/node/services/queries/service-queries.ts'
import { LogRegistry } from '../../src/node/services/registry/log-registry.ts'
import { replicate } from '../../src/node/services/replicate.ts'
import { ServiceReplies } from '../../src/node/services/replies/service-replies.ts'
import type { Disk } from '../../src/protocol/ports.ts'
import type { CheckpointSource } from '../../src/replica/index.ts'
import { InProcessNetwork, type StartOptions, silent } from './in-process.ts'

export const orders = defineLog({ name: 'orders' })
export const invoices = defineLog({ name: 'invoices' })
/** Long enough for a slow machine. */
export const PATIENTLY = { timeoutMs: 200_000 }

export const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1')

/** The state of a service that lists its commands, and replies to each with its text. */
export class Journal {
  readonly rows: string[] = []
  readonly texts: string[] = []
  readonly halts: EtalonError[] = []
  last: LogPosition | undefined

  apply({ height, hash, timeMs, commands }: LogBlock): string[] {
    this.last = { height, hash }
    return commands.map(({ bytes, organization }) => {
      const text = textOf(bytes)
      this.texts.push(text)
      this.rows.push(`${height} ${hash} ${timeMs} ${organization} ${text}`)
      // No other service, and no ledger, may notice this.
      bytes.fill(0)
      return text
    })
  }
}

/** Replicas in memory, each with what a node needs to run services. */
export class ServiceNetwork extends InProcessNetwork {
  override contracts = [...BUILT_IN_CONTRACTS, orders, invoices]
  readonly logError = vi.fn()
  readonly modules: ServiceModules[] = []
  readonly stores: CheckpointStore[] = []
  /** What a replica serves instead of its store, to make it lie. */
  readonly sources = new Map<number, CheckpointSource>()
  /** For stores opened from now on. It changes the roots, so all replicas need the same. */
  chunkBytes = CHUNK_BYTES

  async embed(...ids: readonly number[]): Promise<this> {
    await Promise.all(ids.map((id) => this.embedWith(id, {})))
    return this
  }

  async embedWith(id: number, options: Omit<StartOptions, 'checkpoints' | 'logsOf'>): Promise<void> {
    const { chunkBytes, clock } = this
    let tip: LedgerTip | undefined
    let logs: LogRegistry | undefined
    const logger = { ...silent, error: this.logError }
    const { replica, ledger, runtime, counters } = await this.start(id, {
      ...options,
      observe: (event) => {
        options.observe?.(event)
        logs?.observe(event)
        tip?.observe(event)
      },
      logsOf: (ledger, runtime) => {
        logs = new LogRegistry({ clock, ledger, logger, runtime })
        return logs
      },
      checkpoints: { open: async (root) => (this.sources.get(id) ?? this.stores[id])?.open(root) },
    })
    tip = new LedgerTip(replica, ledger)
    const checkpoints = new CheckpointStore(
      { path: this.checkpointFolder(id), organization: replica.context.organization, chunkBytes },
      { clock, counters, disk: this.checkpointDisk(), ledger, logger, replica, runtime },
    )
    this.stores[id] = checkpoints
    const replies = new ServiceReplies(() => replica.timeMs)
    const queries = new ServiceQueries({ clock, counters, ledger, logger, runtime })
    const own = { checkpoints, clock, logger, logs, queries, replies, tip }
    this.modules[id] = { ...own, context: replica.context, ledger, replica, runtime }
  }

  /** A store asks it for the free space before it writes a chunk. */
  protected checkpointDisk(): Disk {
    return { freeBytes: async () => this.freeBytes }
  }

  checkpointFolder(id: number): string {
    return join(this.folder, `checkpoints-${id}`)
  }

  override async stop(id: number): Promise<void> {
    await Promise.all([this.stores[id]?.close(), super.stop(id)])
  }

  override loseDisk(id: number): void {
    super.loseDisk(id)
    rmSync(this.checkpointFolder(id), { recursive: true, force: true })
    rmSync(`${this.checkpointFolder(id)}.json`, { force: true })
  }

  /** Starts a service that resumes from its journal. */
  open(id: number, journal = new Journal(), options: Partial<ReplicateOptions<string>> = {}, log: CommandLog = orders) {
    const service = replicate(this.modules[id] as ServiceModules, log, {
      after: journal.last,
      apply: (block) => journal.apply(block),
      onHalt: (error) => journal.halts.push(error),
      ...options,
    })
    const send = (text: string, given?: Parameters<typeof service.submit>[1]) =>
      service.submit(Buffer.from(text, 'latin1'), given)
    return { ...service, journal, send }
  }

  isolate(id: number): () => void {
    const others = this.replicas.map((_, other) => other).filter((other) => other !== id)
    for (const other of others) this.network.disconnect(id, other)
    return () => {
      for (const other of others) this.network.reconnect(id, other)
    }
  }
}
