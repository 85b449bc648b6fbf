import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Json } from '../../engine/contract.ts'
import { leading, ROWS_LENGTH_MAX } from '../room.ts'
import { endsOf, failedUntilMs } from '../stations/judge.ts'
import type { JudgedPump } from '../stations/records.ts'
import { isFlagged, judgePump, type PumpEvidence, pumpRankOf, resultsByPump } from './judge.ts'

/** Predicts the verdicts on a station's pumps as their results expire, for the ranking's index and for events. */

/** A pump's verdict from `fromMs` until just before `untilMs`, which is `null` if it does not end. */
export interface PumpProspect {
  readonly fromMs: TimeMs
  readonly untilMs: TimeMs | null
  readonly judged: JudgedPump
  /** `null` unless the pump is flagged. */
  readonly rank: string | null
}

/** Returns the prospects of all pumps from `timeMs` on. Flagged ones come first, by inspection priority. */
export function pumpOutlook(evidence: PumpEvidence, timeMs: TimeMs): readonly PumpProspect[] {
  const prospects = [...resultsByPump(evidence)].flatMap(([pump, results]) => {
    const inspection = evidence.pumpInspections?.find((it) => it.pump === pump) ?? evidence.inspection
    const ends = [...endsOf(results), failedUntilMs({ inspection }) ?? timeMs].filter((it) => it > timeMs)
    const times = [...new Set([timeMs, ...ends])].sort((a, b) => a - b)
    return times.flatMap((fromMs, i) => {
      const judged = judgePump(pump, results, evidence, fromMs)
      const rank = isFlagged(judged) ? pumpRankOf(judged, evidence, fromMs) : null
      const isEmpty = judged.finding === null && !isFlagged(judged)
      return isEmpty ? [] : { fromMs, untilMs: times[i + 1] ?? null, judged, rank }
    })
  })
  const keyOf = ({ rank }: PumpProspect): string => rank ?? '9'
  return prospects.sort((a, b) => (keyOf(a) === keyOf(b) ? a.fromMs - b.fromMs : keyOf(a) < keyOf(b) ? -1 : 1))
}

function prospectJson({ fromMs, untilMs, judged, rank }: PumpProspect): Json {
  const { pump, verdict, finding, earlier, former, failedInspection } = judged
  const verdicts = { earlierVerdict: earlier?.stationVerdict ?? null, formerVerdict: former?.stationVerdict ?? null }
  const head = { pump, fromMs, untilMs, rank, verdict, ...verdicts, failedInspection }
  if (finding === null) return head
  const { stationVerdict: _, strongest: __, measuredMilli: ___, untilMs: ____, ...figures } = finding
  return { ...head, ...figures }
}

/**
 * Returns the `outlook` of the event `fuel/pumps-judged`. A pump that has lost its verdict gets an inconclusive entry,
 * so that a table with one row per entry shows the change. If the event is full, the least urgent entries are omitted.
 * @param known the pumps that the station had before the change, or has now
 */
export function outlookJson(
  outlook: readonly PumpProspect[],
  known: ReadonlySet<string>,
  timeMs: TimeMs,
): readonly Json[] {
  const nothing = { verdict: 'inconclusive', finding: null, inspection: null, earlier: null, former: null } as const
  const ended = [...known]
    .filter((pump) => !outlook.some(({ judged }) => judged.pump === pump))
    .map((pump) => ({
      fromMs: timeMs,
      untilMs: null,
      rank: null,
      judged: { pump, ...nothing, failedInspection: false },
    }))
  return leading([...outlook, ...ended].map(prospectJson), ROWS_LENGTH_MAX)
}
