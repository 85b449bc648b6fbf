import { encodeLogRecord } from '../protocol/codec/wal.ts'
import { attemptAll, type Environment } from './common/subsystem.ts'
import type { Subsystems } from './subsystems.ts'

/**
 * Stops all subsystems, writes the final blocks, and closes the log and the ledger. It ends the log with the
 * clean-shutdown record (rule D4), unless the replica has halted, may not vote, or is replacing its core, or a
 * component failed to stop.
 */
export async function stopSubsystems(environment: Environment, subsystems: Subsystems): Promise<void> {
  const { ledger, report, transport, verifier, wal } = environment
  const { host, peering, execution, ordering, intake, sync, status } = subsystems
  const { health } = host
  const isOrderly = health.isRunning && ordering.cores.changing === undefined
  const refuseWork = (): void => {
    if (health.isRunning) health.state = 'stopped'
    intake.stop()
    sync.cancel()
  }
  // Do not resign if the disk is nearly full. Resigning writes a log record, and the reserved space is needed for the
  // clean-shutdown record.
  const handOver = isOrderly && !host.disk.isShort ? [() => ordering.stepDown()] : []
  const stopAll = async (): Promise<void> => {
    await attemptAll([
      ...handOver,
      refuseWork,
      () => ordering.stop(),
      () => transport.stop(),
      () => sync.stop(),
      () => execution.chain.stop(),
      () => sync.snapshots.stop(),
      () => ordering.batchIntake.release(),
      () => peering.stop(),
      () => status.sender.stop(),
      () => verifier.close(),
    ])
    if (isOrderly && health.state === 'stopped') appendMark(environment, subsystems)
  }
  await attemptAll([stopAll, () => wal.close(), () => report({ kind: 'closing' }), () => ledger.close()])
}

function appendMark({ ledger, logger, wal }: Environment, { ordering: { cores } }: Subsystems): void {
  const mark = cores.changing === undefined ? cores.core.mark() : undefined
  // Take the height from the ledger, because blocks may have been written since the core's last input.
  if (mark !== undefined) wal.append(encodeLogRecord({ ...mark, height: ledger.tip().header.height }))
  logger.info({ height: ledger.tip().header.height }, 'stopped in order')
}
