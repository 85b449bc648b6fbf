import { EtalonError } from '../../base/errors.ts'
import { shield } from '../../base/shield.ts'
import { badOption, checkWaitOptions, type WaitOptions } from '../../client/calls/call-options.ts'
import { type Abandonment, alreadyAbandoned, cancelled, untilAbandoned } from '../../client/calls/time-limit.ts'
import { type Height, hasHeight } from '../../protocol/types/index.ts'
import { CATCH_UP_MS_MAX, refusalError } from '../embedded/index.ts'
import { commandsOf } from './block-commands.ts'
import { Checkpointer } from './checkpoints/checkpointer.ts'
import { fetchStable, stableAbove } from './checkpoints/fetch-stable.ts'
import { textOf } from './error-text.ts'
import { type LogEntry, LogReader, type LogSegment } from './log-reader.ts'
import { logVersionAt } from './log-version.ts'
import { callerOf, LogWriter } from './log-writer.ts'
import type { ServiceModules } from './modules.ts'
import type { QueryRunner } from './queries/query-runner.ts'
import { reportOf } from './registry/service-report.ts'
import type { ServiceSlot } from './registry/service-slot.ts'
import type { ReplySink } from './replies/service-replies.ts'
import { repliesProblem } from './service-rules.ts'
import type { CommandOptions, LogPosition, ReplicateOptions } from './types.ts'

/** A call of `sync`. */
interface Sync {
  /** The height that must be applied. It is unknown until a quorum has answered. */
  height: Height | undefined
  readonly resolve: () => void
  readonly reject: (error: unknown) => void
  cancelRead?: () => void
}

/**
 * Runs a program's `apply` on the blocks of a log, and passes the replies to the callers.
 *
 * Invariants:
 * - `apply` runs once per block with commands, in order of height, unless a loaded checkpoint includes that block.
 * - `apply`, `save`, `load` and `query` never run concurrently.
 * - No `apply` starts after the service has ended, and every command and sync is settled once the last has returned.
 */
export class Service<Reply> {
  readonly #modules: ServiceModules
  readonly #log: string
  readonly #options: ReplicateOptions<Reply>
  #reader: LogReader
  readonly #checkpointer: Checkpointer | undefined
  readonly #ending = new AbortController()
  readonly #writer: LogWriter
  readonly #replies: ReplySink
  readonly #queries: QueryRunner | undefined
  readonly #slot: ServiceSlot
  readonly #syncs = new Set<Sync>()
  readonly #unobserve: () => void
  readonly #running: Promise<void>
  /** The last height that was applied, or -1 until `after` is verified. */
  #applied: Height = -1
  /** The block of the service's state. Unlike `#applied`, it is known before it is verified. */
  #position: Height
  /** What the service waits for while it fetches or loads a checkpoint. */
  #loading: string | undefined
  /** The backfill of the blocks above a loaded checkpoint, or above the service's position. */
  #backfilling: { readonly above: Height; readonly end: () => void } | undefined
  /** The transactions of the running `apply`. */
  #applying: readonly LogEntry[] = []
  /** Why the service has stopped or halted. */
  #ended: EtalonError | undefined
  #halted: EtalonError | undefined

  constructor(modules: ServiceModules, log: string, options: ReplicateOptions<Reply>) {
    this.#modules = modules
    this.#log = log
    this.#options = options
    this.#writer = new LogWriter(modules, log, callerOf(options))
    this.#position = options.after?.height ?? 0
    this.#replies = modules.replies.open(log, this.#position)
    this.#reader = this.#readerAfter(options.after ?? undefined)
    const { query, save } = options
    const position = () => ({ height: this.#position, version: logVersionAt(modules, log, this.#position).version })
    this.#queries = query && modules.queries.open({ log, query, position, sync: (given) => this.sync(given) })
    const onDiverged = (error: EtalonError): void => this.#halt(error)
    this.#checkpointer =
      save && new Checkpointer(modules, { log, save, after: this.#position, signal: this.#ending.signal, onDiverged })
    this.#slot = modules.logs.register(log, this.#position, () =>
      reportOf({
        applied: this.#position,
        hasEnded: this.#ended !== undefined,
        halted: this.#halted,
        waitsFor: this.#loading ?? this.#reader.waitsFor,
        checkpointer: this.#checkpointer,
      }),
    )
    this.#unobserve = modules.tip.onChange((event) => {
      if (event.kind === 'closing') this.#end(new EtalonError('replica/stopping', 'the node has stopped'))
      else this.#reader.observe(event)
      // The event precedes the change to the ledger's tip.
      if (event.kind === 'written' || event.kind === 'adopted') queueMicrotask(() => this.#compare())
    })
    this.#running = this.#run()
  }

  submit(command: Uint8Array, options?: CommandOptions): Promise<Reply> {
    // This method is deliberately not `async`, which would allocate an extra promise per command.
    try {
      if (this.#ended !== undefined) throw this.#ended
      return this.#writer.submit(command, options) as Promise<Reply>
    } catch (error) {
      return Promise.reject(error)
    }
  }

  async sync(options: WaitOptions = {}): Promise<void> {
    if (typeof options !== 'object' || options === null) throw badOption('options', options, 'an object')
    checkWaitOptions(options)
    if (this.#ended !== undefined) throw this.#ended
    const early = alreadyAbandoned(options)
    if (early !== undefined) throw cancelled('query', early)
    const { replica } = this.#modules
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const sync: Sync = { height: undefined, resolve, reject }
    this.#syncs.add(sync)
    sync.cancelRead = replica.awaitFresh((refusal) => {
      if (refusal !== undefined) return reject(refusalError(this.#modules, refusal))
      sync.height = replica.finalHeight
      if (sync.height <= this.#applied) resolve()
    })
    const { signal, timeoutMs = CATCH_UP_MS_MAX } = options
    try {
      await untilAbandoned({ signal, timeoutMs }, promise, (why) => this.#syncError(sync, why))
    } finally {
      sync.cancelRead()
      this.#syncs.delete(sync)
    }
  }

  stop(): Promise<void> {
    const remedy = 'Start another service with `node.replicate`.'
    this.#end(new EtalonError('replica/stopping', `the service of ${this.#log} has stopped`, { remedy }))
    return this.#running
  }

  async #run(): Promise<void> {
    try {
      // `onHalt` must not run before `replicate` has returned.
      await undefined
      this.#compare()
      let after = this.#options.after ?? (await this.#chooseStart())
      while (this.#ended === undefined) {
        try {
          await this.#follow(after)
        } catch (error) {
          if (!(error instanceof EtalonError) || error.code !== 'block/pruned') throw error
          after = await this.#load()
          // Backfill may have been faster than the checkpoint.
          if (after === undefined && !hasHeight(this.#modules.ledger.held(), this.#position + 1) && !this.#backfill())
            throw error
        }
      }
    } catch (error) {
      // Ending the service interrupts the reader, which is not a failure.
      if (this.#ended === undefined || this.#applying.length > 0) this.#halt(error, [])
    }
    this.#backfilling?.end()
    await this.#exclusive(async () => await this.#checkpointer?.close())
  }

  /**
   * Loads a stable checkpoint, if the network has one. A ledger that is behind cannot tell that there is none. One that
   * is on this disk is a right start even without a quorum, as after a restore.
   */
  async #chooseStart(): Promise<LogPosition | undefined> {
    if (this.#checkpointer === undefined) return undefined
    const stable = stableAbove(this.#modules, this.#log, 0)
    const loaded = stable !== undefined && this.#modules.checkpoints.has(stable) ? await this.#load() : undefined
    if (loaded !== undefined) return loaded
    await this.#reader.catchUp()
    return await this.#load()
  }

  /** Applies the blocks after a position, until the service ends or lacks one. */
  async #follow(after: LogPosition | undefined): Promise<void> {
    const checkpointer = this.#checkpointer
    await this.#reader.start()
    await checkpointer?.begin()
    this.#slot.isVerified = true
    this.#advance(this.#position)
    // The service may have stopped between applying a block and saving it.
    if (after !== undefined && after === this.#options.after && checkpointer?.isDue(after.height))
      await this.#exclusive(() => checkpointer.save(after))
    while (this.#ended === undefined) {
      const segment = await this.#reader.next(checkpointer?.nextAfter(this.#position) ?? Number.POSITIVE_INFINITY)
      await this.#exclusive(() => this.#take(segment))
    }
  }

  /** Applies a block, and does what is due after it. */
  async #take(segment: LogSegment): Promise<void> {
    if (this.#ended !== undefined) return
    const checkpointer = this.#checkpointer
    const { hash, header } = segment.sealed
    const { height, timeMs } = header
    const hasCommands = segment.entries.length > 0
    if (hasCommands) await this.#apply(segment)
    if (hasCommands) this.#slot.position = height
    this.#advance(height)
    if (hasCommands) await this.#queries?.applied(timeMs)
    checkpointer?.note(height, segment.isIdle)
    if (checkpointer?.isDue(height)) await checkpointer.save({ height, hash })
  }

  /** Runs work on the program's state while no query does. */
  #exclusive(work: () => Promise<void>): Promise<void> {
    return this.#queries?.exclusive(work) ?? work()
  }

  /** Replaces the state with the newest stable checkpoint. @returns its block, or `undefined` if there is none to load */
  async #load(): Promise<LogPosition | undefined> {
    const [modules, log, { load }, { signal }] = [this.#modules, this.#log, this.#options, this.#ending]
    if (load === undefined || this.#ended !== undefined || !this.#mayLoad()) return undefined
    this.#loading = 'it is fetching a checkpoint'
    try {
      const fetched = await fetchStable(modules, { log, applied: this.#position, signal }, (it) => (this.#loading = it))
      if (fetched === undefined) return undefined
      const { checkpoint, held } = fetched
      const { height, hash } = checkpoint
      this.#backfill(height)
      this.#loading = `it is loading checkpoint ${height}`
      try {
        await this.#checkpointer?.forget()
        await this.#exclusive(async () => {
          signal.throwIfAborted()
          await load(held.read(), { height, hash, version: logVersionAt(modules, log, height).version })
          this.#position = height
        })
      } catch (cause) {
        held.release()
        throw this.#applyError(`\`load\` failed at block ${height}: ${textOf(cause)}`, cause)
      }
      modules.logger.info({ log, height, bytes: checkpoint.size }, 'a replicated service loaded a checkpoint')
      this.#slot.position = height
      this.#checkpointer?.adopt(checkpoint, held)
      this.#writer.skipTo(height)
      this.#replies.skipTo(height)
      this.#reader.close()
      if (this.#ended === undefined) this.#reader = this.#readerAfter({ height, hash })
      return { height, hash }
    } finally {
      this.#loading = undefined
    }
  }

  /**
   * Makes even a pruning replica fetch the blocks above a height, which peers keep for a log with checkpoints.
   * @returns false if it was asked for them already, or the log has no checkpoints
   */
  #backfill(above = this.#position): boolean {
    if (this.#checkpointer === undefined || this.#backfilling?.above === above) return false
    this.#backfilling?.end()
    this.#backfilling = { above, end: this.#modules.checkpoints.backfillAbove(above) }
    return true
  }

  #mayLoad(): boolean {
    return this.#options.load !== undefined && stableAbove(this.#modules, this.#log, this.#position) !== undefined
  }

  #readerAfter(after: LogPosition | undefined): LogReader {
    return new LogReader(this.#modules, this.#log, after, () => this.#mayLoad())
  }

  #compare(): void {
    if (this.#ended !== undefined) return
    try {
      this.#checkpointer?.compare()
    } catch (error) {
      this.#halt(error)
    }
  }

  async #apply({ sealed, entries }: LogSegment): Promise<void> {
    const { height, timeMs } = sealed.header
    const { commands, starts } = commandsOf(this.#modules, this.#log, height, entries)
    // Count first, because `apply` may change the array.
    const count = commands.length
    const { apply } = this.#options
    const { version } = logVersionAt(this.#modules, this.#log, height)
    let replies: readonly unknown[]
    this.#applying = entries
    try {
      replies = await apply({ height, hash: sealed.hash, version, timeMs, commands })
    } catch (cause) {
      throw this.#applyError(`\`apply\` failed at block ${height}: ${textOf(cause)}`, cause)
    }
    const problem = repliesProblem(replies, count, height)
    if (problem !== undefined) throw this.#applyError(problem)
    this.#applying = []
    this.#replies.keep({ timeMs, entries, starts, replies })
    for (const [index, { id }] of entries.entries()) this.#writer.reply(id, replies, starts[index] as number)
  }

  #advance(height: Height): void {
    this.#applied = height
    this.#position = height
    this.#replies.advance(height)
    for (const sync of this.#syncs) if (sync.height !== undefined && sync.height <= height) sync.resolve()
  }

  #applyError(problem: string, cause?: unknown): EtalonError {
    const remedy = 'The replica keeps running. Fix the cause, and call `node.replicate` again with the stored `after`.'
    return new EtalonError('replica/halted', `the service of ${this.#log} has halted: ${problem}`, { cause, remedy })
  }

  #syncError({ height }: Sync, why: Abandonment): EtalonError {
    if (!why.isTimeout) return cancelled('query', why)
    const failed = `the sync failed, because ${why.text}`
    if (height !== undefined) {
      const remedy = 'Pass a longer `timeoutMs` while the service replays the log, or its replica backfills.'
      return new EtalonError('read/behind', `${failed}: the service has not applied block ${height} yet`, { remedy })
    }
    const remedy = 'Try again once `node.replica.status()` shows a quorum.'
    return new EtalonError('client/no-quorum', `${failed}: ${this.#modules.replica.freshProblem()}`, { remedy })
  }

  /** @param applying the transactions whose replies will still come */
  #halt(cause: unknown, applying = this.#applying): void {
    const { logger } = this.#modules
    const log = this.#log
    const error = cause instanceof EtalonError ? cause : this.#applyError(textOf(cause), cause)
    logger.error({ log, code: error.code, problem: error.message }, 'a replicated service halted')
    this.#applying = applying
    this.#halted ??= error
    this.#end(error)
    shield(this.#options.onHalt ?? (() => undefined), (problem) =>
      logger.error({ callback: 'onHalt', log, problem }, 'a callback in the embedding program failed'),
    )(error)
  }

  #end(error: EtalonError): void {
    this.#ended ??= error
    this.#ending.abort(this.#ended)
    this.#unobserve()
    this.#reader.close()
    this.#replies.close()
    this.#queries?.close()
    this.#writer.end(error, this.#applying)
    for (const { reject } of this.#syncs) reject(error)
  }
}
