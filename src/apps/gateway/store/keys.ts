import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import type { Period } from '../../bills/index.ts'
import type { Bucket, Closing, Run, Selection } from '../archive/archive-store.ts'
import type { Counts } from './counts.ts'
import {
  type Accepted,
  type Anchored,
  type AnchoredGroup,
  type Aside,
  type AsideDate,
  type Batch,
  type Delivery,
  type Finding,
  type FindingCode,
  type PageLeaves,
  type Queue,
  type RecordRow,
  type RunIndex,
  type Seen,
  type SessionNote,
  type Span,
  SUMMARY_CLOSINGS,
} from './rows.ts'

/** The key of every row in the store of a gateway, with the type of its value. */

/** The key of a row whose value has the type `T`. */
export type Key<T> = string & { readonly value?: T }

/** Zero-pads a number, because keys sort as strings. */
const sorted = (number: number): string => String(number).padStart(16, '0')

/** A character that sorts after any that can follow a key prefix. It is used as the upper bound of a range. */
const END = '\u007f'

/** The range of keys greater than `gt` and less than `lt`. */
export interface Range<T> {
  readonly gt: Key<T>
  readonly lt: Key<T>
}

/** Returns the range of keys that start with a prefix, excluding the prefix itself. */
export const within = <T>(prefix: string): Range<T> => ({ gt: prefix, lt: prefix + END })

/** Returns the id prefix shared by all of an instrument's records with this counter. */
export const idPrefix = (instrument: string, counter: number | null): string => `${instrument}~${counter ?? ''}~`

/** Returns the part of a range that comes after a key. */
export const rangeAfter = <T>(range: Range<T>, key: string): Range<T> =>
  key > range.gt ? { ...range, gt: key } : range

export const KEYS = {
  counts: 'counts' as Key<Counts>,
  /** The batch that is being anchored. */
  sealed: 'sealed' as Key<Batch>,
  session: 'session' as Key<SessionNote>,
  /** Used instead of `session` in a shared database. */
  sessionOf: (clientId: string): Key<SessionNote> => `session/${clientId}`,
  /** A row of deliveries in a queue. @param member the gateway where requests are waiting for the outcomes */
  queued: (queue: Queue, number: number, member?: string): Key<readonly Delivery[]> =>
    `${queue}/${sorted(number)}${member === undefined ? '' : ` ${member}`}`,
  /**
   * The names whose entries in the instrument directory have changed. They are kept until the set-aside entries that
   * are waiting for them have been retried.
   */
  changedNames: 'changed-names' as Key<readonly string[]>,
  /**
   * A record's row. Trimming deletes it if the record has both a counter and a plausible time. Otherwise, the value
   * becomes `trimmed`.
   */
  record: (id: string): Key<RecordRow> => `record/${id}`,
  /**
   * Holds the id of a record that is waiting to be anchored individually. An instrument's rows sort by key number and
   * then by counter, because the contract requires each key's records in counter order.
   */
  waitingSingle: ({ instrument, key, counter, id }: Accepted, timeMs: TimeMs): Key<string> =>
    `turn/${instrument} ${sorted(key)} ${sorted(counter ?? 0)} ${sorted(Math.max(0, timeMs))} ${id}`,
  /** A page of records for a batch. An erased record is replaced by `null`. */
  page: (number: number): Key<readonly (Accepted | null)[]> => `page/${sorted(number)}`,
  leaves: (page: number): Key<PageLeaves> => `leaves/${sorted(page)}`,
  batch: (lastPage: number): Key<Batch & Anchored> => `batch/${sorted(lastPage)}`,
  done: (number: number): Key<AnchoredGroup> => `done/${sorted(number)}`,
  /** Holds a stream's highest counter among the trimmed records that have a plausible time. */
  floor: ({ instrument, key, stream }: Accepted): Key<number> => `floor/${instrument} ${key} ${stream}`,
  aside: (number: number): Key<Aside> => `aside/${sorted(number)}`,
  /** Maps a delivery's hash to the number of its set-aside entry. */
  asideHash: (hash: string): Key<number> => `aside-hash/${hash}`,
  asideDate: (before: number): Key<AsideDate> => `aside-date/${sorted(before)}`,
  awaiting: (name: string, number: number): Key<number> => `awaiting/${JSON.stringify(name)}${sorted(number)}`,
  instrument: (id: string): Key<InstrumentRecord> => `instrument/${id}`,
  /** Maps a serial number or public key to the ids of the instruments that have it or once had it. */
  name: (name: string): Key<readonly string[]> => `name/${name}`,
  /** The counters and last values seen from an instrument, indexed by `streamName`. */
  seen: (instrument: string): Key<Record<string, Seen>> => `seen/${instrument}`,
  /**
   * Marks a record that is no longer in the store although its counter is in `seen`. The value is the record's time.
   */
  noted: (id: string): Key<TimeMs> => `noted/${id}`,
  finding: ({ instrument, key, stream }: Accepted, counter: number, code: FindingCode): Key<Finding> =>
    `finding/${instrument} ${key} ${stream} ${sorted(counter)} ${code}`,
  closing: (sequence: number): Key<Closing> => `closing/${sorted(sequence)}`,
  /** Holds the number of the first group of anchored records that comes after those in this closing. */
  closedDone: (sequence: number): Key<number> => `closed-done/${sorted(sequence)}`,
  /**
   * A run of records. The key starts with the closing, so that new runs sort last and do not make LevelDB rewrite old
   * runs.
   */
  run: (sequence: number, instrument: string, part: number): Key<Uint8Array> =>
    `run/${sorted(sequence)} ${instrument} ${part}`,
  runIndex: (instrument: string, sequence: number): Key<RunIndex> =>
    `run-index/${sorted(Math.floor(sequence / SUMMARY_CLOSINGS))} ${instrument}`,
  bucket: (sequence: number, part: keyof Bucket, prefix: number): Key<Uint8Array> =>
    `tree/${sorted(sequence)} ${part} ${sorted(prefix)}`,
  erasures: (instrument: string): Key<readonly Period[]> => `erased/${instrument}`,
  /**
   * Tombstone for an erased record whose signed time is missing or outside the erased period. Such a record cannot be
   * recognized by its time, so this row is needed to reject it if it arrives again. If the record has no counter
   * either, the key must contain its id, which is an unsalted hash of its content.
   */
  erasedRecord: ({ instrument, key, stream, counter, id, timeMs }: Accepted): Key<true> =>
    `erased-record/${instrument} ${key} ${stream} ${counter ?? id}${timeMs === 0 ? '' : ` ${timeMs}`}`,
  /** Key prefixes whose erased values may still be in the files. */
  unpurged: 'unpurged' as Key<readonly string[]>,
  holds: 'holds' as Key<readonly Selection[]>,
} as const

/** Returns whether a row's value is binary. This is true for runs and trees, which each belong to one closing. */
export const isBinary = (key: string): boolean => key.startsWith('run/') || key.startsWith('tree/')

export const RANGES = {
  queued: (queue: Queue, { first, next }: Readonly<Span>): Range<readonly Delivery[]> => ({
    gt: KEYS.queued(queue, first - 1) + END,
    lt: KEYS.queued(queue, next),
  }),
  records: (idPrefix: string): Range<unknown> => within(KEYS.record(idPrefix)),
  noted: (instrument: string): Range<TimeMs> => within(KEYS.noted(`${instrument}~`)),
  findings: (instrument?: string): Range<Finding> =>
    within(`finding/${instrument === undefined ? '' : `${instrument} `}`),
  pages: within<unknown>('page/'),
  runs: (sequence: number, instrument?: string): Range<Uint8Array> =>
    within(`run/${sorted(sequence)} ${instrument === undefined ? '' : `${instrument} `}`),
  buckets: (sequence: number): Range<Uint8Array> => within(`tree/${sorted(sequence)} `),
  erasures: within<readonly Period[]>(KEYS.erasures('')),
  /** All ranges that can contain the text of a delivery. */
  deliveries: ['inbox/', 'retries/', 'aside'].map((prefix) => within<unknown>(prefix)),
  waitingSingles: within<string>('turn/'),
  /** Batches that end with this page or a later one. */
  batchesFrom: (page: number): Range<Batch & Anchored> => ({ gt: KEYS.batch(page - 1), lt: `batch/${END}` }),
  aside: (after: number, before: number): Range<Aside> => ({ gt: KEYS.aside(after), lt: KEYS.aside(before) }),
  asideDates: within<AsideDate>('aside-date/'),
  instruments: within<InstrumentRecord>(KEYS.instrument('')),
  directory: [within<unknown>(KEYS.instrument('')), { gt: KEYS.name(''), lt: 'name0' }],
  awaiting: (name: string): Range<number> => within(`awaiting/${JSON.stringify(name)}`),
} as const

/**
 * Given a `KEYS.waitingSingle` key, returns a key that sorts after all such keys of the same instrument, and before
 * those of the next instrument.
 */
export const afterInstrumentOf = (waitingKey: string): string => `${waitingKey.slice(0, waitingKey.indexOf(' '))}!`

export function queuedOfKey(key: string): { readonly number: number; readonly member: string | undefined } {
  const [, number, member] = key.split(/[/ ]/)
  return { number: Number(number), member }
}

export function runOfKey(key: string): Pick<Run, 'sequence' | 'instrument' | 'part'> {
  const [, sequence, instrument = '', part] = key.split(/[/ ]/)
  return { sequence: Number(sequence), instrument, part: Number(part) }
}
