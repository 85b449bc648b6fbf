import type { NodeStatus } from '../../../src/node/api/responses.js'
import type { OperatedReplica } from '../../../src/protocol/types/index.js'
import type { Live } from '../live.js'
import { t } from '../texts.js'

/** The time without a new block after which the network counts as idle, in ms. */
const IDLE_MS = 30_000

export const membersOf = ({ replica, organization, observer, peers }: NodeStatus): readonly OperatedReplica[] =>
  [...(observer === undefined ? [{ replica, organization }] : []), ...peers].sort((a, b) => a.replica - b.replica)

/** Returns one sentence on whether the network works. */
export function healthOf(live: Live, status: NodeStatus): { readonly isGood: boolean; readonly text: string } {
  const { voting, votesNeeded: needed, quorum, problem, advice, health, observer } = status
  const values = { voting, needed, members: membersOf(status).length }
  const bad = (text: string) => ({ isGood: false, text })
  if (health !== 'running' || problem !== undefined) return bad(t('halted', { problem: problem ?? health }))
  if (quorum !== 'present') return bad(t('stalled', values))
  if (observer !== undefined && advice !== undefined) return bad(t('observerBehind'))
  const isIdle = Date.now() - (live.blocks[0]?.timeMs ?? 0) > IDLE_MS
  return { isGood: true, text: t(isIdle ? 'idle' : 'finalizing', values) }
}
