import { type Decimal, decimalOf } from '../../../metrology/formats/frozen/decimal.ts'
import { isSameUser } from '../../../metrology/formats/user.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { type Charge, isFirm } from './charges.ts'
import { SERIES_TIME_MS_MAX } from './file.ts'
import type { Period } from './findings.ts'
import { type EnergyQuestion, isWithin, riseOf, risesSteadily, type Step, type Value } from './sources.ts'
import { sumOf } from './values.ts'

/** Selects the charges for a bill's line item by meter, outlet, card and time, but never by the billed amount. */

/**
 * A bill may show just the end of a serial number or outlet id, provided that it shows at least this many letters or
 * digits.
 */
const NAME_END_LENGTH_MIN = 6
/**
 * The tolerance for matching a bill's session times with the signed times. The bill uses the charging station's clock
 * instead of the meter's, and often omits the seconds.
 */
export const SESSION_APART_MS = 300_000

const plain = (text: string): string => text.replaceAll(/[^A-Za-z0-9]/g, '').toUpperCase()

export const fitsName = (name: string, billed: string): boolean =>
  plain(billed).length >= NAME_END_LENGTH_MIN ? plain(name).endsWith(plain(billed)) : plain(name) === plain(billed)

/**
 * Returns whether an outlet id matches the one on the bill. A backend often gives only the outlet's number at the
 * station, which is the last part of the id.
 */
export const fitsOutlet = (name: string, billed: string): boolean =>
  fitsName(name, billed) || name.split(/[* ]/).at(-1) === billed

export const isOfMeter = ({ counted }: Pick<Value, 'counted'>, serial: string | undefined): boolean =>
  serial === undefined || (counted.signed.serials ?? []).some((it) => fitsName(it, serial))

/**
 * Returns the charges that match a line item's meter, outlet and card. If no charge names an outlet or a card, that
 * filter is ignored.
 */
export function ofParty(charges: readonly Charge[], { serial, outlet, user }: EnergyQuestion): readonly Charge[] {
  const has = (name: 'outlet' | 'user', billed: string | undefined, fits: typeof fitsName) => {
    if (billed === undefined || charges.every((it) => it[name] === undefined)) return () => true
    return (it: Charge) => it[name] !== undefined && fits(it[name], billed)
  }
  return charges
    .filter(({ first, last }) => isOfMeter(first, serial) || isOfMeter(last, serial))
    .filter(has('outlet', outlet, fitsOutlet))
    .filter(has('user', user, isSameUser))
}

const earliestMs = ({ low }: Charge): TimeMs => low?.timeMs ?? 0
const latestMs = ({ high }: Charge): TimeMs => high?.timeMs ?? SERIES_TIME_MS_MAX - 1

/**
 * Returns whether a charge that ends at this time belongs to the period. The period's end is exclusive, unless the
 * meter was removed at that time, because there is then no later period to which the charge could belong.
 */
export const isDue = (timeMs: TimeMs, { asked, inPlace }: EnergyQuestion): boolean =>
  isWithin(timeMs, inPlace) && timeMs < asked.toMs

/** Returns the charges whose times match a bill's line item. */
export function ofTime(charges: readonly Charge[], question: EnergyQuestion): readonly Charge[] {
  const { inPlace, session } = question
  const endsInPeriod = ({ ends }: Charge): boolean => ends.some(({ timeMs }) => isDue(timeMs, question))
  const touching = charges.filter(
    (it) => endsInPeriod(it) || (earliestMs(it) < inPlace.toMs && latestMs(it) >= inPlace.fromMs),
  )
  if (session === undefined) return touching
  const candidates = touching.filter((it) => endsInPeriod(it) || it.ends.length === 0)
  if (session === true) return candidates
  const near = candidates.filter((it) => isNear(it, session))
  const exact = near.filter((it) => isExact(it, session))
  return exact.length > 0 ? exact : near
}

function isNear(charge: Charge, when: TimeMs | Period): boolean {
  const { first, last } = charge
  const beginMs = first.marks === 'begin' ? first.timeMs : earliestMs(charge)
  const endMs = last.marks === 'end' ? last.timeMs : latestMs(charge)
  const isBetween = (timeMs: TimeMs, fromMs: TimeMs, toMs: TimeMs): boolean =>
    timeMs >= fromMs - SESSION_APART_MS && timeMs <= toMs + SESSION_APART_MS
  if (typeof when === 'number') return isBetween(when, beginMs, endMs)
  return isBetween(when.fromMs, beginMs, first.timeMs) && isBetween(when.toMs, last.timeMs, endMs)
}

/**
 * Returns whether a line item's times match the signed times to the second. A single time on a full minute never does,
 * because it could stand for any time within that minute.
 */
function isExact({ first, last }: Charge, when: TimeMs | Period): boolean {
  const isSame = (a: TimeMs, b: TimeMs): boolean => Math.floor(a / 1_000) === Math.floor(b / 1_000)
  if (typeof when !== 'number') return isSame(when.fromMs, first.timeMs) && isSame(when.toMs, last.timeMs)
  return when % 60_000 !== 0 && (isSame(when, first.timeMs) || isSame(when, last.timeMs))
}

/**
 * Returns the steps that a charge contributes to the signed energy. When billing a period, a charge has one step for
 * each of its end values, and only the steps that end in that period count.
 */
export function stepsOf({ first, ends, isConnected }: Charge, question: EnergyQuestion): readonly Step[] {
  if (!isConnected) return []
  if (question.session !== undefined) return [[first, ends.at(-1) ?? first]]
  const steps = ends.map((end, index): Step => [ends[index - 1] ?? first, end])
  return steps.filter(([, end]) => isDue(end.timeMs, question))
}

/**
 * Returns the least energy that a charge must contribute. When billing a period, that is 0 if the charge may cross a
 * period boundary, because a correct bill can assign it to either period, or split it.
 */
export function leastOf(charge: Charge, question: EnergyQuestion): Decimal {
  const isInside = earliestMs(charge) >= question.inPlace.fromMs && isDue(latestMs(charge), question)
  return isInside || question.session !== undefined ? sumOf(stepsOf(charge, question).map(riseOf)) : decimalOf(0)
}

/**
 * Returns an upper bound on the energy when charges are missing, or `undefined` if there is none. It is the increase
 * between the nearest firm values (see `isFirm`) around the period or, for the scope `file`, between the file's first
 * and last values.
 */
export function mostAcrossGaps(charges: readonly Charge[], { inPlace, scope }: EnergyQuestion): Decimal | undefined {
  const values = charges.flatMap(({ first, last }) => [first, last])
  const afterPeriod = values.findLastIndex(({ timeMs }) => timeMs < inPlace.toMs) + 1
  const low = scope === 'file' ? 0 : values.findLastIndex((it) => isFirm(it) && it.timeMs < inPlace.fromMs)
  const high = scope === 'file' ? values.length - 1 : values.findIndex((it, at) => at >= afterPeriod && isFirm(it))
  const first = values[low]
  const last = values[high]
  if (first === undefined || last === undefined || first.kWh.unscaled === 0n) return undefined
  if (scope === 'file' && (first !== charges[0]?.low || last !== charges.at(-1)?.high)) return undefined
  // There is no bound if the key may also sign for other meters or outlets, because the missing records could belong to
  // one of those.
  const onlyOutlet = scope === 'file' ? first.outlet : undefined
  const mayHaveOthers = values.some(
    ({ meter, outlet, counted }) =>
      meter !== first.meter || outlet !== onlyOutlet || new Set(counted.signed.serials).size > 1,
  )
  return mayHaveOthers || !risesSteadily(values.slice(low, high + 1)) ? undefined : riseOf([first, last])
}
