import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { type AnyRequest, conflict, type Refusal } from './action.ts'

/** Checks a row's serial number against its id, so that one instrument never gets what was meant for another. */

/** Files differ in their separators and their case, and spreadsheets drop leading zeros. */
const essenceOf = (serial: string): string =>
  serial
    .replace(/^(\d+)[.,]0$/, '$1')
    .replace(/[^\p{L}\p{N}]/gu, '')
    .replace(/^0+/, '')
    .toUpperCase()

/** Returns a refusal if the instrument has another serial number than the row. One from before a correction will do. */
export function whyOtherInstrument({ serial }: AnyRequest, record: InstrumentRecord | null): Refusal | undefined {
  if (serial === undefined || !record?.serial || record.serial === serial) return undefined
  const serials = [record.serial, ...record.history.flatMap(({ previousSerial }) => previousSerial ?? [])]
  if (serials.some((it) => essenceOf(it) === essenceOf(serial))) return undefined
  return conflict(
    `${record.instrument} has the serial number ${record.serial}, not ${serial}; if this is the same instrument, correct the row or the register`,
  )
}
