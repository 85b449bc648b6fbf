import type { Logger } from '../../protocol/ports.ts'
import { DISK_WAIT_SECONDS_MAX } from './timing.ts'

export const DISK_HUNG = `The disk is hung: an operation has been pending for ${DISK_WAIT_SECONDS_MAX} s or more. Check the device and the kernel log. The replica resumes when the disk responds.`

type Operation = 'ledger-write' | 'wal-sync' | 'wal-rewrite' | 'free-space'

/**
 * Detects disk operations that neither finish nor fail. Time is measured in calls to `check`, so a paused process
 * raises no false alarm.
 *
 * Invariant: an operation stays in `#pending` until its promise settles. The watchdog never cancels or delays it.
 */
export class DiskWatchdog {
  readonly #logger: Logger
  /** The operations in progress, oldest first. */
  readonly #pending = new Set<{ readonly operation: Operation; readonly since: number }>()
  #checks = 0
  #isHung = false

  constructor({ logger }: { readonly logger: Logger }) {
    this.#logger = logger
  }

  get isHung(): boolean {
    return this.#isHung
  }

  /** Tracks an operation until it settles. Returns the same promise, so it adds no latency. */
  watch<T>(operation: Operation, result: Promise<T>): Promise<T> {
    const entry = { operation, since: this.#checks }
    const settle = (): void => void this.#pending.delete(entry)
    this.#pending.add(entry)
    result.then(settle, settle)
    return result
  }

  /** Called once per second. */
  check(): void {
    this.#checks += 1
    const [oldest] = this.#pending
    const isHung = oldest !== undefined && this.#checks - oldest.since >= DISK_WAIT_SECONDS_MAX
    if (isHung === this.#isHung) return
    this.#isHung = isHung
    if (isHung) this.#logger.error({ operation: oldest.operation }, 'disk hung')
    else this.#logger.info({}, 'disk responded again')
  }
}
