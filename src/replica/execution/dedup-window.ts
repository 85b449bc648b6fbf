import { unlessDamaged } from '../../base/damage.ts'
import { EtalonError } from '../../base/errors.ts'
import { decodeReceipt } from '../../protocol/codec/block.ts'
import type { Ledger, TransactionLocation } from '../../protocol/ports.ts'
import { type Digest, type Height, hasHeight, type TimeMs } from '../../protocol/types/index.ts'
import { RecentIds } from './recent-ids.ts'

interface WindowBlock {
  readonly height: Height
  /** The block's time or, if its header is damaged, the time of the next intact block. */
  readonly timeMs: TimeMs
}

export const pausedError = (height: Height): EtalonError =>
  new EtalonError(
    'ledger/corrupt',
    `Execution is paused, because block ${height} is damaged and its transactions could be executed twice.`,
    {
      remedy:
        'The replica resumes once a peer supplies the block, or its transactions have expired. If this lasts, stop the replica and run `etalon ledger import` with another copy.',
    },
  )

/**
 * Detects duplicates among the written transactions that have not expired yet, and tracks which of their blocks are
 * damaged (rule H6).
 *
 * Invariant: each stored block in the deduplication window either has its transaction ids in `#ids` or is listed in
 * `#unread`. `locate` is therefore complete whenever `missingAt` returns `undefined`.
 */
export class DedupWindow {
  readonly #ledger: Ledger
  readonly #windowMs: number
  readonly #ids: RecentIds
  /** The blocks whose receipts are damaged, in ascending order. */
  #unread: readonly WindowBlock[]
  /** The lowest height that lookups still need to search. */
  #first: Height

  constructor(ledger: Ledger, windowMs: number) {
    this.#ledger = ledger
    this.#windowMs = windowMs
    this.#ids = new RecentIds(windowMs)
    const blocks = this.#blocks()
    this.#first = blocks[0]?.height ?? 1
    this.#unread = blocks.filter(({ height, timeMs }) => !this.#read(height, timeMs))
  }

  /** Adds the transactions of a block that was written. */
  add(ids: readonly Digest[], timeMs: TimeMs): void {
    this.#ids.add(ids, timeMs)
    // This block could only execute because the damaged blocks' transactions had expired, so forget those blocks.
    this.#first = this.#firstAboveDamage()
    this.#unread = []
  }

  locate(id: Digest): TransactionLocation | undefined {
    return this.#ids.perhaps(id) ? this.#ledger.locate(id, this.#firstAboveDamage()) : undefined
  }

  /**
   * Returns the height of a damaged block whose transactions may still be valid at `timeMs`, if any. A transaction
   * expires at most one window after its block.
   */
  missingAt(timeMs: TimeMs): Height | undefined {
    if (this.#unread.length === 0) return undefined
    const damaged = this.#ledger.damaged()
    const tipMs = this.#ledger.tip().header.timeMs
    this.#unread = this.#unread.filter(({ height }) => hasHeight(damaged, height) || !this.#read(height, tipMs))
    return this.#unread.find((block) => block.timeMs + this.#windowMs >= timeMs)?.height
  }

  #firstAboveDamage(): Height {
    return Math.max(this.#first, (this.#unread.at(-1)?.height ?? 0) + 1)
  }

  #blocks(): readonly WindowBlock[] {
    const tip = this.#ledger.tip().header
    const blocks: WindowBlock[] = []
    for (let { height, timeMs } = tip; height >= this.#ledger.oldest(); height--) {
      timeMs = unlessDamaged(() => this.#ledger.header(height))?.header.timeMs ?? timeMs
      if (timeMs < tip.timeMs - this.#windowMs) break
      blocks.push({ height, timeMs })
    }
    return blocks.reverse()
  }

  /** Adds a block's transaction ids to the filter. @returns `false` if the block is damaged */
  #read(height: Height, timeMs: TimeMs): boolean {
    const receipts = unlessDamaged(() => this.#ledger.receipts(height) ?? [])
    if (receipts !== undefined)
      this.#ids.add(
        receipts.map((bytes) => decodeReceipt(bytes)?.transaction ?? ''),
        timeMs,
      )
    return receipts !== undefined
  }
}
