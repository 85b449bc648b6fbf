import { assert } from '../../base/assert.ts'
import { lengthOfParts } from '../../base/parts.ts'
import type { NewBlock } from '../../protocol/ports.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { Dependencies } from './dependencies.ts'
import { bytesOf } from './staged-block.ts'
import type { StagedBlocks } from './staged-blocks.ts'
import { RUN_GATHER_MS } from './timing.ts'

/** Maximum number of blocks in one ledger write (a run). A run exceeds it only to reach a certificate (rule N7). */
const RUN_BLOCKS_MAX = 64
/**
 * A run takes no further blocks once its block bodies and state changes reach this size, unless it has no certificate
 * yet.
 */
const RUN_BYTES_MAX = 16 * 1024 * 1024
/**
 * Buffering stops once the staged block bodies reach this size, because a batch counts against its lane's limit until
 * its block is written.
 */
const RUN_GATHER_BYTES_MAX = 1024 * 1024

export interface WriterEvents {
  /** Called once the oldest `count` staged blocks are in the ledger. It must remove them before it returns. */
  written(count: number): void
  /** Called when a write fails. The writer then starts no further writes. */
  failed(error: unknown): void
}

/**
 * Writes final blocks to the ledger, grouped into runs that share one sync (rule N7).
 *
 * Invariants:
 * - At most one write is in progress, and none starts after a failure or `stop` until `restart`.
 * - A run starts right after the ledger tip, contains only final blocks, and ends with a block that has its own
 *   certificate.
 */
export class RunWriter {
  readonly #modules: Dependencies
  readonly #blocks: StagedBlocks
  readonly #events: WriterEvents
  #writing: Promise<void> | undefined
  /** Cancels the buffering timer. Set only while that timer is running. */
  #cancelGather: (() => void) | undefined
  /** Final blocks up to this height are written without buffering, because a caller is waiting for them. */
  #awaited: Height = 0
  #mayWrite = true

  constructor(modules: Dependencies, blocks: StagedBlocks, events: WriterEvents) {
    this.#modules = modules
    this.#blocks = blocks
    this.#events = events
  }

  /** Prevents further writes, and returns the one in progress, if any. */
  stop(): Promise<void> | undefined {
    this.#mayWrite = false
    this.#endGathering()
    return this.#writing
  }

  restart(): void {
    this.#mayWrite = true
  }

  /** Writes the blocks that are final now, without waiting for more. */
  flush(): void {
    this.#awaited = this.#blocks.final
    this.write()
  }

  /** Waits until all final blocks are in the ledger. Resolves early if a write fails or the writer is stopped. */
  async flushed(): Promise<void> {
    for (this.flush(); this.#writing !== undefined; this.flush()) await this.#writing
  }

  /** Begins a write if one is due. Call it whenever a block was added or has become final. */
  write(): void {
    if (this.#writing !== undefined || !this.#mayWrite || this.#mayGather()) return
    const run = this.#nextRun()
    if (run.length === 0) return
    this.#endGathering()
    this.#cancelGather = this.#modules.clock.after(RUN_GATHER_MS, () => {
      this.#cancelGather = undefined
      this.write()
    })
    this.#writing = this.#append(run).catch((error: unknown) => {
      this.#mayWrite = false
      this.#writing = undefined
      this.#events.failed(error)
    })
  }

  /**
   * Returns whether final blocks may stay buffered. Buffering must not stall ACCEPTs, which stop one window above the
   * ledger (rule N5), or a view change, which needs the view's last block on disk.
   */
  #mayGather(): boolean {
    const { genesis, views } = this.#modules.context
    return (
      this.#cancelGather !== undefined &&
      this.#awaited <= this.#modules.ledger.tip().header.height &&
      this.#blocks.all.length <= genesis.parameters.window / 2 &&
      this.#blocks.all.reduce((bytes, { body }) => bytes + lengthOfParts(body), 0) < RUN_GATHER_BYTES_MAX &&
      views.lastHeight() === undefined
    )
  }

  #endGathering(): void {
    this.#cancelGather?.()
    this.#cancelGather = undefined
  }

  async #append(run: readonly NewBlock[]): Promise<void> {
    const { clock, ledger, counters, peering, host } = this.#modules
    const before = ledger.tip().header.height
    const certificate = run.at(-1)?.certificate
    assert(run[0]?.sealed.header.height === before + 1, 'a run must follow the tip of the ledger')
    assert(certificate?.cid === before + run.length, 'a run must end with the certificate of its last block')
    const startMs = clock.monotonicMs()
    await host.watchdog.watch('ledger-write', ledger.append(run))
    const tookMs = clock.monotonicMs() - startMs
    peering.measures.synced(tookMs)
    counters.add('ledger-syncs')
    counters.add('ledger-sync-seconds', tookMs / 1_000)
    counters.add('blocks', run.length)
    this.#events.written(run.length)
    this.#modules.report({ kind: 'written', certificate, before })
    this.#writing = undefined
    this.write()
  }

  /** Returns the next blocks to write. The last of them has its own certificate. */
  #nextRun(): readonly NewBlock[] {
    const run: NewBlock[] = []
    let [end, bytes] = [0, 0]
    for (const block of this.#blocks.all) {
      const { sealed, body, receipts, transactions, staged } = block
      const { height } = sealed.header
      if (height > this.#blocks.final) break
      const certificate = this.#blocks.certificateAt(height)
      run.push({ sealed, body, receipts, transactions, staged, ...(certificate === undefined ? {} : { certificate }) })
      bytes += body.length + bytesOf(block.changes)
      if (certificate !== undefined) end = run.length
      if (end > 0 && (run.length >= RUN_BLOCKS_MAX || bytes >= RUN_BYTES_MAX)) break
    }
    return run.slice(0, end)
  }
}
