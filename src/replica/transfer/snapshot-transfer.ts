import { encodeFrame, type SnapshotReply, type SnapshotRequest } from '../../protocol/codec/frame.js'
import type { Status } from '../../protocol/codec/peer-status.js'
import { type ChunkRoot, decodeChunk, isOversized, type SnapshotManifest } from '../../protocol/codec/snapshot.js'
import { type Height, LIMITS, type ReplicaId, type TimeMs } from '../../protocol/types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import type { Rebase, Report } from '../events.js'
import type { Ingress } from '../intake/ingress.js'
import type { BlockRequest } from './block-descent.js'
import { openManifest } from './open-manifest.js'
import { type PeerSpeeds, PULLS_MAX, type Pull } from './peer-speeds.js'
import { SnapshotBlocks } from './snapshot-blocks.js'
import { SnapshotPeers } from './snapshot-peers.js'

/** Minimum time that a peer has to begin its reply before it is skipped, in ms (see `PeerSpeeds.isLost`). */
const FETCH_MS_MAX = 5_000
/** Time to wait for a manifest, in ms. The first request makes the peer read its whole state. */
const MANIFEST_MS_MAX = 60_000
/**
 * Initial time limit for fetching a snapshot that some peers lack, in ms. After that, another peer's snapshot is tried,
 * because the only source of this one may be deliberately slow. The limit doubles with each switch, so a large snapshot
 * still completes eventually.
 */
const JOB_MS_MIN = 30_000
/** Number of blocks in the first request to a peer, before block sizes are known. */
const FIRST_BLOCKS = 4
/** Maximum number of chunks per fetch. The answer is limited by `fetchReplyBytesMax` too. */
const CHUNKS_PER_FETCH_MAX = 16

export interface TransferModules
  extends Pick<ReplicaModules, 'clock' | 'counters' | 'ledger' | 'logger' | 'transport'> {
  readonly ingress: Ingress
  readonly rebase: Rebase
  readonly report: Report
  readonly speeds: PeerSpeeds
}

type Wanted =
  | { readonly kind: 'manifest' }
  | { readonly kind: 'chunks'; readonly roots: readonly ChunkRoot[] }
  | { readonly kind: 'blocks'; readonly range: BlockRequest }

/**
 * A pending request to a peer. A late one stays pending, so that its reply still counts, but other peers are asked for
 * the same parts.
 */
type Fetch = Wanted & { readonly pull: Pull; isLate: boolean }

/** A transfer whose manifest was verified. */
interface Job {
  readonly manifest: SnapshotManifest
  readonly height: Height
  readonly startedMs: TimeMs
  readonly blocks: SnapshotBlocks
  /** Chunks that have not arrived, by path. */
  readonly missing: Map<string, ChunkRoot>
  /** Peers that sent an empty reply for this snapshot, and so are not asked for it again. */
  readonly without: Set<ReplicaId>
  /** Sequence number of each peer's last request, so that peers take turns. */
  readonly turns: Map<ReplicaId, number>
}

/**
 * Fetches a snapshot when catching up block by block is impossible or too slow. No peer is trusted: a certificate
 * proves the state root, the root proves the manifest's chunk hashes, and each header proves the block before it.
 *
 * Invariants:
 * - One snapshot is fetched at a time, with at most one request per peer.
 * - Replies are processed serially, and only verified parts are staged.
 * - The snapshot is adopted only once all its chunks and blocks are staged.
 */
export class SnapshotTransfer {
  readonly #context: ReplicaContext
  readonly #modules: TransferModules
  readonly #peers: SnapshotPeers
  readonly #manifestAskedMs = new Map<ReplicaId, TimeMs>()
  readonly #fetches = new Map<ReplicaId, Fetch>()
  #job: Job | undefined
  #jobMs = JOB_MS_MIN
  /** Set while a reply is being handled or the snapshot is being installed, so that steps never overlap. */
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
    this.#expire()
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

  #expire(): void {
    const { counters, speeds } = this.#modules
    const overdue = this.#fetches.size - this.#awaited().length
    for (const [peer, fetch] of this.#fetches) {
      const { kind, pull } = fetch
      if (speeds.isLost(pull, kind === 'manifest' ? MANIFEST_MS_MAX : FETCH_MS_MAX)) {
        this.#fetches.delete(peer)
        this.#skip(peer)
        continue
      }
      // A peer may need some time to build its manifest.
      const isBuilding = kind === 'manifest' && pull.arrivedBytes === 0 && speeds.silentMs(pull) < FETCH_MS_MAX
      if (fetch.isLate || isBuilding || !speeds.isLate(pull, overdue)) continue
      fetch.isLate = true
      counters.add('snapshot.pulls-late')
    }
  }

  #awaited(): readonly Fetch[] {
    return [...this.#fetches.values()].filter(({ isLate }) => !isLate)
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
    if (this.#awaited().length > 0) return
    const { height } = this.#modules.ledger.tip().header
    const askedMs = ([id]: readonly [ReplicaId, Status]): TimeMs => this.#manifestAskedMs.get(id) ?? 0
    // Ask the least recently asked peer first, so that no peer can monopolize the transfer.
    const [next] = this.#free(nowMs)
      .filter(([, { snapshot }]) => snapshot > height)
      .sort((one, other) => askedMs(one) - askedMs(other) || other[1].snapshot - one[1].snapshot)
    if (next === undefined) return
    this.#manifestAskedMs.set(next[0], nowMs)
    this.#fetch(next[0], { kind: 'manifest' }, { manifest: true })
  }

  #fetch(to: ReplicaId, wanted: Wanted, request: Partial<SnapshotRequest>): void {
    const height = this.#job?.height ?? 0
    const whole = { height, manifest: false, chunks: [], fromHeight: 0, toHeight: 0, ...request }
    this.#fetches.set(to, { ...wanted, pull: this.#modules.speeds.begin(to), isLate: false })
    const frame = encodeFrame({ kind: 'snapshot-request', request: whole })
    const isSent = this.#modules.transport.send(to, 'transfer', frame)
    if (isSent) return
    this.#fetches.delete(to)
    this.#skip(to)
  }

  /** Requests missing parts from free peers. Adopts the snapshot if it is complete. */
  #continue(job: Job, nowMs: TimeMs): void {
    if (job.height <= this.#modules.ledger.tip().header.height) {
      this.#abandon(job, 'blocks were faster')
      return
    }
    const first = job.blocks.first
    if (job.missing.size === 0 && first !== undefined) {
      this.#fetches.clear()
      void this.#exclusive(() => this.#adopt(job, first))
      return
    }
    if (job.without.size > 0 && nowMs - job.startedMs >= this.#jobMs) {
      this.#jobMs *= 2
      this.#abandon(job, 'another peer may be faster')
      return
    }
    const holders = this.#free(nowMs)
      .filter(([id, { final: finalized }]) => finalized >= job.height && !job.without.has(id))
      .map(([id]) => id)
      .sort((one, other) => (job.turns.get(one) ?? 0) - (job.turns.get(other) ?? 0))
    const fast = holders.filter((id) => !this.#modules.speeds.isSlow(id))
    for (const id of fast.length > 0 || this.#awaited().length > 0 ? fast : holders) {
      if (this.#awaited().length >= PULLS_MAX) return
      this.#fetchNext(id, job)
      if (this.#fetches.has(id)) job.turns.set(id, Math.max(0, ...job.turns.values()) + 1)
    }
    if (this.#fetches.size === 0) this.#abandon(job, 'no peer has it any more')
  }

  #fetchNext(peer: ReplicaId, job: Job): void {
    const { speeds } = this.#modules
    const awaited = this.#awaited()
    const blocksMax = Math.min(speeds.countFor(peer, 'block-with-receipts') ?? FIRST_BLOCKS, LIMITS.fetchBlocksMax)
    const range = awaited.some(({ kind }) => kind === 'blocks') ? undefined : job.blocks.next(blocksMax)
    if (range !== undefined) {
      this.#fetch(peer, { kind: 'blocks', range }, range)
      return
    }
    const chunksMax = Math.min(speeds.countFor(peer, 'chunk') ?? 1, CHUNKS_PER_FETCH_MAX)
    const requested = awaited.flatMap((fetch) => (fetch.kind === 'chunks' ? fetch.roots : []))
    const roots: ChunkRoot[] = []
    for (const root of job.missing.values()) {
      if (!requested.includes(root)) roots.push(root)
      if (roots.length === chunksMax) break
    }
    if (roots.length > 0) this.#fetch(peer, { kind: 'chunks', roots }, { chunks: roots.map(({ path }) => path) })
  }

  /**
   * Abandons the snapshot. A later tick requests another manifest if a snapshot is still needed. The fetched chunks
   * stay, because a newer snapshot shares most of them.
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
    // Ignore a late reply to an earlier manifest request. It can arrive after the same peer has been asked for chunks
    // or blocks.
    const isOutdated = this.#job !== undefined && (reply.height !== this.#job.height || reply.manifest.length > 0)
    if (fetch === undefined || isOutdated) {
      this.#modules.ingress.reject('unwanted-reply')
      return undefined
    }
    const { clock, speeds } = this.#modules
    const parts = fetch.kind === 'chunks' ? reply.chunks : reply.blocks
    const bytes = parts.reduce((sum, { length }) => sum + length, 0)
    speeds.finish(fetch.pull, fetch.kind === 'chunks' ? 'chunk' : 'block-with-receipts', parts.length, bytes)
    this.#peers.replied(from, clock.monotonicMs())
    return this.#exclusive(() => this.#take(from, fetch, reply))
  }

  /**
   * Tail of the promise chain that runs the steps one after another. A reply that arrives during a step waits for its
   * turn.
   */
  #turn: Promise<void> = Promise.resolve()
  #exclusive(step: () => Promise<void>): Promise<void> {
    this.#turn = this.#turn.then(async () => {
      if (this.#stopped) return
      this.#busy = true
      try {
        await step()
      } catch (error) {
        // Stop, or `tick` would retry the failed step immediately and starve the event loop.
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
    this.#fetches.delete(from)
    switch (fetch.kind) {
      case 'manifest':
        return await this.#takeManifest(from, reply)
      case 'chunks':
        return await this.#takeChunks(from, fetch, reply)
      case 'blocks':
        return await this.#takeBlocks(from, fetch.range, reply)
    }
  }

  async #takeBlocks(from: ReplicaId, range: BlockRequest, { blocks }: SnapshotReply): Promise<void> {
    const job = this.#job
    const next = job?.blocks.next()
    if (job === undefined || next === undefined) return
    // Another peer may have answered the same request first.
    const passed = range.toHeight - next.toHeight
    if (range.fromReceipt !== next.fromReceipt || (passed > 0 && passed >= blocks.length)) return
    const taken = await job.blocks.take(blocks.slice(passed))
    if (taken === 'bad') this.#skip(from, blocks)
    else if (taken === 'none') job.without.add(from)
  }

  async #takeManifest(from: ReplicaId, reply: SnapshotReply): Promise<void> {
    const { clock, ingress, ledger, logger } = this.#modules
    const manifest = openManifest(this.#context, this.#modules, reply.manifest)
    if (manifest === undefined) {
      this.#skip(from, [reply.manifest])
      return
    }
    // Use the first valid manifest, and forget the manifest requests to other peers.
    this.#fetches.clear()
    const { height } = manifest.sealed.header
    const missing = new Map((await ledger.staging.missing(manifest.chunks)).map((root) => [root.path, root]))
    const blocks = new SnapshotBlocks(this.#context, { ledger, ingress }, manifest.sealed)
    this.#job = {
      manifest,
      height,
      startedMs: clock.monotonicMs(),
      blocks,
      missing,
      without: new Set(),
      turns: new Map(),
    }
    const here = manifest.chunks.length - missing.size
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
        this.#skip(from, [bytes])
        return
      }
      brought.add(root)
      this.#job?.missing.delete(root.path)
      counters.add('snapshot.chunks')
      counters.add('snapshot.bytes', bytes.length)
    }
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
