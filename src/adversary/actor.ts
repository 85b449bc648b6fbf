import type { Random } from '../base/random.js'
import type { Frame } from '../protocol/codec/frame.js'
import type { CodecContext } from '../protocol/codec/transaction.js'
import type { Certificate, Message, ReplicaId, Signed, TimeMs, ViewId } from '../protocol/types/index.js'
import type { ViewSchedule } from '../replica/index.js'

/** The data available to a Byzantine replica. */
export interface Tools {
  readonly random: Random
  readonly self: ReplicaId
  /** Keys of all replicas. */
  readonly members: readonly ReplicaId[]
  /** Another replica, which it targets. */
  readonly victim: ReplicaId
  readonly codec: CodecContext
  /** Signs a message and encodes it as a frame. @param proofs certificates beside a STOPDATA */
  readonly sign: (message: Message, view: ViewId, proofs?: readonly Certificate[]) => Uint8Array
  readonly signWith: (statement: Uint8Array) => Uint8Array
  /** Sends a consensus frame of its own accord. */
  readonly send: (to: ReplicaId, frame: Uint8Array) => void
  readonly after: (delayMs: number, run: () => void) => void
  /** Returns the views that its replica knows, while it runs in the simulator. */
  readonly views: () => ViewSchedule | undefined
  /** Counts one action of the strategy. */
  readonly acted: () => void
  readonly count: (name: string) => void
}

/** A strategy. Absent methods mean that the replica behaves normally. */
export interface Actor {
  /** Returns the frames that a peer receives instead of a consensus message of the replica. */
  readonly own?: (signed: Signed, to: ReplicaId, bytes: Uint8Array, nowMs: TimeMs) => readonly Uint8Array[]
  /** The same for any other frame, or `undefined` if it is malformed. */
  readonly other?: (frame: Frame | undefined, to: ReplicaId, bytes: Uint8Array) => readonly Uint8Array[]
  /** Delay of a frame, ms. */
  readonly delayMs?: (frame: Frame | undefined, own: Signed | undefined) => number
  /** Handles a received frame. The returned frames are sent to all. */
  readonly heard?: (frame: Frame, bytes: Uint8Array) => readonly Uint8Array[]
}

export type MakeActor = (tools: Tools) => Actor
