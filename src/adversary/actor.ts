import type { Random } from '../base/random.ts'
import type { Frame } from '../protocol/codec/frame.ts'
import type { CodecContext } from '../protocol/codec/transaction.ts'
import type { TrafficClass } from '../protocol/ports.ts'
import type { Certificate, Message, ReplicaId, Signed, TimeMs, ViewId } from '../protocol/types/index.ts'
import type { ViewSchedule } from '../replica/index.ts'

/** The data and operations available to a Byzantine strategy. */
export interface Tools {
  readonly random: Random
  readonly self: ReplicaId
  /** The ids of all replicas. */
  readonly members: readonly ReplicaId[]
  /** The replica that the strategy targets. */
  readonly victim: ReplicaId
  readonly codec: CodecContext
  /** Signs a message and encodes it as a frame. @param proofs the certificates that accompany a STOPDATA */
  readonly sign: (message: Message, view: ViewId, proofs?: readonly Certificate[]) => Uint8Array
  readonly signWith: (statement: Uint8Array) => Uint8Array
  /** Sends an additional frame, which the replica itself did not produce. The default stream is `consensus`. */
  readonly send: (to: ReplicaId, frame: Uint8Array, traffic?: TrafficClass) => void
  readonly after: (delayMs: number, run: () => void) => void
  /** Returns the replica's views. They are available only while it runs in the simulator. */
  readonly views: () => ViewSchedule | undefined
  /** Increments the counter of actions that the strategy has taken. */
  readonly acted: () => void
  readonly count: (name: string) => void
}

/** A Byzantine strategy. Where a method is absent, the replica behaves normally. */
export interface Actor {
  /** Returns the frames to send to a peer in place of one of the replica's own consensus messages. */
  readonly own?: (signed: Signed, to: ReplicaId, bytes: Uint8Array, nowMs: TimeMs) => readonly Uint8Array[]
  /** Like `own`, for any other outgoing frame. `frame` is `undefined` if the bytes cannot be decoded. */
  readonly other?: (frame: Frame | undefined, to: ReplicaId, bytes: Uint8Array) => readonly Uint8Array[]
  /** Returns how long to delay an outgoing frame, in ms. */
  readonly delayMs?: (frame: Frame | undefined, own: Signed | undefined) => number
  /** Handles a received frame. The returned frames are sent to all other members. */
  readonly heard?: (frame: Frame, bytes: Uint8Array, from: ReplicaId) => readonly Uint8Array[]
}

export type MakeActor = (tools: Tools) => Actor
