import { assert } from '../../base/assert.js'
import type { FinalityCertificate, Height, LanePlace, ReplicaId } from '../../protocol/types/index.js'
import type { CoreOptions, ExecutedHeight, Restored } from '../interface.js'

/** Number of windows for which the time of finality is remembered. */
const TIMES_KEPT_WINDOWS = 4

/** Returns the height below the view. It is final for every member and needs no proof. */
export const baseOf = ({ firstHeight }: Pick<CoreOptions, 'firstHeight'>): Height => firstHeight - 1

/**
 * How far the chain has come at this replica.
 *
 * Invariants:
 * - base of the view <= `durable` <= `executedFinal` <= `final`, and none of them ever decreases.
 * - `executedFinal` grows block by block, and never beyond `last`.
 * - `certificate` proves `final`, and `durableCertificate` proves `durable`. Both belong to this view.
 */
export class Heights {
  /** Highest height in the ledger, synced. ACCEPTs, locks and STOPDATA count from it (rule D1). */
  durable: Height
  durableCertificate: FinalityCertificate | undefined
  /** Highest final height that is executed here, with all below. */
  executedFinal: Height
  /** Lane heads at `executedFinal`. */
  readonly heads = new Map<ReplicaId, LanePlace>()
  /** Time at which `executedFinal` last grew. */
  advancedMs = 0
  /** Whether it last grew through consensus, rather than by downloaded blocks. */
  followsVotes = false
  final: Height
  /** The newest known certificate. Absent at the start of a view. */
  certificate: FinalityCertificate | undefined
  /** Times at which heights became final here. They distinguish repeated votes from late ones. */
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

  /** Takes a certificate above `final`. */
  certify(certificate: FinalityCertificate, nowMs: number): void {
    const { cid: height } = certificate
    assert(height > this.final, 'the final height only grows')
    const oldest = height - TIMES_KEPT_WINDOWS * this.#options.window
    for (let at = Math.max(this.final + 1, oldest); at <= height; at++) this.finalMs.set(at, nowMs)
    for (const at of this.finalMs.keys()) if (at < oldest) this.finalMs.delete(at)
    this.certificate = certificate
    this.final = height
  }

  /** Takes the next final blocks, which were executed here. */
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

  noteSource(source: 'votes' | 'download'): void {
    this.followsVotes = source === 'votes'
  }

  contradict(): void {
    this.contradicted = true
  }

  /** Takes the certificate of the new tip of the ledger. */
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
