import { evictOldest } from '../../../../base/evict-oldest.ts'
import type { Clock, Logger } from '../../../../protocol/ports.ts'
import type { Digest, TimeMs } from '../../../../protocol/types/index.ts'
import { textOf } from '../../error-text.ts'
import type { ChunkFolder } from './chunk-folder.ts'

/** Interval at which the collector checks whether a checkpoint is no longer needed, in ms. */
const COLLECT_MS = 5_000
/**
 * How long a checkpoint stays on disk after a fetch of it has failed, or after its service has stopped before the
 * ledger listed its attestation.
 * @bound ms. Beyond the limit: Its chunks are deleted, unless the ledger lists it.
 */
export const LINGER_MS = 600_000
/** Maximum number of checkpoints that are kept only for `LINGER_MS`. */
const LINGERING_MAX = 4

/** The names of a checkpoint's chunks, as far as its head and its index can be read. */
export interface ChunkNames {
  readonly names: readonly Digest[]
  readonly isComplete: boolean
}

export interface CollectorModules {
  readonly clock: Clock
  readonly folder: ChunkFolder
  readonly logger: Logger
  /** Returns the roots that the ledger lists as stable, or as attested by this replica. */
  readonly listed: () => readonly Digest[]
  /** Returns whether the ledger is known to be up to date. */
  readonly isCurrent: () => boolean
  /** Returns whether no service will ever load a checkpoint, so that it is not worth repairing. */
  readonly isSuperseded: (root: Digest) => boolean
  readonly namesOf: (root: Digest) => Promise<ChunkNames>
}

/** Protects chunks from deletion. Await it before looking for their files. */
export type Pin = (names: Iterable<Digest>) => Promise<void>

/**
 * Deletes the chunks that no checkpoint needs, by mark and sweep.
 *
 * Invariants:
 * - A sweep spares every chunk that was pinned at any time during that sweep.
 * - If a checkpoint's list of chunks cannot be read, a sweep spares every file that may be on that list.
 * - At most one sweep runs, and none after `close`.
 */
export class Collector {
  readonly #modules: CollectorModules
  readonly #holds = new Set<{ readonly root: Digest }>()
  readonly #lingering = new Map<Digest, TimeMs>()
  /** The chunks of each running save or fetch. */
  readonly #pins = new Set<Set<Digest>>()
  /** The chunks that were pinned during the running sweep. */
  #spared: Set<Digest> | undefined
  #removing: Promise<unknown> | undefined
  #sweeping: Promise<void> | undefined
  /** The roots that the last sweep kept, or `undefined` if there may be other garbage. */
  #swept: string | undefined
  /** The files that the last sweep kept for each root, or `undefined` before the first. */
  #kept: ReadonlyMap<Digest, readonly Digest[]> | undefined
  /** The roots that were saved, fetched or served since the last sweep began. */
  readonly #stored = new Set<Digest>()
  /** A ledger that was restored or removed does not list the newest checkpoints until it has caught up. */
  #mayCollect = false
  #cancelTimer: (() => void) | undefined
  #isClosed = false

  constructor(modules: CollectorModules) {
    this.#modules = modules
  }

  /** Collects periodically, until `close`. */
  start(): void {
    this.#cancelTimer = this.#modules.clock.after(COLLECT_MS, () => {
      void this.collect()
      this.start()
    })
  }

  /** Runs a save or a fetch. It must hold its result before it returns. */
  async pinning<T>(work: (pin: Pin) => Promise<T>): Promise<T> {
    const pinned = new Set<Digest>()
    this.#pins.add(pinned)
    this.#mayCollect = true
    try {
      return await work(async (names) => {
        for (const name of names) {
          pinned.add(name)
          this.#spared?.add(name)
        }
        await this.#removing
      })
    } finally {
      this.#pins.delete(pinned)
      this.#swept = undefined
    }
  }

  /** Keeps a checkpoint until the returned function is called. */
  hold(root: Digest): () => void {
    const hold = { root }
    this.#holds.add(hold)
    this.#stored.add(root)
    return () => void this.#holds.delete(hold)
  }

  /** Keeps a checkpoint for `LINGER_MS`. */
  linger(root: Digest): void {
    this.#lingering.delete(root)
    this.#lingering.set(root, this.#modules.clock.monotonicMs() + LINGER_MS)
    evictOldest(this.#lingering, LINGERING_MAX)
  }

  /** Sweeps if there may be garbage, or joins the running sweep. It never rejects. */
  collect(): Promise<void> {
    this.#sweeping ??= this.#sweep()
      .catch((error: unknown) => {
        this.#swept = undefined
        this.#modules.logger.warn({ problem: textOf(error) }, 'deleting old checkpoints failed')
      })
      .finally(() => {
        this.#spared = undefined
        this.#sweeping = undefined
      })
    return this.#sweeping
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#cancelTimer?.()
    await this.#sweeping
  }

  #roots(): readonly Digest[] {
    const nowMs = this.#modules.clock.monotonicMs()
    for (const [root, untilMs] of this.#lingering) if (untilMs <= nowMs) this.#lingering.delete(root)
    const held = [...this.#holds].map(({ root }) => root)
    return [...new Set([...this.#modules.listed(), ...held, ...this.#lingering.keys()])].sort()
  }

  async #sweep(): Promise<void> {
    const { folder, isCurrent } = this.#modules
    if (this.#isClosed) return
    this.#mayCollect ||= isCurrent()
    if (!this.#mayCollect) return
    const roots = this.#roots()
    if (roots.join() === this.#swept) return
    this.#swept = roots.join()
    const spared = new Set([...this.#pins].flatMap((pinned) => [...pinned]))
    this.#spared = spared
    const stored = [...this.#stored]
    const files = await folder.list()
    const present = files.map(({ name }) => name)
    const kept = new Map<Digest, readonly Digest[]>()
    for (const root of roots) kept.set(root, await this.#filesOf(root, present))
    this.#kept = kept
    for (const root of stored) this.#stored.delete(root)
    const needed = new Set([...kept.values()].flat())
    for (const file of files) {
      if (this.#isClosed) return
      if (spared.has(file.name) || (needed.has(file.name) && !file.isTemporary)) continue
      const removing = folder.remove(file)
      this.#removing = removing.catch(() => undefined)
      await removing
    }
  }

  /** Returns the files that belong to a checkpoint, or may. */
  async #filesOf(root: Digest, present: readonly Digest[]): Promise<readonly Digest[]> {
    const { isSuperseded, namesOf } = this.#modules
    const { names, isComplete } = await namesOf(root)
    if (isComplete || isSuperseded(root)) return names
    if (this.#stored.has(root)) return present
    // Later files belong to other checkpoints, so damage that nobody repairs does not fill the disk.
    const earlier = this.#kept?.get(root)
    if (earlier !== undefined) return [...new Set([...earlier, ...names])]
    // If a checkpoint is new and has no head here, this replica has not stored any of it.
    return this.#kept === undefined || present.includes(root) ? present : names
  }
}
