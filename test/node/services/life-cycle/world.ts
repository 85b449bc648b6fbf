import { TIMER_MS_MAX } from '../../../../src/base/units.ts'
import { chunksOf, lostSurvivors } from './chunk-files.ts'
import { Member } from './member.ts'
import { Model, rowOf, VERSIONS } from './model.ts'
import { VirtualNetwork } from './network.ts'
import { FOUNDERS, type Plan } from './plan.ts'

/** The members of one history, with the operations and the checks that its steps share. */
export class World {
  readonly plan: Plan
  readonly network: VirtualNetwork
  readonly model = new Model()
  readonly members: Member[] = FOUNDERS.map((id) => new Member(this, id))
  /** The first broken rule. */
  problem: string | undefined
  #sent = 0

  constructor(plan: Plan) {
    this.plan = plan
    this.network = new VirtualNetwork(plan.chunkWriteMs)
  }

  get voters(): readonly Member[] {
    return this.members.filter(({ isVoter }) => isVoter)
  }

  get running(): readonly Member[] {
    return this.members.filter(({ isUp }) => isUp)
  }

  get height(): number {
    return Math.max(...this.running.map(({ replica }) => replica.finalHeight))
  }

  member(id: number): Member {
    return this.members.find((member) => member.id === id) as Member
  }

  /** Ends the history. It does not throw, because a service would take that for a failure of its own. */
  fail(problem: string): void {
    this.problem ??= problem
  }

  startAll(): Promise<unknown> {
    return Promise.all(this.members.map((member) => member.start()))
  }

  /** Submits commands through the voters' correct services in turn, until a condition holds. Checks each reply. */
  async writeUntil(isDone: () => boolean, except?: Member): Promise<void> {
    const writers = this.voters.filter((member) => member.isWell && member !== except)
    while (!isDone()) {
      this.#sent += 1
      const command = `command ${this.#sent}`
      const { id, service } = writers[this.#sent % writers.length] as Member
      const index = await service?.submit(Buffer.from(command))
      const row = this.model.rowsAt()[index ?? -1]
      if (!row?.startsWith(rowOf(command, '')))
        this.fail(`node ${id} replied ${index} to ${command}, which is "${row}"`)
    }
  }

  write(count: number, except?: Member): Promise<void> {
    const last = this.#sent + count
    return this.writeUntil(() => this.#sent >= last, except)
  }

  /** Makes a new checkpoint stable, which must expose every edit so far. */
  async checkpoint(): Promise<void> {
    const every = VERSIONS.find(({ version }) => version === this.model.versionAt(this.height))?.checkpointEvery ?? 1
    const due = (Math.floor(this.height / every) + 1) * every
    // Commands that follow the checkpoint at once must not become part of it.
    await this.writeUntil(() => this.height > due)
    const isStable = ({ stable }: Member): boolean => stable.some(({ height }) => height >= due)
    await this.network.until(() => this.running.every(isStable), `checkpoint ${due} is stable`)
    for (const { database } of this.members) database.mustHalt = database.isEdited
    await this.settle()
  }

  /**
   * Makes checkpoints until the network can afford to lose some members' copies of the newest one. Without any copy,
   * the founding rows would be gone for good.
   */
  async secureCopies(losing: readonly Member[]): Promise<void> {
    const others = this.voters.filter((member) => member.isUp && !losing.includes(member))
    while (others.filter((member) => chunksOf(member) !== undefined).length < 2) await this.checkpoint()
  }

  /** Waits until the network is at rest, and checks every rule. */
  async settle(): Promise<void> {
    await this.#rest()
    for (const member of this.running) await this.#checkService(member)
    await this.#rest()
    for (const member of this.running) {
      await this.network.stores[member.id]?.collect()
      const lost = lostSurvivors(member)
      if (lost.length > 0) this.fail(`node ${member.id} deleted ${lost.length} intact chunks of a damaged checkpoint`)
    }
  }

  caughtUp(): Promise<void> {
    return this.network.until(() => this.#haveAllBlocks(), 'the replicas have caught up')
  }

  #haveAllBlocks(): boolean {
    const { height } = this
    return this.running.every(({ ledger }) => ledger.tip().header.height >= height)
  }

  #rest(): Promise<void> {
    const isReady = ({ replica }: Member): boolean => {
      const { silent, waiting } = replica.status()
      return waiting === 0 && silent !== 'lost' && silent !== 'asking'
    }
    return this.network.until(() => this.#haveAllBlocks() && this.running.every(isReady), 'the replicas are at rest')
  }

  async #checkService(member: Member): Promise<void> {
    const { database, id, service } = member
    if (service === undefined) return
    // A service that lacks its blocks loads a checkpoint, which undoes the edit.
    const isExposed = (): boolean => !database.mustHalt || member.halt !== undefined
    await this.network.until(isExposed, `the diverged service of node ${id} halts`)
    this.network.waitsFor = `the service of node ${id} has caught up`
    await service.sync({ timeoutMs: TIMER_MS_MAX }).catch((error: unknown) => {
      if (member.halt === undefined) throw error
    })
    this.network.waitsFor = undefined
    member.compare(Number.POSITIVE_INFINITY, 'after `sync`')
  }

  async close(): Promise<void> {
    await Promise.all(this.members.map((member) => member.end('stop-node')))
    await this.network.close()
  }
}
