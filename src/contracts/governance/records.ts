import type { Member, ProposalBounds, ReplicaId, ReplicaInfo, Role, ScheduledView } from '../../protocol/types/index.ts'
import type { Json } from '../engine/contract.ts'
import { cell, table } from '../engine/table.ts'

/** The contract's state. Replicas read the views to determine the voters at each height. */

export const GOVERNANCE = 'governance'

/** The event that carries a new view's record. */
export const VIEW_EVENT = 'governance/view'

/** A view with its first height. */
export type ViewRecord = {
  readonly id: number
  readonly from: number
  readonly replicas: readonly ReplicaRecord[]
  readonly bounds: ProposalBounds
}

/** A replica, with the same fields as in the genesis document. */
export type ReplicaRecord = {
  readonly id: number
  readonly organization: string
  readonly consensusKey: string
  readonly peerId: string
  readonly addresses: readonly string[]
}

/** An admin appointed to an organization by vote. */
export type NewAdmin = Pick<Member, 'name' | 'keyType' | 'publicKey'>

/** A change that organizations vote on. */
export type Change =
  | { readonly kind: 'add'; readonly replica: ReplicaRecord }
  | { readonly kind: 'remove'; readonly replica: number }
  | { readonly kind: 'rotate'; readonly replica: number; readonly consensusKey: string }
  /** Changes the bounds on block proposals (rule N1). Omitted bounds keep their values. */
  | ({ readonly kind: 'bounds' } & Partial<ProposalBounds>)
  | {
      readonly kind: 'admit'
      readonly organization: string
      readonly name: string
      readonly roles: readonly Role[]
      readonly admin: NewAdmin
      /** The admin's signature, claiming its key for this organization. */
      readonly possession?: string
    }
  /** Expels an organization. Nobody can act for it afterwards. */
  | { readonly kind: 'expel'; readonly organization: string }
  | { readonly kind: 'roles'; readonly organization: string; readonly roles: readonly Role[] }
  | { readonly kind: 'parameters'; readonly contract: string; readonly values: Json }
  | {
      readonly kind: 'contract'
      readonly contract: string
      readonly version: string
      readonly code: string
      readonly from: number
    }
  /** Deploys an uploaded code file. `code` is its SHA-256. */
  | { readonly kind: 'code'; readonly contract: string; readonly version: string; readonly code: string }
  /** Retires a deployed contract. Its state is kept. */
  | { readonly kind: 'retire'; readonly contract: string }
  /** Cancels a contract's approved version switches that are more than a consensus window ahead. */
  | { readonly kind: 'cancel-switch'; readonly contract: string }
  /**
   * Stops an organization from enrolling or rotating keys. After the delay, all its keys are retired and the new admin
   * takes over.
   */
  | {
      readonly kind: 'replace-admin'
      readonly organization: string
      readonly admin: NewAdmin
      /** The admin's signature, proving possession of its key. */
      readonly possession: string
      readonly delayMs: number
    }
  /** Cancels a `replace-admin` during its delay. */
  | { readonly kind: 'keep-admins'; readonly organization: string }

/** Status of a proposal. It is `void` if its changes can no longer be applied. */
export type ProposalStatus = 'open' | 'approved' | 'rejected' | 'withdrawn' | 'void'

/** A proposal with its votes. */
export type ProposalRecord = {
  readonly id: number
  readonly title: string
  readonly organization: string
  readonly changes: readonly Change[]
  readonly expiresMs: number
  readonly proposed: { readonly height: number; readonly timeMs: number }
  /** The organizations that voted for the proposal (`approvals`) and against it (`rejections`), sorted by id. */
  readonly approvals: readonly string[]
  readonly rejections: readonly string[]
  readonly status: ProposalStatus
}

/** The id counters and the open proposals. */
export type RegisterRecord = {
  readonly proposals: number
  readonly replicas: number
  /** Id of the newest view. */
  readonly view: number
  /** Open proposals with their expiry times, sorted by id. Expired ones stay listed until the next proposal is made. */
  readonly open: readonly { readonly id: number; readonly organization: string; readonly expiresMs: number }[]
}

/** Contract settings approved by vote. */
export type ParametersRecord = {
  readonly values: Json
  readonly proposal: number
  readonly set: { readonly height: number; readonly timeMs: number }
}

/** A contract's approved versions, sorted by first height. */
export type VersionsRecord = readonly ApprovedVersion[]

/** A contract version approved by vote. */
export type ApprovedVersion = {
  readonly version: string
  /** The version's code hash. A replica stops if its installed copy of this version has a different code hash. */
  readonly code: string
  readonly from: number
  readonly proposal: number
}

/**
 * A replica that an open proposal would add, or whose key it would replace. A new replica may fetch blocks once
 * the proposal has enough approvals. It takes effect only once the replica has caught up and signed a statement with the
 * new key.
 */
export type CandidateRecord = {
  readonly proposal: number
  readonly replica: ReplicaRecord
  /** The newest block that the candidate reports having reached. */
  readonly ready?: { readonly height: number; readonly timeMs: number }
}

/** All candidates, in the order of their proposals. */
export type CandidatesRecord = readonly CandidateRecord[]

const ID_DIGITS = 8

/** Pads ids so that keys sort numerically. */
const padded = (id: number): string => String(id).padStart(ID_DIGITS, '0')

export const register = cell<RegisterRecord>('register', { proposals: 0, replicas: 0, view: 0, open: [] })
export const candidateList = cell<CandidatesRecord>('candidates', [])
export const views = table<ViewRecord, number>('views', padded)
export const proposals = table<ProposalRecord, number>('proposals', padded)
/** Each replica's announced consensus key for the next view. */
export const nextKeys = table<string, ReplicaId>('next-keys', padded)
/** Every consensus key that was ever announced or included in a view. None may be used twice. */
export const usedKeys = table<{ readonly replica: ReplicaId }>('keys')
/** Approved versions, keyed by contract name. */
export const contractVersions = table<VersionsRecord>('contracts')
/** Approved settings, keyed by contract name. */
export const contractSettings = table<ParametersRecord>('parameters')

/** Returns the `governance` state key that records whether a consensus key has been used. */
export const usedKeyKey = (consensusKey: string): string => usedKeys.key(consensusKey)

/** Converts a scheduled view into a record. */
export function viewRecord({ view, from, bounds }: ScheduledView): ViewRecord {
  return { id: view.id, from, replicas: view.replicas.map(replicaRecord), bounds }
}

export function scheduledView({ id, from, replicas, bounds }: ViewRecord): ScheduledView {
  return { view: { id, replicas }, from, bounds }
}

const replicaRecord = ({ id, organization, consensusKey, peerId, addresses }: ReplicaInfo): ReplicaRecord => ({
  id,
  organization,
  consensusKey,
  peerId,
  addresses,
})

/** Casts records whose types TypeScript does not accept as JSON. */
export const asJson = (value: object): Json => value as Json

/** Full state keys, for replicas and clients. */
export const governanceKeys = {
  views: `${GOVERNANCE}/${views.prefix}`,
  /** Returns the state key of a view. */
  view: (id: number): string => `${GOVERNANCE}/${views.key(id)}`,
  /** Returns the state key of a proposal. */
  proposal: (id: number): string => `${GOVERNANCE}/${proposals.key(id)}`,
  candidates: `${GOVERNANCE}/${candidateList.key}`,
  register: `${GOVERNANCE}/${register.key}`,
  /** Returns the state key of a replica's next consensus key. */
  nextKey: (replica: ReplicaId): string => `${GOVERNANCE}/${nextKeys.key(replica)}`,
} as const
