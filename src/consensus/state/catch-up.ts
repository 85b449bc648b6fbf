import { assert } from '../../base/assert.ts'

/**
 * Time after the end of a report in which no new one starts, in ms. A rejoining replica briefly falls behind again,
 * because it downloads the last withheld blocks while new batches already arrive. It has rejoined once it has stayed
 * within a window of its peers for this long.
 */
const REJOIN_MS = 10_000

type Phase =
  /** The peers send this replica everything. */
  | { readonly kind: 'steady' }
  /** This replica reports that it is catching up, so its peers withhold new batches, proposals and votes. */
  | { readonly kind: 'catching-up' }
  /** The report ended at `sinceMs`. The replica was last more than a window behind at `trailedMs`. */
  | { readonly kind: 'rejoining'; readonly sinceMs: number; readonly trailedMs: number }

/**
 * Tracks how this replica keeps pace with its peers (rule L9). docs/internals/state-transfer.md lists the transitions.
 *
 * Invariants:
 * - A report starts only while the replica advances by download, and at least `REJOIN_MS` after the last one ended.
 * - Every report is followed by at least `REJOIN_MS` of rejoining.
 */
export class CatchUp {
  /** How the newest executed block became final. A replica that has just started counts as downloading. */
  source: 'votes' | 'download' = 'download'
  #phase: Phase = { kind: 'steady' }

  /** Rejoining ends with time alone, so the phase depends on the clock. */
  phase(nowMs: number): Phase['kind'] {
    const phase = this.#phase
    return phase.kind === 'rejoining' && nowMs - phase.trailedMs >= REJOIN_MS ? 'steady' : phase.kind
  }

  advancedBy(source: CatchUp['source']): void {
    this.source = source
  }

  mayBeginReport(nowMs: number): boolean {
    const phase = this.#phase
    if (this.source === 'votes') return false
    return phase.kind === 'rejoining' ? nowMs - phase.sinceMs >= REJOIN_MS : phase.kind === 'steady'
  }

  beginReport(nowMs: number): void {
    assert(this.mayBeginReport(nowMs), 'a report begins only during a download, and not soon after another')
    this.#phase = { kind: 'catching-up' }
  }

  endReport(nowMs: number): void {
    assert(this.#phase.kind === 'catching-up', 'only a replica that is catching up begins to rejoin')
    this.#phase = { kind: 'rejoining', sinceMs: nowMs, trailedMs: nowMs }
  }

  /** Extends the rejoining, because the replica is more than a window behind. */
  trail(nowMs: number): void {
    const phase = this.#phase
    assert(phase.kind === 'rejoining' && this.phase(nowMs) === 'rejoining', 'only a rejoining replica trails')
    this.#phase = { ...phase, trailedMs: nowMs }
  }
}
