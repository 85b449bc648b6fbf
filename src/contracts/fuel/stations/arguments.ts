import { Type } from '../../engine/type.ts'
import { MONTH_PATTERN } from '../surveys/months.ts'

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

export const Month = Type.String({ minLength: 7, maxLength: 7, pattern: MONTH_PATTERN })
