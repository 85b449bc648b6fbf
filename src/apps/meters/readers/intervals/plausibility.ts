import { DAY_MS } from '../../../../base/units.ts'
import { formatDecimal } from '../../../../metrology/formats/frozen/decimal.ts'
import { badTable } from '../../../tables/index.ts'
import { READ_PARTS, type Value } from './energies.ts'
import { FACTORS, isPower, type Unit } from './units.ts'

/**
 * Checks whether the values are plausible. Only `isSurelyRegister` changes how they are read. The other rules lead to a
 * note or an error.
 */

/** Returns the values in kWh or kW. */
const inKiloUnits = (values: readonly Value[], unit: Unit): number[] =>
  values.map(({ amount }) => (Number(formatDecimal(amount)) * FACTORS[unit]) / 1_000)

const stepsOf = (numbers: readonly number[]): number[] => numbers.slice(1).map((it, i) => it - (numbers[i] ?? 0))

/** Returns the first value that is lower than the one before it. */
export const firstFall = (values: readonly Value[]): Value | undefined =>
  values.slice(1)[stepsOf(inKiloUnits(values, 'kWh')).findIndex((it) => it < 0)]

/** Returns whether the values look like a register, allowing for plateaus, dips, meter exchanges and daily resets. */
export function looksLikeRegister(values: readonly Value[], unit: Unit, minutes: number): boolean {
  // Skip zeros, which loggers write when they miss a reading.
  const levels = inKiloUnits(values, unit).filter((it) => it > 0)
  const steps = stepsOf(levels)
  const rises = steps.filter((it) => it > 0).length
  const falls = steps.filter((it) => it < 0).length
  const isSmall = (step: number, i: number): boolean => Math.abs(step) * 100 < (levels[i] ?? 0)
  // Small steps suggest a register, but consumption can be nearly constant too. Constant consumption is unlikely for
  // values above 10 kWh, or above 2 kWh if the value is not round.
  const isHigh = (kWh = 0): boolean => kWh > 10 || (kWh > 2 && Math.round(kWh * 1_000) % 100 !== 0)
  const steady = steps.filter((step, i) => isSmall(step, i) && isHigh(levels[i])).length
  const days = Math.floor((values.length * minutes) / 1_440)
  // Frequent small decreases indicate steady consumption rather than a register. Decreases of up to 0.05 % are ignored,
  // because a register's last digit may flicker.
  const smallFalls = steps.filter((step, i) => isSmall(step, i) && -step * 2_000 > (levels[i] ?? 0)).length
  if (smallFalls >= 4 && smallFalls * 5 >= steps.length && new Set(levels).size > 3) return false
  if (steady > 0 && steady * 3 >= steps.length * 2) return true
  if ((steady >= 3 || (steady > 0 && steps.length < 12)) && falls <= 2) return true
  if (falls > 0) return rises >= 12 && rises >= 7 * falls && falls <= 2 + days
  return rises >= (isHigh(levels[0]) || steps.length >= 23 ? 3 : 12) || (rises > 0 && steps.every(isSmall))
}

/**
 * Returns whether the values are certainly register readings: they start high, never decrease, and rise only in small
 * steps, at least twenty times. Real consumption per interval is very unlikely to look like that.
 */
export function isSurelyRegister(values: readonly Value[], unit: Unit): boolean {
  const levels = inKiloUnits(values, unit)
  const steps = stepsOf(levels)
  const [first = 0] = levels
  return first > 100 && steps.every((it) => it >= 0 && it * 100 < first) && steps.filter((it) => it > 0).length >= 20
}

/**
 * Returns whether the values look like solar generation: all zero at night, but varying and mostly positive around
 * noon.
 * @param locals local time of each value
 */
export function looksLikeSolar(values: readonly Value[], locals: readonly number[]): boolean {
  const numbers = inKiloUnits(values, 'kWh')
  const between = (from: number, to: number): number[] =>
    numbers.filter((_, i) => (((locals[i] ?? 0) % DAY_MS) / 3_600_000 + 24 - from) % 24 < (to + 24 - from) % 24)
  const [night, noon] = [between(22, 4), between(10, 15)]
  const hasEnergyAtNoon = noon.filter((it) => it > 0).length > noon.length * 0.8 && new Set(noon).size > 2
  return hasEnergyAtNoon && night.length >= 4 && night.every((it) => it === 0)
}

/**
 * Thresholds for outliers. One of the highest values is a jump if it exceeds the next highest by a factor of more than
 * `times`. A jump gets a note if its mean power exceeds `notedKw`. Unless `--values intervals` is given, it is rejected
 * if its mean power exceeds `refusedKw`, or exceeds `codeKw` and the value looks like an error code. `refusedKw` is
 * high because truck chargers draw up to 3.75 MW.
 */
const JUMP = { times: 20, notedKw: 30, codeKw: 400, refusedKw: 5_000 } as const
/** Error codes that loggers write for a missing reading: all nines, or the largest 16-bit and 32-bit integers. */
const CODE = /^(?:9{4,}|32767|65535|2147483647|4294967295)0*$/

/**
 * Looks for outliers far above all other values, caused by a meter exchange, a lost decimal mark or a code like 99999.
 * @param kind the kind of values, if a title or an option states it
 * @throws EtalonError `cli/bad-table`
 */
export function checkJumps(
  values: readonly Value[],
  unit: Unit,
  minutes: number,
  kind: 'register' | 'intervals' | undefined,
  notes: string[],
): void {
  const powers = inKiloUnits(values, unit).map((it) => (isPower(unit) ? it : (it * 60) / minutes))
  const highest = powers.toSorted((a, b) => b - a).slice(0, 2 + Math.floor(powers.length / 20))
  const power = highest.find((it, i) => it > JUMP.notedKw && it > JUMP.times * (highest[i + 1] ?? it))
  const jump = power === undefined ? undefined : values[powers.findIndex((it) => it >= power)]
  if (power === undefined || jump === undefined) return
  const why = `the jump of ${jump.text} ${unit} in one interval is more than ${JUMP.times} times the others`
  const refusedKw = CODE.test(jump.text.replace(/\D/g, '')) ? JUMP.codeKw : JUMP.refusedKw
  if (kind !== 'intervals' && power > refusedKw) {
    const remedy = kind === 'register' ? READ_PARTS : 'Check the value. If it is a real peak, use --values intervals.'
    throw badTable(why, remedy, jump.line)
  }
  notes.push(`line ${jump.line}: ${why}`)
}
