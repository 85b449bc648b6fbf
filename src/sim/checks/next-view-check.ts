import type { ViewId } from '../../protocol/types/index.ts'
import type { Operators } from '../clients/operators.ts'
import type { Workload } from '../clients/workload.ts'
import type { Machine } from '../machine.ts'
import type { Address } from '../network.ts'
import type { World } from '../world.ts'
import { newestOf } from './newest.ts'

/** Time allowed for each step: the vote that starts the view, and every voter's first vote in it, in ms. */
const STEP_MS_MAX = 240_000
/** Interval between probe transactions, in ms. */
const PROBE_MS = 2_000

/**
 * Checks that every correct voter votes in one more view. A replica can look healthy for years, and still lack the key
 * that it has announced for the next view (rule V3).
 */
export class NextViewCheck {
  readonly #world: World
  readonly #workload: Workload
  readonly #operators: Operators
  /** The newest view in which each machine has voted. */
  readonly #votedIn = new Map<Address, ViewId>()

  constructor(world: World, workload: Workload, operators: Operators) {
    this.#world = world
    this.#workload = workload
    this.#operators = operators
    world.tap.listen((from, { message, sender, view }) => {
      const isVote = message.kind === 'write' || message.kind === 'accept'
      if (!isVote || sender !== world.machine(from).id) return
      this.#votedIn.set(from, Math.max(view, this.#votedIn.get(from) ?? 0))
    })
  }

  /** Changes the view, and waits for the votes. The network must be healed, and nobody may repair a key meanwhile. */
  async run(): Promise<void> {
    const world = this.#world
    const wanted = this.#newestView() + 1
    const isScheduled = await this.#probe(
      () => world.failed() || this.#newestView() >= wanted,
      () => {
        if (this.#operators.isIdle) this.#operators.propose('new-view')
      },
    )
    if (!isScheduled) {
      world.violate('stuck', -1, `no vote starts view ${wanted} within ${STEP_MS_MAX} ms`)
      return
    }
    await this.#probe(
      () => world.failed() || this.#silentIn(wanted).length === 0,
      () => this.#workload.submit(),
    )
    if (world.failed()) return
    world.count('next-views-checked')
    for (const { address, running } of this.#silentIn(wanted))
      world.violate('voter-lost', address, `it does not vote in view ${wanted}: ${running?.replica.network().advice}`)
  }

  /** Repeats an action until `isDone`, for at most `STEP_MS_MAX`. Returns `isDone()`. */
  async #probe(isDone: () => boolean, act: () => void): Promise<boolean> {
    const { scheduler } = this.#world
    const untilMs = scheduler.nowMs + STEP_MS_MAX
    while (!isDone() && scheduler.nowMs < untilMs) {
      act()
      await scheduler.runUntil(scheduler.nowMs + PROBE_MS)
    }
    return isDone()
  }

  #newestView(): ViewId {
    return newestOf(this.#world)?.context.views.all.at(-1)?.view.id ?? 0
  }

  /** Returns the correct members of the newest view that have not voted in `view` or a later one. */
  #silentIn(view: ViewId): readonly Machine[] {
    const members = newestOf(this.#world)?.context.views.all.at(-1)?.members
    const isSilent = ({ address, id }: Machine): boolean =>
      members?.has(id) === true && (this.#votedIn.get(address) ?? -1) < view
    return this.#world.correct().filter(isSilent)
  }
}
