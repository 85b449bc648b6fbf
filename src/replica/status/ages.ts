import type { Ledger } from '../../protocol/ports.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import type { ReplicaContext } from '../context.ts'

/** Number of block timestamps to cache: one for the key's age, and one for the view's. */
const TIMES_KEPT = 2

/**
 * Reports how old the current view and this replica's consensus key are.
 *
 * Invariant: at most `TIMES_KEPT` block times are cached, and a missing or damaged header never makes a lookup throw.
 */
export class Ages {
  readonly #context: ReplicaContext
  readonly #ledger: Ledger
  readonly #times = new Map<Height, TimeMs>()

  constructor(context: ReplicaContext, { ledger }: { readonly ledger: Ledger }) {
    this.#context = context
    this.#ledger = ledger
  }

  /**
   * Time of the last block before this replica's key came into use, or `undefined` if it is not a member or the block
   * is unavailable.
   */
  get keySinceMs(): TimeMs | undefined {
    const { self, views } = this.#context
    return this.#before(views.keySince(self))
  }

  /** Time of the last block before the current view, or `undefined` if that block is missing or damaged. */
  get viewSinceMs(): TimeMs | undefined {
    return this.#before(this.#context.views.current.from)
  }

  #before(first: Height | undefined): TimeMs | undefined {
    if (first === undefined) return undefined
    const height = first - 1
    const cachedMs = this.#times.get(height)
    if (cachedMs !== undefined) return cachedMs
    const timeMs = this.#timeOf(height)
    // Do not cache a miss, because backfill or a repair may still bring the header.
    if (timeMs === undefined) return undefined
    if (this.#times.size >= TIMES_KEPT) this.#times.clear()
    this.#times.set(height, timeMs)
    return timeMs
  }

  #timeOf(height: Height): TimeMs | undefined {
    try {
      return this.#ledger.header(height)?.header.timeMs
    } catch {
      // Ignore damage here. The scrub reports it, and the status must still be available.
      return undefined
    }
  }
}
