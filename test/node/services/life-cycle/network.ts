import { GOVERNANCE } from '../../../../src/contracts/governance/model.ts'
import { BUILT_IN_CONTRACTS } from '../../../../src/contracts/index.ts'
import type { Disk, Ledger } from '../../../../src/protocol/ports.ts'
import { MemoryDisk } from '../../../ledger/memory-disk.ts'
import { ServiceNetwork } from '../../../support/replicated.ts'
import { VirtualClock } from '../../../support/virtual-clock.ts'
import { LOG, VERSIONS } from './model.ts'
import { FOUNDERS, OBSERVER } from './plan.ts'

/** So small that every checkpoint has several chunks of data. */
export const SMALL_CHUNK_BYTES = 512

/** Replicas in virtual time. Only their checkpoints are real files. */
export class VirtualNetwork extends ServiceNetwork {
  override readonly clock = new VirtualClock()
  override logFiles = new MemoryDisk()
  /** The other built-in contracts would only make each start slower. */
  override contracts = [
    ...BUILT_IN_CONTRACTS.filter(({ name }) => [GOVERNANCE, 'identity'].includes(name)),
    ...VERSIONS,
  ]
  override chunkBytes = SMALL_CHUNK_BYTES
  /** What the newest call of `until` waits for, unless it has returned. */
  waitsFor: string | undefined
  readonly #chunkWriteMs: number

  constructor(chunkWriteMs: number) {
    super(FOUNDERS.length, {}, { window: 2 }, OBSERVER + 1)
    this.#chunkWriteMs = chunkWriteMs
    Object.assign(this.genesis, { contracts: { governance: '2.5.0', [LOG]: VERSIONS[0].version } })
  }

  override async until(condition: () => boolean, what: string): Promise<void> {
    this.waitsFor = what
    await this.clock.until(condition)
    this.waitsFor = undefined
  }

  override async openLedger(id: number): Promise<Ledger> {
    const ledger = await super.openLedger(id)
    // The scrub paces itself by the time that it takes, which is none here. It would read all blocks at every tick.
    ledger.scrub = async () => ({ rows: 0, wrapped: true, damage: [], repaired: 0 })
    return ledger
  }

  /** Runs a task on the ledger of a stopped replica. */
  async withLedger<T>(id: number, task: (ledger: Ledger) => T | Promise<T>): Promise<T> {
    const ledger = await this.openLedger(id)
    try {
      return await task(ledger)
    } finally {
      await ledger.close()
    }
  }

  override loseDisk(id: number): void {
    super.loseDisk(id)
    void this.logFiles.remove(this.logPath(id))
  }

  /** Takes time, so that blocks arrive while a checkpoint is being stored. */
  protected override checkpointDisk(): Disk {
    return { freeBytes: () => this.clock.pause(this.#chunkWriteMs).then(() => this.freeBytes) }
  }
}
