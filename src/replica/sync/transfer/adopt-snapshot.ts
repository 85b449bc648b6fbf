import { assert } from '../../../base/assert.ts'
import { EtalonError } from '../../../base/errors.ts'
import { decodeWholeBlock, type SnapshotManifest } from '../../../protocol/codec/snapshot.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { leftBehindError } from '../../common/view-schedule.ts'
import { Diverged } from '../../execution/index.ts'
import type { Dependencies } from '../dependencies.ts'
import type { SnapshotServer } from './snapshot-server.ts'

interface AdoptionParts extends Pick<Dependencies, 'context' | 'ledger' | 'ordering' | 'report'> {
  readonly snapshots: Pick<SnapshotServer, 'start'>
}

/**
 * Installs a fetched and verified snapshot, and settles once the replica has resumed from it.
 * @param first height of the lowest block that came with the snapshot
 */
export type AdoptSnapshot = (manifest: SnapshotManifest, first: Height) => Promise<void>

/** The ledger keeps its older blocks (rule H1), and stays as it is if ordinary catch-up reached the height first. */
export async function adoptSnapshot(parts: AdoptionParts, manifest: SnapshotManifest, first: Height): Promise<void> {
  const { ledger, report, snapshots } = parts
  const { height } = manifest.sealed.header
  let isBehind = false
  await parts.ordering.replaceState(async () => {
    isBehind = ledger.tip().header.height < height
    if (!isBehind) return
    refuseOtherChain(parts, first)
    await ledger.adopt(manifest, first)
    assert(ledger.tip().hash === manifest.sealed.hash, 'the ledger must end with the block of the snapshot')
    snapshots.start()
  })
  report({ kind: 'adopted', height: isBehind ? height : undefined })
}

/**
 * Checks that the existing blocks do not contradict the snapshot's chain, since they will stay in the ledger.
 * @throws EtalonError `replica/left-behind`, `replica/diverged`
 */
function refuseOtherChain({ context, ledger }: AdoptionParts, first: Height): void {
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
