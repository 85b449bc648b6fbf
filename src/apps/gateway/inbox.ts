import { setTimeout as sleep } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.ts'
import type { Disk } from '../../protocol/ports.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import type { Health } from './health.ts'
import { KEYS } from './store/keys.ts'
import type { Accepted, Delivery, Queue } from './store/rows.ts'
import type { Change, Store } from './store/store.ts'

/**
 * Maximum number of deliveries in one queue row. Once this many have arrived, they are written without waiting for
 * `LINGER_MS`.
 */
export const GROUP_SIZE = 256
/** A queue row is also full once the texts of its deliveries total this many characters. */
const GROUP_LENGTH = 256 * 1024
/** How long a delivery waits for others, so that they can share one disk sync. */
const LINGER_MS = 20
/** Interval at which a full gateway checks for room, and at which free disk space is measured. */
const RECHECK_MS = 250
/** Delay before retrying a failed database write. */
const RETRY_MS = 1_000
/**
 * Minimum free disk space on a gateway.
 * @limit bytes. Beyond the limit: Inputs are paused, and requests get `gateway/busy`.
 */
const DISK_FREE_BYTES_MIN = 256 * 1024 * 1024
/**
 * Maximum size of an incoming message or request body.
 * @limit bytes. Beyond the limit: A request gets `api/too-large`. A message is listed as set aside, without its
 * content.
 */
export const DELIVERY_BYTES_MAX = 4 * 1024 * 1024

/** Returns a placeholder delivery without text, which reports that an input could not read something. */
export const unreadable = (source: string, problem: string): Delivery => ({
  source,
  receivedMs: Date.now(),
  text: '',
  problem,
})

export const tooLarge = (source: string, bytes: number, bytesMax = DELIVERY_BYTES_MAX): Delivery =>
  unreadable(source, `it has ${bytes} bytes, and the gateway reads at most ${bytesMax}`)

/**
 * Maximum number of control characters in a delivery's text, apart from tabs and line breaks.
 *
 * Each is stored as six characters of JSON.
 * @limit characters. Beyond the limit: It is listed as set aside, without its content.
 */
const CONTROL_CHARACTERS_MAX = 524_288

/** Returns the delivery, or a placeholder if its text would take many times its size to store. */
function storable(delivery: Delivery): Delivery {
  const { text } = delivery
  if (text.length <= CONTROL_CHARACTERS_MAX) return delivery
  let count = 0
  for (let at = 0; at < text.length; at++)
    if (text.charCodeAt(at) < 0x20 && !'\t\r\n'.includes(text.charAt(at))) count += 1
  if (count <= CONTROL_CHARACTERS_MAX) return delivery
  return { ...delivery, text: '', problem: `it has more than ${CONTROL_CHARACTERS_MAX} control characters` }
}

/** Converts an accepted record back into a delivery, so that it can be judged again. */
export const deliveryOf = ({ source, receivedMs, instrument, record, isClosed }: Accepted): Delivery => ({
  source,
  receivedMs,
  instrument,
  isClosed,
  text: JSON.stringify(record),
})

/**
 * Appends deliveries to a queue.
 * @param member with a shared database, the id of the gateway where requests are waiting for the outcomes
 */
export function enqueue(change: Change, queue: Queue, deliveries: readonly Delivery[], member?: string): void {
  let group: Delivery[] = []
  let length = 0
  for (const [index, delivery] of deliveries.entries()) {
    group.push(delivery)
    length += delivery.text.length
    const isFull = group.length >= GROUP_SIZE || length >= GROUP_LENGTH
    if (!isFull && index < deliveries.length - 1) continue
    const hasTickets = group.some(({ ticket }) => ticket !== undefined)
    const span = change.counts[queue]
    change.put(KEYS.queued(queue, span.next, hasTickets ? member : undefined), group)
    span.next += 1
    group = []
    length = 0
  }
  change.counts.unread += deliveries.length
}

/** Used while retrying database writes: `health` receives the failures, and `signal` stops the retries. */
interface Retrying {
  readonly health: Health
  readonly signal: AbortSignal
}

/** Deliveries that will be written with one sync. */
interface PendingGroup {
  readonly deliveries: Delivery[]
  readonly synced: Promise<void>
  /** Stops waiting for further deliveries, so that the group is written as soon as the previous write has ended. */
  readonly flush: () => void
}

/** Stores the deliveries from all inputs without parsing them. Deliveries that arrive together share one disk sync. */
export class Inbox {
  readonly #store: Store
  readonly #disk: Disk
  readonly #backlogMax: number
  /** Number of deliveries received since startup, per input. */
  readonly received = { folder: 0, http: 0, mqtt: 0 }
  /**
   * The number of files that the folder input has found but not yet read, and the time since which files have been
   * waiting.
   */
  waitingFiles: { count: number; readonly sinceMs: TimeMs } | undefined
  /** The error that is keeping deliveries from being written to the database, if any. */
  failure: EtalonError | undefined
  readonly #retrying: Retrying | undefined
  /** The reject functions of all pending `offer` calls. */
  readonly #offers = new Set<(error: EtalonError) => void>()
  #pending: PendingGroup | undefined
  /** Resolves when the write of the newest group has succeeded or failed. */
  #lastWrite: Promise<unknown> | undefined
  #freeBytes = Number.POSITIVE_INFINITY
  #measuredMs = Number.NEGATIVE_INFINITY

  constructor(store: Store, disk: Disk, backlogMax: number, retrying?: Retrying) {
    this.#retrying = retrying
    this.#store = store
    this.#disk = disk
    this.#backlogMax = backlogMax
  }

  /**
   * Stores a delivery, and resolves once it is durable, even if that means waiting out a database outage. Deliveries
   * that are written together share the same promise.
   */
  accept(input: keyof Inbox['received'], delivery: Delivery): Promise<void> {
    this.received[input] += 1
    this.#pending ??= this.#beginGroup()
    const { deliveries, synced, flush } = this.#pending
    deliveries.push(storable(delivery))
    if (deliveries.length === GROUP_SIZE) flush()
    return synced
  }

  /**
   * Like `accept`, but rejects if the database fails, for senders that can retry. A rejected delivery may still be
   * stored later.
   */
  offer(input: keyof Inbox['received'], delivery: Delivery): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#offers.add(reject)
      void this.accept(input, delivery)
        .then(resolve, reject)
        .then(() => this.#offers.delete(reject))
    })
  }

  #beginGroup(): PendingGroup {
    const deliveries: Delivery[] = []
    const { promise: gathered, resolve: flush } = Promise.withResolvers<void>()
    setTimeout(flush, LINGER_MS)
    const end = (): void => {
      if (this.#pending?.deliveries === deliveries) this.#pending = undefined
    }
    const write = (change: Change): void => {
      end()
      enqueue(change, 'inbox', deliveries, this.#store.engine.member)
    }
    // Groups are written one after another, so that deliveries keep their order during a database outage.
    const synced = Promise.all([gathered, this.#lastWrite]).then(() => this.#persist(write).finally(end))
    this.#lastWrite = synced.catch(() => undefined)
    return { deliveries, synced, flush }
  }

  /**
   * Performs the write. With a shared database, it retries after database errors until the write succeeds or the
   * gateway stops. If a commit succeeded but its response was lost, the retry stores the deliveries twice, and the
   * sorter drops the duplicates.
   */
  async #persist(write: (change: Change) => void): Promise<void> {
    const { health, signal } = this.#retrying ?? {}
    for (;;) {
      try {
        await this.#store.update(write)
        this.failure = undefined
        health?.clear('inbox')
        return
      } catch (error) {
        // Retry only with a shared database. If a local data folder fails, the gateway shuts down instead.
        if (this.#store.engine.member === undefined || !(error instanceof EtalonError)) throw error
        this.failure = new EtalonError('gateway/busy', error.message)
        health?.report('inbox', error)
        for (const reject of this.#offers) reject(this.failure)
      }
      await sleep(RETRY_MS, undefined, { signal })
    }
  }

  /** Returns the reason why the inputs must pause, or `undefined` if there is room. */
  async whyFull(): Promise<string | undefined> {
    if (performance.now() - this.#measuredMs >= RECHECK_MS) {
      this.#measuredMs = performance.now()
      this.#freeBytes = await this.#disk.freeBytes()
    }
    if (this.#freeBytes < DISK_FREE_BYTES_MIN) return `the disk has only ${this.#freeBytes} bytes free`
    const { backlog } = this.#store
    return backlog < this.#backlogMax ? undefined : `the backlog is full with ${backlog} records`
  }

  /** Waits until there is room. Rejects when the signal aborts. */
  async room(signal: AbortSignal): Promise<void> {
    while ((await this.whyFull()) !== undefined) await sleep(RECHECK_MS, undefined, { signal })
  }
}
