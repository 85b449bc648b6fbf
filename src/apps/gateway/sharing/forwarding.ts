import { randomUUID } from 'node:crypto'
import { EtalonError } from '../../../base/errors.ts'
import { errorMessage } from '../../../base/thrown.ts'
import { sleep } from '../../../platform/timers.ts'
import type { AskLeader, Leader } from '../leader.ts'
import type { CommonModules } from '../metrics.ts'
import type { ForwardedRequest, Sharing } from '../store/counts.ts'
import type { Term } from './term.ts'

/**
 * Maximum number of unanswered requests (closings, erasures and holds) that other gateways have forwarded to their
 * leader.
 * @bound requests. Beyond the limit: `gateway/busy`
 */
const FORWARDED_REQUESTS_MAX = 64

/** Passes requests to the leader through the database, so that gateways need not reach each other. */
export class RequestForwarder {
  readonly #modules: CommonModules
  readonly #pollMs: number
  readonly #signal: AbortSignal
  readonly #awaited = new Set<string>()
  readonly #served = new Map<string, Term>()

  constructor(modules: CommonModules, pollMs: number, signal: AbortSignal) {
    this.#modules = modules
    this.#pollMs = pollMs
    this.#signal = signal
  }

  readonly ask: AskLeader = async (name, ...args): Promise<never> => {
    const { store, health } = this.#modules
    const id = randomUUID()
    this.#awaited.add(id)
    try {
      await store.update(({ counts: { sharing } }) => {
        this.deleteAbandoned(sharing)
        if (Object.keys(sharing.orders).length >= FORWARDED_REQUESTS_MAX) {
          throw busy(`${FORWARDED_REQUESTS_MAX} requests are waiting for the leader`)
        }
        sharing.orders[id] = { member: store.engine.member ?? '', duty: name, args }
      })
      for (;;) {
        const request = store.counts.sharing.orders[id]
        const { error, value } = request?.answer ?? {}
        if (error !== undefined) throw EtalonError.reported(error.code, error.detail)
        if (request?.answer !== undefined) return value as never
        if (request === undefined || this.#signal.aborted || health.problems.has('database')) {
          throw busy('this gateway has lost contact with the leader, which may still carry out the request')
        }
        await sleep(this.#pollMs, this.#signal)
      }
    } finally {
      this.#awaited.delete(id)
    }
  }

  /** Deletes the forwarded requests whose senders are gone or are no longer waiting. */
  deleteAbandoned({ orders, members }: Sharing): void {
    for (const [id, { member }] of Object.entries(orders)) {
      const isOwn = member === this.#modules.store.engine.member
      const isAwaited = isOwn ? this.#awaited.has(id) : members[member] !== undefined
      if (!isAwaited) delete orders[id]
    }
  }

  /**
   * Starts serving the unanswered requests. If a response cannot be stored, the request is executed again later, as if
   * the sender had repeated it.
   */
  serve(leader: Leader, term: Term): void {
    for (const [id, request] of Object.entries(term.counts.sharing.orders)) {
      if (request.answer !== undefined || this.#served.get(id) === term) continue
      this.#served.set(id, term)
      void this.#answer(id, request, leader, term)
    }
  }

  async #answer(id: string, request: ForwardedRequest, leader: Leader, term: Term): Promise<void> {
    try {
      const answer = await answerTo(leader, request)
      await term.update(({ counts }) => {
        const stored = counts.sharing.orders[id]
        if (stored !== undefined) stored.answer = answer
      })
    } catch {
      // Ignore the error. The request remains unanswered, so this leader or the next one will serve it again.
    }
    if (this.#served.get(id) === term) this.#served.delete(id)
  }
}

async function answerTo(
  leader: Leader,
  { duty, args }: ForwardedRequest,
): Promise<NonNullable<ForwardedRequest['answer']>> {
  try {
    return { value: await Reflect.apply(leader.ask, leader, [duty, ...args]) }
  } catch (error) {
    return {
      error: { code: error instanceof EtalonError ? error.code : 'api/internal', detail: errorMessage(error) },
    }
  }
}

const busy = (message: string): EtalonError => new EtalonError('gateway/busy', message)
