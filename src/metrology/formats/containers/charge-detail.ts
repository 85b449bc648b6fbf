/** What a charge detail record states beside its signed values (OCPI 2.2.1, "CDR Object"). None of it is signed. */

/** The members as they are written. All records of one charge detail record have the same object. */
export interface ChargeDetail {
  readonly id: string | undefined
  /** `total_energy`, kWh. */
  readonly energy: string
  /** `start_date_time` and `end_date_time`. */
  readonly start: string | undefined
  readonly end: string | undefined
  /** `total_time`, hours. */
  readonly hours: string | undefined
  /** Whether it states a time of reservation or parking. */
  readonly hasIdleTime: boolean
}

/** Puts the totals in a text of JSON in quotes. A number would lose the zeros that tell how it was rounded. */
export const withExactTotals = (json: string): string =>
  json.replaceAll(/("total_(?:energy|time)"\s*:\s*)(-?\d[\d.eE+-]*)/g, '$1"$2"')

/** Longer than any id, number or time. */
const MEMBER_LENGTH = 80

/** Returns nothing for an object that is no charge detail record. */
export function chargeDetailOf(members: Readonly<Record<string, unknown>>): ChargeDetail | undefined {
  if (members.total_energy === undefined || members.signed_data === undefined) return undefined
  const text = (value: unknown): string | undefined =>
    typeof value === 'string' || typeof value === 'number' ? `${value}`.slice(0, MEMBER_LENGTH) : undefined
  return {
    id: text(members.id),
    energy: text(members.total_energy) ?? '',
    start: text(members.start_date_time),
    // OCPI 2.1.1 has the second name.
    end: text(members.end_date_time ?? members.stop_date_time),
    hours: text(members.total_time),
    hasIdleTime: hasIdleTime(members),
  }
}

const listOf = (value: unknown): readonly Readonly<Record<string, unknown>>[] =>
  Array.isArray(value) ? value.filter((it) => typeof it === 'object' && it !== null) : []

function hasIdleTime(members: Readonly<Record<string, unknown>>): boolean {
  const dimensions = listOf(members.charging_periods).flatMap((period) => listOf(period.dimensions))
  if (dimensions.some(({ type }) => type === 'RESERVATION_TIME' || type === 'PARKING_TIME')) return true
  const { total_parking_time: parking, total_reservation_cost: reservation } = members
  return (typeof parking === 'number' && parking > 0) || (typeof reservation === 'object' && reservation !== null)
}
