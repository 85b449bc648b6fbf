import {
  CONTROL,
  type Figures,
  hasFaults,
  marksOf,
  type Run,
  round,
  servedPercentOf,
} from '../../../apps/benchmark/index.ts'

/** Builds the summary and remarks that `etalon bench run` prints for a run. */

export const summaryOf = ({ tps, p50Ms, p99Ms }: Figures): string =>
  p50Ms === null ? `${tps} per second` : `${tps} per second, median ${p50Ms} ms, 99 % within ${p99Ms} ms`

const isIdle = ({ tps, done, queriesPerSecond = 0 }: Figures): boolean =>
  tps === 0 && done === 0 && queriesPerSecond === 0

const hasIdleAttack = ({ settings, figures }: Run): boolean =>
  settings.byzantine !== undefined && settings.byzantine !== CONTROL && figures.faultActions === 0

/** Returns whether the run measured what it was meant to, and the replicas' ledgers stayed consistent. */
export const hasPassed = (run: Run): boolean =>
  run.figures.divergent === 0 && !isIdle(run.figures) && !hasIdleAttack(run)

export function remarksOn(run: Run): readonly string[] {
  const { figures, refusal, contractRefusal, queryFailure } = run
  const { refused, unanswered, leaderChanges = 0, divergent, refusedByContract = 0, faultActions = 0 } = figures
  const { catchUpMs, queriesPerSecond = 0, queryP50Ms, queriesFailed = 0 } = figures
  const servedPercent = servedPercentOf(run)
  const remarks = [
    [divergent > 0, `the ledgers of ${divergent} replicas DIFFER or could not be read`],
    [isIdle(figures), 'nothing was finalized'],
    [hasIdleAttack(run), 'the faulty replicas NEVER misbehaved'],
    [hasFaults(run.settings) && servedPercent !== null, `${servedPercent} % served`],
    [hasFaults(run.settings), `longest stall ${figures.gapMs} ms`],
    [faultActions > 0, `${faultActions} faulty actions`],
    [refused > 0, `${refused} refused (${refusal})`],
    [refusedByContract > 0, `the contract refused ${round(100 * refusedByContract, 2)} % (${contractRefusal})`],
    [unanswered > 0, `${unanswered} unanswered`],
    [queriesPerSecond > 0, `${queriesPerSecond} queries per second, median ${queryP50Ms} ms`],
    [queriesFailed > 0, `${queriesFailed} queries failed (${queryFailure})`],
    [leaderChanges > 0, leaderChanges === 1 ? '1 leader change' : `${leaderChanges} leader changes`],
    [typeof catchUpMs === 'number', `caught up in ${round((catchUpMs ?? 0) / 1_000)} s`],
    [catchUpMs === null, 'a replica did not catch up'],
  ] as const
  // Leave out the refusal warning (mark `r`), because the remarks above already report the refusals.
  const marks = marksOf([figures]).filter(({ letter }) => letter !== 'r')
  return [...remarks.filter(([applies]) => applies).map(([, text]) => text), ...marks.map(({ text }) => text)]
}
