import { compareDecimals, type Decimal } from '../../../metrology/formats/frozen/decimal.ts'
import { riseOf, type Value } from './sources.ts'
import { exactText } from './values.ts'

/** Groups one register's values into charging sessions, whatever their file format. Incomplete charges are kept. */

export interface Charge {
  user: string | undefined
  outlet: string | undefined
  /** The charge's first and last disclosed values, which are not necessarily its start and end. */
  readonly first: Value
  last: Value
  /** Its end values. There can be several, because a charge that a power failure interrupts ends again later. */
  readonly ends: Value[]
  /** The most recent copy of its start value, which later records may repeat. */
  begin?: Value
  /** Whether the signatures prove that its last end value and its start value belong to the same charge. */
  isConnected: boolean
  /**
   * The readings that are certain to enclose the charge: its own start and end, or else readings of the adjacent
   * charges at the same outlet.
   */
  low?: Value | undefined
  high?: Value | undefined
  /** An upper bound on its energy. */
  most?: Decimal
  /** The reading at which this charge's range of register values overlaps with another charge's. */
  overlap?: Value
}

/**
 * Maximum number of charges tracked per meter that are in progress at once, or that share a reading.
 * @bound charges. Beyond the limit: No further readings are assigned to the oldest one.
 */
const PARALLEL_CHARGES_MAX = 16

/** Returns whether the meter signed this value as the start of a charge, or as its final end. */
export const isFirm = ({ marks, isAssumed, isInterrupted }: Value): boolean =>
  marks !== undefined && !isAssumed && !isInterrupted

/**
 * Groups values into charges, and determines their bounds and overlaps.
 * @param isStated whether the bill states each charge's start and end, so that they count as firm (see `isFirm`)
 */
export function chargesOf(values: readonly Value[], isStated: boolean): readonly Charge[] {
  const charges = paired(values.filter(({ isPlain }) => !isPlain))
  const outlets = new Map<string, Charge[]>()
  for (const charge of charges) {
    const key = JSON.stringify([charge.first.meter, charge.outlet])
    const atOutlet = outlets.get(key) ?? []
    atOutlet.push(charge)
    outlets.set(key, atOutlet)
  }
  for (const atOutlet of outlets.values()) {
    addBounds(atOutlet, isStated)
    markOverlaps(atOutlet)
  }
  return charges
}

const agree = (a: string | undefined, b: string | undefined): boolean => a === undefined || b === undefined || a === b

/**
 * Assigns each value to a charge with the same meter, outlet and card. A record may repeat its charge's earlier values.
 */
function paired(values: readonly Value[]): readonly Charge[] {
  const charges = new Set<Charge>()
  const byValue = new Map<string, readonly Charge[]>()
  const openByMeter = new Map<number, readonly Charge[]>()
  for (const value of values) {
    const { meter, marks, user, outlet } = value
    const fits = (it: Charge): boolean => agree(it.user, user) && agree(it.outlet, outlet)
    const key = `${meter} ${marks} ${value.statedMs} ${exactText(value.kWh)}`
    const twins = byValue.get(key) ?? []
    const open = openByMeter.get(meter) ?? []
    const repeated = twins.findLast(fits)
    const known = repeated ?? (marks === 'begin' ? undefined : open.findLast(fits))
    const charge: Charge = known ?? { user, outlet, first: value, last: value, ends: [], isConnected: false }
    charges.add(charge)
    charge.user ??= user
    charge.outlet ??= outlet
    if (repeated === undefined) {
      byValue.set(key, [...twins, charge].slice(-PARALLEL_CHARGES_MAX))
      charge.last = value
      charge.isConnected &&= marks !== 'end'
      if (marks === 'end') charge.ends.push(value)
    }
    if (marks === 'begin') charge.begin = value
    if (marks === 'end' && charge.begin !== undefined) charge.isConnected ||= connects(charge.begin, value)
    const others = open.filter((it) => !fits(it))
    openByMeter.set(meter, marks === 'end' ? others : [...others, charge].slice(-PARALLEL_CHARGES_MAX))
  }
  return [...charges]
}

const connects = ({ breaks, counted: { session } }: Value, end: Value): boolean =>
  breaks === end.breaks || (Boolean(session) && session === end.counted.session)

function addBounds(charges: readonly Charge[], isStated: boolean): void {
  const isOwn = (value: Value, marks: Value['marks']): boolean => value.marks === marks && (isStated || isFirm(value))
  const begins = charges.flatMap(({ begin }) => begin ?? [])
  // Adjacent charges provide no bounds if the register may restart from zero for each charge.
  const isCumulative = begins.length > 0 && begins.every(({ kWh }) => kWh.unscaled > 0n)
  for (const [index, charge] of charges.entries()) {
    const { first, last } = charge
    const low = isOwn(first, 'begin') ? first : charges[index - 1]?.last
    const high = isOwn(last, 'end') ? last : charges[index + 1]?.first
    Object.assign(charge, { low, high })
    if (low === undefined || high === undefined || !(isCumulative || (low === first && high === last))) continue
    const rises = [riseOf([low, first]), riseOf([first, last]), riseOf([last, high])]
    if (rises.every(({ unscaled }) => unscaled >= 0n)) charge.most = riseOf([low, high])
  }
}

function markOverlaps(charges: readonly Charge[]): void {
  const sorted = charges
    .filter(({ first, ends, isConnected }) => first.kWh.unscaled > 0n && (isConnected || ends.length === 0))
    .sort((a, b) => compareDecimals(a.first.kWh, b.first.kWh) || compareDecimals(a.last.kWh, b.last.kWh))
  let highest: Charge | undefined
  for (const charge of sorted) {
    if (highest !== undefined && compareDecimals(charge.first.kWh, highest.last.kWh) < 0) {
      charge.overlap = charge.first
      highest.overlap ??= charge.first
    }
    if (highest === undefined || compareDecimals(charge.last.kWh, highest.last.kWh) > 0) highest = charge
  }
}
