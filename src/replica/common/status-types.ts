import type { RequestCause } from '../../consensus/index.ts'
import type { Takeover, WantedVersion } from '../../contracts/governance/model.ts'
import type {
  Abstention,
  ContractVersion,
  Digest,
  Fractional,
  Height,
  OperatedReplica,
  Regency,
  ReplicaId,
  RoundTrip,
  TimeMs,
  ViewId,
} from '../../protocol/types/index.ts'

/** The parts of a replica's status. Programs and the dashboard import them, so this file imports no replica code. */

/** A member that is currently not voting, as far as this replica knows. */
export interface AbstainingMember extends OperatedReplica {
  readonly why: Abstention | 'away' | 'other-network' | 'disk-hung'
  /** The member votes again once a height above this one is final. Absent if unknown. */
  readonly until?: Height
  /** The peer that reports this, if this replica does not hear the member itself. */
  readonly via?: ReplicaId
}

/** A member that counts as voting, although this replica does not hear it directly. */
export interface RelayedMember extends OperatedReplica {
  /** A peer that hears the member. */
  readonly via: ReplicaId
}

/** The quorum status as one replica sees it: how many members vote, and whether blocks can become final (rule T4). */
export interface NetworkView {
  /** Number of members that are currently voting, including those in `relayed`. */
  readonly voting: number
  /** Q, the size of a quorum. */
  readonly needed: number
  readonly silent: readonly AbstainingMember[]
  /** The voting members that this replica reaches only through a relay. Absent if there are none. */
  readonly relayed?: readonly RelayedMember[]
  /**
   * Whether blocks can become final. `present`: enough members vote. `forming`: too few vote now, but absent members
   * may return, and barred ones vote again in the next regency. `lost`: too many disks are lost, so the network needs a
   * recovery.
   */
  readonly quorum: 'present' | 'forming' | 'lost'
  /**
   * When the quorum was lost, by this replica's clock. Absent while there is a quorum, or if the replica cannot tell.
   */
  readonly noQuorumSinceMs?: TimeMs
  /**
   * A human-readable description of what is wrong and what to do, for example if too few replicas vote. Absent if there
   * is nothing to report.
   */
  readonly advice?: string
  /** The first sentence of `advice`, if that reports too few voting members. */
  readonly shortage?: string
}

/** Another member of the view, as this replica sees it. */
export interface PeerSummary extends OperatedReplica {
  /** Whether this replica is connected to it. */
  readonly connected: boolean
  /** Time since its last status, in ms. Absent if none has arrived. */
  readonly silentForMs?: Fractional
  /** The release of etalon that the peer runs, according to its last status. */
  readonly release?: string
  readonly finalized?: Height
  /** The height of the peer's ledger on disk, according to its last status. */
  readonly written?: Height
  readonly view?: ViewId
  readonly regency?: Regency
  /** The highest height for which the peer's ACCEPT has arrived since this replica started, or 0. */
  readonly accepted: Height
  /** Median round-trip time, in ms. Absent if the peer has not answered recently. */
  readonly roundTripMs?: Fractional
  /**
   * The peer's round-trip times to the members of the view, according to its last status. `silentForMs` gives their
   * age.
   */
  readonly roundTrips?: readonly RoundTrip[]
  /** The members from which it receives nothing directly, according to its last status. */
  readonly unheard?: readonly ReplicaId[]
}

/** A voter that lacks direct links to other voters. */
export interface MissingLinks extends OperatedReplica {
  /** The running voters from which it reports receiving nothing. */
  readonly unheard: readonly OperatedReplica[]
}

/** A member that lacks a contract version, or has not reported having it. */
export interface LackingMember extends OperatedReplica {
  /** The release that the member runs. Absent if no status has arrived from it. */
  readonly release?: string
}

/**
 * A proposed or approved contract version, with the members that would halt when it takes effect. For deployed code,
 * which has an `engine`, those are the members that cannot run the sandbox.
 */
export interface MissingVersion extends WantedVersion {
  readonly lacking: readonly LackingMember[]
}

/** A replica's contract versions, and whether the other members are ready for upcoming ones. */
export interface Releases {
  /** The release of etalon that this replica runs. */
  readonly release: string
  readonly contractVersions: readonly (ContractVersion & {
    /** Whether this version executes the next block. */
    readonly inForce: boolean
    /**
     * Set if a vote would add the contract without running its `genesis` function, so it would start with empty state.
     */
    readonly withoutInitialState?: true
  })[]
  readonly missingVersions: readonly MissingVersion[]
  /** Members that report that they cannot run deployed contracts and algorithms. */
  readonly withoutSandbox: readonly LackingMember[]
  /** Approved versions whose first height is not final yet. */
  readonly pendingSwitches: readonly WantedVersion[]
  /** Organizations that are waiting for a new admin. */
  readonly takeovers: readonly Takeover[]
}

/**
 * An open proposal on which an organization may vote and has not. The status is public, so it says nothing about the
 * proposal's content.
 */
export interface AwaitedVote {
  /** Number of the proposal. */
  readonly proposal: number
  /** The last block time at which a vote is accepted. */
  readonly expiresMs: TimeMs
}

/** Usage of the daily budget, as counted by one replica. */
export interface BudgetStatus {
  /** Bytes that each organization may add per day. */
  readonly dailyBytesMax: number
  /** When the counts reset: the next midnight in UTC. */
  readonly resetMs: TimeMs
  /** Bytes that each organization has added today. */
  readonly bytes: Readonly<Record<string, number>>
  /** A warning for each organization that has used most or all of its budget. */
  readonly warnings: Readonly<Record<string, string>>
}

/** Progress of the ledger's background integrity check. */
export interface ScrubStatus {
  /** Rows checked since the replica started. */
  readonly rows: number
  /** Number of full passes over the ledger completed since the replica started. */
  readonly rounds: number
  /** Number of damaged entries found. */
  readonly damaged: number
  /** Number of blocks repaired by peers, plus the pages of the transaction index that were restored from the blocks. */
  readonly repaired: number
  /** When the last complete pass ended, even before a restart. Absent until the first pass has ended. */
  readonly completedMs?: TimeMs
  /** Time since the last complete pass ended, or since the first pass began. */
  readonly ageMs: number
  /** Whether `ageMs` exceeds 30 days. */
  readonly overdue: boolean
}

/** Bytes that each organization has added to the ledger in transactions, receipts and state growth. */
export interface AddedBytes {
  /** Height of the last block that was counted. */
  readonly height: number
  /**
   * Number of blocks that were counted. Excludes blocks that came with a snapshot or were written by an earlier
   * release.
   */
  readonly blocks: number
  /** Bytes added, by organization. */
  readonly bytes: Readonly<Record<string, number>>
}
/** A snapshot that a replica offers to its peers. */
export interface SnapshotSummary {
  readonly height: Height
  /** Hash of the header at this height. */
  readonly header: Digest
  /** Time of that block. */
  readonly timeMs: TimeMs
  /** Size of the state, without the blocks that come with it. */
  readonly bytes: number
}

/** How this replica's lane uses the links to the other voters. */
export interface UplinkStatus {
  /** Whether transactions keep waiting because the links to a quorum are saturated. */
  readonly limited: boolean
  /** Recent send rate, summed over all peers. It is 0 if the load is too light to measure. */
  readonly bytesPerS: number
  /** Size of the accepted transactions that have not been sent yet. */
  readonly queuedBytes: number
  /** The send window: how many bytes may be in flight, summed over all peers. */
  readonly windowBytes: number
  /** How long recent batches queued on their way to a quorum. */
  readonly queueingDelayMs: number
  /** How the batches travel. */
  readonly mode: SendingMode
}

/**
 * How a replica's batches travel: as a `whole` copy to each peer, as `compressed` copies, or `spread` in compressed
 * pieces that the peers forward.
 */
export type SendingMode = 'whole' | 'compressed' | 'spread'

/** A leader change, which starts a new regency. */
export interface LeaderChange {
  readonly regency: Regency
  readonly leader: ReplicaId
  /** When it happened, by this replica's clock. */
  readonly timeMs: TimeMs
  /**
   * Why this replica requested the change, or else the `barred` or `resign` reason that another replica gave. Absent if
   * neither is known.
   */
  readonly cause?: RequestCause
}
