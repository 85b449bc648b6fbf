/**
 * The interfaces ("ports") through which a replica reaches the outside world. The core and the contracts are pure: they
 * do no I/O, except that contracts read state through a `StateReader`. ledger/, p2p/ and node/ contain the real
 * adapters, and sim/ has simulated ones.
 */
import type { Parts } from '../base/parts.ts'
import type { ChunkRoot, SnapshotManifest, StateChunk, WholeBlock } from './codec/snapshot.ts'
import type {
  BlockRecord,
  Digest,
  Finality,
  FinalityCertificate,
  Height,
  HeightRange,
  HeightRanges,
  ReplicaId,
  ReplicaInfo,
  SealedHeader,
  TimeMs,
  ViewLink,
} from './types/index.ts'

/**
 * Time and timers. `nowMs` is the wall clock, for timestamps and for ages that must survive a restart. It may jump, and
 * peers accept a proposed timestamp only within the drift bound. `monotonicMs` never goes back and measures durations.
 */
export interface Clock {
  nowMs(): TimeMs
  monotonicMs(): number
  /**
   * A counter that grows by the time for which the machine sleeps while `monotonicMs` stands still. If absent, such
   * sleep looks like a jump of the wall clock.
   */
  sleptMs?(): number
  /**
   * A clock for timing synchronous work, by subtracting two readings. If absent, such work is counted as taking no
   * time.
   */
  busyMs?(): number
  /**
   * The total time for which the event loop has had nothing to do, less the time that it has waited for a core. If
   * absent, it never counts as saturated.
   */
  idleMs?(): number
  /** Calls back once after `afterMs`. The returned function cancels the timer. */
  after(afterMs: number, callback: () => void): () => void
  /** Calls back once, after all pending events. Used to batch the output of one event-loop turn. */
  soon(callback: () => void): void
}

/** One consensus key. */
export interface Signer {
  /** Returns the 64-byte Ed25519 signature over a statement, such as those in codec/statements.ts. */
  sign(statement: Uint8Array): Uint8Array
}

/**
 * This replica's consensus keys. A key is erased once the views that use it have ended, so that a former majority
 * cannot sign an alternative history later (SmartChain, section V-C). Public keys are 64 hexadecimal characters.
 */
export interface KeyRing {
  /** Returns `undefined` when the key was never held or has been erased. */
  signer(publicKey: string): Signer | undefined
  /**
   * Returns the public key to vote with in the next view, after storing it durably. Returns `undefined` if keys are not
   * rotated.
   * @param isSpent whether a key can no longer be used, because it was announced for a view that started without it
   */
  next(isSpent?: (publicKey: string) => boolean): string | undefined
  /** Permanently erases the keys that `retainedKeys` leaves out. */
  retain(inViews: readonly string[], proposed?: readonly string[]): void
  /**
   * Returns whether a key was created for a recovery or an urgent rotation, and this replica has never entered a view
   * that uses it. Such a key cannot have signed any votes (rule T3).
   */
  isUnused(publicKey: string): boolean
  /** Marks a key as used, when its view starts. The change is durable once this returns. */
  use(publicKey: string): void
}

/** One signature to verify. */
export interface SignatureJob {
  readonly keyType: 'ed25519' | 'p256'
  readonly publicKey: Uint8Array
  readonly message: Uint8Array
  readonly signature: Uint8Array
}

/** Verifies many client signatures without blocking the event loop. */
export interface SignatureVerifier {
  /** Returns the verdicts in the order of the jobs. */
  verify(jobs: readonly SignatureJob[]): Promise<readonly boolean[]>
  close(): Promise<void>
}

/** A transaction's task, with its arguments and input as JSON. */
export interface TaskJob {
  /** A contract's `Task`. */
  readonly task: (args: never, input: never, crypto: never) => unknown
  readonly args: string
  readonly input: string
}

/** Threads that run the tasks of contracts ahead of execution. */
export interface TaskWorkers {
  readonly count: number
  /**
   * Returns the outputs as JSON, in the order of the jobs. An output is `undefined` if the workers do not have that
   * job's task, or if the task threw. The list is empty if the worker died, or none is left.
   */
  run(jobs: readonly TaskJob[]): Promise<readonly (string | undefined)[]>
}

/**
 * Traffic classes, one stream each, so that none blocks another: `consensus` (votes and proposals, small), `batch`
 * (transactions, large) and `transfer` (fetches, blocks and status).
 */
export type TrafficClass = 'consensus' | 'batch' | 'transfer'

/**
 * Handles a frame from an admitted peer. While a returned promise is pending, nothing more is read from this stream.
 */
export type FrameHandler = (from: ReplicaId, traffic: TrafficClass, frame: Uint8Array) => void | Promise<void>

/**
 * Sends frames between replicas. Delivery is authenticated and ordered, but frames can be lost on reconnect, so the
 * protocol resends what a peer missed.
 *
 * A transport can be started only once. A frame must not be modified after it is sent. A received frame may be a view
 * into a larger buffer, so copy any data that is kept for long.
 */
export interface Transport {
  /** Accepts frames from peers and keeps connecting to them, with back-off, until `stop`. */
  start(handler: FrameHandler): Promise<void>
  /** Replaces the set of admitted peers, and closes the connections to any peer that is no longer in it. */
  setPeers(peers: readonly ReplicaInfo[]): void
  /**
   * Queues a frame. Returns `false` when the outbox of this peer and class is full, the peer is not connected, or the
   * frame is too long.
   */
  send(to: ReplicaId, traffic: TrafficClass, frame: Uint8Array): boolean
  /**
   * Closes a peer's connections, and refuses incoming ones from it for `forMs`. During that time, the handler receives
   * nothing from the peer, but frames sent to the peer may still reach it.
   */
  ban(peer: ReplicaId, forMs: number): void
  /** Returns how many bytes of a peer's next `transfer` frame have arrived, to tell a slow reply from no reply. */
  arrivingBytes?(peer: ReplicaId): number
  /** Peers with an open connection. */
  connected(): readonly ReplicaId[]
  /** Peers that answer, but run another network or protocol version. */
  strangers(): readonly ReplicaId[]
  /** Addresses that peers can dial, available after `start`. */
  addresses(): readonly string[]
  /** Counters by stable name, for metrics: frames and bytes in each direction, refusals by reason. */
  counters(): Readonly<Record<string, number>>
  stop(): Promise<void>
}

/**
 * An append-only log with checksummed records. The records are opaque bytes here, and codec/wal.ts defines their
 * content.
 */
export interface WriteAheadLog {
  /** The surviving records, oldest first. A torn tail is truncated at opening. Earlier damage makes opening fail. */
  records(): Iterable<Uint8Array>
  /** Buffers a record. It is durable once a later `sync` has resolved. */
  append(record: Parts): void
  /**
   * Writes and syncs everything appended before the call. Rejects when the disk fails, and keeps rejecting afterwards.
   */
  sync(): Promise<void>
  /** Bytes on disk. */
  size(): number
  /** Replaces the whole log with these records, atomically and synced. */
  rewrite(records: readonly Uint8Array[]): Promise<void>
  close(): Promise<void>
}

/** The disk that holds the write-ahead log and the ledger. */
export interface Disk {
  /** Bytes that this process can still write. */
  freeBytes(): Promise<number>
}

/** A change to one key of the contract state. A value of `undefined` deletes the key. */
export interface StateChange {
  /** `<contract>/<key>`, 1 to 512 bytes of UTF-8. */
  readonly key: string
  readonly value: Uint8Array | undefined
}

/** The contract state as of one block. */
export interface StateReader {
  /** Returns the value of a key, or `undefined` if there is none. */
  get(key: string): Uint8Array | undefined
  /** Like `get`, but returns a value as text if it is at hand in that form, which saves decoding its UTF-8. */
  getTextOrBytes?(key: string): string | Uint8Array | undefined
}

/** A key of the state with its value. */
export interface StateEntry {
  readonly key: string
  readonly value: Uint8Array
}

/**
 * A consistent view of the state at one height. Reads throw `read/overtaken` once the ledger has had to discard that
 * state.
 */
export interface PinnedState extends StateReader {
  list(prefix: string, limit: number, after?: string): Promise<readonly StateEntry[]>
  /** Releases the state. Always call this, because until then the ledger keeps overwritten values in memory. */
  release(): void
}

/** Proof that a key has a given value, or none, under a state root. crypto/sparse-merkle.ts verifies it. */
export interface StateProof {
  readonly siblings: readonly (Uint8Array | undefined)[]
  /** The leaf at the end of the path if it belongs to another key; absent if the subtree is empty. */
  readonly other?: { readonly keyHash: Uint8Array; readonly valueHash: Uint8Array }
}

/** State changes applied to the tree in memory, on top of the written state or of another staged one. */
export interface StagedState {
  readonly root: Digest
  /** Returns the keys that these changes created. @internal */
  addedKeys?(): ReadonlySet<string>
}

export interface TransactionLocation {
  readonly height: Height
  /** Position among the executed transactions of its block. */
  readonly index: number
}

/** A final block to be written. */
export interface NewBlock extends Omit<BlockRecord, 'body'> {
  readonly body: Parts
  /** Ids of the executed transactions, in order. */
  readonly transactions: readonly Digest[]
  /** Encoded receipts, in the same order. */
  readonly receipts: readonly Uint8Array[]
  readonly staged: StagedState
}

/** The state as of one block, readable while later blocks are written. */
export interface LedgerSnapshot {
  /** Header of that block. */
  readonly sealed: SealedHeader
  /** Subtrees of bounded size that make up the state, ascending by path; `undefined` if there would be too many. */
  chunks(): Promise<readonly ChunkRoot[] | undefined>
  /** All rows of a subtree; `undefined` if it is empty or exceeds the size of a chunk. */
  chunk(path: string): Promise<StateChunk | undefined>
  /** Size of all state rows, in bytes. The first call of this function or of `chunks` reads the whole state. */
  bytes(): Promise<number>
  close(): Promise<void>
}

/** The part of a peer's snapshot that was fetched so far. It survives restarts and does not affect the ledger. */
export interface SnapshotStaging {
  /** Root of the state that the chunks form, or `undefined` if they do not form one. */
  rootOf(chunks: readonly ChunkRoot[]): Digest | undefined
  /** Returns which of these chunks have not been staged yet. Deletes any staged chunks that are not listed. */
  missing(chunks: readonly ChunkRoot[]): Promise<readonly ChunkRoot[]>
  /** Stores a chunk. Returns `false`, and stores nothing, if it does not match `root`. */
  putChunk(root: ChunkRoot, chunk: StateChunk): Promise<boolean>
  /** Stores an encoded block that the caller has verified. */
  putBlock(height: Height, bytes: Uint8Array): Promise<void>
  block(height: Height): Uint8Array | undefined
  clear(): Promise<void>
}

export interface ScrubOptions {
  readonly nowMs?: TimeMs
  /** If set, only the checksums and hash links of blocks are verified, and not each receipt and its index entry. */
  readonly isQuick?: boolean
}

export interface ScrubTimes {
  /** When the current pass began. */
  readonly startedMs?: TimeMs
  /** When the last complete pass ended. */
  readonly completedMs?: TimeMs
}

/** Result of one step of the scrub. */
export interface ScrubStep {
  readonly rows: number
  /** True if the step reached the last row; the next step starts from the beginning. */
  readonly wrapped: boolean
  readonly damage: readonly Damage[]
  /** Number of damaged pages of the transaction index that this step restored from the blocks. */
  readonly repaired: number
  /**
   * Number of failed attempts, since the previous step, to save the scrub's position or the list of damaged blocks.
   * Default: 0.
   */
  readonly failedSaves?: number
}

/**
 * Describes damage found in the ledger. If none of `height`, `isIndex` and `table` is set, the damage is in the
 * contract state.
 */
export interface Damage {
  readonly detail: string
  /** Height of a damaged block, which peers can replace; absent for any other damage. */
  readonly height?: Height
  /** True if the transaction index is damaged. The ledger repairs it from its blocks. */
  readonly isIndex?: boolean
  /** A damaged LevelDB table. The ledger replaces it the next time it opens. */
  readonly table?: string
}

/**
 * The hash-linked chain of final blocks, the state with its tree, and the indexes. A pruned block is treated like an
 * unknown one, except that its header and certificate remain. At any moment the disk holds every block from `oldest` to
 * the tip, and the tip has its own certificate unless it is the genesis (rules N7 and D1).
 */
export interface Ledger extends StateReader {
  /** The newest written block; initially the genesis. */
  tip(): SealedHeader
  /**
   * First height from which every block up to the tip is held: 1 unless older blocks were pruned or never received. The
   * genesis has no block.
   */
  oldest(): Height
  /** Heights whose whole block is held. The last range begins at `oldest` and is open-ended. */
  held(): HeightRanges
  /**
   * Returns the height below which the operator has pruned blocks manually, so that they are not backfilled. Defaults
   * to 1.
   */
  floor(): Height
  setFloor(floor: Height): Promise<void>
  /**
   * Returns the height from which this replica has executed every block itself. It is unknown if an older release
   * installed a snapshot.
   */
  executedFrom(): Height | undefined
  /** Reads keys of the state together and off the main thread, so that `get` finds them in memory. Never rejects. */
  prefetch(keys: readonly string[]): Promise<void>
  /**
   * Computes the state root after the changes, without writing.
   * @param on the staged state to apply the changes to. Defaults to the written state
   */
  stage(changes: readonly StateChange[], on?: StagedState): StagedState
  /**
   * Appends a run of final blocks above the tip in one atomic, synced write. The last block must have its own
   * certificate. Rejects a gap, a wrong `previous`, a root that differs from the staged one, and a run without a
   * certificate at its end.
   */
  append(run: readonly NewBlock[]): Promise<void>
  header(height: Height): SealedHeader | undefined
  receipts(height: Height): readonly Uint8Array[] | undefined
  /** Returns the proof that a height is final; `undefined` for the genesis and for unknown heights. */
  finality(height: Height): Finality | undefined
  /** Returns the height's own certificate, if it has one. The tip always has one, unless it is the genesis. */
  certificate(height: Height): FinalityCertificate | undefined
  /** Returns the encoded view links that came with a snapshot, for views whose headers the ledger does not have. */
  viewLinks(): Uint8Array
  /** Returns the known links to views started by a recovery (rule T3), in ascending view order. */
  recoveries(): readonly ViewLink[]
  /** Durably stores a recovery link that the caller has verified. Does nothing if that view already has one. */
  recover(link: ViewLink): Promise<void>
  /** Returns the block with its body, for a replica that catches up. */
  record(height: Height): BlockRecord | undefined
  /**
   * Returns the block and position of an executed transaction.
   * @param from damage in blocks below this height is ignored
   * @throws EtalonError `ledger/corrupt` if damage may hide the transaction
   */
  locate(transaction: Digest, from?: Height): TransactionLocation | undefined
  /**
   * Returns at most `limit` keys with a prefix, after `after`, in ascending order of their UTF-8 bytes. Reads the
   * newest written block.
   */
  list(
    prefix: string,
    limit: number,
    after?: string,
  ): Promise<readonly { readonly key: string; readonly value: Uint8Array }[]>
  /**
   * Returns a view of the current state that later blocks do not change. It uses no LevelDB snapshot, and never blocks
   * writes.
   */
  pin(): PinnedState
  /** Returns the value of a key at the tip, if any, with its proof under the tip's state root. */
  prove(key: string): { readonly value: Uint8Array | undefined; readonly proof: StateProof }
  /**
   * Returns the sibling hashes on the path to a key hash in the tip's state tree, and the leaf at the end of that path.
   * A leaf is a key hash followed by a value hash.
   */
  path(keyHash: Uint8Array): Pick<StateProof, 'siblings'> & { readonly leaf?: Uint8Array | undefined }
  /** A block with its receipts. */
  whole(height: Height): WholeBlock | undefined
  /** Captures the state as of the tip. Not allowed while blocks are being written. @throws Error if the disk fails */
  snapshot(): LedgerSnapshot
  readonly staging: SnapshotStaging
  /**
   * Replaces the state with the complete staged snapshot, and adds its blocks. Older blocks stay. A crash never leaves
   * it partly installed. Readers see the old ledger until it is done. No block may be appended in the meantime.
   * @param first first height of the blocks in the snapshot
   */
  adopt(manifest: SnapshotManifest, first: Height): Promise<void>
  /** Removes bodies, receipts and index pages below a height. Headers and certificates remain. */
  prune(below: Height): Promise<void>
  /**
   * Adds blocks below the tip in one atomic, synced write. The caller has verified them.
   * @param descending consecutive blocks, highest first. The highest needs its own certificate, unless a stored header
   * links to it
   */
  fill(descending: readonly WholeBlock[]): Promise<void>
  /** Returns the opaque notes about its peers that the replica last stored with `savePeerNotes`. */
  peerNotes(): Uint8Array | undefined
  savePeerNotes(notes: Uint8Array): Promise<void>
  /** Returns the opaque notes about logs and their services that were last stored with `saveLogNotes`. */
  logNotes(): Uint8Array | undefined
  saveLogNotes(notes: Uint8Array): Promise<void>
  /**
   * Runs one step of the background integrity check, which verifies about `rows` further rows. After the last row, the
   * check starts over. Its position survives restarts.
   */
  scrub(rows: number, options?: ScrubOptions): Promise<ScrubStep>
  scrubTimes(): ScrubTimes
  /** Blocks that are marked as damaged (rule H5). They still count as held, and a read of one may succeed. */
  damaged(): HeightRanges
  /** Returns the damage to blocks, tables and state that any reader has found since the last call. */
  takeDamage(): Promise<readonly Damage[]>
  /**
   * Verifies a limited number of the blocks in a range that are marked as damaged, lowest first, and unmarks the intact
   * ones. Returns the next marked height to check, or `Infinity` if there is none.
   */
  recheck(range: HeightRange): Promise<Height>
  /** Replaces a damaged block. The caller has verified it; it must have this height. */
  repair(height: Height, block: WholeBlock): Promise<void>
  /** Returns the hash that the header at a height must have, derived from intact neighbouring rows of the ledger. */
  expectedHash(height: Height): Digest | undefined
  close(): Promise<void>
}

/** A log line's fields, keyed by name. */
export type LogFields = Readonly<Record<string, string | number | boolean | undefined>>

/** A structured logger. pino loggers satisfy this interface. */
export interface Logger {
  /** Logs details for developers. */
  debug(fields: LogFields, message: string): void
  /** Logs events of normal operation. */
  info(fields: LogFields, message: string): void
  /** Logs problems that the replica handles itself. */
  warn(fields: LogFields, message: string): void
  /** Logs problems that need an operator. */
  error(fields: LogFields, message: string): void
}

/** Counters by stable name, exported as metrics. */
export interface Counters {
  add(name: string, amount?: number): void
}
