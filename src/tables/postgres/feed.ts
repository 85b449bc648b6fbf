import { setTimeout as sleep } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.js'
import type { ProvenBlockDocument } from '../../codec/proven-block.js'
import type { Logger } from '../../ports.js'
import type { Height } from '../../types/index.js'
import type { TableName } from '../schema.js'
import { type Position, Run } from './copy-text.js'
import { Database, type Target } from './database.js'

/** Rows of one transaction, as text. A larger block is still committed whole. */
const RUN_BYTES = 4 * 1024 * 1024
/** Time between looks for new blocks, and between attempts, ms. */
const PAUSE_MS = 1_000

/** Errors of replicas that waiting does not cure. */
const FINAL = /^(feed\/|release\/|api\/unauthorized$|block\/pruned$)/

/** Verified blocks. */
export interface Chain {
  range(): Promise<{ readonly oldest: Height; readonly finalized: Height }>
  blocks(from: Height, to: Height): AsyncIterable<ProvenBlockDocument>
}

type Side = 'network' | 'database'

export interface Progress {
  /** The last block in the database. */
  position: Position
  /** The newest final height that a replica has proven. */
  finalized: Height
  /** Since the start. */
  readonly rows: Partial<Record<TableName, number>>
  readonly failing: Record<Side, boolean>
}

/**
 * Follows a network into PostgreSQL. The database holds all progress, so every failure has the same remedy as a kill:
 * read the cursor again, and continue there.
 */
export class Feed {
  readonly progress: Progress = {
    position: { height: 0, hash: null, timeMs: null },
    finalized: 0,
    rows: {},
    failing: { network: false, database: false },
  }
  readonly #chain: Chain
  readonly #target: Target
  readonly #logger: Logger

  constructor(chain: Chain, target: Target, logger: Logger) {
    this.#chain = chain
    this.#target = target
    this.#logger = logger
  }

  /**
   * @param once end when the database has the blocks that were final when it last connected
   * @throws EtalonError `block/pruned`, `api/unauthorized`, and the codes of `feed/`
   */
  async run(once: boolean): Promise<void> {
    for (; ; await sleep(PAUSE_MS)) {
      const database = new Database(this.#target)
      try {
        this.progress.position = await this.#on('database', () => database.open())
        await this.#look()
        for (await this.#catchUp(database); !once; await this.#catchUp(database)) {
          await sleep(PAUSE_MS)
          await this.#look()
        }
        return
      } catch (error) {
        if (!(error instanceof Away)) throw error
      } finally {
        database.close()
      }
    }
  }

  async #look(): Promise<void> {
    const { finalized } = await this.#on('network', () => this.#chain.range())
    this.progress.finalized = Math.max(this.progress.finalized, finalized)
  }

  /** Reads the next run while the database writes the one before. */
  async #catchUp(database: Database): Promise<void> {
    let writing = Promise.resolve()
    for (let after = this.progress.position; after.height < this.progress.finalized; ) {
      const [read, written] = await Promise.allSettled([this.#on('network', () => this.#read(after)), writing])
      if (written.status === 'rejected') throw written.reason
      if (read.status === 'rejected') throw read.reason
      writing = this.#write(database, read.value)
      after = read.value.last
    }
    await writing
  }

  async #read(after: Position): Promise<Run> {
    const run = new Run(after)
    try {
      for await (const block of this.#chain.blocks(after.height + 1, this.progress.finalized)) {
        if (!run.add(block))
          throw new EtalonError('feed/left-behind', `block ${block.height} does not build on the one in the tables`)
        if (run.bytes >= RUN_BYTES) break
      }
    } catch (error) {
      if (error instanceof EtalonError && error.code === 'block/pruned') throw await this.#pruned(run.last.height + 1)
      throw error
    }
    return run
  }

  async #pruned(height: Height): Promise<Error> {
    const { oldest } = await this.#chain.range()
    if (oldest <= height) return new Error(`no replica has returned block ${height}`)
    return new EtalonError(
      'block/pruned',
      `the feed needs block ${height}, but the replicas keep only those from ${oldest} on`,
      {
        remedy: `Add the address of a replica that keeps all blocks, or begin empty tables with --from ${oldest}.`,
      },
    )
  }

  async #write(database: Database, run: Run): Promise<void> {
    await this.#on('database', () => database.commit(run))
    const { progress } = this
    progress.position = run.last
    for (const [name, { rows }] of run.tables) progress.rows[name] = (progress.rows[name] ?? 0) + rows
  }

  /** Logs when a side fails and when it is back, but not each attempt between. */
  async #on<T>(side: Side, task: () => Promise<T>): Promise<T> {
    const { failing } = this.progress
    try {
      const result = await task()
      if (failing[side]) this.#logger.info({ side }, 'a side is back')
      failing[side] = false
      return result
    } catch (error) {
      if (error instanceof EtalonError && FINAL.test(error.code)) throw error
      const { message, code } = error as NodeJS.ErrnoException
      if (!failing[side]) this.#logger.warn({ side, problem: message || code }, 'a side is away, and the feed waits')
      failing[side] = true
      throw new Away()
    }
  }
}

class Away extends Error {}
