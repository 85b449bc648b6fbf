import { EtalonError } from '../../base/errors.js'
import { encodeFrame, type SnapshotReply } from '../../protocol/codec/frame.js'
import type { Damage } from '../../protocol/ports.js'
import {
  countHeights,
  type Digest,
  type Height,
  heightsFrom,
  intersection,
  nextHeight,
  type ReplicaId,
  type TimeMs,
} from '../../protocol/types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import type { Report } from '../events.js'
import type { PruneWait } from '../history/prune-wait.js'
import type { Ingress } from '../intake/ingress.js'
import type { LedgerMaintenanceOptions } from '../options.js'
import type { PeerRoles } from '../ordering/peer-roles.js'
import type { ScrubStatus } from '../status/status-types.js'
import { BlockAssembler } from '../transfer/block-parts.js'
import type { SnapshotServer } from '../transfer/snapshot-server.js'
import { snapshotFirstHeight } from '../transfer/snapshot-window.js'

/** Blocks per pruning step, unless there is a large backlog. */
const PRUNE_STEP_BLOCKS_MIN = 32
/** Maximum number of blocks per pruning step. */
const PRUNE_STEP_BLOCKS_MAX = 1_000
/** A step takes this share of the backlog, so that pruning outruns new blocks after waiting for a full replica. */
const PRUNE_STEP_SHARE = 0.01
/** Number of times in a row that a step may be postponed while blocks wait for execution. */
const PUT_OFF_MAX = 20
/** Rows that one scrub step reads. */
const SCRUB_ROWS_MAX = 200
/** After a scrub step, the next one waits this many times as long as the step took, so that scrubbing uses 0.2 % of a core. */
const SCRUB_REST_FACTOR = 500
/** Interval of maintenance steps, ms. */
export const MAINTENANCE_MS = 500
/** Maximum number of damaged blocks under repair. The next round finds the others again. */
const REPAIRS_MAX = 64
/** Time that a peer has to provide a damaged block before another one is asked, ms. */
const REPAIR_MS_MAX = 2_000

export interface LedgerMaintenanceModules
  extends Pick<ReplicaModules, 'clock' | 'counters' | 'ledger' | 'logger' | 'transport'> {
  readonly ingress: Ingress
  readonly pruneWait: Pick<PruneWait, 'limit' | 'save'>
  readonly report: Report
  readonly roles: Pick<PeerRoles, 'onlyReads'>
  readonly snapshots: Pick<SnapshotServer, 'firstHeight'>
}

/** Maintains the ledger in small steps: prunes old blocks, and reads everything to find bit rot. */
export class LedgerMaintenance {
  readonly #context: ReplicaContext
  readonly #modules: LedgerMaintenanceModules
  readonly #retainBlocks: number | undefined
  readonly #careMs: number
  #steppedMs = Number.NEGATIVE_INFINITY
  /** The next scrub step waits until then. */
  #restedMs = Number.NEGATIVE_INFINITY
  readonly #repairs = new Map<Height, TimeMs | undefined>()
  readonly #assembler: BlockAssembler
  #turn = 0
  #putOff = 0
  #running: Promise<void> | undefined
  #scrub: ScrubStatus = { rows: 0, rounds: 0, damaged: 0, repaired: 0 }

  constructor(
    context: ReplicaContext,
    modules: LedgerMaintenanceModules,
    { retainBlocks, careMs = 0 }: LedgerMaintenanceOptions,
  ) {
    this.#context = context
    this.#modules = modules
    this.#retainBlocks = retainBlocks
    this.#assembler = new BlockAssembler(context, modules.ingress)
    this.#careMs = careMs
  }

  scrubbed(): ScrubStatus {
    return this.#scrub
  }

  /** @param busy whether blocks wait for execution */
  tick(busy: boolean): void {
    if (this.#running !== undefined) return
    this.#putOff = busy ? this.#putOff + 1 : 0
    if (busy && this.#putOff < PUT_OFF_MAX) return
    const nowMs = this.#modules.clock.monotonicMs()
    if (nowMs - this.#steppedMs < this.#careMs) return
    this.#steppedMs = nowMs
    this.#putOff = 0
    this.#running = this.#step()
      .catch((error: unknown) => this.#modules.report({ kind: 'failed', error }))
      .finally(() => {
        this.#running = undefined
      })
  }

  /** Waits for the current step. */
  async stop(): Promise<void> {
    await this.#running
    // Outdated notes only make the next run keep more blocks.
    await this.#modules.pruneWait.save(true).catch(() => undefined)
  }

  async #step(): Promise<void> {
    await this.#prune()
    await this.#scrubStep()
    this.#askForRepairs()
  }

  /**
   * Prunes old blocks. Keeps those that the configuration, the dedup window, a snapshot served here or a full replica
   * requires. Without a snapshot nothing is pruned, because a new replica could not start.
   */
  async #prune(): Promise<void> {
    const { counters, ledger, pruneWait, snapshots } = this.#modules
    const sealed = ledger.tip()
    const { height } = sealed.header
    const served = snapshots.firstHeight()
    if (this.#retainBlocks === undefined || served === undefined) return
    const wanted = Math.min(height - this.#retainBlocks + 1, snapshotFirstHeight(this.#context, ledger, sealed), served)
    const lowest = nextHeight(ledger.held(), 1)
    const share = Math.floor((wanted - lowest) * PRUNE_STEP_SHARE)
    const step = Math.min(Math.max(share, PRUNE_STEP_BLOCKS_MIN), PRUNE_STEP_BLOCKS_MAX)
    const below = pruneWait.limit(wanted, Math.min(wanted, lowest + step))
    await pruneWait.save()
    // The setting now decides what is kept, so removing it brings all blocks back.
    if (ledger.floor() > 1) await ledger.setFloor(1)
    const count = countHeights(intersection(ledger.held(), heightsFrom(1, below - 1)))
    if (count === 0) return
    await ledger.prune(below)
    counters.add('blocks-pruned', count)
  }

  async #scrubStep(): Promise<void> {
    const { clock, ledger } = this.#modules
    const startedMs = clock.monotonicMs()
    if (startedMs < this.#restedMs) return
    const { rows, wrapped, damage, repaired: restored } = await ledger.scrub(SCRUB_ROWS_MAX)
    const endedMs = clock.monotonicMs()
    this.#restedMs = endedMs + (endedMs - startedMs) * SCRUB_REST_FACTOR
    const { rows: before, rounds, damaged, repaired } = this.#scrub
    const found = damage.filter(({ height }) => height === undefined || !this.#repairs.has(height))
    const all = damaged + found.length
    this.#scrub = {
      rows: before + rows,
      rounds: rounds + (wrapped ? 1 : 0),
      damaged: all,
      repaired: repaired + restored,
    }
    this.#modules.counters.add('scrub.rows', rows)
    if (restored > 0) this.#onRestored(restored)
    for (const one of found) this.#onDamage(one)
  }

  #onRestored(pages: number): void {
    this.#modules.counters.add('scrub.repaired', pages)
    this.#modules.logger.warn({ pages }, 'damaged pages of the transaction index restored from the blocks')
  }

  #onDamage({ detail, height, isIndex = false }: Damage): void {
    const { counters, logger, report } = this.#modules
    counters.add('scrub.damaged')
    logger.error({ height, problem: detail }, 'ledger damaged')
    if (isIndex) return
    if (height === undefined || height === 0) {
      report({ kind: 'failed', error: new EtalonError('ledger/state-damaged', detail) })
      return
    }
    if (this.#repairs.size < REPAIRS_MAX) this.#repairs.set(height, undefined)
  }

  #askForRepairs(): void {
    const { clock, roles, transport } = this.#modules
    const nowMs = clock.monotonicMs()
    const peers = transport.connected().filter((peer) => !roles.onlyReads(peer))
    for (const [height, askedMs] of this.#repairs) {
      if (peers.length === 0 || (askedMs !== undefined && nowMs - askedMs < REPAIR_MS_MAX)) continue
      this.#turn += 1
      const to = peers[this.#turn % peers.length] as ReplicaId
      this.#repairs.set(height, nowMs)
      const { wanted } = this.#assembler
      const range = wanted?.toHeight === height ? wanted : { fromHeight: height, toHeight: height }
      const request = { height: 0, manifest: false, chunks: [], ...range }
      transport.send(to, 'transfer', encodeFrame({ kind: 'snapshot-request', request }))
    }
  }

  /** @returns a promise; read on from the peer when it settles */
  async onReply({ blocks }: SnapshotReply): Promise<void> {
    try {
      // Each request names one block.
      if (blocks[0] !== undefined) await this.#repair(blocks[0])
    } catch (error) {
      this.#modules.report({ kind: 'failed', error })
    }
  }

  /** Unknown while the header above is damaged too. That header is repaired first. */
  #expectedHash(height: Height): Digest | undefined {
    try {
      return this.#modules.ledger.expectedHash(height)
    } catch (error) {
      if (error instanceof EtalonError) return undefined
      throw error
    }
  }

  async #repair(bytes: Uint8Array): Promise<void> {
    const { ingress, ledger, logger, counters } = this.#modules
    const block = this.#assembler.take(bytes, ({ sealed: { header } }) =>
      this.#repairs.has(header.height) ? this.#expectedHash(header.height) : ingress.reject('unwanted-reply'),
    )
    const { wanted } = this.#assembler
    // The next step asks for the next part.
    if (block === 'part' && wanted !== undefined) this.#repairs.set(wanted.toHeight, undefined)
    if (block === undefined || block === 'part') return
    const { height } = block.record.sealed.header
    await ledger.repair(height, block)
    this.#repairs.delete(height)
    this.#scrub = { ...this.#scrub, repaired: this.#scrub.repaired + 1 }
    counters.add('scrub.repaired')
    logger.warn({ height }, 'damaged block repaired by a peer')
  }
}
