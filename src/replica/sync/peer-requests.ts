import { memoize } from '../../base/memoize.ts'
import type { CheckpointRequest } from '../../protocol/codec/checkpoint-frames.ts'
import { purposeOf } from '../../protocol/codec/download.ts'
import { encodeFrame, type FetchRequest, type Frame, type SnapshotRequest } from '../../protocol/codec/frame.ts'
import type { TrafficClass } from '../../protocol/ports.ts'
import { type Digest, LIMITS, type ReplicaId } from '../../protocol/types/index.ts'
import { Deflater } from '../common/deflation.ts'
import { HighWaterMark, ServedParts, transportMs } from '../peering/index.ts'
import type { CheckpointServer } from './checkpoints/checkpoint-server.ts'
import type { Dependencies } from './dependencies.ts'
import { CHUNK_READ_MS } from './timing.ts'
import { answerFetch } from './transfer/answer-fetch.ts'
import type { ReplyPacer } from './transfer/reply-pacer.ts'
import type { SnapshotLeases } from './transfer/snapshot-leases.ts'
import type { SnapshotServer } from './transfer/snapshot-server.ts'

/**
 * Maximum size of the blocks in a reply to a non-voter. Smaller replies block the voter's main thread for less time
 * (rule O3).
 */
const NON_VOTER_ANSWER_BYTES_MAX = 1024 * 1024

export interface PeerRequestsModules extends Dependencies {
  readonly checkpointServer: CheckpointServer
  readonly leases: SnapshotLeases
  readonly pacer: ReplyPacer
  readonly snapshots: SnapshotServer
}

/**
 * Serves peers' requests for batches, blocks, snapshots and checkpoints, and charges each peer for its replies.
 *
 * Invariant: blocks, snapshots and checkpoints always go through the pacer, while a voter's requests for only batches and values
 * never do.
 */
export class PeerRequests {
  readonly #modules: PeerRequestsModules
  readonly #answerBytesMax: number
  readonly #servedBlocks = memoize((_: ReplicaId) => new HighWaterMark())
  readonly #servedParts = memoize((_: ReplicaId) => new ServedParts())
  readonly #deflaterOf = memoize((_: ReplicaId) => new Deflater())

  constructor(modules: PeerRequestsModules, answerBytesMax: number = LIMITS.fetchReplyBytesMax) {
    this.#modules = modules
    this.#answerBytesMax = answerBytesMax
  }

  fetch(from: ReplicaId, traffic: TrafficClass, { request }: Extract<Frame, { kind: 'fetch' }>): void {
    const serve = (bytesMax: number): number => this.#serveFetch(from, traffic, request, bytesMax)
    // Serve a voter's request for batches and values immediately, because the voter may need them before it can vote.
    if (request.fromHeight === 0 && !this.#modules.ordering.roles.onlyReads(from)) serve(0)
    else this.#modules.pacer.submit(from, 'catch-up', serve)
  }

  /**
   * Serves a fetch. A voter is not charged CPU time for blocks that it receives for the first time (rule P3).
   * @returns the size of the reply, in bytes
   */
  #serveFetch(from: ReplicaId, traffic: TrafficClass, request: FetchRequest, pacedBytes: number): number {
    const { peering, ordering, execution, report, transport } = this.#modules
    const elapsedMs = peering.time.stopwatch()
    const lastHeight = ordering.roles.lastHeightFor(from)
    const allowed =
      lastHeight === undefined
        ? { ...request, batches: this.#batchesToSend(from, request.batches) }
        : { ...request, batches: [], values: [], toHeight: Math.min(request.toHeight, lastHeight) }
    const bytesMax = Math.min(
      pacedBytes,
      this.#answerBytesMax,
      peering.time.sharesBudget(from) ? NON_VOTER_ANSWER_BYTES_MAX : Infinity,
    )
    const answered = answerFetch(
      allowed,
      { store: execution.store, core: ordering.cores.core, chain: execution.chain },
      this.#modules.context.sha256,
      bytesMax,
    )
    if (request.batches.length > 0)
      report({ kind: 'input', input: { kind: 'fetched', from, batches: request.batches } })
    if (answered === undefined) {
      peering.time.charge(from, 'pulls', elapsedMs(0))
      return 0
    }
    const bytes = encodeFrame({ kind: 'reply', reply: answered.reply })
    const handled = Math.max(bytes.length, answered.readBytes)
    peering.budgets.charge(from, 'pulls', { bytes: handled })
    const { batches, blocks } = answered.reply
    const last = blocks.findLast(({ body }) => body.length > 0)?.sealed.header.height
    const isFirst =
      last !== undefined && batches.length === 0 && this.#servedBlocks(from).advance(request.fromHeight, last)
    const packed = this.#pack(from, bytes)
    const ms = elapsedMs(handled) + transportMs(handled)
    if (isFirst) peering.time.chargeUseful(from, ms)
    else peering.time.charge(from, 'pulls', ms)
    const isSent = transport.send(from, traffic, packed)
    if (isSent) this.#modules.ordering.uplink.served(from, allowed.batches.slice(0, batches.length))
    if (last !== undefined) report({ kind: 'blocks-served', peer: from, height: last })
    return bytes.length
  }

  /** Compresses a reply if the line is the limit (rule L9). */
  #pack(peer: ReplicaId, reply: Uint8Array): Uint8Array {
    const { counters, ordering, pacer } = this.#modules
    const isSlow = pacer.isSlow(peer) || ordering.uplink.mode !== 'whole'
    if (!isSlow) return reply
    const packed = this.#deflaterOf(peer).pack(reply)
    counters.add('bytes.saved', reply.length - packed.length)
    return packed
  }

  /** Returns the requested batches that this replica holds, except those already in transit to the peer (rule L9). */
  #batchesToSend(peer: ReplicaId, requested: readonly Digest[]): readonly Digest[] {
    const { execution, ordering } = this.#modules
    return [...new Set(requested)].filter(
      (digest) => execution.store.encoded(digest) !== undefined && !ordering.uplink.isInTransit(peer, digest),
    )
  }

  /**
   * Queues a snapshot request. Reading from a voter continues meanwhile, because the snapshot server limits its
   * concurrent replies. Reading from a non-voter pauses, so that the non-voter cannot occupy all of the server's reply
   * slots before it is charged. Manifest requests never pause reading, because they can take too long.
   */
  snapshot(from: ReplicaId, frame: Extract<Frame, { kind: 'snapshot-request' }>): void | Promise<void> {
    const { leases, pacer, peering, report, snapshots } = this.#modules
    const { request } = frame
    const purpose = purposeOf(frame)
    let answering: Promise<number> | undefined
    pacer.submit(from, purpose === 'repair' ? `repair ${request.toHeight}` : purpose, (bytesMax) => {
      // Renew before answering, because a snapshot can be superseded while its manifest is being built.
      if (purpose === 'snapshot') leases.renew(from, request.height === 0 ? snapshots.newest() : request.height)
      answering = this.#serveSnapshot(from, request, bytesMax).catch((error: unknown) => {
        report({ kind: 'failed', error })
        return 0
      })
      return answering
    })
    const isManifest = request.manifest && request.fromHeight === 0 && request.fromReceipt === undefined
    return peering.time.sharesBudget(from) && !isManifest ? answering?.then(() => undefined) : undefined
  }

  /** Queues a request for chunks of a service's checkpoint. */
  checkpoint(from: ReplicaId, { request }: Extract<Frame, { kind: 'checkpoint-request' }>): void {
    this.#modules.pacer.submit(from, 'checkpoint', (bytesMax) => this.#serveCheckpoint(from, request, bytesMax))
  }

  /** @returns the size of the reply in bytes, or 0 if there is no reply */
  async #serveCheckpoint(from: ReplicaId, request: CheckpointRequest, bytesMax: number): Promise<number> {
    const { checkpointServer, host, peering, snapshots, transport } = this.#modules
    const chunks = await checkpointServer.answer(from, request, Math.min(bytesMax, this.#answerBytesMax))
    if (!host.health.isRunning) return 0
    const elapsedMs = peering.time.stopwatch()
    const bytes = encodeFrame({ kind: 'checkpoint-reply', reply: { id: request.id, chunks } })
    peering.budgets.charge(from, 'pulls', { bytes: bytes.length })
    const names = request.names.filter((_, index) => (chunks[index]?.length ?? 0) > 0)
    const isFirst = this.#servedParts(from).add(snapshots.newest(), names)
    const packed = this.#pack(from, bytes)
    const ms = CHUNK_READ_MS * Math.max(1, chunks.length) + elapsedMs(bytes.length) + transportMs(bytes.length)
    if (isFirst) peering.time.chargeUseful(from, ms)
    else peering.time.charge(from, 'pulls', ms)
    transport.send(from, 'transfer', packed)
    return bytes.length
  }

  /** @returns the size of the reply in bytes, or 0 if there is no reply */
  async #serveSnapshot(from: ReplicaId, request: SnapshotRequest, bytesMax: number): Promise<number> {
    const { execution, host, peering, snapshots, transport } = this.#modules
    const elapsedMs = peering.time.stopwatch()
    const reply = await snapshots.answer(request, bytesMax)
    if (reply === undefined || !host.health.isRunning) return 0
    const bytes = encodeFrame({ kind: 'snapshot-reply', reply })
    peering.budgets.charge(from, 'pulls', { bytes: bytes.length })
    const heights = reply.blocks.map((_, i) => Math.min(request.toHeight, execution.chain.final) - i)
    const parts = [...heights, ...request.chunks.slice(0, reply.chunks.length)]
    const isFirst = this.#servedParts(from).add(snapshots.newest(), parts)
    const packed = this.#pack(from, bytes)
    const ms = elapsedMs(bytes.length) + transportMs(bytes.length)
    if (isFirst) peering.time.chargeUseful(from, ms)
    else peering.time.charge(from, 'pulls', ms)
    transport.send(from, 'transfer', packed)
    return bytes.length
  }
}
