import type { HeaderConflict } from '../../consensus/index.ts'
import type { Frame } from '../../protocol/codec/frame.ts'
import type { Digest, ReplicaId } from '../../protocol/types/index.ts'
import { conflictError, problemText } from '../common/problem-text.ts'
import { trySendFrame } from '../common/send-frame.ts'
import {
  type BlockDifference,
  type Diverged,
  differenceOf,
  differenceText,
  type ExecutedBlock,
  summaryOf,
} from '../execution/index.ts'
import type { Dependencies } from './dependencies.ts'
import { COMPARE_MS_MIN } from './timing.ts'

/** The comparison in progress: the local block, the conflicting header, and the peers that computed that header. */
interface Subject {
  readonly own: ExecutedBlock
  readonly other: Digest
  readonly peers: readonly ReplicaId[]
  asked: number
  difference?: BlockDifference
}

/**
 * Helps operators diagnose a header mismatch. It exchanges block summaries with a peer that disagrees, and logs the
 * first difference (rule N8).
 *
 * Invariant: one mismatch is compared at a time, and only the peer asked last can supply the response.
 */
export class HeaderComparison {
  readonly #modules: Dependencies
  #subject: Subject | undefined
  #askedMs = Number.NEGATIVE_INFINITY
  /** The peer whose answer is pending. */
  #awaited: ReplicaId | undefined
  readonly #answeredMs = new Map<ReplicaId, number>()

  constructor(modules: Dependencies) {
    this.#modules = modules
  }

  /** The difference, once a peer has answered. */
  get difference(): BlockDifference | undefined {
    return this.#subject?.difference
  }

  /** Called every second with the conflict that the core reports, if any. */
  review(conflict: HeaderConflict | undefined): void {
    if (conflict === undefined) {
      this.#subject = undefined
      return
    }
    const own = this.#modules.execution.chain.executed(conflict.height)
    const other = conflict.accepted.find(({ header }) => header !== conflict.own)
    if (own === undefined || own.sealed.hash !== conflict.own || other === undefined) return
    const subject = this.#subject
    if (subject?.own.sealed.hash !== conflict.own || subject.other !== other.header) {
      this.#subject = { own, other: other.header, peers: other.replicas, asked: 0 }
      this.#modules.logger.error({ height: conflict.height }, problemText(conflictError(conflict)))
    }
    this.ask()
  }

  /** Starts a comparison for the block on which this replica diverged. The other members have the certified version. */
  diverged({ own, certified }: Diverged): void {
    const peers = this.#modules.context.views.othersThan(this.#modules.context.self)
    this.#subject = { own, other: certified.hash, peers, asked: 0 }
    this.ask()
  }

  /** Asks the next peer, unless the difference is already known or a request was sent within the last second. */
  ask(): void {
    const subject = this.#subject
    const nowMs = this.#modules.clock.monotonicMs()
    if (subject === undefined || subject.difference !== undefined || nowMs - this.#askedMs < COMPARE_MS_MIN) return
    const peer = subject.peers[subject.asked % subject.peers.length]
    subject.asked += 1
    if (peer === undefined) return
    this.#askedMs = nowMs
    const { height } = subject.own.sealed.header
    if (this.#send(peer, { kind: 'compare', height, header: subject.other })) this.#awaited = peer
  }

  /** Responds to a peer's comparison request. @returns the bytes sent, or 0 if there was no response */
  answer(from: ReplicaId, { height, header }: Extract<Frame, { kind: 'compare' }>): number {
    const nowMs = this.#modules.clock.monotonicMs()
    const mayAsk =
      this.#modules.context.views.current.members.has(from) || this.#modules.ordering.roles.observers.has(from)
    const isEarly = nowMs - (this.#answeredMs.get(from) ?? Number.NEGATIVE_INFINITY) < COMPARE_MS_MIN / 2
    if (!mayAsk || isEarly) return 0
    this.#answeredMs.set(from, nowMs)
    const block = this.#modules.execution.chain.executed(height)
    if (block?.sealed.hash !== header) return 0
    return this.#send(from, { kind: 'compared', block: summaryOf(this.#modules.context.sha256, block) })
  }

  /** Handles a peer's block summary. @returns whether this replica had requested it */
  take(from: ReplicaId, { block }: Extract<Frame, { kind: 'compared' }>): boolean {
    const subject = this.#subject
    if (this.#awaited !== from || subject === undefined) return false
    this.#awaited = undefined
    const difference = differenceOf(this.#modules.context.sha256, subject.own, block, subject.other)
    if (difference === undefined) return true
    subject.difference = difference
    const { height } = subject.own.sealed.header
    this.#modules.logger.error({ height, peer: from }, differenceText(difference))
    return true
  }

  #send(peer: ReplicaId, frame: Frame): number {
    return trySendFrame(this.#modules, peer, 'transfer', frame)
  }
}
