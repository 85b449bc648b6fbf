import { setTimeout as pause } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.ts'
import type { Channel, CoreClient, EncodedTransaction, Submitted } from '../../client/index.ts'
import { pollUntil } from '../../platform/timers.ts'
import { type LoadResult, Measurement } from './measurement.ts'

/** A transaction, and the index of the replica to send it to. */
export interface Next {
  readonly home: number
  /** A signed transaction can be sent to any replica. A vouched one can be sent only to its `home` replica. */
  readonly isSigned: boolean
  readonly transaction: EncodedTransaction
}

/** A contract query, and the index of the replica to send it to. */
export interface NextQuery {
  readonly home: number
  readonly contract: string
  readonly query: string
  readonly args: unknown
  /** Whether to make this a fresh read, which involves a quorum of replicas. */
  readonly fresh?: boolean
}

/** A preparation step: transactions that must be final before the load starts. Their order does not matter. */
export interface Step {
  /** If the step has a name, it is measured. */
  readonly name?: string
  readonly count: number
  at(index: number): Next
}

/** Generates the requests that a benchmark's clients send. */
export interface Workload<Sent = Next> {
  readonly preparation?: readonly Step[]
  next(client: number): Sent | Promise<Sent>
  /**
   * Called when a transaction is refused permanently, fails during execution, or is pending on a connection that
   * closes. The generator resends the transaction only in the last case.
   */
  failed?(client: number, submitted: Submitted): void
  /** Called when the load has ended. */
  end?(): void
}

/** A workload that may also send queries. */
export type MixedWorkload = Workload<Next | NextQuery>

/**
 * Number of clients per load generator in a warm-up and in an open loop. A warm-up needs many clients even if the
 * measurement uses only one: under a single client's load, V8 would take half an hour to compile the replica's code.
 */
export const USUAL_CLIENTS = 100
/**
 * Maximum number of unanswered open-loop transactions per load generator.
 * @bound transactions. Beyond the limit: Further ones wait in the generator, and that time counts as latency.
 */
const PENDING_MAX = 200_000
/** How long the generator waits for outstanding responses at the end of a measurement. */
const DRAIN_MS = 5_000
const DRAIN_POLL_MS = 10
/**
 * Time a load generator waits for the last responses of a warm-up.
 *
 * The wait is longer than the validity period of the warm-up's transactions.
 * @limit ms. Beyond the limit: `cluster/load-failed`
 */
const WARM_UP_DRAIN_MS_MAX = 120_000
const RECONNECT_MS = 200
/** An open loop that is behind schedule yields after this many transactions, so that responses can be read. */
const SENT_AT_ONCE = 256
/** Number of preparation transactions in flight at once. A replica accepts this many regardless of its speed. */
const PREPARED_AT_ONCE = 1_000

interface Pending {
  readonly client: number
  readonly dueMs: number
  readonly isOfClosedLoop: boolean
  isQuery?: true
}

/**
 * The load generator. In a closed loop, each client sends its next transaction once it has verified a receipt. In an
 * open loop, transactions are due at fixed intervals regardless of the replicas' progress, so a stall shows up in the
 * latency of every transaction that it delays.
 */
export class Load {
  readonly #replicas: readonly CoreClient[]
  readonly #freshReaders: readonly CoreClient[]
  readonly #workload: MixedWorkload
  readonly #channels = new Map<number, Channel>()
  readonly #pending = new Set<Pending>()
  /** Index of this generator's first closed-loop client. It determines which replicas the clients use. */
  readonly #firstClient: number
  /** The target number of closed-loop clients. Any clients beyond this number stop after their current transaction. */
  #clients = 0
  #open: { readonly stepMs: number; dueMs: number; client: number } | undefined
  #measurement: Measurement | undefined
  #endMs = Number.POSITIVE_INFINITY
  #isClosed = false
  /** Number of transactions and queries that have received a response so far. */
  answered = 0
  /** Number of transactions that got a receipt, plus queries that got a result. */
  finalized = 0
  /** The first error that the workload threw. */
  #failure: Error | undefined

  private constructor(
    replicas: readonly CoreClient[],
    workload: MixedWorkload,
    firstClient: number,
    freshReaders: readonly CoreClient[],
  ) {
    this.#freshReaders = freshReaders
    this.#firstClient = firstClient
    this.#replicas = replicas
    this.#workload = workload
  }

  /**
   * Creates a load generator and connects it to the replicas.
   * @param replicas a client for each replica that receives load
   * @param freshReaders for each of those replicas, a client that prefers it but can reach a quorum
   * @throws EtalonError `client/unreachable`
   */
  static async connect(
    replicas: readonly CoreClient[],
    workload: MixedWorkload,
    firstClient = 0,
    freshReaders = replicas,
  ): Promise<Load> {
    const load = new Load(replicas, workload, firstClient, freshReaders)
    await Promise.all(replicas.map((_, replica) => load.#connect(replica)))
    return load
  }

  /**
   * Sends all transactions of a preparation step, and waits for their receipts.
   * @throws EtalonError `cluster/load-failed`
   */
  async prepare({ count, at }: Step): Promise<void> {
    let index = 0
    const inTurn = async (): Promise<void> => {
      while (index < count) await this.#complete(at(index++))
    }
    await Promise.all(Array.from({ length: PREPARED_AT_ONCE }, inTurn))
  }

  /** Begins a closed loop, or changes the number of its clients. */
  setClients(clients: number): void {
    const before = this.#clients
    this.#clients = clients
    for (let client = before; client < clients; client++)
      void this.#send(this.#firstClient + client, performance.now(), true)
  }

  /**
   * Ends the closed loop, and waits for all outstanding responses.
   * @throws EtalonError `cluster/load-failed`
   */
  async drain(): Promise<void> {
    this.#clients = 0
    await pollUntil(() => this.#pending.size === 0, { intervalMs: DRAIN_POLL_MS, timeoutMs: WARM_UP_DRAIN_MS_MAX })
    if (this.#failure !== undefined) throw this.#failure
    if (this.#pending.size === 0) return
    const message = `${this.#pending.size} warm-up transactions were still unanswered after ${WARM_UP_DRAIN_MS_MAX / 1_000} s`
    throw new EtalonError('cluster/load-failed', message)
  }

  /**
   * Replaces the closed loop with an open one.
   * @param rate transactions per second
   * @param turn this generator's index among `turns` generators. It staggers them, so that they do not all send to the
   * same replica at the same time
   */
  setRate(rate: number, turn = 0, turns = 1): void {
    const stepMs = 1_000 / rate
    this.#clients = 0
    this.#open = { stepMs, dueMs: performance.now() + (stepMs * turn) / turns, client: turn }
    this.#sendDue()
  }

  /** Starts the measurement. */
  begin(): void {
    this.#measurement = new Measurement(this.#backlog())
  }

  /** Returns the number of transactions that are due but have no response yet. */
  #backlog(): number {
    const open = this.#open
    const unsent = open === undefined ? 0 : Math.ceil((performance.now() - open.dueMs) / open.stepMs)
    return this.#pending.size + Math.max(0, unsent)
  }

  /** Ends the measurement and the load, waits for outstanding responses, and disconnects. */
  async end(): Promise<LoadResult> {
    const measurement = this.#measurement ?? new Measurement(0)
    measurement.end(this.#backlog())
    this.#endMs = performance.now()
    this.#clients = 0
    const open = this.#open
    const isBehind = (): boolean => open !== undefined && open.dueMs < this.#endMs
    const timeoutMs = this.#endMs + DRAIN_MS - performance.now()
    await pollUntil(() => this.#pending.size === 0 && !isBehind(), { intervalMs: DRAIN_POLL_MS, timeoutMs })
    for (const { dueMs, isQuery } of this.#pending) {
      if (isQuery) measurement.queryFailed(dueMs, 'it got no response')
      else measurement.count('unanswered', dueMs)
    }
    for (; open !== undefined && isBehind(); open.dueMs += open.stepMs) {
      measurement.sent(open.dueMs)
      measurement.count('unanswered', open.dueMs)
    }
    this.close()
    if (this.#failure !== undefined) throw this.#failure
    return measurement.result
  }

  close(): void {
    this.#isClosed = true
    this.#workload.end?.()
    for (const channel of this.#channels.values()) channel.close()
  }

  async #connect(replica: number): Promise<void> {
    const channel = await (this.#replicas[replica] as CoreClient).channel()
    if (this.#isClosed) return channel.close()
    this.#channels.set(replica, channel)
    void channel.closed.then(() => {
      this.#channels.delete(replica)
      this.#reconnect(replica)
    })
  }

  #reconnect(replica: number): void {
    this.#later(RECONNECT_MS, () => void this.#connect(replica).catch(() => this.#reconnect(replica)))
  }

  #later(delayMs: number, task: () => void): void {
    setTimeout(() => {
      if (!this.#isClosed) task()
    }, delayMs)
  }

  async #complete({ home, transaction }: Next): Promise<void> {
    for (;;) {
      const submitted = (await this.#channels.get(home)?.submit(transaction)) ?? { kind: 'lost' }
      if (isDone(submitted)) return
      if (!isBusy(submitted)) throw new EtalonError('cluster/load-failed', failureOf(submitted))
      await pause(retryMsOf(submitted))
    }
  }

  #sendDue(): void {
    const open = this.#open
    if (open === undefined || open.dueMs >= this.#endMs) return
    const untilMs = Math.min(performance.now(), this.#endMs)
    for (let sent = 0; sent < SENT_AT_ONCE && open.dueMs <= untilMs && this.#pending.size < PENDING_MAX; sent++) {
      open.client = this.#connectedAfter(open.client)
      void this.#send(open.client, open.dueMs, false)
      open.dueMs += open.stepMs
    }
    this.#later(Math.max(1, open.dueMs - performance.now()), () => this.#sendDue())
  }

  /**
   * Returns the next open-loop client whose replica is connected, so that the live replicas absorb a dead one's load.
   * Returns `client` itself if none is found.
   */
  #connectedAfter(client: number): number {
    for (let step = 1; step <= this.#replicas.length; step++) {
      const next = (client + step) % USUAL_CLIENTS
      if (this.#channels.has(next % this.#replicas.length)) return next
    }
    return client
  }

  async #send(client: number, dueMs: number, isOfClosedLoop: boolean): Promise<void> {
    const pending = { client, dueMs, isOfClosedLoop }
    this.#pending.add(pending)
    try {
      const next = await this.#workload.next(client)
      this.#measurement?.sent(dueMs)
      if ('query' in next) await this.#query(pending, next)
      else this.#submit(pending, next, 0)
    } catch (error) {
      this.#pending.delete(pending)
      this.#failure ??=
        error instanceof EtalonError ? error : new EtalonError('cluster/load-failed', `the workload failed: ${error}`)
    }
  }

  async #query(pending: Pending, { home, contract, query, args, fresh = false }: NextQuery): Promise<void> {
    pending.isQuery = true
    try {
      const client = (fresh ? this.#freshReaders : this.#replicas)[home] as CoreClient
      await client.query(contract, query, args as never, { fresh })
      this.finalized += 1
      this.#measurement?.queried(pending.dueMs)
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      this.#measurement?.queryFailed(pending.dueMs, `${error.code}: ${error.message}`)
    }
    this.#finish(pending)
  }

  #submit(pending: Pending, next: Next, tries: number): void {
    const channel = this.#channels.get((next.home + (next.isSigned ? tries : 0)) % this.#replicas.length)
    const tryAgain = (): void => this.#later(RECONNECT_MS, () => this.#submit(pending, next, tries + 1))
    if (channel === undefined) {
      if (next.isSigned && this.#channels.size > 0) this.#submit(pending, next, tries + 1)
      else tryAgain()
      return
    }
    const sentMs = performance.now()
    channel.submitThen(next.transaction, (submitted) => {
      if (this.#isClosed) return
      if (!isDone(submitted) && !isBusy(submitted)) this.#workload.failed?.(pending.client, submitted)
      if (submitted.kind === 'lost') tryAgain()
      else if (isBusy(submitted) && pending.isOfClosedLoop) {
        // Only a closed loop retries when a replica is busy. In an open loop, that would raise the offered rate.
        this.#measurement?.count('retries', performance.now())
        this.#later(retryMsOf(submitted), () => this.#submit(pending, next, 0))
      } else this.#settle(pending, submitted, sentMs)
    })
  }

  #settle(pending: Pending, submitted: Submitted, sentMs: number): void {
    if (submitted.kind === 'final') {
      this.finalized += 1
      this.#measurement?.done(pending.dueMs, sentMs, isDone(submitted) ? undefined : failureOf(submitted))
    } else this.#measurement?.refused(pending.dueMs, failureOf(submitted))
    this.#finish(pending)
  }

  #finish(pending: Pending): void {
    const { client, isOfClosedLoop } = pending
    this.#pending.delete(pending)
    this.answered += 1
    if (isOfClosedLoop && client < this.#firstClient + this.#clients) void this.#send(client, performance.now(), true)
  }
}

const isDone = (it: Submitted): boolean => it.kind === 'final' && it.proven.receipt.status === 'done'

/** Returns the delay in ms after which a busy replica wants the transaction retried, or 0 if it should not be. */
const retryMsOf = (it: Submitted): number =>
  it.kind === 'refused' && it.code !== 'identity/over-budget' ? it.retryAfterMs : 0

const isBusy = (it: Submitted): boolean => retryMsOf(it) > 0

function failureOf(submitted: Submitted): string {
  if (submitted.kind === 'lost') return 'a replica closed the connection'
  const { code, detail } = submitted.kind === 'final' ? submitted.proven.receipt : submitted
  return `${code}: ${detail}`
}
