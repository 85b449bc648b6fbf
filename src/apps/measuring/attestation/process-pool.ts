import { MIB } from '../../../base/units.ts'
import type { ProgramLimits } from '../../../node/api/index.ts'
import { ProblemError } from '../../../node/api/index.ts'
import { ProgramProcess } from './program-process.ts'

/**
 * Maximum number of attestation requests in progress per organization.
 * @limit requests. Beyond the limit: `replica/busy`
 */
const OPEN_REQUESTS_MAX = 32
/**
 * Maximum total size of the raw data in one organization's pending attestation requests.
 * @limit bytes. Beyond the limit: `replica/busy`
 */
const OPEN_BYTES_MAX = 9 * MIB
/**
 * Maximum total size of the raw data in all pending attestation requests.
 *
 * It is below the API's limit for all request bodies together, which leaves room for transactions.
 * @limit bytes. Beyond the limit: `replica/busy`
 */
const ALL_OPEN_BYTES_MAX = 3 * OPEN_BYTES_MAX
/**
 * Idle timeout of a program's process.
 * @bound ms. Beyond the limit: The next request starts a new one.
 */
const IDLE_MS_MAX = 60_000
const RETRY_AFTER_MS = 250

interface Slot {
  readonly process: ProgramProcess
  /** The organization whose raw data the process has seen. */
  owner: string | undefined
  isBusy: boolean
  idleTimer: NodeJS.Timeout | undefined
}

type Waiter = (slot: Slot | undefined) => void

/**
 * Shares the child processes that run measuring programs among organizations. Each organization uses one process at a
 * time, in round-robin order. A process is restarted before it serves another organization, so a program can never see
 * another operator's raw data.
 */
export class ProcessPool {
  /** One slot per child process, least recently used first. */
  readonly #slots: Slot[]
  /** Waiting requests by organization. An organization moves to the end when its run finishes. */
  readonly #queues = new Map<string, Waiter[]>()
  readonly #open = new Map<string, { requests: number; bytes: number }>()
  #isClosed = false

  constructor(processes: number, limits: ProgramLimits) {
    this.#slots = Array.from({ length: processes }, () => ({
      process: new ProgramProcess(limits),
      owner: undefined,
      isBusy: false,
      idleTimer: undefined,
    }))
  }

  get waiting(): number {
    return [...this.#queues.values()].reduce((sum, queue) => sum + queue.length, 0)
  }

  /**
   * Admits a request before its body is read, and returns a function that releases it.
   * @throws ProblemError `replica/busy`
   */
  admit(organization: string, bytes: number): () => void {
    const open = this.#open.get(organization) ?? { requests: 0, bytes: 0 }
    if (open.requests >= OPEN_REQUESTS_MAX || open.bytes + bytes > OPEN_BYTES_MAX)
      throw new ProblemError(
        'replica/busy',
        `too many measurements from ${organization} are pending here`,
        RETRY_AFTER_MS,
      )
    if ([...this.#open.values()].reduce((sum, it) => sum + it.bytes, bytes) > ALL_OPEN_BYTES_MAX)
      throw new ProblemError('replica/busy', 'too much raw data is waiting here', RETRY_AFTER_MS)
    this.#open.set(organization, open)
    open.requests += 1
    open.bytes += bytes
    return () => {
      open.requests -= 1
      open.bytes -= bytes
    }
  }

  /**
   * Waits for the organization's turn, and then runs `work` with a process.
   * @param signal removes the request from the queue
   * @throws ProblemError `replica/stopping`
   */
  async run<T>(organization: string, signal: AbortSignal, work: (process: ProgramProcess) => Promise<T>): Promise<T> {
    const slot = await this.#acquire(organization, signal)
    if (slot === undefined) throw new ProblemError('replica/stopping', 'the request ended before its turn')
    try {
      return await work(slot.process)
    } finally {
      this.#release(organization, slot)
    }
  }

  close(): void {
    this.#isClosed = true
    for (const queue of this.#queues.values()) for (const waiter of queue.splice(0)) waiter(undefined)
    for (const { process, idleTimer } of this.#slots) {
      clearTimeout(idleTimer)
      process.stop()
    }
  }

  async #acquire(organization: string, signal: AbortSignal): Promise<Slot | undefined> {
    if (this.#isClosed || signal.aborted) return undefined
    const queue = this.#queues.get(organization) ?? []
    this.#queues.set(organization, queue)
    return await new Promise((waiter: Waiter) => {
      queue.push(waiter)
      signal.addEventListener('abort', () => {
        if (!queue.includes(waiter)) return
        queue.splice(queue.indexOf(waiter), 1)
        waiter(undefined)
      })
      this.#assign()
    })
  }

  #assign(): void {
    for (const [organization, queue] of this.#queues) {
      const slot = queue.length === 0 ? undefined : this.#freeSlotFor(organization)
      if (slot === undefined) continue
      if (slot.owner !== organization) slot.process.stop()
      clearTimeout(slot.idleTimer)
      slot.owner = organization
      slot.isBusy = true
      queue.shift()?.(slot)
    }
  }

  #freeSlotFor(organization: string): Slot | undefined {
    const own = this.#slots.find(({ owner }) => owner === organization)
    if (own === undefined) return this.#slots.find(({ isBusy }) => !isBusy)
    return own.isBusy ? undefined : own
  }

  #release(organization: string, slot: Slot): void {
    slot.isBusy = false
    if (this.#isClosed) return
    slot.idleTimer = setTimeout(() => slot.process.stop(), IDLE_MS_MAX)
    this.#slots.splice(this.#slots.indexOf(slot), 1)
    this.#slots.push(slot)
    const queue = this.#queues.get(organization) ?? []
    this.#queues.delete(organization)
    this.#queues.set(organization, queue)
    this.#assign()
  }
}
