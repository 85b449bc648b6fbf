import { assert } from '../../base/assert.ts'
import type { Digest, Height, LostBounds, Regency, ReplicaId } from '../../protocol/types/index.ts'
import type { OwnAccept } from './instance.ts'

/**
 * A member's final height and highest requested regency, used to bound this replica's forgotten votes (rules D3 and
 * T2).
 */
export interface Answer {
  readonly height: Height
  readonly requested: Regency
}

/** What the ledger and the log showed about this replica's votes at startup. */
export interface VotesAtStartup {
  /** Height of the ledger. */
  readonly height: Height
  /** Highest regency in the log or in the certificate at the tip. This replica may have sent STOPDATA up to it. */
  readonly regency: Regency
  /** The logged ACCEPTs above `height`. */
  readonly accepts: ReadonlyMap<Height, OwnAccept>
}

/**
 * Records that the disk holding this replica's earlier votes was lost. `bounds` is set once a quorum of this view has
 * responded.
 */
export interface Lost {
  readonly bounds: LostBounds | undefined
}

/**
 * Records the events that can keep this replica from voting: a crash (which "bars" it for a regency), a lost disk, or a
 * second process with the same key (rules D3, T1, T2 and T5). abstention.ts turns them into a decision.
 *
 * Invariants:
 * - `barredIn`, `lost` and `twin` are never cleared. Whether they still apply is re-evaluated for each vote.
 * - `barHeight` is set at most once, and only if `barredIn` is set.
 * - `answers` is empty unless a bound is still unknown.
 * - The replica never asks for its earlier votes while it is waiting for lost-disk bounds.
 */
export class Abstaining {
  readonly begun: VotesAtStartup
  /** After a crash: the regency in which this replica may have sent votes that it did not log. */
  readonly barredIn: Regency | undefined
  /**
   * The highest of this replica's durable height and the final heights that a quorum of its peers reported (H in the
   * specification). The replica may vote again once the chain is more than two windows past it.
   */
  barHeight: Height | undefined
  /** The regency in which this replica accepted a header that its execution no longer produces (rule D3). */
  changedIn: Regency | undefined
  /** The new header in the last `execution-changed` report, kept to avoid reporting it twice. */
  reportedChange: Digest | undefined
  lost: Lost | undefined
  readonly answers = new Map<ReplicaId, Answer>()
  answersSinceMs: number | undefined
  /** Set from startup until enough peers have reported this replica's earlier votes (rule T1). */
  asking: { readonly told: ReadonlySet<ReplicaId>; readonly sentMs: number } | undefined
  /** Another process uses the key of this replica (rule T5). Only a restart ends this. */
  twin = false

  /** @param asks whether to ask the others for earlier votes */
  constructor(begun: VotesAtStartup, barredIn: Regency | undefined, lost: Lost | undefined, asks: boolean) {
    this.begun = begun
    this.barredIn = barredIn
    this.lost = lost
    if (asks && !this.#lacksLostBounds()) this.asking = { told: new Set(), sentMs: Number.NEGATIVE_INFINITY }
  }

  #lacksLostBounds(): boolean {
    return this.lost !== undefined && this.lost.bounds === undefined
  }

  /** Returns whether this replica still needs its peers' responses to bound its forgotten votes. */
  lacksBounds(): boolean {
    return this.#lacksLostBounds() || (this.barredIn !== undefined && this.barHeight === undefined)
  }

  noteAnswer(from: ReplicaId, answer: Answer, nowMs: number): void {
    this.answers.set(from, answer)
    this.answersSinceMs ??= nowMs
  }

  /**
   * Stores the bounds computed from the peers' responses.
   * @returns whether they apply to a lost disk, in which case the caller must log them
   */
  bound(bounds: LostBounds): boolean {
    this.#forgetAnswers()
    if (this.barredIn !== undefined) this.barHeight ??= bounds.height
    if (!this.#lacksLostBounds()) return false
    this.lost = { bounds }
    return true
  }

  #forgetAnswers(): void {
    this.answers.clear()
    this.answersSinceMs = undefined
  }

  noteAsked(nowMs: number): void {
    if (this.asking !== undefined) this.asking = { ...this.asking, sentMs: nowMs }
  }

  /** Counts a peer's response to the request for earlier votes. @returns whether it was the last one needed */
  noteTold(from: ReplicaId, needed: number): boolean {
    if (this.asking === undefined) return false
    const told = new Set([...this.asking.told, from])
    this.asking = told.size < needed ? { ...this.asking, told } : undefined
    return this.asking === undefined
  }

  loseDisk(): void {
    this.asking = undefined
    this.lost = { bounds: undefined }
    this.#forgetAnswers()
  }

  noteTwin(): void {
    this.twin = true
  }

  noteChangedIn(regency: Regency | undefined): void {
    this.changedIn = regency
  }

  noteReported(header: Digest): void {
    this.reportedChange = header
  }

  audit(currentRegency: Regency): void {
    assert((this.barredIn ?? 0) <= currentRegency, 'the barred regency must not be above the current one')
    assert(
      this.barHeight === undefined || this.barredIn !== undefined,
      'barHeight must be set only together with barredIn',
    )
    assert(this.answers.size === 0 || this.lacksBounds(), 'answers are kept only while a bound is missing')
    assert(this.asking === undefined || !this.#lacksLostBounds(), 'a replica with a lost disk has no votes to compare')
  }
}
