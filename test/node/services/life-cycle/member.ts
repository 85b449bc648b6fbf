import type { EtalonError, ReplicatedService } from '../../../../src/index.ts'
import { stableIn } from '../../../../src/node/services/checkpoints/log-state.ts'
import type { ServiceModules } from '../../../../src/node/services/modules.ts'
import { replicate } from '../../../../src/node/services/replicate.ts'
import type { Backup } from './backups.ts'
import type { Survivors } from './chunk-files.ts'
import { Database } from './database.ts'
import { FOUNDING_ROWS, LOG, VERSIONS } from './model.ts'
import { type Ending, OBSERVER, type Source } from './plan.ts'
import type { World } from './world.ts'

/** One organization's replica, service and database. It checks the service after every `apply`, `load` and halt. */
export class Member {
  readonly id: number
  database = new Database(FOUNDING_ROWS)
  service: ReplicatedService<number> | undefined
  /** Why `service` has halted. */
  halt: EtalonError | undefined
  backup: Backup | undefined
  /** The files that the newest damage on this disk has left intact. */
  survivors: Survivors | undefined
  /** Whether the replica starts without its earlier votes. */
  abstains = false
  readonly #world: World

  constructor(world: World, id: number) {
    this.#world = world
    this.id = id
  }

  get isVoter(): boolean {
    return this.id !== OBSERVER
  }

  get isUp(): boolean {
    return this.#world.network.replicas[this.id] !== undefined
  }

  /** Whether it runs a correct service. */
  get isWell(): boolean {
    return this.service !== undefined && !this.database.isEdited
  }

  get replica() {
    return this.#world.network.get(this.id).replica
  }

  get ledger() {
    return this.#world.network.get(this.id).ledger
  }

  get folder(): string {
    return this.#world.network.checkpointFolder(this.id)
  }

  /** The stable checkpoints in its ledger, oldest first. */
  get stable() {
    return stableIn(this.ledger, LOG)
  }

  /** Starts whatever does not run. The service does not wait for the replica to catch up. */
  async start(): Promise<void> {
    const { model, network, plan } = this.#world
    if (!this.isUp) {
      await network.embedWith(this.id, {
        abstains: this.abstains,
        observe: (event) => model.observe(event),
        snapshots: { everyBlocks: 5, ...(plan.pruning.includes(this.id) && { retainBlocks: 1 }) },
        ...(!this.isVoter && { observer: { allowSnapshots: true } }),
      })
      this.abstains = false
    }
    this.service ??= this.#replicate()
  }

  async end(how: Ending): Promise<void> {
    const { network } = this.#world
    const { service } = this
    this.service = undefined
    if (how === 'crash' && this.isUp) await network.crash(this.id)
    await service?.stop()
    this.halt = undefined
    if (how === 'stop-node') await network.stop(this.id)
  }

  /** Call it while the replica is stopped. */
  loseDisk(): void {
    this.#world.network.loseDisk(this.id)
    this.abstains = this.isVoter
    this.survivors = undefined
    // The disk had the only record of what the service saved. Only the next checkpoint can expose it now.
    this.database.mustHalt = false
  }

  /** Call it while the service is stopped. */
  useDatabase(source: Source): void {
    if (source === 'empty') this.database = new Database()
    if (source === 'founding') this.database = new Database(FOUNDING_ROWS)
    if (source === 'backup') this.database = this.backup?.database.copy() ?? new Database(FOUNDING_ROWS)
  }

  describe(): string {
    const { position, rows, isEdited } = this.database
    const database = `${rows.length} rows at block ${position?.height}${isEdited ? ', edited' : ''}`
    if (!this.isUp) return `node ${this.id}: down, ${database}`
    const { finalized, oldest, silent, view, problem } = this.replica.status()
    const { services } = this.#modules.logs.status(this.replica)
    const stable = this.stable.map(({ height }) => height)
    return `node ${this.id}: ${database}, ${JSON.stringify({ view, oldest, finalized, stable, silent, problem, services })}`
  }

  get #modules(): ServiceModules {
    return this.#world.network.modules[this.id] as ServiceModules
  }

  #replicate(): ReplicatedService<number> {
    const { database } = this
    const style = this.#world.plan.styles[this.id] ?? 'array'
    return replicate(this.#modules, VERSIONS[0], {
      after: database.position,
      apply: (block) => {
        const replies = database.apply(block)
        this.compare(block.height, `after applying block ${block.height}`)
        return replies
      },
      save: (position) => database.save(style, position),
      load: async (bytes, position) => {
        await database.load(bytes, position)
        this.compare(position.height, `after loading checkpoint ${position.height}`)
      },
      onHalt: (error) => {
        this.halt = error
        if (database.isEdited && error.code === 'checkpoint/diverged') return
        this.#world.fail(`the service of node ${this.id} halted wrongly, with ${error.code}: ${error.message}`)
      },
    })
  }

  /** Compares the database with the model, unless it was edited. */
  compare(height: number, when: string): void {
    const { rows, isEdited } = this.database
    const expected = this.#world.model.rowsAt(height)
    if (isEdited || rows.join('\n') === expected.join('\n')) return
    const at = [...expected, undefined].findIndex((row, i) => row !== rows[i])
    const counts = `${rows.length} rows instead of ${expected.length}`
    this.#world.fail(`${when}, node ${this.id} has ${counts}. Row ${at} is "${rows[at]}", not "${expected[at]}"`)
  }
}
