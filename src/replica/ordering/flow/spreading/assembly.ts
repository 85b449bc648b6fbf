import { assert } from '../../../../base/assert.ts'
import { toHex } from '../../../../base/bytes.ts'
import { evictOldest } from '../../../../base/evict-oldest.ts'
import { memoize } from '../../../../base/memoize.ts'
import { MIB } from '../../../../base/units.ts'
import type { Piece } from '../../../../protocol/codec/packed-frames.ts'
import type { Digest, ReplicaId } from '../../../../protocol/types/index.ts'
import { transportMs } from '../../../peering/index.ts'
import type { Dependencies } from '../../dependencies.ts'
import { IN_TRANSIT_MS_MAX } from '../../timing.ts'
import type { Uplink } from '../uplink.ts'
import { AuthorYield } from './author-yield.ts'
import { restoreData } from './erasure-code.ts'
import { codeOf, forwardersOf, isPieceAt } from './pieces.ts'

/**
 * Maximum number of pieces from one peer that wait for the others of their batch.
 * @bound pieces. Beyond the limit: That peer's oldest piece is dropped.
 */
const WAITING_PIECES_MAX = 256
/**
 * Maximum total size of the pieces from one peer that wait for the others of their batch.
 * @bound bytes. Beyond the limit: That peer's oldest piece is dropped.
 */
const WAITING_BYTES_MAX = 2 * MIB
/** Number of restored and of forwarded batches that are remembered for each author. */
const REMEMBERED_MAX = 512

export interface AssemblyModules
  extends Pick<Dependencies, 'clock' | 'context' | 'counters' | 'execution' | 'peering'> {
  readonly uplink: Pick<Uplink, 'forwardPiece'>
}

/** An encoded frame that this replica treats as if its author had sent it. */
export interface Restored {
  readonly author: ReplicaId
  readonly bytes: Uint8Array
  /** What forwarding and restoring it has cost, in ms of CPU time. Its author has not been charged for that yet. */
  readonly spentMs: number
}

/** The pieces of one frame, by index. */
interface Gathering {
  readonly pieces: Map<number, Uint8Array>
  readonly sources: Set<Source>
  forwardingMs: number
}

interface Waiting {
  readonly index: number
  readonly bytes: number
  readonly atMs: number
}

/** The waiting pieces from one peer, oldest first, by the key of their frame. */
interface Source {
  readonly waiting: Map<string, Waiting>
  bytes: number
}

/**
 * Restores other authors' batches from their pieces, and hands this replica's own piece to the uplink (rule L11).
 *
 * Pieces are gathered by their root, which has no signature. More than f of them are needed, each from another member,
 * so one comes from the author itself or from a correct forwarder. A liar's root therefore never gathers enough.
 *
 * Invariants:
 * - Each waiting piece counts against the peer that sent it, so a liar can displace only its own.
 * - Only a piece that came from its author is forwarded, and only once.
 */
export class Assembly {
  readonly #modules: AssemblyModules
  readonly #gatherings = new Map<string, Gathering>()
  readonly #yield = new AuthorYield()
  readonly #sources = new Map<ReplicaId, Source>()
  readonly #restoredOf = memoize((_: ReplicaId) => new Set<string>())
  readonly #forwardedOf = memoize((_: ReplicaId) => new Set<string>())

  constructor(modules: AssemblyModules) {
    this.#modules = modules
  }

  /** Returns the frame that this piece completes, if any. A wrong piece may be its author's fault, so nobody is banned. */
  take(from: ReplicaId, piece: Piece): Restored | undefined {
    const { context, counters, peering } = this.#modules
    const { view, members } = context.views.current
    const { author } = piece
    if (piece.view !== view.id) return peering.ingress.reject('wrong-view')
    const code = codeOf(view)
    const index = forwardersOf(view, author).indexOf(from === author ? context.self : from)
    if (code === undefined || index < 0 || author === context.self || !members.has(author))
      return peering.ingress.reject('bad-piece')
    const key = `${author} ${piece.view} ${piece.length} ${toHex(piece.root)}`
    const restored = this.#restoredOf(author)
    const isKnown = from === author ? this.#forwardedOf(author).has(key) : restored.has(key)
    if (isKnown || peering.budgets.isBanned(author)) return undefined
    if (!isPieceAt(context.sha256, code, piece, index)) return peering.ingress.reject('bad-piece')
    const forwardingMs = from === author ? this.#forward(key, piece, code.pieces) : 0
    if (restored.has(key)) return undefined
    const gathering = this.#gather(from, key, index, piece.data)
    gathering.forwardingMs += forwardingMs
    peering.time.charge(author, 'pieces', forwardingMs)
    if (gathering.pieces.size < code.needed) return undefined

    const elapsedMs = peering.time.stopwatch()
    const bytes = restoreData(code, gathering.pieces, piece.length)
    for (const source of [...gathering.sources]) this.#drop(source, key)
    restored.add(key)
    evictOldest(restored, REMEMBERED_MAX)
    counters.add('spreading.batches-restored')
    peering.time.charge(author, 'pieces', -gathering.forwardingMs)
    return { author, bytes, spentMs: gathering.forwardingMs + elapsedMs(bytes.length) }
  }

  /** Notes the batches of a final block. */
  onFinal(batches: readonly Digest[]): void {
    const { clock, execution } = this.#modules
    this.#yield.onFinal(batches, (digest) => execution.store.get(digest), clock.monotonicMs())
  }

  /** Drops the pieces whose batch was never completed. Called periodically. */
  check(): void {
    const nowMs = this.#modules.clock.monotonicMs()
    for (const [peer, source] of this.#sources) {
      this.#dropWhile(source, ({ atMs }) => nowMs - atMs >= IN_TRANSIT_MS_MAX)
      if (source.waiting.size === 0) this.#sources.delete(peer)
    }
  }

  /** @returns the CPU time that the copies cost, in ms */
  #forward(key: string, piece: Piece, copies: number): number {
    const { clock, counters, peering, uplink } = this.#modules
    const forwarded = this.#forwardedOf(piece.author)
    forwarded.add(key)
    evictOldest(forwarded, REMEMBERED_MAX)
    if (!peering.time.mayWork(piece.author, 'pieces') || !this.#yield.admit(piece, clock.monotonicMs())) {
      counters.add('spreading.pieces-refused')
      return 0
    }
    uplink.forwardPiece(piece)
    return copies * transportMs(piece.data.length)
  }

  #gather(from: ReplicaId, key: string, index: number, data: Uint8Array): Gathering {
    const source = this.#sources.getOrInsertComputed(from, () => ({ waiting: new Map(), bytes: 0 }))
    if (!source.waiting.has(key))
      this.#dropWhile(
        source,
        () => source.waiting.size >= WAITING_PIECES_MAX || source.bytes + data.length > WAITING_BYTES_MAX,
      )
    const gathering = this.#gatherings.getOrInsertComputed(key, () => ({
      pieces: new Map(),
      sources: new Set(),
      forwardingMs: 0,
    }))
    if (gathering.sources.has(source)) return gathering
    // The copy frees the rest of the buffer in which the piece arrived.
    gathering.pieces.set(index, new Uint8Array(data))
    gathering.sources.add(source)
    source.waiting.set(key, { index, bytes: data.length, atMs: this.#modules.clock.monotonicMs() })
    source.bytes += data.length
    return gathering
  }

  #dropWhile(source: Source, isDue: (oldest: Waiting) => boolean): void {
    for (const [key, waiting] of source.waiting) {
      if (!isDue(waiting)) return
      this.#drop(source, key)
    }
  }

  #drop(source: Source, key: string): void {
    const [waiting, gathering] = [source.waiting.get(key), this.#gatherings.get(key)]
    assert(waiting !== undefined && gathering !== undefined, 'a waiting piece belongs to a gathering')
    source.waiting.delete(key)
    source.bytes -= waiting.bytes
    gathering.pieces.delete(waiting.index)
    gathering.sources.delete(source)
    if (gathering.sources.size === 0) this.#gatherings.delete(key)
  }
}
