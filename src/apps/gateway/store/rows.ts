import type { EncodedTransaction } from '../../../client/index.js'
import type { ProvenRecovery } from '../../../client/light-client.js'
import type { Period } from '../../../client/series/findings.js'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.js'
import type { Height, TimeMs } from '../../../protocol/types/index.js'
import type {
  ArchivedRecord,
  ArchiveState,
  Bucket,
  Closing,
  PendingClosing,
  Run,
  Selection,
} from '../archive/archive-store.js'

/** Every row in the store of a gateway: its key and the type of its value, which is JSON or bytes. Format `etalon-gateway-2`. */

/** The key of a row whose value has the type `T`. */
export type Key<T> = string & { readonly value?: T }

/** How a gateway anchors: each record by a transaction of its own, or many by one root. */
export type Mode = 'single' | 'batch'

/** What an input received: a record or a container of records. */
export interface Delivery {
  /** The input, with the name of the file or the topic. */
  readonly source: string
  readonly receivedMs: TimeMs
  readonly text: string
  /** Id of the instrument, if the sender named it. */
  readonly instrument?: string | undefined
  /** Key that a container stated for the record. Anyone can have written it. */
  readonly publicKey?: string | undefined
  /** Why the input kept no text. */
  readonly problem?: string | undefined
  /** Names the request that waits for the outcome. */
  readonly ticket?: string | undefined
  /** The mode in which the record was accepted before a recovery of the network. */
  readonly again?: Mode | undefined
  /** Such a record is in a closing already. */
  readonly isClosed?: boolean | undefined
}

/** A record whose signature is good. */
export interface Accepted extends Omit<ArchivedRecord, 'place'>, Pick<Delivery, 'isClosed'> {}

/** A record that is anchored by a transaction of its own. */
export interface Single extends Accepted {
  /** A transaction that may have been sent, with its bytes in base64. */
  readonly sent?: (Omit<EncodedTransaction, 'bytes'> & { readonly bytes: string }) | undefined
  readonly anchored?: Anchored
  /** A recovery has left its first transaction behind. */
  readonly isAgain?: boolean
}

export interface Anchored {
  readonly transaction: string
  readonly height: Height
  readonly timeMs: TimeMs
  /** Receipt file. */
  readonly receipt: string
}

/** Place of a record that is anchored in a batch. */
export type Place = readonly [page: number, index: number]

/**
 * What the id of a record leads to. A closed record of a batch has no such row, because the index of runs finds it by its
 * counter. If it has no counter, its row names the sequence of its closing.
 */
export type RecordRow = Single | Place | { readonly sequence: number } | 'trimmed'

export const isSingle = (row: unknown): row is Single => typeof row === 'object' && row !== null && 'id' in row
export const isPlace = (row: RecordRow | undefined): row is Place => Array.isArray(row)

/** The runs of an instrument in some closings: their times, and their lowest and highest counter. */
export type RunIndex = readonly (readonly [
  sequence: number,
  part: number,
  firstMs: TimeMs,
  lastMs: TimeMs,
  low: number | null,
  high: number | null,
])[]

/** Closings in one row of that index. */
export const SUMMARY_CLOSINGS = 32

/** A range of counters that includes both ends. */
export type CounterRange = readonly [low: number, high: number]

export const containsCounter = (ranges: readonly CounterRange[], counter: number): boolean =>
  ranges.some(([low, high]) => counter >= low && counter <= high)

/** Names the sequence of counters to which a record belongs. Each key and stream of an instrument counts by itself. */
export const streamName = ({ key, stream }: Pick<ArchivedRecord, 'key' | 'stream'>): string => `${key} ${stream}`

/** What has arrived of one key and stream. */
export interface Seen {
  readonly ranges: readonly CounterRange[]
  /** Below it, the ranges include counters that never arrived. */
  readonly exactFrom?: number
  /** The last value of each register, kWh. */
  readonly values: Readonly<Record<string, string>>
  /** Time of the record with the highest counter. */
  readonly timeMs: TimeMs
}

export const FINDING_CODES = ['counter-conflict', 'counter-gap', 'value-decreasing'] as const
export type FindingCode = (typeof FINDING_CODES)[number]

/** An irregularity, with the times of the record that revealed it. For a gap, `counter` is the first of `count` missing ones. */
export interface Finding extends Pick<ArchivedRecord, 'instrument' | 'key' | 'stream' | 'timeMs' | 'receivedMs'> {
  readonly code: FindingCode
  readonly counter: number
  readonly count: number
}

/** What a batch needs to know about a page of records. */
export interface PageLeaves {
  readonly count: number
  readonly writtenMs: TimeMs
  /** Leaf hashes, one after another, in base64. */
  readonly leaves: string
}

/** Consecutive pages under one root. */
export interface Batch {
  readonly firstPage: number
  readonly lastPage: number
  readonly count: number
  readonly root: string
  /** Organization that submitted it first. */
  readonly organization: string
}

/** Why a record is not anchored. */
export interface Reason {
  readonly code: string
  readonly detail: string
}

/** A delivery that was set aside. */
export interface Aside extends Reason {
  readonly number: number
  readonly asideMs: TimeMs
  readonly delivery: Delivery
  /** Names in the directory. A change of one of them makes the gateway try again. */
  readonly awaits: readonly string[]
}

/** The entries with a number below `before` were set aside before the block of this time. */
export interface AsideDate {
  readonly before: number
  readonly timeMs: TimeMs
}

/** A recovery of the network. `height` is its base. */
export type Recovery = Pick<ProvenRecovery, 'view' | 'height' | 'timeMs'>

/** The session at the broker, with every topic filter that it may have. */
export interface SessionNote {
  readonly clientId: string
  readonly filters: readonly string[]
}

/** Anchored records that are trimmed together. `doneMs` is by the clock of this machine, and is never compared. */
export type AnchoredGroup = { readonly doneMs: TimeMs } & (
  | { readonly ids: readonly string[] }
  | { readonly batch: Batch }
)

/** The numbers of the rows of a queue: `first` up to, but not including, `next`. */
export interface Span {
  first: number
  next: number
}

/** The queues of deliveries, in the order in which they are read. Retries are older. */
export const QUEUES = ['retries', 'inbox'] as const
export type Queue = (typeof QUEUES)[number]

/** The directory is newer than the rows of each queue below these numbers, so they may be judged. */
export interface Admitted extends Readonly<Record<Queue, number>> {
  /** Time of the network. */
  readonly nowMs: TimeMs
}

/** A request that a gateway has passed on to the leader. */
export interface ForwardedRequest {
  readonly member: string
  /** Name of a method of `LeaderRequests`. */
  readonly duty: string
  readonly args: readonly unknown[]
  answer?: { readonly value?: unknown; readonly error?: Reason }
}

/** What the gateways of one database know of each other. It stays empty in a folder. */
export interface Sharing {
  /** Grows with every commit. */
  version: number
  /** The gateways that run, each with the version of its last commit. */
  members: Record<string, number>
  /** `token` changes with each of its commits as the leader. */
  leader: { readonly member: string; token: string } | null
  /** The part of the health that only the leader knows, and that all members show. */
  report: {
    readonly hasCaughtUp: boolean
    readonly network?: string | undefined
    readonly archive?: string | undefined
  }
  /** For each member with unread files in its folder, the time since which it has had any. */
  piles: Record<string, TimeMs>
  /** The requests that members have passed on to the leader, by a random id. */
  orders: Record<string, ForwardedRequest>
  /** The sessions at brokers by client id. `isOwn`: the member has not merely taken it over from one that is gone. */
  sessions: Record<string, { readonly purpose: string; readonly member: string; readonly isOwn: boolean }>
  /** The `--keep` of each member, ms; 0 is for ever. */
  keeps?: Record<string, number>
  /** The longest `--keep` of gateways that disagreed. It holds until as many gateways agree. */
  disputedKeep?: { readonly keepMs: number; readonly members: number }
  /** When a gateway last found that commits were lost. */
  lostMs?: TimeMs
  /** Records of the organization that the ledger has and the database lacks. */
  missing?: { readonly records: number; readonly first: Height; readonly last: Height; readonly foundMs: TimeMs }
}

/**
 * Positions and totals. They are written with every change, so their names are part of the format. Those that an earlier
 * release lacks start as in `initialCounts`.
 */
export interface Counts {
  inbox: Span
  retries: Span
  /** `null` until the directory is filled, and during a repair. */
  admitted: Admitted | null
  /** Pages that are in no anchored batch. */
  pages: Span
  /** The groups of anchored records that are not trimmed yet. */
  done: Span
  /** Deliveries in `inbox` and `retries`. */
  unread: number
  /** Accepted records that are not anchored yet: those for transactions of their own, and those in pages. */
  singles: number
  paged: number
  aside: number
  nextAside: number
  /** The entries below this number have an `AsideDate`. */
  datedAside: number
  instruments: number
  /** The directory reflects at least this block. `null` before it is first filled. */
  height: Height | null
  /** Progress of a listing of all instruments. */
  filling: { readonly height: Height; readonly after?: string } | null
  isTrimmed: boolean
  /** The newest plausible time of a trimmed record. `null`: none is trimmed, or only by an earlier release. */
  trimmedUntilMs: TimeMs | null
  /** Whether 0.3.0 or 0.2.0 has trimmed records. They kept only the counter, also of a record without a plausible time. */
  hasUntimedFloors?: true
  /** Newest block with a trimmed record. */
  trimmedHeight: Height
  /** The recoveries against which all records were checked. */
  recoveries: readonly Recovery[]
  /** The state of the archive. */
  books: ArchiveState
  /** The pending closing, with its rows of `done`. */
  cut: (PendingClosing & { readonly rows: Readonly<Span> }) | null
  /** The rows of `done` below this one are closed. */
  closedDone: number
  /** Those below this one have no pages any more. */
  pagedDone: number
  /** Entries in the list of findings. */
  findings: Record<FindingCode, number>
  /** The erasure that is under way. */
  erasing: Selection | null
  hasErased: boolean
  /** How often a purge was scheduled: by an erasure, or by a second delivery of an erased record. */
  purgesAsked: number
  /** Whether the files may still have erased records. */
  isPurgeDue: boolean
  /** Key up to which a store of the first format is converted. `null`: nothing is left to convert. */
  migrated: string | null
  /**
   * Up to this closing, the index of runs has every time by which a record can be found. 0.3.0 noted only one time of
   * each record, and nothing tells its runs from those of 0.4.0.
   */
  indexed: number
  sharing: Sharing
}

export const initialCounts = (): Counts => ({
  inbox: { first: 0, next: 0 },
  retries: { first: 0, next: 0 },
  admitted: null,
  pages: { first: 0, next: 0 },
  done: { first: 0, next: 0 },
  unread: 0,
  singles: 0,
  paged: 0,
  aside: 0,
  nextAside: 1,
  datedAside: 1,
  instruments: 0,
  height: null,
  filling: null,
  isTrimmed: false,
  trimmedUntilMs: null,
  trimmedHeight: 0,
  recoveries: [],
  books: { id: null, replaces: 0, before: 0, closed: 0, expired: 0, dropped: 0, sinceMs: null },
  cut: null,
  closedDone: 0,
  pagedDone: 0,
  findings: { 'counter-conflict': 0, 'counter-gap': 0, 'value-decreasing': 0 },
  erasing: null,
  hasErased: false,
  purgesAsked: 0,
  isPurgeDue: false,
  migrated: null,
  indexed: 0,
  sharing: {
    version: 0,
    members: {},
    leader: null,
    report: { hasCaughtUp: false },
    piles: {},
    orders: {},
    sessions: {},
  },
})

/** Pads a number, because keys sort as texts. */
const sorted = (number: number): string => String(number).padStart(16, '0')

/** Sorts after every character that follows a prefix. */
const END = '\u007f'

/** The keys after `gt` and before `lt`. */
export interface Range<T> {
  readonly gt: Key<T>
  readonly lt: Key<T>
}

/** Returns the range of the keys that continue a prefix. */
export const within = <T>(prefix: string): Range<T> => ({ gt: prefix, lt: prefix + END })

/** Returns the part of their ids that the records of an instrument with one counter share. */
export const idPrefix = (instrument: string, counter: number | null): string => `${instrument}~${counter ?? ''}~`

/** Returns the rest of a range after a key. */
export const rangeAfter = <T>(range: Range<T>, key: string): Range<T> =>
  key > range.gt ? { ...range, gt: key } : range

export const KEYS = {
  counts: 'counts' as Key<Counts>,
  /** The batch that is being anchored. */
  sealed: 'sealed' as Key<Batch>,
  session: 'session' as Key<SessionNote>,
  /** Takes the place of `session` in a database. */
  sessionOf: (clientId: string): Key<SessionNote> => `session/${clientId}`,
  /** @param member the gateway at which requests wait for the outcomes */
  queued: (queue: Queue, number: number, member?: string): Key<readonly Delivery[]> =>
    `${queue}/${sorted(number)}${member === undefined ? '' : ` ${member}`}`,
  /** Names that have changed in the directory, until the entries that await them are retried. */
  changedNames: 'changed-names' as Key<readonly string[]>,
  /** A record without a counter or without a plausible time leaves the value `trimmed` when it is deleted. */
  record: (id: string): Key<RecordRow> => `record/${id}`,
  /** Id of a waiting single record. Those of one instrument sort in the order in which the contract takes them. */
  waitingSingle: ({ instrument, key, counter, id }: Accepted, timeMs: TimeMs): Key<string> =>
    `turn/${instrument} ${sorted(key)} ${sorted(counter ?? 0)} ${sorted(Math.max(0, timeMs))} ${id}`,
  /** `null`: erased. */
  page: (number: number): Key<readonly (Accepted | null)[]> => `page/${sorted(number)}`,
  leaves: (page: number): Key<PageLeaves> => `leaves/${sorted(page)}`,
  batch: (lastPage: number): Key<Batch & Anchored> => `batch/${sorted(lastPage)}`,
  done: (number: number): Key<AnchoredGroup> => `done/${sorted(number)}`,
  /** Highest counter of the trimmed records that have a plausible time. */
  floor: ({ instrument, key, stream }: Accepted): Key<number> => `floor/${instrument} ${key} ${stream}`,
  aside: (number: number): Key<Aside> => `aside/${sorted(number)}`,
  /** Number of the entry with this content. */
  asideHash: (hash: string): Key<number> => `aside-hash/${hash}`,
  asideDate: (before: number): Key<AsideDate> => `aside-date/${sorted(before)}`,
  awaiting: (name: string, number: number): Key<number> => `awaiting/${JSON.stringify(name)}${sorted(number)}`,
  instrument: (id: string): Key<InstrumentRecord> => `instrument/${id}`,
  /** Ids of the instruments with a serial number or a key. */
  name: (name: string): Key<readonly string[]> => `name/${name}`,
  /** By key and stream. */
  seen: (instrument: string): Key<Record<string, Seen>> => `seen/${instrument}`,
  /** Time of a record whose counter is in `seen`, although the store does not have it now. */
  noted: (id: string): Key<TimeMs> => `noted/${id}`,
  finding: ({ instrument, key, stream }: Accepted, counter: number, code: FindingCode): Key<Finding> =>
    `finding/${instrument} ${key} ${stream} ${sorted(counter)} ${code}`,
  closing: (sequence: number): Key<Closing> => `closing/${sorted(sequence)}`,
  /** The row of `done` after the last one of a closing. */
  closedDone: (sequence: number): Key<number> => `closed-done/${sorted(sequence)}`,
  /** Sorted by closing, so that new runs do not make LevelDB rewrite the old ones. */
  run: (sequence: number, instrument: string, part: number): Key<Uint8Array> =>
    `run/${sorted(sequence)} ${instrument} ${part}`,
  runIndex: (instrument: string, sequence: number): Key<RunIndex> =>
    `run-index/${sorted(Math.floor(sequence / SUMMARY_CLOSINGS))} ${instrument}`,
  bucket: (sequence: number, part: keyof Bucket, prefix: number): Key<Uint8Array> =>
    `tree/${sorted(sequence)} ${part} ${sorted(prefix)}`,
  erasures: (instrument: string): Key<readonly Period[]> => `erased/${instrument}`,
  /** Refuses an erased record that the period does not identify, because its signed time is missing or outside it. */
  erasedRecord: ({ instrument, key, stream, counter, id, timeMs }: Accepted): Key<true> =>
    `erased-record/${instrument} ${key} ${stream} ${counter ?? id}${timeMs === 0 ? '' : ` ${timeMs}`}`,
  /** Starts of the keys whose erased values the files may still have. */
  unpurged: 'unpurged' as Key<readonly string[]>,
  holds: 'holds' as Key<readonly Selection[]>,
} as const

/** Returns whether the value of a row is bytes. These are the rows that belong to one closing. */
export const isBinary = (key: string): boolean => key.startsWith('run/') || key.startsWith('tree/')

/** Returns the numbers from one up to, but not including, another. */
export const numbersIn = ({ first, next }: Readonly<Span>): readonly number[] =>
  Array.from({ length: next - first }, (_, index) => first + index)

export const pagesOf = ({ firstPage, lastPage }: Pick<Batch, 'firstPage' | 'lastPage'>): readonly number[] =>
  numbersIn({ first: firstPage, next: lastPage + 1 })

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
  /** Where the text of a delivery can be. */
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

/** Returns a key that sorts after all waiting single records of the same instrument, and before those of the next one. */
export const afterInstrumentOf = (waitingKey: string): string => `${waitingKey.slice(0, waitingKey.indexOf(' '))}!`

export function queuedOfKey(key: string): { readonly number: number; readonly member: string | undefined } {
  const [, number, member] = key.split(/[/ ]/)
  return { number: Number(number), member }
}

export function runOfKey(key: string): Pick<Run, 'sequence' | 'instrument' | 'part'> {
  const [, sequence, instrument = '', part] = key.split(/[/ ]/)
  return { sequence: Number(sequence), instrument, part: Number(part) }
}
