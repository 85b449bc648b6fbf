import { unlessDamaged } from '../../../base/damage.ts'
import { EtalonError } from '../../../base/errors.ts'
import { chainProblem } from '../../../protocol/chain/index.ts'
import { difference, type Height, type HeightRanges, nextHeight } from '../../../protocol/types/index.ts'
import type { ReplicaContext, ReplicaModules } from '../../context.ts'
import { Ingress } from '../../peering/index.ts'
import { ForwardImporter } from './import-above.ts'
import { importBelow } from './import-below.ts'
import { importRepairs } from './import-repairs.ts'
import {
  forkError,
  type ImportModules,
  invalidSource,
  lastUsable,
  missedRecovery,
  sourceBlock,
} from './import-source.ts'

/**
 * Imports all missing blocks from another copy of the ledger into a stopped replica, both below and above its tip, and
 * replaces any damaged ones (rule H4). On failure, the blocks imported so far are kept.
 * @throws EtalonError `backup/damaged`, `block/pruned`, `replica/diverged`, `replica/left-behind`,
 * `runtime/contract-missing`
 */
export async function importBlocks(
  context: ReplicaContext,
  given: Pick<ImportModules, 'source' | 'onProgress'> &
    Pick<ReplicaModules, 'counters' | 'ledger' | 'runtime' | 'verifier'> & {
      readonly onRepaired?: (blocks: HeightRanges) => void
    },
): Promise<void> {
  const modules = { ...given, ingress: new Ingress(context, given) }
  const { ledger, source } = modules
  refuseFork(modules)
  const repaired = await importRepairs(context, modules)
  given.onRepaired?.(repaired)
  const before = ledger.held()
  const invalid = await importBelow(context, modules)
  // If blocks below the pruning floor were imported, the operator evidently wants to keep them. Lower the floor, so
  // that backfill closes any gaps above them.
  const lowest: Height = nextHeight(difference(ledger.held(), before), 1)
  if (lowest < ledger.floor()) await ledger.setFloor(lowest)
  await new ForwardImporter(context, modules).run()
  if (invalid !== undefined) throw invalidSource(`block ${invalid}`)
  const base = missedRecovery(modules)?.sealed.header.height ?? Infinity
  const { height } = source.tip().header
  if (height <= base) return
  throw new EtalonError(
    'replica/left-behind',
    `the source reaches height ${height}, but the recovery at height ${base} abandoned its later blocks`,
    { remedy: `The blocks up to ${base} were imported. Keep the source as evidence of the others.` },
  )
}

/**
 * Throws if the two ledgers differ at their highest common height, so that blocks from a fork are not used to fill a
 * gap. Does nothing if the source cannot supply that block, or the ledger does not know its hash.
 */
function refuseFork(modules: ImportModules): void {
  const { ingress, ledger, source } = modules
  // Compare no higher than a recovery's base. Above it, this ledger may be the abandoned branch, which
  // `ForwardImporter` detects.
  const bases = source
    .recoveries()
    .filter(({ view }) => view.id > (ledger.certificate(ledger.tip().header.height)?.view ?? 0))
  const height = Math.min(
    ledger.tip().header.height,
    lastUsable(modules),
    ...bases.map(({ sealed }) => sealed.header.height),
  )
  const own = ledger.expectedHash(height)
  const theirs = sourceBlock(modules, height)?.record.sealed
  if (own === undefined || theirs === undefined || own === theirs.hash) return
  const proof = unlessDamaged(() => source.finality(height))
  const isProven =
    proof !== undefined && chainProblem(theirs, proof) === undefined && ingress.finality(proof.certificate)
  throw isProven ? forkError(height) : invalidSource(`block ${height}`)
}
