import { setTimeout as pause } from 'node:timers/promises'
import { EtalonError } from '../base/errors.js'
import { blockProblem } from '../client/block-document.js'
import { LightClient, type ViewLinkDocument } from '../client/index.js'
import type { ProvenBlockDocument } from '../codec/proven-block.js'
import { nativeSuite } from '../crypto/native.js'
import type { Genesis, Height, ViewId } from '../types/index.js'
import { linksProblem } from '../verify/block-export.js'
import { askReplica } from './ask.js'

/** Blocks that are requested at the same time. */
const REQUESTS_MAX = 8
const RETRY_MS = 1_000

/** Reads final blocks from replicas, and verifies each block and all its receipts against the genesis. */
export class BlockReader {
  readonly #light: LightClient
  readonly #urls: readonly string[]
  /** Link to view 1, to view 2, and so on. */
  readonly #links: ViewLinkDocument[] = []

  /** @param urls addresses of replicas, in order of preference */
  constructor(genesis: Genesis, urls: readonly string[]) {
    this.#light = new LightClient(genesis, nativeSuite)
    this.#urls = urls
  }

  /** Returns the heights that a replica has. @throws EtalonError `client/unreachable` */
  async range(): Promise<{ readonly oldest: Height; readonly finalized: Height }> {
    return await this.#any(async (url) => {
      const { oldest, finalized } = (await askReplica(url, '/v1/status')) as { oldest: Height; finalized: Height }
      return { oldest, finalized }
    })
  }

  /**
   * Returns a block as soon as it is final. A replica waits a few seconds for it.
   * @throws EtalonError `client/unproven`, `read/behind`, `block/pruned`, `client/unreachable`
   */
  async block(height: Height): Promise<ProvenBlockDocument> {
    return await this.#any(async (url) => {
      const document = await askReplica(url, `/v1/blocks/${height}/receipts?minHeight=${height}`)
      await this.#follow(url, (document as Partial<ProvenBlockDocument>).proof?.certificate?.view ?? 0)
      const problem = blockProblem(this.#light, nativeSuite.sha256, document, height)
      if (problem !== undefined) throw unproven(`block ${height} of ${url}: ${problem}`)
      return document as ProvenBlockDocument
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

  async #follow(url: string, view: ViewId): Promise<void> {
    while (this.#light.newestView < view) {
      const known = this.#light.newestView
      const { links } = (await askReplica(url, `/v1/views?after=${known}`)) as { links: readonly ViewLinkDocument[] }
      const problem = links.length === 0 ? `no link to view ${known + 1}` : linksProblem(this.#light, links)
      if (problem !== undefined) throw unproven(problem)
      // Requests for other blocks may have stored the same links meanwhile.
      this.#links.splice(known, links.length, ...links)
    }
  }

  /** Tries one replica after another, and waits if the last one limits the rate of requests. */
  async #any<T>(ask: (url: string) => Promise<T>): Promise<T> {
    for (;;) {
      let last: unknown
      for (const url of this.#urls) {
        try {
          return await ask(url)
        } catch (error) {
          last = error
        }
      }
      if (!(last instanceof EtalonError && last.code === 'api/too-many-requests')) throw last
      await pause(RETRY_MS)
    }
  }
}

const unproven = (problem: string): EtalonError => new EtalonError('client/unproven', problem)
