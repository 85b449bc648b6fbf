import type { Height, Regency, Signed } from '../../protocol/types/index.ts'
import type { SimNetwork } from '../network.ts'
import type { Scheduler } from '../scheduler.ts'
import type { Fault } from './fault.ts'

/**
 * A fault that waits for the first WRITE or ACCEPT of a new height or regency. From then on, only the target receives
 * messages, and shortly afterwards it is disconnected. It is left holding a lock or a decision that no other replica
 * has.
 *
 * Several ambushes in a row leave locks from different regencies, which makes the next leader change difficult. Known
 * bugs in BFT-SMaRt arose in such situations.
 */
export class Ambush {
  readonly #network: SimNetwork
  readonly #scheduler: Scheduler
  readonly #note: (text: string) => void
  #armed: Fault | undefined
  #healed = true
  #struck: { readonly height: Height; readonly regency: Regency } = { height: 0, regency: 0 }

  constructor(network: SimNetwork, scheduler: Scheduler, note: (text: string) => void) {
    this.#network = network
    this.#scheduler = scheduler
    this.#note = note
  }

  arm(fault: Fault): void {
    this.#armed = fault
  }

  /** Cancels the ambush if it has not been triggered yet. Links that it has already cut stay cut. */
  disarm(fault: Fault): void {
    if (this.#armed === fault) this.#armed = undefined
  }

  /** Cancels any ambush and restores all links. */
  heal(): void {
    this.#armed = undefined
    this.#healed = true
    this.#network.heal()
  }

  /** Observes a message that a machine sent. */
  heard({ message }: Signed): void {
    const fault = this.#armed
    if (fault === undefined || (message.kind !== 'write' && message.kind !== 'accept')) return
    if ((message.kind === 'accept') !== (fault.parameters.accept === 1)) return
    const { height, regency } = message
    if (regency <= this.#struck.regency && height <= this.#struck.height) return
    this.#armed = undefined
    this.#healed = false
    const [target = 0] = fault.targets
    this.#note(`sprung on r${target} by ${message.kind.toUpperCase()} ${height}@${regency}`)
    this.#network.heal()
    this.#network.cutAllBut(target)
    const struck = { height, regency }
    this.#struck = struck
    this.#scheduler.after(fault.parameters.holdMs ?? 0, () => {
      // Do nothing if another ambush or a heal has happened in the meantime.
      if (this.#struck !== struck || this.#healed) return
      this.#network.heal()
      this.#network.cutOff([target])
    })
  }
}
