import type {
  Accept,
  Digest,
  FinalityCertificate,
  Height,
  LanePlace,
  LostBounds,
  PeerStatus,
  PreparedCertificate,
  Regency,
  ReplicaId,
  Signed,
  Stop,
  StopData,
  Sync,
  TimeMs,
  Value,
  WalRecord,
  Write,
} from '../types/index.js'
import type { CoreOptions, Effect, ExecutedHeight, RequestCause } from './interface.js'
import { BatchPool } from './pool.js'
import { leaderOf, type Quorum, quorumOf } from './quorum.js'
import type { VoteTable } from './votes.js'

/** A WRITE of this replica. Kept, so that it never sends another one in the same regency. */
export interface OwnWrite {
  readonly regency: Regency
  readonly digest: Digest
}

/** An ACCEPT of this replica, sent or implied by a higher one. */
export interface OwnAccept extends OwnWrite {
  readonly header: Digest
  /** Header of the block below. Absent for the first height of a view. */
  readonly previous: Digest | undefined
  readonly lock: PreparedCertificate
}

/** A proposal, with its signed bytes unless this replica made it. */
export interface Proposal {
  readonly digest: Digest
  readonly carried?: Uint8Array
  /** Whether its time was within the drift bound on arrival (rule L7). */
  timely: boolean
}

/** An open instance. */
export interface Instance {
  readonly height: Height
  /** The first proposal of each regency. */
  readonly proposals: Map<Regency, Proposal>
  /** Values by digest: proposed, fetched or restored. */
  readonly values: Map<Digest, Value>
  readonly writes: VoteTable<Write>
  readonly accepts: VoteTable<Accept>
  ownWrite: OwnWrite | undefined
  ownAccept: OwnAccept | undefined
  /** The lock: the prepared certificate of the highest regency. */
  lock: PreparedCertificate | undefined
  /** Decides this height and all below. */
  certificate: FinalityCertificate | undefined
  /** Result of the execution on the blocks below. */
  executed: ExecutedHeight | undefined
  /** The pending request for execution. */
  executing: { readonly token: number; readonly digest: Digest } | undefined
  /** Time of the last news about the instance, and time at which this replica last resent its own messages. */
  newsMs: number
  resentMs: number
  resends: number
}

/** `syncing`: the regency is installed, and its SYNC is missing. */
export type Phase = 'normal' | 'syncing'

export interface RegencyRequest {
  readonly regency: Regency
  readonly cause: RequestCause
}

/** A STOP of another replica, with its time of arrival. */
export interface HeardStop {
  readonly signed: Signed<Stop>
  readonly atMs: number
}

/** Heights and regencies that a member reported to a replica which locates its earlier votes (rules D3 and T2). */
export interface Answer {
  readonly height: Height
  readonly asked: Regency
}

/** Causes of abstention (rules D3, T1, T2 and T5). */
export interface AbstentionCauses {
  /** After a restart: the regency in which this replica may have voted before. */
  barredIn: Regency | undefined
  /** The regency in which this replica accepted a header that it no longer computes (rule D3). */
  changedIn: Regency | undefined
  /** Set if the disk with earlier votes is lost. `bounds` is known after answers from a quorum of this view. */
  lost: { readonly bounds: LostBounds | undefined } | undefined
  readonly answers: Map<ReplicaId, Answer>
  answersSinceMs: number | undefined
  /** Set after a start, until enough others have returned this replica's votes (rule T1). */
  asking: { readonly told: Set<ReplicaId>; sentMs: number } | undefined
  /** Another process uses the key of this replica (rule T5). Only a restart ends this. */
  twin: boolean
  /** H of a barred replica: the highest final height that this replica and a quorum of others reported. */
  barHeight: Height | undefined
}

/** How often a lane made others fetch its batches, as the leader sees it (rule L5). */
export interface Standing {
  strikes: number
  lostUntilMs: number
  losses: number
}

/** Values that a SYNC binds in the current regency. */
export interface Binding {
  readonly base: Height
  readonly top: Height
  readonly digests: ReadonlyMap<Height, Digest>
}

/** Service of the leader to a lane since it owes the lane a batch (rule L3). */
export interface Duty {
  readonly sinceMs: number
  proposals: number
}

/** Lateness of the current leader, and relaxation of the pace (rule L4). */
export interface Pace {
  /** Accumulated lateness, ms. */
  lateMs: number
  /** On the patience clock: time of the last judgement, and of the last lateness. */
  judgedMs: number
  lastLateMs: number
  /** Doubles with each leader that is replaced for its pace, and halves with each long period without lateness. */
  scale: number
}

/** This replica's own votes at the start, from ledger and log. */
export interface Begun {
  /** Height of the ledger. */
  readonly height: Height
  /** Highest regency in the log or in the certificate at the tip. This replica may have sent STOPDATA up to it. */
  readonly regency: Regency
  /** ACCEPTs above the height. */
  readonly accepts: ReadonlyMap<Height, OwnAccept>
}

export interface CoreState {
  readonly options: CoreOptions
  readonly quorum: Quorum
  readonly members: ReadonlySet<ReplicaId>
  readonly pool: BatchPool
  readonly instances: Map<Height, Instance>
  readonly peers: Map<ReplicaId, PeerStatus>
  readonly abstaining: AbstentionCauses
  /** Own votes at the start (rule T1). */
  begun: Begun

  /** Last height of the view, once a final block has determined it. */
  lastHeight: Height | undefined
  nowMs: number
  wallMs: TimeMs
  /**
   * Patience clock. Runs like the monotonic clock, but stops while this process is paused. Leaders are judged by it.
   */
  patienceMs: number

  regency: Regency
  phase: Phase
  /** On the patience clock. */
  phaseSinceMs: number
  /** Whether the log names the current regency. */
  regencyLogged: boolean
  /** Record of the orderly stop before this start, until this replica sends anything (rule D4). */
  mark: Extract<WalRecord, { kind: 'mark' }> | undefined
  /** Highest regency that this replica requested. */
  asked: Regency
  stopNumber: number
  request: RegencyRequest | undefined
  /** This leader resigned before an orderly stop (rule D4). */
  resigns: boolean
  lastStopMs: number
  /** Newest STOP of each other replica. */
  readonly stops: Map<ReplicaId, HeardStop>
  /** Last time that a replica was granted the regency that it needs to vote (rule T2). */
  readonly grantedMs: Map<ReplicaId, number>
  /** STOPs that installed the current regency. */
  installedBy: readonly Signed<Stop>[]
  /** STOPDATA for a regency that this replica leads. */
  readonly stopData: Map<ReplicaId, Signed<StopData>>
  lastStopDataMs: number
  /** The SYNC of the current regency, and its signed form unless this replica just created it. */
  sync: Sync | undefined
  /** This replica sent a SYNC of this regency before an orderly stop. */
  syncedBefore: boolean
  signedSync: Signed<Sync> | undefined
  binding: Binding
  /** The current leader contradicted itself, or proposed something that a correct leader never proposes. */
  leaderAtFault: 'evidence' | 'refused' | undefined

  /** The newest known certificate. Absent at the start of a view. */
  certificate: FinalityCertificate | undefined
  final: Height
  /** Times at which heights became final here. They distinguish repeated votes from late ones. */
  readonly finalMs: Map<Height, number>
  /** Highest final height that is executed here, with all below. */
  executedFinal: Height
  /** Highest height in the ledger, synced. ACCEPTs, locks and STOPDATA count from it (rule D1). */
  durable: Height
  durableCertificate: FinalityCertificate | undefined
  /** Lane heads at `executedFinal`. */
  readonly heads: Map<ReplicaId, LanePlace>
  executionToken: number
  /** A certificate contradicts the header that was executed here, so the blocks must come from a peer. */
  contradicted: boolean
  /** Header of the last changed execution that was reported. */
  reportedChange: Digest | undefined

  /** Next instance in which this replica proposes as leader. */
  nextFree: Height
  /** The next proposal begins with the lane after this one. */
  lanePointer: ReplicaId
  /** On the patience clock: start of the wait for a proposal, and for the lowest open height to become final. */
  turnSinceMs: number | undefined
  finish: { readonly height: Height; readonly sinceMs: number } | undefined
  readonly duties: Map<ReplicaId, Duty>
  /** On the patience clock, by lane: time since which the leader has not reported a batch that this replica holds. */
  readonly unshown: Map<ReplicaId, number>
  readonly pace: Pace
  /** Doubles with each failed regency, and halves with every final height. */
  timeoutScale: number
  /** Whether a height became final in the current regency. */
  regencyServed: boolean
  /** Measurements of this replica (rule L4). */
  roundTripMs: number
  proposalMs: number
  /** R, on which the members agree. */
  agreedRoundTripMs: number

  lastStatusMs: number
  /** Time of the last final block. */
  lastAdvanceMs: number
  /** The last request for blocks. */
  blockFetch: { readonly to: Height; readonly sentMs: number; readonly peer: ReplicaId } | undefined
  /** Moving average of the time from the arrival of a batch to its finality, ms. */
  latencyMs: number
  /** The last proposal of this replica as leader. */
  lastProposal: { readonly atMs: number; readonly transactions: number }
  /** End of the wait for a fuller proposal. */
  proposeAtMs: number | undefined
  fetchTimerSet: boolean
  /** Number of fetches so far, for the choice of the next peer. */
  fetches: number
  /** Number of fetches of each missing batch. */
  readonly tries: Map<Digest, number>
  /** Standing of lanes whose batches others had to fetch, as the leader sees it (rule L5). */
  readonly standings: Map<ReplicaId, Standing>
  /** Times at which votes were answered with a certificate, by peer. */
  readonly answeredMs: Map<ReplicaId, number>
  /** Heights up to which empty blocks are proposed, by abstaining peer. */
  readonly emptyUntil: Map<ReplicaId, { readonly height: Height; readonly grantedMs: number }>
}

/** Returns the height below the view. It is final for every member and needs no proof. */
export const baseOf = ({ firstHeight }: Pick<CoreOptions, 'firstHeight'>): Height => firstHeight - 1

export function initialState(options: CoreOptions, height: Height): CoreState {
  const base = baseOf(options)
  return {
    options,
    quorum: quorumOf(options.view.replicas.length),
    members: new Set(options.view.replicas.map((replica) => replica.id)),
    pool: new BatchPool(options.laneBatchesMax),
    instances: new Map(),
    peers: new Map(),
    abstaining: {
      barredIn: undefined,
      changedIn: undefined,
      lost: undefined,
      answers: new Map(),
      answersSinceMs: undefined,
      asking: undefined,
      twin: false,
      barHeight: undefined,
    },
    begun: { height, regency: 0, accepts: new Map() },
    lastHeight: options.lastHeight,
    nowMs: 0,
    wallMs: 0,
    patienceMs: 0,
    regency: 1,
    phase: 'normal',
    phaseSinceMs: 0,
    regencyLogged: false,
    mark: undefined,
    asked: 0,
    stopNumber: 0,
    request: undefined,
    resigns: false,
    lastStopMs: Number.NEGATIVE_INFINITY,
    stops: new Map(),
    installedBy: [],
    stopData: new Map(),
    lastStopDataMs: Number.NEGATIVE_INFINITY,
    sync: undefined,
    syncedBefore: false,
    signedSync: undefined,
    binding: { base, top: base, digests: new Map() },
    leaderAtFault: undefined,
    certificate: undefined,
    final: height,
    finalMs: new Map(),
    executedFinal: height,
    durable: height,
    durableCertificate: undefined,
    heads: new Map(),
    executionToken: 0,
    contradicted: false,
    reportedChange: undefined,
    nextFree: height + 1,
    lanePointer: -1,
    turnSinceMs: undefined,
    finish: undefined,
    duties: new Map(),
    unshown: new Map(),
    pace: { lateMs: 0, judgedMs: 0, lastLateMs: 0, scale: 1 },
    grantedMs: new Map(),
    timeoutScale: 1,
    regencyServed: true,
    roundTripMs: 0,
    agreedRoundTripMs: 0,
    proposalMs: 0,
    lastStatusMs: Number.NEGATIVE_INFINITY,
    lastAdvanceMs: 0,
    blockFetch: undefined,
    latencyMs: 0,
    lastProposal: { atMs: Number.NEGATIVE_INFINITY, transactions: 0 },
    proposeAtMs: undefined,
    fetchTimerSet: false,
    fetches: 0,
    tries: new Map(),
    standings: new Map(),
    answeredMs: new Map(),
    emptyUntil: new Map(),
  }
}

export const leader = (state: CoreState): ReplicaId => leaderOf(state.options.view, state.regency)

export const leads = (state: CoreState): boolean => leader(state) === state.options.self

export const others = (state: CoreState): readonly ReplicaId[] =>
  state.options.view.replicas.map(({ id }) => id).filter((id) => id !== state.options.self)

export function persist(out: Effect[], record: WalRecord): void {
  out.push({ kind: 'persist', record })
}

/** Returns the other members, beginning with another one each time. */
export function peersInTurn(state: CoreState): readonly ReplicaId[] {
  const peers = others(state)
  if (peers.length === 0) return peers
  const turn = state.fetches % peers.length
  state.fetches += 1
  return [...peers.slice(turn), ...peers.slice(0, turn)]
}
