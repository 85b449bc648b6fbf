import { unlessDamaged } from '../../../base/damage.ts'
import { decodeReceipt } from '../../../protocol/codec/block.ts'
import type { ChainLinks } from '../../../protocol/codec/chain-page.ts'
import { readable } from '../../../protocol/codec/proven-receipt.ts'
import type { Ledger } from '../../../protocol/ports.ts'
import type { Digest, Height, TimeMs } from '../../../protocol/types/index.ts'
import type { ReadWork } from '../read-work.ts'

/**
 * Maximum work that one request spends on searching an event chain for the end of a period. That is enough for about
 * 2,500 newer events, and for any number of them if one follows the period within as many small blocks.
 * @limit steps. Beyond the limit: The page has only the oldest event found, from which the client continues.
 */
const SEARCH_STEPS_MAX = 5_000

/** A receipt with events of the chain. */
export interface Link {
  readonly height: Height
  readonly index: number
  readonly timeMs: TimeMs
  /** The transaction that its oldest event names. */
  readonly previous: Digest | null
}

type Fields = Readonly<Record<string, unknown>> | null | undefined

/** Follows one event chain through the ledger. */
export class ChainSearch {
  readonly #ledger: Pick<Ledger, 'header' | 'locate' | 'oldest' | 'receipts'>
  readonly #links: ChainLinks
  readonly #work: ReadWork
  /** The block of the last link, which often holds the next one too. */
  #block: { readonly height: Height; readonly receipts: readonly Uint8Array[] } | undefined

  constructor(ledger: Pick<Ledger, 'header' | 'locate' | 'oldest' | 'receipts'>, links: ChainLinks, work: ReadWork) {
    this.#ledger = ledger
    this.#links = links
    this.#work = work
  }

  /** Returns the link at a position, or `undefined` if there is no receipt with an event of the chain. */
  at({ height, index }: Pick<Link, 'height' | 'index'>): Link | undefined {
    if (this.#block?.height === height) this.#work.add()
    else this.#block = { height, receipts: this.#receipts(height) }
    return this.#linkOf(height, index, this.#block.receipts[index])
  }

  /** Returns the link before another, or `undefined` if there is none or its block is pruned or damaged. */
  before(link: Link): Link | undefined {
    return unlessDamaged(() => {
      const at = link.previous === null ? undefined : this.#ledger.locate(link.previous, Infinity)
      // The reader chooses the fields, so they may lead anywhere.
      const isOlder = at !== undefined && (at.height - link.height || at.index - link.index) < 0
      return isOlder ? this.at(at) : undefined
    })
  }

  /**
   * Returns the oldest link after a time that it finds within its limit, starting from one after that time.
   *
   * Following the links costs a step per newer event, and reading the blocks after the time costs one per block until
   * the chain's next event. Either can be long, so it does both in turns.
   */
  async oldestAfter(timeMs: TimeMs, start: Link): Promise<Link> {
    const work = this.#work
    let oldest = start
    let height = unlessDamaged(() => this.#firstHeightAfter(timeMs, start.height)) ?? start.height
    let scanSteps = 0
    while (work.steps < SEARCH_STEPS_MAX && (await work.mayContinue())) {
      const { steps } = work
      if (height < oldest.height && scanSteps < steps - scanSteps) {
        oldest = unlessDamaged(() => this.#firstIn(height)) ?? oldest
        height += 1
        scanSteps += work.steps - steps
      } else {
        const older = this.before(oldest)
        if (older === undefined || older.timeMs <= timeMs) break
        oldest = older
      }
    }
    return oldest
  }

  /** Bisects the blocks up to `high`, which is after the time. Block times never decrease. */
  #firstHeightAfter(timeMs: TimeMs, high: Height): Height {
    let [from, to] = [this.#ledger.oldest(), high]
    while (from < to) {
      const middle = Math.floor((from + to) / 2)
      if ((this.#ledger.header(middle)?.header.timeMs ?? 0) > timeMs) to = middle
      else from = middle + 1
    }
    return to
  }

  #firstIn(height: Height): Link | undefined {
    // Searching the bytes for the chain's name is far cheaper than decoding every receipt.
    const name = Buffer.from(JSON.stringify(this.#links.value))
    for (const [index, bytes] of this.#receipts(height).entries()) {
      if (!Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(name)) continue
      this.#work.add()
      const link = this.#linkOf(height, index, bytes)
      if (link !== undefined) return link
    }
    return undefined
  }

  #receipts(height: Height): readonly Uint8Array[] {
    let receipts: readonly Uint8Array[] = []
    try {
      receipts = this.#ledger.receipts(height) ?? []
      return receipts
    } finally {
      this.#work.add(receipts)
    }
  }

  #linkOf(height: Height, index: number, bytes: Uint8Array | undefined): Link | undefined {
    const { event, field, value, place } = this.#links
    for (const { name, data } of (bytes && decodeReceipt(bytes)?.events) ?? []) {
      const fields = (name.startsWith(event) ? readable(data) : undefined) as Fields
      if (fields?.[field] !== value) continue
      const previous = (place === undefined ? fields : (fields[place] as Fields))?.previous
      if (previous !== null && !(typeof previous === 'string' && /^[0-9a-f]{64}$/.test(previous))) continue
      const timeMs = this.#ledger.header(height)?.header.timeMs
      return timeMs === undefined ? undefined : { height, index, timeMs, previous }
    }
    return undefined
  }
}
