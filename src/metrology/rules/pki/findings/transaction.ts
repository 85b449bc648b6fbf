import type { Reading } from '../../../formats/frozen/reading.ts'

/** Helpers that interpret one record's readings as a transaction, which is a charging process from start to end. */

export const isBegin = ({ reason }: Pick<Reading, 'reason'>): boolean => reason === 'B'

/**
 * Returns whether a reading ends a transaction: normally, locally, remotely, by an abort or by a power failure (OCMF,
 * table 7).
 */
export const isEnd = ({ reason = '' }: Reading): boolean => reason.length === 1 && 'ELRAP'.includes(reason)

/** Returns the time that the signature covers. It is a local time if the zone is not signed. */
export const signedMs = ({ localMs, timeMs }: Reading): number | undefined => localMs ?? timeMs

function isEarlier(a: Reading, b: Reading): boolean {
  const [first, second] = [signedMs(a), signedMs(b)]
  return first !== undefined && second !== undefined && first < second
}

/** Moves start readings to the front if the record lists them after an end reading although their time is earlier. */
export function beginFirst(readings: readonly Reading[]): readonly Reading[] {
  const first = readings.find((it) => isBegin(it) || isEnd(it))
  if (first === undefined || isBegin(first)) return readings
  const isLate = (it: Reading): boolean => isBegin(it) && isEarlier(it, first)
  return [...readings.filter(isLate), ...readings.filter((it) => !isLate(it))]
}

/** Returns whether the readings end a transaction whose start is not in this record. */
export function endsEarlier(readings: readonly Reading[]): boolean {
  const first = readings.find((it) => isBegin(it) || isEnd(it))
  return first !== undefined && isEnd(first)
}

/** Returns whether a transaction is open after the readings, or `undefined` if they neither begin nor end one. */
export function leavesOpen(readings: readonly Reading[]): boolean | undefined {
  const [begin, end] = [readings.findLast(isBegin), readings.findLast(isEnd)]
  if (end === undefined) return begin === undefined ? undefined : true
  // The transaction is open only if the last start comes after the last end in both position and time. Position alone
  // is not enough, because a record that is ordered by register can list a start after the end of the same transaction.
  return begin !== undefined && readings.indexOf(begin) > readings.indexOf(end) && isEarlier(end, begin)
}

/**
 * Returns whether a register from the start readings was replaced by another register or unit. Extra registers are
 * fine.
 */
export function isRegisterReplaced(readings: readonly Reading[]): boolean {
  if (!readings.some(isBegin)) return false
  const measured = (isWanted: (it: Reading) => boolean): ReadonlySet<string> =>
    new Set(readings.filter((it) => it.value !== undefined && isWanted(it)).map(({ obis, unit }) => `${obis} ${unit}`))
  const [begin, end] = [measured(isBegin), measured(isEnd)]
  return [...begin].some((it) => !end.has(it)) && [...end].some((it) => !begin.has(it))
}
