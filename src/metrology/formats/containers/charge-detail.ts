/**
 * Parses the unsigned fields that a charge detail record carries alongside its signed values (OCPI 2.2.1, "CDR Object";
 * OICP 2.3, "eRoamingChargeDetailRecord").
 */

/** A charge detail record's fields, as written. All signed records inside it share the same object. */
export interface ChargeDetail {
  readonly id: string | undefined
  /** The protocol's own field names for `energy`, `start`, `end` and `hours`. */
  readonly names: typeof OCPI | typeof OICP
  /** The total energy, in kWh. */
  readonly energy: string
  /** The `ENERGY` volumes of OCPI's charging periods, in kWh. */
  readonly periodEnergies: readonly string[]
  readonly start: string | undefined
  readonly end: string | undefined
  readonly hours: string | undefined
  /** Start and end of the OICP session, which encloses the charging time. */
  readonly sessionStart: string | undefined
  readonly sessionEnd: string | undefined
  /** The hours that an OCPI record states besides `total_time`. */
  readonly statedHours: StatedHours
  /** Whether an OCPI record charges for a reservation. That says nothing about how long the reservation lasted. */
  readonly hasReservationCost: boolean
  /** The operator that issued the record. Ids are unique only per operator. */
  readonly party: string
  /**
   * For a credit record, the id of the record that it cancels. OCPI requires a credit to negate the cost, so a record
   * with a positive cost, or none, is a bill whatever its flag says.
   */
  readonly credits: string | undefined
  /** The amounts in `total_cost`, before and after taxes. An amount is `undefined` if it is not stated. */
  readonly costs: readonly (string | undefined)[]
  readonly currency: string | undefined
  /** The ids of the card and of its contract. */
  readonly users: readonly string[]
  /** The id of the EVSE. */
  readonly outlet: string | undefined
  /** Set on a placeholder for a record that could not be parsed. The other fields then hold no data from it. */
  readonly isUnread?: true
}

/** Durations in hours, as written. */
export interface StatedHours {
  /** The `TIME`, `PARKING_TIME` and `RESERVATION_TIME` volumes of the charging periods. */
  readonly charging: readonly string[]
  readonly parking: readonly string[]
  readonly reservation: readonly string[]
  /** `total_parking_time`, if the record has it. */
  readonly totalParking: readonly string[]
}

const OCPI = { energy: 'total_energy', start: 'start_date_time', end: 'end_date_time', hours: 'total_time' } as const
const OICP = { energy: 'ConsumedEnergy', start: 'ChargingStart', end: 'ChargingEnd', hours: 'total_time' } as const

/** Puts quotes around the amounts in JSON text, so that parsing keeps the trailing zeros that show their precision. */
export const withExactTotals = (json: string): string =>
  json.replaceAll(
    /("(?:total_energy|total_time|total_parking_time|volume|ConsumedEnergy)"\s*:\s*)(-?\d[\d.eE+-]*)/g,
    '$1"$2"',
  )

/**
 * Returns how many charge detail records a text seems to have, whether or not it is valid JSON. Returns 0 if the text
 * has no field for signed values.
 */
export const countChargeDetails = (text: string): number =>
  /"signed_?(?:data|meteringV)/i.test(text) ? (text.match(/"(?:total_energy|ConsumedEnergy)"/g)?.length ?? 0) : 0

export const unreadChargeDetail = (): ChargeDetail => ({ ...detailOf({}, OCPI, undefined), isUnread: true })

/** Maximum number of characters kept of each field. It is more than any valid id, number or time has. */
const MEMBER_LENGTH = 80

type Members = Readonly<Record<string, unknown>>

const text = (value: unknown): string | undefined =>
  typeof value === 'string' || typeof value === 'number' ? `${value}`.slice(0, MEMBER_LENGTH) : undefined
const objectOf = (value: unknown): Members => (typeof value === 'object' && value !== null ? (value as Members) : {})
const listOf = (value: unknown): readonly Members[] => (Array.isArray(value) ? value.map(objectOf) : [])

/** Parses a charge detail record. Returns `undefined` if the object is not one. */
export function chargeDetailOf(members: Members): ChargeDetail | undefined {
  const names = [OCPI, OICP].find(({ energy }) => members[energy] !== undefined)
  const id = text(members.id ?? members.SessionID)
  if (names === undefined || (members.signed_data ?? members.SignedMeteringValues ?? id) === undefined) return undefined
  return detailOf(members, names, id)
}

function detailOf(members: Members, names: ChargeDetail['names'], id: string | undefined): ChargeDetail {
  const tokens = [members.cdr_token, ...Object.values(objectOf(members.Identification))].map(objectOf)
  const users = [members.auth_id, ...tokens.flatMap((it) => [it.uid, it.contract_id, it.UID, it.EvcoID])]
  // OICP has none of the fields with which OCPI explains a longer session or cancels a record.
  const ocpi = names === OCPI ? members : {}
  const costs = amountsOf(ocpi.total_cost)
  const isRefund = costs.some((it) => it !== undefined) && costs.every((it) => it === undefined || Number(it) <= 0)
  return {
    id,
    names,
    energy: text(members[names.energy]) ?? '',
    periodEnergies: volumesOf(members, 'ENERGY'),
    start: text(members[names.start]),
    // OCPI 2.1.1 names the end time `stop_date_time`.
    end: text(members[names.end] ?? members.stop_date_time),
    hours: text(members[names.hours]),
    sessionStart: text(members.SessionStart),
    sessionEnd: text(members.SessionEnd),
    statedHours: {
      charging: volumesOf(ocpi, 'TIME'),
      parking: volumesOf(ocpi, 'PARKING_TIME'),
      reservation: volumesOf(ocpi, 'RESERVATION_TIME'),
      totalParking: (ocpi.total_parking_time ?? null) === null ? [] : [text(ocpi.total_parking_time) ?? ''],
    },
    hasReservationCost: amountsOf(ocpi.total_reservation_cost).some((it) => Number(it) > 0),
    // An EVSE id begins with the country and the operator.
    party: [members.country_code, members.party_id, text(members.EvseID)?.replaceAll('*', '').slice(0, 5)]
      .map(text)
      .join()
      .toLowerCase(),
    credits: ocpi.credit === true && isRefund ? text(ocpi.credit_reference_id) : undefined,
    costs,
    currency: text(ocpi.currency),
    users: users.flatMap((it) => text(it) || []),
    outlet: text(objectOf(members.cdr_location).evse_id ?? members.EvseID),
  }
}

const volumesOf = (members: Members, kind: string): readonly string[] =>
  listOf(members.charging_periods)
    .flatMap((period) => listOf(period.dimensions))
    .filter(({ type }) => type === kind)
    .map(({ volume }) => text(volume) ?? '')

/** Returns a price's amounts. It is a number in OCPI 2.1.1, and lists its taxes separately in 2.3.0. */
function amountsOf(price: unknown): readonly (string | undefined)[] {
  const { excl_vat: net, incl_vat: gross, before_taxes: untaxed, taxes } = objectOf(price)
  return [net ?? untaxed ?? price, gross, ...listOf(taxes).map(({ amount }) => amount)].map(text)
}
