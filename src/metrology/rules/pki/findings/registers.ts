import { compareDecimals, parseDecimal } from '../../../formats/frozen/decimal.ts'
import { isTransactionRegister, parseObis } from '../../../formats/frozen/obis.ts'
import { isProblem } from '../../../formats/frozen/problem.ts'
import { type Reading, reportsError } from '../../../formats/frozen/reading.ts'
import { comparable, isEnergy, REGISTERS_MAX, type RegisterValue } from '../session-quality.ts'
import { isBegin } from './transaction.ts'

/** Checks each meter register separately. */

/** A register's last valid value. `obis` is empty if the meter does not name the register. */
export type KnownRegister = RegisterValue & {
  /** Whether its last transaction started at zero. Absent if no start reading is known. */
  readonly fromZero?: boolean
}

/**
 * How a record relates to the previous one. `continues`: it follows directly, in the same transaction. `repeats`: it
 * lists the open transaction again from its start. `apart`: anything else.
 */
export type Link = 'continues' | 'repeats' | 'apart'

/** What the comparison needs of a cumulative register's reading. */
export interface CountedReading extends Pick<Reading, 'obis' | 'value' | 'unit' | 'reason'> {
  /** Set if the meter reports an error. */
  readonly isFaulty: true | undefined
}

type Measured = Pick<Reading, 'obis' | 'value'> & { readonly unit?: string | null | undefined }

const keyOf = ({ obis = '', unit = null }: Measured): string => (isEnergy(unit) ? obis : `${obis} ${unit}`)

/** Groups readings by register, keeping their order. Readings without a value form a separate group. */
export function byRegister(readings: readonly Reading[]): readonly (readonly Reading[])[] {
  const lists = new Map<string, Reading[]>()
  for (const reading of readings) {
    const key = reading.value === undefined ? 'events' : keyOf(reading)
    const list = lists.get(key) ?? []
    list.push(reading)
    lists.set(key, list)
  }
  // Drop a group without an OBIS code if two of its values have the same time and reason. They must come from different
  // registers, which cannot be told apart.
  const isMixed = (list: readonly Reading[]): boolean =>
    list[0]?.obis === undefined && new Set(list.map(({ timeMs, reason }) => `${timeMs} ${reason}`)).size < list.length
  return [...lists.values()].filter((list) => !isMixed(list))
}

/**
 * Returns whether a reading is cumulative. An energy value without an OBIS code counts as the meter's cumulative
 * reading (OCMF, table 7).
 */
const countsUp = ({ accumulating, obis, unit, value }: Reading): boolean =>
  value !== undefined && (accumulating || (obis === undefined && isEnergy(unit)))

/** Returns the readings of those registers that are cumulative. */
export const countedIn = (lists: readonly (readonly Reading[])[]): readonly (readonly CountedReading[])[] =>
  lists.filter((list) => countsUp(list.at(-1) as Reading)).map((list) => list.map(counted))

function counted(reading: Reading): CountedReading {
  const { obis, value, unit, reason } = reading
  return { obis, value, unit, reason, isFaulty: reportsError(reading) || undefined }
}

/** Returns whether any cumulative register has decreased, and the register values to remember. */
export function judgeRegisters(
  lists: readonly (readonly CountedReading[])[],
  before: readonly KnownRegister[],
  link: Link,
): { readonly isDecreasing: boolean; readonly registers: readonly KnownRegister[] } {
  const known = new Map<string, KnownRegister>()
  for (const register of before) known.set(keyOf(register), register)
  let isDecreasing = false
  for (const list of lists) {
    const newest = list.at(-1) as CountedReading
    const key = keyOf(newest)
    const earlier = known.get(key)
    if (link === 'repeats' && !isBegin(newest) && isBelow(newest, earlier)) isDecreasing = true
    let last = link === 'repeats' ? undefined : earlier
    for (const reading of list) {
      const mayHaveRestarted = last === earlier && link === 'apart'
      if (isBelow(reading, last) && !isRestart(reading, last, mayHaveRestarted)) isDecreasing = true
      if (reading.isFaulty !== true) last = knownAfter(reading, last)
    }
    if (last === undefined) continue
    known.delete(key)
    known.set(key, last)
  }
  return { isDecreasing, registers: [...known.values()].slice(-REGISTERS_MAX) }
}

function isBelow({ value, unit }: CountedReading, last: KnownRegister | undefined): boolean {
  if (last === undefined) return false
  const [now, before] = [comparable({ obis: '', value, unit }), comparable(last)]
  return now !== undefined && before !== undefined && compareDecimals(now.value, before.value) < 0
}

const isZero = ({ value = '' }: CountedReading): boolean => parseDecimal(value)?.unscaled === 0n

/**
 * Returns whether a lower value is explained by a register that resets for each transaction. OCMF defines OBIS codes
 * for such registers, but stations do not always use them. A register with any other code counts as resetting if it
 * starts at zero, and as a running total if its last transaction started above zero.
 * @param isBeginUnseen whether a transaction may have started between the two readings
 */
function isRestart(reading: CountedReading, last: KnownRegister | undefined, isBeginUnseen: boolean): boolean {
  if (reading.reason === undefined || (!isBegin(reading) && !isBeginUnseen)) return false
  const code = parseObis(reading.obis ?? '')
  if (!isProblem(code) && isTransactionRegister(code)) return true
  if (isBegin(reading)) return isZero(reading) && last?.fromZero !== false
  // If no start reading is known, assume a reset only for a manufacturer-specific register. IEC 62056-6-1 reserves OBIS
  // values from 128 up for manufacturers.
  return last?.fromZero ?? (!isProblem(code) && (code.c >= 128 || (code.f >= 128 && code.f < 255)))
}

function knownAfter(reading: CountedReading, last: KnownRegister | undefined): KnownRegister {
  const { obis = '', value = '', unit = null } = reading
  const fromZero = isBegin(reading) ? isZero(reading) : last?.fromZero
  return fromZero === undefined ? { obis, unit, value } : { fromZero, obis, unit, value }
}
