import { EtalonError } from '../../base/errors.ts'
import type { Counters, Disk, Logger } from '../../protocol/ports.ts'

/**
 * Minimum free disk space, unless `diskFreeBytesMin` overrides it.
 * @limit bytes. Beyond the limit: `replica/disk-full`
 */
export const FREE_BYTES_MIN = 256 * 1024 * 1024

/**
 * Upper bound on the disk reserve that old blocks may not use. The reserve is three times the minimum free space, at
 * least 64 MiB, and comes on top of that minimum.
 * @bound bytes. Beyond the limit: Backfill pauses, pruning stops waiting for full replicas, and older snapshots are
 * dropped.
 */
const HISTORY_MARGIN_BYTES_MAX = 4 * 1024 ** 3
/**
 * Minimum size of the disk reserve, in bytes. The reserve is free space that old blocks may not use, on top of the
 * minimum free space.
 */
const HISTORY_MARGIN_BYTES_MIN = 64 * 1024 ** 2

interface DiskWatchModules {
  readonly disk: Disk
  readonly counters: Counters
  readonly logger: Logger
}

/**
 * Monitors free disk space, so that clients are refused before the log and the ledger run out of it (rule D5).
 *
 * Invariant: `hasRoomForHistory` has a higher threshold than `isShort`, so the replica stops using space for old blocks
 * before it starts refusing clients.
 */
export class DiskWatch {
  readonly #modules: DiskWatchModules
  readonly #freeBytesMin: number
  #isShort = false
  #freeBytes: number | undefined

  constructor(modules: DiskWatchModules, freeBytesMin = FREE_BYTES_MIN) {
    this.#modules = modules
    this.#freeBytesMin = freeBytesMin
  }

  /** Whether there is too little space to accept transactions. */
  get isShort(): boolean {
    return this.#isShort
  }

  /**
   * Whether old blocks may take more space. They must never be the reason why clients are refused (rules H2 and H3).
   */
  get hasRoomForHistory(): boolean {
    const margin = Math.min(Math.max(3 * this.#freeBytesMin, HISTORY_MARGIN_BYTES_MIN), HISTORY_MARGIN_BYTES_MAX)
    return (this.#freeBytes ?? Infinity) >= this.#freeBytesMin + margin
  }

  /** Free space at the last check. */
  get freeBytes(): number | undefined {
    return this.#freeBytes
  }

  async check(): Promise<void> {
    const { disk, counters, logger } = this.#modules
    const freeBytes = await disk.freeBytes()
    this.#freeBytes = freeBytes
    const isShort = freeBytes < this.#freeBytesMin
    if (isShort === this.#isShort) return
    this.#isShort = isShort
    if (isShort) {
      counters.add('disk-short')
      logger.error({ freeBytes, needed: this.#freeBytesMin }, 'disk nearly full: clients refused')
    } else logger.info({ freeBytes }, 'disk space is available again; resumed serving clients')
  }

  /** Describes the problem for the operator. @param cause the failed write, if there was one */
  problem(cause?: unknown): EtalonError {
    const needed = `${Math.ceil(this.#freeBytesMin / 1024 / 1024)} MiB`
    return new EtalonError(
      'replica/disk-full',
      cause === undefined ? `Less than ${needed} of disk space is free.` : `The disk is full: ${String(cause)}`,
      { remedy: `Free disk space. The replica resumes by itself when ${needed} is free.`, cause },
    )
  }
}
