import { Random } from '../base/random.ts'
import type { Height } from '../protocol/types/index.ts'
import { DEFAULT_LANE } from '../replica/index.ts'
import { WAITING_MAX } from '../replica/intake/admission.ts'
import { Coalition } from './adversary/coalition.ts'
import { corrupt } from './adversary/corrupt.ts'
import { checkBlame } from './checks/blame-check.ts'
import { checkBridge } from './checks/bridge-check.ts'
import { checkFlow } from './checks/flow-check.ts'
import { LivenessCheck } from './checks/liveness-check.ts'
import { NextViewCheck } from './checks/next-view-check.ts'
import { awaitOperators, LIVENESS_MS_MAX, requireHeight, requireProgress } from './checks/progress-check.ts'
import { type Bounds, boundProblem, boundsOf, checkLeftovers, LAST_QUIET_MS } from './checks/resource-check.ts'
import { SafetyCheck } from './checks/safety-check.ts'
import type { Violation } from './checks/violation.ts'
import { Deployer } from './clients/deployer.ts'
import { addObservers, admitObservers } from './clients/observers.ts'
import { Operators } from './clients/operators.ts'
import { Programs } from './clients/programs.ts'
import { Reconfiguration } from './clients/reconfiguration.ts'
import { Workload } from './clients/workload.ts'
import { Congestion } from './faults/congestion.ts'
import { type Fault, faultText, type LeftBehind, type Round } from './faults/fault.ts'
import { Faults } from './faults/faults.ts'
import { leaveBlocksBehind } from './faults/left-behind.ts'
import { loseQuorum } from './faults/recovery.ts'
import { ViewEnds } from './faults/view-ends.ts'
import { isByzantine, type Machine, mayVote } from './machine.ts'
import type { SimMs } from './scheduler.ts'
import { Coverage } from './search/coverage.ts'
import type { Plan } from './search/plan.ts'
import { World } from './world.ts'

const LOOK_MS = 4_000
/**
 * Number of windows of heights after which a replica with lost votes must be voting again. Rule T2 makes it wait for
 * two, and the rest gives it time to catch up.
 */
const ABSTAINING_WINDOWS_MAX = 5
/** Number of transactions sent in a burst to open many instances, and the time between them, in ms. */
const STREAM_TRANSACTIONS = 24
const STREAM_PAUSE_MS = 60

export interface HistoryResult {
  readonly seed: number
  readonly hash: string
  readonly simulatedMs: SimMs
  readonly events: number
  readonly faults: Readonly<Record<string, number>>
  readonly violations: readonly Violation[]
  readonly submitted: number
  readonly acknowledged: number
  readonly height: Height
  readonly counts: ReadonlyMap<string, number>
  /** Core states that were reached (coverage.ts). */
  readonly states: readonly string[]
}

/** Runs a plan: decides when the clients, the faults and the checks act on a world. It stops at the first violation. */
export class History {
  readonly world: World
  readonly seed: number
  readonly #plan: Plan
  readonly #random: Random
  readonly #workload: Workload
  readonly #faults: Faults
  readonly #congestion: Congestion
  readonly #reconfiguration: Reconfiguration
  readonly #operators: Operators
  readonly #nextView: NextViewCheck
  readonly #deployer: Deployer | undefined
  readonly #programs: Programs | undefined
  readonly #viewEnds: ViewEnds | undefined
  readonly #safety: SafetyCheck
  readonly #coverage = new Coverage()
  readonly #liveness: LivenessCheck
  readonly #bounds: Bounds
  readonly #faultCounts = new Map<string, number>()
  /** Cleared for the last view change, which every correct voter must survive unaided. */
  #replacesKeys = true

  constructor(seed: number, plan: Plan) {
    this.seed = seed
    this.#plan = plan
    this.#random = new Random(seed)
    const { n, link, rounds: _, twins = [], adversaries = [], observers = 0, ...rest } = plan
    const organizations = rest.organizations ?? n
    const governance = observers > 0 ? '2.5.0' : '2.4.0'
    const contracts = observers > 0 || plan.deploysCode === true ? { contracts: { governance } } : {}
    this.world = new World({ ...rest, ...contracts, n, organizations, random: this.#random, link })
    for (const id of twins) this.world.addTwin(id)
    addObservers(this.world, observers)
    this.#safety = new SafetyCheck(this.world)
    const { agreement } = this.#safety
    this.#workload = new Workload(this.world, this.#random, (_, machine, block) => this.#safety.receipt(machine, block))
    this.#faults = new Faults(this.world)
    this.#congestion = new Congestion(this.world, this.#workload, plan.lines)
    this.#reconfiguration = new Reconfiguration(this.world, this.#random, this.#workload, plan.changePauseMs)
    this.#operators = new Operators(this.world, this.#random, this.#workload)
    this.#nextView = new NextViewCheck(this.world, this.#workload, this.#operators)
    this.#deployer = plan.deploysCode === true ? new Deployer(this.world, this.#random, this.#workload) : undefined
    this.#programs = plan.embeds === true ? new Programs(this.world, this.#random, agreement) : undefined
    this.#viewEnds = plan.strikesViewEnds === true ? new ViewEnds(this.world, this.#workload) : undefined
    this.#liveness = new LivenessCheck(this.world, this.#workload, agreement, link, plan.transactionMs)
    const laneBatchesMax = 2 * DEFAULT_LANE.batchesInFlightMax
    this.#bounds = boundsOf(organizations, this.world.genesis.parameters.window, laneBatchesMax, WAITING_MAX)
    const coalition = new Coalition()
    for (const { target, strategy } of adversaries) corrupt(this.world, target, strategy, seed, coalition)
    this.#listen()
  }

  /** Passes the world's events to the checks, and to the clients and faults that wait for them. */
  #listen(): void {
    const { world } = this
    world.tap.listen((from, signed) => {
      const machine = world.machine(from)
      if (signed.sender === machine.id && !isByzantine(machine)) this.#coverage.spoke(machine, signed)
      this.#safety.sent(machine, signed)
    })
    world.events = {
      written: (machine, block) => {
        if (isByzantine(machine)) return
        this.#safety.written(machine, block)
        this.#programs?.written(block.height, block.transactions)
        this.#viewEnds?.written(machine)
      },
      final: (machine, block) => {
        if (isByzantine(machine)) return
        this.#safety.final(machine, block)
        if (this.#programs !== undefined) world.scheduler.after(0, () => this.#programs?.read())
      },
      counted: (machine, name) => this.#coverage.counted(machine, name),
      warned: (machine, fields, message) => checkBlame(world, machine, fields, message),
      halted: (machine, code) => this.#faults.halted(machine, code),
    }
  }

  /** Runs the plan, or the part that fits into the given time. */
  async run(endMs: SimMs): Promise<HistoryResult> {
    const { world } = this
    const onRejection = (error: unknown): void =>
      world.violate('crash', -1, `unhandled rejection: ${error instanceof Error ? error.stack : String(error)}`)
    process.on('unhandledRejection', onRejection)
    try {
      for (const machine of world.machines) world.start(machine)
      this.#look()
      if (this.#plan.observers !== undefined) await admitObservers(world, this.#workload)
      if (this.#grows) this.#reconfiguration.start()
      for (const round of this.#plan.rounds) {
        if (world.failed() || world.scheduler.nowMs >= endMs) break
        await this.#runRound(round, endMs)
      }
      if (!world.failed()) await this.#end()
    } finally {
      process.off('unhandledRejection', onRejection)
    }
    return this.#result()
  }

  get #grows(): boolean {
    return this.world.genesis.organizations.length > this.#plan.n
  }

  /** Whether administrators open proposals, which makes the replicas announce keys, and may change the view. */
  get #hasVotes(): boolean {
    const isVote = ({ kind }: Fault): boolean => kind === 'proposal' || kind === 'key-rotation'
    return this.#grows || this.#plan.rounds.some(({ faults }) => faults.some(isVote))
  }

  async #runRound(round: Round, endMs: SimMs): Promise<void> {
    const { world } = this
    const { scheduler } = world
    const healMs = scheduler.nowMs + round.lastsMs
    for (const fault of round.faults) {
      scheduler.after(fault.at, () => {
        if (scheduler.nowMs <= healMs) this.#begin(fault)
      })
      scheduler.after(fault.until, () => this.#faults.end(fault))
    }
    if (this.#plan.twins === undefined) this.#workload.run(healMs)
    this.#deployer?.run(healMs)
    this.#programs?.run(healMs)
    await scheduler.runUntil(healMs, world.failed)
    if (world.failed()) return
    await this.#heal()
    if (round.lost !== undefined && !this.#grows && (await awaitOperators(world, this.#operators))) {
      const lost = round.lost.map((address) => world.machine(address))
      await loseQuorum(world, lost)
      await this.#heal()
    }
    if (round.leftBehind !== undefined && !world.failed()) await this.#leaveBehind(round.leftBehind)
    if (round.bridged !== undefined && !this.#grows && (await awaitOperators(world, this.#operators))) {
      await checkBridge(world, this.#workload, round.bridged)
      await this.#heal()
    }
    if (round.loaded !== undefined && !world.failed()) {
      await checkFlow(world, this.#workload, round.loaded)
      await this.#heal()
    }
    const restsMs = Math.min(scheduler.nowMs + round.restMs, endMs)
    // Skip this check if the network grows: the leader changes with every view, and removed replicas accept no
    // transactions.
    if (round.served !== undefined && !this.#grows && (await awaitOperators(world, this.#operators))) {
      await this.#liveness.serve(round.served)
    }
    await scheduler.runUntil(restsMs, world.failed)
    if (!world.failed()) this.#liveness.end()
  }

  async #leaveBehind(plan: LeftBehind): Promise<void> {
    const { acknowledged } = this.#workload
    await leaveBlocksBehind(this.world, plan, {
      agreement: this.#safety.agreement,
      deny: (id) => this.#safety.deny(id),
      rewind: (base) => {
        this.#safety.rewind(base)
        this.#programs?.rewind(base)
        for (const [id, { height }] of acknowledged) if (height > base) acknowledged.delete(id)
      },
    })
    await this.#heal()
  }

  #begin(fault: Fault): void {
    const { kind, at, until, targets } = fault
    this.world.note(-1, 'fault', `${faultText(fault)} for ${until - at} ms`)
    this.#faultCounts.set(kind, (this.#faultCounts.get(kind) ?? 0) + 1)
    this.#faults.begin(fault)
    this.#operators.begin(fault)
    if (kind === 'congestion') this.#congestion.begin(fault)
    if (kind === 'split' || kind === 'ambush') this.#workload.runAtSides(targets)
    if (kind === 'blackout' || kind === 'stalled-ledger') this.#workload.stream(STREAM_TRANSACTIONS, STREAM_PAUSE_MS)
    if (kind !== 'time-server') return
    // Some clients use the same time server, and others have the right time.
    for (const machine of this.world.correct().filter(mayVote)) this.#workload.serve(machine, fault.parameters.errorMs)
    this.#workload.runAtSides(targets)
  }

  /** Repairs everything, and then requires progress. */
  #heal(): Promise<void> {
    this.world.note(-1, 'heal', '')
    this.#faults.heal()
    this.#congestion.heal()
    return requireProgress(this.world, this.#workload)
  }

  /** Runs the last quiet period, and checks that no work is left over and that every ledger matches the receipts. */
  async #end(): Promise<void> {
    const { world } = this
    if (this.#plan.changePauseMs !== undefined) await this.#awaitChange()
    this.#reconfiguration.stop()
    await this.#heal()
    await awaitOperators(world, this.#operators)
    await this.#outlastAbstention()
    await world.scheduler.runUntil(world.scheduler.nowMs + LAST_QUIET_MS, world.failed)
    for (const { address } of this.#abstaining()) {
      world.violate('stuck', address, `it is still abstaining after ${ABSTAINING_WINDOWS_MAX} windows`)
    }
    if (!world.failed()) this.#programs?.end()
    if (world.failed()) return
    await checkLeftovers(world)
    if (world.failed()) return
    await this.#heal()
    if (this.#hasVotes && (await awaitOperators(world, this.#operators))) {
      this.#replacesKeys = false
      await this.#nextView.run()
    }
    const receipts = [...this.#workload.acknowledged.values()]
    // A client can get a receipt for a final block that has not been written yet.
    await requireHeight(world, Math.max(0, ...receipts.map(({ height }) => height)))
    if (!world.failed()) this.#safety.checkLedgers(receipts)
  }

  /** Waits for at least one view change, because the faults in a short history may have delayed them all. */
  async #awaitChange(): Promise<void> {
    const { world } = this
    const view = (): number =>
      Math.max(...world.correct().map(({ running }) => running?.context.views.current.view.id ?? 0))
    await world.scheduler.runUntil(world.scheduler.nowMs + LIVENESS_MS_MAX, () => world.failed() || view() > 0)
    world.count('views-begun', view())
  }

  /** Returns the machines that abstain because they have lost their earlier votes, or may have. */
  #abstaining(): readonly Machine[] {
    return this.world.machines.filter((machine) => {
      const silent = machine.running?.replica.status().silent
      return !isByzantine(machine) && (silent === 'lost' || silent === 'barred')
    })
  }

  /** Finalizes enough heights that no vote cast before a disk was lost can still matter. */
  async #outlastAbstention(): Promise<void> {
    const { world } = this
    const { agreement } = this.#safety
    const last = agreement.height + ABSTAINING_WINDOWS_MAX * world.genesis.parameters.window
    while (!world.failed() && this.#abstaining().length > 0 && agreement.height < last) await this.#heal()
  }

  /** Periodically checks resource bounds, records coverage, and notes which machines have recovered. */
  #look(): void {
    const { world } = this
    world.scheduler.after(LOOK_MS, () => {
      world.recover(this.#safety.agreement.height - 2 * world.genesis.parameters.window)
      if (this.#replacesKeys) this.#operators.replaceLostKeys()
      for (const machine of world.machines) {
        const status = machine.running?.replica.status()
        if (!isByzantine(machine)) this.#coverage.look(machine, status)
        // Skip faulty machines. A replica that has lost its ledger but kept its log has extra open instances until the
        // ledger is restored.
        if (status !== undefined && !machine.faulty) world.report('bound', machine, boundProblem(status, this.#bounds))
      }
      this.#look()
    })
  }

  #result(): HistoryResult {
    const { world, seed } = this
    return {
      seed,
      hash: world.trace.hash,
      simulatedMs: world.scheduler.nowMs,
      events: world.scheduler.events,
      faults: Object.fromEntries(this.#faultCounts),
      violations: world.violations,
      submitted: this.#workload.submitted,
      acknowledged: this.#workload.acknowledged.size,
      height: this.#safety.agreement.height,
      counts: world.counts.set('view-changes', this.#reconfiguration.changes),
      states: this.#coverage.states,
    }
  }
}
