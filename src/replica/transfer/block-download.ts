import { KIB, MIB } from '../../base/units.js'
import { FETCH_HELD_MAX } from '../../protocol/codec/frame.js'
import type { Clock, Transport } from '../../protocol/ports.js'
import {
  type BlockRecord,
  difference,
  type Height,
  type HeightRange,
  heightsFrom,
  LIMITS,
  type ReplicaId,
  type TimeMs,
} from '../../protocol/types/index.js'
import type { ReplicaModules } from '../context.js'
import type { BatchStore } from '../intake/batch-store.js'
import { sendFrame } from '../send-frame.js'
import type { PeerStatuses } from '../status/peer-statuses.js'
import type { BlockAdopter } from './block-adopter.js'
import { type PeerSpeeds, PULLS_MAX, type Pull } from './peer-speeds.js'
import type { SnapshotTransfer } from './snapshot-transfer.js'

/** Number of blocks in the first request to a peer, before block sizes are known. */
const FIRST_BLOCKS = 4
/** How many blocks ahead of the next needed one a request may start. */
const AHEAD_BLOCKS_MAX = 2 * PULLS_MAX * LIMITS.fetchBlocksMax
/**
 * Maximum total size of the downloaded blocks that wait for earlier ones or for execution.
 * @limit bytes. Beyond the limit: Requests must start at the next needed block. At twice this size, replies further
 * ahead are dropped.
 */
const BUFFERED_BYTES_MAX = 16 * MIB
/** Extra memory charged per buffered reply, in bytes, because its frame may keep a whole socket read buffer alive. */
const REPLY_OVERHEAD_BYTES = 64 * KIB
/**
 * How long a silent, slow or lying peer is avoided, in ms. During that time, it is asked only if no reliable peer
 * offers the next needed block.
 */
const AVOID_MS = 10_000
/** Time for which a peer is not asked at all after a useless reply, in ms. */
const PAUSE_MS = 1_000
/** Interval between requests during a snapshot transfer, which will probably make the blocks unnecessary, in ms. */
const DURING_SNAPSHOT_MS = 5_000
/**
 * Limits duplicate downloads. A peer may send extra blocks to end its reply on a certificate, and those overlap the
 * next request. So a request asks for at least this many times the peer's usual number of extra blocks
 * (`Source.overlap`), as far as the gap and `LIMITS.fetchBlocksMax` allow.
 */
const OVERLAP_FACTOR = 8

export interface BlockDownloadModules extends Pick<ReplicaModules, 'counters' | 'logger'> {
  readonly adopter: Pick<BlockAdopter, 'adopt' | 'isReady' | 'next'>
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly peers: Pick<PeerStatuses, 'all'>
  readonly speeds: PeerSpeeds
  readonly store: Pick<BatchStore, 'digests'>
  readonly transfer: Pick<SnapshotTransfer, 'height'>
  readonly transport: Pick<Transport, 'connected' | 'send'>
}

interface Request extends HeightRange {
  readonly pull: Pull
  isLate: boolean
}

interface Source {
  readonly peer: ReplicaId
  request: Request | undefined
  /** Sequence number of the last request to this peer. The peer with the lowest number is asked first. */
  turn: number
  avoidedUntilMs: TimeMs
  pausedUntilMs: TimeMs
  /**
   * Moving average of the extra blocks that this peer sends beyond the requested range, in order to end on a
   * certificate.
   */
  overlap: number
}

/** An unverified reply. Its range covers the records that have a body. */
interface Buffered extends HeightRange {
  readonly source: Source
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
 * Invariants:
 * - Each peer has at most one tracked request. If it is late, its range may also be requested elsewhere.
 * - Only requested replies are buffered, and their total size is bounded.
 */
export class BlockDownload {
  readonly #modules: BlockDownloadModules
  readonly #sources = new Map<ReplicaId, Source>()
  readonly #buffered = new Set<Buffered>()
  #turns = 0
  #askedMs = Number.NEGATIVE_INFINITY

  constructor(modules: BlockDownloadModules) {
    this.#modules = modules
  }

  /**
   * Requests the missing blocks that are neither buffered nor in flight. The core repeats this call for as long as it
   * is behind.
   */
  request(from: readonly ReplicaId[]): void {
    const { clock, speeds, transfer, transport } = this.#modules
    const nowMs = clock.monotonicMs()
    this.drain()
    this.#expire()
    const connected = transport.connected()
    const sources = from.filter((peer) => connected.includes(peer)).map((peer) => this.#source(peer))
    const reliable = sources.filter((source) => !this.#isAvoided(source) && this.#offers(source))
    const choices = reliable.length > 0 ? reliable : sources
    for (const source of choices.sort((a, b) => a.turn - b.turn)) {
      if (transfer.height !== undefined && nowMs - this.#askedMs < DURING_SNAPSHOT_MS) return
      const { request, pausedUntilMs } = source
      const isFree = request === undefined || (request.isLate && speeds.isLost(request.pull))
      if (!isFree || nowMs < pausedUntilMs) continue
      // Count only requests that went to the chosen peers and are not late. A peer that advertises blocks and withholds
      // them must not delay a request to another peer (rule O2).
      const awaited = choices.flatMap((other) => (other.request?.isLate === false ? [other.request] : []))
      if (awaited.length >= PULLS_MAX) return
      const gap = this.#firstGap(awaited)
      if (gap === undefined) return
      if (this.#offers(source, gap.from)) this.#ask(source, gap)
    }
  }

  /**
   * Handles a peer's blocks, even if they arrive late.
   * @param bytes size of the reply frame
   */
  onReply(peer: ReplicaId, records: readonly BlockRecord[], bytes: number): void {
    const { adopter, counters, speeds } = this.#modules
    const source = this.#sources.get(peer)
    const request = source?.request
    const from = records[0]?.sealed.header.height
    counters.add('catch-up.bytes', bytes)
    // Try unrequested blocks immediately, but do not buffer them.
    if (source === undefined || request === undefined || from !== request.from) {
      adopter.adopt(peer, records)
      return
    }
    const count = Math.max(1, records.filter(({ body }) => body.length > 0).length)
    const to = from + count - 1
    source.request = undefined
    source.overlap += (Math.max(0, to - request.to) - source.overlap) / 4
    speeds.finish(request.pull, 'block', count, bytes)
    if (speeds.isSlow(peer)) this.#avoid(source, 'slow')
    if (from <= adopter.next || this.#bufferedBytes() < 2 * BUFFERED_BYTES_MAX)
      this.#buffered.add({ from, to, source, records, bytes: bytes + REPLY_OVERHEAD_BYTES })
    this.drain()
  }

  /** Passes the buffered replies that continue the chain to the adopter, and drops those that are no longer needed. */
  drain(): void {
    const { adopter, clock } = this.#modules
    if (this.#buffered.size === 0) return
    while (adopter.isReady) {
      const { next } = adopter
      const reply = [...this.#buffered].find(({ from }) => from <= next)
      if (reply === undefined) return
      if (reply.to < next) {
        this.#buffered.delete(reply)
      } else if (reply.triedAt === next) {
        for (const other of this.#buffered) if (other.source === reply.source) this.#buffered.delete(other)
        reply.source.pausedUntilMs = clock.monotonicMs() + PAUSE_MS
        this.#avoid(reply.source, 'useless')
      } else {
        reply.triedAt = next
        adopter.adopt(reply.source.peer, reply.records)
      }
    }
  }

  /** Drains the buffer, and forgets peers that have gone. Called periodically. */
  tick(): void {
    this.drain()
    for (const peer of this.#sources.keys()) if (!this.#modules.peers.all.has(peer)) this.#sources.delete(peer)
  }

  #expire(): void {
    const { speeds } = this.#modules
    const sources = [...this.#sources.values()]
    const overdue = sources.filter(({ request }) => request?.isLate === true && !speeds.isLost(request.pull)).length
    for (const source of sources) {
      const { request } = source
      if (request === undefined || request.isLate || !speeds.isLate(request.pull, overdue)) continue
      request.isLate = true
      this.#avoid(source, 'late')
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
   * Requests the start of a gap from a peer. The range may go beyond the peer's reported height, since the peer may
   * have advanced in the meantime.
   */
  #ask(source: Source, { from, to: last }: HeightRange): void {
    const { speeds, store } = this.#modules
    const { peer, overlap } = source
    const count = Math.max(speeds.countFor(peer, 'block') ?? FIRST_BLOCKS, Math.round(OVERLAP_FACTOR * overlap))
    const to = Math.min(last, from + Math.min(count, LIMITS.fetchBlocksMax) - 1)
    this.#turns += 1
    source.turn = this.#turns
    source.request = { from, to, pull: speeds.begin(peer), isLate: false }
    this.#askedMs = source.request.pull.sentMs
    const request = { batches: [], values: [], fromHeight: from, toHeight: to, held: store.digests(FETCH_HELD_MAX) }
    sendFrame(this.#modules, [peer], 'transfer', { kind: 'fetch', request })
  }

  #offers({ peer }: Source, height: Height = this.#modules.adopter.next): boolean {
    return (this.#modules.peers.all.get(peer)?.status.final ?? 0) >= height
  }

  #bufferedBytes(): number {
    return [...this.#buffered].reduce((sum, { bytes }) => sum + bytes, 0)
  }

  #isAvoided({ avoidedUntilMs, request }: Source): boolean {
    const { clock, speeds } = this.#modules
    return clock.monotonicMs() < avoidedUntilMs || (request?.isLate === true && !speeds.isLost(request.pull))
  }

  #avoid(source: Source, reply: 'late' | 'slow' | 'useless'): void {
    const { clock, counters, logger } = this.#modules
    const nowMs = clock.monotonicMs()
    counters.add('catch-up.peers-avoided')
    if (nowMs >= source.avoidedUntilMs)
      logger.info({ peer: source.peer, reply }, 'stopped downloading blocks from a peer for a while')
    source.avoidedUntilMs = nowMs + AVOID_MS
  }

  #source(peer: ReplicaId): Source {
    const known = this.#sources.get(peer)
    if (known !== undefined) return known
    const source: Source = { peer, request: undefined, turn: 0, avoidedUntilMs: 0, pausedUntilMs: 0, overlap: 0 }
    this.#sources.set(peer, source)
    return source
  }
}
