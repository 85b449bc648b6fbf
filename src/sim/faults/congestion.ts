import { Payloads } from '../../base/payloads.js'
import type { LineSpeed } from '../adapters/bandwidth.js'
import type { Workload } from '../clients/workload.js'
import type { World } from '../world.js'
import type { Fault } from './fault.js'

const UPLOAD_BYTES = 4_000

/** Applies a history's link speeds, and its `congestion` faults, which last until the heal. */
export class Congestion {
  readonly #world: World
  readonly #workload: Workload
  readonly #lines: readonly LineSpeed[]
  readonly #payloads = new Payloads(0)

  constructor(world: World, workload: Workload, lines: readonly LineSpeed[] = []) {
    this.#world = world
    this.#workload = workload
    this.#lines = lines
    for (const [address, line] of lines.entries()) world.network.bandwidth.limit(address, line)
  }

  /** Throttles the targets, and makes their clients upload many large entries at once. */
  begin({ targets, parameters }: Fault): void {
    const { upMbit, downMbit, uploads = 0 } = parameters
    for (const address of targets) {
      this.#world.network.bandwidth.limit(address, { upMbit, downMbit })
      const { organization } = this.#world.machine(address)
      for (let i = 0; i < uploads; i++) {
        const args = { category: 'sim', subject: 'upload', payload: this.#payloads.text('random', UPLOAD_BYTES) }
        this.#workload.submit({ organization, who: 'vouched', contract: 'logbook', method: 'append', args })
      }
    }
  }

  heal(): void {
    const { bandwidth } = this.#world.network
    if (!bandwidth.isInUse) return
    for (const { address } of this.#world.machines) bandwidth.limit(address, this.#lines[address] ?? {})
  }
}
