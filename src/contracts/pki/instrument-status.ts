import { defaultKey, type KeyStatus, type KeyUsage, keyOf, statusAt } from '../../metrology/rules/pki/key-status.ts'
import { isVerificationOver } from '../../metrology/rules/pki/legal-life.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import type { QueryContext } from '../engine/contract.ts'
import { instruments } from './records.ts'

/** Arguments for {@link instrumentStatus}. The `statusAt` query of `pki` takes them too. */
export interface InstrumentQuestion {
  readonly instrument: string
  /**
   * Milliseconds since the Unix epoch (UTC). In a method, pass `ctx.timeMs`. In a query, take the time as an argument.
   */
  readonly timeMs: TimeMs
  /**
   * The key number. Defaults to the newest measuring key that is not revoked or retired, even if it is still awaiting
   * endorsement. If there is none, it defaults to the newest measuring key, or else to the newest key.
   */
  readonly key?: number | undefined
}

/** The result of {@link instrumentStatus}. A handler can return or store it as is. */
export type InstrumentStatus = {
  /** Whether the key may sign at that time. True only if its status is `active`. */
  readonly entitled: boolean
  readonly status: KeyStatus
  /** Number of the key that was checked, or `null` if `pki` has no such instrument or key. */
  readonly key: number | null
  readonly usages: readonly KeyUsage[]
  /** Whether a verification period was set and has ended. As in `pki`, that does not affect `entitled`. */
  readonly verificationExpired: boolean
}

/**
 * Returns the status of an instrument's key at a given time, with the same verdict as the `statusAt` query of `pki`.
 * For an unknown instrument or key, which that query refuses, the status is `unknown`. The contract must list `pki` in
 * `reads`.
 * @throws TypeError if the time is missing or is not an integer
 * @example
 * const { entitled, status } = instrumentStatus(ctx, { instrument, timeMs: ctx.timeMs })
 * if (!entitled) return ctx.refuse('tickets/invalid-instrument', `${instrument} is ${status}`)
 */
export function instrumentStatus(
  ctx: Pick<QueryContext, 'other'>,
  { instrument, timeMs, key: wanted }: InstrumentQuestion,
): InstrumentStatus {
  // Without this check, a missing time would make every instrument look unknown.
  if (!Number.isSafeInteger(timeMs)) throw new TypeError(`instrumentStatus needs an integer timeMs, but got ${timeMs}`)
  const record = instruments.get(ctx.other('pki'), instrument)
  const key = record && keyOf(record, wanted ?? defaultKey(record))
  if (record === undefined || key === undefined)
    return { entitled: false, status: 'unknown', key: null, usages: [], verificationExpired: false }
  const status = statusAt(record, key.number, timeMs)
  return {
    entitled: status === 'active',
    status,
    key: key.number,
    usages: key.usages,
    verificationExpired: isVerificationOver(record, timeMs),
  }
}
