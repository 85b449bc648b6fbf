import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Prospect } from '../stations/evidence.ts'
import type { Judged, StationFinding } from '../stations/records.ts'
import { findingKey, firstOf, judgeResults, sortKey } from '../surveys/odds.ts'
import { standingOf } from '../surveys/standing.ts'

/** Judges and ranks stations without dossiers, so without regard to copies, former owners or failed inspections. */

const EARLIER_URGENCY = 2

/** Judges a station by the results that count at a time. Returns `null` if there are none. */
export function judgeStation(evidence: Judged, timeMs: TimeMs): StationFinding | null {
  const counting = evidence.results.filter((result) => standingOf(result, evidence, timeMs) === 'counts')
  return judgeResults(counting, evidence.rules)
}

/**
 * Returns a key that sorts stations by inspection priority, or `null` if there is no evidence to rank the station by.
 */
export function rankAt(evidence: Judged, timeMs: TimeMs, finding = judgeStation(evidence, timeMs)): string | null {
  const earlier = evidence.earlier?.finding
  return firstOf([
    finding === null ? null : findingKey(finding),
    earlier === undefined || earlier.untilMs <= timeMs ? null : sortKey(EARLIER_URGENCY, earlier),
  ])
}

/** Returns the verdict at `timeMs`, and at each later time at which some of the evidence expires. */
export function outlookFrom(evidence: Judged, timeMs: TimeMs): readonly Prospect[] {
  const ends = [...evidence.results.map(({ untilMs }) => untilMs), evidence.earlier?.finding.untilMs ?? timeMs]
  const times = new Set([timeMs, ...ends.filter((it) => it > timeMs).sort((a, b) => a - b)])
  return [...times].map((fromMs) => {
    const finding = judgeStation(evidence, fromMs)
    return { fromMs, finding, rank: rankAt(evidence, fromMs, finding) }
  })
}

/**
 * Returns the most urgent rank in an outlook. It may be a future one, because a station moves up when a result in its
 * favour expires.
 */
export const bestRank = (outlook: readonly Prospect[]): string | null => firstOf(outlook.map(({ rank }) => rank))
