// Generated from src/node/api/responses.ts by `npm run codegen`. Do not edit.

/** A replica's self-reported status. It is not validated, and replicas of other releases have fewer or more fields. */
export interface ReportedStatus extends Record<string, unknown> {
  /** Name of the network. */
  network: string
  /** Hash of the network's initial contract set. */
  contracts: string
  /** The other members of the view. */
  peers: {
    /** Whether this replica is connected to it. */
    connected: boolean
    /** Time since its last status, in ms. Absent if none has arrived. */
    silentForMs?: number
    /** The release of etalon that the peer runs, according to its last status. */
    release?: string
    /** A position in the ledger, decided by one consensus instance. The genesis has height 0. */
    finalized?: number
    /** The height of the peer's ledger on disk, according to its last status. */
    written?: number
    /** The sequence number of a network configuration, starting at 0. */
    view?: number
    /** The sequence number of a leader's term within a view, starting at 1. */
    regency?: number
    /** The highest height for which the peer's ACCEPT has arrived since this replica started, or 0. */
    accepted: number
    /** Median round-trip time, in ms. Absent if the peer has not answered recently. */
    roundTripMs?: number
    /** The peer's round-trip times to the members of the view, according to its last status. `silentForMs` gives their age. */
    roundTrips?: {
      /** A replica's id, assigned when it is admitted and never reused. */
      replica: number
      /** Median of the latest measurements, rounded up. */
      ms: number
    }[]
    /** The members from which it receives nothing directly, according to its last status. */
    unheard?: number[]
    /** A replica's id, assigned when it is admitted and never reused. */
    replica: number
    /** Id of the organization that runs the replica. */
    organization: string
  }[]
  /** Size of a quorum. */
  votesNeeded: number
  /** Members that are absent or abstaining. */
  silentMembers: {
    /** Why a replica abstains. - `barred`: it restarted, and may already have voted in the current regency (rule D3). - `lost`: the disk with its earlier votes is gone (rule T2). - `following`: it is not in the view, or has no key. - `asking`: it has just started, and is asking its peers for its earlier votes (rule T1). - `twin`: another process is using its key (rule T5). */
    why: string
    /** The member votes again once a height above this one is final. Absent if unknown. */
    until?: number
    /** The peer that reports this, if this replica does not hear the member itself. */
    via?: number
    /** A replica's id, assigned when it is admitted and never reused. */
    replica: number
    /** Id of the organization that runs the replica. */
    organization: string
  }[]
  /** Number of final blocks that f + 1 peers report and this replica lacks. */
  behind: number
  /** Who may read over HTTP: everyone, or only members and token holders. */
  reads: string
  /** A warning that the last reload of the config failed. The replica stays healthy and ready. */
  configProblem?: string
  /** The service that runs measuring programs. */
  attestation: {
    /** Whether this replica runs measuring programs and signs their results. */
    enabled: boolean
    /** Number of queued requests. */
    waiting: number
    /** Time limit for one run of a program, in ms. */
    timeMsMax?: number
  }
  /** Bytes that each organization has added to the ledger in transactions, receipts and state growth. */
  added?: {
    /** Height of the last block that was counted. */
    height: number
    /** Number of blocks that were counted. Excludes blocks that came with a snapshot or were written by an earlier release. */
    blocks: number
    /** Bytes added, by organization. */
    bytes: Record<string, number>
  }
  /** Daily budget usage. Absent if the network has no budget. */
  budget?: {
    /** Bytes that each organization may add per day. */
    dailyBytesMax: number
    /** When the counts reset: the next midnight in UTC. */
    resetMs: number
    /** Bytes that each organization has added today. */
    bytes: Record<string, number>
    /** A warning for each organization that has used most or all of its budget. */
    warnings: Record<string, string>
  }
  /** The open proposals on which this replica's organization may vote and has not, soonest expiry first. */
  awaitingVote: {
    /** Number of the proposal. */
    proposal: number
    /** The last block time at which a vote is accepted. */
    expiresMs: number
  }[]
  /** The build that the replica was started from. Absent if another program has bundled etalon. */
  build?: {
    /** SHA-256 of the list of program files and their hashes, in hex. */
    hash: string
    /** The git commit that was built. Absent if the checkout was modified, or if there was no repository. */
    commit?: string
  }
  /** The sequence number of a network configuration, starting at 0. */
  view: number
  /** Bounds of every proposal in the view (rule N1). */
  bounds: {
    /** Maximum number of transactions. */
    transactionsMax: number
    /** Maximum encoded size of its batches, in bytes. */
    bytesMax: number
    /** Maximum total cost of its transactions, in cost units. */
    costMax: number
  }
  /** A replica's lifecycle state. It is `halted` after a fatal error, which usually needs an operator to resolve it. */
  health: string
  /** Why the replica has halted, is refusing clients, or is otherwise unhealthy, as with a hung disk or a wrong clock. */
  problem?: string
  /** Why the replica cannot run deployed code. It keeps working until a block calls such code. */
  sandboxProblem?: string
  /** The network's time, which decides when transactions expire: the time on most replicas' clocks, or the newest block's if that is later. */
  timeMs: number
  /** How far this replica's clock is ahead of the time that most peers use, in ms. It includes a jump that is in doubt. */
  clockAheadMs: number
  /** How far block time is ahead of this replica's and its peers' clocks, in ms. Absent up to five minutes, and while too few peers respond to tell. */
  blockTimeAheadMs?: number
  /** The consensus key that this voter has announced for the next view, if any. */
  nextKey?: string
  /** Connected peers, apart from observers. */
  connected: number[]
  /** Why the network may have final blocks that this replica lacks. Absent while it keeps up. */
  stale?: string
  /** The reason in `stale`, as a code for programs. */
  staleCode?: string
  /** Present if this replica is an observer. */
  observer?: {
    /** How far the observer's ledger lags, in ms, or 0 if it has every block that at least f + 1 voters report. Absent while too few voters have sent it a recent status. */
    lagMs?: number
    /** The height from which the observer has executed every block itself. Absent if the ledger was written by an older release that did not record this height. */
    executedFrom?: number
    /** Why the observer can reach none of the voters to which it forwards transactions. Absent if it can reach one. */
    forwardingProblem?: string
    /** The addresses in `observer.forwardTo`. */
    forwardTo?: {
      /** Address of the voter's API. */
      url: string
      /** Why the observer cannot reach a voter at this address. Absent if it can. */
      problem?: string
    }[]
  }
  /** The observers that may connect to this replica. */
  observers?: {
    /** Whether this replica is connected to it. */
    connected: boolean
    /** The final height that the observer's last status claims. Absent if there is no recent status. */
    finalized?: number
    /** A replica's id, assigned when it is admitted and never reused. */
    replica: number
    /** Id of the organization that runs the replica. */
    organization: string
  }[]
  /** Replicas whose key appears to be in use by two processes (rule T5). */
  twins: number[]
  /** Number of transactions for which this replica's clients are waiting. */
  waiting: number
  /** Number of further transactions that are queued for admission, as during an overload. Absent if there are none. */
  queued?: number
  /** Statistics on the uplink, including whether it is the bottleneck. */
  uplink?: {
    /** Whether transactions keep waiting because the links to a quorum are saturated. */
    limited: boolean
    /** Recent send rate, summed over all peers. It is 0 if the load is too light to measure. */
    bytesPerS: number
    /** Size of the accepted transactions that have not been sent yet. */
    queuedBytes: number
    /** The send window: how many bytes may be in flight, summed over all peers. */
    windowBytes: number
    /** How long recent batches queued on their way to a quorum. */
    queueingDelayMs: number
    /** How the batches travel. */
    mode: string
  }
  /** Median and 99th percentile latency of recent receipts, in ms. Absent if there were none in the last minute. */
  latencyMs?: {
    /** Median. */
    p50: number
    /** 99th percentile. */
    p99: number
  }
  /** The most recent leader changes since this replica started, newest first. */
  leaderChanges: {
    /** The sequence number of a leader's term within a view, starting at 1. */
    regency: number
    /** A replica's id, assigned when it is admitted and never reused. */
    leader: number
    /** When it happened, by this replica's clock. */
    timeMs: number
    /** Why this replica requested the change, or else the `barred` or `resign` reason that another replica gave. Absent if neither is known. */
    cause?: string
  }[]
  /** Batches in memory, including those that are ordered but not final. */
  heldBatches: number
  /** Encoded size of the batches in memory. */
  heldBytes: number
  /** Lowest height from which this replica holds every block up to its tip. It may also hold older blocks, below a gap. */
  oldest: number
  /** This replica's gaps, and the replicas that claim to hold every block. */
  history?: {
    /** Whether this replica keeps all blocks, because it has no `retainBlocks`. */
    full: boolean
    /** The heights below this replica's tip whose blocks it lacks. */
    gaps: {
      /** A position in the ledger, decided by one consensus instance. The genesis has height 0. */
      from: number
      /** A position in the ledger, decided by one consensus instance. The genesis has height 0. */
      to: number
    }[]
    /** The heights of the blocks that are damaged on this replica's disk. It does not offer these blocks to peers, and fetches them again. Absent if there are none. */
    damaged?: {
      /** A position in the ledger, decided by one consensus instance. The genesis has height 0. */
      from: number
      /** A position in the ledger, decided by one consensus instance. The genesis has height 0. */
      to: number
    }[]
    /** `etalon ledger prune` removed the blocks below this height, so backfill leaves them out. */
    floor?: number
    /** The state of backfill. Absent if there are no blocks to fetch. */
    backfill?: string
    /** Why a replica keeps more blocks than `retainBlocks` asks for. */
    pruneWait?: {
      /** Milliseconds since the Unix epoch (UTC). */
      sinceMs: number
      /** After this time, blocks older than `pruneWaitMs` are pruned anyway. Low disk space ends the wait earlier. */
      untilMs: number
      /** Whether the wait has ended, so that blocks are pruned even though `replicas` still lack them. */
      isOver: boolean
      /** A full replica that still lacks blocks which this replica is due to prune. */
      replicas: {
        /** The lowest height that it still needs. */
        needs: number
        /** A replica's id, assigned when it is admitted and never reused. */
        replica: number
        /** Id of the organization that runs the replica. */
        organization: string
      }[]
    }
    /** The replicas that claim to hold every block. This replica is listed too if it qualifies. Claims are not proven. */
    holders: {
      /** A replica's id, assigned when it is admitted and never reused. */
      replica: number
      /** Id of the organization that runs the replica. */
      organization: string
    }[]
    /** Number of organizations (f + 1) that must claim to hold the whole history, so that at least one claim is true. */
    needed: number
    /** Present if too few copies of the whole history are known. */
    warning?: string
  }
  /** Height of the newest snapshot served here; 0 if there is none. */
  snapshot: number
  /** Height of the snapshot that is being fetched. */
  pulling?: number
  /** Progress of the ledger's background integrity check. */
  scrub: {
    /** Rows checked since the replica started. */
    rows: number
    /** Number of full passes over the ledger completed since the replica started. */
    rounds: number
    /** Number of damaged entries found. */
    damaged: number
    /** Number of blocks repaired by peers, plus the pages of the transaction index that were restored from the blocks. */
    repaired: number
    /** When the last complete pass ended, even before a restart. Absent until the first pass has ended. */
    completedMs?: number
    /** Time since the last complete pass ended, or since the first pass began. */
    ageMs: number
    /** Whether `ageMs` exceeds 30 days. */
    overdue: boolean
  }
  /** Time of the last block before this replica's consensus key came into use. Absent if the replica is not a member, or if the ledger lacks the block. */
  keySinceMs?: number
  /** Time of the last block before this view. Absent if the ledger lacks the block. */
  viewSinceMs?: number
  /** Free space on the data folder's disk. Absent until the first check, which runs during startup. */
  diskFreeBytes?: number
  /** Set while a disk operation has been pending for several seconds. */
  diskHung?: boolean
  /** Running voters that have not received anything from each other for a while. Absent if there are none. */
  missingLinks?: {
    /** The running voters from which it reports receiving nothing. */
    unheard: {
      /** A replica's id, assigned when it is admitted and never reused. */
      replica: number
      /** Id of the organization that runs the replica. */
      organization: string
    }[]
    /** A replica's id, assigned when it is admitted and never reused. */
    replica: number
    /** Id of the organization that runs the replica. */
    organization: string
  }[]
  /** Set while a later view is scheduled or has begun, and this replica has not entered it. */
  viewChanging?: boolean
  /** The sequence number of a leader's term within a view, starting at 1. */
  regency: number
  /** The phase is `syncing` while the regency is installed but its SYNC has not arrived. */
  phase: string
  /** The leader of the current regency. */
  leader: number
  /** Highest height that was executed speculatively, or accepted before a restart. */
  executed: number
  /** Highest final height that this replica has executed. */
  finalized: number
  /** Why the replica abstains. Absent while it votes. */
  silent?: string
  /** The final height above which the replica votes again; 0 if that is unknown, or if it is not abstaining. */
  silentUntil: number
  /** Number of batches that wait to be ordered. */
  pendingBatches: number
  /** Number of consensus instances in memory, including final ones whose blocks are not in the ledger yet. */
  openInstances: number
  /** Whether replicas computed different headers for the next height, which can keep it from becoming final. */
  headersDiffer: boolean
  /** The conflicting headers with the replicas that accepted them (rule N8). */
  headerConflict?: {
    /** A position in the ledger, decided by one consensus instance. The genesis has height 0. */
    height: number
    /** The header that this replica computed. Absent if it has not executed the value. */
    own?: string
    /** The accepted headers, sorted by the number of replicas, highest first. */
    accepted: {
      /** A SHA-256 hash as 64 lower-case hexadecimal characters. Unlike a byte array, it can be compared with `===`, used as a map key and read in logs. Byte arrays would save less than 3 % of the main thread's time, and comparing them with `===` would be a silent bug. */
      header: string
      /** In ascending order of id. */
      replicas: number[]
    }[]
  }
  /** Set if this replica now computes a different header for the next height than the one it accepted (rule D3). */
  changedExecution?: {
    /** A position in the ledger, decided by one consensus instance. The genesis has height 0. */
    height: number
    /** Hash of the header that this replica accepted earlier. */
    accepted: string
    /** Hash of the header that this replica's execution produces now. */
    executed: string
    /** Number of other replicas that accepted the new header in the current regency. */
    supporters: number
    /** Number of supporters needed before this replica may accept the new header. */
    needed: number
  }
  /** R: the agreed round-trip time to a quorum, in ms. */
  roundTripMs: number
  /** Lanes whose batches this replica, as leader, forwards itself, because their authors send them to too few replicas (rule L5). */
  withoutStanding: number[]
  /** A replica's id, assigned when it is admitted and never reused. */
  replica: number
  /** Id of the organization that runs the replica. */
  organization: string
  /** The replicated services on this replica. Absent if it has none. */
  services?: {
    /** The name of its log. */
    log: string
    /** A service is `stopped` after `stop`, and after a restart until `replicate` is called. */
    state: string
    /** Why it waits or has halted. */
    reason?: string
    /** The code of the error with which it has halted. */
    code?: string
    /** The height up to which it has applied the log. */
    applied: number
    /** Number of final blocks from the first one that it may still have to apply. */
    lag: number
    /** Present if it saves checkpoints. */
    checkpoint?: {
      /** Height of the newest checkpoint that it has saved or loaded since it started, or 0. */
      saved: number
      /** How long `apply` waited for the last `save`, or has waited for the running one, in ms. */
      pauseMs: number
      /** Whether it failed to save or attest its newest checkpoint. */
      missed: boolean
    }
  }[]
  /** The logs with checkpoints. Absent if there are none. */
  checkpoints?: {
    /** The name of the log. */
    log: string
    /** Number of blocks between checkpoints. */
    every: number
    /** Height of the newest stable checkpoint, or 0. */
    stable: number
    /** Whether a later checkpoint is overdue. An idle network skips its checkpoints, and is not stalled. */
    stalled: boolean
  }[]
  /** The release of etalon that this replica runs. */
  release: string
  /** Identifies a contract version. */
  contractVersions: {
    /** Name of the contract. */
    name: string
    /** Its version, such as `2.1.0`. */
    version: string
    /** The hash that votes and receipts refer to. */
    code: string
    /** The sandbox engine number. Present only for code deployed from the ledger. */
    engine?: number
    /** Whether this version executes the next block. */
    inForce: boolean
    /** Set if a vote would add the contract without running its `genesis` function, so it would start with empty state. */
    withoutInitialState?: true
  }[]
  /** A proposed or approved contract version, with the members that would halt when it takes effect. For deployed code, which has an `engine`, those are the members that cannot run the sandbox. */
  missingVersions: {
    /** A member that lacks a contract version, or has not reported having it. */
    lacking: {
      /** The release that the member runs. Absent if no status has arrived from it. */
      release?: string
      /** A replica's id, assigned when it is admitted and never reused. */
      replica: number
      /** Id of the organization that runs the replica. */
      organization: string
    }[]
    /** First height at which the version executes. For an open proposal, this is the requested height, which approval may move later, or 0 if the proposal deploys code. */
    from: number
    /** Number of the proposal. */
    proposal: number
    /** False while the proposal is open. */
    approved: boolean
    /** Name of the contract. */
    name: string
    /** Its version, such as `2.1.0`. */
    version: string
    /** The hash that votes and receipts refer to. */
    code: string
    /** The sandbox engine number. Present only for code deployed from the ledger. */
    engine?: number
  }[]
  /** Members that report that they cannot run deployed contracts and algorithms. */
  withoutSandbox: {
    /** The release that the member runs. Absent if no status has arrived from it. */
    release?: string
    /** A replica's id, assigned when it is admitted and never reused. */
    replica: number
    /** Id of the organization that runs the replica. */
    organization: string
  }[]
  /** Approved versions whose first height is not final yet. */
  pendingSwitches: {
    /** First height at which the version executes. For an open proposal, this is the requested height, which approval may move later, or 0 if the proposal deploys code. */
    from: number
    /** Number of the proposal. */
    proposal: number
    /** False while the proposal is open. */
    approved: boolean
    /** Name of the contract. */
    name: string
    /** Its version, such as `2.1.0`. */
    version: string
    /** The hash that votes and receipts refer to. */
    code: string
    /** The sandbox engine number. Present only for code deployed from the ledger. */
    engine?: number
  }[]
  /** Organizations that are waiting for a new admin. */
  takeovers: {
    /** Id of the organization. */
    organization: string
    /** An admin appointed to an organization by vote. */
    admin: {
      /** Name within the organization. */
      name: string
      /** Signature scheme of a key: Ed25519, or ECDSA on P-256 with SHA-256. */
      keyType: string
      /** 64 hex characters (Ed25519) or 66 (P-256, compressed point). */
      publicKey: string
    }
    /** Number of the approved proposal. */
    proposal: number
    /** Block time at which the delay ends, and replicas start to retire the old keys. */
    dueMs: number
    /** Organizations whose replicas have confirmed that no old keys remain. */
    confirmations: string[]
  }[]
  /** Number of members that are currently voting, including those in `relayed`. */
  voting: number
  /** The voting members that this replica reaches only through a relay. Absent if there are none. */
  relayed?: {
    /** A peer that hears the member. */
    via: number
    /** A replica's id, assigned when it is admitted and never reused. */
    replica: number
    /** Id of the organization that runs the replica. */
    organization: string
  }[]
  /** Whether blocks can become final. `present`: enough members vote. `forming`: too few vote now, but absent members may return, and barred ones vote again in the next regency. `lost`: too many disks are lost, so the network needs a recovery. */
  quorum: string
  /** When the quorum was lost, by this replica's clock. Absent while there is a quorum, or if the replica cannot tell. */
  noQuorumSinceMs?: number
  /** A human-readable description of what is wrong and what to do, for example if too few replicas vote. Absent if there is nothing to report. */
  advice?: string
  /** The first sentence of `advice`, if that reports too few voting members. */
  shortage?: string
}
