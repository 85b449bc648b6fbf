import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import { gather } from '../../../client/transport/gather.ts'
import { addressesAwaited } from '../../../client/views/view-discovery.ts'
import { fetchViewsPage } from '../../../client/views/views-page.ts'
import { isRecovery } from '../../../protocol/chain/index.ts'
import { parseProvenReceipt } from '../../../protocol/codec/proven-receipt.ts'
import { answersNeeded, type Network } from '../network.ts'
import type { Anchored, Recovery } from '../store/rows.ts'

/** Timeout for fetching a page of views from a replica. */
const TIMEOUT_MS = 2_000
/** How long `learnIfStale` waits before asking again if no replica responded. */
const SILENT_MS = 30_000

/** Tracks the recoveries of a gateway's network (ADR 12). */
export class Recoveries {
  readonly #network: Network
  readonly #freshMs: number
  #learning: Promise<void> | undefined
  /** Monotonic time from which `learnIfStale` asks the replicas again. */
  #staleMs = 0
  /**
   * The reason why the light client rejected the replicas' views, or `undefined` if it accepted those of at least one
   * replica. It is updated by each `learn` that gets enough responses.
   */
  #conflict: string | undefined

  /** @param freshMs how long `learnIfStale` relies on the last responses */
  constructor(network: Network, freshMs: number) {
    this.#network = network
    this.#freshMs = freshMs
  }

  /** The recoveries that the light client has verified. */
  get proven(): readonly Recovery[] {
    return this.#network.client.light.recoveries.map(({ view, height, timeMs }) => ({ view, height, timeMs }))
  }

  /**
   * Asks the replicas for new views. Otherwise the client would learn of a recovery only from the next block, and an
   * idle network produces none. Never rejects.
   */
  learn(): Promise<void> {
    const network = this.#network
    const observers = new Set<string>()
    const ask = (url: string, signal: AbortSignal): Promise<string | undefined> => this.#follow(url, signal, observers)
    const suffice = ({ length }: readonly unknown[]): boolean =>
      length >= addressesAwaited(network.urls.length) && length - observers.size >= answersNeeded(network)
    this.#learning ??= gather(network.urls, ask, suffice).then((problems) => {
      if (problems.length >= answersNeeded(network))
        this.#conflict = problems.includes(undefined) ? undefined : problems[0]
      this.#staleMs = performance.now() + (problems.length === 0 ? SILENT_MS : this.#freshMs)
      this.#learning = undefined
    })
    return this.#learning
  }

  /**
   * Like `learn`, but does nothing if the replicas were asked recently, so that many readers do not cause many
   * requests.
   */
  async learnIfStale(): Promise<void> {
    if (performance.now() >= this.#staleMs) await this.learn()
  }

  /**
   * Feeds all of a replica's view links to the light client, including those that it already has.
   * @returns the reason why a link was rejected, or `undefined` if none was
   */
  async #follow(url: string, signal: AbortSignal, observers: Set<string>): Promise<string | undefined> {
    const { light } = this.#network.client
    let after = 0
    while (after <= light.newestView) {
      const page = await fetchViewsPage({}, nativeSuite.sha256, { url, after, signal, timeoutMs: TIMEOUT_MS })
      // A malformed page is a failure, not a sign of a recovery.
      if (page.problem !== undefined) throw new Error(page.problem)
      const { view, links, isObserver } = page
      if (isObserver) observers.add(url)
      const problem = light.follow(links)
      after += links.length
      if (problem !== undefined || links.length === 0 || after >= view) return problem
    }
    return undefined
  }

  /**
   * Checks that the client's views still match the replicas'. They can differ because a client never abandons a view
   * that it has followed, even if a recovery has discarded that view.
   * @throws EtalonError `gateway/busy` if they differ
   */
  demandSameViews(): void {
    if (this.#conflict === undefined) return
    const cause = `a recovery has left behind a view that the gateway was following (${this.#conflict})`
    throw new EtalonError('gateway/busy', `${cause}; restart the gateway, which then anchors the lost records again`)
  }

  /**
   * Returns whether a known recovery has discarded a receipt's block. The height alone does not show this, because a
   * recovery reuses the heights above its base block. A receipt stays valid if its view links include the recovery, or
   * if they end before the recovery and its certificate is at or below the base.
   */
  isLeftBehind({ receipt }: Anchored): boolean {
    const { proven } = this
    if (proven.length === 0) return false
    const file = parseProvenReceipt(nativeSuite.sha256, this.#network.client.light.networkId, receipt)
    if (file === undefined) return false
    const { views = [], finality } = file.proven
    return proven.some(({ view, height, timeMs }) => {
      const link = views[view - 1]
      if (link === undefined) return finality.certificate.cid > height
      return !isRecovery(link) || link.recovery.timeMs !== timeMs
    })
  }
}
