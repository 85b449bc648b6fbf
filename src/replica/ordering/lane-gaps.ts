import { continues, isBehind } from '../../protocol/chain/index.ts'
import type { Batch, LanePlace, ReplicaId } from '../../protocol/types/index.ts'

/**
 * Detects batches that follow a gap in their lane, so that no leader can order them yet (rule P2). The core does not
 * see batches that are still being verified or were skipped, so this class tracks what each author has actually sent.
 *
 * Invariant: each lane has one entry, which is its author's latest run of consecutive batches. The end of that run only
 * moves forward.
 */
export class LaneGaps {
  readonly #runs = new Map<ReplicaId, { readonly first: LanePlace; readonly last: LanePlace }>()

  /** Records a batch that its author has sent. A resent batch does not break the run. */
  note({ lane, incarnation, number }: Batch): void {
    const last = { incarnation, number }
    const run = this.#runs.get(lane)
    if (run !== undefined && isBehind(run.last, last)) return
    const first = run !== undefined && number > 1 && continues(run.last, last) ? run.first : last
    this.#runs.set(lane, { first, last })
  }

  /**
   * Returns whether any batch is missing between what the core holds and this one.
   * @param batch must already have been passed to `note`
   * @param held the position up to which the core holds the lane
   */
  isBehindGap(batch: Batch, held: LanePlace): boolean {
    const { first = batch } = this.#runs.get(batch.lane) ?? {}
    const { incarnation, number } = isBehind(batch, first) ? first : batch
    return number > 1 && (incarnation !== held.incarnation || number > held.number + 1)
  }
}
