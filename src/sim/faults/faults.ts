import { quorumOf } from '../../consensus/index.ts'
import { type DiskStep, GOOD_DISK } from '../adapters/disk.ts'
import { newestOf } from '../checks/newest.ts'
import { type Backup, backupOf, isByzantine, type Machine, mayVote } from '../machine.ts'
import type { Address } from '../network.ts'
import type { World } from '../world.ts'
import { Ambush } from './ambush.ts'
import { Blackout } from './blackout.ts'
import type { Fault } from './fault.ts'
import { LinkFaults } from './link-faults.ts'

/** Delay before an operator or supervisor restarts a replica that stopped by itself, ms. */
const RESTART_MS = 3_000

/** The stages of a compaction at which a machine may go down, indexed by the fault's `step` parameter. */
export const COMPACTION_STEPS: readonly DiskStep[] = ['created', 'written', 'new-synced', 'renamed', 'replaced']

/** Minimum duration of one turn of a slow event loop, in ms. A random extra of up to `TURN_MS_SPREAD` is added. */
const TURN_MS_MIN = 300
const TURN_MS_SPREAD = 1_200

/** Applies faults to a world and heals it. */
export class Faults {
  readonly #world: World
  readonly #founders: number
  readonly #links: LinkFaults
  readonly #ambush: Ambush
  readonly #blackout: Blackout
  /** The machines that each active fault affects. */
  readonly #struck = new Map<Fault, readonly Machine[]>()
  /** The disk copies that each active `old-disk` or `restore` fault has made, to be restored when it ends. */
  readonly #backups = new Map<Fault, ReadonlyMap<Machine, Backup>>()

  constructor(world: World) {
    this.#world = world
    this.#founders = world.genesis.replicas.length
    const { network, scheduler, tap } = world
    this.#links = new LinkFaults(world)
    this.#ambush = new Ambush(network, scheduler, (text) => world.note(-1, 'ambush', text))
    this.#blackout = new Blackout(world, tap.codec)
    tap.listen((_, signed) => {
      this.#ambush.heard(signed)
      this.#blackout.heard(signed)
    })
  }

  begin(fault: Fault): void {
    const targets = fault.targets.map((address) => this.#target(fault, address)).filter(({ gone }) => !gone)
    this.#struck.set(fault, targets)
    this.#links.begin(fault)
    if (fault.kind === 'ambush') this.#ambush.arm(fault)
    if (fault.kind === 'blackout') this.#blackout.arm(fault)
    if (fault.kind === 'old-disk' || fault.kind === 'restore') this.#backUp(fault, targets)
    if (fault.kind === 'time-server') this.#setClocks(fault.parameters.errorMs ?? 0)
    for (const machine of targets) this.#strike(machine, fault)
  }

  /**
   * Returns the machine at an address. With the `joined` parameter, it prefers the machine that joined last, because
   * that is the harder case: after losing its disk, it restarts in the genesis view, of which it is not a member.
   */
  #target({ parameters }: Fault, address: Address): Machine {
    const machines = this.#world.machines.filter(mayVote)
    const joined = machines.findLast(({ id, running, gone }) => id >= this.#founders && running !== undefined && !gone)
    return (parameters.joined === 1 ? joined : undefined) ?? this.#world.machine(address)
  }

  /** Ends the fault. Repairable faults end with the heal at the latest. */
  end(fault: Fault): void {
    this.#ambush.disarm(fault)
    this.#blackout.disarm(fault)
    if (fault.kind === 'time-server') this.#setClocks(0)
    for (const machine of this.#struck.get(fault) ?? []) this.#mend(machine, fault)
    this.#struck.delete(fault)
    this.#backups.delete(fault)
  }

  /** Does what an operator would do after a replica halted: clears any damaged data, and restarts it. */
  halted(machine: Machine, code: string): void {
    if (code === 'wal/corrupt' || code === 'replica/left-behind') {
      this.#world.loseDisk(machine)
      machine.forgetful = machine.byzantine
      this.#world.note(machine.address, 'operator', 'empties the disk; its votes are lost')
    }
    if (code === 'ledger/corrupt' || code === 'ledger/state-damaged') {
      machine.database.clear()
      machine.recovering = !machine.byzantine
      this.#world.note(machine.address, 'operator', 'empties the ledger; the log is kept')
    }
    this.#world.scheduler.after(RESTART_MS, () => {
      if (!machine.disk.health.failing) this.#world.start(machine)
    })
  }

  /** Repairs everything that can be repaired. */
  heal(): void {
    const world = this.#world
    this.#ambush.heal()
    this.#blackout.heal()
    this.#setClocks(0)
    for (const machine of world.machines) {
      Object.assign(machine.disk.health, GOOD_DISK)
      machine.disk.onStep = () => undefined
      machine.database.isStalled = false
      machine.clockErrorMs = 0
      machine.process?.resume()
      machine.process?.restoreSpeed()
      world.start(machine)
    }
  }

  /**
   * Sets the error that the time server adds to the clocks of running replicas. Later starts get the right time, because
   * a replica cannot tell a wrong clock at startup from a long downtime.
   */
  #setClocks(errorMs: number): void {
    for (const { running } of this.#world.machines) if (running !== undefined) running.process.clockJumpMs = errorMs
  }

  #backUp(fault: Fault, machines: readonly Machine[]): void {
    this.#backups.set(fault, new Map(machines.map((machine) => [machine, backupOf(machine)])))
  }

  #strike(machine: Machine, { kind, parameters }: Fault): void {
    const world = this.#world
    const { errorMs = 0, syncMs = 0, jitterMs = 0, step = 0 } = parameters
    switch (kind) {
      case 'kill':
        world.kill(machine)
        return
      case 'power':
      case 'power-all':
        world.losePower(machine)
        return
      case 'restart':
        world.stop(machine)
        return
      case 'compaction':
        this.#trap(machine, COMPACTION_STEPS[step], parameters.power === 1)
        return
      case 'pause':
        machine.process?.pause()
        return
      case 'slow-loop':
        machine.process?.slowDown(() => TURN_MS_MIN + world.random.below(TURN_MS_SPREAD))
        return
      case 'skew':
      case 'jump':
      case 'wall-jump':
        machine.clockErrorMs = errorMs
        return
      case 'slow-disk':
        Object.assign(machine.disk.health, { syncMs, jitterMs })
        return
      case 'stalled-ledger':
        machine.database.isStalled = true
        return
      case 'disk-error':
        machine.disk.health.failing = true
        return
      case 'disk-full':
        machine.disk.health.roomBytes = parameters.roomBytes ?? 0
        return
      case 'rot-log':
        machine.faulty = true
        // Damage in the log's last group of records can look like a torn write, so the replica may not notice that it
        // has lost records.
        machine.forgetful = true
        world.losePower(machine)
        machine.disk.flipBit('wal')
        return
      case 'rot-ledger':
        machine.faulty = true
        machine.hadLedgerRot = true
        world.kill(machine)
        machine.database.flipBit()
        return
      case 'lost-disk':
        world.loseDisk(machine)
        return
      case 'old-disk':
        // The disk has just been copied. Unless `running` is set, restart the machine so that the copy predates its
        // last start. When the copy is restored, its outdated start counter then gives it away.
        if (parameters.running === 1) return
        world.kill(machine)
        world.start(machine)
        return
      default:
        return
    }
  }

  /** Makes the machine lose power, or kills its process, at the given step of its next compaction. */
  #trap(machine: Machine, awaited: DiskStep | undefined, power: boolean): void {
    const world = this.#world
    machine.disk.onStep = (step) => {
      if (step !== awaited) return
      machine.disk.onStep = () => undefined
      world.count(`compactions-cut.${step}`)
      world.note(machine.address, 'fault', `goes down in a compaction, when its log is ${step}`)
      if (power) world.losePower(machine)
      else world.kill(machine)
    }
  }

  #mend(machine: Machine, fault: Fault): void {
    const world = this.#world
    switch (fault.kind) {
      case 'restart':
        world.kill(machine)
        world.start(machine)
        return
      case 'old-disk':
        this.#putBack(machine, this.#backups.get(fault)?.get(machine))
        return
      case 'restore':
        this.#restore(machine, this.#backups.get(fault)?.get(machine))
        return
      case 'compaction':
        machine.disk.onStep = () => undefined
        if (!machine.disk.health.failing) world.start(machine)
        return
      case 'kill':
      case 'power':
      case 'power-all':
      case 'rot-log':
      case 'rot-ledger':
      case 'lost-disk':
        if (!machine.disk.health.failing) world.start(machine)
        return
      case 'pause':
        machine.process?.resume()
        return
      case 'slow-loop':
        machine.process?.restoreSpeed()
        return
      case 'skew':
      case 'jump':
      case 'wall-jump':
        machine.clockErrorMs = 0
        return
      case 'slow-disk': {
        const { failing, roomBytes } = machine.disk.health
        Object.assign(machine.disk.health, { ...GOOD_DISK, failing, roomBytes })
        return
      }
      case 'stalled-ledger':
        machine.database.isStalled = false
        if (fault.parameters.power !== 1) return
        world.losePower(machine)
        if (!machine.disk.health.failing) world.start(machine)
        return
      case 'disk-full':
        // Nobody restarts the replica; it must resume by itself.
        machine.disk.health.roomBytes = GOOD_DISK.roomBytes
        return
      case 'disk-error':
        machine.disk.health.failing = false
        world.start(machine)
        return
      default:
        return
    }
  }

  /** Restores the ledger and the key file, but no log, as `etalon restore` does. */
  #restore(machine: Machine, backup: Backup | undefined): void {
    const world = this.#world
    const views = newestOf(world)?.context.views
    if (backup === undefined || views === undefined || machine.gone) return
    const voters = Math.min(views.current.view.replicas.length, views.newest.replicas.length)
    const faulty = world.machines.filter((other) => other !== machine && !other.gone && other.faulty)
    if (faulty.length >= quorumOf(voters).f || isByzantine(machine)) return
    world.loseDisk(machine)
    machine.database.restore(backup.database)
    machine.keys.restore()
    world.count('operators.restores')
    world.note(machine.address, 'operator', 'restores a backup')
    if (!machine.disk.health.failing) world.start(machine)
  }

  #putBack(machine: Machine, backup: Backup | undefined): void {
    const world = this.#world
    if (backup === undefined) return
    world.restoreDisk(machine, backup)
    const known = machine.byzantine ? 'which nothing tells' : 'as its start counter tells'
    world.note(machine.address, 'operator', `puts an old disk in, ${known}`)
    if (!machine.disk.health.failing) world.start(machine)
  }
}
