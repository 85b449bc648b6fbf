import type { Writable } from '../../base/writable.js'
import {
  type Abstention,
  areHeightRanges,
  type BlockRecord,
  type Certificate,
  type Digest,
  type FinalityCertificate,
  type Height,
  type HeightRange,
  type HeightRanges,
  type HeldLane,
  LIMITS,
  type PeerStatus,
  type ReplicaId,
  type TimeMs,
  type ViewId,
} from '../types/index.js'
import { certificateFromWire, certificateToWire, finalityFromWire, recordFromWire, recordToWire } from './block.js'
import { type ComparedBlock, comparedFromWire, comparedToWire } from './compared-block.js'
import type { ReadyStatement } from './ready-statement.js'
import { type Release, releaseFromWire, releaseToWire } from './release.js'
import { isTreePath } from './snapshot.js'
import { digestBytes, isCount, type Sha256, toDigest } from './statements.js'
import { decodeWire, encodeWire, FIELDS_MAX, wire } from './wire.js'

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

export interface RoundTrip {
  readonly replica: ReplicaId
  /** Median of the latest measurements, rounded up. */
  readonly ms: number
}

export interface SignedReady extends Omit<ReadyStatement, 'replica'> {
  /** 64 bytes, made with the consensus key that the proposal names; unverified. */
  readonly signature: Uint8Array
}

export interface FetchRequest {
  readonly batches: readonly Digest[]
  readonly values: readonly Digest[]
  /** First and last height of the requested blocks; 0 for none. */
  readonly fromHeight: Height
  readonly toHeight: Height
  /** Batches that the requester holds. The bodies of the blocks may omit them. */
  readonly held: readonly Digest[]
}

export interface FetchReply {
  /** Encoded batches. */
  readonly batches: readonly Uint8Array[]
  /** Encoded values. */
  readonly values: readonly Uint8Array[]
  readonly blocks: readonly BlockRecord[]
}

export interface SnapshotRequest {
  /** Height of the snapshot; 0 for the newest. */
  readonly height: Height
  readonly manifest: boolean
  /** Paths of chunks. */
  readonly chunks: readonly string[]
  /** First and last height of the blocks requested with their receipts; 0 for none. */
  readonly fromHeight: Height
  readonly toHeight: Height
  /** Requests only receipts of the block `toHeight`, from this one on. The first is 1. */
  readonly fromReceipt?: number
}

export interface SnapshotReply {
  readonly height: Height
  /** Encoded manifest; empty if there is none. */
  readonly manifest: Uint8Array
  /** Encoded chunks. */
  readonly chunks: readonly Uint8Array[]
  /** Encoded blocks with their receipts. */
  readonly blocks: readonly Uint8Array[]
}

/**
 * Messages between two replicas. Envelopes and batches carry their own signatures; everything else relies on the
 * authenticated transport.
 */
export type Frame =
  | { readonly kind: 'envelope'; readonly bytes: Uint8Array }
  | { readonly kind: 'batch'; readonly bytes: Uint8Array }
  | { readonly kind: 'status'; readonly status: Status }
  | { readonly kind: 'fetch'; readonly request: FetchRequest }
  | { readonly kind: 'reply'; readonly reply: FetchReply }
  | { readonly kind: 'snapshot-request'; readonly request: SnapshotRequest }
  | { readonly kind: 'snapshot-reply'; readonly reply: SnapshotReply }
  /** A certificate that answers a vote, or helps a peer that lacks votes. The receiver verifies it. */
  | { readonly kind: 'certificate'; readonly certificate: Certificate }
  /** Encoded STOPs of the quorum that installed a regency (rule R3). */
  | { readonly kind: 'installation'; readonly stops: readonly Uint8Array[] }
  /** Two encoded, contradicting messages of one replica (rule R10). */
  | { readonly kind: 'evidence'; readonly first: Uint8Array; readonly second: Uint8Array }
  /** @property timeMs clock of the sender */
  | { readonly kind: 'pong'; readonly ping: number; readonly timeMs: TimeMs }
  /** Asks which messages the peer holds that the sender signed in this view (rule T1). */
  | { readonly kind: 'ask'; readonly view: ViewId }
  /** Encoded envelopes: the newest ACCEPT and the newest STOPDATA, without proofs. */
  | { readonly kind: 'told'; readonly view: ViewId; readonly envelopes: readonly Uint8Array[] }
  /** An encoded link to a view that began by a recovery, for a replica in the previous view (rule T3). */
  | { readonly kind: 'recovery'; readonly link: Uint8Array }
  /** Asks a peer how it executed the block with this header hash (rule N8). */
  | { readonly kind: 'compare'; readonly height: Height; readonly header: Digest }
  | { readonly kind: 'compared'; readonly block: ComparedBlock }

export function encodeFrame(frame: Frame): Uint8Array {
  switch (frame.kind) {
    case 'envelope':
      return encodeWire(wire.Frame, { envelope: frame.bytes })
    case 'batch':
      return encodeWire(wire.Frame, { batch: frame.bytes })
    case 'status':
      return encodeWire(wire.Frame, { status: statusToWire(frame.status) })
    case 'fetch':
      return encodeWire(wire.Frame, {
        fetch: {
          batches: frame.request.batches.map(digestBytes),
          values: frame.request.values.map(digestBytes),
          fromHeight: frame.request.fromHeight,
          toHeight: frame.request.toHeight,
          held: frame.request.held.map(digestBytes),
        },
      })
    case 'reply':
      return encodeWire(wire.Frame, {
        reply: {
          batches: frame.reply.batches as Uint8Array[],
          values: frame.reply.values as Uint8Array[],
          blocks: frame.reply.blocks.map(recordToWire),
        },
      })
    case 'snapshot-request':
      return encodeWire(wire.Frame, {
        snapshotRequest: { ...frame.request, chunks: frame.request.chunks as string[] },
      })
    case 'snapshot-reply': {
      const { height, manifest, chunks, blocks } = frame.reply
      const reply = { height, manifest, chunks: chunks as Uint8Array[], blocks: blocks as Uint8Array[] }
      return encodeWire(wire.Frame, { snapshotReply: reply })
    }
    case 'certificate':
      return encodeWire(wire.Frame, { certificate: certificateToWire(frame.certificate) })
    case 'installation':
      return encodeWire(wire.Frame, { installation: { stops: frame.stops as Uint8Array[] } })
    case 'evidence':
      return encodeWire(wire.Frame, { evidence: { first: frame.first, second: frame.second } })
    case 'pong':
      return encodeWire(wire.Frame, { pong: frame.ping, pongTimeMs: frame.timeMs })
    case 'ask':
      return encodeWire(wire.Frame, { ask: { view: frame.view } })
    case 'told':
      return encodeWire(wire.Frame, { told: { view: frame.view, envelopes: frame.envelopes as Uint8Array[] } })
    case 'recovery':
      return encodeWire(wire.Frame, { recovery: frame.link })
    case 'compare':
      return encodeWire(wire.Frame, { compare: { height: frame.height, header: digestBytes(frame.header) } })
    case 'compared':
      return encodeWire(wire.Frame, { compared: comparedToWire(frame.block) })
  }
}

const ABSTENTIONS: readonly (Abstention | undefined)[] = [undefined, 'barred', 'lost', 'following', 'asking', 'twin']

/** A replica that names no oldest block holds all blocks; one that names no snapshot serves none. */
function statusToWire(status: Status): wire.Status.$Properties {
  const { finality, history, ready, release } = status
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
    instance: status.instance,
    lanes: status.lanes as HeldLane[],
    twins: status.twins as Twin[],
    roundTrips: status.roundTrips as RoundTrip[],
    finality: finality === undefined ? null : certificateToWire(finality),
    ready: ready === undefined ? null : { ...ready, header: digestBytes(ready.header) },
  } satisfies Record<keyof Status, unknown>
}

/** Decodes a frame and checks its bounds. Returns `undefined` if it is malformed. */
export function decodeFrame(sha256: Sha256, bytes: Uint8Array): Frame | undefined {
  const carried = decodeWire(wire.Frame, bytes, FIELDS_MAX.lists)
  if (carried === undefined) return undefined
  if (carried.envelope) return { kind: 'envelope', bytes: carried.envelope }
  if (carried.batch) return { kind: 'batch', bytes: carried.batch }
  if (carried.status) return decodeStatus(carried.status as wire.Status)
  if (carried.fetch) return decodeFetch(carried.fetch)
  if (carried.reply) return decodeReply(sha256, carried.reply)
  if (carried.snapshotRequest) return decodeSnapshotRequest(carried.snapshotRequest)
  if (carried.snapshotReply) return decodeSnapshotReply(carried.snapshotReply)
  if (carried.certificate) {
    const certificate = certificateFromWire(carried.certificate)
    return certificate && { kind: 'certificate', certificate }
  }
  if (carried.installation) return decodeInstallation(carried.installation)
  if (carried.evidence) {
    const { first = EMPTY, second = EMPTY } = carried.evidence as { first?: Uint8Array; second?: Uint8Array }
    return { kind: 'evidence', first, second }
  }
  if (carried.recovery) return { kind: 'recovery', link: carried.recovery }
  if (carried.pong) {
    const { pong: ping, pongTimeMs: timeMs } = carried
    return isCount(ping) && isCount(timeMs) ? { kind: 'pong', ping, timeMs } : undefined
  }
  if (carried.ask) return { kind: 'ask', view: carried.ask.view ?? 0 }
  if (carried.told) return decodeTold(carried.told)
  if (carried.compare) return decodeCompare(carried.compare)
  if (carried.compared) {
    const block = comparedFromWire(carried.compared)
    return block && { kind: 'compared', block }
  }
  return undefined
}

const EMPTY = new Uint8Array()

function decodeInstallation({ stops }: wire.Installation.$Properties): Frame | undefined {
  return (stops?.length ?? 0) > LIMITS.replicasMax ? undefined : { kind: 'installation', stops: stops ?? [] }
}

/** At most one ACCEPT and one STOPDATA. */
const TOLD_ENVELOPES_MAX = 2

function decodeTold({ view, envelopes }: wire.Told.$Properties): Frame | undefined {
  if ((envelopes?.length ?? 0) > TOLD_ENVELOPES_MAX) return undefined
  return { kind: 'told', view: view ?? 0, envelopes: envelopes ?? [] }
}

function decodeCompare(carried: wire.Compare.$Properties): Frame | undefined {
  const { height = 0, header: bytes = EMPTY } = carried as Partial<wire.Compare>
  const header = toDigest(bytes)
  return header === undefined || !isCount(height) ? undefined : { kind: 'compare', height, header }
}

function decodeStatus(carried: wire.Status): Frame | undefined {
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
  return { kind: 'status', status }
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

/** Maximum number of held batches that a fetch of blocks names. */
export const FETCH_HELD_MAX = 1_024

function decodeFetch(carried: wire.FetchRequest.$Properties): Frame | undefined {
  const batches = digests(carried.batches, LIMITS.fetchItemsMax)
  const values = digests(carried.values, LIMITS.fetchItemsMax)
  const held = digests(carried.held, FETCH_HELD_MAX)
  const fromHeight = (carried.fromHeight as number | null) ?? 0
  const toHeight = (carried.toHeight as number | null) ?? 0
  if (batches === undefined || values === undefined || held === undefined) return undefined
  if (!isCount(fromHeight) || !isCount(toHeight)) return undefined
  return { kind: 'fetch', request: { batches, values, fromHeight, toHeight, held } }
}

function digests(carried: readonly Uint8Array[] | null | undefined, max: number): readonly Digest[] | undefined {
  if ((carried?.length ?? 0) > max) return undefined
  const list = (carried ?? []).map(toDigest)
  if (list.includes(undefined)) return undefined
  return list as readonly Digest[]
}

function decodeReply(sha256: Sha256, carried: wire.FetchReply.$Properties): Frame | undefined {
  const { batches, values, blocks } = carried
  if ((batches?.length ?? 0) > LIMITS.fetchItemsMax || (values?.length ?? 0) > LIMITS.fetchItemsMax) return undefined
  if ((blocks?.length ?? 0) > LIMITS.fetchBlocksMax) return undefined
  const records: BlockRecord[] = []
  for (const block of blocks ?? []) {
    const record = recordFromWire(sha256, block)
    if (record === undefined) return undefined
    records.push(record)
  }
  return { kind: 'reply', reply: { batches: batches ?? [], values: values ?? [], blocks: records } }
}

function decodeSnapshotRequest(carried: wire.SnapshotRequest.$Properties): Frame | undefined {
  const { height = 0, fromHeight = 0, toHeight = 0, fromReceipt } = carried as Record<string, number | undefined>
  const chunks = carried.chunks ?? []
  if (!isCount(height) || !isCount(fromHeight) || !isCount(toHeight)) return undefined
  if (chunks.length > LIMITS.fetchItemsMax || !chunks.every(isTreePath)) return undefined
  return {
    kind: 'snapshot-request',
    request: {
      height,
      manifest: carried.manifest ?? false,
      chunks,
      fromHeight,
      toHeight,
      ...(fromReceipt ? { fromReceipt } : {}),
    },
  }
}

function decodeSnapshotReply(carried: wire.SnapshotReply.$Properties): Frame | undefined {
  const { height = 0 } = carried as { height?: number }
  const { manifest = new Uint8Array(), chunks = [], blocks = [] } = carried as Partial<SnapshotReply>
  if (!isCount(height) || chunks.length > LIMITS.fetchItemsMax || blocks.length > LIMITS.fetchBlocksMax)
    return undefined
  return { kind: 'snapshot-reply', reply: { height, manifest, chunks, blocks } }
}
