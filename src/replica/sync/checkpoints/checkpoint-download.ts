import { nextBackoff } from '../../../base/backoff.ts'
import { EtalonError } from '../../../base/errors.ts'
import { MIB } from '../../../base/units.ts'
import type { CheckpointReply } from '../../../protocol/codec/checkpoint-frames.ts'
import type { Digest, ReplicaId, TimeMs } from '../../../protocol/types/index.ts'
import type { Dependencies } from '../dependencies.ts'
import type { Demand, Failure, Verdict, Wanted } from '../fetch-job.ts'
import type { Fetcher, FetchQueue } from '../fetcher.ts'
import {
  BAN_MS_PER_MIB,
  CHECKPOINT_STALL_MS,
  CHECKPOINT_STALL_MS_MAX,
  FETCH_MS_MAX,
  PEER_BACKOFF_MS,
  USELESS_BACKOFF_MS,
} from '../timing.ts'
import { type PeerSpeeds, PULLS_MAX } from '../transfer/peer-speeds.ts'
import type { WantedChunks } from './ports.ts'

export interface CheckpointDownloadModules
  extends Pick<Dependencies, 'clock' | 'counters' | 'host' | 'logger' | 'ordering' | 'peering' | 'transport'> {
  readonly fetcher: Fetcher
  readonly speeds: PeerSpeeds
}

interface Download {
  readonly wanted: WantedChunks
  readonly missing: Set<Digest>
  /** Peers whose last reply said that they lack the checkpoint. They are asked again, because they may be saving it. */
  readonly without: Set<ReplicaId>
  /** The single chunks that each peer has said it lacks. */
  readonly lacked: Map<ReplicaId, Set<Digest>>
  readonly outcome: PromiseWithResolvers<void>
  progressMs?: TimeMs
}

interface Request extends Wanted {
  readonly download: Download
  readonly names: readonly Digest[]
}

const stopped = (): EtalonError => new EtalonError('replica/stopping', 'the replica has stopped')

/**
 * Fetches the chunks of services' checkpoints from up to `PULLS_MAX` peers at once.
 *
 * Invariants:
 * - Downloads run one at a time, in order, because a peer grants only one lease.
 * - Only a valid chunk that was missing counts as progress.
 */
export class CheckpointDownload {
  readonly #modules: CheckpointDownloadModules
  readonly #queue: FetchQueue<Request, CheckpointReply>
  #downloads: readonly Download[] = []
  #requests = 0
  #stallMs = CHECKPOINT_STALL_MS

  constructor(modules: CheckpointDownloadModules) {
    this.#modules = modules
    this.#queue = modules.fetcher.register<Request, CheckpointReply>({
      purpose: 'checkpoint',
      isBackground: true,
      isFree: true,
      plan: () => this.#plan(),
      verify: (peer, reply, request) => this.#verify(peer, reply, request),
      penalize: (_, failure, bytes) => this.#penalize(failure, bytes),
      onStop: () => {
        for (const download of this.#downloads) this.#fail(download, stopped())
      },
    })
  }

  /**
   * Resolves once every chunk was put. It settles only when no call of `put` is running.
   * @throws EtalonError `checkpoint/unavailable`, `replica/halted`, `replica/stopping`; the signal's reason; or what `put` throws
   */
  async fetch(wanted: WantedChunks, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    if (this.#queue.isStopped) throw stopped()
    const outcome = Promise.withResolvers<void>()
    const download = {
      wanted,
      missing: new Set(wanted.names),
      without: new Set<ReplicaId>(),
      lacked: new Map(),
      outcome,
    }
    const abort = (): void => this.#fail(download, signal.reason)
    this.#downloads = [...this.#downloads, download]
    signal.addEventListener('abort', abort)
    try {
      this.#queue.poll()
      await outcome.promise
    } finally {
      signal.removeEventListener('abort', abort)
      await this.#queue.idle()
    }
  }

  /** Checks the deadlines. Called periodically. */
  tick(): void {
    const { state, problem } = this.#modules.host.health
    if (state !== 'halted') this.#queue.poll()
    else
      for (const it of this.#downloads)
        this.#fail(it, new EtalonError('replica/halted', `its replica has halted: ${problem}`))
  }

  #plan(): Demand<Request> | undefined {
    const { clock, ordering, speeds, transport } = this.#modules
    const [download] = this.#downloads
    if (download === undefined) return undefined
    if (download.missing.size === 0) {
      this.#stallMs = CHECKPOINT_STALL_MS
      this.#remove(download)
      download.outcome.resolve()
      return this.#plan()
    }
    download.progressMs ??= clock.monotonicMs()
    const connected = transport.connected().filter((peer) => !ordering.roles.onlyReads(peer))
    const problem = this.#problem(download, connected, clock.monotonicMs() - download.progressMs)
    if (problem !== undefined) {
      this.#fail(download, new EtalonError('checkpoint/unavailable', problem))
      return this.#plan()
    }
    // A slow peer is asked only if no other can be expected to supply a chunk.
    const isServing = (peer: ReplicaId): boolean =>
      !speeds.isSlow(peer) &&
      this.#queue.failures(peer) === 0 &&
      !this.#queue.isOverdue(peer) &&
      mayHave(download, peer)
    const peers = connected.some(isServing) ? connected.filter((peer) => !speeds.isSlow(peer)) : connected
    return { peers, concurrency: PULLS_MAX, next: (peer, awaited) => this.#next(download, peer, awaited) }
  }

  /** Returns why the download should be given up, if it should. */
  #problem(download: Download, peers: readonly ReplicaId[], stalledMs: number): string | undefined {
    const { root } = download.wanted
    if (peers.length > 0 && !peers.some((peer) => mayHave(download, peer)))
      return `none of the ${peers.length} connected voters has the missing chunks of the checkpoint ${root}`
    if (stalledMs < this.#stallMs) return undefined
    // The line may be too slow to deliver a chunk in that time.
    this.#stallMs = nextBackoff(this.#stallMs, CHECKPOINT_STALL_MS_MAX)
    return `no peer has supplied a chunk of the checkpoint ${root} for ${Math.round(stalledMs / 1_000)} s`
  }

  #next(download: Download, peer: ReplicaId, awaited: readonly Request[]): Request | undefined {
    const countMax = this.#modules.speeds.countFor(peer, 'checkpoint-chunk')
    const requested = new Set(awaited.flatMap(({ names }) => names))
    const lacked = download.lacked.get(peer)
    const wanted = download.missing.values().filter((name) => !requested.has(name) && !lacked?.has(name))
    const names = wanted.take(countMax).toArray()
    if (names.length === 0) return undefined
    this.#requests += 1
    const request = { id: this.#requests, root: download.wanted.root, names }
    return { frame: { kind: 'checkpoint-request', request }, lostMs: FETCH_MS_MAX, download, names }
  }

  async #verify(peer: ReplicaId, { chunks }: CheckpointReply, request: Request): Promise<Verdict | undefined> {
    const { download, names } = request
    if (chunks.length === 0) {
      download.without.add(peer)
      return 'useless'
    }
    download.without.delete(peer)
    try {
      if (chunks.length <= names.length && (await this.#take(peer, chunks, request)))
        return chunks.some(({ length }) => length > 0) ? 'useful' : 'useless'
    } catch (error) {
      // A full disk, for example, is the caller's problem, and must not halt the replica.
      this.#fail(download, error)
      return undefined
    }
    this.#modules.peering.ingress.reject('bad-chunk')
    this.#modules.logger.warn({ peer, root: download.wanted.root }, 'a peer sent a false chunk of a checkpoint')
    return 'invalid'
  }

  /** @returns whether no chunk was false */
  async #take(peer: ReplicaId, chunks: readonly Uint8Array[], { download, names }: Request): Promise<boolean> {
    const { clock, counters } = this.#modules
    for (const [index, chunk] of chunks.entries()) {
      const name = names[index] as Digest
      if (download !== this.#downloads[0] || !download.missing.has(name)) continue
      if (chunk.length === 0) {
        download.lacked.set(peer, (download.lacked.get(peer) ?? new Set<Digest>()).add(name))
        continue
      }
      if (!(await download.wanted.put(name, chunk))) return false
      download.missing.delete(name)
      for (const lacked of download.lacked.values()) lacked.delete(name)
      download.progressMs = clock.monotonicMs()
      counters.add('checkpoint.chunks-fetched')
      counters.add('checkpoint.bytes-fetched', chunk.length)
    }
    return true
  }

  #penalize(failure: Failure, bytes: number): number {
    if (failure === 'late') return 0
    if (failure === 'useless') return USELESS_BACKOFF_MS
    this.#modules.counters.add('checkpoint.peers-skipped')
    return PEER_BACKOFF_MS + Math.floor(bytes / MIB) * BAN_MS_PER_MIB
  }

  #fail(download: Download, error: unknown): void {
    this.#remove(download)
    download.outcome.reject(error)
  }

  /** Pending requests stay, so that a silent peer is not asked again by the next download. */
  #remove(download: Download): void {
    this.#downloads = this.#downloads.filter((it) => it !== download)
  }
}

/** Returns whether a peer has not denied having a missing chunk. */
const mayHave = ({ lacked, missing, without }: Download, peer: ReplicaId): boolean =>
  !without.has(peer) && (lacked.get(peer)?.size ?? 0) < missing.size
