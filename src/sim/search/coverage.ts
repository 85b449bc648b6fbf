import type { Signed } from '../../protocol/types/index.ts'
import type { Machine } from '../machine.ts'
import type { Address } from '../network.ts'

/**
 * Names of the replica counters that indicate rare events. When one is incremented, its name becomes part of the
 * machine's next observed state.
 */
const RARE_COUNTERS = [
  'compactions',
  'rollbacks',
  'regency-changes',
  'blocks-from-peers',
  'snapshot.installed',
  'ledger-rolled-back',
]

/**
 * Collects the core states that a history reached. Each state is a short string made of a replica's status, the locks
 * in its last STOPDATA, and the rare events since it was last observed. A batch of seeds reports how many states it
 * reached, and mutates the plans that reached new ones (corpus.ts).
 */
export class Coverage {
  readonly #met = new Set<string>()
  readonly #locks = new Map<Address, string>()
  readonly #rare = new Map<Address, Set<string>>()

  get states(): readonly string[] {
    return [...this.#met].sort()
  }

  counted({ address }: Machine, name: string): void {
    if (!RARE_COUNTERS.includes(name)) return
    const rare = this.#rare.get(address) ?? new Set()
    rare.add(name)
    this.#rare.set(address, rare)
  }

  /** Observes a message that a machine sent. The locks in a STOPDATA become part of the machine's state. */
  spoke(machine: Machine, { message }: Signed): void {
    if (message.kind === 'stop-data') {
      const { base, locks, regency } = message
      const regencies = new Set(locks.map((lock) => lock.regency))
      const isGapped = locks.some(({ height }, at) => height !== base.height + 1 + at)
      const others = base.regency !== 0 && base.regency !== regency - 1 ? ' old base' : ''
      const text = `locks ${bucket(locks.length)} of ${regencies.size}${isGapped ? ' gapped' : ''}${others}`
      this.#locks.set(machine.address, text)
    } else if (message.kind !== 'sync') return
    this.look(machine)
  }

  look({ address, running }: Machine, status = running?.replica.status()): void {
    if (status === undefined) return
    const { phase, silent = 'votes', openInstances, executed, finalized, regency, view } = status
    const rare = [...(this.#rare.get(address) ?? [])].sort()
    this.#rare.delete(address)
    const parts = [
      phase,
      silent,
      `open ${bucket(openInstances)}`,
      `ahead ${bucket(executed - finalized)}`,
      `regency ${bucket(regency)}`,
      `view ${view > 0 ? 'later' : 'first'}`,
      this.#locks.get(address) ?? '',
      ...rare,
    ]
    this.#met.add(parts.filter((part) => part !== '').join(', '))
  }
}

/** Rounds a count down to 0, 1, 2, 4, 8 or 16. */
const bucket = (count: number): number => (count < 2 ? count : 2 ** Math.min(4, Math.floor(Math.log2(count))))
