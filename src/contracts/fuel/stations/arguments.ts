import { Time } from '../../engine/argument-types.ts'
import { object, type Properties, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'

/**
 * Maximum number of stations per `listStations` call.
 * @limit stations. Beyond the limit: `runtime/invalid-arguments`
 */
export const LISTED_STATIONS_MAX = 16
/** Maximum lengths of a station listing's text fields, in characters. */
export const LISTING_LENGTHS_MAX = { name: 120, address: 200, city: 64, area: 32, taxId: 32 } as const

/** Text on one line, without control characters. */
export const Line = (maxLength: number) => Type.String({ maxLength, pattern: '^[^\\u0000-\\u001f\\u007f-\\u009f]*$' })

/** The id of a listed station, in the form `REGION/ID`. */
export const ListedStation = Type.String({
  minLength: 3,
  maxLength: 129,
  pattern: '^[A-Za-z0-9][A-Za-z0-9._:-]*/[A-Za-z0-9][A-Za-z0-9._:-]*$',
})

const text = (field: keyof typeof LISTING_LENGTHS_MAX) => Type.Optional(Line(LISTING_LENGTHS_MAX[field]))

export const LISTING = {
  id: Id,
  name: Line(LISTING_LENGTHS_MAX.name),
  address: text('address'),
  city: text('city'),
  area: text('area'),
  taxId: text('taxId'),
  closed: Type.Optional(Type.Boolean()),
}

export const listArguments = <P extends Properties>(listing: P) =>
  object({ region: Id, stations: Type.Array(object(listing), { minItems: 1, maxItems: LISTED_STATIONS_MAX }) })

/** A pump's number: 1 to 999, without leading zeros. */
export const Pump = Type.String({ minLength: 1, maxLength: 3, pattern: '^[1-9][0-9]{0,2}$' })

export const Inspection = object({
  station: ListedStation,
  passed: Type.Boolean(),
  note: Type.Optional(Line(200)),
  dateMs: Type.Optional(Time),
  pump: Type.Optional(Pump),
})
