import type { EncodedTransaction, FleetEntry } from '../../client/index.js'
import type { ProvenRecovery } from '../../client/light-client.js'
import type { InstrumentRecord } from '../../domain/pki/key-status.js'
import type { Height, TimeMs } from '../../types/index.js'

/** Every row in the store of a gateway: its key and the type of its value, which is JSON. Format `etalon-gateway-1`. */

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
}

/** A record whose signature is good. */
export interface Accepted extends FleetEntry {
  readonly id: string
  readonly stream: string
  readonly counter: number | null
  readonly source: string
  readonly receivedMs: TimeMs
}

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

/** Anchored records that are trimmed together. `doneMs` is by the clock of the machine, and decides nothing. */
export type Done = { readonly doneMs: TimeMs } & ({ readonly ids: readonly string[] } | { readonly batch: Batch })

/** The numbers of the rows of a queue: `first` up to, but not including, `next`. */
export interface Span {
  first: number
  next: number
}

/** Positions and totals. They are written with every change. Those that an earlier release lacks start as in `noCounts`. */
export interface Counts {
  inbox: Span
  retries: Span
  /** Pages that are in no anchored batch. */
  pages: Span
  done: Span
  /** Deliveries in `inbox` and `retries`. */
  unread: number
  /** Accepted records that are not anchored yet. */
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
  /** Newest block with a trimmed record. */
  trimmedHeight: Height
  /** The recoveries against which all records were checked. */
  recoveries: readonly Recovery[]
}

export const noCounts = (): Counts => ({
  inbox: { first: 0, next: 0 },
  retries: { first: 0, next: 0 },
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
  trimmedHeight: 0,
  recoveries: [],
})

/** Numbers in keys sort as texts. */
const sorted = (number: number): string => String(number).padStart(16, '0')

/** Sorts after every character that follows a prefix. */
const END = '\u007f'

/** The keys after `gt` and before `lt`. */
export interface Range<T> {
  readonly gt: Key<T>
  readonly lt: Key<T>
}

const within = <T>(prefix: string): Range<T> => ({ gt: prefix, lt: prefix + END })

export const KEYS = {
  counts: 'counts' as Key<Counts>,
  /** The batch that is being anchored. */
  sealed: 'sealed' as Key<Batch>,
  session: 'session' as Key<SessionNote>,
  inbox: (number: number): Key<readonly Delivery[]> => `inbox/${sorted(number)}`,
  retries: (number: number): Key<readonly Delivery[]> => `retries/${sorted(number)}`,
  /** `trimmed` remains of a record without a counter. */
  record: (id: string): Key<Single | Place | 'trimmed'> => `record/${id}`,
  /** Id of a waiting single record. Those of one instrument sort in the order in which the contract takes them. */
  turn: ({ instrument, key, counter, id }: Accepted, timeMs: TimeMs): Key<string> =>
    `turn/${instrument} ${sorted(key)} ${sorted(counter ?? 0)} ${sorted(Math.max(0, timeMs))} ${id}`,
  page: (number: number): Key<readonly Accepted[]> => `page/${sorted(number)}`,
  leaves: (page: number): Key<PageLeaves> => `leaves/${sorted(page)}`,
  batch: (lastPage: number): Key<Batch & Anchored> => `batch/${sorted(lastPage)}`,
  done: (number: number): Key<Done> => `done/${sorted(number)}`,
  /** Highest counter of the trimmed records. */
  floor: ({ instrument, key, stream }: Accepted): Key<number> => `floor/${instrument} ${key} ${stream}`,
  aside: (number: number): Key<Aside> => `aside/${sorted(number)}`,
  /** Number of the entry with this content. */
  asideHash: (hash: string): Key<number> => `aside-hash/${hash}`,
  asideDate: (before: number): Key<AsideDate> => `aside-date/${sorted(before)}`,
  awaiting: (name: string, number: number): Key<number> => `awaiting/${JSON.stringify(name)}${sorted(number)}`,
  instrument: (id: string): Key<InstrumentRecord> => `instrument/${id}`,
  /** Ids of the instruments with a serial number or a key. */
  name: (name: string): Key<readonly string[]> => `name/${name}`,
} as const

export const RANGES = {
  records: (idPrefix: string): Range<unknown> => within(KEYS.record(idPrefix)),
  turns: within<string>('turn/'),
  /** Batches that end with this page or a later one. */
  batchesFrom: (page: number): Range<Batch & Anchored> => ({ gt: KEYS.batch(page - 1), lt: `batch/${END}` }),
  aside: (after: number, before: number): Range<Aside> => ({ gt: KEYS.aside(after), lt: KEYS.aside(before) }),
  asideDates: within<AsideDate>('aside-date/'),
  directory: [within<unknown>(KEYS.instrument('')), { gt: KEYS.name(''), lt: 'name0' }],
  awaiting: (name: string): Range<number> => within(`awaiting/${JSON.stringify(name)}`),
} as const

/** Returns a key that sorts after all turns of the same instrument, and before those of the next one. */
export const afterTurnsOf = (turn: string): string => `${turn.slice(0, turn.indexOf(' '))}!`
