import { timeText } from '../../base/time-text.ts'
import type { NodeStatus } from '../../node/api/index.ts'
import { rangesText } from '../../protocol/types/index.ts'
import type { HistoryStatus } from '../../replica/index.ts'

type State = Pick<NodeStatus, 'history' | 'organization' | 'replica'>

const BACKFILL: Readonly<Record<NonNullable<HistoryStatus['backfill']>, string>> = {
  running: 'it is fetching them',
  'no-source': 'no connected voter supplies them',
  'disk-low': 'fetching them is paused, because disk space is low',
  fork: 'a peer sent a certified block that contradicts its ledger',
}

/** Reports who holds the whole history, which replicas have gaps, and which are delaying their pruning. */
export function historyLines(states: readonly State[]): readonly string[] {
  // Each replica counts only the peers that it can reach, so the one that sees the most copies is closest to the truth.
  const [best] = states.flatMap(({ history }) => history ?? []).sort((a, b) => b.holders.length - a.holders.length)
  if (best === undefined) return []
  const organizations = [...new Set(best.holders.map(({ organization }) => organization))]
  return [
    `whole history claimed by: ${organizations.join(', ') || 'nobody'}`,
    ...states.flatMap(replicaLines),
    ...(best.warning === undefined ? [] : [`warning: ${best.warning}`]),
  ]
}

function replicaLines({ history, organization, replica }: State): readonly string[] {
  if (history === undefined) return []
  const { backfill, floor, full, gaps, pruneWait } = history
  const name = `replica ${replica} of ${organization}`
  const facts = [
    `${name} lacks blocks ${rangesText(gaps)}`,
    ...(full ? [] : ['it prunes old blocks']),
    ...(floor === undefined ? [] : [`its operator pruned those below ${floor}`]),
    ...(backfill === undefined ? [] : [BACKFILL[backfill]]),
  ]
  const lines = gaps.length === 0 ? [] : [facts.join('; ')]
  if (pruneWait === undefined) return lines
  const { isOver, replicas, untilMs } = pruneWait
  const awaited = replicas
    .map((one) => `replica ${one.replica} of ${one.organization} (from block ${one.needs})`)
    .join(', ')
  const waiting = isOver
    ? `warning: ${name} is pruning blocks that are still needed by ${awaited}`
    : `${name} delays pruning for ${awaited}, until ${timeText(untilMs)}`
  return [...lines, waiting]
}
