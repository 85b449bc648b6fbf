import { quorumOf } from '../consensus/index.js'
import { encodeLogRecord } from '../protocol/codec/wal.js'
import { stopping } from './common/refusals.js'
import type { ReplicaParts } from './wiring.js'

/** Longest time that a resigning leader waits for the next regency, in ms. */
const HAND_OVER_MS_MAX = 1_000
const HAND_OVER_POLL_MS = 5

/**
 * Stops all components, writes the final blocks, and closes the log and the ledger. It ends the log with the
 * clean-shutdown record (rule D4), unless the replica has halted, may not vote, or is replacing its core, or a
 * component failed to stop.
 */
export async function stopParts(parts: ReplicaParts): Promise<void> {
  const { budgets, chain, cores, disk, health, intake, lane, ledger, runner, snapshots, submissions } = parts
  const isOrderly = health.isRunning && cores.changing === undefined
  const errors: unknown[] = []
  // A part that fails to stop must not keep the sockets, threads and files of the others open.
  const attempt = async (step: () => unknown): Promise<void> => {
    try {
      await step()
    } catch (error) {
      errors.push(error)
    }
  }
  // Do not resign if the disk is nearly full. Resigning writes a log record, and the reserved space is needed for the
  // clean-shutdown record.
  if (isOrderly && !disk.isShort) await attempt(() => stepDown(parts))
  if (health.isRunning) health.state = 'stopped'
  submissions.stop()
  parts.calls.sweep()
  parts.reads.stop(stopping())
  lane.stop()
  parts.fetcher.stop()
  await attempt(() => runner.stop())
  await attempt(() => parts.transport.stop())
  parts.pacer.stop()
  await attempt(() => parts.fetcher.idle())
  await attempt(() => parts.scrub.stop())
  await attempt(() => parts.pruning.stop())
  await attempt(() => chain.stop())
  snapshots.stop()
  intake.release()
  budgets.stop()
  parts.time.stop()
  parts.statuses.stop()
  await attempt(() => parts.verifier.close())
  if (isOrderly && health.state === 'stopped' && errors.length === 0) await attempt(() => appendMark(parts))
  await attempt(() => parts.wal.close())
  parts.report({ kind: 'closing' })
  await attempt(() => ledger.close())
  if (errors.length > 0) throw errors[0]
}

/**
 * Resigns if this replica is the leader, and waits until the next regency is installed, because a fixed pause could be
 * too short for the STOP to arrive over a slow link. Gives up after `HAND_OVER_MS_MAX`, or if too few voters are
 * connected for a quorum.
 */
async function stepDown({ clock, context, cores, health, runner, transport }: ReplicaParts): Promise<void> {
  const { core } = cores
  const { regency } = core.status()
  const effects = core.resign()
  if (effects.length === 0) return
  runner.run(effects)
  const { votes } = quorumOf(context.views.current.view.replicas.length)
  const endMs = clock.monotonicMs() + HAND_OVER_MS_MAX
  const isPending = () =>
    health.isRunning &&
    cores.core === core &&
    core.status().regency === regency &&
    transport.connected().filter((id) => context.views.isVoter(id)).length + 1 >= votes
  while (isPending() && clock.monotonicMs() < endMs) {
    await new Promise<void>((resolve) => clock.after(HAND_OVER_POLL_MS, resolve))
  }
}

function appendMark({ cores, ledger, logger, wal }: ReplicaParts): void {
  const mark = cores.changing === undefined ? cores.core.mark() : undefined
  // Take the height from the ledger, because blocks may have been written since the core's last input.
  if (mark !== undefined) wal.append(encodeLogRecord({ ...mark, height: ledger.tip().header.height }))
  logger.info({ height: ledger.tip().header.height }, 'stopped in order')
}
