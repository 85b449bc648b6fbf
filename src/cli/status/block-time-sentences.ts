import type { NodeStatus } from '../../node/api/index.ts'
import { aheadText, BLOCK_TIME_REMEDY, blockTimeEffects } from '../../replica/status/block-time-text.ts'

/**
 * Reports block time that is ahead of the clocks. The figures are the median report's, and the sentence names its
 * sources, because a faulty replica can claim anything.
 */
export function blockTimeSentences(states: readonly NodeStatus[]): readonly string[] {
  const reports = states.flatMap(({ blockTimeAheadMs: aheadMs, replica, timeMs }) =>
    aheadMs === undefined ? [] : { aheadMs, replica, timeMs },
  )
  const median = reports.toSorted((a, b) => a.aheadMs - b.aheadMs)[(reports.length - 1) >> 1]
  if (median === undefined) return []
  const sources = `${reports.length === 1 ? 'replica' : 'replicas'} ${reports.map(({ replica }) => replica).join(', ')}`
  const fact = `Block time is ${aheadText(median.aheadMs)} ahead of the clocks, according to ${sources}.`
  return [`${fact} ${blockTimeEffects(median.timeMs)}`, BLOCK_TIME_REMEDY]
}
