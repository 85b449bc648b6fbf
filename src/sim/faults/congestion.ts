import { Payloads } from '../../base/payloads.ts'
import { BYTES_PER_MS_PER_MBIT, type LineSpeed } from '../adapters/bandwidth.ts'
import type { Workload } from '../clients/workload.ts'
import type { World } from '../world.ts'
import type { Fault } from './fault.ts'

const UPLOAD_BYTES = 4_000
/** What a spread upload takes on its author's uplink: 1.5 copies, each compressed to three quarters. */
const SPREAD_BYTES = 1.5 * 0.75 * UPLOAD_BYTES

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

  /**
   * Throttles the targets. Their clients send `uploads` large entries at once, and then for `uploadMs` as many as the
   * uplink could carry if they were spread.
   */
  begin({ targets, parameters }: Fault): void {
    const { upMbit, downMbit, uploads = 0, uploadMs = 0 } = parameters
    const pauseMs = Math.ceil(SPREAD_BYTES / ((upMbit ?? 1) * BYTES_PER_MS_PER_MBIT))
    for (const address of targets) {
      this.#world.network.bandwidth.limit(address, { upMbit, downMbit })
      const { organization } = this.#world.machine(address)
      const upload = (): void => {
        const args = { category: 'sim', subject: 'upload', payload: this.#payloads.text('random', UPLOAD_BYTES) }
        this.#workload.submit({ organization, who: 'vouched', contract: 'logbook', method: 'append', args })
      }
      for (let i = 0; i < uploads; i++) upload()
      for (let ms = 0; ms < uploadMs; ms += pauseMs) this.#world.scheduler.after(ms, upload)
    }
  }

  heal(): void {
    const { bandwidth } = this.#world.network
    if (!bandwidth.isInUse) return
    for (const { address } of this.#world.machines) bandwidth.limit(address, this.#lines[address] ?? {})
  }
}
