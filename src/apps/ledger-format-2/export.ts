import { nativeSuite } from '../../base/crypto/native.ts'
import { LightClient } from '../../client/index.ts'
import { corrupt } from '../../ledger/corrupt.ts'
import { type ViewLinkDocument, viewLinkDocument } from '../../protocol/codec/view-links.ts'
import {
  type Finality,
  type Genesis,
  type Height,
  LIMITS,
  type SealedHeader,
  type ViewId,
} from '../../protocol/types/index.ts'
import {
  ArchiveCheck,
  type BlockLine,
  blockLine,
  type StateLine,
  stateLine,
  type UnprovenLine,
  unprovenBlockLine,
} from './archive.ts'
import { executedOf, receiptsProblem, transactionsProblem } from './block.ts'
import { StateRoot } from './state-root.ts'
import { type Store, withStore } from './store.ts'
import { finalityOf, Views } from './views.ts'

/** Reads a format-2 ledger as export lines, and verifies them. Its methods throw `ledger/corrupt`. */
export class ArchiveSource {
  /** Height of the only state that the ledger stores. The block at that height may not be final. */
  readonly stateHeight: Height
  readonly #store: Store
  readonly #light: LightClient
  readonly #views: Views
  readonly #check: ArchiveCheck

  constructor(store: Store, light: LightClient, views: Views) {
    this.stateHeight = store.tip().height
    this.#store = store
    this.#light = light
    this.#views = views
    this.#check = new ArchiveCheck(light)
  }

  async range(): Promise<{ readonly oldest: Height; readonly finalized: Height }> {
    return { oldest: this.#store.oldest().block, finalized: await this.#store.last('finality') }
  }

  /** Returns the view links after view `after`, up to view `to`. */
  links(after: ViewId, to: ViewId): readonly ViewLinkDocument[] {
    return this.#views.links.slice(after, to).map(viewLinkDocument)
  }

  async *blocks(from: Height, to: Height): AsyncGenerator<BlockLine> {
    const store = this.#store
    for (let height = from; height <= to; height++) {
      const block = { sealed: store.header(height), finality: this.#finality(height), receipts: store.receipts(height) }
      const line = blockLine(this.#light.networkId, block, executedOf(store.body(height), block.receipts))
      const problem = this.#check.blockProblem(line, height)
      if (problem !== undefined) throw corrupt(`at height ${height}: ${problem}.`)
      yield line
    }
  }

  /**
   * Yields the state. Call it after reading the block at `stateHeight`. The root is verified only after the last key.
   */
  async *state(): AsyncGenerator<StateLine> {
    for await (const [key, value] of this.#store.state()) {
      const line = stateLine(key, value)
      const problem = this.#check.stateProblem(line)
      if (problem !== undefined) throw corrupt(`the state row "${key}": ${problem}.`)
      yield line
    }
    const problem = this.#check.endOfStateProblem()
    if (problem !== undefined || this.#check.state === undefined) throw corrupt('the state does not match the tip.')
  }

  /**
   * Yields the blocks above `finalized`, and then the state. They are checked against their headers, but no quorum has
   * signed those headers.
   */
  async *unproven(finalized: Height): AsyncGenerator<UnprovenLine> {
    const store = this.#store
    let below = store.header(finalized)
    for (let height = finalized + 1; height <= this.stateHeight; height++) {
      const block = { sealed: store.header(height), receipts: store.receipts(height) }
      const { header } = block.sealed
      const executed = executedOf(store.body(height), block.receipts)
      const unlinked = header.previous === below.hash ? undefined : 'the header does not follow the one below'
      const problem = unlinked ?? receiptsProblem(header, block.receipts) ?? transactionsProblem(header, executed)
      if (problem !== undefined) throw corrupt(`at height ${height}: ${problem}.`)
      yield unprovenBlockLine(this.#light.networkId, block, executed)
      below = block.sealed
    }
    const state = new StateRoot()
    for await (const [key, value] of store.state()) {
      state.add(key, value)
      yield { ...stateLine(key, value), format: 'etalon-unproven-1' }
    }
    if (state.root() !== below.header.stateRoot) throw corrupt('the state does not match the tip.')
  }

  /** Returns a block's finality proof. A block without its own certificate is proven by the next block that has one. */
  #finality(height: Height): Finality {
    const headers: SealedHeader[] = []
    for (let at = height; at <= height + LIMITS.windowMax; at++) {
      const sealed = this.#store.header(at)
      if (at > height) headers.push(sealed)
      const certificate = this.#store.finality(at)
      if (certificate !== undefined) return { headers, certificate: finalityOf(sealed, certificate) }
    }
    throw corrupt(`no certificate covers height ${height}.`)
  }
}

/** Runs a task on the ledger in a folder, without modifying it. @throws EtalonError the errors of `withStore` */
export async function withArchive<T>(
  path: string,
  genesis: Genesis,
  task: (source: ArchiveSource) => Promise<T>,
): Promise<T> {
  const light = new LightClient(genesis, nativeSuite)
  return await withStore(path, light.networkId, async (store) => {
    const views = new Views(light)
    await views.load(store, store.tip().height)
    return await task(new ArchiveSource(store, light, views))
  })
}
