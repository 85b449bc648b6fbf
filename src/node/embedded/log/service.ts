import { assert } from '../../../base/assert.js'
import { EtalonError } from '../../../base/errors.js'
import { shield } from '../../../base/shield.js'
import { badOption, checkWaitOptions, type WaitOptions } from '../../../client/calls/call-options.js'
import { type Abandonment, alreadyAbandoned, cancelled, untilAbandoned } from '../../../client/calls/time-limit.js'
import { unpackCommands } from '../../../protocol/codec/commands.js'
import type { Logger } from '../../../protocol/ports.js'
import type { Height } from '../../../protocol/types/index.js'
import { type CallModules, refusalError } from '../modules.js'
import { CATCH_UP_MS_MAX } from '../queries.js'
import { type LogEntry, LogReader, type LogSegment } from './log-reader.js'
import { callerOf, LogWriter } from './log-writer.js'
import type { CommandOptions, LogCommand, ReplicateOptions } from './types.js'

export interface ServiceModules extends CallModules {
  readonly logger: Logger
}

/** A call of `sync`. */
interface Sync {
  /** The height that must be applied. It is unknown until a quorum has answered. */
  height: Height | undefined
  readonly resolve: () => void
  readonly reject: (error: unknown) => void
  cancelRead?: () => void
}

const textOf = (error: unknown): string => (error instanceof Error ? error.message : 'a value that is not an error')

/**
 * Runs a program's `apply` on the blocks of a log, and passes the replies to the callers.
 *
 * Invariants:
 * - `apply` runs once per block with commands, in order of height, and never concurrently.
 * - No `apply` starts after the service has ended, and every command and sync is settled once the last has returned.
 */
export class Service<Reply> {
  readonly #modules: ServiceModules
  readonly #log: string
  readonly #options: ReplicateOptions<Reply>
  readonly #reader: LogReader
  readonly #writer: LogWriter
  readonly #syncs = new Set<Sync>()
  readonly #unobserve: () => void
  readonly #running: Promise<void>
  /** The last height that was applied, or -1 until `after` is verified. */
  #applied: Height = -1
  /** The transactions of the running `apply`. */
  #applying: readonly LogEntry[] = []
  /** Why the service has stopped or halted. */
  #ended: EtalonError | undefined

  constructor(modules: ServiceModules, log: string, options: ReplicateOptions<Reply>) {
    this.#modules = modules
    this.#log = log
    this.#options = options
    this.#writer = new LogWriter(modules, log, callerOf(options))
    this.#reader = new LogReader(modules, log, options.after ?? undefined)
    this.#unobserve = modules.tip.onChange((event) => {
      if (event.kind === 'closing') this.#end(new EtalonError('replica/stopping', 'the node has stopped'))
      else this.#reader.observe(event)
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
      await this.#reader.start()
      this.#advance(this.#options.after?.height ?? 0)
      while (this.#ended === undefined) {
        const segment = await this.#reader.next()
        if (this.#ended !== undefined) return
        if (segment.entries.length > 0) await this.#apply(segment)
        this.#advance(segment.sealed.header.height)
      }
    } catch (error) {
      // Ending the service interrupts the reader, which is not a failure.
      if (this.#ended === undefined || this.#applying.length > 0) this.#halt(error)
    }
  }

  async #apply({ sealed, entries }: LogSegment): Promise<void> {
    const { height, timeMs } = sealed.header
    const commands: LogCommand[] = []
    const starts = entries.map(({ organization, args }) => {
      const start = commands.length
      const unpacked = unpackCommands(args)
      assert(unpacked !== undefined, 'a log accepts only packed commands')
      for (const bytes of unpacked) commands.push({ bytes, organization })
      return start
    })
    // Count first, because `apply` may change the array.
    const count = commands.length
    const { apply } = this.#options
    let replies: readonly Reply[]
    this.#applying = entries
    try {
      replies = await apply({ height, hash: sealed.hash, timeMs, commands })
    } catch (cause) {
      throw this.#applyError(`\`apply\` failed at block ${height}: ${textOf(cause)}`, cause)
    }
    if (!Array.isArray(replies) || replies.length !== count) {
      const returned = Array.isArray(replies) ? `${replies.length} replies` : 'no array of replies'
      throw this.#applyError(`\`apply\` returned ${returned} for the ${count} commands of block ${height}`)
    }
    this.#applying = []
    for (const [index, { id }] of entries.entries()) this.#writer.reply(id, replies, starts[index] as number)
  }

  #advance(height: Height): void {
    this.#applied = height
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

  #halt(cause: unknown): void {
    const { logger } = this.#modules
    const log = this.#log
    const error = cause instanceof EtalonError ? cause : this.#applyError(textOf(cause), cause)
    logger.error({ log, code: error.code, problem: error.message }, 'a replicated service halted')
    this.#applying = []
    this.#end(error)
    shield(this.#options.onHalt ?? (() => undefined), (problem) =>
      logger.error({ callback: 'onHalt', log, problem }, 'a callback in the embedding program failed'),
    )(error)
  }

  #end(error: EtalonError): void {
    this.#ended ??= error
    this.#unobserve()
    this.#reader.close()
    this.#writer.end(error, this.#applying)
    for (const { reject } of this.#syncs) reject(error)
  }
}
