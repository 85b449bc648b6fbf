import { randomUUID } from 'node:crypto'
import { EtalonError } from '../../../base/errors.js'
import type { AskLeader, Leader } from '../leader.js'
import type { CommonModules } from '../metrics.js'
import { pause } from '../pause.js'
import type { ForwardedRequest, Sharing } from '../store/rows.js'
import type { Term } from './term.js'

/**
 * Closings, erasures and holds that other gateways have passed on to their leader, and that are not answered yet.
 * @limit requests: `gateway/busy`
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

  readonly ask: AskLeader = async (duty, ...args): Promise<never> => {
    const { store, health } = this.#modules
    const id = randomUUID()
    this.#awaited.add(id)
    try {
      await store.update(({ counts: { sharing } }) => {
        this.deleteAbandoned(sharing)
        if (Object.keys(sharing.orders).length >= FORWARDED_REQUESTS_MAX)
          throw busy(`${FORWARDED_REQUESTS_MAX} requests wait for the leader`)
        sharing.orders[id] = { member: store.engine.member ?? '', duty, args }
      })
      for (; ; await pause(this.#pollMs, this.#signal)) {
        const request = store.counts.sharing.orders[id]
        const { error, value } = request?.answer ?? {}
        if (error !== undefined) throw EtalonError.reported(error.code, error.detail)
        if (request?.answer !== undefined) return value as never
        if (request === undefined || this.#signal.aborted || health.problems.has('database')) {
          throw busy('this gateway has lost touch with the leader, which may still carry out the request')
        }
      }
    } finally {
      this.#awaited.delete(id)
    }
  }

  /** Deletes the orders that nobody waits for. */
  deleteAbandoned({ orders, members }: Sharing): void {
    for (const [id, { member }] of Object.entries(orders)) {
      const isOwn = member === this.#modules.store.engine.member
      if (isOwn ? !this.#awaited.has(id) : members[member] === undefined) delete orders[id]
    }
  }

  /** Begins the open orders. One whose answer cannot be stored is carried out again, as if its request were repeated. */
  serve(leader: Leader, term: Term): void {
    for (const [id, request] of Object.entries(term.counts.sharing.orders)) {
      if (request.answer !== undefined || this.#served.get(id) === term) continue
      this.#served.set(id, term)
      void answerTo(leader, request)
        .then((answer) => term.update(({ counts }) => Object.assign(counts.sharing.orders[id] ?? {}, { answer })))
        .catch(() => undefined)
        .then(() => this.#served.get(id) === term && this.#served.delete(id))
    }
  }
}

async function answerTo(leader: Leader, { duty, args }: ForwardedRequest): Promise<ForwardedRequest['answer']> {
  try {
    return { value: await Reflect.apply(leader.ask, leader, [duty, ...args]) }
  } catch (error) {
    return {
      error: { code: error instanceof EtalonError ? error.code : 'api/internal', detail: (error as Error).message },
    }
  }
}

const busy = (message: string): EtalonError => new EtalonError('gateway/busy', message)
