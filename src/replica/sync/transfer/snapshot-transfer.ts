import { nextBackoff } from '../../../base/backoff.ts'
import { MIB } from '../../../base/units.ts'
import { type BlockRequest, manifestFrame, snapshotFrame } from '../../../protocol/codec/download.ts'
import type { SnapshotReply } from '../../../protocol/codec/frame.ts'
import type { ChunkRoot } from '../../../protocol/codec/snapshot.ts'
import type { Height, ReplicaId, TimeMs } from '../../../protocol/types/index.ts'
import type { Dependencies } from '../dependencies.ts'
import type { Demand, Failure, Verdict, Wanted } from '../fetch-job.ts'
import type { Fetcher, FetchQueue } from '../fetcher.ts'
import { BAN_MS_PER_MIB, FETCH_MS_MAX, MANIFEST_MS_MAX, PEER_BACKOFF_MS, SOLE_SOURCE_MS } from '../timing.ts'
import type { AdoptSnapshot } from './adopt-snapshot.ts'
import { openManifest } from './open-manifest.ts'
import { type PeerSpeeds, PULLS_MAX } from './peer-speeds.ts'
import { byPath, SnapshotParts } from './snapshot-parts.ts'
import { SnapshotPeers, type SnapshotPeersModules } from './snapshot-peers.ts'

export interface TransferModules
  extends SnapshotPeersModules,
    Pick<Dependencies, 'clock' | 'context' | 'counters' | 'logger' | 'peering'> {
  readonly fetcher: Fetcher
  readonly adopt: AdoptSnapshot
  readonly speeds: PeerSpeeds
}

/** A request for chunks, for blocks or, if it names neither, for a manifest. */
interface Part extends Wanted {
  readonly roots?: readonly ChunkRoot[]
  readonly range?: BlockRequest
}

/** A snapshot whose manifest was verified. */
interface Target {
  readonly height: Height
  readonly startedMs: TimeMs
  readonly parts: SnapshotParts
  /** Peers that sent an empty reply for this snapshot, and so are not asked for it again. */
  readonly without: Set<ReplicaId>
}

/**
 * Fetches a snapshot when catching up block by block is impossible or too slow. No peer is trusted: a certificate
 * proves the state root, the root proves the manifest's chunk hashes, and each header proves the block before it.
 *
 * Invariants:
 * - One snapshot is fetched at a time, and only verified parts are staged.
 * - The snapshot is adopted only once all its chunks and blocks are staged.
 */
export class SnapshotTransfer {
  readonly #modules: TransferModules
  readonly #peers: SnapshotPeers
  readonly #queue: FetchQueue<Part, SnapshotReply>
  #target: Target | undefined
  /** Time limit for fetching a snapshot that some peers lack, in ms. After that, another peer's snapshot is tried. */
  #limitMs = SOLE_SOURCE_MS

  /** @param prunes whether this replica prunes old blocks anyway */
  constructor(modules: TransferModules, prunes: boolean) {
    this.#modules = modules
    this.#peers = new SnapshotPeers(modules, prunes)
    this.#queue = modules.fetcher.register<Part, SnapshotReply>({
      purpose: 'snapshot',
      isFree: true,
      plan: () => (this.#target === undefined ? this.#planManifest() : this.#planParts(this.#target)),
      verify: (peer, reply, part) => this.#verify(peer, reply, part),
      penalize: (peer, failure, bytes) => this.#penalize(peer, failure, bytes),
    })
  }

  /** Height of the snapshot that is being fetched. */
  get height(): Height | undefined {
    return this.#target?.height
  }

  /** Continues the transfer. Called periodically. */
  tick(): void {
    this.#queue.poll()
  }

  #penalize(peer: ReplicaId, failure: Failure, bytes: number): number {
    const { counters } = this.#modules
    if (failure === 'late') counters.add('snapshot.pulls-late')
    if (failure === 'useless') this.#target?.without.add(peer)
    if (failure === 'late' || failure === 'useless') return 0
    counters.add('snapshot.peers-skipped')
    return PEER_BACKOFF_MS + Math.floor(bytes / MIB) * BAN_MS_PER_MIB
  }

  #planManifest(): Demand<Part> | undefined {
    const { clock, ledger } = this.#modules
    const nowMs = clock.monotonicMs()
    if (!this.#peers.isNeeded(nowMs)) return undefined
    const peers = this.#peers
      .recent(nowMs)
      .filter(([, { snapshot }]) => snapshot > ledger.tip().header.height)
      .sort(([, one], [, other]) => other.snapshot - one.snapshot)
      .map(([id]) => id)
    // A peer may need some time to build its manifest.
    const next = (): Part => ({ frame: manifestFrame(), graceMs: FETCH_MS_MAX, lostMs: MANIFEST_MS_MAX })
    // Manifests have their own rotation, so that no peer can monopolize the transfer by serving no parts.
    return { peers, concurrency: 1, rotation: 'manifest', next }
  }

  /** Chooses the peers to ask for missing parts. Adopts the snapshot if it is complete. */
  #planParts(target: Target): Demand<Part> | undefined {
    const { clock, ledger, speeds } = this.#modules
    const nowMs = clock.monotonicMs()
    if (target.height <= ledger.tip().header.height) return this.#abandon(target, 'blocks were faster')
    const { first } = target.parts
    if (first !== undefined) {
      this.#queue.cancel()
      this.#queue.run(() => this.#adopt(target, first))
      return undefined
    }
    if (target.without.size > 0 && nowMs - target.startedMs >= this.#limitMs) {
      this.#limitMs = nextBackoff(this.#limitMs)
      return this.#abandon(target, 'another peer may be faster')
    }
    const recent = this.#peers
      .recent(nowMs)
      .filter(([id, { final }]) => final >= target.height && !target.without.has(id))
    const holders = this.#queue.available(recent.map(([id]) => id))
    if (holders.length === 0 && !this.#queue.isPending) return this.#abandon(target, 'no peer has it any more')
    const fast = holders.filter((id) => !speeds.isSlow(id))
    const peers = fast.length > 0 || this.#queue.awaited().length > 0 ? fast : holders
    return { peers, concurrency: PULLS_MAX, next: (peer, awaited) => this.#nextPart(target, peer, awaited) }
  }

  #nextPart({ height, parts }: Target, peer: ReplicaId, awaited: readonly Part[]): Part | undefined {
    const { speeds } = this.#modules
    const awaitsBlocks = awaited.some((part) => part.range !== undefined)
    const range = awaitsBlocks ? undefined : parts.nextBlocks(speeds.countFor(peer, 'block-with-receipts'))
    if (range !== undefined) return { frame: snapshotFrame(height, range), lostMs: FETCH_MS_MAX, range }
    const chunksMax = speeds.countFor(peer, 'chunk')
    const requested = awaited.flatMap((part) => part.roots ?? [])
    const roots: ChunkRoot[] = []
    for (const root of parts.missing.values()) {
      if (!requested.includes(root)) roots.push(root)
      if (roots.length === chunksMax) break
    }
    if (roots.length === 0) return undefined
    return { frame: snapshotFrame(height, { chunks: roots.map(({ path }) => path) }), lostMs: FETCH_MS_MAX, roots }
  }

  /**
   * Abandons the snapshot. A later tick requests another manifest if a snapshot is still needed. The fetched chunks
   * stay, because a newer snapshot shares most of them.
   */
  #abandon({ height }: Target, reason: string): undefined {
    this.#modules.logger.info({ height, reason }, 'snapshot transfer abandoned')
    this.#modules.counters.add('snapshot.given-up')
    this.#target = undefined
    this.#queue.cancel()
    this.#peers.settleAgain()
  }

  async #verify(peer: ReplicaId, reply: SnapshotReply, { range, roots = [] }: Part): Promise<Verdict | undefined> {
    this.#peers.replied(peer, this.#modules.clock.monotonicMs())
    // Pending requests are cancelled whenever the target changes, so this reply belongs to the current one.
    if (this.#target === undefined) return await this.#takeManifest(peer, reply)
    const { parts } = this.#target
    if (range === undefined) return await parts.takeChunks(reply.chunks, byPath(roots))
    const next = parts.nextBlocks()
    if (next === undefined) return undefined
    // Another peer may have answered the same request first.
    const passed = range.toHeight - next.toHeight
    if (range.fromReceipt !== next.fromReceipt || (passed > 0 && passed >= reply.blocks.length)) return undefined
    return await parts.takeBlocks(reply.blocks.slice(passed))
  }

  async #takeManifest(peer: ReplicaId, reply: SnapshotReply): Promise<Verdict> {
    const { clock, context, ledger, logger, peering } = this.#modules
    const manifest = openManifest(context, { ingress: peering.ingress, ledger }, reply.manifest)
    if (manifest === undefined) return 'invalid'
    // Use the first valid manifest, and forget the manifest requests to other peers.
    this.#queue.cancel()
    const { height } = manifest.sealed.header
    const missing = await ledger.staging.missing(manifest.chunks)
    const parts = new SnapshotParts(this.#modules, manifest, missing)
    this.#target = { height, startedMs: clock.monotonicMs(), parts, without: new Set() }
    const here = manifest.chunks.length - missing.length
    logger.info({ height, chunks: manifest.chunks.length, here, peer }, 'snapshot transfer started')
    return 'useful'
  }

  async #adopt(target: Target, first: Height): Promise<void> {
    if (this.#target !== target) return
    await this.#modules.adopt(target.parts.manifest, first)
    this.#modules.counters.add('snapshot.installed')
    this.#modules.logger.warn({ height: target.height, first }, 'snapshot installed')
    this.#limitMs = SOLE_SOURCE_MS
    this.#target = undefined
    this.#peers.settleAgain()
  }
}
