import type { Writable } from '../../base/writable.js'
import {
  type Abstention,
  areHeightRanges,
  type BrokenLink,
  type FinalityCertificate,
  type Height,
  type HeightRange,
  type HeightRanges,
  type HeldLane,
  LIMITS,
  type PeerStatus,
  type ReplicaId,
  type RoundTrip,
} from '../types/index.js'
import { certificateToWire, finalityFromWire } from './block.js'
import type { ReadyStatement } from './ready-statement.js'
import { type Release, releaseFromWire, releaseToWire } from './release.js'
import { digestBytes, isCount, toDigest } from './statements.js'
import type { wire } from './wire.js'

/** State of a replica: the core's status and the additions of its runtime. */
export interface Status extends PeerStatus {
  /** First height from which it holds every block. */
  readonly oldest: Height
  /** Height of the newest snapshot that it serves; 0 if there is none. */
  readonly snapshot: Height
  /** Certificate of `final`, for a replica that may believe only proofs; unverified. */
  readonly finality?: FinalityCertificate
  /** A number to echo at once, which measures the round trip. */
  readonly ping?: number
  /** Identifies the process: random since its start; 0 if it does not say (rule T5). */
  readonly instance: number
  /** Processes that alternate under one key, as observed by the sender. */
  readonly twins: readonly Twin[]
  /** What the sender measured to each peer. It is for people, and unproven. */
  readonly roundTrips: readonly RoundTrip[]
  /** Sent by a replica that is about to join, once it has caught up. */
  readonly ready?: SignedReady
  /** Absent if the sender runs release 0.1.0. */
  readonly release?: Release
  /** Absent if the sender runs a release up to 0.6.0. */
  readonly history?: HistoryClaim
  /** A disk operation has not returned. It is for operators, and no protocol rule depends on it. */
  readonly diskHung?: boolean
}

/** Maximum number of gaps in a status. */
export const GAPS_CLAIMED_MAX = 16

/** Which blocks a replica says that it holds and wants (rules H2 and H3). */
export interface HistoryClaim {
  /** It never prunes by itself. */
  readonly isFull: boolean
  /** It wants no block below this height. */
  readonly floor: Height
  /** The tip of its ledger. */
  readonly written: Height
  /** The blocks below the tip that it lacks. */
  readonly gaps: HeightRanges
}

/** One of several processes that claim to be this replica (rule T5). */
export interface Twin {
  readonly replica: ReplicaId
  readonly instance: number
}

export interface SignedReady extends Omit<ReadyStatement, 'replica'> {
  /** 64 bytes, made with the consensus key that the proposal names; unverified. */
  readonly signature: Uint8Array
}

const ABSTENTIONS: readonly (Abstention | undefined)[] = [undefined, 'barred', 'lost', 'following', 'asking', 'twin']

/** A replica that names no oldest block holds all blocks; one that names no snapshot serves none. */
export function statusToWire(status: Status): wire.Status.$Properties {
  const { finality, history, links, ready, release } = status
  return {
    view: status.view,
    regency: status.regency,
    requested: status.requested,
    executed: status.executed,
    final: status.final,
    oldest: status.oldest,
    snapshot: status.snapshot,
    abstention: ABSTENTIONS.indexOf(status.abstention),
    abstainsUntil: status.abstainsUntil,
    awaitsSync: status.awaitsSync,
    roundTripMs: status.roundTripMs,
    ping: status.ping ?? null,
    release: release === undefined ? null : releaseToWire(release),
    history: history === undefined ? null : { ...history, gaps: history.gaps as HeightRange[] },
    links: links === undefined ? null : { broken: links.broken as BrokenLink[] },
    diskHung: status.diskHung ?? null,
    instance: status.instance,
    lanes: status.lanes as HeldLane[],
    twins: status.twins as Twin[],
    roundTrips: status.roundTrips as RoundTrip[],
    finality: finality === undefined ? null : certificateToWire(finality),
    ready: ready === undefined ? null : { ...ready, header: digestBytes(ready.header) },
  } satisfies Record<keyof Status, unknown>
}

/** Checks the bounds of a status. Returns `undefined` if it is malformed. */
export function statusFromWire(carried: wire.Status): Status | undefined {
  const { view, regency, requested, executed, final, oldest, snapshot } = carried
  const { abstainsUntil, awaitsSync, roundTripMs, ping, instance } = carried
  const counts = [
    view,
    regency,
    requested,
    executed,
    final,
    oldest,
    snapshot,
    abstainsUntil,
    roundTripMs,
    ping,
    instance,
  ]
  if (!counts.every(isCount)) return undefined
  const lanes = decodeLanes(carried.lanes)
  const twins = decodeTwins(carried.twins)
  const roundTrips = decodeRoundTrips(carried.roundTrips)
  if (lanes === undefined || twins === undefined || roundTrips === undefined) return undefined
  const finality = finalityFromWire(carried.finality)
  if (carried.finality && finality?.cid !== final) return undefined
  const ready = decodeReady(carried.ready)
  if (carried.ready && ready === undefined) return undefined
  const release = carried.release ? releaseFromWire(carried.release) : undefined
  if (carried.release && release === undefined) return undefined
  const history = carried.history ? decodeHistory(carried.history as wire.History) : undefined
  if (carried.history && history === undefined) return undefined
  const broken = (carried.links?.broken ?? []) as readonly BrokenLink[]
  if (broken.length > LIMITS.replicasMax) return undefined
  const status: Writable<Status> = {
    view,
    regency,
    requested,
    executed,
    final,
    oldest,
    snapshot,
    abstainsUntil,
    awaitsSync,
    roundTripMs,
    instance,
    lanes,
    twins,
    roundTrips,
  }
  const abstention = ABSTENTIONS[carried.abstention]
  if (ping !== 0) status.ping = ping
  if (abstention !== undefined) status.abstention = abstention
  if (finality !== undefined) status.finality = finality
  if (ready !== undefined) status.ready = ready
  if (release !== undefined) status.release = release
  if (history !== undefined) status.history = history
  if (carried.diskHung) status.diskHung = true
  if (carried.links) status.links = { broken: broken.map(({ replica, via }) => ({ replica, via })) }
  return status
}

function decodeHistory({ isFull, floor, written, gaps: carried }: wire.History): HistoryClaim | undefined {
  if (carried.length > GAPS_CLAIMED_MAX || !isCount(floor) || !isCount(written)) return undefined
  const gaps = (carried as readonly HeightRange[]).map(({ from, to }) => ({ from, to }))
  return areHeightRanges(gaps) ? { isFull, floor, written, gaps } : undefined
}

function decodeReady(carried: wire.Status.$Properties['ready']): SignedReady | undefined {
  const { height = -1, timeMs = -1, header: bytes, signature } = (carried ?? {}) as Partial<wire.Ready>
  const header = bytes && toDigest(bytes)
  if (!isCount(height) || !isCount(timeMs) || header === undefined || signature?.length !== 64) return undefined
  return { height, timeMs, header, signature }
}

function decodeLanes(carried: wire.Status.$Properties['lanes']): readonly HeldLane[] | undefined {
  if ((carried?.length ?? 0) > LIMITS.replicasMax) return undefined
  const lanes = (carried ?? []).map((held) => {
    const { lane = 0, incarnation = 0, number = 0 } = held as Partial<HeldLane>
    return { lane, incarnation, number }
  })
  return lanes.every(({ incarnation, number }) => isCount(incarnation) && isCount(number)) ? lanes : undefined
}

/** Two per member, because it takes two processes. */
function decodeTwins(carried: wire.Status.$Properties['twins']): readonly Twin[] | undefined {
  if ((carried?.length ?? 0) > 2 * LIMITS.replicasMax) return undefined
  const twins = (carried ?? []).map((twin) => {
    const { replica = 0, instance = 0 } = twin as Partial<Twin>
    return { replica, instance }
  })
  return twins.every(({ instance }) => isCount(instance)) ? twins : undefined
}

/** Longer round trips do not count, ms. */
export const ROUND_TRIP_MS_MAX = 30_000

/** At most one per replica. */
function decodeRoundTrips(carried: wire.Status.$Properties['roundTrips']): readonly RoundTrip[] | undefined {
  if ((carried?.length ?? 0) > LIMITS.replicasMax) return undefined
  const roundTrips = (carried ?? []).map((one) => {
    const { replica = 0, ms = 0 } = one as Partial<RoundTrip>
    return { replica, ms }
  })
  const replicas = new Set(roundTrips.map(({ replica }) => replica))
  if (replicas.size < roundTrips.length || roundTrips.some(({ ms }) => ms > ROUND_TRIP_MS_MAX)) return undefined
  return roundTrips
}
