import type { EncodedTransaction } from '../../../client/index.ts'
import type { ProvenRecovery } from '../../../client/light-client.ts'
import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import type { ArchivedRecord } from '../archive/archive-store.ts'

/** The types of the values in a gateway's store (format `etalon-gateway-2`). They are stored as JSON or bytes. */

/** How a gateway anchors records: each in its own transaction, or many under one Merkle root. */
export type Mode = 'single' | 'batch'

/** The data that an input received in one piece: a record, or a container of records. */
export interface Delivery {
  /** The name of the input that received the delivery, followed by the file name, topic or sender address. */
  readonly source: string
  readonly receivedMs: TimeMs
  readonly text: string
  /** Id of the instrument, if the sender named it. */
  readonly instrument?: string | undefined
  /** The public key that a container gave for the record. It is untrusted: anyone could have written it. */
  readonly publicKey?: string | undefined
  /** Why the delivery could not be read, if that failed on arrival. */
  readonly problem?: string | undefined
  /** Identifies the HTTP request that is waiting for the outcome. */
  readonly ticket?: string | undefined
  /** If the record is being resubmitted after a network recovery, this is the mode in which it was first accepted. */
  readonly again?: Mode | undefined
  /** Whether such a resubmitted record is already part of a closing. */
  readonly isClosed?: boolean | undefined
}

/** A record whose signature has been verified. */
export interface Accepted extends Omit<ArchivedRecord, 'place'>, Pick<Delivery, 'isClosed'> {}

/** A record that is anchored in its own transaction. */
export interface Single extends Accepted {
  /** A transaction that may have been sent, with its bytes in base64. */
  readonly sent?: (Omit<EncodedTransaction, 'bytes'> & { readonly bytes: string }) | undefined
  readonly anchored?: Anchored
  /** Whether the record is being anchored again, because a recovery discarded its first transaction. */
  readonly isAgain?: boolean
  /** See `checksumOf`. Absent up to release 0.9.0. */
  readonly checksum?: number
}

export interface Anchored {
  readonly transaction: string
  readonly height: Height
  readonly timeMs: TimeMs
  /** The content of the receipt file. */
  readonly receipt: string
  /** See `anchorChecksumOf`. Absent up to release 0.9.0. */
  readonly checksum?: number
}

/** The position of a batched record: its page number, and its index in that page. */
export type Place = readonly [page: number, index: number]

/**
 * The row stored under a record's id. Once a batched record is part of a closing, this row is deleted, because the run
 * index then finds the record by its counter. For a record without a counter, the row is kept and holds the closing's
 * sequence number.
 */
export type RecordRow = Single | Place | { readonly sequence: number } | 'trimmed'

export const isSingle = (row: unknown): row is Single => typeof row === 'object' && row !== null && 'id' in row
export const isPlace = (row: RecordRow | undefined): row is Place => Array.isArray(row)

/**
 * One row of the run index. It lists an instrument's runs in a range of closings, each with its time span and its
 * lowest and highest counter.
 */
export type RunIndex = readonly (readonly [
  sequence: number,
  part: number,
  firstMs: TimeMs,
  lastMs: TimeMs,
  low: number | null,
  high: number | null,
  /** CRC-32 of the run as the closing wrote it. Absent up to release 0.9.0. */
  checksum?: number | undefined,
])[]

/** Number of closings covered by one row of the run index. */
export const SUMMARY_CLOSINGS = 32

/** A range of counters that includes both ends. */
export type CounterRange = readonly [low: number, high: number]

export const containsCounter = (ranges: readonly CounterRange[], counter: number): boolean =>
  ranges.some(([low, high]) => counter >= low && counter <= high)

/** Returns the name of a record's counter sequence. An instrument has a separate one for each key and stream. */
export const streamName = ({ key, stream }: Pick<ArchivedRecord, 'key' | 'stream'>): string => `${key} ${stream}`

/** The counters and register values received so far for one key and stream. */
export interface Seen {
  readonly ranges: readonly CounterRange[]
  /** Below this counter, `ranges` is inexact, and may include counters that never arrived. */
  readonly exactFrom?: number
  /** The last value of each register, kWh. */
  readonly values: Readonly<Record<string, string>>
  /**
   * Time of the record with the highest counter: its signed time if that is plausible, and otherwise its arrival time.
   */
  readonly timeMs: TimeMs
}

export const FINDING_CODES = ['counter-conflict', 'counter-gap', 'value-decreasing'] as const
export type FindingCode = (typeof FINDING_CODES)[number]

/**
 * An irregularity, with the times of the record that revealed it. For a gap, `counter` is the first missing counter,
 * and `count` is the number of missing counters.
 */
export interface Finding extends Pick<ArchivedRecord, 'instrument' | 'key' | 'stream' | 'timeMs' | 'receivedMs'> {
  readonly code: FindingCode
  readonly counter: number
  readonly count: number
}

/** The data from a page of records that is needed to build a batch. */
export interface PageLeaves {
  readonly count: number
  readonly writtenMs: TimeMs
  /** The concatenated leaf hashes, in base64. */
  readonly leaves: string
  /** The concatenated checksums of the records, in base64. Absent up to release 0.9.0. */
  readonly checksums?: string | undefined
}

/** Consecutive pages that are anchored under one Merkle root. */
export interface Batch {
  readonly firstPage: number
  readonly lastPage: number
  readonly count: number
  readonly root: string
  /** The organization that first submitted the batch. */
  readonly organization: string
}

/** Why a record or delivery was refused: an error code, and a message for the operator. */
export interface Reason {
  readonly code: string
  readonly detail: string
}

/** An entry of the set-aside list: a delivery that could not be anchored, with the reason. */
export interface Aside extends Reason {
  readonly number: number
  readonly asideMs: TimeMs
  readonly delivery: Delivery
  /** Directory names that the entry is waiting for. If one of them changes, the gateway retries the entry. */
  readonly awaits: readonly string[]
}

/**
 * A timestamp for set-aside entries. All entries numbered below `before` existed before the block with time `timeMs`,
 * and `--keep` measures their age from that time.
 */
export interface AsideDate {
  readonly before: number
  readonly timeMs: TimeMs
}

/** A network recovery. `height` is that of its base block, the last block that the recovered network keeps. */
export type Recovery = Pick<ProvenRecovery, 'view' | 'height' | 'timeMs'>

/** The stored state of a broker session: its client id, and every topic filter that it may still be subscribed to. */
export interface SessionNote {
  readonly clientId: string
  readonly filters: readonly string[]
}

/**
 * Anchored records that `--keep` deletes together: either one batch, or a list of individually anchored records.
 * `doneMs` comes from the local clock, so it is never used to decide their age.
 */
export type AnchoredGroup = { readonly doneMs: TimeMs } & (
  | { readonly ids: readonly string[] }
  | { readonly batch: Batch }
)

/** A range of row numbers, from `first` (inclusive) to `next` (exclusive). */
export interface Span {
  first: number
  next: number
}

/** The delivery queues, in the order in which they are read. Retries come first, because they are older. */
export const QUEUES = ['retries', 'inbox'] as const
export type Queue = (typeof QUEUES)[number]

/** Returns the numbers from `first` up to, but not including, `next`. */
export const numbersIn = ({ first, next }: Readonly<Span>): readonly number[] =>
  Array.from({ length: next - first }, (_, index) => first + index)

export const pagesOf = ({ firstPage, lastPage }: Pick<Batch, 'firstPage' | 'lastPage'>): readonly number[] =>
  numbersIn({ first: firstPage, next: lastPage + 1 })
