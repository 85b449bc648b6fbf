import { assert } from '../../../base/assert.ts'
import { EtalonError } from '../../../base/errors.ts'
import { ATTESTATIONS_MAX, type Checkpoint, isSameCheckpoint } from '../../../contracts/log/records.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { textOf } from '../error-text.ts'
import { logVersionAt } from '../log-version.ts'
import type { ServiceModules } from '../modules.ts'
import type { CheckpointStatus, LogPosition, ReplicateOptions } from '../types.ts'
import { attest } from './attest.ts'
import type { HeldCheckpoint } from './files.ts'
import { stableIn } from './log-state.ts'
import { type OpenedState, openState } from './saved-state.ts'

interface Own {
  readonly checkpoint: Checkpoint
  /** Absent if an earlier run saved it. */
  readonly held?: HeldCheckpoint
  readonly attesting?: AbortController
}

export interface CheckpointerOptions {
  readonly log: string
  readonly save: NonNullable<ReplicateOptions<unknown>['save']>
  /** The height of the state with which the service started. */
  readonly after: Height
  /** Aborts when the service ends. */
  readonly signal: AbortSignal
  readonly onDiverged: (error: EtalonError) => void
}

/**
 * Saves a service's state at the log's checkpoints, attests it, and compares it with the stable ones.
 *
 * Invariants:
 * - At most one state is being stored, and at most `ATTESTATIONS_MAX` are held.
 * - The service is judged only by what it has saved on this node since its state was last replaced.
 * - Only a stable checkpoint can halt the service. A failure to save only leaves this replica silent.
 */
export class Checkpointer {
  readonly #modules: ServiceModules
  readonly #options: CheckpointerOptions
  /** Oldest first. */
  #own: readonly Own[]
  #storing: Promise<void> | undefined
  /** The lowest height from which every block had only attestations. */
  #idleFrom = Number.POSITIVE_INFINITY
  #pausedSinceMs: number | undefined
  #status: CheckpointStatus = { saved: 0, pauseMs: 0 }

  constructor(modules: ServiceModules, options: CheckpointerOptions) {
    this.#modules = modules
    this.#options = options
    // A restart must not hide a divergence. The state still derives from what was saved below it.
    const earlier = modules.checkpoints.saved(options.log).filter(({ height }) => height < options.after)
    this.#own = earlier.map((checkpoint) => ({ checkpoint }))
  }

  /** Forgets the checkpoints of any later state, durably. Await it before the first `apply`. */
  async begin(): Promise<void> {
    await this.#storing
    await this.#note(this.#own.map(({ checkpoint }) => checkpoint))
  }

  /** Forgets all own checkpoints, durably. Await it before the state is replaced. */
  async forget(): Promise<void> {
    await this.#storing
    this.#keep([])
    await this.#note([])
  }

  /** Whether `apply` waits for `save`. */
  get isPausing(): boolean {
    return this.#pausedSinceMs !== undefined
  }

  status(): CheckpointStatus {
    const since = this.#pausedSinceMs
    return since === undefined ? this.#status : { ...this.#status, pauseMs: Math.round(performance.now() - since) }
  }

  /** Returns a height above `applied` up to which the service may skip blocks without missing a checkpoint. */
  nextAfter(applied: Height): Height {
    const { ledger, tip } = this.#modules
    const stable = stableIn(ledger, this.#options.log).at(-1)?.height ?? 0
    if (stable > applied) return stable
    const every = this.#intervalAt(tip.height)
    if (every === undefined) return Math.max(applied + 1, tip.height)
    return (Math.floor(Math.max(applied, tip.height - ATTESTATIONS_MAX * every) / every) + 1) * every
  }

  /** Notes whether the block after the last one had only attestations. */
  note(height: Height, isIdle: boolean): void {
    this.#idleFrom = isIdle ? Math.min(this.#idleFrom, height) : Number.POSITIVE_INFINITY
  }

  /** Returns whether the state after a block must be saved. */
  isDue(height: Height): boolean {
    const { ledger, replica } = this.#modules
    const every = this.#intervalAt(height)
    if (every === undefined || height === 0 || height % every !== 0) return false
    const stable = stableIn(ledger, this.#options.log).at(-1)?.height ?? 0
    if (height <= stable) return height === stable
    // Attestations make blocks, which would otherwise keep an idle network busy with further checkpoints.
    if (this.#idleFrom <= height - every + 1) return false
    // Faster services have replaced their attestations of older heights.
    return height > replica.finalHeight - ATTESTATIONS_MAX * every
  }

  /** Saves the state after a block, and resolves once `apply` may continue. It never rejects. */
  async save({ height, hash }: LogPosition): Promise<void> {
    const { log, save, signal } = this.#options
    this.#pausedSinceMs = performance.now()
    try {
      // Skipping this height instead would make services of different speeds attest different ones.
      await this.#storing
      if (signal.aborted) return
      const state = await openState(
        await save({ height, hash, version: logVersionAt(this.#modules, log, height).version }),
      )
      this.#storing = this.#store({ height, hash }, state)
      if (!state.isSnapshot) await this.#storing
    } catch (error) {
      this.#fail(height, `\`save\` failed: ${textOf(error)}`)
    } finally {
      this.#status = this.status()
      this.#pausedSinceMs = undefined
    }
  }

  /** Takes a loaded checkpoint as the service's own. Its attestation replaces a wrong one from before a repair. */
  adopt(checkpoint: Checkpoint, held: HeldCheckpoint): void {
    assert(this.#own.length === 0, 'the replaced state must have been forgotten')
    this.#add(checkpoint, held)
  }

  /** Compares the service's checkpoints with the stable ones. Call it whenever the ledger has grown. */
  compare(): void {
    if (this.#own.length === 0) return
    const { log, onDiverged } = this.#options
    const stable = stableIn(this.#modules.ledger, log)
    for (const { checkpoint } of this.#own) {
      const agreed = stable.find(({ height }) => height === checkpoint.height)
      if (agreed === undefined || isSameCheckpoint(agreed, checkpoint)) continue
      onDiverged(divergedError(log, checkpoint, agreed))
      return
    }
    this.#keep(this.#own.filter(({ checkpoint }) => checkpoint.height >= (stable[0]?.height ?? 0)))
  }

  /** Waits until no iterable of `save` is being read. Call it once the signal has aborted. */
  async close(): Promise<void> {
    await this.#storing
    this.#keep([])
  }

  #intervalAt(height: Height): number | undefined {
    return logVersionAt(this.#modules, this.#options.log, height).checkpointEvery
  }

  async #store(position: LogPosition, { parts }: OpenedState): Promise<void> {
    const { signal } = this.#options
    try {
      const held = await this.#modules.checkpoints.save(parts, signal)
      const checkpoint = { ...position, root: held.root, size: held.size }
      await this.#note([...this.#before(checkpoint).map((own) => own.checkpoint), checkpoint])
      if (signal.aborted) return held.release()
      this.#add(checkpoint, held)
      this.compare()
    } catch (error) {
      if (!signal.aborted) this.#fail(position.height, `the state was not stored: ${textOf(error)}`)
    }
  }

  /** A full disk must not halt the service, so a failure is only logged. The next note makes up for it. */
  async #note(checkpoints: readonly Checkpoint[]): Promise<void> {
    const { log, signal } = this.#options
    await this.#modules.checkpoints.noteSaved(log, checkpoints).catch((error: unknown) => {
      if (signal.aborted) return
      this.#modules.logger.warn({ log, problem: textOf(error) }, 'the list of saved checkpoints was not written')
    })
  }

  /** Returns the own checkpoints that remain beside a new one. */
  #before({ height }: Checkpoint): readonly Own[] {
    return this.#own.filter(({ checkpoint }) => checkpoint.height < height).slice(1 - ATTESTATIONS_MAX)
  }

  #add(checkpoint: Checkpoint, held: HeldCheckpoint): void {
    const attesting = new AbortController()
    this.#keep([...this.#before(checkpoint), { checkpoint, held, attesting }])
    this.#status = { saved: checkpoint.height, pauseMs: this.#status.pauseMs }
    attest(this.#modules, this.#options.log, checkpoint, attesting.signal).catch((error: unknown) =>
      this.#fail(checkpoint.height, `it was not attested: ${textOf(error)}`),
    )
  }

  #keep(kept: readonly Own[]): void {
    for (const own of this.#own) {
      if (kept.includes(own)) continue
      own.attesting?.abort()
      own.held?.release()
    }
    this.#own = kept
  }

  #fail(height: Height, problem: string): void {
    this.#status = { ...this.#status, problem: `checkpoint ${height}: ${problem}` }
    this.#modules.logger.error({ log: this.#options.log, height, problem }, 'a replicated service missed a checkpoint')
  }
}

const divergedError = (log: string, own: Checkpoint, stable: Checkpoint): EtalonError =>
  new EtalonError(
    'checkpoint/diverged',
    `the service of ${log} has halted: its state after block ${own.height} has the root ${own.root} and ${own.size} bytes, but a quorum has attested ${stable.root} and ${stable.size} bytes`,
  )
