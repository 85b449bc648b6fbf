import { isDamage, unlessDamaged } from '../../base/damage.js'
import type { SnapshotReply } from '../../protocol/codec/frame.js'
import {
  difference,
  type HeightRange,
  type HeightRanges,
  hasHeight,
  heightsFrom,
  intersection,
  LIMITS,
  type ReplicaId,
  rangesText,
  type TimeMs,
} from '../../protocol/types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import type { Report } from '../events.js'
import type { Ingress } from '../intake/ingress.js'
import type { DiskWatch } from '../maintenance/disk-watch.js'
import type { PeerRoles } from '../ordering/peer-roles.js'
import { sendFrame } from '../send-frame.js'
import type { Health } from '../status/health.js'
import { type PeerStatuses, STATUS_MS_MAX } from '../status/peer-statuses.js'
import type { PeerSpeeds, Pull } from '../transfer/peer-speeds.js'
import { claimOf, heldBy } from './claims.js'
import { GapFill } from './gap-fill.js'
import type { BackfillState } from './history-status.js'

/**
 * Lower bound for backfill's request ids. Peers echo a block request's snapshot height without interpreting it, so
 * backfill uses that field as a request id. No real snapshot is this high, so the replies are easy to tell apart.
 */
const REQUEST_ID_MIN = 2 ** 52
/** Target reply size on a fast link, in bytes. Small replies block the serving voter only briefly. */
const REPLY_BYTES = 256 * 1024
/** Number of blocks in the first request to a peer, before block sizes are known. */
const FIRST_BLOCKS = 4
/**
 * Fraction of main-thread time that backfill may spend on verification. Waiting for the peer or the disk counts as idle
 * time.
 */
const WORK_SHARE = 0.2
/** Time after which verification yields to the event loop, in ms. */
const SLICE_MS = 2
/** How long a peer has to start its reply, in ms. After a failure, the peer is also skipped for this long. */
const REPLY_MS_MAX = 10_000
/** Time after which backfill moves on to the next peer, in ms, in case the current one is deliberately slow. */
const TURN_MS = 20_000
/**
 * Time limit for a turn that has not completed a block yet, in ms. It is longer than `TURN_MS`, because a large block
 * arrives in many parts.
 */
const TURN_MS_MAX = 120_000
/**
 * Maximum number of separate block ranges that backfill lets a ledger hold.
 * @limit ranges. Beyond the limit: Backfill only extends existing ranges downwards.
 */
const HELD_RANGES_MAX = 64

const STATE_TEXTS: Readonly<Record<BackfillState, string>> = {
  running: 'backfill started',
  'no-source': 'backfill paused: no connected voter supplies the missing blocks',
  'disk-low': 'backfill paused: disk space is low',
  fork: 'backfill paused: a certified block contradicts the ledger',
}

export interface BackfillModules
  extends Pick<ReplicaModules, 'clock' | 'counters' | 'ledger' | 'logger' | 'transport'> {
  readonly disk: Pick<DiskWatch, 'hasRoomForHistory'>
  readonly health: Pick<Health, 'isRunning'>
  readonly ingress: Ingress
  readonly peers: PeerStatuses
  readonly report: Report
  readonly roles: Pick<PeerRoles, 'onlyReads'>
  readonly speeds: PeerSpeeds
}

/** A period in which one peer supplies the blocks. */
interface Turn {
  readonly peer: ReplicaId
  readonly fill: GapFill
  endsMs: TimeMs
  readonly startedMs: TimeMs
  blocksPerRequest: number
  request: { readonly id: number; readonly pull: Pull } | undefined
}

export const isBackfill = ({ height }: Pick<SnapshotReply, 'height'>): boolean => height >= REQUEST_ID_MIN

/**
 * Fetches the old blocks that a full replica is missing, in small requests to one peer after another (rule H2).
 *
 * Invariants:
 * - Only the peer whose turn it is gets new requests, one at a time.
 * - At most one reply is being verified and written at a time.
 * - No request is sent while disk space is low.
 */
export class Backfill {
  readonly #context: ReplicaContext
  readonly #modules: BackfillModules
  readonly #isFull: boolean
  readonly #startedMs: TimeMs
  /** When each peer's last turn ended, and whether it failed. */
  readonly #turns = new Map<ReplicaId, { readonly endedMs: TimeMs; readonly failure?: 'no-source' | 'fork' }>()
  #turn: Turn | undefined
  /** Turns that ended because a request timed out. The reply is still used if it arrives before another peer's. */
  readonly #overdue = new Map<ReplicaId, Turn>()
  #requests = 0
  /** Time spent verifying the last reply, in ms. */
  #workMs = 0
  #taking: Promise<void> | undefined
  #cancelRest: (() => void) | undefined
  #state: BackfillState | undefined
  #isStopped = false

  constructor(context: ReplicaContext, modules: BackfillModules, isFull: boolean) {
    this.#context = context
    this.#modules = modules
    this.#isFull = isFull
    this.#startedMs = modules.clock.monotonicMs()
  }

  /** What backfill is doing, or `undefined` if it has no blocks to fetch. */
  get state(): BackfillState | undefined {
    return this.#state
  }

  /** Sends the next request, if one is due. Called periodically, and after each throttling pause. */
  tick(): void {
    const { clock, disk, health } = this.#modules
    if (this.#isStopped || !health.isRunning || this.#taking !== undefined || this.#cancelRest !== undefined) return
    const nowMs = clock.monotonicMs()
    this.#expire(nowMs)
    if (this.#turn?.request !== undefined) return
    if (this.#turn !== undefined && (this.#turn.fill.isDone || nowMs >= this.#turn.endsMs)) this.#endTurn()
    const wanted = this.#wanted()
    if (wanted.length === 0) this.#enter(undefined, wanted)
    else if (disk.hasRoomForHistory) this.#ask(wanted, nowMs)
    else this.#enter('disk-low', wanted)
  }

  /** Stops backfill, and waits for any write in progress. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#cancelRest?.()
    await this.#taking
  }

  #expire(nowMs: TimeMs): void {
    const { speeds } = this.#modules
    for (const [peer, { request }] of this.#overdue) {
      if (request === undefined || speeds.isLost(request.pull, REPLY_MS_MAX)) this.#overdue.delete(peer)
    }
    const turn = this.#turn
    const pull = turn?.request?.pull
    if (turn === undefined || pull === undefined) return
    const isLate = speeds.isLate(pull, this.#overdue.size)
    // Backfill is not urgent, so it waits longer than other transfers before requesting the same blocks elsewhere.
    if (!isLate || nowMs - pull.sentMs < REPLY_MS_MAX) return
    this.#overdue.set(turn.peer, turn)
    this.#endTurn('no-source')
  }

  #wanted(): HeightRanges {
    const { ledger } = this.#modules
    return this.#isFull ? difference(heightsFrom(ledger.floor()), ledger.held()) : []
  }

  #enter(state: BackfillState | undefined, wanted: HeightRanges): void {
    if (state === this.#state) return
    this.#state = state
    const { logger } = this.#modules
    if (state === undefined) logger.info({}, 'backfill finished')
    else logger[state === 'running' ? 'info' : 'warn']({ missing: rangesText(wanted) }, STATE_TEXTS[state])
  }

  #ask(wanted: HeightRanges, nowMs: TimeMs): void {
    this.#turn ??= this.#nextTurn(wanted, nowMs)
    if (this.#turn === undefined) {
      const isFork = [...this.#turns.values()].some(({ failure }) => failure === 'fork')
      const isStarting = nowMs - this.#startedMs < STATUS_MS_MAX
      this.#enter(isFork ? 'fork' : isStarting ? 'running' : 'no-source', wanted)
      return
    }
    const { peer, fill, blocksPerRequest } = this.#turn
    // If this peer failed on its last turn, do not report `running` until it delivers a block. Otherwise the state
    // would flap on every retry.
    if (this.#state === undefined || this.#turns.get(peer)?.failure === undefined) this.#enter('running', wanted)
    this.#requests += 1
    const id = REQUEST_ID_MIN + this.#requests
    this.#turn.request = { id, pull: this.#modules.speeds.begin(peer) }
    const request = { height: id, manifest: false, chunks: [], ...fill.request(blocksPerRequest) }
    sendFrame(this.#modules, [peer], 'transfer', { kind: 'snapshot-request', request })
  }

  /** Chooses the least recently used peer among those that claim to have a missing block. */
  #nextTurn(wanted: HeightRanges, nowMs: TimeMs): Turn | undefined {
    const { peers, roles, transport } = this.#modules
    const endedMs = (peer: ReplicaId): TimeMs => this.#turns.get(peer)?.endedMs ?? -1
    const isSkipped = (peer: ReplicaId): boolean =>
      this.#overdue.has(peer) || (this.#turns.get(peer)?.failure !== undefined && nowMs - endedMs(peer) < REPLY_MS_MAX)
    const sources = transport.connected().filter((peer) => !roles.onlyReads(peer) && !isSkipped(peer))
    for (const peer of sources.sort((a, b) => endedMs(a) - endedMs(b))) {
      const status = peers.isHeard(peer, nowMs) ? peers.all.get(peer)?.status : undefined
      const fill = status && this.#fillFrom(heldBy(claimOf(status)), wanted)
      if (fill !== undefined)
        return {
          peer,
          fill,
          startedMs: nowMs,
          endsMs: nowMs + TURN_MS_MAX,
          blocksPerRequest: FIRST_BLOCKS,
          request: undefined,
        }
    }
    return undefined
  }

  #fillFrom(offered: HeightRanges, wanted: HeightRanges): GapFill | undefined {
    const held = this.#modules.ledger.held()
    const isAllowed = ({ to }: HeightRange): boolean => held.length < HELD_RANGES_MAX || hasHeight(held, to + 1)
    const gap = intersection(wanted, offered).findLast(isAllowed)
    // If a header next to the gap is damaged, wait until it has been repaired.
    return gap && unlessDamaged(() => new GapFill(this.#context, this.#modules, gap, offered))
  }

  #endTurn(failure?: 'no-source' | 'fork'): void {
    const { clock, counters } = this.#modules
    if (this.#turn !== undefined)
      this.#turns.set(this.#turn.peer, { endedMs: clock.monotonicMs(), ...(failure && { failure }) })
    if (failure !== undefined) counters.add(failure === 'fork' ? 'history.forks' : 'history.peers-skipped')
    this.#turn = undefined
  }

  /**
   * Verifies a reply in the background, so that the peer's other frames do not wait.
   * @returns false if it was not requested, or backfill has stopped
   */
  onReply(from: ReplicaId, { height, blocks }: SnapshotReply): boolean {
    const { clock, ingress, report, speeds } = this.#modules
    const turn = this.#turn?.peer === from ? this.#turn : this.#overdue.get(from)
    const request = turn?.request
    if (this.#isStopped || turn === undefined || request?.id !== height) {
      ingress.reject('unwanted-reply')
      return false
    }
    const { sentMs } = request.pull
    turn.request = undefined
    speeds.finish(request.pull, 'block-with-receipts', blocks.length, sizeOf(blocks))
    const isOutdated = turn !== this.#turn && !hasHeight(this.#wanted(), turn.fill.next)
    if (isOutdated || this.#taking !== undefined) return true
    this.#cancelRest?.()
    this.#workMs = 0
    this.#taking = this.#take(turn, blocks)
      .catch((error: unknown) => (isDamage(error) ? this.#leave(turn, 'no-source') : report({ kind: 'failed', error })))
      .finally(() => {
        this.#taking = undefined
        if (this.#isStopped) return
        const restMs = Math.max(0, sentMs + this.#workMs / WORK_SHARE - clock.monotonicMs())
        this.#cancelRest = clock.after(restMs, () => {
          this.#cancelRest = undefined
          this.tick()
        })
      })
    return true
  }

  async #take(turn: Turn, blocks: readonly Uint8Array[]): Promise<void> {
    const { counters, logger, speeds } = this.#modules
    const outcome = await this.#verify(turn.fill, blocks)
    const added = await turn.fill.write()
    const bytes = sizeOf(blocks)
    counters.add('history.blocks-filled', added)
    counters.add('history.bytes-fetched', bytes)
    if (outcome === 'fork')
      logger.error({ peer: turn.peer, height: turn.fill.next + 1 }, 'a certified block contradicts the ledger')
    if (outcome !== 'taken') return this.#leave(turn, outcome === 'fork' ? 'fork' : 'no-source')
    if (added > 0) {
      turn.endsMs = turn.startedMs + TURN_MS
      if (turn === this.#turn) this.#turns.delete(turn.peer)
    }
    const fitting = Math.floor((REPLY_BYTES * blocks.length) / bytes)
    const measured = speeds.countFor(turn.peer, 'block-with-receipts') ?? FIRST_BLOCKS
    turn.blocksPerRequest = Math.max(1, Math.min(fitting, measured, LIMITS.fetchBlocksMax))
    if (added > 0 && speeds.isSlow(turn.peer)) this.#leave(turn)
  }

  /** Ends a turn, unless it has already ended because its reply was late. */
  #leave(turn: Turn, failure?: 'no-source' | 'fork'): void {
    if (turn === this.#turn) this.#endTurn(failure)
  }

  async #verify(fill: GapFill, blocks: readonly Uint8Array[]): Promise<ReturnType<GapFill['take']>> {
    const { clock } = this.#modules
    let yieldedAtMs = 0
    for (const bytes of blocks) {
      if (fill.isDone) break
      const startedMs = clock.monotonicMs()
      const outcome = fill.take(bytes)
      this.#workMs += clock.monotonicMs() - startedMs
      if (outcome !== 'taken') return outcome
      if (this.#workMs - yieldedAtMs < SLICE_MS) continue
      await new Promise<void>((resolve) => clock.soon(resolve))
      yieldedAtMs = this.#workMs
    }
    return blocks.length === 0 ? 'invalid' : 'taken'
  }
}

const sizeOf = (blocks: readonly Uint8Array[]): number => blocks.reduce((sum, { length }) => sum + length, 0)
