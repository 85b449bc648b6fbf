import type { TimeMs } from '../../../protocol/types/index.ts'
import { asStated, earlierOf, factsOf, type Phase, phasesOf } from './condition.ts'
import type { HistoryEntry } from './key-status.ts'

/**
 * The rules by which one entry shortens the use that another allows. The contract stores their results in `untilMs` and
 * `dueMs`, so every release's status function applies them without knowing them (ADR 25). They concern only entries
 * with `statedUntilMs` or `statedDueMs`, so older histories keep their statuses.
 */

/** Returns a history whose passes and repairs have the ends that follow from its other entries. */
export function withEffectiveEnds(history: readonly HistoryEntry[]): readonly HistoryEntry[] {
  const passes = history.some((it) => 'statedUntilMs' in it) ? withShortestPeriods(history.map(asStated)) : history
  return history.some((it) => 'statedDueMs' in it) ? withEffectiveDeadlines(passes) : passes
}

/** Returns the index of the first phase that only the order of recording puts before the one at `index`. */
function firstTied(phases: readonly Phase[], { atMs, fact }: Phase): number {
  return phases.findIndex(
    (it) => it.atMs === atMs && it.fact.event === fact.event && (it.fact.order ?? 0) === (fact.order ?? 0),
  )
}

function withEnd(entry: HistoryEntry, field: 'untilMs' | 'dueMs', endMs: TimeMs | null): HistoryEntry {
  const { [field]: _former, ...rest } = entry
  return endMs === null ? rest : { ...rest, [field]: endMs }
}

/** Among simultaneous passes, the shortest period applies. */
function withShortestPeriods(history: readonly HistoryEntry[]): readonly HistoryEntry[] {
  const phases = phasesOf(factsOf(history))
  const after = [...history]
  for (const [index, phase] of phases.entries()) {
    const { position, ...entry } = phase.fact
    if (entry.statedUntilMs === undefined) continue
    const ends = phases.slice(firstTied(phases, phase), index).map(({ fact }) => fact.untilMs ?? null)
    after[position] = withEnd(entry, 'untilMs', ends.reduce(earlierOf, entry.statedUntilMs))
  }
  return after
}

/**
 * A repair does not revive an instrument whose period had ended when its rejection began. Among simultaneous repairs
 * that answer a rejection, the earliest end applies, and one without a deadline ends with the period.
 */
function withEffectiveDeadlines(history: readonly HistoryEntry[]): readonly HistoryEntry[] {
  const phases = phasesOf(factsOf(history))
  const after = [...history]
  for (const [index, phase] of phases.entries()) {
    const { position, ...entry } = phase.fact
    const { statedDueMs } = entry
    if (statedDueMs === undefined) continue
    const first = firstTied(phases, phase)
    const began = phases.slice(0, first).findLastIndex(({ condition }) => condition !== 'rejected') + 1
    const rejectedMs = began < first ? phases[began]?.atMs : undefined
    const { periodEndMs } = phase
    const endsWithPeriod =
      rejectedMs !== undefined &&
      periodEndMs !== null &&
      (periodEndMs <= rejectedMs || (statedDueMs === null && index > first))
    after[position] = withEnd(entry, 'dueMs', endsWithPeriod ? periodEndMs : statedDueMs)
  }
  return after
}
