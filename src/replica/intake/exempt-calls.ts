import type { TimeMs, Transaction } from '../../protocol/types/index.ts'
import { endOfDay } from './day-count.ts'

/**
 * Maximum size of the votes, key changes or revocations that a replica accepts per day beyond an organization's budget.
 * Each method has one such reserve for the admins, and one for all other members.
 * @limit bytes. Beyond the limit: `identity/over-budget`
 */
const RESERVE_BYTES_MAX = 4 * 1024 * 1024

/**
 * The methods that may exceed the daily budget: votes, key changes and revocations. All others, including uploads, may
 * not.
 */
const EXEMPT: ReadonlyMap<string, readonly string[]> = new Map([
  ['governance', ['propose', 'vote', 'withdraw']],
  ['identity', ['enroll', 'rotate', 'retire']],
  ['pki', ['addKey', 'rotate', 'emergencyRotate', 'revoke', 'suspend', 'retire', 'breakSeal', 'withdrawType']],
  ['measuring', ['withdraw', 'retire']],
  ['logbook', ['revokeDcc']],
  ['fuel', ['rotateKey', 'withdrawDispenser', 'withdrawResults']],
  ['privacy', ['destroyKey']],
])

export const isExempt = ({ contract, method }: Transaction): boolean => EXEMPT.get(contract)?.includes(method) === true

/**
 * Limits the exempt calls that organizations make beyond their budgets. Each method and role has its own reserve, so a
 * script that repeats one call cannot block the others, and a stolen member key cannot stop an admin from retiring that
 * key.
 *
 * Invariant: no reserve grants more than `RESERVE_BYTES_MAX` per UTC day.
 */
export class Reserves {
  #endMs: TimeMs = 0
  readonly #used = new Map<string, number>()

  /**
   * Takes bytes from a reserve.
   * @returns whether the reserve had enough left
   */
  take(reserve: string, bytes: number, nowMs: TimeMs): boolean {
    if (endOfDay(nowMs) > this.#endMs) {
      this.#endMs = endOfDay(nowMs)
      this.#used.clear()
    }
    const used = (this.#used.get(reserve) ?? 0) + bytes
    if (used > RESERVE_BYTES_MAX) return false
    this.#used.set(reserve, used)
    return true
  }
}
