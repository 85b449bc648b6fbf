import { nativeSuite } from '../../../base/crypto/native.ts'
import { HOUR_MS } from '../../../base/units.ts'
import type { LightClient } from '../../../client/light-client.ts'
import { isSameUser } from '../../../metrology/formats/user.ts'
import type { Period, SeriesCharge, Wording } from '../../bills/index.ts'
import { fitsName, fitsOutlet, readSeries, SESSION_APART_MS, type SeriesVerdict } from '../../bills/index.ts'
import type { Bill, BillTable } from '../readers/lists/bills.ts'

/**
 * Examines all charges near a row's period, including those hidden from the customer's series, to find the row's charge
 * or explain why it has none.
 */

export interface Checker {
  /** Fetches a series file. If `user` (a card id) is given, other users' records are hidden. */
  seriesOf(instrument: string, period: Period, user?: string): Promise<string>
  readonly light: LightClient
  readonly wording: Wording
  /** Whether each row of the table is a single charge, with its start and end. */
  readonly isOfCharges: boolean
  readonly shared: BillTable['shared']
}

/** The other rows for the same meter, each with its line number. */
export type Others = readonly (readonly [line: number, bill: Bill])[]

export interface Cause {
  readonly sentence: string
  readonly finding?: 'no-signed-charge' | 'billed-twice'
}

/** The largest offset of any time zone from UTC. */
const ZONE_MS_MAX = 14 * HOUR_MS

export async function verdictAround(bill: Bill, marginMs: number, checker: Checker): Promise<SeriesVerdict> {
  const { light, wording } = checker
  const period = { fromMs: Math.max(0, bill.fromMs - marginMs), toMs: bill.toMs + marginMs }
  const text = await checker.seriesOf(bill.instrument, period)
  const offsetAt = wording.isMeterZone ? wording.zone.offsetAt : undefined
  return readSeries(light, nativeSuite, text, { ...period, register: bill.register, offsetAt })
}

/**
 * Describes how a charge's card, outlet or meter differs from the row's, or returns `undefined` if they match. As in a
 * verdict, a field that no charge specifies is ignored.
 */
export function otherParty(bill: Bill, charge: SeriesCharge, all: readonly SeriesCharge[]): string | undefined {
  const differs = (field: 'user' | 'outlet', fits: typeof fitsName): boolean =>
    bill[field] !== undefined && all.some((it) => it[field] !== null) && !fits(charge[field] ?? '', bill[field])
  if (differs('user', isSameUser)) return charge.user === null ? 'no card' : 'another card'
  if (differs('outlet', fitsOutlet)) return `the outlet ${charge.outlet ?? 'left empty'}`
  const isOfMeter = (it: SeriesCharge): boolean => bill.serial !== undefined && fitsName(it.serial ?? '', bill.serial)
  return all.some(isOfMeter) && !isOfMeter(charge) ? `the meter ${charge.serial}` : undefined
}

/**
 * Returns whether records may be missing from a series: its counters have a gap or have restarted, or a record is
 * hidden.
 */
export const hasLosses = ({ findings }: SeriesVerdict): boolean =>
  findings.some(({ code }) => code === 'counter-gap' || code === 'counter-restarted' || code === 'record-hidden')

function isAtTime({ fromMs, toMs, isOfDays }: Bill, { beginMs, endMs }: SeriesCharge): boolean {
  if (isOfDays) return [beginMs, endMs].some((it) => it !== null && it >= fromMs && it < toMs)
  const apartMs = Math.max(Math.abs((beginMs ?? fromMs) - fromMs), Math.abs((endMs ?? toMs) - toMs))
  return (beginMs ?? endMs) !== null && apartMs <= SESSION_APART_MS
}

/** Explains why a row matches no charge. */
export function whyNoCharge(bill: Bill, around: SeriesVerdict, { shared, wording }: Checker): Cause {
  const all = around.energy?.charges ?? []
  const parties = all.filter((it) => isAtTime(bill, it)).map((it) => otherParty(bill, it, all))
  if (parties.includes(undefined))
    return { sentence: "A session was signed at this time, but this card's records do not show all of it." }
  if (parties.length > 0) return { sentence: `The meter signed a session at this time, but with ${parties[0]}.` }
  const rows = [...(shared.get(bill.instrument)?.values() ?? [])]
  const [nearest] = all
    .filter((it) => !bill.isOfDays && otherParty(bill, it, all) === undefined && !rows.some((row) => isAtTime(row, it)))
    .flatMap(({ beginMs, endMs }) => (beginMs === null || endMs === null ? [] : { beginMs, endMs }))
    .map((it) => ({ ...it, startOffMs: Math.abs(it.beginMs - bill.fromMs), endOffMs: Math.abs(it.endMs - bill.toMs) }))
    .filter(({ beginMs, endMs, startOffMs }) => {
      const isAsLong = Math.abs(endMs - beginMs - (bill.toMs - bill.fromMs)) <= SESSION_APART_MS
      return (beginMs < bill.toMs && bill.fromMs < endMs) || (isAsLong && startOffMs <= ZONE_MS_MAX)
    })
    .sort((a, b) => a.startOffMs - b.startOffMs)
  if (nearest !== undefined && nearest.beginMs < bill.toMs && bill.fromMs < nearest.endMs) {
    const minutes = Math.round(Math.max(nearest.startOffMs, nearest.endOffMs) / 60_000)
    const times = `${wording.moment(nearest.beginMs)} to ${wording.moment(nearest.endMs)}`
    return {
      sentence: `The times are ${minutes} minutes off the signed session, ${times}. Check the clocks and --zone.`,
    }
  }
  const isCovered = !hasLosses(around) && all.some(({ beginMs }) => beginMs !== null && beginMs >= bill.toMs)
  const sentences = [
    'The archive has NO SIGNED CHARGE for this bill.',
    isCovered
      ? 'Later records have arrived, and their counters show no gap.'
      : 'Its records may be lost, or not closed yet.',
    ...(nearest === undefined
      ? []
      : [
          `An unbilled session of the same length began at ${wording.moment(nearest.beginMs)}, so check the clocks and --zone.`,
        ]),
  ]
  return { sentence: sentences.join(' '), finding: 'no-signed-charge' }
}
