import { assert } from '../../base/assert.js'
import type { Digest, Height, LostBounds, Regency, ReplicaId } from '../../protocol/types/index.js'
import type { OwnAccept } from './instance.js'

/** Heights and regencies that a member reported to a replica which locates its earlier votes (rules D3 and T2). */
export interface Answer {
  readonly height: Height
  readonly requested: Regency
}

/** This replica's own votes at the start, from ledger and log. */
export interface Begun {
  /** Height of the ledger. */
  readonly height: Height
  /** Highest regency in the log or in the certificate at the tip. This replica may have sent STOPDATA up to it. */
  readonly regency: Regency
  /** ACCEPTs above the height. */
  readonly accepts: ReadonlyMap<Height, OwnAccept>
}

/** The disk with earlier votes is lost. `bounds` is known after answers from a quorum of this view. */
export interface Lost {
  readonly bounds: LostBounds | undefined
}

/**
 * Why this replica may have to abstain (rules D3, T1, T2 and T5). abstention.ts draws the conclusions.
 *
 * Invariants:
 * - A bar, a lost disk and a twin are never forgotten. Whether they still matter is decided for each vote.
 * - `barHeight` belongs to a bar, and is determined once.
 * - Answers are collected only while a bound is missing.
 * - A replica asks for its earlier votes or for the bounds of a lost disk, but not for both.
 */
export class Abstaining {
  readonly begun: Begun
  /** After a restart: the regency in which this replica may have voted before. */
  readonly barredIn: Regency | undefined
  /** H of a barred replica: the highest final height that this replica and a quorum of others reported. */
  barHeight: Height | undefined
  /** The regency in which this replica accepted a header that it no longer computes (rule D3). */
  changedIn: Regency | undefined
  /** Header of the last changed execution that was reported. */
  reportedChange: Digest | undefined
  lost: Lost | undefined
  readonly answers = new Map<ReplicaId, Answer>()
  answersSinceMs: number | undefined
  /** Set after a start, until enough others have returned this replica's votes (rule T1). */
  asking: { readonly told: ReadonlySet<ReplicaId>; readonly sentMs: number } | undefined
  /** Another process uses the key of this replica (rule T5). Only a restart ends this. */
  twin = false

  /** @param asks whether to ask the others for earlier votes */
  constructor(begun: Begun, barredIn: Regency | undefined, lost: Lost | undefined, asks: boolean) {
    this.begun = begun
    this.barredIn = barredIn
    this.lost = lost
    if (asks && !this.#lacksLostBounds()) this.asking = { told: new Set(), sentMs: Number.NEGATIVE_INFINITY }
  }

  #lacksLostBounds(): boolean {
    return this.lost !== undefined && this.lost.bounds === undefined
  }

  /** Returns whether answers of others are still needed to locate earlier votes. */
  lacksBounds(): boolean {
    return this.#lacksLostBounds() || (this.barredIn !== undefined && this.barHeight === undefined)
  }

  noteAnswer(from: ReplicaId, answer: Answer, nowMs: number): void {
    this.answers.set(from, answer)
    this.answersSinceMs ??= nowMs
  }

  /**
   * Takes the bounds that the answers have shown.
   * @returns whether they are the bounds of a lost disk, which the log must keep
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

  /** @returns whether this answer was the last one needed */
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

  audit(inForce: Regency): void {
    assert((this.barredIn ?? 0) <= inForce, 'no bar is ahead of the regency')
    assert(this.barHeight === undefined || this.barredIn !== undefined, 'only a bar has a height')
    assert(this.answers.size === 0 || this.lacksBounds(), 'answers are kept only while a bound is missing')
    assert(this.asking === undefined || !this.#lacksLostBounds(), 'a replica with a lost disk has no votes to compare')
  }
}
