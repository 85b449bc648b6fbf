import { unlessDamaged } from '../../base/damage.js'
import { EtalonError } from '../../base/errors.js'
import { decodeReceipt } from '../../protocol/codec/block.js'
import type { Ledger, TransactionLocation } from '../../protocol/ports.js'
import { type Digest, type Height, hasHeight, type TimeMs } from '../../protocol/types/index.js'
import { RecentIds } from './recent-ids.js'

interface WindowBlock {
  readonly height: Height
  /** If its header is damaged, the time of a later block. */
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

/** Finds the written transactions that may still be valid, and knows which of their blocks are damaged (rule H6). */
export class DedupWindow {
  readonly #ledger: Ledger
  readonly #windowMs: number
  readonly #ids: RecentIds
  /** Ascending. */
  #unread: readonly WindowBlock[]
  /** No block below this height matters any more. */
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
    // That block was executed, so the damaged ones had expired.
    this.#first = this.#firstAboveDamage()
    this.#unread = []
  }

  locate(id: Digest): TransactionLocation | undefined {
    return this.#ids.perhaps(id) ? this.#ledger.locate(id, this.#firstAboveDamage()) : undefined
  }

  /** Returns a damaged block whose transactions may be valid at a time. A transaction outlives its block by at most the window. */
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

  /** @returns `false` if the block is damaged */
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
