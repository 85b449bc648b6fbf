import { withDeadline } from '../../base/deadline.ts'
import { MIB } from '../../base/units.ts'
import { LightClient } from '../../client/light-client.ts'
import { BadAnswer, type ViewSource } from '../../p2p/view-stream.ts'
import type { ViewId, ViewLink } from '../../protocol/types/index.ts'
import { type Replica, type ReplicaContext, type ReplicaModules, viewLinks } from '../../replica/index.ts'
import type { TimeAccount } from './source-accounts.ts'
import { readViewsPage } from './views-page.ts'

/**
 * Timeout per handshake or page during voter discovery.
 * @bound ms. Beyond the limit: The address is asked again in the next search.
 */
export const ANSWER_MS_MAX = 10_000
/**
 * Estimated CPU cost of receiving a response and garbage-collecting it, in ms per chunk and per MiB. It is charged
 * separately because it falls outside the measured time.
 */
export const ANSWER_PRICES_MS = { chunk: 0.02, mebibyte: 25 } as const

export interface LinkReaderModules extends Pick<ReplicaModules, 'clock' | 'ledger' | 'logger'> {
  readonly replica: Pick<Replica, 'learnView' | 'peerTime'>
  readonly stopped: AbortSignal
}

/** Reads and verifies a source's view links, and charges the CPU time to that source's budget (rules V5 and P3). */
export class LinkReader {
  readonly #context: ReplicaContext
  readonly #modules: LinkReaderModules
  #light: LightClient

  constructor(context: ReplicaContext, modules: LinkReaderModules) {
    this.#context = context
    this.#modules = modules
    this.#light = new LightClient(context.genesis, context.suite)
  }

  /**
   * Keeps reading pages while they prove newer views and the account has budget left.
   * @returns the hints from the last page, or `undefined` if the source was not asked
   */
  async read(source: ViewSource, account: TimeAccount): Promise<readonly string[] | undefined> {
    const { chunk, mebibyte } = ANSWER_PRICES_MS
    // Charge each chunk as it arrives. Otherwise a response that never ends would cost nothing.
    const onChunk = (bytes: number): void => account.charge(chunk + (bytes / MIB) * mebibyte)
    let hints: readonly string[] | undefined
    this.#followLedger()
    while (account.mayAsk()) {
      const after = this.#light.newestView
      const answer = await this.inTime((signal) => source.ask(after, signal, onChunk))
      const page = this.#charged(account, answer, () => readViewsPage(this.#context.sha256, answer, source.host))
      hints = page.hints
      const links = page.links.filter(({ view }) => view.id > after)
      if (links.length === 0) break
      this.#verify(links, account, answer)
    }
    return hints
  }

  /** Runs work with a signal that aborts after the timeout, or when the search stops. */
  inTime<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const { clock, stopped } = this.#modules
    return withDeadline((abort) => clock.after(ANSWER_MS_MAX, abort), stopped, work)
  }

  #charged<T>(account: TimeAccount, answer: Uint8Array, work: () => T): T {
    const elapsedMs = this.#modules.replica.peerTime.stopwatch()
    try {
      return work()
    } finally {
      account.charge(elapsedMs(answer.length))
    }
  }

  /**
   * Verifies links, and tells the replica about any newer view. The CPU time is charged to the source only if a link is
   * invalid, because valid links are never requested again. @throws BadAnswer
   */
  #verify(links: readonly ViewLink[], account: TimeAccount, answer: Uint8Array): void {
    const { logger, replica } = this.#modules
    const elapsedMs = replica.peerTime.stopwatch()
    const problem = this.#light.follow(links)
    if (problem !== undefined) account.charge(elapsedMs(answer.length))
    const { view } = this.#light
    if (view.id > this.#context.views.newest.id) {
      logger.info({ view: view.id }, 'learned of a newer view')
      replica.learnView(view)
    }
    if (problem !== undefined) throw new BadAnswer(`its view links are invalid (${problem})`)
  }

  /**
   * Brings the light client up to date with the ledger's views. If they conflict with what a source sent, the ledger
   * wins.
   */
  #followLedger(): void {
    const { genesis, suite, views } = this.#context
    const { id } = views.current.view
    const own = (after: ViewId): readonly ViewLink[] => viewLinks(this.#context, this.#modules.ledger, id, after)
    if (this.#light.follow(own(Math.max(0, Math.min(id - 1, this.#light.newestView)))) === undefined) return
    this.#light = new LightClient(genesis, suite)
    this.#light.follow(own(0))
  }
}
