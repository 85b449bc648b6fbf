import { unlessDamaged } from '../../base/damage.js'
import type { SnapshotReply } from '../../protocol/codec/frame.js'
import {
  type BlockRecord,
  countHeights,
  type Digest,
  type Height,
  type HeightRange,
  type HeightRanges,
  hasHeight,
  heightsFrom,
  intersection,
  LIMITS,
  type ReplicaId,
  rangesText,
  type TimeMs,
  union,
} from '../../protocol/types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import type { Ingress } from '../intake/ingress.js'
import type { Scrub } from '../maintenance/scrub.js'
import type { PeerRoles } from '../ordering/peer-roles.js'
import { sendFrame } from '../send-frame.js'
import type { PeerStatuses } from '../status/peer-statuses.js'
import { BlockAssembler } from '../transfer/block-parts.js'
import type { PeerSpeeds, Pull } from '../transfer/peer-speeds.js'
import { claimOf, heldBy } from './claims.js'

/** Maximum number of blocks per repair request. */
const REPAIR_BLOCKS_MAX = 64
/** Number of blocks in the first request to a peer, before block sizes are known. */
const FIRST_BLOCKS = 4
/** Initial backoff for a peer that supplied nothing useful, in ms. It doubles with each further failure. */
const REST_MS = 500
/** Maximum backoff for a peer that keeps supplying nothing useful, in ms. */
const REPAIR_REST_MS_MAX = 8_000
/** Time budget per tick for re-verifying blocks that are marked as damaged, in ms. */
const RECHECK_MS = 25
/** Pause after a re-verification step that cleared no damage mark, in ms. */
const RECHECK_REST_MS = 5_000

export interface BlockRepairModules
  extends Pick<ReplicaModules, 'clock' | 'counters' | 'ledger' | 'logger' | 'transport'> {
  readonly ingress: Ingress
  readonly peers: Pick<PeerStatuses, 'all'>
  readonly roles: Pick<PeerRoles, 'onlyReads'>
  readonly scrub: Pick<Scrub, 'countRepaired' | 'onError'>
  readonly speeds: PeerSpeeds
}

/**
 * Repair progress with one peer. Each peer is asked for all damaged blocks from the highest down, so a block that
 * nobody has does not hold up the rest.
 */
interface Source {
  readonly peer: ReplicaId
  /** The next request to this peer asks for blocks below this height. */
  below: Height
  failures: number
  dueMs: TimeMs
  request: { readonly range: HeightRange; readonly pull: Pull; isLate: boolean } | undefined
}

/**
 * Replaces the blocks that are marked as damaged with copies from peers, whether or not this replica prunes (rule H5).
 *
 * Invariants:
 * - Ledger work runs serially, and each peer has at most one outstanding request.
 * - A replacement must match the hash that the ledger expects or, if that is lost too, have its own valid certificate.
 */
export class BlockRepair {
  readonly #context: ReplicaContext
  readonly #modules: BlockRepairModules
  readonly #sources = new Map<ReplicaId, Source>()
  /** Shared by all sources, because any peer can supply the remaining parts of a large block. */
  #assembler: BlockAssembler
  #recheck = { from: 1, dueMs: Number.NEGATIVE_INFINITY }
  #work: Promise<void> = Promise.resolve()
  #tasks = 0
  #isStopped = false

  constructor(context: ReplicaContext, modules: BlockRepairModules) {
    this.#context = context
    this.#modules = modules
    this.#assembler = new BlockAssembler(context, modules.ingress)
  }

  /** Rechecks the damaged blocks, and requests replacements. Called periodically. */
  tick(): void {
    if (this.#tasks > 0) return
    if (this.#modules.ledger.damaged().length > 0) this.#inTurn(() => this.#recheckMarks())
    else this.#sources.clear()
  }

  /** Stops the repair, and waits for any write in progress. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#work
  }

  /** Verifies a reply in the background, even a late one. @returns whether it was requested */
  onReply(from: ReplicaId, { blocks }: SnapshotReply): boolean {
    const source = this.#sources.get(from)
    const request = source?.request
    if (source === undefined || request === undefined) {
      this.#modules.ingress.reject('unwanted-reply')
      return false
    }
    source.request = undefined
    const bytes = blocks.reduce((sum, { length }) => sum + length, 0)
    this.#modules.speeds.finish(request.pull, 'block-with-receipts', blocks.length, bytes)
    this.#inTurn(() => this.#take(source, request.range, blocks))
    return true
  }

  /** Runs a task after the earlier ones. If no further task is queued, it then sends the next request. */
  #inTurn(task: () => Promise<void>): void {
    const run = async (): Promise<void> => {
      try {
        if (!this.#isStopped) await task()
        if (!this.#isStopped && this.#tasks === 1) await this.#ask()
      } catch (error) {
        this.#modules.scrub.onError(error)
      }
      this.#tasks -= 1
    }
    this.#tasks += 1
    this.#work = this.#work.then(run)
  }

  /**
   * Re-verifies marked blocks, which may be intact after all: a read error can be transient, and a damaged table file
   * marks every block in its key range.
   */
  async #recheckMarks(): Promise<void> {
    const { clock, ledger } = this.#modules
    const startedMs = clock.monotonicMs()
    while (startedMs >= this.#recheck.dueMs && clock.monotonicMs() - startedMs < RECHECK_MS) {
      const before = countHeights(ledger.damaged())
      const next = await ledger.recheck({ from: this.#recheck.from, to: Infinity })
      const restMs = countHeights(ledger.damaged()) < before ? 0 : RECHECK_REST_MS
      this.#recheck = { from: next === Infinity ? 1 : next, dueMs: startedMs + restMs }
    }
  }

  /**
   * Returns the heights to fetch: the damaged blocks, plus the window above any range that has lost its finality proof.
   * Replicas keep certificates for different heights, so a peer's certificate may be at a later block.
   */
  #wanted(): HeightRanges {
    const { ledger } = this.#modules
    const damaged = ledger.damaged()
    const unproven = damaged.filter(({ to }) => unlessDamaged(() => ledger.finality(to)) === undefined)
    const above = unproven.flatMap(({ to }) =>
      heightsFrom(to + 1, Math.min(to + LIMITS.windowMax, ledger.tip().header.height)),
    )
    return union(damaged, above)
  }

  async #ask(): Promise<void> {
    const { ledger, speeds } = this.#modules
    const source = this.#nextSource()
    const candidates = source && this.#rangeFor(source)
    if (source === undefined || candidates === undefined) return
    await ledger.recheck(candidates)
    const range = intersection(this.#wanted(), [candidates]).at(-1)
    if (range === undefined) return
    const { wanted } = this.#assembler
    const isContinued = wanted?.toHeight === range.to
    const isAbandoned = [...this.#sources.values()].every(
      ({ failures, below }) => failures > 0 || below - 1 !== wanted?.toHeight,
    )
    if (!isContinued && isAbandoned) this.#assembler = new BlockAssembler(this.#context, this.#modules.ingress)
    source.below = range.to
    source.request = { range, pull: speeds.begin(source.peer), isLate: false }
    const blocks = isContinued ? wanted : { fromHeight: range.from, toHeight: range.to }
    const request = { height: 0, manifest: false, chunks: [], ...blocks }
    sendFrame(this.#modules, [source.peer], 'transfer', { kind: 'snapshot-request', request })
  }

  /**
   * Returns the peer that has been available the longest. Returns `undefined` if none is available, or while a request
   * is pending and not late yet.
   */
  #nextSource(): Source | undefined {
    const { clock, roles, speeds, transport } = this.#modules
    const sources = transport
      .connected()
      .filter((peer) => !roles.onlyReads(peer))
      .map((peer) => this.#sourceOf(peer))
    for (const source of sources) {
      const { request } = source
      if (request === undefined) continue
      request.isLate ||= speeds.isLate(request.pull)
      if (!request.isLate) return undefined
      if (!speeds.isLost(request.pull, REPAIR_REST_MS_MAX)) continue
      source.request = undefined
      this.#rest(source, false)
    }
    const free = sources.filter(({ request, dueMs }) => request === undefined && dueMs <= clock.monotonicMs())
    return free.sort((a, b) => a.dueMs - b.dueMs)[0]
  }

  #sourceOf(peer: ReplicaId): Source {
    const source = this.#sources.get(peer) ?? { peer, below: Infinity, failures: 0, dueMs: -1, request: undefined }
    this.#sources.set(peer, source)
    return source
  }

  /**
   * Chooses the next range to request from a peer, preferring blocks that it claims to have. The peer may have more
   * blocks than it claims, because its status can merge several gaps into one.
   */
  #rangeFor({ peer, below, failures }: Source): HeightRange | undefined {
    const { peers, speeds } = this.#modules
    const status = peers.all.get(peer)?.status
    const wanted = this.#wanted()
    const claimed = status === undefined ? [] : intersection(wanted, heldBy(claimOf(status)))
    const heights = intersection(claimed, this.#modules.ledger.damaged()).length > 0 ? claimed : wanted
    // After a failure, move on to other blocks, so that a partly received block cannot hold up the repair forever.
    const unfinished = failures === 0 ? this.#assembler.wanted?.toHeight : undefined
    const range = intersection(heights, heightsFrom(1, unfinished ?? below - 1)).at(-1) ?? heights.at(-1)
    const count = Math.min(speeds.countFor(peer, 'block-with-receipts') ?? FIRST_BLOCKS, REPAIR_BLOCKS_MAX)
    return range && { from: Math.max(range.from, range.to - count + 1), to: range.to }
  }

  async #take(source: Source, { from, to }: HeightRange, blocks: readonly Uint8Array[]): Promise<void> {
    const { ledger, logger, scrub } = this.#modules
    let repaired: HeightRanges = []
    let height = to
    let isPartial = false
    for (const bytes of blocks.slice(0, to - from + 1)) {
      const block = this.#assembler.take(bytes, (record) => this.#expectedHash(record, height))
      if (block === undefined || this.#isStopped) break
      isPartial = block === 'part'
      source.below = isPartial ? height + 1 : height
      // A late part may complete a different block from the one requested.
      if (block === 'part' || block.record.sealed.header.height !== height) break
      const wasDamaged = hasHeight(ledger.damaged(), height)
      const addsCertificate =
        block.record.certificate !== undefined && unlessDamaged(() => ledger.certificate(height)) === undefined
      if (wasDamaged || addsCertificate) await ledger.repair(height, block)
      if (wasDamaged && !hasHeight(ledger.damaged(), height)) repaired = union(repaired, heightsFrom(height, height))
      height -= 1
    }
    this.#rest(source, repaired.length > 0 || isPartial)
    if (repaired.length === 0) return
    scrub.countRepaired(countHeights(repaired))
    logger.warn(
      { height: repaired[0]?.from, blocks: rangesText(repaired), peer: source.peer },
      'damaged block repaired by a peer',
    )
  }

  /**
   * Returns the hash that a replacement block must have. If the ledger no longer knows it, the block needs its own
   * certificate, which the assembler verifies.
   */
  #expectedHash({ sealed, certificate }: BlockRecord, height: Height): Digest | undefined {
    const { ingress, ledger } = this.#modules
    if (sealed.header.height !== height) return ingress.reject('unwanted-reply')
    return ledger.expectedHash(height) ?? certificate?.header
  }

  #rest(source: Source, hasHelped: boolean): void {
    source.failures = hasHelped ? 0 : source.failures + 1
    const restMs = hasHelped ? 0 : Math.min(REST_MS * 2 ** (source.failures - 1), REPAIR_REST_MS_MAX)
    source.dueMs = this.#modules.clock.monotonicMs() + restMs
  }
}
