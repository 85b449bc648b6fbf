import type { EtalonError } from '../../base/errors.ts'
import type { CallerOptions, WaitOptions } from '../../client/calls/call-options.ts'
import type { Digest, Height, TimeMs } from '../../protocol/types/index.ts'

/** The last block that a service has applied. Store it in the same database transaction as the block's effects. */
export interface LogPosition {
  readonly height: Height
  readonly hash: Digest
}

/** A block, with the version of the log that is in force at it. */
export interface VersionedPosition extends LogPosition {
  /** The behaviour of `apply` and the format of `save` must depend on this, and not on the program's release. */
  readonly version: string
}

/** A command in a final block. */
export interface LogCommand {
  /** The submitted bytes. The service may keep or change them. */
  readonly bytes: Uint8Array
  /** The organization that submitted the command. */
  readonly organization: string
  /**
   * The sender's name within its organization: the member whose key signed, or the client that the organization's
   * replica vouches for. That replica can claim any name, even a member's, so check `mode` too.
   */
  readonly member: string
  readonly mode: 'signed' | 'vouched'
  /** The id of the command's transaction. Several commands can share one. */
  readonly transaction: Digest
}

/** A final block with its commands to one log, of which it has at least one. */
export interface LogBlock extends VersionedPosition {
  /** The block time, in Unix milliseconds. It is the only clock on which all services agree. */
  readonly timeMs: TimeMs
  readonly commands: readonly LogCommand[]
}

/** One reply per command. A promise is never a reply, because the next block would start before it has settled. */
export type Replies<Reply> = readonly (Reply extends PromiseLike<unknown> ? never : Reply)[]

/** A service's state as bytes. How an iterable splits them does not matter. */
export type SavedState = Uint8Array | AsyncIterable<Uint8Array> | Iterable<Uint8Array>

/** Who sent a query, and the circumstances in which it runs. */
export interface QueryCaller {
  readonly organization: string
  /** The member whose key signed the query. */
  readonly member: string
  /** The version of the log that is in force at the service's last block. */
  readonly version: string
  /** Aborts if the query has taken too long. It must then stop using the state, because `apply` continues. */
  readonly signal: AbortSignal
}

/**
 * Options for `Node.replicate`, which may also be an instance of your own class. `client` and `key` select the caller,
 * unless `submit` names another.
 */
export interface ReplicateOptions<Reply> extends CallerOptions {
  /**
   * The last block that the service has applied. Without it, the service loads a stable checkpoint if the network
   * has one, and otherwise starts at the beginning of the log.
   */
  readonly after?: LogPosition | null | undefined
  /**
   * Applies a block's commands in order, and returns one reply for each. It is never called concurrently. Its effects
   * must depend only on the commands and the service's state. Only checkpoints check that. If it throws, the service halts.
   */
  readonly apply: (block: LogBlock) => Replies<Reply> | PromiseLike<Replies<Reply>>
  /**
   * Returns the state after a block. Equal states must give equal bytes. Required if the log has `checkpointEvery`.
   *
   * `apply` waits until the bytes are stored. The exception is an asynchronous iterable, which must read a snapshot:
   * `apply` waits only for its first part. If `save` throws, the service misses that checkpoint and keeps running.
   */
  readonly save?: ((position: VersionedPosition) => SavedState | PromiseLike<SavedState>) | undefined
  /**
   * Replaces the whole state with the verified bytes of a stable checkpoint, and stores `position` with it, atomically.
   * Required if the log has `checkpointEvery`. If it throws, the service halts.
   */
  readonly load?: ((bytes: AsyncIterable<Uint8Array>, position: VersionedPosition) => unknown) | undefined
  /**
   * Answers a member's `client.log(…).query` with up to 1 MiB. It must not change the state, and equal states must give
   * equal bytes. It may run several times for one read, but never beside `apply`, `save`, `load` or another query. If
   * it throws, only that read fails.
   */
  readonly query?: ((request: Uint8Array, caller: QueryCaller) => Uint8Array | PromiseLike<Uint8Array>) | undefined
  /** Called once if the service halts. If `apply` threw, the error's `cause` is what it threw. */
  readonly onHalt?: ((error: EtalonError) => void) | undefined
}

/** Options for `ReplicatedService.submit`. */
export interface CommandOptions extends CallerOptions, WaitOptions {}

/** A program's own service, which applies the commands of a log. */
export interface ReplicatedService<Reply> {
  /**
   * Orders a command of up to 32 KiB, and resolves to this service's reply once it has applied the command. The bytes
   * are copied at once. On a voter, a service's commands are applied in the order in which they were submitted.
   * @throws OutcomeUnknownError if the command may have been ordered, or still may. After any other error, no service
   * will ever apply it.
   */
  submit(command: Uint8Array, options?: CommandOptions): Promise<Reply>
  /**
   * Resolves once the service has applied every command that was acknowledged anywhere before this call.
   * @throws EtalonError `client/no-quorum` or `read/behind` after `timeoutMs`, which defaults to 10 s, or the error
   * with which the service halted
   */
  sync(options?: WaitOptions): Promise<void>
  /** Ends the service, and waits for a running `apply`. Commands that still lack their reply then throw. */
  stop(): Promise<void>
}

/** The checkpoints of one service. */
export interface CheckpointStatus {
  /** Height of the newest checkpoint that the service has saved or loaded since it started, or 0. */
  readonly saved: Height
  /** How long `apply` waited for the last `save`, or has waited for the running one, in ms. */
  readonly pauseMs: number
  /** Why the newest checkpoint was missed. */
  readonly problem?: string
}
