import { readCorrectedRecord } from '../../../client/records/corrected-record.js'
import type { Period } from '../../../client/series/findings.js'
import { isPlausible, statedTimeOf } from '../../../client/series/uncertain-time.js'
import { isProblem } from '../../../metrology/formats/frozen/problem.js'
import type { BareRecord, SignedRecord } from '../../../metrology/rules/pki/signed-record.js'
import type { Digest, Height, TimeMs } from '../../../protocol/types/index.js'

/** What an archive needs from its storage. test/apps/gateway/slow/archive-store.test.ts is the suite for all stores. */

/** A record in an archive. */
export interface ArchivedRecord {
  readonly id: string
  readonly instrument: string
  readonly key: number
  readonly stream: string
  readonly counter: number | null
  /** Its time in the chain: the signed one, or 0. */
  readonly timeMs: TimeMs
  readonly source: string
  readonly receivedMs: TimeMs
  readonly record: BareRecord
  /** Where its batch has it. Absent for a record with a transaction of its own. */
  readonly place?: readonly [page: number, index: number] | undefined
}

/** What remains of an erased record, so that its chain still verifies. */
export interface Erased {
  readonly timeMs: TimeMs
  readonly leaf: Digest
}

/** Consecutive entries that one closing added to the chain of an instrument. */
export interface Run {
  readonly instrument: string
  /** Position of the closing in this store, from 1. It counts on when a new archive is opened. */
  readonly sequence: number
  /** Position among the runs of this instrument and closing, from 0. */
  readonly part: number
  readonly entries: readonly (ArchivedRecord | Erased)[]
}

/** Describes a run. A record without a plausible signed time counts both at its date and at its arrival. */
export interface RunSummary extends Pick<Run, 'sequence' | 'part'> {
  readonly firstMs: TimeMs
  readonly lastMs: TimeMs
}

/** The part of a closing's tree with one prefix of the key hashes. */
export interface Bucket {
  /** For each chain, in ascending order: 32 bytes of key hash, and 32 of its last link. */
  readonly chains: Uint8Array
  /** The siblings from the root down to the bucket, 32 bytes each. */
  readonly branch: Uint8Array
}

/** The next closing, whose records are fixed, but which is not built and committed yet. */
export interface PendingClosing {
  /** An upper bound on the number of its records. */
  readonly records: number
  /** Instruments that the store knew when the closing was begun. */
  readonly instruments: number
  /** Time of the newest block with one of its records. Without records, the time at which it was begun. */
  readonly anchoredMs: TimeMs
}

export interface Closing extends Pick<PendingClosing, 'anchoredMs'> {
  readonly sequence: number
  readonly records: number
  /** Its number in its archive. */
  readonly closing: number
  readonly root: Digest
  /** Length of the prefixes of its buckets. */
  readonly bits: number
  readonly chains: number
  /** Absent until the ledger has it. */
  readonly final?: {
    readonly organization: string
    readonly archive: number
    readonly digest: Digest
    readonly height: Height
    readonly timeMs: TimeMs
  }
}

/** Where an archive stands. All positions are sequences of closings. */
export interface ArchiveState {
  /** Id of the archive on the ledger. `null` until one is chosen. */
  readonly id: Digest | null
  /** Number of the archive on the ledger that this one may end; 0 for none. */
  readonly replaces: number
  /** The closings up to this one belong to earlier archives. */
  readonly before: number
  /** The newest closing. */
  readonly closed: number
  /** Up to this closing, only held records remain. */
  readonly expired: number
  /** The newest closing of which `--keep` has begun to delete records. Unlike `expired`, it never falls. */
  readonly trimmed?: number
  /** The trees before this closing are deleted. */
  readonly dropped: number
  /** Time of the network at which the last closing was begun, or at which the store began to wait for the first one. */
  readonly sinceMs: TimeMs | null
}

/** A period of one instrument. */
export interface Selection extends Period {
  readonly instrument: string
}

/** What an erasure found. If it was interrupted, only the last attempt counts. */
export interface Erasure {
  readonly records: number
  /** Those of the records that were sent to the ledger whole, where they stay. */
  readonly onLedger: number
  /** Entries that were set aside. */
  readonly aside: number
  /** Records that stay although their counters lie among the erased ones. Neither their time nor their arrival is in the period. */
  readonly outside: number
}

/**
 * Each method that writes is durable when it resolves, and can be repeated after a crash. One caller at a time writes, while
 * any number read and records keep arriving.
 */
export interface ArchiveStore {
  state(): Promise<ArchiveState>
  saveState(changed: Partial<Omit<ArchiveState, 'closed'>>): Promise<void>
  closing(sequence: number): Promise<Closing | undefined>
  /** Replaces a closing that was committed. */
  saveClosing(closing: Closing): Promise<void>

  /** Returns the closing that was begun and is not committed yet. */
  pendingClosing(): Promise<PendingClosing | undefined>
  /** Fixes the records of the next closing. No other closing may be pending. */
  beginClosing(nowMs: TimeMs): Promise<PendingClosing>
  /**
   * Yields the records of the pending closing, for each prefix of the key hashes in ascending order, in lists of a bounded
   * size. The same closing always gives the same lists.
   */
  pendingRecords(prefixBits: number): AsyncIterable<Iterable<readonly ArchivedRecord[]>>
  saveRuns(runs: readonly Run[]): Promise<void>
  saveBuckets(sequence: number, part: keyof Bucket, first: number, rows: readonly Uint8Array[]): Promise<void>
  /** Makes the pending closing the newest one. */
  commit(closing: Closing): Promise<void>

  /** Lists the runs of an instrument in the order of its chain. It may include those of a closing that is not committed. */
  summaries(instrument: string): Promise<readonly RunSummary[]>
  run(instrument: string, summary: RunSummary): Promise<Run | undefined>
  /** Yields the records of an instrument that are in no run, and perhaps others of its records. */
  unclosed(instrument: string): AsyncIterable<ArchivedRecord>
  bucket(sequence: number, prefix: number): Promise<Bucket | undefined>

  /** Removes the content of records from all files, and refuses them from then on. No closing may be pending. */
  erase(selection: Selection): Promise<Erasure>
  /** Lists what was erased, by instrument. */
  erasures(afterInstrument: string, instruments: number): Promise<readonly Selection[]>
  /** Completes the changes of rows that a crash has interrupted. */
  finishInterrupted(): Promise<void>
  /** Completes the index of the runs of earlier releases, which makes `summaries` fast. It may run beside the writer. */
  reindex(signal: AbortSignal): Promise<void>
  /** Removes from the files what an interrupted erasure, or a second delivery of an erased record, has left there. */
  purge(): Promise<void>

  holds(): Promise<readonly Selection[]>
  saveHolds(holds: readonly Selection[]): Promise<void>
  /** Returns the time up to which `--keep` has deleted records, if it has deleted any. */
  trimmedUntil(): Promise<TimeMs | undefined>
  /**
   * Deletes the runs of a closing.
   * @param held instruments whose runs stay
   * @param chained instruments of whose records the times and hashes stay
   * @returns the number of deleted records
   */
  expire(sequence: number, held: ReadonlySet<string>, chained?: ReadonlySet<string>): Promise<number>
  /** Deletes the tree of the closing before this one, and the batches of this one. */
  drop(sequence: number): Promise<void>
}

/** Returns whether `--keep` may have deleted records of a closing. */
export const isTrimmed = ({ expired, trimmed = 0 }: ArchiveState, sequence: number): boolean =>
  sequence <= Math.max(expired, trimmed)

export const hasContent = (entry: ArchivedRecord | Erased): entry is ArchivedRecord => 'record' in entry

type Timed = Pick<ArchivedRecord, 'timeMs' | 'receivedMs' | 'record' | 'instrument'>

/** Returns the time by which a record is listed. */
export const timeOf = ({ timeMs, receivedMs }: Pick<ArchivedRecord, 'timeMs' | 'receivedMs'>): TimeMs =>
  timeMs || receivedMs

/** Reads what a stored record states, without checking its signature. Like `unpack`, it assumes a key on P-256. */
export function signedOf({
  record,
  instrument,
}: Pick<ArchivedRecord, 'record' | 'instrument'>): SignedRecord | undefined {
  const signed = readCorrectedRecord('p256', { ...record, instrument })
  return isProblem(signed) ? undefined : signed
}

/**
 * Returns the time by which a record belongs to a series. That is its signed time. If the meter's clock was not set, it is
 * the time that the record states, provided that this is plausible, and otherwise 0.
 */
export function dateOf(timed: Timed): TimeMs {
  if (timed.timeMs > 0) return timed.timeMs
  const signed = signedOf(timed)
  return signed === undefined ? 0 : (statedTimeOf(timed.record, signed, timed.receivedMs) ?? 0)
}

export const isWithin = ({ fromMs, toMs }: Period, timeMs: TimeMs): boolean => timeMs >= fromMs && timeMs < toMs

/** Returns whether the meter has signed a time at which the record can have been made. */
export const hasPlausibleTime = ({ timeMs, receivedMs }: Pick<ArchivedRecord, 'timeMs' | 'receivedMs'>): boolean =>
  isPlausible(timeMs, receivedMs)

/** Returns the signed time of a record if it is plausible, and otherwise the time of its arrival. */
export const plausibleTimeOf = (it: Pick<ArchivedRecord, 'timeMs' | 'receivedMs'>): TimeMs =>
  hasPlausibleTime(it) ? it.timeMs : it.receivedMs

/** Returns whether a hold or an erasure covers a record. Without a plausible signed time, its arrival counts too. */
export const covers = (period: Period, it: Timed): boolean =>
  isWithin(period, dateOf(it) || it.receivedMs) || (!hasPlausibleTime(it) && isWithin(period, it.receivedMs))

export const overlaps = ({ fromMs, toMs }: Period, { firstMs, lastMs }: RunSummary): boolean =>
  lastMs >= fromMs && firstMs < toMs
