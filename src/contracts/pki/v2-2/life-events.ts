import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import type { MethodContext, Refusals } from '../../engine/contract.ts'
import { listSerial } from '../instruments/serials.ts'
import { store } from '../keys/new-key.ts'

/** Events, refusals and helpers shared by the methods that record an instrument's legal lifecycle. */

export const lifeEvents = {
  'pki/verified': "An authority set an instrument's verification period: `sinceMs` and `untilMs`.",
  'pki/transferred': 'An instrument was transferred to another operator: `from` and `to`.',
  'pki/exchanged': 'An instrument was replaced by `successor` at `sinceMs`.',
  'pki/installed': 'An instrument replaced `predecessor` at `sinceMs`.',
  'pki/corrected': "An authority corrected an instrument's serial number, or the time in its own endorsement.",
  'pki/serial-listed': 'An instrument can now be found by this serial number, and by no other.',
} as const

export const lifeRefusals = {
  'pki/already-recorded': {
    title: 'This is already recorded for the instrument',
    remedy: 'No action is needed. `etalon meter show` prints its history.',
  },
  'pki/bad-period': {
    title: 'The verification period does not end after it starts',
    remedy: 'Choose a later end. For a past period, also give its start.',
  },
  'pki/bad-exchange': {
    title: "The exchange conflicts with one instrument's history",
    remedy: 'Check both instruments and the time with `etalon meter show`.',
  },
  'pki/other-operator': {
    title: 'Another organization operates the instrument',
    remedy: 'Have the operator submit the call. The operator or an NMI can transfer the instrument.',
  },
  'pki/not-endorser': {
    title: 'The organization has not endorsed the key',
    remedy: 'Have the organization that endorsed the key correct its endorsement.',
  },
  'pki/expiry-extended': {
    title: 'A new key cannot expire later than its predecessor',
    remedy:
      'Omit the expiry to keep the current one. If it has passed, have an authority set a new verification period first.',
  },
} as const satisfies Refusals

/**
 * Length of the longest pki 2.0.0 history entry in canonical JSON. A full history of those just fits in a state value.
 */
export const ENTRY_LENGTH = 460

/**
 * Appends history entries that have more fields than those of pki 2.0.0. Refuses the call if the history would then
 * average more than `ENTRY_LENGTH` characters per entry.
 */
export function storeLife(
  ctx: MethodContext<'pki/history-full', 'pki/serial-listed'>,
  record: InstrumentRecord,
  ...entries: readonly HistoryEntry[]
): void {
  const { history, instrument } = store(ctx, record, ...entries)
  if (encodeCanonical(history).length > history.length * ENTRY_LENGTH) {
    ctx.refuse('pki/history-full', `the events of ${instrument} are too long; give a shorter reason`)
  }
  listSerial(ctx, record)
}

/** Returns the fields common to all lifecycle events. */
export const causeOf = ({ caller }: Pick<MethodContext, 'caller'>, instrument: string, reason: string) => ({
  instrument,
  organization: caller.organization,
  by: caller.member,
  reason,
})
