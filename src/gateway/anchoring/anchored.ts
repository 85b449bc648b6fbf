import type { VerifiedReceipt } from '../../client/index.js'
import type { Anchored } from '../store/rows.js'

/** Returns what the store keeps of a receipt. */
export const anchoredBy = ({ transaction, height, timeMs, file }: VerifiedReceipt): Anchored => ({
  transaction,
  height,
  timeMs,
  receipt: file,
})

/** Receives the results of anchoring, after they are stored. */
export interface AnchoringEvents {
  /** One transaction has anchored so many records. */
  anchored(records: number): void
  /** The network has refused a record, which is now set aside. */
  setAside(code: string): void
}
