import { assert } from '../../base/assert.ts'
import { equalBytes } from '../../base/bytes.ts'
import { isCertificateOf } from '../../protocol/chain/index.ts'
import type { NewBlock } from '../../protocol/ports.ts'
import type { SealedHeader } from '../../protocol/types/index.ts'
import type { RecoveredHeights } from '../blocks/recoveries.ts'
import { StagedTree } from '../state/staged-tree.ts'
import { endsView } from './check-block.ts'

/** The written state on which a run of blocks must build. */
export interface RunBase {
  readonly tip: SealedHeader
  readonly stateRoot: Uint8Array
  readonly recovered: RecoveredHeights
}

/**
 * Checks that blocks continue the tip one by one, each with the state staged for it, and that the last one has its own
 * certificate.
 * @returns their states, in order
 * @throws AssertionFailed
 */
export function checkRun({ tip, stateRoot, recovered }: RunBase, run: readonly NewBlock[]): readonly StagedTree[] {
  let below = tip
  let root = stateRoot
  const stages = run.map((block) => {
    const staged = checkNext(below, root, block, recovered)
    below = block.sealed
    root = staged.rootHash
    return staged
  })
  assert(run.at(-1)?.certificate !== undefined, "a run's last block must have its own certificate")
  return stages
}

function checkNext(below: SealedHeader, root: Uint8Array, block: NewBlock, recovered: RecoveredHeights): StagedTree {
  const { sealed, certificate, transactions, receipts, staged } = block
  const { header } = sealed
  const { height, transactions: count } = header
  const above = below.header.height + 1
  assert(height === above, `cannot append block ${height}, because the next height is ${above}`)
  assert(header.previous === below.hash, `block ${height} does not follow the one below`)
  assert(staged instanceof StagedTree && !staged.isReleased, `block ${height} must come with a staged state`)
  assert(equalBytes(staged.baseHash, root), `block ${height} must be staged on the previous block's state`)
  assert(header.stateRoot === staged.root, `block ${height} must have the state root that was staged`)
  assert(certificate === undefined || isCertificateOf(certificate, sealed), `block ${height} has another's certificate`)
  // A view's last header is what proves the next view, so that header needs its own certificate. A certificate from the
  // next view cannot cover it.
  const isLast = endsView(below, sealed, recovered)
  assert(!isLast || certificate !== undefined, `block ${height} ends its view without a certificate of its own`)
  assert(transactions.length === count && receipts.length === count, `block ${height} counts ${count} transactions`)
  return staged
}
