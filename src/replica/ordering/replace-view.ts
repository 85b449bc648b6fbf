import type { RecoveryLink } from '../../protocol/chain/index.ts'
import { leftBehindError } from '../common/view-schedule.ts'
import type { OrderingParts } from './parts.ts'
import { pause, startOver } from './view-change.ts'

/**
 * Stores a recovery statement that replaces the current view, and restarts the core (rule T3). The replica enters the
 * new view once it has caught up to the recovery's base.
 * @throws EtalonError `replica/left-behind` if it has final blocks above the base
 */
export async function replaceView(parts: OrderingParts, link: RecoveryLink): Promise<void> {
  const { execution, ledger, logger } = parts
  await pause(parts, 'recovery')
  const base = link.sealed.header.height
  const height = Math.max(ledger.tip().header.height, execution.chain.final)
  if (height > base) throw leftBehindError(height, link)
  await ledger.recover(link)
  logger.warn({ view: link.view.id, base, reason: link.recovery.reason }, 'view replaced by a recovery')
  await startOver(parts)
}
