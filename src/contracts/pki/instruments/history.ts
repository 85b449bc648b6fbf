import type { HistoryEntry, InstrumentRecord, PkiEvent } from '../../../metrology/rules/pki/key-status.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { instruments } from '../records.ts'
import { listSerial } from './serials.ts'

/** Creates history entries, and appends them to a history that is limited by their number. */

/**
 * Maximum number of events in an instrument's history.
 *
 * Each takes up to about 460 characters, and all must fit in one state value.
 * @limit events. Beyond the limit: `pki/history-full`
 */
export const HISTORY_MAX = 120
/**
 * Number of events at the end of an instrument's history that are reserved for revocations.
 * @limit events. Beyond the limit: `pki/history-full`
 */
export const REVOCATIONS_RESERVE_MAX = 32
/**
 * Length of the longest pki 2.0.0 history entry in canonical JSON. A full history of those just fits in a state value.
 */
export const ENTRY_LENGTH = 460

/** Creates a history entry attributed to the caller and the current block. */
export function entryOf(
  ctx: MethodContext<never>,
  event: PkiEvent,
  key: number | null,
  { sinceMs = ctx.timeMs, reason = '' }: { readonly sinceMs?: TimeMs | undefined; readonly reason?: string } = {},
): HistoryEntry {
  return { event, key, by: ctx.caller.organization, height: ctx.height, timeMs: ctx.timeMs, sinceMs, reason }
}

/** Returns the fields common to all events about an instrument. */
export const causeOf = ({ caller }: Pick<MethodContext, 'caller'>, instrument: string, reason: string) => ({
  instrument,
  organization: caller.organization,
  by: caller.member,
  reason,
})

/** Returns `sinceMs`, which defaults to the block time. Refuses a time in the future. */
export function pastTime(ctx: MethodContext<'pki/invalid-since-in-future'>, sinceMs: TimeMs | undefined): TimeMs {
  if (sinceMs === undefined || sinceMs <= ctx.timeMs) return sinceMs ?? ctx.timeMs
  return ctx.refuse('pki/invalid-since-in-future', `the block time is ${ctx.timeMs}`)
}

/** Appends entries to an instrument's history, and stores its record. */
export function store(
  ctx: MethodContext<'pki/history-full'>,
  record: InstrumentRecord,
  ...entries: readonly HistoryEntry[]
): InstrumentRecord {
  const history = [...record.history, ...entries]
  const revokes = entries.some(({ event }) => event === 'revoked')
  const room = revokes ? HISTORY_MAX : HISTORY_MAX - REVOCATIONS_RESERVE_MAX
  if (history.length > room) {
    return ctx.refuse('pki/history-full', `${record.instrument} already has ${record.history.length} events`)
  }
  const after = { ...record, history }
  instruments.set(ctx.state, record.instrument, after)
  return after
}

/**
 * Appends history entries that have more fields than those of pki 2.0.0. Refuses the call if the history would then
 * average more than `ENTRY_LENGTH` characters per entry.
 */
export function storeLife(
  ctx: MethodContext<'pki/history-full', 'pki/serial-listed'>,
  record: InstrumentRecord,
  ...entries: readonly HistoryEntry[]
): InstrumentRecord {
  const after = store(ctx, record, ...entries)
  const { history, instrument } = after
  if (encodeCanonical(history).length > history.length * ENTRY_LENGTH) {
    ctx.refuse('pki/history-full', `the events of ${instrument} are too long; give a shorter reason`)
  }
  listSerial(ctx, record)
  return after
}
