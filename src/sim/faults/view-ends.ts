import type { ViewId } from '../../protocol/types/index.ts'
import type { Workload } from '../clients/workload.ts'
import type { Machine } from '../machine.ts'
import type { World } from '../world.ts'

/** Number of transactions sent to keep the window full until a view has ended, and the time between them, in ms. */
const STREAM_TRANSACTIONS = 16
const STREAM_PAUSE_MS = 15

/**
 * Steers a history towards the situations that rule V1 covers. Once a view's last height is known, clients send more
 * transactions, so that the leader has reason to propose beyond that height. In every second view, all replicas also
 * restart before they reach that height.
 */
export class ViewEnds {
  readonly #world: World
  readonly #workload: Workload
  #struck: ViewId = -1

  constructor(world: World, workload: Workload) {
    this.#world = world
    this.#workload = workload
  }

  /** Called when a correct machine has written a block. */
  written({ running }: Machine): void {
    const views = running?.context.views
    if (views?.lastHeight() === undefined || views.current.view.id <= this.#struck) return
    this.#struck = views.current.view.id
    this.#workload.stream(STREAM_TRANSACTIONS, STREAM_PAUSE_MS)
    if (this.#struck % 2 === 1) this.#world.scheduler.after(0, () => this.#restartAll())
  }

  #restartAll(): void {
    for (const machine of this.#world.machines) {
      if (machine.running === undefined) continue
      this.#world.kill(machine)
      this.#world.start(machine)
    }
  }
}
