import { assert } from '../../base/assert.ts'
import { SerialQueue } from '../../base/serial-queue.ts'
import { isReplyTo, type Purpose, purposeOf, type ReplyFrame } from '../../protocol/codec/download.ts'
import type { ReplicaId, TimeMs } from '../../protocol/types/index.ts'
import { trySendFrame } from '../common/send-frame.ts'
import type { Dependencies } from './dependencies.ts'
import type { Failure, Job, Verdict, Wanted } from './fetch-job.ts'
import type { PeerSpeeds, Pull } from './transfer/peer-speeds.ts'

export interface FetcherModules extends Pick<Dependencies, 'clock' | 'counters' | 'peering' | 'report' | 'transport'> {
  readonly speeds: PeerSpeeds
}

/** How a reply was received. `reading` is present if reading from the peer must pause until it settles. */
export interface Reception {
  readonly isFree?: boolean
  readonly reading?: Promise<void>
}

/** What one job knows about one peer. */
interface Source<W> {
  request: { readonly wanted: W; readonly pull: Pull; state: 'awaited' | 'late' | 'answered' } | undefined
  /** Sequence number of the last request in each rotation. */
  readonly asked: Map<string | undefined, number>
  failures: number
  backoffUntilMs: TimeMs
}

/**
 * Fetches from peers for all kinds of download, and routes each reply to the job that requested it.
 *
 * Invariant: jobs share no request slots, deadlines or penalties, so old blocks that a peer lacks or withholds never
 * keep it from serving catch-up.
 */
export class Fetcher {
  readonly #modules: FetcherModules
  readonly #queues = new Map<Purpose, FetchQueue<Wanted, ReplyFrame['reply']>>()

  constructor(modules: FetcherModules) {
    this.#modules = modules
  }

  /** Adds a job. `R` must be the type of reply that its requests produce. */
  register<W extends Wanted, R extends ReplyFrame['reply']>(job: Job<W, R>): FetchQueue<W, R> {
    assert(!this.#queues.has(job.purpose), 'each purpose must have only one job')
    const isUrgent = (peer: ReplicaId): boolean => [...this.#queues.values()].some((it) => it.isUrgent(peer))
    const queue = new FetchQueue(this.#modules, job, (peer) => job.isBackground === true && isUrgent(peer))
    this.#queues.set(job.purpose, queue)
    return queue
  }

  /** @param bytes size of the frame */
  onReply(peer: ReplicaId, frame: ReplyFrame, bytes: number): Reception {
    return this.#queues.get(purposeOf(frame))?.receive(peer, frame, bytes) ?? {}
  }

  /** Forgets old measurements, and peers that have gone. Called periodically. */
  tick(): void {
    const { peering, speeds, transport } = this.#modules
    const connected = transport.connected()
    speeds.tick()
    for (const queue of this.#queues.values())
      queue.forget((peer) => !peering.peers.all.has(peer) && !connected.includes(peer))
  }

  stop(): void {
    for (const queue of this.#queues.values()) queue.stop()
  }

  /** Waits for the steps that are queued now. */
  async idle(): Promise<void> {
    for (const queue of this.#queues.values()) await queue.idle()
  }
}

/**
 * The requests of one job: whom to ask next, what is pending, and when to stop waiting (rule T6).
 *
 * Invariants:
 * - Each peer has at most one pending request, and each request accepts one reply.
 * - Steps run serially, and none starts after `stop`.
 */
export class FetchQueue<W extends Wanted, R extends ReplyFrame['reply']> {
  readonly #modules: FetcherModules
  readonly #job: Job<W, R>
  readonly #mustYield: (peer: ReplicaId) => boolean
  readonly #sources = new Map<ReplicaId, Source<W>>()
  #requests = 0
  readonly #steps = new SerialQueue()
  #stepCount = 0
  #isStopped = false

  /** @param mustYield whether a more urgent job is using the peer */
  constructor(modules: FetcherModules, job: Job<W, R>, mustYield: (peer: ReplicaId) => boolean) {
    this.#modules = modules
    this.#job = job
    this.#mustYield = mustYield
  }

  get isStopped(): boolean {
    return this.#isStopped
  }

  /** Whether a step is running or waiting. */
  get isBusy(): boolean {
    return this.#stepCount > 0
  }

  /** Whether any request is pending, even a late one. */
  get isPending(): boolean {
    return [...this.#sources.values()].some(({ request }) => request !== undefined)
  }

  /** Returns the pending requests that are not late. */
  awaited(peers: readonly ReplicaId[] = [...this.#sources.keys()]): readonly W[] {
    const requests = peers.flatMap((peer) => this.#sources.get(peer)?.request ?? [])
    return requests.filter(({ state }) => state !== 'late').map(({ wanted }) => wanted)
  }

  /** Returns whether this is a foreground job that expects a reply from the peer soon. */
  isUrgent(peer: ReplicaId): boolean {
    const request = this.#sources.get(peer)?.request
    // Check the deadline here too, because a job that needs nothing more stops polling.
    return !this.#job.isBackground && request?.state === 'awaited' && !this.#modules.speeds.isLate(request.pull, 0)
  }

  /** Returns whether the peer's reply is late, but may still be in flight. */
  isOverdue(peer: ReplicaId): boolean {
    const request = this.#sources.get(peer)?.request
    return request?.state === 'late' && !this.#modules.speeds.isLost(request.pull, request.wanted.lostMs)
  }

  /** Returns the number of backoffs since the peer's last useful reply. */
  failures(peer: ReplicaId): number {
    return this.#sources.get(peer)?.failures ?? 0
  }

  /** Returns the peers that may be asked, least recently asked first. Those that a more urgent job uses come last. */
  available(peers: readonly ReplicaId[], rotation?: string): readonly ReplicaId[] {
    const nowMs = this.#modules.clock.monotonicMs()
    const asked = (peer: ReplicaId): number => this.#source(peer).asked.get(rotation) ?? 0
    return peers
      .filter((peer) => this.#source(peer).backoffUntilMs <= nowMs)
      .filter((peer) => this.awaited([peer]).length === 0 && !this.isOverdue(peer))
      .sort((a, b) => Number(this.#mustYield(a)) - Number(this.#mustYield(b)) || asked(a) - asked(b))
  }

  /** Checks the deadlines, and sends what the job wants. Does nothing during a step, which polls when it ends. */
  poll(): void {
    if (!this.isBusy) this.#advance()
  }

  /** Runs a step after the earlier ones, and then polls. */
  run(step: () => Promise<void>): void {
    this.#stepCount += 1
    void this.#steps.run(async () => {
      try {
        if (!this.#isStopped) await step()
        this.#advance()
      } catch (error) {
        if (this.#job.onError !== undefined) return this.#job.onError(error)
        // Stop, or the next poll would retry the failed step.
        this.stop()
        this.#modules.report({ kind: 'failed', error })
      } finally {
        this.#stepCount -= 1
      }
    })
  }

  receive(peer: ReplicaId, frame: ReplyFrame, frameBytes: number): Reception {
    const job = this.#job
    const source = this.#sources.get(peer)
    const request = source?.request
    const reply = frame.reply as R
    if (!source || !request || request.state === 'answered' || !isReplyTo(request.wanted.frame, frame)) {
      if ('take' in job) job.take(peer, reply, undefined, frameBytes)
      else this.#modules.peering.ingress.reject('unwanted-reply')
      return {}
    }
    this.#modules.speeds.finish(request.pull, frame, frameBytes)
    if ('take' in job) {
      source.request = undefined
      job.take(peer, reply, request.wanted, frameBytes)
      return {}
    }
    // The request stays pending until its step begins, so that nobody else is asked for the same data meanwhile.
    request.state = 'answered'
    this.run(async () => {
      if (source.request !== request) return
      source.request = undefined
      const verdict = await job.verify(peer, reply, request.wanted)
      if (verdict !== undefined) this.judge(peer, verdict, frameBytes)
    })
    return { isFree: job.isFree === true, ...(job.isBackground ? {} : { reading: this.idle() }) }
  }

  /** Records how a peer did, and applies the job's penalty. A later verdict never shortens a backoff. */
  judge(peer: ReplicaId, outcome: Verdict | Failure, bytes = 0): void {
    const source = this.#source(peer)
    if (outcome === 'useful') source.failures = 0
    const backoffMs = outcome === 'useful' ? 0 : this.#job.penalize(peer, outcome, bytes)
    if (backoffMs === 0) return
    source.failures += 1
    source.backoffUntilMs = Math.max(source.backoffUntilMs, this.#modules.clock.monotonicMs() + backoffMs)
  }

  /** Drops all pending requests, including those whose replies are waiting for their step. Penalties remain. */
  cancel(): void {
    for (const source of this.#sources.values()) source.request = undefined
  }

  /** Forgets all requests and penalties. */
  reset(): void {
    this.#sources.clear()
  }

  /** Forgets the matching peers, unless they are serving a backoff or have a request whose deadline is running. */
  forget(isGone: (peer: ReplicaId) => boolean): void {
    for (const peer of this.available([...this.#sources.keys()].filter(isGone))) this.#sources.delete(peer)
  }

  stop(): void {
    this.#isStopped = true
    this.#job.onStop?.()
  }

  /** Waits for the steps that are queued now. */
  idle(): Promise<void> {
    return this.#steps.drained()
  }

  #advance(): void {
    if (this.#isStopped) return
    this.#expire()
    const demand = this.#job.plan()
    if (demand === undefined) return
    for (const peer of this.available(demand.peers, demand.rotation)) {
      const awaited = this.awaited(demand.counted)
      if (awaited.length >= demand.concurrency || this.#mustYield(peer)) return
      const wanted = demand.next(peer, awaited)
      if (wanted !== undefined) this.#send(peer, wanted, demand.rotation)
    }
  }

  #send(peer: ReplicaId, wanted: W, rotation: string | undefined): void {
    assert(purposeOf(wanted.frame) === this.#job.purpose, 'a reply must be routed to the job that requested it')
    const source = this.#source(peer)
    this.#requests += 1
    source.asked.set(rotation, this.#requests)
    source.request = { wanted, pull: this.#modules.speeds.begin(peer), state: 'awaited' }
    if (trySendFrame(this.#modules, peer, 'transfer', wanted.frame) > 0) return
    source.request = undefined
    this.judge(peer, 'unsent')
  }

  #expire(): void {
    const { speeds } = this.#modules
    const overdue = [...this.#sources.keys()].filter((peer) => this.isOverdue(peer)).length
    for (const [peer, source] of this.#sources) {
      const { request } = source
      if (request?.state === 'awaited' && speeds.isLate(request.pull, overdue, request.wanted.graceMs)) {
        request.state = 'late'
        this.judge(peer, 'late')
      }
      if (request?.state !== 'late' || request.wanted.lostMs === undefined || this.isOverdue(peer)) continue
      source.request = undefined
      this.judge(peer, 'lost')
    }
  }

  #source(peer: ReplicaId): Source<W> {
    const source = this.#sources.get(peer) ?? { request: undefined, asked: new Map(), failures: 0, backoffUntilMs: 0 }
    this.#sources.set(peer, source)
    return source
  }
}
