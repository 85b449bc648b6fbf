import { DAY_MS, HOUR_MS } from '../../base/units.ts'
import type { NodeStatus } from '../../node/api/index.ts'
import { rangesText } from '../../protocol/types/index.ts'

type State = Pick<NodeStatus, 'history' | 'organization' | 'replica'> & Partial<Pick<NodeStatus, 'scrub'>>

/** Maximum number of damaged block ranges that `etalon status` prints for each replica. */
const SHOWN_RANGES = 8

const nameOf = ({ organization, replica }: State): string => `replica ${replica} of ${organization}`

function ageText(ms: number): string {
  if (ms < HOUR_MS) return 'less than an hour'
  return ms < 2 * DAY_MS ? `${Math.floor(ms / HOUR_MS)} h` : `${Math.floor(ms / DAY_MS)} days`
}

/** Reports the age of the oldest scrub among the replicas, and warns about overdue scrubs and damaged blocks. */
export function scrubLines(states: readonly State[]): readonly string[] {
  const scrubs = states.flatMap(({ scrub }) => scrub ?? [])
  if (scrubs.length === 0) return []
  const { ageMs, completedMs } = scrubs.reduce((oldest, scrub) => (scrub.ageMs > oldest.ageMs ? scrub : oldest))
  const since = completedMs === undefined ? ' since its first pass began' : ' since its last complete pass'
  return [`scrub age: ${ageText(ageMs)}${ageMs < HOUR_MS ? '' : since}`, ...states.flatMap(warnings)]
}

function warnings(state: State): readonly string[] {
  const { ageMs = 0, overdue = false } = state.scrub ?? {}
  const damaged = state.history?.damaged ?? []
  const ranges = rangesText(damaged.slice(0, SHOWN_RANGES)) + (damaged.length > SHOWN_RANGES ? ' and more' : '')
  return [
    ...(overdue ? [`warning: ${nameOf(state)} has not completed a scrub for ${ageText(ageMs)}`] : []),
    ...(damaged.length > 0
      ? [
          `warning: ${nameOf(state)} has damaged blocks ${ranges}; if no peer repairs them, run \`etalon ledger import\``,
        ]
      : []),
  ]
}
