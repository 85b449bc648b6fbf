import { setTimeout as pause } from 'node:timers/promises'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { LightClient } from '../../client/index.ts'
import { BlockStream, type BlocksOptions, LIMITED_MS_MAX, RETRY_MS } from '../../client/reads/block-stream.ts'
import { Blocks, type Tip } from '../../client/reads/blocks.ts'
import { type FailedAttempt, lackedTokenNote } from '../../client/transport/attempts.ts'
import { gather } from '../../client/transport/gather.ts'
import { type RequestOptions, Requests } from '../../client/transport/requests.ts'
import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import { type ViewLinkDocument, viewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { Genesis, Height, HeightRanges, ViewId } from '../../protocol/types/index.ts'

/** Reads final blocks from replicas, and verifies each block and all its receipts against the genesis. */
export class BlockReader {
  readonly #options: Omit<RequestOptions, 'urls'>
  readonly #requests: Requests
  readonly #blocks: Blocks
  readonly #light: LightClient

  /** @param urls addresses of replicas, in order of preference */
  constructor(genesis: Genesis, urls: readonly string[], reader: Omit<RequestOptions, 'urls'> = {}) {
    const light = new LightClient(genesis, nativeSuite)
    this.#requests = new Requests({ urls, ...reader }, light, nativeSuite.sha256)
    this.#blocks = new Blocks(this.#requests, light, nativeSuite.sha256)
    this.#light = light
    this.#options = reader
  }

  /**
   * Returns the newest block, and whether the network may have newer ones. Without `rejectStale`, only `onStale` learns
   * that.
   * @throws EtalonError `client/unreachable`
   */
  async tip(): Promise<Tip> {
    const { rejectStale = true, onStale } = this.#options
    const tip = await this.#patiently(() => this.#blocks.tip(rejectStale ? this.#requests.timeoutMs : 0))
    if (rejectStale || tip.stale === undefined) return tip
    onStale?.(tip.stale)
    return { block: tip.block }
  }

  /** Returns the range of heights available from all replicas combined. @throws EtalonError `client/unreachable` */
  async range(): Promise<BlockRange> {
    const { block, ...staleness } = await this.tip()
    const finalized = block?.height ?? 0
    if (finalized === 0) return { oldest: 1, finalized, ...staleness }
    const { urls } = this.#requests
    const failed: FailedAttempt[] = []
    const edges = await gather(
      urls,
      async (url, signal) => {
        const ask = () => this.#patiently(() => this.#blocks.edgeOf(url, 'oldest', signal))
        // Retry once, because a replica may prune the block that it has just reported as its oldest.
        const edge = await ask().catch((error: EtalonError) => {
          if (error.code === 'block/pruned') return ask()
          failed.push({ url, error, elsewhere: true })
          throw error
        })
        return { url, height: edge?.height ?? finalized }
      },
      (all) => all.some(({ height }) => height === 1),
    )
    const oldest = edges.length === 0 ? 1 : Math.min(...edges.map(({ height }) => height))
    const silent = urls.filter((url) => !edges.some((edge) => edge.url === url))
    if (oldest === 1 || silent.length === 0) return { oldest, finalized, ...staleness }
    const message = `the blocks below ${oldest} may still be at ${silent.join(', ')}, which gave no usable response${lackedTokenNote(failed)}`
    const remedy = `Try again when all replicas are responding. To skip those blocks, use --from ${oldest}.`
    return { oldest, finalized, ...staleness, doubt: new EtalonError('client/unreachable', message, { remedy }) }
  }

  /** Yields verified blocks, like `EtalonClient.blocks`. */
  stream(options: BlocksOptions): AsyncGenerator<ProvenBlockDocument> {
    return new BlockStream(this.#blocks, this.#requests, options).read()
  }

  /** Yields final blocks in ascending order. */
  blocks(from: Height, to: Height): AsyncGenerator<ProvenBlockDocument> {
    return this.stream({ from, to })
  }

  /** Returns the view links after view `after`, up to view `to`, which must be the view of a block already read. */
  links(after: ViewId, to: ViewId): readonly ViewLinkDocument[] {
    return after >= to ? [] : this.#light.links.slice(after, to).map(viewLinkDocument)
  }

  /** Runs a request, and retries it for a limited time while it is rate-limited. */
  async #patiently<T>(ask: () => Promise<T>): Promise<T> {
    for (let waitedMs = 0; ; waitedMs += RETRY_MS) {
      try {
        return await ask()
      } catch (error) {
        if (!(error instanceof EtalonError && error.code === 'api/too-many-requests') || waitedMs >= LIMITED_MS_MAX)
          throw error
      }
      await pause(RETRY_MS)
    }
  }
}

export interface BlockRange extends Omit<Tip, 'block'> {
  readonly oldest: Height
  /** For a data folder with a gap in its blocks, the ranges of blocks below that gap. */
  readonly older?: HeightRanges
  readonly finalized: Height
  /** Set if a replica that did not answer may have older blocks. */
  readonly doubt?: EtalonError
}
