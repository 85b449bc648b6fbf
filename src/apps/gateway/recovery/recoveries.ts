import { nativeSuite } from '../../../base/crypto/native.js'
import { EtalonError } from '../../../base/errors.js'
import { gather } from '../../../client/transport/gather.js'
import { addressesAwaited } from '../../../client/views/view-discovery.js'
import { fetchViewsPage } from '../../../client/views/views-page.js'
import { isRecovery } from '../../../protocol/chain/index.js'
import { parseProvenReceipt } from '../../../protocol/codec/proven-receipt.js'
import { answersNeeded, type Network } from '../network.js'
import type { Anchored, Recovery } from '../store/rows.js'

/** Time for which a replica may take to name its views, ms. */
const TIMEOUT_MS = 2_000
/** Time for which readers stop asking the replicas after none has answered, ms. */
const SILENT_MS = 30_000

/** What a gateway knows of the recoveries of its network (ADR 12). */
export class Recoveries {
  readonly #network: Network
  readonly #freshMs: number
  #learning: Promise<void> | undefined
  /** Monotonic time from which a reader asks the replicas again. */
  #staleMs = 0
  /** Why the client rejects the views of all replicas that answered last. */
  #conflict: string | undefined

  /** @param freshMs time for which readers rely on the last answers */
  constructor(network: Network, freshMs: number) {
    this.#network = network
    this.#freshMs = freshMs
  }

  /** The recoveries that are proven to the client. */
  get proven(): readonly Recovery[] {
    return this.#network.client.light.recoveries.map(({ view, height, timeMs }) => ({ view, height, timeMs }))
  }

  /**
   * Asks the replicas for new views. The client alone learns of a recovery only from the first block after it, and an
   * idle network makes none. Never rejects.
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

  /** Like `learn`, but relies on recent answers, so that many readers do not cause many requests. */
  async learnIfStale(): Promise<void> {
    if (performance.now() >= this.#staleMs) await this.learn()
  }

  /** Passes all links of a replica to the client, also those that it knows. @returns why it rejects one */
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
   * A client never gives up a view that it has followed, even if a recovery has left that view behind.
   * @throws EtalonError `gateway/busy` in that case
   */
  demandSameViews(): void {
    if (this.#conflict === undefined) return
    const cause = `a recovery has left a view behind that the gateway had followed (${this.#conflict})`
    throw new EtalonError('gateway/busy', `${cause}; restart the gateway, which then anchors the lost records again`)
  }

  /**
   * Returns whether a known recovery has left the block of a receipt behind. A recovery uses the heights above its base
   * again, so a height alone does not tell. A receipt stays valid if its views include the recovery, or if they end before
   * it and its certificate is at or below the base.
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
