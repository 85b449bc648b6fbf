import { setTimeout } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.ts'
import { badOption, checkWaitOptions, type QueryOptions } from '../../client/calls/call-options.ts'
import { type Abandonment, alreadyAbandoned, cancelled, untilAbandoned } from '../../client/calls/time-limit.ts'
import { jsonOf } from '../../client/calls/transaction.ts'
import { backoffMs, isBusy, retry } from '../../client/transport/busy-retry.ts'
import { staleError, staleWaitMs } from '../../client/transport/stale.ts'
import type { Answer } from '../../contracts/index.ts'
import { type Call, type CallModules, refusalError } from './modules.ts'

/**
 * Maximum time that an embedding program's query is retried while the replica is busy.
 * @limit ms. Beyond the limit: `replica/busy`
 */
const QUERY_WAIT_MS_MAX = 45_000
/**
 * Default `timeoutMs` of an embedding program's query with `fresh` or `minHeight`, and of a service's `sync`. Any
 * query waits this long for a node that is catching up.
 *
 * It is long enough to outlast a leader change.
 * @limit ms. Beyond the limit: `client/no-quorum` or `read/behind`
 */
export const CATCH_UP_MS_MAX = 10_000
const STALE_POLL_MS = 25

/**
 * Runs a query on a state that includes every call that is final on this node. Retries while the replica is busy.
 * @throws EtalonError with the code of the refusal, or `read/behind` if the node is behind or cut off
 */
export async function runQuery(modules: CallModules, call: Call, options: QueryOptions): Promise<unknown> {
  const { fresh = false, minHeight = 0, signal } = options
  if (typeof fresh !== 'boolean') throw badOption('fresh', fresh, '`true` or `false`')
  if (!Number.isSafeInteger(minHeight) || minHeight < 0) throw badOption('minHeight', minHeight, "a receipt's `height`")
  checkWaitOptions(options)
  const early = alreadyAbandoned(options)
  if (early !== undefined) throw cancelled('query', early)
  const { timeoutMs = fresh || minHeight > 0 ? CATCH_UP_MS_MAX : undefined } = options
  const catchUpMs = fresh || options.rejectStale === false ? undefined : (timeoutMs ?? CATCH_UP_MS_MAX)
  const query = new PendingQuery(modules, call)
  return await untilAbandoned({ signal, timeoutMs }, query.answer(fresh, minHeight, catchUpMs), (why) =>
    query.abandon(why),
  )
}

const stopped = (): EtalonError => new EtalonError('replica/stopping', 'the node has stopped')

/** Tracks one query until it is answered or abandoned. */
class PendingQuery {
  readonly #modules: CallModules
  readonly #call: Call
  /** The current wait, if any. `end` cancels it, and `late` builds the error for a timeout. */
  #wait: { readonly end: () => void; readonly late: (why: Abandonment) => EtalonError } | undefined
  /** The error that the query was rejected with, if it was cancelled or timed out. */
  #abandoned: EtalonError | undefined

  constructor(modules: CallModules, call: Call) {
    this.#modules = modules
    // Copy the arguments and the result through JSON, as HTTP would, so that the program and the contract never share
    // an object.
    this.#call = { ...call, args: JSON.parse(jsonOf(call.args)) as unknown }
  }

  /** @param catchUpMs how long to wait for a replica that is catching up, or `undefined` if a stale state will do */
  async answer(fresh: boolean, minHeight: number, catchUpMs: number | undefined): Promise<unknown> {
    if (fresh) await this.#awaitQuorum()
    if (minHeight > this.#modules.tip.height) await this.#awaitHeight(minHeight)
    if (catchUpMs !== undefined) await this.#awaitCurrent(catchUpMs)
    this.#wait = undefined
    const limits = { endMs: performance.now() + QUERY_WAIT_MS_MAX }
    const pauseOf = (answer: Answer, retries: number): number | undefined =>
      !answer.ok && isBusy(answer) ? backoffMs(retries) : undefined
    const answer = await retry(limits, () => this.#ask(), pauseOf)
    if (!answer.ok) throw refusalError(this.#modules, answer)
    return JSON.parse(JSON.stringify(answer.value))
  }

  abandon(why: Abandonment): EtalonError {
    this.#abandoned = why.isTimeout && this.#wait !== undefined ? this.#wait.late(why) : cancelled('query', why)
    this.#wait?.end()
    return this.#abandoned
  }

  #awaitQuorum(): Promise<void> {
    const { replica } = this.#modules
    // The query will read the ledger, so start writing it now, in parallel with the round trip to the quorum.
    replica.flush()
    return new Promise((resolve, reject) => {
      const end = replica.awaitFresh((refusal) => (refusal ? reject(refusalError(this.#modules, refusal)) : resolve()))
      const late = ({ text }: Abandonment): EtalonError => {
        const remedy =
          'Try again once `node.replica.status()` shows a quorum. Without `fresh`, the result may be stale.'
        const message = `the fresh query failed, because ${text}: ${replica.freshProblem()}`
        return new EtalonError('client/no-quorum', message, { remedy })
      }
      this.#wait = { end, late }
    })
  }

  async #awaitHeight(height: number): Promise<void> {
    const { replica, tip } = this.#modules
    const abort = new AbortController()
    const late = ({ text }: Abandonment): EtalonError =>
      new EtalonError('read/behind', `the query failed, because ${text}: block ${height} is not final here yet`)
    this.#wait = { end: () => abort.abort(), late }
    // Write final blocks immediately, instead of waiting to batch them.
    const unlisten = replica.onFinal(() => replica.flush())
    replica.flush()
    await tip.reached(height, abort.signal).finally(unlisten)
  }

  async #awaitCurrent(catchUpMs: number): Promise<void> {
    const { replica, tip } = this.#modules
    const startMs = performance.now()
    for (let stale = replica.staleness(); stale !== undefined; stale = replica.staleness()) {
      if (this.#abandoned !== undefined) throw this.#abandoned
      if (tip.isClosed) throw stopped()
      const error = staleError('this node', stale.text)
      const waitMs = staleWaitMs([{ stale: stale.text, staleCode: stale.code }], catchUpMs)
      if (performance.now() - startMs >= waitMs) throw error
      this.#wait = { end: () => undefined, late: () => error }
      await setTimeout(STALE_POLL_MS)
    }
  }

  async #ask(): Promise<Answer> {
    const { ledger, runtime, tip } = this.#modules
    const { contract, method, args } = this.#call
    await tip.final()
    if (this.#abandoned !== undefined) throw this.#abandoned
    if (tip.isClosed) throw stopped()
    const isCancelled = (): boolean => this.#abandoned !== undefined
    return await runtime.query(contract, method, args, ledger, tip.height, isCancelled).catch((error: unknown) => {
      throw tip.isClosed ? stopped() : error
    })
  }
}
