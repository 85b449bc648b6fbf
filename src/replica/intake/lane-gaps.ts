import { continues, isBehind } from '../../protocol/chain/index.js'
import type { Batch, LanePlace, ReplicaId } from '../../protocol/types/index.js'

/**
 * Tells which of an author's batches lie behind a gap in its lane, where no leader can order them (rule P2). The core does
 * not know the batches that are being verified or were skipped, so this follows the unbroken run that the author is sending.
 */
export class LaneGaps {
  readonly #runs = new Map<ReplicaId, { readonly first: LanePlace; readonly last: LanePlace }>()

  /** Notes a batch that its author has sent. One that it sends again does not break the run. */
  note({ lane, incarnation, number }: Batch): void {
    const last = { incarnation, number }
    const run = this.#runs.get(lane)
    if (run !== undefined && isBehind(run.last, last)) return
    const first = run !== undefined && number > 1 && continues(run.last, last) ? run.first : last
    this.#runs.set(lane, { first, last })
  }

  /** @param batch one that was noted @param held the place up to which the core has the lane */
  isBehindGap(batch: Batch, held: LanePlace): boolean {
    const { first = batch } = this.#runs.get(batch.lane) ?? {}
    const { incarnation, number } = isBehind(batch, first) ? first : batch
    return number > 1 && (incarnation !== held.incarnation || number > held.number + 1)
  }
}
