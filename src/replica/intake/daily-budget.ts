import { timeText } from '../../base/time-text.ts'
import {
  type BlockHeader,
  type Digest,
  REPLICA_CLIENT,
  type TimeMs,
  type Transaction,
} from '../../protocol/types/index.ts'
import type { BudgetStatus } from '../common/status-types.ts'
import { DayCount, endOfDay } from './day-count.ts'
import type { Dependencies } from './dependencies.ts'
import { isExempt, Reserves } from './exempt-calls.ts'

/**
 * Fraction of the budget at which a replica warns. Keep it in sync with `EtalonBudgetNearlyUsed` in deploy/alerts.yml.
 */
const WARNING_SHARE = 0.8

type BudgetModules = Pick<Dependencies, 'execution' | 'logger' | 'runtime'>

/**
 * Limits the bytes that each organization adds to the ledger per day.
 *
 * Invariant: the counts differ between replicas, so they affect only the admission of client transactions. They never
 * affect execution, a vote, or the acceptance of a peer's batch.
 */
export class DailyBudget {
  readonly #modules: BudgetModules
  readonly #count: DayCount
  readonly #reserves = new Reserves()
  /**
   * Bytes admitted but not yet final, by organization. They count against the budget too, so that a burst cannot bypass
   * it.
   */
  readonly #waiting = new Map<string, number>()
  /** The last warning that was logged, by organization. */
  readonly #logged = new Map<string, string>()
  /**
   * The skipped transactions already charged, with their expiry times. Anyone can resubmit them until then, so each is
   * charged only once.
   */
  readonly #skipped = new Map<Digest, TimeMs>()
  #setting = { height: -1, bytesMax: 0 }

  constructor(modules: BudgetModules, count = new DayCount()) {
    this.#modules = modules
    this.#count = count
  }

  /** The daily budget in bytes, as set by a governance vote, or 0 if there is none. */
  get #bytesMax(): number {
    const { execution, runtime } = this.#modules
    const height = execution.chain.final + 1
    if (this.#setting.height !== height) {
      const values = runtime.settingsOf?.('governance', execution.chain.finalState, height)
      const { dailyBytesMax = 0 } = (values ?? {}) as { readonly dailyBytesMax?: number }
      this.#setting = { height, bytesMax: dailyBytesMax }
    }
    return this.#setting.bytesMax
  }

  /**
   * Checks an authenticated transaction against its organization's budget.
   * @returns the refusal, or `undefined` if it may be ordered
   */
  refusal(transaction: Transaction, nowMs: TimeMs): { detail: string; retryAfterMs: number } | undefined {
    const { organization, authentication } = transaction
    const bytesMax = this.#bytesMax
    if (bytesMax === 0 || (authentication.mode === 'vouched' && authentication.client === REPLICA_CLIENT))
      return undefined
    const used = (this.#count.on(nowMs).get(organization) ?? 0) + (this.#waiting.get(organization) ?? 0)
    if (used < bytesMax) return undefined
    const reserve = this.#reserveOf(transaction, nowMs)
    if (reserve !== undefined && this.#reserves.take(reserve, transaction.bytes.length, nowMs)) return undefined
    const detail = usedUpText(organization, bytesMax, nowMs)
    return {
      detail: reserve === undefined ? detail : `${detail}; the reserve for this call is used up too`,
      retryAfterMs: Math.ceil(endOfDay(nowMs) - nowMs),
    }
  }

  #reserveOf(transaction: Transaction, nowMs: TimeMs): string | undefined {
    const { organization, contract, method, validUntilMs } = transaction
    // An expired transaction reaches this point only if its client needs a newer block as proof that the transaction
    // was not executed. Such transactions get a reserve of their own.
    if (validUntilMs < nowMs) return `${organization} expired`
    if (!isExempt(transaction)) return undefined
    const { execution, runtime } = this.#modules
    const isAdmin =
      runtime.callerOf?.(transaction, execution.chain.finalState, execution.chain.final + 1)?.kind === 'admin'
    return `${organization} ${contract}.${method} ${isAdmin ? 'admins' : 'others'}`
  }

  /** Adjusts an organization's pending bytes. @param bytes negative when a transaction finishes */
  addWaiting(organization: string, bytes: number): void {
    const waiting = (this.#waiting.get(organization) ?? 0) + bytes
    if (waiting === 0) this.#waiting.delete(organization)
    else this.#waiting.set(organization, waiting)
  }

  /** Charges a transaction that this replica authenticated, and that takes space in a block without being executed. */
  addSkipped({ id, organization, bytes, validUntilMs }: Transaction): void {
    if (this.#bytesMax === 0 || this.#skipped.has(id)) return
    this.#skipped.set(id, validUntilMs)
    this.#count.add(organization, bytes.length)
  }

  /**
   * Counts a final block, and logs any new budget warning.
   * @param own the bytes that the block's executed transactions add, by the caller's organization
   */
  onFinal({ height, timeMs }: Pick<BlockHeader, 'height' | 'timeMs'>, own: ReadonlyMap<string, number>): void {
    this.#count.addBlock(height, timeMs, own)
    for (const [id, validUntilMs] of this.#skipped) {
      if (validUntilMs >= timeMs) break
      this.#skipped.delete(id)
    }
    for (const organization of own.keys()) {
      const warning = this.#warning(organization, timeMs)
      if (warning === undefined || warning === this.#logged.get(organization)) continue
      this.#logged.set(organization, warning)
      this.#modules.logger.warn({ organization }, warning)
    }
  }

  /** Returns `undefined` if no budget is set. */
  status(nowMs: TimeMs): BudgetStatus | undefined {
    const dailyBytesMax = this.#bytesMax
    if (dailyBytesMax === 0) return undefined
    const today = this.#count.on(nowMs)
    const warnings = [...today.keys()].flatMap((organization) => {
      const warning = this.#warning(organization, nowMs)
      return warning === undefined ? [] : [[organization, warning] as const]
    })
    const bytes = Object.fromEntries(today)
    return { dailyBytesMax, resetMs: endOfDay(nowMs), bytes, warnings: Object.fromEntries(warnings) }
  }

  #warning(organization: string, nowMs: TimeMs): string | undefined {
    const bytesMax = this.#bytesMax
    const used = this.#count.on(nowMs).get(organization) ?? 0
    if (bytesMax === 0 || used < WARNING_SHARE * bytesMax) return undefined
    if (used >= bytesMax) return usedUpText(organization, bytesMax, nowMs)
    return `${organization} has used at least ${100 * WARNING_SHARE} % of its daily budget of ${bytesMax} bytes, which resets at ${timeText(endOfDay(nowMs))}`
  }
}

const usedUpText = (organization: string, bytesMax: number, nowMs: TimeMs): string =>
  `${organization} has used up its daily budget of ${bytesMax} bytes, and may continue at ${timeText(endOfDay(nowMs))}`
