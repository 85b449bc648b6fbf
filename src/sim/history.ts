import { Random } from '../base/random.js'
import type { Digest, Finality, Height, Signed } from '../protocol/types/index.js'
import { DEFAULT_LANE, type FinalBlock } from '../replica/index.js'
import { WAITING_MAX } from '../replica/intake/admission.js'
import { Coalition } from './adversary/coalition.js'
import { corrupt } from './adversary/corrupt.js'
import type { Acknowledged } from './checks/acknowledged.js'
import { checkBridge } from './checks/bridge-check.js'
import {
  Agreement,
  type Bounds,
  boundProblem,
  boundsOf,
  ChainCheck,
  dateProblem,
  ExactlyOnce,
  leftoverProblem,
  type Problem,
} from './checks/checkers.js'
import { checkFlow } from './checks/flow-check.js'
import { LedgerCheck } from './checks/ledger-check.js'
import { LivenessCheck } from './checks/liveness-check.js'
import { NextViewCheck } from './checks/next-view-check.js'
import type { Violation, ViolationKind } from './checks/violation.js'
import { Ballots } from './clients/ballots.js'
import { Deployer } from './clients/deployer.js'
import { addObservers, admitObservers } from './clients/observers.js'
import { Operators } from './clients/operators.js'
import { Programs } from './clients/programs.js'
import { PATIENCE_MS_MAX } from './clients/proposals.js'
import { Reconfiguration } from './clients/reconfiguration.js'
import { type Submission, Workload } from './clients/workload.js'
import { Congestion } from './faults/congestion.js'
import { type Fault, faultText, type LeftBehind, type Round } from './faults/fault.js'
import { Faults } from './faults/faults.js'
import { leaveBlocksBehind } from './faults/left-behind.js'
import { loseQuorum } from './faults/recovery.js'
import { ViewEnds } from './faults/view-ends.js'
import { isByzantine, type Machine, mayVote } from './machine.js'
import type { Address } from './network.js'
import { EPOCH_MS } from './process.js'
import type { SimMs } from './scheduler.js'
import { Coverage } from './search/coverage.js'
import type { Plan } from './search/plan.js'
import { type SeenBlock, World } from './world.js'

/** After a heal, a new transaction must be final and written at every correct replica within this time, in ms. */
export const LIVENESS_MS_MAX = 120_000
/** Interval between probe transactions while waiting for progress, in ms. */
const PROBE_MS = 10_000
const LOOK_MS = 4_000
/** Time for the operators to give up on a proposal, and to succeed with the next one, in ms. */
const OPERATORS_MS_MAX = 2 * PATIENCE_MS_MAX
/**
 * Time after which every transaction has expired and been dropped, in ms. It covers the validity period, the clock
 * drift and the sweep interval.
 */
const LAST_QUIET_MS = 75_000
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

/** One history: a world, its clients, the faults of a plan, and the checkers. It stops at the first violation. */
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
  readonly #agreement = new Agreement()
  readonly #ballots = new Ballots()
  readonly #once = new ExactlyOnce()
  readonly #coverage = new Coverage()
  readonly #chain: ChainCheck
  readonly #liveness: LivenessCheck
  readonly #bounds: Bounds
  readonly #faultCounts = new Map<string, number>()
  /** Transactions that the SDK reported as not executed. */
  readonly #denied: Digest[] = []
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
    const { crypto, genesis } = this.world
    this.#workload = new Workload(this.world, this.#random, (_, machine, block) => this.#onReceipt(machine, block))
    this.#faults = new Faults(this.world)
    this.#congestion = new Congestion(this.world, this.#workload, plan.lines)
    this.#reconfiguration = new Reconfiguration(this.world, this.#random, this.#workload, plan.changePauseMs)
    this.#operators = new Operators(this.world, this.#random, this.#workload)
    this.#nextView = new NextViewCheck(this.world, this.#workload, this.#operators)
    this.#deployer = plan.deploysCode === true ? new Deployer(this.world, this.#random, this.#workload) : undefined
    this.#programs = plan.embeds === true ? new Programs(this.world, this.#random, this.#agreement) : undefined
    this.#viewEnds = plan.strikesViewEnds === true ? new ViewEnds(this.world, this.#workload) : undefined
    this.#chain = new ChainCheck(crypto.suite, genesis)
    this.#liveness = new LivenessCheck(this.world, this.#workload, this.#agreement, link, plan.transactionMs)
    const laneBatchesMax = 2 * DEFAULT_LANE.batchesInFlightMax
    this.#bounds = boundsOf(organizations, genesis.parameters.window, laneBatchesMax, WAITING_MAX)
    const coalition = new Coalition()
    for (const { target, strategy } of adversaries) corrupt(this.world, target, strategy, seed, coalition)
    this.world.tap.listen((from, signed) => this.#onSent(from, signed))
    this.world.events = {
      written: (machine, block) => this.#onWritten(machine, block),
      final: (machine, block) => this.#onFinal(machine, block),
      counted: (machine, name) => this.#coverage.counted(machine, name),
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
      if (this.#plan.observers !== undefined) await admitObservers(world, this.#workload, this.#failed)
      if (this.#grows) this.#reconfiguration.start()
      for (const round of this.#plan.rounds) {
        if (this.#failed() || world.scheduler.nowMs >= endMs) break
        await this.#runRound(round, endMs)
      }
      if (!this.#failed()) await this.#end()
    } finally {
      process.off('unhandledRejection', onRejection)
    }
    return this.#result()
  }

  #failed = (): boolean => this.world.violations.length > 0

  get #grows(): boolean {
    return this.world.genesis.organizations.length > this.#plan.n
  }

  /** Whether administrators open proposals, which makes the replicas announce keys, and may change the view. */
  get #hasVotes(): boolean {
    const isVote = ({ kind }: Fault): boolean => kind === 'proposal' || kind === 'key-rotation'
    return this.#grows || this.#plan.rounds.some(({ faults }) => faults.some(isVote))
  }

  #report(kind: ViolationKind, machine: Machine, problem: Problem): void {
    if (problem !== undefined) this.world.violate(kind, machine.address, problem)
  }

  async #runRound(round: Round, endMs: SimMs): Promise<void> {
    const { scheduler } = this.world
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
    await scheduler.runUntil(healMs, this.#failed)
    if (this.#failed()) return
    await this.#heal()
    if (round.lost !== undefined && !this.#grows && (await this.#awaitOperators())) {
      const lost = round.lost.map((address) => this.world.machine(address))
      await loseQuorum(this.world, lost)
      await this.#heal()
    }
    if (round.leftBehind !== undefined && !this.#failed()) await this.#leaveBehind(round.leftBehind)
    if (round.bridged !== undefined && !this.#grows && (await this.#awaitOperators())) {
      await checkBridge(this.world, this.#workload, round.bridged, this.#failed)
      await this.#heal()
    }
    if (round.loaded !== undefined && !this.#failed()) {
      await checkFlow(this.world, this.#workload, round.loaded, this.#failed)
      await this.#heal()
    }
    const restsMs = Math.min(scheduler.nowMs + round.restMs, endMs)
    // Skip this check if the network grows: the leader changes with every view, and removed replicas accept no
    // transactions.
    if (round.served !== undefined && !this.#grows && (await this.#awaitOperators())) {
      await this.#liveness.serve(round.served, this.#failed)
    }
    await scheduler.runUntil(restsMs, this.#failed)
    if (!this.#failed()) this.#liveness.end()
  }

  /** Waits until the operators have finished their procedures. Returns whether the history can go on. */
  async #awaitOperators(): Promise<boolean> {
    const { scheduler } = this.world
    const untilMs = scheduler.nowMs + OPERATORS_MS_MAX
    const isBusy = (): boolean => !this.#failed() && !this.#operators.isIdle
    while (isBusy() && scheduler.nowMs < untilMs) await scheduler.runUntil(scheduler.nowMs + LOOK_MS, this.#failed)
    if (isBusy()) this.world.violate('stuck', -1, `the operators cannot finish: ${this.#standing()}`)
    return !this.#failed()
  }

  async #leaveBehind(plan: LeftBehind): Promise<void> {
    const { acknowledged } = this.#workload
    await leaveBlocksBehind(this.world, plan, {
      agreement: this.#agreement,
      deny: (id) => this.#denied.push(id),
      rewind: (base) => {
        this.#agreement.rewind(base)
        this.#once.rewind(base)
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
  async #heal(): Promise<void> {
    const { world } = this
    const { scheduler } = world
    world.note(-1, 'heal', '')
    this.#faults.heal()
    this.#congestion.heal()
    const healedMs = scheduler.nowMs
    const probes: Submission[] = []
    const alive = (): boolean => probes.some((probe) => this.#everybodyHas(probe))
    while (!this.#failed() && !alive() && scheduler.nowMs < healedMs + LIVENESS_MS_MAX) {
      probes.push(this.#workload.submit())
      await scheduler.runUntil(scheduler.nowMs + PROBE_MS, () => this.#failed() || alive())
    }
    if (this.#failed() || alive()) return
    world.violate('stuck', -1, `no progress within ${LIVENESS_MS_MAX} ms of a heal: ${this.#standing()}`)
  }

  #everybodyHas({ acknowledged }: Submission): boolean {
    return acknowledged !== undefined && this.#areAt(acknowledged.height)
  }

  /** Returns whether this height is final and written at every correct machine. */
  #areAt(height: Height): boolean {
    return this.world
      .correct()
      .every(({ running }) => running !== undefined && running.ledger.tip().header.height >= height)
  }

  #standing(): string {
    const of = ({ address, gone, faulty, running }: Machine): string => {
      if (running === undefined) return `r${address} ${gone ? 'gone' : 'down'}`
      const { view, regency, phase, silent, executed, finalized, pendingBatches } = running.replica.status()
      const mark = faulty ? ' (faulty)' : ''
      return `r${address}${mark} ${silent ?? phase} view ${view} regency ${regency} executed ${executed} finalized ${finalized} pending ${pendingBatches}`
    }
    return this.world.machines.map(of).join('; ')
  }

  /** Runs the last quiet period, and checks that no work is left over and that every ledger matches the receipts. */
  async #end(): Promise<void> {
    const { world } = this
    if (this.#plan.changePauseMs !== undefined) await this.#awaitChange()
    this.#reconfiguration.stop()
    await this.#heal()
    await this.#awaitOperators()
    await this.#outlastAbstention()
    await world.scheduler.runUntil(world.scheduler.nowMs + LAST_QUIET_MS, this.#failed)
    for (const { address } of this.#abstaining()) {
      world.violate('stuck', address, `it is still abstaining after ${ABSTAINING_WINDOWS_MAX} windows`)
    }
    if (!this.#failed()) this.#programs?.end()
    if (this.#failed()) return
    await this.#checkLeftovers()
    if (this.#failed()) return
    await this.#heal()
    if (this.#hasVotes && (await this.#awaitOperators())) {
      this.#replacesKeys = false
      await this.#nextView.run(this.#failed)
    }
    const receipts = [...this.#workload.acknowledged.values()]
    await this.#catchUp(Math.max(0, ...receipts.map(({ height }) => height)))
    if (!this.#failed()) this.#checkLedgers(receipts)
  }

  /** Waits for at least one view change, because the faults in a short history may have delayed them all. */
  async #awaitChange(): Promise<void> {
    const { world } = this
    const view = (): number =>
      Math.max(...world.correct().map(({ running }) => running?.context.views.current.view.id ?? 0))
    await world.scheduler.runUntil(world.scheduler.nowMs + LIVENESS_MS_MAX, () => this.#failed() || view() > 0)
    world.count('views-begun', view())
  }

  /**
   * Checks that no correct replica has leftover work. A Byzantine replica can keep sending batches that follow a gap in
   * its lane and so stay pending. If there are leftovers, the Byzantine replicas are therefore paused until such
   * batches have expired, and the check is repeated. If a block becomes final in the meantime, the leftovers were real
   * work that had been left undone, and are reported.
   */
  async #checkLeftovers(): Promise<void> {
    const { machines, scheduler } = this.world
    const left = this.world.correct().flatMap((machine) => {
      const status = machine.running?.replica.status()
      return status !== undefined && leftoverProblem(status) !== undefined ? [{ machine, before: status }] : []
    })
    const adversaries = machines.filter(isByzantine)
    if (left.length > 0 && adversaries.length > 0) {
      for (const { process } of adversaries) process?.pause()
      await scheduler.runUntil(scheduler.nowMs + LAST_QUIET_MS, this.#failed)
    }
    for (const { machine, before } of left) {
      const after = machine.running?.replica.status()
      const hadNoWork = after?.finalized === before.finalized && before.waiting === 0
      this.#report('bound', machine, leftoverProblem(hadNoWork ? after : before))
    }
  }

  /**
   * Waits until all correct replicas have written a height. This is necessary because a client can get a receipt for a
   * final block that has not been written yet.
   */
  async #catchUp(height: Height): Promise<void> {
    const { scheduler } = this.world
    await scheduler.runUntil(scheduler.nowMs + LIVENESS_MS_MAX, () => this.#failed() || this.#areAt(height))
    if (this.#failed() || this.#areAt(height)) return
    this.world.violate(
      'stuck',
      -1,
      `not caught up to height ${height} within ${LIVENESS_MS_MAX} ms: ${this.#standing()}`,
    )
  }

  #checkLedgers(receipts: readonly Acknowledged[]): void {
    const { world } = this
    for (const id of this.#denied)
      if (this.#once.has(id)) world.violate('client', -1, `the SDK reported ${id} as not executed`)
    const check = new LedgerCheck(this.#chain, this.#agreement, world.genesis.parameters.window)
    for (const machine of world.correct()) {
      const { running } = machine
      if (running === undefined) world.violate('stuck', machine.address, `it is down: ${machine.halt}`)
      else check.check(running, receipts, (kind, problem) => this.#report(kind, machine, problem))
    }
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
    const last = this.#agreement.height + ABSTAINING_WINDOWS_MAX * this.world.genesis.parameters.window
    while (!this.#failed() && this.#abstaining().length > 0 && this.#agreement.height < last) await this.#heal()
  }

  #onWritten(machine: Machine, { height, hash, transactions }: SeenBlock): void {
    if (isByzantine(machine)) return
    this.#report('agreement', machine, this.#agreement.check(height, hash))
    this.#report('executed-twice', machine, this.#once.check(height, transactions))
    this.#programs?.written(height, transactions)
    this.#viewEnds?.written(machine)
  }

  #onFinal(machine: Machine, { sealed, finality }: FinalBlock): void {
    if (isByzantine(machine)) return
    const { height } = sealed.header
    const { headers } = finality
    const text = `block ${height} ${sealed.hash.slice(0, 8)} ${sealed.header.transactions} tx`
    this.world.note(machine.address, 'final', text)
    for (const { header, hash } of [sealed, ...headers]) {
      this.#report('agreement', machine, this.#agreement.check(header.height, hash))
    }
    this.#learn(machine, finality)
    this.#report('chain', machine, this.#chain.finalityProblem(sealed, finality))
    this.#report('misdated', machine, dateProblem(sealed, EPOCH_MS + this.world.scheduler.nowMs))
    if (this.#programs !== undefined) this.world.scheduler.after(0, () => this.#programs?.read())
  }

  #onSent(from: Address, signed: Signed): void {
    const { message, sender, view } = signed
    const machine = this.world.machine(from)
    if (sender === machine.id && !isByzantine(machine)) this.#coverage.spoke(machine, signed)
    if (message.kind !== 'accept') return
    const votes = this.#chain.votesNeeded({ ...signed, message })
    const header = votes && this.#ballots.note(sender, view, message, votes)
    if (header) this.#report('agreement', machine, this.#agreement.check(message.height, header))
  }

  /** Checks that a receipt belongs to the agreed block and has a valid proof. */
  #onReceipt(machine: Machine, { sealed, finality }: FinalBlock): void {
    const { height } = sealed.header
    this.#report('agreement', machine, this.#agreement.check(height, sealed.hash))
    this.#learn(machine, finality)
    this.#report('chain', machine, this.#chain.finalityProblem(sealed, finality))
  }

  /** Loads missing views into the chain check, which needs every view created so far. */
  #learn({ running }: Machine, { certificate }: Finality): void {
    if (running !== undefined && !this.#chain.knows(certificate.view)) this.#chain.learn(running.ledger)
  }

  /** Periodically checks resource bounds, records coverage, and notes which machines have recovered. */
  #look(): void {
    const { world } = this
    world.scheduler.after(LOOK_MS, () => {
      world.recover(this.#agreement.height - 2 * world.genesis.parameters.window)
      if (this.#replacesKeys) this.#operators.replaceLostKeys()
      for (const machine of world.machines) {
        const status = machine.running?.replica.status()
        if (!isByzantine(machine)) this.#coverage.look(machine, status)
        // Skip faulty machines. A replica that has lost its ledger but kept its log has extra open instances until the
        // ledger is restored.
        if (status !== undefined && !machine.faulty) this.#report('bound', machine, boundProblem(status, this.#bounds))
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
      height: this.#agreement.height,
      counts: world.counts.set('view-changes', this.#reconfiguration.changes),
      states: this.#coverage.states,
    }
  }
}
