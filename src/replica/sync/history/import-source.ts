import { unlessDamaged } from '../../../base/damage.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { WholeBlock } from '../../../protocol/codec/snapshot.ts'
import type { Ledger } from '../../../protocol/ports.ts'
import {
  type Height,
  type HeightRanges,
  heightsFrom,
  intersection,
  type SealedHeader,
  type ViewLink,
} from '../../../protocol/types/index.ts'
import type { Ingress } from '../../peering/index.ts'

/** Bytes of blocks that an import buffers per ledger write. */
export const IMPORT_WRITE_BYTES = 4 * 1024 * 1024

/** Another copy of the ledger. Nothing in it is trusted. */
export interface ImportSource extends Pick<Ledger, 'finality' | 'held' | 'recoveries' | 'tip'> {
  /**
   * Reads a block with its receipts.
   * @param sealed used in place of the block's header if the source has lost that header
   */
  whole(height: Height, sealed?: SealedHeader): WholeBlock | undefined
  /** Returns a block's body if the source has lost only its header. */
  bodyAlone?(height: Height): Uint8Array | undefined
}

export interface ImportModules {
  readonly ledger: Ledger
  readonly source: ImportSource
  readonly ingress: Ingress
  /** Called after each write, with the last height that it added. */
  readonly onProgress: (height: Height) => void
}

/** Reads a block from the source, or returns `undefined` if it is missing or damaged. */
export const sourceBlock = ({ ledger, source }: ImportModules, height: Height): WholeBlock | undefined =>
  unlessDamaged(() =>
    source.whole(
      height,
      unlessDamaged(() => ledger.header(height)),
    ),
  )

/**
 * Returns the heights in the source that no known recovery has abandoned. If the source has lost its newest headers,
 * these heights can extend beyond its tip.
 */
export function offeredBlocks(modules: ImportModules): HeightRanges {
  const held = modules.source.held()
  const base = missedRecovery(modules)?.sealed.header.height
  return intersection(held, heightsFrom(1, held.at(-1)?.to === Infinity ? lastUsable(modules) : base))
}

/**
 * Returns the first recovery that is missing from the source. Any blocks that the source has above that recovery's base
 * were abandoned (rule T3).
 */
export function missedRecovery({ ledger, source }: ImportModules): ViewLink | undefined {
  const isKnown = ({ view, sealed }: ViewLink): boolean =>
    source.recoveries().some((other) => other.view.id === view.id && other.sealed.hash === sealed.hash)
  return ledger.recoveries().find((link) => !isKnown(link))
}

/** Returns the highest height in the source that no recovery has abandoned. */
export const lastUsable = (modules: ImportModules): Height =>
  Math.min(modules.source.tip().header.height, missedRecovery(modules)?.sealed.header.height ?? Infinity)

export const invalidSource = (what: string): EtalonError =>
  new EtalonError('backup/damaged', `${what} of the source is damaged or was changed`, {
    remedy: 'Import the missing blocks from another copy.',
  })

export const forkError = (height: Height): EtalonError =>
  new EtalonError('replica/diverged', `block ${height} of the source is on a different chain than this ledger`, {
    remedy: 'Keep both copies as evidence, and check each with `etalon ledger verify`.',
  })
