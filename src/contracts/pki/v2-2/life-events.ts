import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.js'
import { encodeCanonical } from '../../engine/canonical.js'
import type { MethodContext, Refusals } from '../../engine/contract.js'
import { store } from '../instrument.js'
import { listSerial } from './serials.js'

/** What the methods on the legal life of an instrument share. */

export const lifeEvents = {
  'pki/verified': 'An authority set the period of verification of an instrument: `sinceMs` and `untilMs`.',
  'pki/transferred': 'An instrument passed to another operator: `from` and `to`.',
  'pki/exchanged': 'An instrument gave its place to `successor` at `sinceMs`.',
  'pki/installed': 'An instrument took the place of `predecessor` at `sinceMs`.',
  'pki/corrected': 'An authority corrected the serial number of an instrument, or the time of its own endorsement.',
  'pki/serial-listed': 'An instrument can now be found by this serial number, and by no other.',
} as const

export const lifeRefusals = {
  'pki/already-recorded': {
    title: 'The record of the instrument already says this',
    remedy: 'Do nothing. `etalon meter show` prints its history.',
  },
  'pki/bad-period': {
    title: 'The period of verification does not end after it begins',
    remedy: 'Choose a later end. For a period that is over, state its begin as well.',
  },
  'pki/bad-exchange': {
    title: 'The exchange does not fit the history of one of the instruments',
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
    title: 'A new key cannot expire later than the one that it succeeds',
    remedy:
      'Omit the end of the validity to keep it. If it has passed, have an authority set a new period of verification first.',
  },
} as const satisfies Refusals

/** The longest event of pki 2.0.0 in canonical JSON. A full history of those just fits into a value of the state. */
const ENTRY_LENGTH = 460

/** Appends events that have more fields than those of pki 2.0.0. Together, they may take no more room. */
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

/** Returns the fields that every event of these methods has. */
export const causeOf = ({ caller }: Pick<MethodContext, 'caller'>, instrument: string, reason: string) => ({
  instrument,
  organization: caller.organization,
  by: caller.member,
  reason,
})
