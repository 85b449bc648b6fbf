import { setTimeout } from 'node:timers/promises'
import { isDiskFull } from '../base/disk-full.ts'
import { DAY_MS } from '../base/units.ts'
import { isFailedCompaction } from '../ledger/index.ts'
import { FREE_BYTES_MIN, ROOM_CHECK_MS } from '../replica/index.ts'
import type { NodeConfig } from './config/index.ts'
import { type NodeParts, startNode, type TunedOptions } from './create-node.ts'
import { diskOf } from './machine/index.ts'

/** The minimum time between two restarts to replace damaged tables, in ms. */
const REPLACEMENT_INTERVAL_MS = 10_000
/**
 * Maximum number of automatic restarts in 24 hours after a damaged table made writes fail.
 * @limit restarts. Beyond the limit: `ledger/write-failed`
 */
const FAILED_COMPACTIONS_MAX = 5

type Cause = 'full-disk' | 'damaged-table'

export interface RestartingNodeOptions extends TunedOptions {
  /** Called when the replica halts and only an operator can help. */
  readonly onHalt: (error: unknown) => void
}

/**
 * A node that restarts itself after its disk was full (rule D5). A failed write leaves the replica's pending work in an
 * unknown state, so once there is space again, everything is reloaded from disk, as after a crash. Until then, the API
 * reports why the replica has halted. The node also restarts to replace a damaged table, because the ledger must be
 * closed for that (ADR 23).
 */
export class RestartingNode {
  readonly #options: RestartingNodeOptions
  #config: NodeConfig
  #node: NodeParts | undefined
  /** Why a restart is pending. */
  #cause: Cause | undefined
  #failuresMs: readonly number[] = []
  #reopenedMs = Number.NEGATIVE_INFINITY
  #isStarted = false
  /**
   * Set after a halt that needs an operator. The node is not restarted then, so that the API keeps reporting the
   * reason.
   */
  #isHalted = false
  #restarting: Promise<void> | undefined
  #stopped = false

  private constructor(config: NodeConfig, options: RestartingNodeOptions) {
    this.#config = config
    this.#options = options
  }

  /** @throws EtalonError as `createNode` */
  static async start(config: NodeConfig, options: RestartingNodeOptions): Promise<RestartingNode> {
    const restarting = new RestartingNode(config, options)
    try {
      const { url } = await restarting.#open()
      // Keep the API port that was assigned, so that clients can still reach the node after a restart.
      // `URL` omits the default ports 80 and 443, so read the port from it only if the system chose one.
      const port = config.api.port === 0 ? Number(new URL(url).port) : config.api.port
      restarting.#config = { ...config, api: { ...config.api, port } }
      restarting.#isStarted = true
      return restarting
    } catch (error) {
      restarting.#stopped = true
      throw error
    }
  }

  /** The running node; `undefined` while it is being reopened. */
  get node(): NodeParts | undefined {
    return this.#node
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await this.#restarting
    await this.#node?.stop()
  }

  async #open(): Promise<NodeParts> {
    const node = await startNode(this.#config, {
      ...this.#options,
      onHalt: (error) => this.#onHalt(error),
      onDamagedTable: () => this.#schedule('damaged-table'),
    })
    this.#node = node
    return node
  }

  #onHalt(error: unknown): void {
    if (isDiskFull(error)) this.#schedule('full-disk')
    else if (isFailedCompaction(error) && this.#countFailure() <= FAILED_COMPACTIONS_MAX)
      this.#schedule('damaged-table')
    else {
      this.#isHalted = true
      this.#options.onHalt(error)
    }
  }

  #countFailure(): number {
    const nowMs = performance.now()
    this.#failuresMs = [...this.#failuresMs.filter((atMs) => nowMs - atMs < DAY_MS), nowMs]
    return this.#failuresMs.length
  }

  #schedule(cause: Cause): void {
    this.#cause = cause
    this.#restarting ??= this.#restart()
  }

  /**
   * Waits for enough disk space, and then reopens the node. If that fails for a reason that needs an operator, the
   * promise rejects, which ends the process.
   */
  async #restart(): Promise<void> {
    const { data, diskFreeBytesMin = FREE_BYTES_MIN } = this.#config
    const disk = diskOf(data)
    const isDue = (): boolean => this.#cause !== undefined && !this.#stopped && !this.#isHalted
    do {
      await setTimeout(ROOM_CHECK_MS)
      const isTooSoon =
        this.#cause === 'damaged-table' && performance.now() - this.#reopenedMs < REPLACEMENT_INTERVAL_MS
      if (this.#isStarted && !isTooSoon && isDue() && (await disk.freeBytes()) >= diskFreeBytesMin) await this.#reopen()
    } while (isDue())
    this.#restarting = undefined
  }

  async #reopen(): Promise<void> {
    const { logger } = this.#options
    if (this.#cause === 'full-disk') logger.info({}, 'disk space is available again; restarting the replica')
    else logger.warn({}, 'restarting the replica to replace a damaged table')
    // Ignore errors, because unwritten data also makes a graceful shutdown fail.
    await this.#node?.stop().catch(() => undefined)
    this.#node = undefined
    this.#cause = undefined
    try {
      await this.#open()
      this.#reopenedMs = performance.now()
    } catch (error) {
      if (!isDiskFull(error)) throw error
      this.#cause = 'full-disk'
      logger.error({ problem: String(error) }, 'the disk is still too full to start')
    }
  }
}
