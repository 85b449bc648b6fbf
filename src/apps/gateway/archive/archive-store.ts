import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { BareRecord, SignedRecord } from '../../../metrology/rules/pki/signed-record.ts'
import type { Digest, Height, TimeMs } from '../../../protocol/types/index.ts'
import type { Period } from '../../bills/index.ts'
import { isPlausible, statedTimeOf } from '../../bills/index.ts'
import { readCorrectedRecord } from '../../records/index.ts'

/** The storage interface of an archive. Every implementation must pass test/apps/gateway/slow/archive-store.test.ts. */

/** A record in an archive. */
export interface ArchivedRecord {
  readonly id: string
  readonly instrument: string
  readonly key: number
  readonly stream: string
  readonly counter: number | null
  /** The time that is hashed into the instrument's chain: the signed time, or 0 if there is none. */
  readonly timeMs: TimeMs
  readonly source: string
  readonly receivedMs: TimeMs
  readonly record: BareRecord
  /** The record's position in the pages of its batch. Absent if it was anchored in its own transaction. */
  readonly place?: readonly [page: number, index: number] | undefined
}

/** What remains of an erased record: its time and its leaf hash. That is enough to verify the instrument's chain. */
export interface Erased {
  readonly timeMs: TimeMs
  readonly leaf: Digest
}

/** Consecutive entries that one closing added to the chain of an instrument. */
export interface Run {
  readonly instrument: string
  /** Sequence number of the closing in this store, starting at 1. It is not reset when a new archive is opened. */
  readonly sequence: number
  /** Index among the runs of this instrument and closing, starting at 0. */
  readonly part: number
  readonly entries: readonly (ArchivedRecord | Erased)[]
}

/**
 * Identifies a run and the time span of its records. For a record without a plausible signed time, the span includes
 * both its date (see `dateOf`) and its arrival time.
 */
export interface RunSummary extends Pick<Run, 'sequence' | 'part'> {
  readonly firstMs: TimeMs
  readonly lastMs: TimeMs
}

/** A subtree of a closing's Merkle tree. It holds all chains whose key hashes start with the same prefix. */
export interface Bucket {
  /** For each chain, sorted by key hash: the 32-byte key hash, followed by the 32-byte last link. */
  readonly chains: Uint8Array
  /** The sibling hashes on the path from the root down to the bucket, 32 bytes each. */
  readonly branch: Uint8Array
}

/** The next closing. Its set of records is fixed, but it has not been built and committed yet. */
export interface PendingClosing {
  /** An upper bound on the number of its records. */
  readonly records: number
  /** Number of instruments in the store when the closing began. */
  readonly instruments: number
  /** Time of the newest block that anchors one of its records. If it has no records, the time at which it began. */
  readonly anchoredMs: TimeMs
}

export interface Closing extends Pick<PendingClosing, 'anchoredMs'> {
  readonly sequence: number
  readonly records: number
  /** The closing's number within its archive. */
  readonly closing: number
  readonly root: Digest
  /** Length of the key hash prefix that selects a bucket, in bits. */
  readonly bits: number
  readonly chains: number
  /** Absent until the closing is on the ledger. */
  readonly final?: {
    readonly organization: string
    readonly archive: number
    readonly digest: Digest
    readonly height: Height
    readonly timeMs: TimeMs
  }
}

/** The progress of an archive. Closings are identified by their sequence number in the store. */
export interface ArchiveState {
  /** Id of the archive on the ledger. `null` until one is chosen. */
  readonly id: Digest | null
  /** The number of the ledger's archive that this store may replace with its own, or 0 if it may not replace any. */
  readonly replaces: number
  /** Sequence number of the last closing that belongs to an earlier archive, or 0 if there is none. */
  readonly before: number
  /** Sequence number of the newest committed closing. */
  readonly closed: number
  /**
   * The last closing that `--keep` has fully processed. Up to this closing, records remain only in the runs that a hold
   * needs.
   */
  readonly expired: number
  /** The newest closing whose records `--keep` has begun to delete. Unlike `expired`, it never decreases. */
  readonly trimmed?: number
  /** The last closing that has been dropped (see `drop`). The trees of all closings before it have been deleted. */
  readonly dropped: number
  /**
   * The network time at which the last closing began. If there has been no closing yet, this is the time at which the
   * gateway started waiting for the first one to become due.
   */
  readonly sinceMs: TimeMs | null
}

/** An instrument and a time period, which together select records. */
export interface Selection extends Period {
  readonly instrument: string
}

/** The result of an erasure. If it was interrupted, the counts cover only the last attempt. */
export interface Erasure {
  readonly records: number
  /**
   * How many of the erased records were submitted in their own transaction. If that transaction was executed, their
   * full content remains on the ledger.
   */
  readonly onLedger: number
  /** Number of set-aside entries that were erased. */
  readonly aside: number
  /**
   * Number of records that were kept although their counters lie between those of erased records. They have no
   * plausible signed time, and neither their date (see `dateOf`) nor their arrival time is in the period.
   */
  readonly outside: number
}

/**
 * Stores an archive. Every write is durable once it resolves, and can safely be repeated after a crash. Only one caller
 * may write at a time, while any number may read and new records keep arriving. A method that would return an altered
 * record throws `gateway/damaged` instead.
 */
export interface ArchiveStore {
  state(): Promise<ArchiveState>
  saveState(changed: Partial<Omit<ArchiveState, 'closed'>>): Promise<void>
  closing(sequence: number): Promise<Closing | undefined>
  /** Overwrites a committed closing. */
  saveClosing(closing: Closing): Promise<void>

  /** Returns the closing that has begun but is not committed yet, if any. */
  pendingClosing(): Promise<PendingClosing | undefined>
  /** Begins the next closing by fixing its set of records. No other closing may be pending. */
  beginClosing(nowMs: TimeMs): Promise<PendingClosing>
  /**
   * Yields the records of the pending closing, grouped by key hash prefix in ascending order. Each group is split into
   * lists of bounded size. The same closing always yields the same lists.
   */
  pendingRecords(prefixBits: number): AsyncIterable<Iterable<readonly ArchivedRecord[]>>
  saveRuns(runs: readonly Run[]): Promise<void>
  saveBuckets(sequence: number, part: keyof Bucket, first: number, rows: readonly Uint8Array[]): Promise<void>
  /** Commits the pending closing, which makes it the newest closing. */
  commit(closing: Closing): Promise<void>

  /** Lists an instrument's runs in chain order. The list may include runs of an uncommitted closing. */
  summaries(instrument: string): Promise<readonly RunSummary[]>
  run(instrument: string, summary: RunSummary): Promise<Run | undefined>
  /** Yields all of an instrument's records that are not in a run yet. It may also yield some that are. */
  unclosed(instrument: string): AsyncIterable<ArchivedRecord>
  bucket(sequence: number, prefix: number): Promise<Bucket | undefined>

  /**
   * Removes the content of the selected records from all files, and rejects them if they arrive again. No closing may
   * be pending.
   */
  erase(selection: Selection): Promise<Erasure>
  /** Lists the erased periods of up to `instruments` instruments, starting after `afterInstrument`. */
  erasures(afterInstrument: string, instruments: number): Promise<readonly Selection[]>
  /** Completes any updates that a crash interrupted. */
  finishInterrupted(): Promise<void>
  /**
   * Completes the index for runs written by earlier releases, which makes `summaries` fast. It may run concurrently
   * with the writer.
   */
  reindex(signal: AbortSignal): Promise<void>
  /**
   * Removes erased data that is still in the files, either after an interrupted erasure or because an erased record was
   * delivered again. Purges are rate-limited, so a call soon after the previous purge may do nothing.
   */
  purge(): Promise<void>

  holds(): Promise<readonly Selection[]>
  saveHolds(holds: readonly Selection[]): Promise<void>
  /** Returns the time up to which `--keep` has deleted records, if it has deleted any. */
  trimmedUntil(): Promise<TimeMs | undefined>
  /**
   * Deletes the runs of a closing.
   * @param held instruments whose runs are kept in full
   * @param chained instruments for which only the times and hashes of the records are kept
   * @returns the number of deleted records
   */
  expire(sequence: number, held: ReadonlySet<string>, chained?: ReadonlySet<string>): Promise<number>
  /** Deletes the batches and receipts of this closing's records, and the tree of the previous closing. */
  drop(sequence: number): Promise<void>
}

/** Returns whether `--keep` may have deleted records of a closing. */
export const isTrimmed = ({ expired, trimmed = 0 }: ArchiveState, sequence: number): boolean =>
  sequence <= Math.max(expired, trimmed)

export const hasContent = (entry: ArchivedRecord | Erased): entry is ArchivedRecord => 'record' in entry

type Timed = Pick<ArchivedRecord, 'timeMs' | 'receivedMs' | 'record' | 'instrument'>

/** Returns the time under which a record is listed: its signed time, or its arrival time if it has none. */
export const timeOf = ({ timeMs, receivedMs }: Pick<ArchivedRecord, 'timeMs' | 'receivedMs'>): TimeMs =>
  timeMs || receivedMs

/**
 * Parses a stored record without checking its signature, or returns `undefined` if it cannot be parsed. Like `unpack`,
 * it assumes a P-256 key.
 */
export function signedOf({
  record,
  instrument,
}: Pick<ArchivedRecord, 'record' | 'instrument'>): SignedRecord | undefined {
  const signed = readCorrectedRecord('p256', { ...record, instrument })
  return isProblem(signed) ? undefined : signed
}

/**
 * Returns the time that determines which series a record belongs to. This is normally its signed time. If `timeMs` is
 * 0, for example because the meter's clock was not set, it is the time that the record states, or 0 if that is missing
 * or implausible.
 */
export function dateOf(timed: Timed): TimeMs {
  if (timed.timeMs > 0) return timed.timeMs
  const signed = signedOf(timed)
  return signed === undefined ? 0 : (statedTimeOf(timed.record, signed, timed.receivedMs) ?? 0)
}

export const isWithin = ({ fromMs, toMs }: Period, timeMs: TimeMs): boolean => timeMs >= fromMs && timeMs < toMs

/** Returns whether the record has a signed time that is plausible, given when it arrived. */
export const hasPlausibleTime = ({ timeMs, receivedMs }: Pick<ArchivedRecord, 'timeMs' | 'receivedMs'>): boolean =>
  isPlausible(timeMs, receivedMs)

/** Returns a record's signed time if it is plausible, and otherwise its arrival time. */
export const plausibleTimeOf = (it: Pick<ArchivedRecord, 'timeMs' | 'receivedMs'>): TimeMs =>
  hasPlausibleTime(it) ? it.timeMs : it.receivedMs

/**
 * Returns whether the period of a hold or an erasure covers a record. A record without a plausible signed time is also
 * covered if it arrived in the period.
 */
export const covers = (period: Period, it: Timed): boolean =>
  isWithin(period, dateOf(it) || it.receivedMs) || (!hasPlausibleTime(it) && isWithin(period, it.receivedMs))

export const overlaps = ({ fromMs, toMs }: Period, { firstMs, lastMs }: RunSummary): boolean =>
  lastMs >= fromMs && firstMs < toMs
