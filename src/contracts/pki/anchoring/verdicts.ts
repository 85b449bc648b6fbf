import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { Reading } from '../../../metrology/formats/frozen/reading.ts'
import type { SignedRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { Json } from '../../engine/contract.ts'

/** Formats verdicts and readings for both the `anchor` method and the `verify` query. */

export function qualityOf<F extends string>(
  { clock, timeMs }: Pick<SignedRecord, 'clock' | 'timeMs'>,
  findings: readonly F[],
) {
  return { clock: clock ?? 'not-stated', timeMs: timeMs ?? null, findings }
}

/** Returns the number of readings, and the first and the last one. The others are in the record itself. */
export function readingsOf({ readings }: SignedRecord): {
  readonly count: number
  readonly first: Json
  readonly last: Json
} {
  return { count: readings.length, first: readingOf(readings[0]), last: readingOf(readings.at(-1)) }
}

function readingOf(reading: Reading | undefined): Json {
  if (reading === undefined) return null
  const { timeMs = null, clock, reason = null, value = null, unit = null, obis = null } = reading
  return { clock, obis, reason, timeMs, unit, value }
}

/** Returns the record's quantity with its uncertainty, or `null` if it has no valid one. */
export function quantityOf({ quantity }: SignedRecord): Json {
  if (quantity === undefined || isProblem(quantity)) return null
  const members = Object.entries(quantity).filter(([, text]) => text !== undefined)
  return Object.fromEntries(members) as Json
}

export function counterQuality(counter: number | undefined, last: number | undefined): string {
  if (counter === undefined) return 'not-stated'
  if (last === undefined || counter === last + 1) return 'next'
  return counter > last ? 'gap' : 'not-new'
}
