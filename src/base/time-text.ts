/** The largest time that ECMAScript dates can represent (ECMA-262, section 21.4.1.1). */
const LAST_DATE = 8_640_000_000_000_000

/**
 * Formats a time as ISO 8601, or as a number of milliseconds if it is outside the range of `Date`. Transactions and
 * records may contain such times.
 * @example timeText(0) // '1970-01-01T00:00:00.000Z'
 */
export const timeText = (timeMs: number): string =>
  Math.abs(timeMs) <= LAST_DATE ? new Date(timeMs).toISOString() : `${timeMs} ms after 1970`

const ISO_TIME = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d(:\d\d(\.\d{1,3}0*)?)?(Z|[+-]\d\d:\d\d)$/

/**
 * Parses an ISO 8601 time with a zone. Returns `undefined` for any other string, and for times that `Date.parse` would
 * silently alter: a nonexistent date such as 30 February, or a fraction of a millisecond.
 * @example parseTime('2026-03-01T12:00:00+01:00') // 1772362800000
 */
export function parseTime(text: string): number | undefined {
  const date = ISO_TIME.exec(text)?.[1]
  const timeMs = Date.parse(text)
  if (date === undefined || Number.isNaN(timeMs)) return undefined
  // Check that the date exists, because `Date.parse` reads 30 February as 2 March.
  return new Date(`${date}T00:00:00Z`).toISOString().startsWith(date) ? timeMs : undefined
}

/**
 * Matches timestamps in contracts' refusal messages. It requires a preceding word such as "at" or "after", so that it
 * does not match other numbers, such as instrument ids.
 */
const STATED_TIME = /(?<= (?:at|after|time is|block time|block \d+ of) )\d{13}(?=$|[,;. ])/g

/**
 * Rewrites the timestamps in a refusal message as ISO 8601, for display. Contracts write times in milliseconds, and
 * cannot change that, because their messages are part of the receipts.
 * @example refusalText('key 1 of m-1 expired at 1772362800000') // 'key 1 of m-1 expired at 2026-03-01T11:00:00.000Z'
 */
export const refusalText = (detail: string): string => detail.replaceAll(STATED_TIME, (ms) => timeText(Number(ms)))
