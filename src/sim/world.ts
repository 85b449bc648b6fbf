import { isDiskFull } from '../base/disk-full.ts'
import { EtalonError } from '../base/errors.ts'
import type { Random } from '../base/random.ts'
import { errorMessage } from '../base/thrown.ts'
import type { CoreTimings } from '../consensus/index.ts'
import { networkIdOf } from '../protocol/codec/genesis.ts'
import type { LogFields, NewBlock } from '../protocol/ports.ts'
import {
  type Digest,
  difference,
  type Genesis,
  type Height,
  type HeightRanges,
  type NetworkParameters,
  type ReplicaId,
  rangesText,
  type Signed,
} from '../protocol/types/index.ts'
import { type FinalBlock, type OnOutcome, ROOM_CHECK_MS, type Submitter } from '../replica/index.ts'
import { SimCrypto } from './adapters/crypto.ts'
import { SimKeyRing } from './adapters/key-ring.ts'
import { type BootOptions, boot, SIM_FREE_BYTES_MIN, type SimSnapshots, snapshotsOf } from './boot.ts'
import { MessageTap } from './checks/message-tap.ts'
import { Promises, viewProblem } from './checks/promises.ts'
import type { Violation, ViolationKind } from './checks/violation.ts'
import { Conformance } from './conformance/conformance.ts'
import { isVote, oldDiskOf } from './faults/old-disks.ts'
import { replicaKeyName, simGenesis } from './genesis.ts'
import { type Backup, isByzantine, type Machine, mayHalt, mayVote, missingKey, newMachine } from './machine.ts'
import { type Address, type LinkQuality, SimNetwork } from './network.ts'
import { SimProcess } from './process.ts'
import { Scheduler } from './scheduler.ts'
import { Trace } from './trace.ts'

const NOTHING_LISTENS: WorldEvents = {
  written: () => undefined,
  final: () => undefined,
  counted: () => undefined,
  warned: () => undefined,
  halted: () => undefined,
}

/** A block that became durable at a replica. */
export interface SeenBlock {
  readonly height: Height
  readonly hash: Digest
  readonly transactions: readonly Digest[]
}

/** Events that checkers receive. */
export interface WorldEvents {
  readonly written: (machine: Machine, block: SeenBlock) => void
  readonly final: (machine: Machine, block: FinalBlock) => void
  readonly counted: (machine: Machine, name: string) => void
  readonly warned: (machine: Machine, fields: LogFields, message: string) => void
  /** Called with the error code when a replica halts, unless the cause is a full disk. */
  readonly halted: (machine: Machine, code: string) => void
}

export interface WorldOptions {
  readonly n: number
  /** Number of organizations, of which the first n run a replica; n by default. */
  readonly organizations?: number
  readonly snapshots?: SimSnapshots
  readonly parameters?: Partial<NetworkParameters>
  readonly random: Random
  readonly link: LinkQuality
  readonly timings?: Partial<CoreTimings>
  readonly logBytesMax?: number
  readonly answerBytesMax?: number
  /** Maximum number of transactions that may wait in a lane to be packed into a batch. */
  readonly gatheredMax?: number
  readonly disksFill?: boolean
  readonly transactionMs?: number
  readonly hasWorkers?: BootOptions['hasWorkers']
  /** The initial contract versions. Defaults to the first version of each. */
  readonly contracts?: Genesis['contracts']
  /** Saves CPU time in measurements: no audits of the core, no conformance checks, and no trace of messages. */
  readonly skipsCostlyChecks?: boolean
}

/**
 * A simulated set of machines that run production replicas, and the network between them. Machines can be added one at
 * a time, so that a network can grow. Two machines may hold the same replica's key.
 */
export class World {
  readonly scheduler = new Scheduler()
  readonly trace = new Trace()
  readonly crypto = new SimCrypto()
  readonly genesis: Genesis
  readonly network: SimNetwork
  readonly tap: MessageTap
  readonly promises: Promises
  readonly machines: Machine[] = []
  readonly violations: Violation[] = []
  readonly counts = new Map<string, number>()
  events: WorldEvents = NOTHING_LISTENS
  readonly random: Random
  readonly #boot: BootOptions
  readonly #skipsCostlyChecks: boolean
  readonly conformance = new Conformance(this)

  constructor({
    n,
    organizations = n,
    snapshots,
    parameters,
    random,
    link,
    timings,
    logBytesMax,
    answerBytesMax,
    gatheredMax,
    disksFill,
    transactionMs,
    hasWorkers,
    contracts,
    skipsCostlyChecks = false,
  }: WorldOptions) {
    this.#skipsCostlyChecks = skipsCostlyChecks
    this.random = random
    this.genesis = { ...simGenesis(this.crypto, n, organizations, parameters), ...(contracts && { contracts }) }
    this.network = new SimNetwork(this.scheduler, random, skipsCostlyChecks ? undefined : this.trace, link)
    const { sha256 } = this.crypto.suite
    const { window } = this.genesis.parameters
    this.promises = new Promises(sha256, window)
    this.tap = new MessageTap({ sha256, networkId: networkIdOf(sha256, this.genesis) })
    if (!skipsCostlyChecks) this.network.onConsensus = (from, frame) => this.tap.heard(from, frame)
    this.tap.listen((from, signed) => this.#onSent(from, signed))
    this.#boot = {
      genesis: this.genesis,
      crypto: this.crypto,
      random,
      audits: !skipsCostlyChecks,
      ...(timings === undefined ? {} : { timings }),
      ...(snapshots === undefined ? {} : { snapshots }),
      ...(logBytesMax === undefined ? {} : { logBytesMax }),
      ...(answerBytesMax === undefined ? {} : { answerBytesMax }),
      ...(gatheredMax === undefined ? {} : { gatheredMax }),
      ...(disksFill === undefined ? {} : { disksFill }),
      ...(transactionMs === undefined ? {} : { transactionMs }),
      ...(hasWorkers === undefined ? {} : { hasWorkers }),
    }
    for (const { id } of this.genesis.replicas) this.addMachine(id)
  }

  /** Adds a stopped machine with an empty disk for a replica. */
  addMachine(id: ReplicaId, organization = id, keys = new SimKeyRing(this.crypto, replicaKeyName(id))): Machine {
    const machine = newMachine(this.random, { address: this.machines.length, id, organization, keys })
    this.machines.push(machine)
    this.network.machines = this.machines.length
    return machine
  }

  /**
   * Adds a second machine with a replica's key. Both machines are marked as Byzantine, and count as one faulty replica.
   */
  addTwin(id: ReplicaId): Machine {
    const twin = this.addMachine(id)
    for (const machine of this.machines) {
      if (machine.id !== id) continue
      machine.faulty = true
      machine.byzantine = true
      machine.twin = true
    }
    return twin
  }

  machine(address: Address): Machine {
    const machine = this.machines[address]
    if (machine === undefined) throw new RangeError(`no machine ${address}`)
    return machine
  }

  /** Returns the correct machines: those whose replica must never contradict itself, and must catch up. */
  correct(): readonly Machine[] {
    return this.machines.filter(({ faulty, gone }) => !faulty && !gone)
  }

  violate(kind: ViolationKind, replica: Address, detail: string): void {
    this.trace.notable(this.scheduler.nowMs, replica, 'VIOLATION', `${kind}: ${detail}`)
    this.violations.push({ kind, at: this.scheduler.nowMs, replica, detail })
  }

  /** Records a violation, if a check has found a problem. */
  report(kind: ViolationKind, machine: Machine, problem: string | undefined): void {
    if (problem !== undefined) this.violate(kind, machine.address, problem)
  }

  readonly failed = (): boolean => this.violations.length > 0

  note(replica: Address, kind: string, text: string): void {
    this.trace.notable(this.scheduler.nowMs, replica, kind, text)
  }

  count(name: string, amount = 1): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + amount)
  }

  /** Starts a process on a stopped machine. */
  start(machine: Machine): void {
    if (machine.process !== undefined || machine.gone) return
    machine.halt = undefined
    machine.disk.failed = false
    const onError = (error: unknown): void => this.#onHalt(machine, process, error)
    const process = new SimProcess(this.scheduler, () => machine.clockErrorMs, onError)
    machine.process = process
    this.note(machine.address, 'start', '')
    this.#start(machine, process).catch(onError)
  }

  async #start(machine: Machine, process: SimProcess): Promise<void> {
    const votesLost = machine.startsOnDisk !== machine.starts
    machine.starts += 1
    const start = machine.starts
    if (!votesLost) machine.startsOnDisk = start
    const transport = this.network.transport(machine.address, machine.id, process, !mayVote(machine))
    const running = await boot(this.#boot, {
      machine,
      process,
      transport: machine.adversary?.wrap(transport, process.clock) ?? transport,
      start,
      votesLost,
      monitor: this.#skipsCostlyChecks ? undefined : this.conformance.monitorOf(machine),
      onWritten: (block) => this.#onWritten(machine, block),
      onHeld: (held, damaged) => this.#onHeld(machine, process, held, damaged),
      onHalt: (error) => this.#onHalt(machine, process, error),
      onCount: (name, amount) => this.#onCount(machine, name, amount),
      onWarning: (fields, message) => this.events.warned(machine, fields, message),
      onContractFault: (text) => this.violate('crash', machine.address, text),
      onBlocked: (forMs) => this.violate('bound', machine.address, `execution blocked its event loop for ${forMs} ms`),
    })
    if (running === undefined) return
    const { replica } = running
    replica.onFinal((block) => this.events.final(machine, block))
    machine.running = running
    await replica.start()
    // Once the replica has started, its log records any loss of votes, so the start counter on the disk can now be
    // updated.
    machine.startsOnDisk = start
  }

  #onWritten(machine: Machine, { sealed, transactions }: NewBlock): void {
    const { header, hash } = sealed
    this.events.written(machine, { height: header.height, hash, transactions })
  }

  /**
   * Checks that a full replica never loses a block unless its disk is faulty (rule H1), and that only bit rot damages a
   * block. Without the second check, repair from peers would hide a write that is not crash-safe.
   */
  #onHeld(machine: Machine, process: SimProcess, held: HeightRanges, damaged: HeightRanges): void {
    if (process.dead) return
    if (damaged.length > 0 && !machine.hadLedgerRot && !machine.faulty)
      this.violate('history-lost', machine.address, `blocks ${rangesText(damaged)} are damaged on a healthy disk`)
    const lost = difference(machine.held, held)
    machine.held = held
    const isFull = snapshotsOf(machine.id, this.#boot.snapshots).retainBlocks === undefined
    if (isFull && lost.length > 0 && !machine.faulty)
      this.violate('history-lost', machine.address, `it no longer has blocks ${rangesText(lost)}`)
  }

  /**
   * Records a replica's counter, and reports two kinds of violation: the counter indicates misbehaviour although no
   * machine is Byzantine, or it indicates lost blocks or votes although this machine is correct.
   */
  #onCount(machine: Machine, name: string, amount: number): void {
    this.count(name, amount)
    this.events.counted(machine, name)
    if (name === 'unknown-votes') this.#onUnknownVote(machine)
    if (name === 'ledger-rolled-back' && !machine.faulty && !isByzantine(machine)) {
      this.violate('accused', machine.address, 'of a ledger that lost blocks')
    }
    if (name.startsWith('misbehaviour.') && !this.machines.some(isByzantine))
      this.violate('accused', machine.address, name)
  }

  /** Called when a replica receives one of its own signed messages that is missing from its log. */
  #onUnknownVote(machine: Machine): void {
    const { address, faulty, oldDisk } = machine
    if (!faulty && !isByzantine(machine)) this.violate('accused', address, 'of votes that its log does not hold')
    if (oldDisk === undefined || oldDisk.hasVoted) return
    machine.oldDisk = undefined
    machine.byzantine = false
    machine.forgetful = false
    machine.recovering = true
    this.count('old-disks.told')
    this.note(address, 'operator', 'reads that its disk is old')
  }

  #onVoteFromOldDisk({ address, id, oldDisk }: Machine, signed: Signed): void {
    if (oldDisk === undefined || signed.sender !== id || !isVote(signed)) return
    oldDisk.hasVoted = true
    if (!oldDisk.mustBeTold) return
    oldDisk.mustBeTold = false
    this.violate(
      'broken-promise',
      address,
      `${signed.message.kind} on an old disk, though enough others hold its votes`,
    )
  }

  #onSent(from: Address, signed: Signed): void {
    const { id, adversary, forgetful, observer, running } = this.machine(from)
    if (observer !== undefined) this.violate('broken-promise', from, `an observer sent ${signed.message.kind}`)
    this.#onVoteFromOldDisk(this.machine(from), signed)
    this.conformance.sent(this.machine(from), signed)
    // Skip messages that this machine only relays, and machines that are allowed to contradict themselves.
    if (adversary !== undefined || forgetful || signed.sender !== id) return
    const views = running?.context.views
    const problem =
      this.promises.check(from, signed) ?? (views && viewProblem(signed, (height) => views.at(height).view.id))
    if (problem !== undefined) this.violate('broken-promise', from, problem)
  }

  /**
   * Ends the process after its replica halted or threw an error, as a real node does. If the disk is full, it waits for
   * free space and restarts instead.
   */
  #onHalt(machine: Machine, process: SimProcess, error: unknown): void {
    if (process.dead) return
    if (isDiskFull(error)) {
      this.count('halts.disk-full')
      this.note(machine.address, 'halt', 'its disk is full')
      this.#awaitRoom(machine, process)
      return
    }
    const code = codeOf(error)
    machine.halt = code
    this.count(`halts.${code}`)
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
    if (mayHalt(machine, code)) this.note(machine.address, 'halt', errorMessage(error))
    else this.violate('crash', machine.address, text)
    // Treat a disk failure like a power failure, because the last data written may or may not have reached the disk.
    if (machine.disk.failed) this.losePower(machine)
    else this.kill(machine)
    this.events.halted(machine, code)
  }

  /** Waits for free disk space and then restarts, as a real node does (`node/restarting-node.ts`). */
  #awaitRoom(machine: Machine, process: SimProcess): void {
    process.after(ROOM_CHECK_MS, () => {
      if (machine.disk.health.roomBytes < SIM_FREE_BYTES_MIN) return this.#awaitRoom(machine, process)
      this.kill(machine)
      this.start(machine)
    })
  }

  /** Replaces the disk with an empty one; ledger and log are lost. */
  loseDisk(machine: Machine): void {
    this.kill(machine)
    machine.database.clear()
    machine.disk.clear()
    machine.startsOnDisk = -1
    machine.leftBehind = false
    machine.faulty = true
    machine.recovering = !machine.byzantine
  }

  /**
   * Replaces the disk and the key file with older copies. If the start counter does not reveal the replacement, only
   * the other replicas can.
   */
  restoreDisk(machine: Machine, backup: Backup): void {
    this.kill(machine)
    machine.database.restore(backup.database)
    machine.disk.restore(backup.disk)
    machine.keys.restore()
    machine.startsOnDisk = backup.starts
    machine.faulty = true
    if (backup.starts === machine.starts) {
      machine.byzantine = true
      machine.forgetful = true
      machine.oldDisk = oldDiskOf(machine, backup, this.machines, this.genesis.parameters.window)
      this.count('old-disks.unnoticed')
    } else this.count('old-disks.noticed')
    machine.recovering = !machine.byzantine
  }

  /** Erases a Byzantine replica's log in a way that its start counter does not reveal. */
  forget(machine: Machine): void {
    this.kill(machine)
    machine.disk.clear()
    machine.startsOnDisk = machine.starts
  }

  /** Marks recovering machines as correct again once they have finalized `height`, and vote if they are members. */
  recover(height: Height): void {
    for (const machine of this.machines) {
      const status = machine.running?.replica.status()
      if (!machine.recovering || status === undefined || status.health !== 'running') continue
      const views = machine.running?.context.views
      const abstains = views?.isVoter(machine.id) ? status.silent !== undefined : status.silent === 'lost'
      const lacksKey = missingKey(machine, views?.all.at(-1)?.view) !== undefined
      if (abstains || lacksKey || status.finalized < height) continue
      machine.recovering = false
      machine.faulty = false
      this.count('recovered')
      this.note(machine.address, 'operator', 'is level again')
    }
  }

  /** Shuts the replica down gracefully (rule D4), and then ends its process. */
  stop(machine: Machine): void {
    const { running } = machine
    if (running === undefined) {
      this.kill(machine)
      return
    }
    const { process, replica } = running
    const onError = (error: unknown): void => this.#onHalt(machine, process, error)
    process.run(() => {
      replica.stop().then(() => {
        if (!process.dead) this.kill(machine)
      }, onError)
    })
  }

  /** Ends the process immediately. Data that it has already passed to the operating system survives. */
  kill(machine: Machine): void {
    const { process } = machine
    if (process === undefined) return
    process.kill()
    machine.process = undefined
    machine.running = undefined
    this.#forgetHolders()
    machine.database.processDied()
    this.network.leaveAt(machine.address)
  }

  /** Clears `mustBeTold` on all old disks, because a stopped replica no longer holds other replicas' votes. */
  #forgetHolders(): void {
    for (const { oldDisk } of this.machines) if (oldDisk !== undefined) oldDisk.mustBeTold = false
  }

  /** Cuts the machine's power. Unsynced data may be lost or torn. */
  losePower(machine: Machine): void {
    if (machine.process !== undefined) {
      machine.process.kill()
      this.network.leaveAt(machine.address)
    }
    machine.process = undefined
    machine.running = undefined
    this.#forgetHolders()
    machine.database.losePower()
    machine.disk.losePower()
  }

  /** Submits a client's transaction to a machine's replica. Returns `false` if that replica is not running. */
  submit(machine: Machine, bytes: Uint8Array, submitter: Submitter, onOutcome: OnOutcome): boolean {
    const { running } = machine
    if (running === undefined) return false
    running.process.run(() => running.replica.submit(bytes, submitter, onOutcome))
    return true
  }
}

function codeOf(error: unknown): string {
  if (error instanceof EtalonError) return error.code
  // If a contract cannot read the state, the relevant code is in the error's cause.
  if (error instanceof Error && error.cause instanceof EtalonError) return error.cause.code
  return error instanceof Error && 'code' in error ? String(error.code) : 'crash'
}
