import { PAGE_BLOCKS_MAX, PAGE_LENGTH_MAX } from '../../protocol/codec/block-page.ts'
import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import type { Requests } from '../transport/requests.ts'
import type { BlockAnswer, Blocks } from './blocks.ts'

/** The first page is small, so that the first block arrives soon, also over a slow line. */
const FIRST_PAGE_BLOCKS = 16
/** A block is assumed to be final at every correct replica this long after its time, in ms. */
const SPREAD_MS = 10_000
/** How long a replica that served a short page is asked only after the others, in ms. */
const DEMOTED_MS = 60_000

/** Requests the pages of one iteration over blocks. It chooses their size, and prefers replicas that fill them. */
export class BlockPager {
  /** How many blocks to request in the next page. */
  size = FIRST_PAGE_BLOCKS
  /** Shrinks while pages fail, because they may be too long for the line, and recovers slowly. */
  #sizeMax = PAGE_BLOCKS_MAX
  readonly #blocks: Blocks
  readonly #requests: Requests
  /** Monotonic time until which a replica is asked after the others. */
  readonly #demoted = new Map<string, number>()
  /** The last page that ended as if the next block did not exist yet. */
  #short: { readonly url: string; readonly next: Height; readonly askedMs: TimeMs } | undefined

  constructor(blocks: Blocks, requests: Requests) {
    this.#blocks = blocks
    this.#requests = requests
  }

  /**
   * Returns 1 to `count` consecutive blocks.
   * @param final a height that is expected to be final
   */
  async ask(height: Height, count: number, final: Height, signal: AbortSignal): Promise<BlockAnswer<Page>> {
    const { clock } = this.#requests
    const askedMs = clock.nowMs()
    const demote = (url: string): unknown => this.#demoted.set(url, clock.monotonicMs() + DEMOTED_MS)
    const isDemoted = (url: string): boolean => clock.monotonicMs() < (this.#demoted.get(url) ?? -Infinity)
    const answer = await this.#blocks.page(height, count, { signal, isDemoted })
    if ('attempts' in answer) {
      if (answer.attempts.every(({ error }) => error.code.startsWith('client/')))
        this.size = this.#sizeMax = Math.ceil(count / 4)
      return answer
    }
    const { url, blocks } = answer.value
    const next = height + blocks.length
    // Measure the verified blocks, because a replica could pad its answer.
    const fullness = JSON.stringify(blocks).length / PAGE_LENGTH_MAX
    const isShort = blocks.length < count && fullness < 1
    const isCut = isShort && next <= final
    if (isCut) demote(url)
    if (this.#short?.next === height && Date.parse(blocks[0]?.time ?? '') < this.#short.askedMs - SPREAD_MS)
      demote(this.#short.url)
    if (isShort) this.#short = { url, next, askedMs }
    this.#sizeMax = Math.min(this.#sizeMax + 1, PAGE_BLOCKS_MAX)
    // Aim at half-full pages, so that few of them end early.
    this.size = Math.min(this.#sizeMax, isCut ? blocks.length : Math.ceil(blocks.length / fullness / 2))
    return { value: blocks }
  }
}

export type Page = readonly ProvenBlockDocument[]
