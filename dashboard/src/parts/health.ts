import type { NodeStatus } from '../../../src/node/api/responses.ts'
import type { OperatedReplica } from '../../../src/protocol/types/index.ts'
import type { Live } from '../live.ts'
import { t } from '../texts.ts'

/** The time without a new block after which the network counts as idle, in ms. */
const IDLE_MS = 30_000

export const membersOf = ({ replica, organization, observer, peers }: NodeStatus): readonly OperatedReplica[] =>
  [...(observer === undefined ? [{ replica, organization }] : []), ...peers].sort((a, b) => a.replica - b.replica)

interface Health {
  readonly isGood: boolean
  /** Set if the network works, but has lost every replica that it could spare. */
  readonly isAtRisk?: boolean
  readonly text: string
}

/** Whether a replica has gone silent, so that its last round-trip times say nothing about now. */
export const isAway = ({ silentMembers, peers }: NodeStatus, id: number): boolean =>
  silentMembers.some(({ replica, why }) => replica === id && why === 'away') ||
  peers.some(({ replica, connected }) => replica === id && !connected)

/** Returns one sentence on whether the network works. */
export function healthOf(live: Live, status: NodeStatus): Health {
  const { voting, votesNeeded: needed, quorum, problem, advice, health, observer } = status
  const values = { voting, needed, members: membersOf(status).length }
  const bad = (text: string) => ({ isGood: false, text })
  if (health !== 'running' || problem !== undefined) return bad(t('halted', { problem: problem ?? health }))
  if (quorum !== 'present') return bad(t('stalled', values))
  if (observer !== undefined && advice !== undefined) return bad(t('observerBehind'))
  if (voting === needed && voting < values.members) return { isGood: true, isAtRisk: true, text: t('atRisk', values) }
  const isIdle = Date.now() - (live.blocks[0]?.timeMs ?? 0) > IDLE_MS
  return { isGood: true, text: t(isIdle ? 'idle' : 'finalizing', values) }
}
