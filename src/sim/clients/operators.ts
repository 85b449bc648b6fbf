import type { Random } from '../../base/random.ts'
import { ROLES } from '../../protocol/types/index.ts'
import { newestOf } from '../checks/newest.ts'
import type { Fault } from '../faults/fault.ts'
import { organizationName } from '../genesis.ts'
import { isByzantine, type Machine, missingKey } from '../machine.ts'
import type { World } from '../world.ts'
import { PATIENCE_MS_MAX, Proposals, type Proposed } from './proposals.ts'
import type { Workload } from './workload.ts'

/** What becomes of a `proposal` fault, indexed by its `fate` parameter. Only `new-view` changes the view. */
export const FATES = ['withdrawn', 'expired', 'rejected', 'new-roles', 'new-version', 'new-view'] as const
type Fate = (typeof FATES)[number]

/** Time for which a proposal that nobody votes on stays open, in ms. */
const IGNORED_OPEN_MS = 20_000

/** Follows the operators' guides: proposes and votes, rotates keys, and replaces a key that a replica has lost. */
export class Operators {
  readonly #world: World
  readonly #random: Random
  readonly #proposals: Proposals
  /** The machines whose key is being rotated. */
  readonly #rotating = new Set<Machine>()
  #pending = 0

  constructor(world: World, random: Random, workload: Workload) {
    this.#world = world
    this.#random = random
    this.#proposals = new Proposals(world, workload)
  }

  /** Whether no procedure is under way, and no replica needs one. */
  get isIdle(): boolean {
    return this.#pending === 0 && this.#keyless().length === 0
  }

  begin({ kind, targets, parameters }: Fault): void {
    for (const address of targets) {
      if (kind === 'proposal') this.propose(FATES[parameters.fate ?? 0] ?? 'withdrawn')
      if (kind === 'key-rotation') this.#rotate(this.#world.machine(address))
    }
  }

  /**
   * Replaces the keys that restored replicas lack. A replica has no chance to announce another key if the view changes
   * while it is down or catching up. It counts as faulty until it votes again. Any other lost key is a violation.
   */
  replaceLostKeys(): void {
    for (const [machine, key] of this.#keyless()) {
      if (!machine.keys.hasLost(key)) this.#world.violate('voter-lost', machine.address, `it has erased its key ${key}`)
      machine.recovering ||= !machine.faulty
      machine.faulty = true
      this.#rotate(machine)
    }
  }

  /** Opens a proposal, and takes it to its fate. */
  propose(fate: Fate): void {
    const voters = this.#voters()
    const change = this.#changeFor(fate)
    if (change === undefined || voters.length === 0) return
    const proposer = this.#random.pick(voters)
    const finish = this.#start(`proposals.${fate}`)
    const decide = (proposed: Proposed | undefined): void => {
      if (proposed === undefined || fate === 'expired') finish(proposed !== undefined)
      else if (fate === 'withdrawn') this.#proposals.withdraw(proposer, proposed, finish)
      else if (fate === 'rejected') this.#proposals.vote(proposed, voters, false, (isApproved) => finish(!isApproved))
      else this.#proposals.vote(proposed, voters, true, finish)
    }
    this.#proposals.propose(proposer, [change], decide, fate === 'expired' ? IGNORED_OPEN_MS : PATIENCE_MS_MAX)
  }

  #changeFor(fate: Fate): object | undefined {
    const running = newestOf(this.#world)
    if (running === undefined) return undefined
    if (fate === 'new-roles') return { kind: 'roles', organization: organizationName(0), roles: ROLES }
    if (fate === 'new-version') {
      const unused = running.replica.releases().contractVersions.findLast((it) => it.name === 'pki' && !it.inForce)
      return unused && { kind: 'contract', contract: unused.name, version: unused.version, code: unused.code, from: 0 }
    }
    // No history comes close to this bound, so only the view changes.
    const { bytesMax } = running.context.views.all.at(-1)?.bounds ?? running.context.views.current.bounds
    return { kind: 'bounds', bytesMax: bytesMax - 1 }
  }

  /** Stops a replica, adds a key to its key file, restarts it, and has the key approved. */
  #rotate(machine: Machine): void {
    const world = this.#world
    const voters = this.#voters()
    if (this.#rotating.has(machine) || machine.gone || !voters.includes(machine.organization)) return
    this.#rotating.add(machine)
    world.note(machine.address, 'operator', 'rotates its key')
    const wasRunning = machine.process !== undefined
    world.kill(machine)
    const change = { kind: 'rotate', replica: machine.id, consensusKey: machine.keys.unusedKey() }
    if (wasRunning && !machine.disk.health.failing) world.start(machine)
    const finish = this.#start('key-rotations')
    const onDone = (isApproved: boolean): void => {
      this.#rotating.delete(machine)
      finish(isApproved)
    }
    this.#proposals.propose(this.#random.pick(voters), [change], (proposed) => {
      if (proposed === undefined) onDone(false)
      else this.#proposals.vote(proposed, voters, true, onDone)
    })
  }

  /** Records that a procedure has begun, and returns the function that ends it. */
  #start(name: string): (hasSucceeded: boolean) => void {
    this.#pending += 1
    return (hasSucceeded) => {
      this.#pending -= 1
      this.#world.count(`operators.${name}${hasSucceeded ? '' : '.abandoned'}`)
    }
  }

  /** Returns the members of the newest view that lack their key, with that key. */
  #keyless(): readonly (readonly [Machine, string])[] {
    const view = newestOf(this.#world)?.context.views.all.at(-1)?.view
    return this.#world.machines.flatMap((machine) => {
      const key = machine.gone || isByzantine(machine) ? undefined : missingKey(machine, view)
      // A replica that is ahead of the correct ones may have erased the key of a view that it has left.
      return key === undefined || machine.keys.hasLeft(key) ? [] : [[machine, key] as const]
    })
  }

  /** Returns the organizations that have a vote. */
  #voters(): readonly number[] {
    const replicas = newestOf(this.#world)?.context.views.all.at(-1)?.view.replicas ?? []
    const all = [...this.#world.genesis.organizations.keys()]
    return all.filter((index) => replicas.some(({ organization }) => organization === organizationName(index)))
  }
}
