import { readCorrectedRecord } from '../../client/corrected-record.js'
import { byCounter } from '../../client/series/counters.js'
import type { Period } from '../../client/series/findings.js'
import { endsEarlier, isBegin } from '../../domain/pki/findings/transaction.js'
import { isProblem } from '../../formats/frozen/problem.js'
import type { Reading } from '../../formats/frozen/reading.js'
import type { TimeMs } from '../../types/index.js'
import { type Erased, isKept, isWithin, type Kept, timeOf } from './archive-store.js'

/** Chooses the records that a series shows: those of the period, and no more of the others than a verifier needs. */

export interface Selected {
  readonly shown: ReadonlySet<Kept>
  /** Every entry between these times, both included, must have been among the candidates. Infinite where a record is lacking. */
  readonly firstMs: TimeMs
  readonly lastMs: TimeMs
}

type Counted = Kept & { readonly counter: number }

export function select(entries: readonly (Kept | Erased)[], period: Period): Selected {
  const { fromMs, toMs } = period
  const kept = entries.filter(isKept)
  const erased = entries.filter((it) => !isKept(it)).map(({ timeMs }) => timeMs)
  const shown = new Set(kept.filter((it) => isWithin(period, timeOf(it))))
  const names = new Set((shown.size > 0 ? [...shown] : kept).map(({ stream }) => stream))
  /** The times that the verifier needs of each stream. */
  const bounds: (readonly [TimeMs, TimeMs])[] = []
  let shownFromMs = fromMs
  for (const name of names) {
    const stream = kept.filter((it): it is Counted => it.stream === name && it.timeMs > 0 && it.counter !== null)
    if (stream.length === 0) continue
    // If the nearest record is erased, the one behind it proves nothing, and belongs to somebody else.
    const times = [...stream.map(({ timeMs }) => timeMs), ...erased.filter((timeMs) => timeMs > 0)]
    const beginMs = times.reduce((best, it) => (it <= fromMs && it > best ? it : best), Number.NEGATIVE_INFINITY)
    const endMs = times.reduce((best, it) => (it >= toMs && it < best ? it : best), Number.POSITIVE_INFINITY)
    const own = stream.sort(byCounter).filter(({ timeMs }) => timeMs >= beginMs && timeMs <= endMs)
    const begun = beginOfTransaction(stream, own, period)
    const needed = [...(begun ?? []), ...own]
    shownFromMs = needed.reduce((it, { timeMs }) => Math.min(it, timeMs), shownFromMs)
    bounds.push([begun === undefined ? Number.NEGATIVE_INFINITY : Math.min(beginMs, shownFromMs), endMs])
    // A second version of a record is shown whatever time it states.
    const counters = new Set(needed.map(({ key, counter }) => `${key} ${counter}`))
    for (const it of stream) if (counters.has(`${it.key} ${it.counter}`)) shown.add(it)
  }
  if (bounds.length === 0) return { shown, ...(shown.size > 0 ? { firstMs: fromMs, lastMs: toMs } : NOTHING_FOUND) }
  // Between the records on which the energy rests, the verifier accepts no hidden entry of any stream.
  const ends = bounds.map(([, endMs]) => endMs)
  const range = { fromMs: shownFromMs, toMs: Math.min(...ends.map((it) => (Number.isFinite(it) ? it : toMs))) + 1 }
  for (const it of kept) if (isWithin(range, it.timeMs)) shown.add(it)
  return { shown, firstMs: Math.min(...bounds.map(([beginMs]) => beginMs)), lastMs: Math.max(...ends) }
}

const NOTHING_FOUND = { firstMs: Number.NEGATIVE_INFINITY, lastMs: Number.POSITIVE_INFINITY } as const

function readingsOf({ record, instrument }: Kept): readonly Reading[] {
  const signed = readCorrectedRecord('p256', { ...record, instrument })
  return isProblem(signed) ? [] : signed.readings
}

/**
 * Returns the earlier records of a transaction that is open at the begin of the period and ends in it, or nothing if its
 * begin is not among the candidates.
 */
function beginOfTransaction(
  stream: readonly Counted[],
  own: readonly Counted[],
  period: Period,
): readonly Counted[] | undefined {
  const [first] = own
  // Reading a month of records costs more than all the rest, and this stream has no transactions.
  if (first === undefined || first.stream === 'ocmf-F') return []
  for (const it of own) {
    const readings = readingsOf(it)
    if (endsEarlier(readings) && isWithin(period, it.timeMs)) {
      const before = stream.slice(0, stream.indexOf(first))
      const begin = before.findLastIndex((earlier) => readingsOf(earlier).some(isBegin))
      return begin === -1 ? undefined : before.slice(begin)
    }
    if (readings.some(isBegin) || readings.every(({ reason }) => reason === undefined)) break
  }
  return []
}
