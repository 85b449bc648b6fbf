import { readFileSync } from 'node:fs'
import { rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import Type from 'typebox'
import { Value } from 'typebox/value'
import { SerialQueue } from '../../base/serial-queue.ts'
import { OWNER_ONLY } from '../../platform/private-files.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { AddedBytes } from '../../replica/common/status-types.ts'
import { DayCount, type ReplicaEvent } from '../../replica/index.ts'

/**
 * How often the totals are saved while blocks are being written, in ms. After a crash, blocks since the last save may
 * be missing from them.
 */
const SAVE_MS = 60_000

const Bytes = Type.Record(Type.String(), Type.Integer())
const Sums = Type.Object({
  height: Type.Integer(),
  blocks: Type.Integer(),
  bytes: Bytes,
  /** Absent in files written by release 0.5.0. */
  today: Type.Optional(Type.Object({ endMs: Type.Integer(), height: Type.Integer(), bytes: Bytes })),
})

/**
 * Counts the bytes that each organization adds to the ledger, and saves the totals in the data folder. Consensus never
 * depends on them.
 */
export class LedgerGrowth {
  /** Today's usage, which the replica updates to enforce the daily budget. It is saved with the totals. */
  readonly today: DayCount
  readonly #path: string
  readonly #logger: Logger
  readonly #bytes: Map<string, number>
  #height: number
  #blocks: number
  #savedMs = performance.now()
  readonly #saves = new SerialQueue()

  constructor(data: string, logger: Logger) {
    this.#path = join(data, 'added-bytes.json')
    this.#logger = logger
    const { height, blocks, bytes, today } = savedSums(this.#path)
    this.today = new DayCount(today)
    this.#height = height
    this.#blocks = blocks
    this.#bytes = new Map(Object.entries(bytes))
  }

  sums(): AddedBytes {
    return { height: this.#height, blocks: this.#blocks, bytes: Object.fromEntries(this.#bytes) }
  }

  observe(event: ReplicaEvent, nowMs: number): void {
    if (event.kind === 'closing' || (event.kind === 'written' && nowMs - this.#savedMs >= SAVE_MS)) this.#save(nowMs)
    // Skip blocks that were already counted. A replica executes them again after a crash or a restore.
    if (event.kind !== 'final' || event.block.sealed.header.height <= this.#height) return
    this.#height = event.block.sealed.header.height
    this.#blocks += 1
    for (const [organization, bytes] of event.staged.added)
      this.#bytes.set(organization, (this.#bytes.get(organization) ?? 0) + bytes)
  }

  /** Resolves once all pending saves have finished. Never rejects. */
  saved(): Promise<void> {
    return this.#saves.drained()
  }

  #save(nowMs: number): void {
    this.#savedMs = nowMs
    if (this.#blocks === 0) return
    const text = `${JSON.stringify({ ...this.sums(), today: this.today.saved() })}\n`
    void this.#saves.run(() => this.#write(text))
  }

  async #write(text: string): Promise<void> {
    try {
      await writeFile(`${this.#path}.new`, text, { mode: OWNER_ONLY, flush: true })
      await rename(`${this.#path}.new`, this.#path)
    } catch (error) {
      this.#logger.warn(
        { path: this.#path, problem: String(error) },
        'could not save the ledger growth per organization',
      )
    }
  }
}

/**
 * Reads the saved totals. If the file is missing or invalid, counting restarts at zero. `blocks` shows how many blocks
 * the totals cover.
 */
function savedSums(path: string): Type.Static<typeof Sums> {
  try {
    return Value.Parse(Sums, JSON.parse(readFileSync(path, 'utf8')))
  } catch {
    return { height: 0, blocks: 0, bytes: {} }
  }
}
