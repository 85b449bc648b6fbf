import { compareDecimals, type Decimal, multiplyDecimals, parseDecimal, tenTo } from '../../formats/frozen/decimal.ts'
import { isTransactionRegister, parseObis } from '../../formats/frozen/obis.ts'
import { isProblem } from '../../formats/frozen/problem.ts'
import { type Reading, reportsError } from '../../formats/frozen/reading.ts'

/** The pki 2.0.0 rules for checking a record's readings against the previous record. Later versions use findings/. */

/** A register's value, kept for comparison with later records. */
export type RegisterValue = {
  readonly obis: string
  readonly value: string
  readonly unit: string | null
}

/** The state kept from the last record in the same counter stream. */
export interface SessionBefore {
  readonly registers: readonly RegisterValue[]
  /** Whether a transaction had begun and not ended. */
  readonly isOpen: boolean
}

export const NOTHING_BEFORE: SessionBefore = { registers: [], isOpen: false }

/**
 * Maximum number of registers whose last values are kept for comparison with later records.
 * @limit registers. Beyond the limit: The oldest are forgotten.
 */
export const REGISTERS_MAX = 8

/**
 * Reason codes that end a transaction: normally, locally, remotely, by an abort or by a power failure (OCMF, table 7).
 */
const ENDS = /^[ELRAP]$/

/**
 * Maps each energy unit to the power of ten that converts it to Wh, so that values in different units can be compared.
 */
const ENERGY: Readonly<Record<string, number>> = { '\\watt\\hour': 0, '\\kilo\\watt\\hour': 3 }

export const isEnergy = (unit: string | null | undefined): boolean => unit != null && Object.hasOwn(ENERGY, unit)

interface Comparable {
  readonly register: string
  readonly value: Decimal
}

/**
 * Returns a reading's register, and its value in a unit that can be compared. Energy is converted to Wh. Returns
 * `undefined` if the OBIS code is missing, or the value is missing or invalid.
 */
export function comparable({
  obis,
  value,
  unit,
}: Pick<Reading, 'obis' | 'value'> & { readonly unit?: string | null | undefined }) {
  const decimal = value === undefined ? undefined : parseDecimal(value)
  if (obis === undefined || decimal === undefined) return undefined
  const power = unit != null && Object.hasOwn(ENERGY, unit) ? ENERGY[unit] : undefined
  if (power === undefined) return { register: `${obis} ${unit}`, value: decimal } satisfies Comparable
  return {
    register: obis,
    value: multiplyDecimals(decimal, { unscaled: tenTo(power), places: 0 }),
  } satisfies Comparable
}

/** Returns whether a cumulative register has decreased, either within the record or since the previous one. */
export function isDecreasing(readings: readonly Reading[], { registers }: SessionBefore): boolean {
  const last = new Map<string, Decimal>()
  for (const it of registers) {
    const known = comparable(it)
    if (known !== undefined) last.set(known.register, known.value)
  }
  for (const reading of readings) {
    const known = reading.accumulating ? comparable(reading) : undefined
    if (known === undefined) continue
    const before = last.get(known.register)
    if (before !== undefined && compareDecimals(known.value, before) < 0) return true
    last.set(known.register, known.value)
  }
  return false
}

/** Returns whether a transaction ends without having started, in either this record or an earlier one. */
export function isBeginMissing(readings: readonly Reading[], { isOpen }: SessionBefore): boolean {
  const first = readings.find(({ reason }) => reason === 'B' || ENDS.test(reason ?? ''))
  return !isOpen && first !== undefined && first.reason !== 'B'
}

/** Returns whether a transaction ends with different registers or units than it started with. */
export function isRegisterChanged(readings: readonly Reading[]): boolean {
  const measured = (isWanted: (reason: string) => boolean): readonly string[] =>
    readings
      .filter(({ reason = '', value }) => value !== undefined && isWanted(reason))
      .map(({ obis, unit }) => `${obis} ${unit}`)
  const begin = measured((reason) => reason === 'B')
  const end = measured((reason) => ENDS.test(reason))
  return begin.length > 0 && end.some((it) => !begin.includes(it))
}

/** Returns whether the readings mix relative and absolute times, which cannot be compared. */
export function isClockChanged(readings: readonly Reading[]): boolean {
  const states = readings.map(({ clock }) => clock === 'relative')
  return states.includes(true) && states.includes(false)
}

/** Returns whether a reading is older than the one before it. Times of clocks that were not set do not count. */
export function isTimeDecreasing(readings: readonly Reading[]): boolean {
  const times = readings.flatMap(({ timeMs, clock }) => (timeMs === undefined || clock === 'unknown' ? [] : [timeMs]))
  return times.some((timeMs, index) => timeMs < (times[index - 1] ?? timeMs))
}

/** Returns the state to keep after a record. Leaves out values for which the meter reported an error. */
export function sessionAfter(readings: readonly Reading[], before: SessionBefore): SessionBefore {
  const registers = new Map(before.registers.map((it) => [it.obis, it]))
  let { isOpen } = before
  for (const reading of readings) {
    const { obis, value, unit = null, accumulating, reason = '' } = reading
    if (reason === 'B') isOpen = true
    if (ENDS.test(reason)) isOpen = false
    const code = obis === undefined ? undefined : parseObis(obis)
    const isTotal = accumulating && code !== undefined && !isProblem(code) && !isTransactionRegister(code)
    if (!isTotal || obis === undefined || value === undefined || reportsError(reading)) continue
    registers.delete(obis)
    registers.set(obis, { obis, value, unit })
  }
  return { registers: [...registers.values()].slice(-REGISTERS_MAX), isOpen }
}
