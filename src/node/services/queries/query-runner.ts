import { assert } from '../../../base/assert.ts'
import { KIB } from '../../../base/units.ts'
import { QUERY_ANSWERS_MAX, QUERY_WINDOWS_AWAITED, type QueryAnswer } from '../../../protocol/codec/query-answers.ts'
import type { Clock, Counters, Logger } from '../../../protocol/ports.ts'
import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import { ProblemError, type ServiceAnswers, type ServiceQuery, TimeShare } from '../../api/index.ts'
import { textOf } from '../error-text.ts'
import { type QueryFunction, runQuery } from './run-query.ts'

/**
 * Maximum number of one organization's queries that a replicated service has in progress.
 * @limit queries. Beyond the limit: `replica/busy` for that organization only
 */
export const SERVICE_QUERIES_MAX = 256
const RETRY_AFTER_MS = 50
/** Size of an answer that costs as much to encrypt and send as a query of 1 ms. */
const BYTES_PER_MS = 256 * KIB
/** Minimum interval between two log lines about failed queries, in ms. */
const LOG_MS = 10_000

export interface RunnerModules {
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly counters: Counters
  readonly logger: Logger
}

/** What the runner uses of its service. */
export interface QueriedService {
  readonly log: string
  readonly query: QueryFunction
  /** Returns the last block that the state includes. */
  position(): { readonly height: Height; readonly version: string }
  sync(options: { readonly signal: AbortSignal; readonly timeoutMs: number }): Promise<void>
}

interface Read extends ServiceQuery {
  readonly account: string
  readonly answers: QueryAnswer[]
  /** The number of answers, including those that repeated the one before. */
  runs: number
  height: Height
}

/**
 * Runs the queries of one service between its blocks.
 *
 * While commands change an answer, services that answer at different moments never agree. So a read with a window is
 * also answered after the first block with commands in each of the next two windows of block time. Those blocks are the
 * same for all services.
 *
 * Invariants:
 * - A query runs only in a turn of its own, or at the end of the service's. Turns are given in the order of asking.
 * - No query starts after `close`, or after a turn of the service has failed, which may have left its state half done.
 */
export class QueryRunner {
  readonly service: QueriedService
  readonly #modules: RunnerModules
  readonly #share: TimeShare
  /** The number of each account's reads in progress. */
  readonly #reads = new Map<string, number>()
  /** The reads that wait for blocks, each with the function that ends its wait. */
  readonly #watching = new Map<Read, () => void>()
  #lastTurn: Promise<unknown> = Promise.resolve()
  /** The time of the last block with commands. */
  #timeMs: TimeMs = 0
  #loggedMs = Number.NEGATIVE_INFINITY

  constructor(service: QueriedService, modules: RunnerModules) {
    this.service = service
    this.#modules = modules
    this.#share = new TimeShare(() => modules.counters.add('service-queries.delayed'))
  }

  get isClosed(): boolean {
    return this.#share.isClosed
  }

  /** Runs the service's work while no query runs. */
  exclusive<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#lastTurn.then(work)
    this.#lastTurn = result.catch(() => this.close())
    return result
  }

  /** Answers the reads whose window a block has ended. Await it within `exclusive`, after each `apply`. */
  async applied(timeMs: TimeMs): Promise<void> {
    const previousMs = this.#timeMs
    this.#timeMs = timeMs
    for (const [read, end] of this.#watching) {
      if (Math.floor(timeMs / read.windowMs) === Math.floor(previousMs / read.windowMs)) continue
      await this.#answer(read)
      if (read.runs === QUERY_ANSWERS_MAX) end()
    }
  }

  /** @throws ProblemError `replica/busy`, `reply/no-service` */
  async ask(query: ServiceQuery, account: string): Promise<ServiceAnswers> {
    const reads = this.#reads.get(account) ?? 0
    if (reads >= SERVICE_QUERIES_MAX) {
      this.#modules.counters.add('service-queries.refused')
      throw new ProblemError('replica/busy', 'too many queries of this sender are waiting here', RETRY_AFTER_MS)
    }
    this.#reads.set(account, reads + 1)
    try {
      const read: Read = { ...query, account, answers: [], runs: 0, height: 0 }
      await this.#answerAll(read)
      if (this.isClosed || read.runs === 0)
        throw new ProblemError('reply/no-service', `the service of ${this.service.log} has stopped or halted`)
      assert(read.runs <= QUERY_ANSWERS_MAX, 'a read has a limited number of answers')
      return { height: read.height, answers: read.answers }
    } finally {
      const others = (this.#reads.get(account) as number) - 1
      if (others === 0) this.#reads.delete(account)
      else this.#reads.set(account, others)
    }
  }

  /** Fails all reads. A running query continues, so await an empty `exclusive` before the state is closed. */
  close(): void {
    this.#share.close()
    for (const end of this.#watching.values()) end()
  }

  async #answerAll(read: Read): Promise<void> {
    let watched: Promise<void> | undefined
    await this.#inTurn(read, async () => {
      await this.#answer(read)
      if (read.windowMs > 0 && !this.isClosed) watched = this.#watch(read)
    })
    if (watched === undefined) return
    await watched
    if (read.runs === QUERY_ANSWERS_MAX) return
    // The commands have stopped before a boundary, so the services meet at their newest state.
    await this.#inTurn(read, async () => {
      if (read.runs < QUERY_ANSWERS_MAX && read.height < this.service.position().height) await this.#answer(read)
    })
  }

  #inTurn({ account }: Read, work: () => Promise<void>): Promise<void> {
    return this.#share.run(account, () => this.exclusive(work))
  }

  #watch(read: Read): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const end = (): void => {
      cancel()
      this.#watching.delete(read)
      resolve()
    }
    const cancel = this.#modules.clock.after(QUERY_WINDOWS_AWAITED * read.windowMs, end)
    this.#watching.set(read, end)
    return promise
  }

  async #answer(read: Read): Promise<void> {
    if (this.isClosed || read.signal.aborted) return
    const { account, organization, member } = read
    const { height, version } = this.service.position()
    const { kind, bytes, problem } = await this.#share.measure(account, () =>
      runQuery(this.service.query, read.bytes, { organization, member, version }, this.#modules.clock),
    )
    this.#share.charge(account, bytes.length / BYTES_PER_MS)
    this.#modules.counters.add(kind === 'bytes' ? 'service-queries.answered' : 'service-queries.failed')
    if (kind !== 'bytes') this.#logFailure(organization, problem)
    const last = read.answers.at(-1)
    if (last?.kind !== kind || Buffer.compare(last.bytes, bytes) !== 0) read.answers.push({ kind, bytes })
    read.runs += 1
    read.height = height
  }

  #logFailure(organization: string, problem: unknown): void {
    const { clock, logger } = this.#modules
    if (clock.monotonicMs() - this.#loggedMs < LOG_MS) return
    this.#loggedMs = clock.monotonicMs()
    const fields = { log: this.service.log, organization, problem: textOf(problem) }
    logger.warn(fields, 'a query of a replicated service failed')
  }
}
