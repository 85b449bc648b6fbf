import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import type { ArchiveState, PendingClosing, Selection } from '../archive/archive-store.ts'
import type { FindingCode, Queue, Reason, Recovery, Span } from './rows.ts'

/** The `counts` row of the store, which is written with every commit. */

/**
 * How much of each queue the leader has released to the sorters, as one row number per queue. The rows below that
 * number may be judged, because the directory was refreshed after they arrived.
 */
export interface Admitted extends Readonly<Record<Queue, number>> {
  /** The network time at which the released rows are judged. */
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

/** The state shared by the gateways that use one database. It stays empty in a data folder. */
export interface Sharing {
  /** A version number that increases with every write by a gateway to the shared database. */
  version: number
  /**
   * Maps each gateway to the version of its last commit. A crashed gateway stays listed until another one removes it.
   */
  members: Record<string, number>
  /** The current leader. `token` changes with each commit that it makes as the leader. */
  leader: { readonly member: string; token: string } | null
  /** The leader's part of the health status, which all members report. */
  report: {
    readonly hasCaughtUp: boolean
    readonly network?: string | undefined
    readonly archive?: string | undefined
  }
  /** For each member with unread files in its input folder, the time since which files have been waiting. */
  piles: Record<string, TimeMs>
  /** The requests that members have forwarded to the leader, keyed by a random id. */
  orders: Record<string, ForwardedRequest>
  /**
   * The broker sessions, indexed by client id. `isOwn` is false if the member has only taken the session over from a
   * gateway that is gone.
   */
  sessions: Record<string, { readonly purpose: string; readonly member: string; readonly isOwn: boolean }>
  /** Each member's `--keep` in ms, where 0 means forever. */
  keeps?: Record<string, number>
  /**
   * The longest `--keep` among gateways that disagreed. It applies until at least `members` gateways are running and
   * all use the same value.
   */
  disputedKeep?: { readonly keepMs: number; readonly members: number }
  /** When a gateway last found that commits were lost. */
  lostMs?: TimeMs
  /** Summarizes the organization's records that are on the ledger but missing from the database. */
  missing?: { readonly records: number; readonly first: Height; readonly last: Height; readonly foundMs: TimeMs }
}

/**
 * Positions and totals, which are written with every change. The field names are part of the storage format. Fields
 * that an earlier release did not write take their values from `initialCounts`.
 */
export interface Counts {
  inbox: Span
  retries: Span
  /**
   * How much of each queue the leader has released to the sorters. `null` before the first release, and from the start
   * of a repair until the next release.
   */
  admitted: Admitted | null
  /** The pages that are not in an anchored batch yet. */
  pages: Span
  /** The numbers of the groups of anchored records (`KEYS.done`) that `--keep` has not deleted yet. */
  done: Span
  /** Number of deliveries in `inbox` and `retries`. */
  unread: number
  /**
   * Number of accepted records that are not anchored yet. `singles` counts those that get their own transaction, and
   * `paged` those that wait in pages for a batch.
   */
  singles: number
  paged: number
  aside: number
  nextAside: number
  /** The set-aside entries numbered below this value have been given a timestamp (an `AsideDate`). */
  datedAside: number
  instruments: number
  /**
   * The directory is up to date at least as of this height. `null` until it is first filled, and while it is being
   * refilled after a network recovery.
   */
  height: Height | null
  /** Progress of a full listing of the instruments, or `null` if none is in progress. */
  filling: { readonly height: Height; readonly after?: string } | null
  isTrimmed: boolean
  /**
   * An upper bound on the plausible times of all records that `--keep` has trimmed. `null` if nothing was trimmed, or
   * if only an earlier release trimmed records.
   */
  trimmedUntilMs: TimeMs | null
  /**
   * Whether release 0.2.0 or 0.3.0 has trimmed records. Those releases kept only the counter, even for a record without
   * a plausible time.
   */
  hasUntimedFloors?: true
  /** Height of the newest block that anchored a trimmed record. A repair caps it at the recovery's base height. */
  trimmedHeight: Height
  /** The network recoveries for which the store has been repaired. */
  recoveries: readonly Recovery[]
  /** The state of the archive. */
  books: ArchiveState
  /** The pending closing. `rows` gives the numbers of the groups of anchored records that it covers. */
  cut: (PendingClosing & { readonly rows: Readonly<Span> }) | null
  /** The groups of anchored records numbered below this value are part of a closing. */
  closedDone: number
  /** The groups of anchored records numbered below this value have had their pages deleted. */
  pagedDone: number
  /** Number of listed findings, per code. */
  findings: Record<FindingCode, number>
  /** The erasure that is under way. */
  erasing: Selection | null
  hasErased: boolean
  /** How many times a purge has been scheduled, either by an erasure or by a repeated delivery of an erased record. */
  purgesAsked: number
  /** Whether the database files may still contain erased records. */
  isPurgeDue: boolean
  /** The key up to which an `etalon-gateway-1` store has been converted, or `null` if nothing is left to convert. */
  migrated: string | null
  /**
   * Sequence number of the last closing whose runs are fully indexed. A run is fully indexed if its span covers every
   * time by which its records can be looked up. Release 0.3.0 indexed only one time per record, and the runs that it
   * wrote cannot be distinguished from those of 0.4.0.
   */
  indexed: number
  /** Describes each row that is known to be damaged, by its key. Absent if there is none. */
  damaged?: Record<string, string>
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
