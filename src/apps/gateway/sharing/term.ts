import { randomUUID } from 'node:crypto'
import { EtalonError } from '../../../base/errors.ts'
import { AccessQueue } from '../../../ledger/level/access-queue.ts'
import type { Engine } from '../store/engine.ts'
import { type Change, type Rows, Store } from '../store/store.ts'

/**
 * The store as seen by a leader during one term, with fencing. Each write checks the token left by the previous write,
 * and stores a new one. The token does not match if another leader has taken over, a commit was lost, or a commit
 * succeeded but its response was lost. The term then ends instead of acting on an unexpected state.
 */
export class Term extends Store {
  readonly #ended = new AbortController()
  readonly #writeLock = new AccessQueue()
  #token: string

  constructor(engine: Engine, token: string) {
    super(engine)
    this.#token = token
  }

  get signal(): AbortSignal {
    return this.#ended.signal
  }

  end(): void {
    this.#ended.abort(new EtalonError('gateway/busy', 'the gateways are switching to a new leader'))
  }

  /** Checks the leadership first, because rows deleted by the next leader must not look like a damaged store. */
  override read<T>(task: (rows: Rows) => T, expected?: readonly string[]): Promise<T> {
    return super.read((rows) => {
      if (rows.counts.sharing.leader?.member !== this.engine.member) this.end()
      this.signal.throwIfAborted()
      return task(rows)
    }, expected)
  }

  override update<T>(task: (change: Change) => T, expected?: readonly string[]): Promise<T> {
    const token = randomUUID()
    const fenced = (change: Change): T => {
      const { leader } = change.counts.sharing
      if (leader?.token === this.#token) leader.token = token
      else this.end()
      this.signal.throwIfAborted()
      return task(change)
    }
    return this.#writeLock.write(async () => {
      this.signal.throwIfAborted()
      const result = await super.update(fenced, expected)
      this.#token = token
      return result
    })
  }
}
