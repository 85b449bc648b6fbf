import { AssertionFailed } from '../../../base/assert.ts'
import { unlessDamaged } from '../../../base/damage.ts'
import { untilSuccess } from '../../../base/until-success.ts'
import type { SnapshotReply, SnapshotRequest } from '../../../protocol/codec/frame.ts'
import { encodeChunk, encodeManifest } from '../../../protocol/codec/snapshot.ts'
import { encodeViewLinks } from '../../../protocol/codec/view-links.ts'
import type { Ledger, LedgerSnapshot, Logger } from '../../../protocol/ports.ts'
import { type Height, LIMITS } from '../../../protocol/types/index.ts'
import type { SnapshotSummary } from '../../common/status-types.ts'
import { viewLinks } from '../../common/view-links.ts'
import type { ReplicaContext } from '../../context.ts'
import type { SnapshotServerOptions } from '../../options.ts'
import { receiptsPart, wholeOrHead } from './block-parts.ts'
import type { SnapshotLeases } from './snapshot-leases.ts'
import { snapshotFirstHeight } from './snapshot-window.ts'

/**
 * Number of newest snapshots that are always served. Older ones are superseded. Each open snapshot keeps its data on
 * disk, even after the ledger has overwritten it.
 */
const CURRENT_SNAPSHOTS = 2
/**
 * Maximum number of replies that are being built at once. Further requests are ignored, and the requesting peer then
 * asks other replicas.
 */
const ANSWERS_MAX = 8

interface Served {
  readonly snapshot: LedgerSnapshot
  /** Returns the encoded manifest. It is built on the first request, because building it reads the whole state. */
  readonly manifest: () => Promise<Uint8Array>
}

export interface SnapshotServerModules {
  readonly ledger: Ledger
  readonly logger: Logger
  /** Without leases, a snapshot is dropped as soon as it is superseded. */
  readonly leases?: Pick<SnapshotLeases, 'retain'>
}

const heightOf = ({ snapshot }: Served): Height => snapshot.sealed.header.height

const EMPTY_REPLY = { manifest: new Uint8Array(), chunks: [], blocks: [] } as const

/**
 * Takes periodic snapshots, and serves their manifests, chunks and blocks to peers.
 *
 * Invariants:
 * - It holds only the newest `CURRENT_SNAPSHOTS` snapshots, and the superseded ones that the leases retain.
 * - At most `ANSWERS_MAX` replies are being built at once.
 */
export class SnapshotServer {
  readonly #context: ReplicaContext
  readonly #ledger: Ledger
  readonly #logger: Logger
  readonly #leases: SnapshotServerModules['leases']
  readonly #options: SnapshotServerOptions
  readonly #answerBytesMax: number
  /** Ascending by height. */
  #held: Served[] = []
  #answers = 0

  /**
   * @param answerBytesMax size limit for the chunks or blocks in a reply, in bytes. The first one is included even if
   * it is larger
   */
  constructor(
    context: ReplicaContext,
    modules: SnapshotServerModules,
    options: SnapshotServerOptions,
    answerBytesMax: number = LIMITS.fetchReplyBytesMax,
  ) {
    this.#context = context
    this.#ledger = modules.ledger
    this.#logger = modules.logger
    this.#leases = modules.leases
    this.#options = options
    this.#answerBytesMax = answerBytesMax
  }

  /**
   * Takes a snapshot of the tip, unless the ledger is empty. Called at startup and after adopting a peer's snapshot.
   */
  start(): void {
    this.#take()
  }

  /**
   * Returns whether a snapshot is due at `height`. Ending a ledger write exactly at that height lets all replicas serve
   * the same snapshot.
   */
  isDue(height: Height): boolean {
    return height % this.#options.everyBlocks === 0
  }

  /** Takes a snapshot if the tip has passed a multiple of the interval. @param before the previous tip */
  written(before: Height): void {
    const { everyBlocks } = this.#options
    const { height } = this.#ledger.tip().header
    if (Math.floor(height / everyBlocks) > Math.floor(before / everyBlocks)) this.#take()
  }

  #take(): void {
    const { height } = this.#ledger.tip().header
    if (height === 0 || this.#held.some((served) => heightOf(served) === height)) return
    try {
      const snapshot = this.#ledger.snapshot()
      this.#held.push({ snapshot, manifest: untilSuccess(() => this.#makeManifest(snapshot)) })
    } catch (error) {
      if (error instanceof AssertionFailed) throw error
      // A failure is not fatal. The older snapshots are still served, and pruning keeps the blocks that they need.
      this.#logger.warn({ height, problem: String(error) }, 'taking a snapshot failed')
    }
    this.dropSuperseded()
  }

  /** Drops the superseded snapshots that are not retained for a peer. Called periodically, and after taking one. */
  dropSuperseded(): void {
    const superseded = this.#held.slice(0, -CURRENT_SNAPSHOTS)
    const current = this.#held.slice(-CURRENT_SNAPSHOTS)
    if (current[0] === undefined) return
    const retained = this.#leases?.retain(superseded.map(heightOf), heightOf(current[0])) ?? new Set()
    const kept = superseded.filter((served) => retained.has(heightOf(served)))
    for (const served of superseded) if (!kept.includes(served)) this.#drop(served)
    this.#held = [...kept, ...current]
  }

  #drop({ snapshot }: Served): void {
    snapshot.close().catch((error: unknown) => {
      this.#logger.warn({ problem: String(error) }, 'closing a snapshot failed')
    })
  }

  /** Height of the newest snapshot, or 0. */
  newest(): Height {
    return this.#held.at(-1)?.snapshot.sealed.header.height ?? 0
  }

  /** Describes the snapshots, newest first. If no peer has requested a snapshot yet, this reads its whole state. */
  async describe(): Promise<readonly SnapshotSummary[]> {
    const described = this.#held.map(async ({ snapshot }) => {
      const { hash, header } = snapshot.sealed
      // Reading the size fails if the snapshot has been dropped in the meantime. It is then left out.
      const bytes = await snapshot.bytes().catch(() => undefined)
      return bytes === undefined ? [] : [{ height: header.height, header: hash, timeMs: header.timeMs, bytes }]
    })
    return (await Promise.all(described)).flat().reverse()
  }

  /** Returns the lowest height whose block the served snapshots need, or `undefined` if there is no snapshot. */
  firstHeight(): Height | undefined {
    const [oldest] = this.#held
    return oldest && snapshotFirstHeight(this.#context, this.#ledger, oldest.snapshot.sealed)
  }

  /**
   * Builds a reply with the requested parts that this replica has. An empty reply tells the peer that there are none.
   * @returns `undefined` if `ANSWERS_MAX` replies are already being built
   */
  async answer(request: SnapshotRequest, bytesMax: number = this.#answerBytesMax): Promise<SnapshotReply | undefined> {
    if (this.#answers >= ANSWERS_MAX) return undefined
    this.#answers += 1
    try {
      return await this.#answer(request, Math.min(bytesMax, this.#answerBytesMax))
    } catch (error) {
      // The snapshot was dropped during the read, or a row is damaged. Send an empty reply, so that the peer asks
      // another replica.
      this.#logger.warn({ height: request.height, problem: String(error) }, 'reading part of a snapshot failed')
      return { height: request.height, ...EMPTY_REPLY }
    } finally {
      this.#answers -= 1
    }
  }

  async #answer(request: SnapshotRequest, bytesMax: number): Promise<SnapshotReply> {
    const { height, fromHeight, toHeight, fromReceipt } = request
    if (fromReceipt !== undefined) {
      const rest =
        toHeight > this.#ledger.tip().header.height
          ? []
          : (this.#ledger.whole(toHeight)?.receipts.slice(fromReceipt - 1) ?? [])
      return { height, ...EMPTY_REPLY, blocks: rest.length === 0 ? [] : [receiptsPart(rest, this.#answerBytesMax)] }
    }
    if (fromHeight > 0) return { height, ...EMPTY_REPLY, blocks: this.#blocks(fromHeight, toHeight, bytesMax) }
    const served = this.#find(height)
    if (served === undefined) return { height, ...EMPTY_REPLY }
    if (request.manifest) return { height: heightOf(served), ...EMPTY_REPLY, manifest: await served.manifest() }
    return { height, ...EMPTY_REPLY, chunks: await this.#chunks(served.snapshot, request.chunks, bytesMax) }
  }

  #find(height: Height): Served | undefined {
    return height === 0 ? this.#held.at(-1) : this.#held.find((served) => heightOf(served) === height)
  }

  async #makeManifest(snapshot: LedgerSnapshot): Promise<Uint8Array> {
    const chunks = await snapshot.chunks()
    const { sealed } = snapshot
    const finality = this.#ledger.certificate(sealed.header.height)
    if (chunks === undefined || finality === undefined) return new Uint8Array()
    const views = encodeViewLinks(viewLinks(this.#context, this.#ledger, finality.view))
    return encodeManifest({ sealed, finality, chunks, views })
  }

  async #chunks(snapshot: LedgerSnapshot, paths: readonly string[], bytesMax: number): Promise<Uint8Array[]> {
    const chunks: Uint8Array[] = []
    let bytes = 0
    for (const path of paths) {
      const chunk = await snapshot.chunk(path)
      if (chunk === undefined) continue
      const encoded = encodeChunk(chunk)
      bytes += encoded.length
      if (chunks.length > 0 && bytes > bytesMax) break
      chunks.push(encoded)
    }
    return chunks
  }

  /** Returns encoded blocks in descending order, which is the order in which the receiver can verify their hashes. */
  #blocks(from: Height, to: Height, bytesMax: number): Uint8Array[] {
    const blocks: Uint8Array[] = []
    let bytes = 0
    const last = Math.min(to, this.#ledger.tip().header.height)
    const first = Math.max(from, last - LIMITS.fetchBlocksMax + 1, 1)
    for (let height = last; height >= first; height--) {
      const block = unlessDamaged(() => this.#ledger.whole(height))
      if (block === undefined) break
      const { bytes: encoded, isWhole } = wholeOrHead(this.#context.sha256, block)
      bytes += encoded.length
      if (blocks.length > 0 && bytes > bytesMax) break
      blocks.push(encoded)
      if (!isWhole) break
    }
    return blocks
  }

  /** Closes all snapshots. */
  stop(): void {
    for (const served of this.#held.splice(0)) this.#drop(served)
  }
}
