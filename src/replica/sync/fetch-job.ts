/** What a kind of download tells the fetcher. `W` is the job's record of a request, and `R` the type of its replies. */
import type { Purpose, RequestFrame } from '../../protocol/codec/download.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'

/** A `useless` reply may be honest, for example an empty one. An `invalid` reply failed verification. */
export type Verdict = 'useful' | 'useless' | 'invalid'

/**
 * A `late` request stays pending, so that its reply still counts, but other peers may be asked for the same data. It
 * may then become `lost`. An `unsent` request was refused by the transport.
 */
export type Failure = 'useless' | 'invalid' | 'late' | 'lost' | 'unsent'

/** A request. Jobs add whatever they need to handle its reply. */
export interface Wanted {
  readonly frame: RequestFrame
  /** The request is not late before this time, in ms, however fast other peers are. */
  readonly graceMs?: number
  /**
   * Minimum silence after which the request is lost and its reply refused, in ms. Without it, the peer may be asked
   * again as soon as a loss is likely, and the reply is accepted until then.
   */
  readonly lostMs?: number
}

/** What a job wants now. */
export interface Demand<W> {
  /** The peers that may be asked. Their order only breaks ties in the rotation. */
  readonly peers: readonly ReplicaId[]
  /** Maximum number of awaited requests. Late ones do not count. */
  readonly concurrency: number
  /** If present, only requests to these peers count as awaited. */
  readonly counted?: readonly ReplicaId[]
  /** Names a separate rotation, for requests whose fair order must not depend on the job's other requests. */
  readonly rotation?: string
  /** Returns what to request from a peer, or `undefined` to pass it over. */
  next(peer: ReplicaId, awaited: readonly W[]): W | undefined
}

interface JobBase<W> {
  readonly purpose: Purpose
  /** A background job sends nothing to a peer from which a foreground job awaits a reply. */
  readonly isBackground?: boolean
  /** Returns what the job wants now, if anything. Called on each poll, and after each step. */
  plan(): Demand<W> | undefined
  /**
   * Returns for how long this job does not ask the peer again, in ms. Other jobs are not affected.
   * @param bytes size of the reply, if there was one
   */
  penalize(peer: ReplicaId, failure: Failure, bytes: number): number
  /** Handles an error in a step. By default, the job stops and the replica halts. */
  onError?(error: unknown): void
  onStop?(): void
}

/** A job that takes replies immediately, and judges them later with `FetchQueue.judge`. */
interface BufferingJob<W, R> extends JobBase<W> {
  /** @param wanted `undefined` if the reply was not requested */
  take(peer: ReplicaId, reply: R, wanted: W | undefined, bytes: number): void
}

/** A job that verifies requested replies, one step at a time. Reading from the peer waits for a foreground job. */
interface VerifyingJob<W, R> extends JobBase<W> {
  /** Whether the peer is not charged CPU time for a requested reply (rule P3). */
  readonly isFree?: boolean
  /** @returns `undefined` if the reply says nothing about the peer, for example because another peer was faster */
  verify(peer: ReplicaId, reply: R, wanted: W): Promise<Verdict | undefined>
}

export type Job<W, R> = BufferingJob<W, R> | VerifyingJob<W, R>
