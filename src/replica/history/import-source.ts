import { EtalonError } from '../../base/errors.js'
import type { WholeBlock } from '../../protocol/codec/snapshot.js'
import type { Ledger } from '../../protocol/ports.js'
import type { Height, ViewLink } from '../../protocol/types/index.js'
import type { Ingress } from '../intake/ingress.js'

/** Size of the blocks that an import writes at once, bytes. */
export const IMPORT_WRITE_BYTES = 4 * 1024 * 1024

/** Another copy of the ledger. Nothing in it is trusted. */
export type ImportSource = Pick<Ledger, 'finality' | 'held' | 'recoveries' | 'tip' | 'whole'>

export interface ImportModules {
  readonly ledger: Ledger
  readonly source: ImportSource
  readonly ingress: Ingress
  /** Called after each write, with the last height that it added. */
  readonly onProgress: (height: Height) => void
}

export const sourceBlock = (source: ImportSource, height: Height): WholeBlock | undefined =>
  fromSource(() => source.whole(height))

/** Reads from the source. Returns nothing if the data is missing or damaged. */
export function fromSource<T>(read: () => T | undefined): T | undefined {
  try {
    return read()
  } catch (error) {
    const isDamage =
      error instanceof EtalonError || (error instanceof Error && /^(?:IO error|Corruption): /.test(error.message))
    if (isDamage) return undefined
    throw error
  }
}

/** Returns the first recovery that the source never learned of. Its blocks above that base were abandoned (rule T3). */
export function missedRecovery({ ledger, source }: ImportModules): ViewLink | undefined {
  const isKnown = ({ view, sealed }: ViewLink): boolean =>
    source.recoveries().some((other) => other.view.id === view.id && other.sealed.hash === sealed.hash)
  return ledger.recoveries().find((link) => !isKnown(link))
}

/** Returns the last height at which the source may be on the network's chain. */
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
