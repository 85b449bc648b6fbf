import type { VerifiedReceipt } from '../../../client/index.ts'
import { anchorChecksumOf } from '../store/checksums.ts'
import type { Anchored, Reason } from '../store/rows.ts'

/** Extracts the parts of a receipt that the store keeps. */
export function anchoredBy({ transaction, height, timeMs, file }: VerifiedReceipt): Anchored {
  const anchored = { transaction, height, timeMs, receipt: file }
  return { ...anchored, checksum: anchorChecksumOf(anchored) }
}

/** Describes a record that was set aside: the reason, its source, and the number of its entry in the set-aside list. */
export interface AsideEvent extends Reason {
  readonly source: string
  readonly number: number
}

/** Receives the results of anchoring, after they are stored. */
export interface AnchoringEvents {
  /** Called once per transaction, with the number of records that it anchored. */
  anchored(records: number): void
  /** Called with the records that the network refused, which have been set aside. */
  setAside(entries: readonly AsideEvent[]): void
}
