import { sleep } from '../../../platform/timers.ts'
import { isSameJson } from '../../../protocol/codec/same-json.ts'
import type { CommonModules } from '../metrics.ts'
import type { Network } from '../network.ts'
import type { Counts } from '../store/counts.ts'
import { queuedOfKey, RANGES } from '../store/keys.ts'
import { type Mode, QUEUES, type Queue } from '../store/rows.ts'
import { JudgePool } from './judge-pool.ts'
import { type JudgedRow, keysFor, Placer, type Sorted } from './placer.ts'

/**
 * Number of rows at the head of a queue that the gateways divide among themselves in one round. It limits how far one
 * gateway can run ahead of another.
 */
const ROUND_ROWS = 256
/** Number of queue rows read at once. It is small because each row can be as large as a whole delivery. */
const ROWS_AT_ONCE = 2
/** Rows are collected into one job, which is judged and written as a unit, until they total this many characters. */
const JOB_LENGTH = 192 * 1024
/** Number of concurrent jobs per worker. Having several keeps the worker busy while one waits for directory rows. */
const JOBS_PER_WORKER = 3
/** No further job starts while the rows of the unwritten jobs total more than this many characters. */
const RUNNING_LENGTH_MAX = 4 * 1024 * 1024
/** How many times per pass an idle sorter checks for work. */
const LOOKS_PER_PASS = 20

export interface SorterOptions {
  readonly mode: Mode
  /** See `Judging`. */
  readonly publishPersonalData?: boolean | undefined
  /** Maximum number of records in a batch. */
  readonly batchSize: number
  /** Number of threads that parse records and check signatures. If absent or 0, the main thread does this. */
  readonly workers?: number
}

export interface SortingEvents {
  sorted(sorted: readonly Sorted[]): void
}

type Modules = CommonModules & { readonly network: Network; readonly events: SortingEvents }

/** The rows at the head of a queue that the sorters process in one round, at most `ROUND_ROWS`. */
interface Round {
  readonly queue: Queue
  /** Keys of the rows that, as far as this gateway knows, have not been processed yet, in queue order. */
  left: readonly string[]
  /** The row number just past the end of the round. */
  readonly end: number
  /** Returns false if a network recovery or a database failover has happened since the rows were listed. */
  isCurrent(counts: Counts): boolean
}

/** Returns the number of the first row that may still be unprocessed, or the end of the round if there is none. */
const firstOf = ({ left: [key], end }: Round): number => (key === undefined ? end : queuedOfKey(key).number)

/** Rows that are being judged, and their total length. */
interface Job {
  readonly judged: Promise<readonly JudgedRow[]>
  readonly length: number
}

/** Returns whether the oldest job must be written before another starts. */
const isFull = (running: readonly Job[], workers: number): boolean =>
  running.length > JOBS_PER_WORKER * workers ||
  running.reduce((sum, { length }) => sum + length, 0) > RUNNING_LENGTH_MAX

/**
 * Processes the queued deliveries that the leader has released, and classifies each record as accepted, duplicate or
 * set aside. It sends the records to the `JudgePool`, and writes the results in arrival order.
 */
export class Sorter {
  readonly #options: SorterOptions
  readonly #modules: Modules
  readonly #judges: JudgePool

  constructor(options: SorterOptions, modules: Modules) {
    this.#options = options
    this.#modules = modules
    this.#judges = new JudgePool(options.workers ?? 0, (keys) => modules.store.texts(keys))
  }

  /** Runs until the signal aborts. */
  async run(passMs: number, signal: AbortSignal): Promise<void> {
    const { health } = this.#modules
    while (!signal.aborted) {
      try {
        const round = await this.#nextRound()
        const hasWorked = round !== undefined && (await this.#sort(round, signal))
        health.clear('sorting')
        if (!hasWorked) await sleep(passMs / LOOKS_PER_PASS, signal)
      } catch (error) {
        if (!signal.aborted) health.report('sorting', error)
        await sleep(passMs, signal)
      }
    }
    await this.#judges.close()
  }

  async #nextRound(): Promise<Round | undefined> {
    const { engine } = this.#modules.store
    const dueIn = (counts: Counts): Queue | undefined =>
      QUEUES.find((it) => counts[it].first < (counts.admitted?.[it] ?? 0))
    if (dueIn(engine.counts) === undefined) return undefined
    const { epoch } = engine
    return await engine.read(async (transaction) => {
      const { counts } = transaction
      const queue = dueIn(counts)
      if (queue === undefined) return undefined
      const { first } = counts[queue]
      const end = counts.admitted?.[queue] ?? first
      const left = await transaction.keys(RANGES.queued(queue, { first, next: end }), ROUND_ROWS)
      const last = left[ROUND_ROWS - 1]
      const isCurrent = (it: Counts): boolean =>
        engine.epoch === epoch && it.admitted !== null && isSameJson(it.recoveries, counts.recoveries)
      return { queue, left, end: last === undefined ? end : queuedOfKey(last).number + 1, isCurrent }
    })
  }

  /**
   * Returns whether this gateway should process a row. If HTTP requests are waiting for a row's outcomes, it goes to
   * the gateway that holds those requests. All other rows are distributed by row number.
   */
  #isOwn(key: string): boolean {
    const { counts, engine } = this.#modules.store
    const members = Object.keys(counts.sharing.members)
    const { number, member = '' } = queuedOfKey(key)
    return engine.member === (members.includes(member) ? member : members[number % members.length])
  }

  /**
   * Processes this gateway's share of a round.
   * @returns false if the share was empty, or if a shutdown or a repair interrupted the work
   */
  async #sort(round: Round, signal: AbortSignal): Promise<boolean> {
    const { store, network } = this.#modules
    const { mode, publishPersonalData, workers = 0 } = this.#options
    const own = round.left.filter((key) => this.#isOwn(key))
    // A gateway advances the queue's head only past rows that it knows have been processed, so the head of a shared
    // queue can lag. If this gateway has no rows of its own, advance the head with an empty write.
    if (own.length === 0 && firstOf(round) > store.counts[round.queue].first) await this.#write(round, [])
    const running: Job[] = []
    for await (const rows of this.#jobsOf(own)) {
      const { admitted } = store.counts
      if (signal.aborted || admitted === null) return false
      const job = this.#judges
        .judge({
          rows: rows.map(({ text }) => text),
          mode,
          publishPersonalData,
          organization: network.organization,
          nowMs: admitted.nowMs,
        })
        .then((judged) => rows.map((row, index) => ({ ...row, deliveries: judged[index] ?? [] })))
      // The job is awaited later, in order. Until then, a failure must not count as an unhandled rejection.
      job.catch(() => undefined)
      running.push({ judged: job, length: rows.reduce((sum, { text }) => sum + text.length, 0) })
      while (isFull(running, workers)) await this.#write(round, (await running.shift()?.judged) ?? [])
    }
    for (const { judged } of running) await this.#write(round, await judged)
    return own.length > 0
  }

  async *#jobsOf(keys: readonly string[]): AsyncGenerator<readonly Omit<JudgedRow, 'deliveries'>[]> {
    let rows: Omit<JudgedRow, 'deliveries'>[] = []
    let length = 0
    for (let at = 0; at < keys.length; at += ROWS_AT_ONCE) {
      const texts = await this.#modules.store.texts(keys.slice(at, at + ROWS_AT_ONCE))
      for (const [index, text] of texts.entries()) {
        if (text === undefined) continue
        rows.push({ key: keys[at + index] as string, text })
        length += text.length
        if (length < JOB_LENGTH) continue
        yield rows
        rows = []
        length = 0
      }
    }
    if (rows.length > 0) yield rows
  }

  async #write(round: Round, rows: readonly JudgedRow[]): Promise<void> {
    const { store, events, logger } = this.#modules
    const { placer, left } = await store.update(
      (change) => {
        const placer = new Placer(change)
        if (!round.isCurrent(change.counts)) return { placer, left: round.left }
        const gone = new Set<string>()
        for (const row of rows) {
          const hasLeft = placer.take(row)
          if (hasLeft) gone.add(row.key)
        }
        placer.save(this.#options.batchSize)
        const left = round.left.filter((key) => !gone.has(key))
        const span = change.counts[round.queue]
        span.first = Math.max(span.first, firstOf({ ...round, left }))
        return { placer, left }
      },
      keysFor(rows, store.counts),
    )
    round.left = left
    if (placer.repaired.length > 0) logger.warn({ ids: placer.repaired.join(' ') }, 'repaired records from new copies')
    events.sorted(placer.sorted)
  }
}
