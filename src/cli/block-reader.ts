import { setTimeout as pause } from 'node:timers/promises'
import { EtalonError } from '../base/errors.js'
import { Blocks } from '../client/blocks.js'
import { gather } from '../client/gather.js'
import { LightClient, type ViewLinkDocument } from '../client/index.js'
import { type RequestOptions, Requests, readJson } from '../client/requests.js'
import { unproven } from '../client/state-answer.js'
import type { ProvenBlockDocument } from '../codec/proven-block.js'
import { nativeSuite } from '../crypto/native.js'
import type { Genesis, Height, ViewId } from '../types/index.js'
import { linksProblem } from '../verify/block-export.js'

/** Blocks that are requested at the same time. */
const REQUESTS_MAX = 8
const RETRY_MS = 1_000

/** Reads final blocks from replicas, and verifies each block and all its receipts against the genesis. */
export class BlockReader {
  readonly #requests: Requests
  readonly #blocks: Blocks
  /** Knows only the views of `#links`, so that it verifies each of them. */
  readonly #linked: LightClient
  /** Link to view 1, to view 2, and so on. */
  readonly #links: ViewLinkDocument[] = []

  /** @param urls addresses of replicas, in order of preference */
  constructor(genesis: Genesis, urls: readonly string[], reader: Omit<RequestOptions, 'urls'> = {}) {
    const light = new LightClient(genesis, nativeSuite)
    this.#requests = new Requests({ urls, ...reader }, light, nativeSuite.sha256)
    this.#blocks = new Blocks(this.#requests, light, nativeSuite.sha256)
    this.#linked = new LightClient(genesis, nativeSuite)
  }

  /** Returns the heights that the replicas have together. @throws EtalonError `client/unreachable` */
  async range(): Promise<{ readonly oldest: Height; readonly finalized: Height }> {
    const newest = await this.#patiently(() => this.#blocks.newest())
    if (newest === undefined) return { oldest: 1, finalized: 0 }
    const oldest = await gather(
      this.#requests.urls,
      async (url, signal) => (await this.#blocks.edgeOf(url, 'oldest', signal))?.height ?? newest.height,
      (heights) => heights.includes(1),
    )
    return { oldest: oldest.length === 0 ? 1 : Math.min(...oldest), finalized: newest.height }
  }

  /**
   * Returns a block as soon as it is final. A replica waits a few seconds for it.
   * @throws EtalonError `client/unproven`, `read/behind`, `block/pruned`, `client/unreachable`
   */
  block(height: Height): Promise<ProvenBlockDocument> {
    return this.#patiently(async () => {
      const block = await this.#blocks.at(height)
      await this.#follow(block.proof.certificate.view)
      return block
    })
  }

  /** Yields final blocks in ascending order. @throws EtalonError as `block` */
  async *blocks(from: Height, to: Height): AsyncGenerator<ProvenBlockDocument> {
    for (let first = from; first <= to; first += REQUESTS_MAX) {
      const count = Math.min(REQUESTS_MAX, to - first + 1)
      yield* await Promise.all(Array.from({ length: count }, (_, i) => this.block(first + i)))
    }
  }

  /** Returns the links from one view to a later one that a returned block belongs to. */
  links(after: ViewId, to: ViewId): readonly ViewLinkDocument[] {
    return this.#links.slice(after, to)
  }

  async #follow(view: ViewId): Promise<void> {
    while (this.#links.length < view) {
      const known = this.#links.length
      await this.#requests.ask(`/v1/views?after=${known}`, {}, (text) => {
        // A request for another block may have stored these links meanwhile.
        if (this.#links.length > known) return
        const { links } = readJson(text) as { links: readonly ViewLinkDocument[] }
        const problem = linksProblem(this.#linked, links)
        this.#links.push(...links.slice(0, this.#linked.newestView - known))
        if (this.#links.length === known) throw unproven(problem ?? `no link to view ${known + 1}`)
      })
    }
  }

  /** Waits while the replicas limit the rate of requests. */
  async #patiently<T>(ask: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await ask()
      } catch (error) {
        if (!(error instanceof EtalonError && error.code === 'api/too-many-requests')) throw error
      }
      await pause(RETRY_MS)
    }
  }
}
