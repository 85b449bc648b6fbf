import {
  defaultKey,
  type InstrumentKey,
  type InstrumentRecord,
  isOver,
  type KeyStatus,
  keyOf,
  statusAt,
} from '../../../metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { MethodContext } from '../../engine/contract.ts'
import type { Refusing } from '../../engine/table.ts'
import { instruments } from '../records.ts'

/** Loads an instrument and checks its keys. A method must declare the refusals of the functions that it uses. */

export function loadInstrument(ctx: Refusing<'pki/unknown-instrument'>, instrument: string): InstrumentRecord {
  return instruments.need(ctx, instrument, 'pki/unknown-instrument')
}

/** Returns one of an instrument's keys, or refuses the call. @param number defaults to the instrument's default key */
export function loadKey(
  ctx: Refusing<'pki/unknown-key'>,
  record: InstrumentRecord,
  number: number = defaultKey(record),
): InstrumentKey {
  const key = keyOf(record, number)
  return key ?? ctx.refuse('pki/unknown-key', `${record.instrument} has ${record.keys.length} keys`)
}

export const named = (instrument: string, key: number | null): string =>
  key === null ? instrument : `key ${key} of ${instrument}`

/** The refusal code for each status in which a key may not sign. */
const CODE_OF_STATUS = {
  unknown: 'pki/not-endorsed',
  proposed: 'pki/not-endorsed',
  suspended: 'pki/suspended',
  'seal-broken': 'pki/seal-broken',
  expired: 'pki/expired',
  retired: 'pki/retired',
  revoked: 'pki/revoked',
} as const satisfies Record<Exclude<KeyStatus, 'active'>, string>

export const NOT_ACTIVE = [
  'pki/not-endorsed',
  'pki/suspended',
  'pki/seal-broken',
  'pki/expired',
  'pki/retired',
  'pki/revoked',
] as const

/** Refuses the call unless the key was active at `timeMs`, according to the history as it is known now. */
export function demandActive(
  ctx: MethodContext<(typeof NOT_ACTIVE)[number]>,
  record: InstrumentRecord,
  key: number,
  timeMs: TimeMs,
): void {
  const status = statusAt(record, key, timeMs)
  if (status === 'active') return
  const what = `key ${key} of ${record.instrument}`
  ctx.refuse(CODE_OF_STATUS[status], `${what} had the status ${status} at ${timeMs}`)
}

/** Returns whether a key, or the whole instrument, was out of use at a time and has been ever since. */
export function isGoneSince(record: InstrumentRecord, key: number | null, sinceMs: number, nowMs: number): boolean {
  if (record.keys.length === 0) return [sinceMs, nowMs].every((it) => legalStatusAt(record, it).status === 'removed')
  const keys = record.keys.filter(({ number }) => number === (key ?? number))
  return keys.every(({ number }) => isOver(statusAt(record, number, sinceMs)))
}
