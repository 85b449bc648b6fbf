import { nextBackoff } from '../../../../base/backoff.ts'
import type { Piece } from '../../../../protocol/codec/packed-frames.ts'
import type { Batch, Digest, ReplicaId } from '../../../../protocol/types/index.ts'
import { REFUSAL_PAUSE_MS, SPREADING_PAUSE_MS_MAX, YIELD_PERIOD_MS } from '../../timing.ts'

/** A period also lasts this many blocks, so that a correct author's batches are final in the next. */
const PERIOD_BLOCKS = 8
/** The share of a period's spread bytes that must become final in that period and the next. */
const YIELD_MIN = 0.5
/** Each batch counts this much more, because even empty pieces take room. */
const OVERHEAD_BYTES = 256

interface Account {
  /** Bytes that the author has spread, and that have become final, in the previous and in the current period. */
  spread: [number, number]
  final: [number, number]
  pausedUntilMs: number
  pauseMs: number
}

/**
 * Stops forwarding for an author whose pieces do not lead to final batches (rule L11). Otherwise a liar could keep all
 * other uplinks full with garbage. Its pause doubles each time.
 */
export class AuthorYield {
  readonly #accounts = new Map<ReplicaId, Account>()
  #sinceMs = 0
  #blocks = 0

  /** Returns whether to forward an author's piece. */
  admit({ author, length }: Piece, nowMs: number): boolean {
    const account = this.#accounts.getOrInsertComputed(author, () => ({
      spread: [0, 0],
      final: [0, 0],
      pausedUntilMs: 0,
      pauseMs: REFUSAL_PAUSE_MS,
    }))
    if (nowMs < account.pausedUntilMs) return false
    account.spread[1] += length + OVERHEAD_BYTES
    return true
  }

  /** @param batchOf returns a batch of the final block. It is called only if some author has ever spread */
  onFinal(digests: readonly Digest[], batchOf: (digest: Digest) => Batch | undefined, nowMs: number): void {
    if (this.#accounts.size === 0) return
    for (const { lane, bytes } of digests.flatMap((digest) => batchOf(digest) ?? [])) {
      const account = this.#accounts.get(lane)
      if (account !== undefined) account.final[1] += bytes.length + OVERHEAD_BYTES
    }
    this.#blocks += 1
    if (this.#blocks < PERIOD_BLOCKS || nowMs - this.#sinceMs < YIELD_PERIOD_MS) return
    this.#blocks = 0
    this.#sinceMs = nowMs
    for (const account of this.#accounts.values()) endPeriod(account, nowMs)
  }
}

function endPeriod(account: Account, nowMs: number): void {
  const { spread, final } = account
  const isWasted = final[0] + final[1] < YIELD_MIN * spread[0]
  if (isWasted) {
    if (nowMs - account.pausedUntilMs >= SPREADING_PAUSE_MS_MAX) account.pauseMs = REFUSAL_PAUSE_MS
    account.pausedUntilMs = nowMs + account.pauseMs
    account.pauseMs = nextBackoff(account.pauseMs, SPREADING_PAUSE_MS_MAX)
  }
  account.spread = [isWasted ? 0 : spread[1], 0]
  account.final = [final[1], 0]
}
