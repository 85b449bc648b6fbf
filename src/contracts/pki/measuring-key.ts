import {
  defaultKey,
  type InstrumentKey,
  type KeyStatus,
  keyOf,
  statusAt,
} from '../../metrology/rules/pki/key-status.js'
import type { TimeMs } from '../../protocol/types/index.js'
import type { StateView } from '../engine/contract.js'
import { instruments } from './records.js'

/** Functions for other contracts: the measuring key of an instrument. */

/**
 * Cost units of a method that verifies a signature of an instrument. They are right for P-384 and brainpoolP384r1. P-521
 * takes twice the time, and P-256 a seventh.
 */
export const SIGNATURE_COST = 16

export interface MeasuringKey {
  readonly key: InstrumentKey
  readonly status: KeyStatus
}

/**
 * Returns the current measuring key of an instrument, with its status at a time according to current knowledge. Only
 * `active` entitles it to sign.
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
