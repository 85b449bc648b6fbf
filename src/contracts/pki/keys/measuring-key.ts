import {
  defaultKey,
  type InstrumentKey,
  type KeyStatus,
  keyOf,
  statusAt,
} from '../../../metrology/rules/pki/key-status.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { StateView } from '../../engine/contract.ts'
import { instruments } from '../records.ts'

/** Lets other contracts look up an instrument's measuring key. */

/**
 * Cost units for a method that verifies an instrument's signature. The value is calibrated for P-384 and
 * brainpoolP384r1. P-521 takes twice as long, and P-256 a seventh as long.
 */
export const SIGNATURE_COST = 16

export interface MeasuringKey {
  readonly key: InstrumentKey
  readonly status: KeyStatus
}

/**
 * Returns an instrument's current measuring key, and its status at `timeMs` according to the history as it is known
 * now. Only an `active` key may sign.
 * @param pki `ctx.other('pki')`
 * @returns `undefined` if the instrument is not registered or never had a measuring key
 */
export function measuringKey(pki: StateView, instrument: string, timeMs: TimeMs): MeasuringKey | undefined {
  const record = instruments.get(pki, instrument)
  if (record === undefined) return undefined
  const number = defaultKey(record)
  const key = keyOf(record, number)
  return key?.usages.includes('measure') === true ? { key, status: statusAt(record, number, timeMs) } : undefined
}
