import { EtalonError } from '../../base/errors.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { Replica, ReplicaEvent } from '../../replica/index.ts'

type TipReplica = Pick<Replica, 'finalHeight' | 'flush' | 'status'>

/** The events that extend the chain, or end it. */
const CHANGES: ReadonlySet<ReplicaEvent['kind']> = new Set(['final', 'written', 'adopted', 'failed', 'closing'])

/**
 * Lets an embedding program wait for the ledger to reach a height. Waiters are also woken when the replica stops or
 * halts.
 */
export class LedgerTip {
  readonly #replica: TipReplica
  readonly #ledger: Pick<Ledger, 'tip'>
  readonly #waiting = new Set<() => void>()
  readonly #listeners = new Set<(event: ReplicaEvent) => void>()
  #isClosed = false

  constructor(replica: TipReplica, ledger: Pick<Ledger, 'tip'>) {
    this.#replica = replica
    this.#ledger = ledger
  }

  /** Height of the newest written block. */
  get height(): Height {
    return this.#ledger.tip().header.height
  }

  /** Whether the node has stopped, so that its ledger cannot be read. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Must be called with every replica event. */
  observe(event: ReplicaEvent): void {
    if (!CHANGES.has(event.kind)) return
    if (event.kind === 'closing') this.#isClosed = true
    for (const listener of this.#listeners) listener(event)
    if (event.kind !== 'final') for (const wake of this.#waiting) wake()
  }

  /**
   * Reports each event that extends the chain or ends it, before the replica handles it. The listener must not throw.
   * @returns a function that removes the listener
   */
  onChange(listener: (event: ReplicaEvent) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Resolves once the ledger reaches `height`, the node stops, or the signal aborts.
   * @throws EtalonError `replica/halted`
   */
  async reached(height: Height, signal?: AbortSignal): Promise<void> {
    while (this.height < height && !this.#isClosed && signal?.aborted !== true) {
      const { health, problem } = this.#replica.status()
      if (health === 'halted') throw new EtalonError('replica/halted', `block ${height} will not arrive: ${problem}`)
      await this.#nextChange(signal)
    }
  }

  /**
   * Resolves once every block that is final now has been written. This is needed to read your own writes, because
   * receipts are delivered before their block is written.
   */
  async final(): Promise<void> {
    const { finalHeight } = this.#replica
    if (finalHeight <= this.height) return
    this.#replica.flush()
    await this.reached(finalHeight)
  }

  #nextChange(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#waiting.delete(wake)
        signal?.removeEventListener('abort', wake)
        resolve()
      }
      this.#waiting.add(wake)
      signal?.addEventListener('abort', wake)
    })
  }
}
