import type { Random } from '../../base/random.ts'
import type { Digest, Height } from '../../protocol/types/index.ts'
import type { Agreement } from '../checks/checkers.ts'
import { isByzantine, type Machine, type Running } from '../machine.ts'
import { EPOCH_MS } from '../process.ts'
import type { SimMs } from '../scheduler.ts'
import { TransactionMaker } from '../transactions.ts'
import type { World } from '../world.ts'

const PAUSE_MS_SPREAD = 2_000
/**
 * Exclusive upper bound on the number of calls in a burst. It exceeds what a lane accepts at once in these histories,
 * so that calls have to queue.
 */
const BURST_MAX = 16
const VALID_FOR_MS = 45_000
const SIGNING_MS_SPREAD = 30
const WITHDRAW_CHANCE = 0.1
/**
 * Multiplier that combines a height and an index within the block into one position. It exceeds the number of
 * transactions in any block.
 */
const BLOCK_POSITIONS = 2 ** 20

interface MadeCall {
  readonly machine: Machine
  /** All calls by the same caller, in the order in which they were made. */
  readonly siblings: readonly MadeCall[]
  readonly number: number
  /** Whether the program was told that this call will never execute. */
  isWithdrawn: boolean
  /** The call's position in the chain, once a correct replica has written it. */
  position: number | undefined
}

/** A call or read that has no outcome yet. */
interface Pending {
  readonly machine: Machine
  readonly running: Running
  /** For a read: the highest height that was decided when it began. */
  decided?: Height
}

/**
 * Simulates programs that embed the correct replicas. It checks that their calls execute in order (rule L8), and that
 * their fresh reads are up to date (rule F2).
 */
export class Programs {
  readonly #world: World
  readonly #random: Random
  readonly #agreement: Agreement
  readonly #maker: TransactionMaker
  readonly #calls = new Map<Digest, MadeCall>()
  readonly #callers = new WeakMap<Running, Readonly<Record<'vouched' | 'client', MadeCall[]>>>()
  readonly #pending = new Set<Pending>()

  constructor(world: World, random: Random, agreement: Agreement) {
    this.#world = world
    this.#random = random
    this.#agreement = agreement
    this.#maker = new TransactionMaker(world.crypto, world.genesis, random)
  }

  /** Generates calls and reads until `untilMs`. */
  run(untilMs: SimMs): void {
    const { scheduler } = this.#world
    if (scheduler.nowMs >= untilMs) return
    const machine = this.#random.pick(this.#world.machines)
    for (let left = this.#random.below(BURST_MAX); left > 0; left--) this.#call(machine)
    this.read()
    scheduler.after(1 + this.#random.below(PAUSE_MS_SPREAD), () => this.run(untilMs))
  }

  /**
   * Starts a fresh read on a random replica. Such a read is most likely to be stale just after a block has become final
   * on another replica.
   */
  read(): void {
    const world = this.#world
    const machine = this.#random.pick(world.machines)
    const { running, address } = machine
    if (running === undefined || isByzantine(machine)) return
    const read = { machine, running, decided: this.#agreement.height }
    this.#pending.add(read)
    running.process.run(() => {
      if (running.replica.status().finalized < read.decided) world.count('programs.reads-behind')
      running.replica.awaitFresh((refusal) => {
        this.#pending.delete(read)
        if (refusal !== undefined) return
        world.count('programs.reads')
        const { finalized } = running.replica.status()
        if (finalized >= read.decided) return
        world.violate('stale-read', address, `a fresh read saw height ${finalized} after ${read.decided} was decided`)
      })
    })
  }

  /** Checks the transactions of a block that a correct replica has written. */
  written(height: Height, transactions: readonly Digest[]): void {
    for (const [index, id] of transactions.entries()) {
      const call = this.#calls.get(id)
      if (call === undefined || call.position !== undefined) continue
      const position = height * BLOCK_POSITIONS + index
      const { machine, number, siblings } = call
      call.position = position
      this.#world.count('programs.calls')
      if (call.isWithdrawn) this.#world.violate('client', machine.address, `${id} executed after it was withdrawn`)
      const swapped = siblings.find((it) => it.position !== undefined && it.position < position !== it.number < number)
      if (swapped === undefined) continue
      this.#world.violate('reordered', machine.address, `calls ${swapped.number} and ${number} executed out of order`)
    }
  }

  /** Forgets the blocks above `base`, which a recovery has abandoned. */
  rewind(base: Height): void {
    for (const call of this.#calls.values())
      if ((call.position ?? 0) >= (base + 1) * BLOCK_POSITIONS) call.position = undefined
    for (const it of this.#pending) if (it.decided !== undefined) it.decided = Math.min(it.decided, base)
  }

  /**
   * Checks that every running voter has answered all of its program's calls and reads. Call it after a long stable
   * period.
   */
  end(): void {
    for (const { machine, running, decided } of this.#pending) {
      if (machine.running !== running || running.replica.status().silent === 'following') continue
      const what = decided === undefined ? 'a call' : `a fresh read (${running.replica.freshProblem()})`
      this.#world.violate('stuck', machine.address, `${what} has no outcome`)
    }
  }

  #call(machine: Machine): void {
    const { running, organization } = machine
    if (running === undefined || isByzantine(machine)) return
    const { process, replica } = running
    const callers = this.#callers.get(running) ?? { vouched: [], client: [] }
    this.#callers.set(running, callers)
    const who = this.#random.pick(['vouched', 'client'] as const)
    const siblings = callers[who]
    const args = { category: 'sim', subject: `call ${siblings.length}`, payload: '' }
    const validUntilMs = EPOCH_MS + this.#world.scheduler.nowMs + VALID_FOR_MS
    const made = this.#maker.encode({ organization, who, contract: 'logbook', method: 'append', args }, validUntilMs)
    const call: MadeCall = { machine, siblings, number: siblings.length, isWithdrawn: false, position: undefined }
    const pending = { machine, running }
    siblings.push(call)
    this.#calls.set(made.id, call)
    this.#pending.add(pending)
    const submitter = made.client === undefined ? {} : { client: made.client }
    process.run(() => {
      const slot = replica.enqueue({ caller: who, submitter, validUntilMs }, () => this.#pending.delete(pending))
      const withdraw = (): void => {
        call.isWithdrawn = slot.withdraw()
        if (call.isWithdrawn) this.#pending.delete(pending)
        this.#world.count(call.isWithdrawn ? 'programs.withdrawn' : 'programs.abandoned')
      }
      // Add a random signing delay, because real signers can finish in any order.
      this.#later(running, who === 'client' ? SIGNING_MS_SPREAD : 1, () => slot.fill(made.bytes))
      if (this.#random.chance(WITHDRAW_CHANCE)) this.#later(running, 2 * SIGNING_MS_SPREAD, withdraw)
    })
  }

  #later({ process }: Running, spreadMs: number, code: () => void): void {
    this.#world.scheduler.after(this.#random.below(spreadMs), () => process.run(code))
  }
}
