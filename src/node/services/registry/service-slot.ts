import type { Height } from '../../../protocol/types/index.ts'
import type { ServiceStatus } from '../../api/index.ts'

/**
 * Time for which a service's database is assumed to need to make a block durable after `apply` has returned. Until
 * then, pruning keeps the block, so that the service can apply it again after a power cut.
 * @bound ms. Beyond the limit: The block may be pruned, and a service that has lost it halts with `block/pruned`.
 */
export const SETTLE_POSITION_MS = 60_000

/** What a service tells its replica's operator. It must not contain the text of a program's errors. */
export type ServiceReport = Pick<ServiceStatus, 'applied' | 'checkpoint' | 'code' | 'reason' | 'state'>

/**
 * A service as its replica knows it. A slot outlives its service, until another service of the log takes it over.
 *
 * Invariant: the service had reached `#settled` at least `SETTLE_POSITION_MS` ago, or started with it.
 */
export class ServiceSlot {
  /** The last block with commands that the service has applied, or the block that it started after or loaded. */
  position: Height
  /** Whether the network has the block of the position. A wrong `after` must not end an earlier service's hold. */
  isVerified = false
  readonly report: () => ServiceReport
  #settled: Height
  #settling: { readonly position: Height; readonly sinceMs: number } | undefined

  /** Without a report, it stands for a service of an earlier run. */
  constructor(position: Height, report?: () => ServiceReport, previous?: ServiceSlot) {
    this.position = position
    this.report = report ?? (() => ({ state: 'stopped', applied: position }))
    this.#settled = Math.min(position, previous?.settled ?? position)
  }

  /** The lowest `after` with which the service may resume. */
  get settled(): Height {
    return this.#settled
  }

  get hasEnded(): boolean {
    const { state } = this.report()
    return state === 'halted' || state === 'stopped'
  }

  /** The positions that are, or will become, the settled one. */
  get marks(): readonly Height[] {
    return [this.#settled, this.#settling?.position ?? this.position, this.position]
  }

  settle(nowMs: number): void {
    if (!this.isVerified) return
    if (this.#settling !== undefined) {
      if (nowMs - this.#settling.sinceMs < SETTLE_POSITION_MS) return
      this.#settled = this.#settling.position
    }
    this.#settling = this.position === this.#settled ? undefined : { position: this.position, sinceMs: nowMs }
  }
}
