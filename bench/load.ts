import '../src/base/polyfill.js'
import { readFileSync } from 'node:fs'
import {
  type Channel,
  type EncodedTransaction,
  EtalonClient,
  encodeCall,
  parseGenesis,
  type Submitted,
} from '../src/client/index.js'
import { nativeSuite } from '../src/crypto/native.js'
import { VerifyProbe } from './verify-probe.js'
import { type LoadOrder, type Next, type Step, type Workload, workloadOf } from './workloads.js'

/**
 * Number of clients before the measurement, if fewer are measured. One client alone would need half an hour until V8 has
 * compiled what a running replica has compiled.
 */
export const WARM_UP_CLIENTS = 100
/** Time for the transactions of the additional clients to end, ms. */
const SETTLE_MS = 1_000

/** Interval of the messages `progress` before the measurement, ms. */
const PROGRESS_MS = 1_000

/** What the process that runs the clients sends to its parent. */
export type LoadMessage =
  | { readonly kind: 'progress'; readonly finalized: number }
  | { readonly kind: 'preparing'; readonly name: string; readonly count: number }
  | { readonly kind: 'prepared'; readonly name: string; readonly count: number; readonly verifyMicros: number }
  | { readonly kind: 'begin' }
  | { readonly kind: 'half' }
  | { readonly kind: 'end' }
  | { readonly kind: 'result'; readonly result: LoadResult }

interface Latencies {
  readonly p50: number
  readonly p99: number
  readonly max: number
}

function latenciesOf(times: readonly number[]): Latencies {
  const sorted = times.toSorted((a, b) => a - b)
  const at = (share: number): number => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0
  return { p50: at(0.5), p99: at(0.99), max: at(1) }
}

/** Measurements between the messages `begin` and `end`. */
export interface LoadResult {
  readonly finalized: number
  readonly refused: number
  readonly seconds: number
  /** Finalized transactions per second in the second half of this time. */
  readonly tpsSecondHalf: number
  /** Number of times that a busy replica asked a client to try again. */
  readonly retries: number
  /** From the first attempt of a client to its receipt. */
  readonly latenciesMs: Latencies
  /** From the attempt that a replica accepted to the receipt. */
  readonly acceptedMs: Latencies
  readonly cpuMicros: number
  /** Longest time without a finalized transaction, in ms. */
  readonly gapMs: number
  readonly verifyMicros: number
}

const VALID_FOR_MS = 50_000
const RECONNECT_MS = 200
/** Pending transactions of the preparation. A replica accepts so many at any speed. */
const PREPARED_AT_ONCE = 1_000

/** Closed-loop clients: each has one pending transaction, and sends the next one as soon as the receipt is verified. */
class Load {
  readonly #order: LoadOrder
  readonly #client: EtalonClient[]
  readonly #channels = new Map<number, Channel>()
  readonly #workload: Workload
  /** With a rate: when the next transaction is due. */
  #dueMs = 0
  /** Clients with a higher index stop after their transaction. */
  #clients = 0
  #measuring = false
  #running = true
  /** Transactions finalized before the measurement. */
  #warm = 0
  #finalized = 0
  #refused = 0
  #retries = 0
  readonly #latencies: number[] = []
  readonly #accepted: number[] = []
  #lastFinalMs = 0
  #gapMs = 0

  constructor(order: LoadOrder) {
    this.#order = order
    const genesis = parseGenesis(readFileSync(order.genesis, 'utf8'))
    this.#client = order.replicas.map(
      ({ url, token }) => new EtalonClient({ genesis, urls: [url], token, suite: nativeSuite }),
    )
    this.#workload = workloadOf(order)
  }

  async run(): Promise<LoadResult> {
    await Promise.all(this.#client.map((_, replica) => this.#connect(replica)))
    for (const step of this.#workload.preparation?.() ?? []) await this.#prepare(step)
    const { atOnce, clients, workload } = this.#order
    const warm = atOnce || workload === 'refuel' ? clients : Math.max(clients, WARM_UP_CLIENTS)
    this.#clients = warm
    await Promise.all(Array.from({ length: warm }, (_, index) => this.#next(index)))
    if (!atOnce) await this.#warmUp()
    if (warm > clients) {
      this.#clients = clients
      await sleep(SETTLE_MS)
    }
    tell({ kind: 'begin' })
    const cpu = process.cpuUsage()
    const began = performance.now()
    this.#lastFinalMs = began
    this.#measuring = true
    const probe = new VerifyProbe()
    await sleep(this.#order.measureMs / 2)
    const half = { seconds: (performance.now() - began) / 1_000, finalized: this.#finalized }
    tell({ kind: 'half' })
    await sleep(this.#order.measureMs / 2)
    this.#measuring = false
    probe.stop()
    const { user, system } = process.cpuUsage(cpu)
    const seconds = (performance.now() - began) / 1_000
    tell({ kind: 'end' })
    this.#running = false
    this.#workload.end?.()
    for (const channel of this.#channels.values()) channel.close()
    return {
      finalized: this.#finalized,
      refused: this.#refused,
      seconds,
      tpsSecondHalf: (this.#finalized - half.finalized) / (seconds - half.seconds),
      retries: this.#retries,
      latenciesMs: latenciesOf(this.#latencies),
      acceptedMs: latenciesOf(this.#accepted),
      cpuMicros: user + system - probe.cpuMicros,
      gapMs: this.#gapMs,
      verifyMicros: probe.microsPerVerify,
    }
  }

  async #prepare({ name, count, at }: Step): Promise<void> {
    if (name !== undefined) tell({ kind: 'preparing', name, count })
    const probe = new VerifyProbe()
    let next = 0
    const inTurn = async (): Promise<void> => {
      while (next < count) await this.#submitOnce(at(next++))
    }
    await Promise.all(Array.from({ length: PREPARED_AT_ONCE }, inTurn))
    probe.stop()
    if (name !== undefined) tell({ kind: 'prepared', name, count, verifyMicros: probe.microsPerVerify })
  }

  /** Reports progress until the parent asks for the measurement. */
  async #warmUp(): Promise<void> {
    const timer = setInterval(() => tell({ kind: 'progress', finalized: this.#warm }), PROGRESS_MS)
    await new Promise((resolve) => process.once('message', resolve))
    clearInterval(timer)
  }

  async #connect(replica: number): Promise<void> {
    const channel = await (this.#client[replica] as EtalonClient).channel()
    this.#channels.set(replica, channel)
    void channel.closed.then(async () => {
      this.#channels.delete(replica)
      while (this.#running) {
        await sleep(RECONNECT_MS)
        if (
          await this.#connect(replica).then(
            () => true,
            () => false,
          )
        )
          return
      }
    })
  }

  async #next(index: number): Promise<void> {
    if (this.#order.rate !== undefined) await this.#turn(this.#order.rate)
    if (!this.#running || index >= this.#clients) return
    const next = await this.#workload.next(index)
    this.#submit(index, next, this.#encode(next), performance.now(), 0)
  }

  /** Waits until the next transaction is due. A delay of up to a second is made up for. */
  async #turn(rate: number): Promise<void> {
    const nowMs = performance.now()
    this.#dueMs = Math.max(this.#dueMs + 1_000 / rate, nowMs - 1_000)
    if (this.#dueMs > nowMs) await sleep(this.#dueMs - nowMs)
  }

  #encode({ identity, call }: Next): EncodedTransaction {
    const { networkId } = (this.#client[0] as EtalonClient).light
    const valid = {
      contract: call.contract,
      method: call.method,
      args: call.args,
      validUntilMs: Date.now() + VALID_FOR_MS,
    }
    return encodeCall({ networkId, sha256: nativeSuite.sha256 }, identity, valid) as EncodedTransaction
  }

  #submitOnce(next: Next): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#channels.get(next.home)?.submitThen(this.#encode(next), (submitted) => {
        if (submitted.kind === 'final' && submitted.proven.receipt.status === 'done') resolve()
        else if (submitted.kind === 'refused' && submitted.retryAfterMs > 0) {
          setTimeout(() => this.#submitOnce(next).then(resolve, reject), submitted.retryAfterMs)
        } else reject(new Error(`${next.call.method} before the load: ${failureOf(submitted)}`))
      })
    })
  }

  #submit(index: number, next: Next, transaction: EncodedTransaction, began: number, tries: number): void {
    // Signed transactions can go to any replica when that of the client is down. Vouched ones must wait for it.
    const shift = 'signer' in next.identity ? tries : 0
    const channel = this.#channels.get((next.home + shift) % this.#order.replicas.length)
    if (channel === undefined) {
      if (this.#running) setTimeout(() => this.#submit(index, next, transaction, began, tries + 1), RECONNECT_MS / 4)
      return
    }
    const sent = performance.now()
    channel.submitThen(transaction, (submitted) => {
      if (submitted.kind === 'lost')
        setTimeout(() => this.#submit(index, next, transaction, began, tries + 1), RECONNECT_MS)
      else this.#settle(index, next, submitted, { began, sent }, transaction)
    })
  }

  #settle(
    index: number,
    next: Next,
    submitted: Exclude<Submitted, { kind: 'lost' }>,
    { began, sent }: { readonly began: number; readonly sent: number },
    transaction: EncodedTransaction,
  ): void {
    if (submitted.kind === 'refused' && submitted.retryAfterMs > 0 && this.#running) {
      if (this.#measuring) this.#retries += 1
      setTimeout(() => this.#submit(index, next, transaction, began, 0), submitted.retryAfterMs)
      return
    }
    const done = submitted.kind === 'final' && submitted.proven.receipt.status === 'done'
    if (!done) this.#workload.startAnew?.(index)
    if (!this.#measuring) this.#warm += 1
    else {
      const now = performance.now()
      if (done) {
        this.#finalized += 1
        this.#latencies.push(now - began)
        this.#accepted.push(now - sent)
        this.#gapMs = Math.max(this.#gapMs, now - this.#lastFinalMs)
        this.#lastFinalMs = now
      } else {
        this.#refused += 1
      }
    }
    void this.#next(index)
  }
}

const failureOf = (submitted: Submitted): string =>
  submitted.kind === 'final' ? submitted.proven.receipt.detail : JSON.stringify(submitted)

const tell = (message: LoadMessage, done = (): void => {}): void => void process.send?.(message, done)

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

if (process.send !== undefined && process.argv[2] === 'load') {
  process.once('message', async (order) => {
    process.once('disconnect', () => process.exit(1))
    const result = await new Load(order as LoadOrder).run()
    tell({ kind: 'result', result }, () => process.exit(0))
  })
}
