import { assert } from '../../../base/assert.js'
import { EtalonError } from '../../../base/errors.js'
import { decodeWholeBlock, type SnapshotManifest } from '../../../protocol/codec/snapshot.js'
import type { Height } from '../../../protocol/types/index.js'
import { Diverged } from '../../execution/executor.js'
import type { FinalBlock } from '../../execution/final-block.js'
import { startOver } from '../../ordering/view-change.js'
import { leftBehindError } from '../../common/view-schedule.js'
import type { ReplicaParts } from '../../wiring.js'

/**
 * Installs a fetched snapshot, and resumes from it. The ledger keeps its older blocks (rule H1).
 * @param first height of the lowest block that came with the snapshot
 * @returns the snapshot's block, or `undefined` if ordinary catch-up reached that height first
 */
export async function adoptSnapshot(
  parts: ReplicaParts,
  manifest: SnapshotManifest,
  first: Height,
): Promise<FinalBlock | undefined> {
  const { chain, cores, ledger, runner, snapshots, submissions } = parts
  const { height } = manifest.sealed.header
  cores.beginChange('snapshot')
  await runner.reset()
  await chain.stop()
  const isBehind = ledger.tip().header.height < height
  if (isBehind) {
    refuseOtherChain(parts, first)
    await ledger.adopt(manifest, first)
    assert(ledger.tip().hash === manifest.sealed.hash, 'the ledger must end with the block of the snapshot')
    snapshots.start()
  }
  await startOver(parts)
  if (!isBehind) return undefined
  submissions.adopted()
  return chain.finalBlock(height)
}

/**
 * Checks that the existing blocks do not contradict the snapshot's chain, since they will stay in the ledger.
 * @throws EtalonError `replica/left-behind`, `replica/diverged`
 */
function refuseOtherChain({ context, ledger }: ReplicaParts, first: Height): void {
  const tip = ledger.tip()
  const { height } = tip.header
  const certificate = ledger.certificate(height)
  if (certificate === undefined) return
  const next = context.views.byId(certificate.view + 1)
  if (next?.recovery !== undefined && next.from <= height) throw leftBehindError(height, next.recovery)
  const bytes = first <= height + 1 ? ledger.staging.block(height + 1) : undefined
  const above = bytes && decodeWholeBlock(context.sha256, bytes)?.record.sealed.header
  if (above === undefined || above.previous === tip.hash) return
  const claim = `A quorum certified a fork: its block ${height + 1} does not follow the final block ${height}.`
  throw new EtalonError(Diverged.code, claim)
}
