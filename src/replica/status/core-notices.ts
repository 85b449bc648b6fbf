import { defined } from '../../base/defined.ts'
import type { Effect } from '../../consensus/index.ts'
import { changedError, problemText } from '../common/problem-text.ts'
import type { LeaderChange } from '../common/status-types.ts'
import type { Dependencies } from './dependencies.ts'

/** Number of leader changes that the status lists. */
const LEADER_CHANGES_MAX = 16

/** What an operator must do if two processes use one key (rule T5). */
export const TWIN_REMEDY =
  "Another process is using this replica's key, so this one has stopped voting: stop both, find the data folder that was used last, and start that one alone."

/** The core's effects that only inform the operator. */
export type CoreNotice = Extract<
  Effect,
  { kind: 'abstention' | 'execution-changed' | 'regency-installed' | 'unknown-vote' }
>

interface NoticeModules extends Pick<Dependencies, 'clock' | 'counters' | 'logger'> {
  /** Newest first. */
  readonly leaderChanges: LeaderChange[]
}

export function logNotice(modules: NoticeModules, notice: CoreNotice): void {
  const { clock, counters, leaderChanges, logger } = modules
  if (notice.kind === 'regency-installed') {
    counters.add('regency-changes')
    const { regency, leader, cause } = notice
    leaderChanges.unshift({ regency, leader, timeMs: clock.nowMs(), ...defined({ cause }) })
    leaderChanges.splice(LEADER_CHANGES_MAX)
    logger.warn({ regency, leader, cause }, 'regency installed')
  } else if (notice.kind === 'execution-changed')
    logger.error({ height: notice.change.height }, problemText(changedError(notice.change)))
  else logAbstention(modules, notice)
}

/** Logs why this replica abstains, or that it votes again. */
function logAbstention(
  { counters, logger }: NoticeModules,
  effect: Extract<Effect, { kind: 'abstention' | 'unknown-vote' }>,
): void {
  if (effect.kind === 'unknown-vote') {
    const { kind: message, regency, ...rest } = effect.message
    const height = 'height' in rest ? { height: rest.height } : {}
    counters.add('unknown-votes')
    logger.error(
      { message, regency, ...height },
      "the log is missing one of this replica's votes: the data folder is an old copy, or another process is using the key",
    )
    return
  }
  const { reason, until } = effect
  // Log nothing if this replica is not a voter, because `FollowingWatch` logs that case in more detail.
  if (reason === 'following') return
  if (reason === 'twin') logger.error({ reason }, TWIN_REMEDY)
  else if (reason === undefined) logger.info({}, 'votes again')
  else logger.warn({ reason, until }, 'abstains: earlier votes may be unknown')
}
