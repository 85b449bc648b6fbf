import { KIB, MIB } from '../../../base/units.ts'
import { FETCH_HELD_MAX, type FetchReply } from '../../../protocol/codec/frame.ts'
import {
  type BlockRecord,
  difference,
  type Height,
  type HeightRange,
  heightsFrom,
  LIMITS,
  type ReplicaId,
  type TimeMs,
} from '../../../protocol/types/index.ts'
import type { Dependencies } from '../dependencies.ts'
import type { Demand, Failure, Wanted } from '../fetch-job.ts'
import type { Fetcher, FetchQueue } from '../fetcher.ts'
import { DURING_SNAPSHOT_MS, PEER_BACKOFF_MS, USELESS_BACKOFF_MS } from '../timing.ts'
import type { BlockAdopter } from './block-adopter.ts'
import { itemsOf, type PeerSpeeds, PULLS_MAX } from './peer-speeds.ts'
import type { SnapshotTransfer } from './snapshot-transfer.ts'

/** How many blocks ahead of the next needed one a request may start. */
const AHEAD_BLOCKS_MAX = 2 * PULLS_MAX * LIMITS.fetchBlocksMax
/**
 * Maximum total size of the downloaded blocks that wait for earlier ones or for execution.
 * @bound bytes. Beyond the limit: Requests must start at the next needed block. At twice this size, replies further
 * ahead are dropped.
 */
const BUFFERED_BYTES_MAX = 16 * MIB
/** Extra memory charged per buffered reply, in bytes, because its frame may keep a whole socket read buffer alive. */
const REPLY_OVERHEAD_BYTES = 64 * KIB
/**
 * Limits duplicate downloads. A peer may send extra blocks to end its reply on a certificate, and those overlap the
 * next request. So a request asks for at least this many times the peer's usual number of extra blocks
 * (`Source.overlap`), as far as the gap and `LIMITS.fetchBlocksMax` allow.
 */
const OVERLAP_FACTOR = 8

export interface BlockDownloadModules
  extends Pick<Dependencies, 'clock' | 'counters' | 'execution' | 'logger' | 'peering' | 'transport'> {
  readonly adopter: Pick<BlockAdopter, 'adopt' | 'isReady' | 'next'>
  readonly fetcher: Fetcher
  readonly speeds: PeerSpeeds
  readonly transfer: Pick<SnapshotTransfer, 'height'>
}

type Request = Wanted & HeightRange

interface Source {
  /** Until then, the peer is asked only if no reliable peer offers the next needed block. */
  avoidedUntilMs: TimeMs
  /**
   * Moving average of the extra blocks that this peer sends beyond the requested range, in order to end on a
   * certificate.
   */
  overlap: number
}

/** An unverified reply. Its range covers the records that have a body. */
interface Buffered extends HeightRange {
  readonly peer: ReplicaId
  readonly records: readonly BlockRecord[]
  readonly bytes: number
  /**
   * The next needed height when this reply was last passed to the adopter. If that height has not advanced since, the
   * reply was useless.
   */
  triedAt?: Height
}

/**
 * Downloads ranges of final blocks from several peers in parallel, and passes them to the adopter in height order
 * (rules O2 and T6).
 *
 * Invariant: only requested replies are buffered, and their total size is bounded.
 */
export class BlockDownload {
  readonly #modules: BlockDownloadModules
  readonly #sources = new Map<ReplicaId, Source>()
  readonly #buffered = new Set<Buffered>()
  readonly #queue: FetchQueue<Request, FetchReply>
  /** The peers that the core last named as sources. */
  #from: readonly ReplicaId[] = []
  #askedMs = Number.NEGATIVE_INFINITY

  constructor(modules: BlockDownloadModules) {
    this.#modules = modules
    this.#queue = modules.fetcher.register<Request, FetchReply>({
      purpose: 'catch-up',
      plan: () => this.#plan(),
      take: (peer, reply, request, bytes) => this.#take(peer, reply, request, bytes),
      penalize: (peer, failure) => this.#penalize(peer, failure),
    })
  }

  /**
   * Requests the missing blocks that are neither buffered nor in flight. The core repeats this call for as long as it
   * is behind.
   */
  request(from: readonly ReplicaId[]): void {
    this.#from = from
    this.#drain()
    this.#queue.poll()
  }

  /** Drains the buffer, and forgets peers that have gone. Called periodically. */
  tick(): void {
    this.#drain()
    for (const peer of this.#sources.keys()) if (!this.#modules.peering.peers.all.has(peer)) this.#sources.delete(peer)
  }

  #plan(): Demand<Request> {
    const connected = this.#modules.transport.connected()
    const sources = this.#from.filter((peer) => connected.includes(peer))
    const reliable = sources.filter((peer) => !this.#isAvoided(peer) && this.#offers(peer))
    const peers = reliable.length > 0 ? reliable : sources
    // Count only requests that went to the chosen peers. A peer that advertises blocks and withholds them must not
    // delay a request to another peer (rule O2).
    return { peers, counted: peers, concurrency: PULLS_MAX, next: (peer, awaited) => this.#next(peer, awaited) }
  }

  /** Handles a peer's blocks, even if they arrive late. */
  #take(peer: ReplicaId, reply: FetchReply, request: Request | undefined, bytes: number): void {
    const { adopter, counters, speeds } = this.#modules
    const records = reply.blocks
    counters.add('catch-up.bytes', bytes)
    // Try unrequested blocks immediately, but do not buffer them.
    if (request === undefined) {
      adopter.adopt(peer, records)
      return
    }
    const { from } = request
    const [, count] = itemsOf({ kind: 'reply', reply })
    const to = from + count - 1
    const source = this.#source(peer)
    source.overlap += (Math.max(0, to - request.to) - source.overlap) / 4
    if (speeds.isSlow(peer)) this.#avoid(peer, 'slow')
    if (from <= adopter.next || this.#bufferedBytes() < 2 * BUFFERED_BYTES_MAX)
      this.#buffered.add({ from, to, peer, records, bytes: bytes + REPLY_OVERHEAD_BYTES })
    this.#drain()
  }

  /** Passes the buffered replies that continue the chain to the adopter, and drops those that are no longer needed. */
  #drain(): void {
    const { adopter } = this.#modules
    if (this.#buffered.size === 0) return
    while (adopter.isReady) {
      const { next } = adopter
      const reply = [...this.#buffered].find(({ from }) => from <= next)
      if (reply === undefined) return
      if (reply.to < next) {
        this.#buffered.delete(reply)
      } else if (reply.triedAt === next) {
        for (const other of this.#buffered) if (other.peer === reply.peer) this.#buffered.delete(other)
        this.#queue.judge(reply.peer, 'useless')
      } else {
        reply.triedAt = next
        adopter.adopt(reply.peer, reply.records)
      }
    }
  }

  #firstGap(awaited: readonly HeightRange[]): HeightRange | undefined {
    const { next } = this.#modules.adopter
    let gaps = heightsFrom(next)
    for (const range of [...awaited, ...this.#buffered]) gaps = difference(gaps, [range])
    const [gap] = gaps
    const ahead = this.#bufferedBytes() < BUFFERED_BYTES_MAX ? AHEAD_BLOCKS_MAX : 0
    return gap !== undefined && gap.from <= next + ahead ? gap : undefined
  }

  /**
   * Requests the start of the first gap. The range may go beyond the peer's reported height, since the peer may
   * have advanced in the meantime.
   */
  #next(peer: ReplicaId, awaited: readonly Request[]): Request | undefined {
    const { clock, execution, speeds, transfer } = this.#modules
    const nowMs = clock.monotonicMs()
    if (transfer.height !== undefined && nowMs - this.#askedMs < DURING_SNAPSHOT_MS) return undefined
    const gap = this.#firstGap(awaited)
    if (gap === undefined || !this.#offers(peer, gap.from)) return undefined
    const { from } = gap
    const count = Math.max(speeds.countFor(peer, 'block'), Math.round(OVERLAP_FACTOR * this.#source(peer).overlap))
    const to = Math.min(gap.to, from + Math.min(count, LIMITS.fetchBlocksMax) - 1)
    this.#askedMs = nowMs
    const request = {
      batches: [],
      values: [],
      fromHeight: from,
      toHeight: to,
      held: execution.store.digests(FETCH_HELD_MAX),
    }
    return { frame: { kind: 'fetch', request }, from, to }
  }

  #offers(peer: ReplicaId, height: Height = this.#modules.adopter.next): boolean {
    return (this.#modules.peering.peers.all.get(peer)?.status.final ?? 0) >= height
  }

  #bufferedBytes(): number {
    return [...this.#buffered].reduce((sum, { bytes }) => sum + bytes, 0)
  }

  #isAvoided(peer: ReplicaId): boolean {
    return this.#modules.clock.monotonicMs() < this.#source(peer).avoidedUntilMs || this.#queue.isOverdue(peer)
  }

  #penalize(peer: ReplicaId, failure: Failure): number {
    this.#avoid(peer, failure === 'useless' ? failure : 'late')
    return failure === 'late' ? 0 : USELESS_BACKOFF_MS
  }

  #avoid(peer: ReplicaId, reply: 'late' | 'slow' | 'useless'): void {
    const { clock, counters, logger } = this.#modules
    const nowMs = clock.monotonicMs()
    const source = this.#source(peer)
    counters.add('catch-up.peers-avoided')
    if (nowMs >= source.avoidedUntilMs)
      logger.info({ peer, reply }, 'stopped downloading blocks from a peer for a while')
    source.avoidedUntilMs = nowMs + PEER_BACKOFF_MS
  }

  #source(peer: ReplicaId): Source {
    const source = this.#sources.get(peer) ?? { avoidedUntilMs: 0, overlap: 0 }
    this.#sources.set(peer, source)
    return source
  }
}
