import type { Genesis, Signed } from '../../protocol/types/index.ts'
import type { MessageTap } from '../checks/message-tap.ts'
import { isByzantine, type Machine } from '../machine.ts'
import type { Address } from '../network.ts'
import { Monitor } from './monitor.ts'
import { Sent } from './sent.ts'

export interface ConformanceWorld {
  readonly genesis: Genesis
  readonly tap: MessageTap
  readonly machines: readonly Machine[]
  violate(kind: 'nonconforming', replica: Address, detail: string): void
  count(name: string): void
}

/**
 * Checks every correct replica of a world against the specification. The counters `spec.ACTION` count the checked
 * steps. `spec.exempt` counts the messages of Byzantine machines. These include twins, and machines that were restored
 * from an old disk and have not yet detected it.
 */
export class Conformance {
  readonly #world: ConformanceWorld
  readonly #sent = new Sent((id) => this.#world.machines.some((it) => it.id === id && isByzantine(it)))
  readonly #monitors = new Map<Machine, Monitor>()

  constructor(world: ConformanceWorld) {
    this.#world = world
  }

  /** Returns the monitor for a starting machine, or `undefined` if the machine is permanently Byzantine. */
  monitorOf(machine: Machine): Monitor | undefined {
    const world = this.#world
    if (machine.adversary !== undefined || machine.twin) return undefined
    const monitor =
      this.#monitors.get(machine) ??
      new Monitor({
        self: machine.id,
        window: world.genesis.parameters.window,
        sent: this.#sent,
        codec: world.tap.codec,
        running: () => machine.running,
        isFaulty: () => machine.faulty,
        count: (name) => world.count(name),
        report: (problem) => {
          if (problem !== undefined && !isByzantine(machine)) world.violate('nonconforming', machine.address, problem)
        },
      })
    this.#monitors.set(machine, monitor)
    return monitor
  }

  /** Observes a message that a machine has sent over the network. */
  sent(machine: Machine, { sender, view, message }: Signed): void {
    if (sender !== machine.id) return
    if (isByzantine(machine)) this.#world.count('spec.exempt')
    this.#monitors.get(machine)?.sent(view, message)
  }
}
