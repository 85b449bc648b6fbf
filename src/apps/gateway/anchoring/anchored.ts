import type { VerifiedReceipt } from '../../../client/index.js'
import type { Anchored, Reason } from '../store/rows.js'

/** Returns what the store keeps of a receipt. */
export const anchoredBy = ({ transaction, height, timeMs, file }: VerifiedReceipt): Anchored => ({
  transaction,
  height,
  timeMs,
  receipt: file,
})

/** Where something that was set aside came from, and the number of its entry. */
export interface AsideEvent extends Reason {
  readonly source: string
  readonly number: number
}

/** Receives the results of anchoring, after they are stored. */
export interface AnchoringEvents {
  /** One transaction has anchored so many records. */
  anchored(records: number): void
  /** The network has refused records, which are now set aside. */
  setAside(entries: readonly AsideEvent[]): void
}
