import { assert } from '../../base/assert.ts'
import type { FinalityCertificate, Height, LanePlace, ReplicaId } from '../../protocol/types/index.ts'
import type { CoreOptions, ExecutedHeight, Restored } from '../interface.ts'

/** Number of recent heights that `finalMs` keeps, as a multiple of the window. */
const TIMES_KEPT_WINDOWS = 4

/** Returns the height just before the view's first. It is final for every member and needs no proof. */
export const baseOf = ({ firstHeight }: Pick<CoreOptions, 'firstHeight'>): Height => firstHeight - 1

/**
 * Tracks this replica's progress along the chain: which heights are certified (`final`), also executed
 * (`executedFinal`), and also on disk (`durable`).
 *
 * Invariants:
 * - `baseOf(options)` <= `durable` <= `executedFinal` <= `final`, and none of them ever decreases.
 * - `executedFinal` advances one block at a time, and never beyond `last`.
 * - `certificate` proves `final`, and `durableCertificate` proves `durable`. Both belong to this view.
 */
export class Heights {
  /** Highest height synced to the ledger. The ACCEPT window, the locks and STOPDATA are relative to it (rule D1). */
  durable: Height
  durableCertificate: FinalityCertificate | undefined
  /** Highest final height up to which this replica has executed every block. */
  executedFinal: Height
  /** Lane heads at `executedFinal`. */
  readonly heads = new Map<ReplicaId, LanePlace>()
  /** Time at which `executedFinal` last grew. */
  advancedMs = 0
  final: Height
  /** The newest known certificate. Absent at the start of a view. */
  certificate: FinalityCertificate | undefined
  /** When each recent height became final locally. Used to tell retransmitted votes from merely late ones. */
  readonly finalMs = new Map<Height, number>()
  /** Last height of the view, once a final block has determined it. */
  last: Height | undefined
  /** A certificate contradicts the header that was executed here, so the blocks must come from a peer. */
  contradicted = false
  readonly #options: CoreOptions

  constructor(options: CoreOptions, { height, certificate, heads }: Restored) {
    this.#options = options
    this.durable = height
    this.executedFinal = height
    this.final = height
    this.last = options.lastHeight
    for (const { lane, incarnation, number } of heads) this.heads.set(lane, { incarnation, number })
    const isOfView = height > baseOf(options) && certificate?.view === options.view.id
    this.certificate = isOfView ? certificate : undefined
    this.durableCertificate = this.certificate
  }

  /** Advances `final` to the height of a newer certificate. */
  certify(certificate: FinalityCertificate, nowMs: number): void {
    const { cid: height } = certificate
    assert(height > this.final, 'the final height only grows')
    const oldest = height - TIMES_KEPT_WINDOWS * this.#options.window
    for (let at = Math.max(this.final + 1, oldest); at <= height; at++) this.finalMs.set(at, nowMs)
    for (const at of this.finalMs.keys()) if (at < oldest) this.finalMs.delete(at)
    this.certificate = certificate
    this.final = height
  }

  /** Advances `executedFinal` over the given executed, final blocks. */
  advance(blocks: readonly ExecutedHeight[], nowMs: number): void {
    for (const { height, heads, lastHeight } of blocks) {
      assert(height === this.executedFinal + 1, 'blocks become final without a gap')
      assert(height <= this.final, 'a block becomes final only under a certificate')
      this.executedFinal = height
      if (lastHeight !== undefined) this.last = lastHeight
      for (const { lane, incarnation, number } of heads) this.heads.set(lane, { incarnation, number })
    }
    this.advancedMs = nowMs
    if (this.executedFinal >= this.final) this.contradicted = false
  }

  contradict(): void {
    this.contradicted = true
  }

  /** Advances `durable` after a ledger write, given the new tip's certificate. */
  write(certificate: FinalityCertificate): void {
    assert(certificate.cid > this.durable, 'the ledger only grows')
    assert(certificate.cid <= this.executedFinal, 'the ledger holds only blocks that are final here')
    this.durable = certificate.cid
    this.durableCertificate = certificate
  }

  audit(): void {
    const { certificate, durable, durableCertificate, executedFinal, final, last = Number.POSITIVE_INFINITY } = this
    const base = baseOf(this.#options)
    assert(base <= durable && durable <= executedFinal && executedFinal <= final, 'the heights are in order')
    assert(executedFinal <= last, 'no block above the last height of the view is final')
    assert((certificate?.cid ?? base) === final, 'a certificate proves the final height')
    assert((durableCertificate?.cid ?? base) === durable, 'a certificate proves the durable height')
    const { id } = this.#options.view
    assert((certificate?.view ?? id) === id && (durableCertificate?.view ?? id) === id, 'certificates are of this view')
  }
}
