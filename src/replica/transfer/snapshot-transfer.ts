import { encodeFrame, type SnapshotReply, type SnapshotRequest } from '../../protocol/codec/frame.js'
import type { Status } from '../../protocol/codec/peer-status.js'
import { type ChunkRoot, decodeChunk, isOversized, type SnapshotManifest } from '../../protocol/codec/snapshot.js'
import type { Height, ReplicaId, TimeMs } from '../../protocol/types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import type { Rebase, Report } from '../events.js'
import type { Ingress } from '../intake/ingress.js'
import { openManifest } from './open-manifest.js'
import { SnapshotBlocks } from './snapshot-blocks.js'
import { SnapshotPeers } from './snapshot-peers.js'

/** Time after which a peer that does not answer a fetch is skipped, ms. */
const FETCH_MS_MAX = 5_000
/**
 * A request is late after this multiple of another free peer's last answer time. Then that peer is asked too (rule
 * T6).
 */
const LATE_FACTOR = 4
/** Time before which no request is late, ms. */
const LATE_MS_MIN = 1_000
/** Time to wait for a manifest, ms. The first request makes the peer read its whole state. */
const MANIFEST_MS_MAX = 60_000
/**
 * Time after which a snapshot that some peers lack gives way to the snapshot of the next peer, ms. Its only source may be
 * slow on purpose. The time doubles with each change, so that a large snapshot completes too.
 */
const JOB_MS_MIN = 30_000
/**
 * Maximum number of pending requests, each to another peer. With the limit of a frame, it bounds the memory of a
 * transfer.
 */
const FETCHES_MAX = 4
/** Maximum number of chunks per fetch. The answer is limited by `fetchReplyBytesMax` too. */
const CHUNKS_PER_FETCH_MAX = 16

export interface TransferModules
  extends Pick<ReplicaModules, 'clock' | 'counters' | 'ledger' | 'logger' | 'transport'> {
  readonly ingress: Ingress
  readonly rebase: Rebase
  readonly report: Report
}

type Fetch = { readonly sentMs: TimeMs } & (
  | { readonly kind: 'manifest' }
  | { readonly kind: 'chunks'; readonly roots: readonly ChunkRoot[] }
  | { readonly kind: 'blocks' }
)

/** A transfer whose manifest was verified. */
interface Job {
  readonly manifest: SnapshotManifest
  readonly height: Height
  readonly startedMs: TimeMs
  readonly blocks: SnapshotBlocks
  /** Chunks that no pending fetch covers. */
  missing: ChunkRoot[]
  /** Peers that have no part of the snapshot. */
  readonly without: Set<ReplicaId>
}

/**
 * Fetches a snapshot when blocks are not available. It trusts no peer. A certificate proves the state root, and the
 * chunks in the manifest must yield this root. The manifest proves each chunk, and each header proves the block below
 * it.
 */
export class SnapshotTransfer {
  readonly #context: ReplicaContext
  readonly #modules: TransferModules
  readonly #peers: SnapshotPeers
  readonly #manifestAskedMs = new Map<ReplicaId, TimeMs>()
  /** Duration of the last answer of each peer, ms. */
  readonly #answerMs = new Map<ReplicaId, number>()
  readonly #fetches = new Map<ReplicaId, Fetch>()
  #job: Job | undefined
  #jobMs = JOB_MS_MIN
  /** A reply is being handled, or the snapshot is being adopted. Steps of a transfer do not overlap. */
  #busy = false
  #stopped = false

  /** @param prunes whether this replica prunes old blocks anyway */
  constructor(context: ReplicaContext, modules: TransferModules, prunes: boolean) {
    this.#context = context
    this.#modules = modules
    this.#peers = new SnapshotPeers(context, modules.ledger, prunes)
  }

  onStatus(from: ReplicaId, status: Status): void {
    this.#peers.heard(from, status, this.#modules.clock.monotonicMs())
  }

  /** Height of the snapshot that is being fetched. */
  get height(): Height | undefined {
    return this.#job?.height
  }

  /** Continues the transfer. Called periodically and after each reply. */
  tick(): void {
    if (this.#stopped || this.#busy) return
    const nowMs = this.#modules.clock.monotonicMs()
    this.#expire(nowMs)
    if (this.#job === undefined) {
      if (this.#peers.isNeeded(nowMs)) this.#askManifest(nowMs)
      return
    }
    this.#continue(this.#job, nowMs)
  }

  stop(): void {
    this.#stopped = true
  }

  /** Waits for the current step. */
  async idle(): Promise<void> {
    await this.#turn
  }

  #expire(nowMs: TimeMs): void {
    for (const [peer, fetch] of this.#fetches) {
      if (fetch.kind !== 'manifest' && nowMs - fetch.sentMs >= this.#lateAfterMs(peer, nowMs)) {
        this.#answerMs.set(peer, nowMs - fetch.sentMs)
        this.#settle(peer, fetch)
        this.#modules.counters.add('snapshot.pulls-late')
        continue
      }
      const patienceMs = fetch.kind === 'manifest' ? MANIFEST_MS_MAX : FETCH_MS_MAX
      if (nowMs - fetch.sentMs < patienceMs) continue
      this.#settle(peer, fetch)
      this.#skip(peer)
    }
  }

  /** Returns when a fetch from this peer is late, ms: never, unless another free peer with the snapshot was faster. */
  #lateAfterMs(peer: ReplicaId, nowMs: TimeMs): number {
    const others = this.#free(nowMs)
      .filter(([id]) => id !== peer && !this.#job?.without.has(id))
      .flatMap(([id]) => this.#answerMs.get(id) ?? [])
    return others.length === 0 ? Number.POSITIVE_INFINITY : Math.max(LATE_MS_MIN, LATE_FACTOR * Math.min(...others))
  }

  /** Ends a fetch. Parts that the peer did not return are requested from others. */
  #settle(peer: ReplicaId, fetch: Fetch, brought: ReadonlySet<ChunkRoot> = new Set()): void {
    this.#fetches.delete(peer)
    if (fetch.kind === 'chunks') this.#job?.missing.push(...fetch.roots.filter((root) => !brought.has(root)))
  }

  #skip(peer: ReplicaId, invalid: readonly Uint8Array[] = []): void {
    const bytes = invalid.reduce((sum, { length }) => sum + length, 0)
    this.#peers.skip(peer, this.#modules.clock.monotonicMs(), bytes)
    this.#modules.counters.add('snapshot.peers-skipped')
  }

  /** Returns available peers without a pending fetch. */
  #free(nowMs: TimeMs): readonly (readonly [ReplicaId, Status])[] {
    return this.#peers.available(nowMs).filter(([id]) => !this.#fetches.has(id))
  }

  #askManifest(nowMs: TimeMs): void {
    // A peer may take long to build its manifest. Others are asked in the meantime, so that a peer that does not answer
    // cannot stop the transfer.
    const sent = [...this.#fetches.values()].map(({ sentMs }) => sentMs)
    if (sent.length >= FETCHES_MAX || sent.some((sentMs) => nowMs - sentMs < FETCH_MS_MAX)) return
    const { height } = this.#modules.ledger.tip().header
    const askedMs = ([id]: readonly [ReplicaId, Status]): TimeMs => this.#manifestAskedMs.get(id) ?? 0
    // Starts with the peer that was asked longest ago, so that no peer displaces the others.
    const [next] = this.#free(nowMs)
      .filter(([, { snapshot }]) => snapshot > height)
      .sort((one, other) => askedMs(one) - askedMs(other) || other[1].snapshot - one[1].snapshot)
    if (next === undefined) return
    this.#manifestAskedMs.set(next[0], nowMs)
    this.#fetch(next[0], { kind: 'manifest', sentMs: nowMs }, { manifest: true })
  }

  #fetch(to: ReplicaId, fetch: Fetch, request: Partial<SnapshotRequest>): void {
    const height = this.#job?.height ?? 0
    const whole = { height, manifest: false, chunks: [], fromHeight: 0, toHeight: 0, ...request }
    this.#fetches.set(to, fetch)
    const frame = encodeFrame({ kind: 'snapshot-request', request: whole })
    const isSent = this.#modules.transport.send(to, 'transfer', frame)
    if (isSent) return
    this.#settle(to, fetch)
    this.#skip(to)
  }

  /** Requests missing parts from free peers. Adopts the snapshot if it is complete. */
  #continue(job: Job, nowMs: TimeMs): void {
    if (job.height <= this.#modules.ledger.tip().header.height) {
      this.#abandon(job, 'blocks were faster')
      return
    }
    const first = job.blocks.first
    if (job.missing.length === 0 && this.#fetches.size === 0 && first !== undefined) {
      void this.#exclusive(() => this.#adopt(job, first))
      return
    }
    if (job.without.size > 0 && nowMs - job.startedMs >= this.#jobMs) {
      this.#jobMs *= 2
      this.#abandon(job, 'another peer may be faster')
      return
    }
    const speed = ([id]: readonly [ReplicaId, Status]): number => this.#answerMs.get(id) ?? 0
    const holders = this.#free(nowMs)
      .filter(([id, { final: finalized }]) => finalized >= job.height && !job.without.has(id))
      .sort((one, other) => speed(one) - speed(other))
    for (const [id] of holders) {
      if (this.#fetches.size >= FETCHES_MAX) return
      this.#fetchNext(id, job, nowMs)
    }
    if (this.#fetches.size === 0) this.#abandon(job, 'no peer has it any more')
  }

  #fetchNext(peer: ReplicaId, job: Job, nowMs: TimeMs): void {
    const busyWithBlocks = [...this.#fetches.values()].some(({ kind }) => kind === 'blocks')
    const range = busyWithBlocks ? undefined : job.blocks.next()
    if (range !== undefined) {
      this.#fetch(peer, { kind: 'blocks', sentMs: nowMs }, range)
      return
    }
    const roots = job.missing.splice(0, CHUNKS_PER_FETCH_MAX)
    if (roots.length === 0) return
    this.#fetch(peer, { kind: 'chunks', roots, sentMs: nowMs }, { chunks: roots.map(({ path }) => path) })
  }

  /**
   * Abandons the snapshot and requests another manifest. The fetched chunks stay, because a newer snapshot shares most
   * of them.
   */
  #abandon(job: Job, reason: string): void {
    this.#modules.logger.info({ height: job.height, reason }, 'snapshot transfer abandoned')
    this.#modules.counters.add('snapshot.given-up')
    this.#job = undefined
    this.#fetches.clear()
    this.#peers.settleAgain()
  }

  /** @returns a promise if reading from the peer must wait until it settles */
  onReply(from: ReplicaId, reply: SnapshotReply): Promise<void> | undefined {
    const fetch = this.#fetches.get(from)
    if (fetch === undefined || (this.#job !== undefined && reply.height !== this.#job.height)) {
      this.#modules.ingress.reject('unwanted-reply')
      return undefined
    }
    this.#answerMs.set(from, this.#modules.clock.monotonicMs() - fetch.sentMs)
    return this.#exclusive(() => this.#take(from, fetch, reply))
  }

  /** Runs steps one after another. Peers that reply in the meantime wait. */
  #turn: Promise<void> = Promise.resolve()
  #exclusive(step: () => Promise<void>): Promise<void> {
    this.#turn = this.#turn.then(async () => {
      if (this.#stopped) return
      this.#busy = true
      try {
        await step()
      } catch (error) {
        // The next tick would repeat a failed adoption at once, and the event loop would never run again.
        this.stop()
        this.#modules.report({ kind: 'failed', error })
      } finally {
        this.#busy = false
      }
      this.tick()
    })
    return this.#turn
  }

  async #take(from: ReplicaId, fetch: Fetch, reply: SnapshotReply): Promise<void> {
    // The fetch may have expired while it waited for its turn.
    if (this.#fetches.get(from) !== fetch) return
    switch (fetch.kind) {
      case 'manifest':
        this.#settle(from, fetch)
        return await this.#takeManifest(from, reply)
      case 'chunks':
        return await this.#takeChunks(from, fetch, reply)
      case 'blocks': {
        this.#settle(from, fetch)
        const taken = await this.#job?.blocks.take(reply.blocks)
        if (taken === 'bad') this.#skip(from, reply.blocks)
        else if (taken === 'none') this.#job?.without.add(from)
        return
      }
    }
  }

  async #takeManifest(from: ReplicaId, reply: SnapshotReply): Promise<void> {
    const { clock, ingress, ledger, logger } = this.#modules
    const manifest = openManifest(this.#context, this.#modules, reply.manifest)
    if (manifest === undefined) {
      this.#skip(from, [reply.manifest])
      return
    }
    // The first valid manifest is used.
    this.#fetches.clear()
    const { height } = manifest.sealed.header
    const missing = [...(await ledger.staging.missing(manifest.chunks))]
    const blocks = new SnapshotBlocks(this.#context, { ledger, ingress }, manifest.sealed)
    this.#job = { manifest, height, startedMs: clock.monotonicMs(), blocks, missing, without: new Set() }
    const here = manifest.chunks.length - missing.length
    logger.info({ height, chunks: manifest.chunks.length, here, peer: from }, 'snapshot transfer started')
  }

  async #takeChunks(from: ReplicaId, fetch: Extract<Fetch, { kind: 'chunks' }>, reply: SnapshotReply): Promise<void> {
    const { ingress, ledger, counters } = this.#modules
    const brought = new Set<ChunkRoot>()
    for (const bytes of reply.chunks) {
      const chunk = decodeChunk(bytes)
      const root = chunk && fetch.roots.find(({ path }) => path === chunk.path)
      const isWanted = chunk !== undefined && root !== undefined && !brought.has(root) && !isOversized(chunk)
      if (!isWanted || !(await ledger.staging.putChunk(root, chunk))) {
        ingress.reject('bad-chunk')
        this.#settle(from, fetch, brought)
        this.#skip(from, [bytes])
        return
      }
      brought.add(root)
      counters.add('snapshot.chunks')
      counters.add('snapshot.bytes', bytes.length)
    }
    this.#settle(from, fetch, brought)
    if (brought.size === 0) this.#job?.without.add(from)
  }

  async #adopt(job: Job, first: Height): Promise<void> {
    if (this.#job !== job) return
    await this.#modules.rebase({ kind: 'snapshot', manifest: job.manifest, first })
    this.#modules.counters.add('snapshot.installed')
    this.#modules.logger.warn({ height: job.height, first }, 'snapshot installed')
    this.#jobMs = JOB_MS_MIN
    this.#job = undefined
    this.#peers.settleAgain()
  }
}
