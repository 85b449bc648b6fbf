import { quorumOf } from '../../consensus/index.ts'
import { DEFAULT_TIMINGS } from '../../consensus/interface.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { Served, Workload } from '../clients/workload.ts'
import { type Machine, mayVote } from '../machine.ts'
import type { LinkQuality } from '../network.ts'
import type { SimMs } from '../scheduler.ts'
import type { World } from '../world.ts'
import type { Agreement } from './checkers.ts'

/**
 * `SETTLED_HEIGHTS` heights must become final before backed-off timeouts return to normal. `SETTLE_MS_MAX` is the time
 * allowed for that.
 */
const SETTLED_HEIGHTS = 6
const SETTLE_MS_MAX = 90_000
const SETTLE_PAUSE_MS = 700
/** Time allowed for previously lost or reordered batches to arrive, so that no lane still has a gap, in ms. */
const LANES_WHOLE_MS = 10_000
/**
 * Pauses between submissions to a replica, in ms. The long pause is used if the replica gets at most `FEW`
 * transactions, and the short one otherwise.
 */
const CALM_PAUSE_MS = 3_000
const BUSY_PAUSE_MS = 400
const FEW = 5
/** Allowance for the tick and status intervals, and for a lane to gather a batch, in ms. */
const SLACK_MS = 4_000
/** The time within which every replica receives a transaction's batch in a stable network, in ms. */
const HANDED_OVER_MS = 2_000

/** The inputs from which the limits on a transaction's latency are computed. */
export interface ServiceTerms {
  /** The number of replicas, which is also the number of lanes and of possible leaders. */
  readonly n: number
  /** Number of faulty replicas. */
  readonly faulty: number
  readonly window: number
  readonly dedupWindowMs: number
  readonly roundTripMs: number
  /** CPU time of a full proposal. */
  readonly proposalMs: number
}

/**
 * Returns the number K from rule L3: once a lane has waited for more than K free proposals, replicas may send a STOP. A
 * proposal is free if no SYNC binds its value.
 */
export const dutyProposals = ({ n, window }: Pick<ServiceTerms, 'n' | 'window'>): number => n + window

/**
 * Returns the maximum time in ms from submitting a transaction to a correct replica until it is final, in a stable
 * network. Each faulty leader costs at most K turns (see `dutyProposals`) or a third of the dedup window, whichever is
 * less, plus one regency change. Timeouts double with each failed leader. A correct leader then finishes two heights.
 */
export function serviceMsMax(terms: ServiceTerms): SimMs {
  const { faulty, dedupWindowMs, roundTripMs, proposalMs } = terms
  const turnMs = Math.max(DEFAULT_TIMINGS.turnMs, 4 * roundTripMs)
  const finishMs = Math.max(DEFAULT_TIMINGS.finishMs, 8 * roundTripMs + 4 * proposalMs)
  let totalMs = SLACK_MS
  for (let failed = 0; failed < faulty; failed++) {
    const factor = 2 ** failed
    totalMs += Math.min(dutyProposals(terms) * factor * turnMs, dedupWindowMs / 3) + factor * finishMs
  }
  return totalMs + 2 * 2 ** faulty * finishMs
}

/**
 * Returns how many blocks may become final before a batch that every replica holds is included. Each faulty leader, and
 * then the first correct one, may take `dutyProposals` blocks plus one window.
 */
export const servedBlocksMax = (terms: ServiceTerms): number =>
  (terms.faulty + 1) * (dutyProposals(terms) + terms.window)

/**
 * Checks liveness during a period in which no fault begins or ends: clients must be served in time, and no leader may
 * be replaced needlessly.
 */
export class LivenessCheck {
  readonly #world: World
  readonly #workload: Workload
  readonly #agreement: Agreement
  readonly #roundTripMs: number
  readonly #transactionMs: number
  /**
   * The highest regency at the time the network settled. `undefined` outside a stable period, or if a replica has a
   * valid reason to request another leader.
   */
  #regency: number | undefined

  constructor(world: World, workload: Workload, agreement: Agreement, link: LinkQuality, transactionMs = 0) {
    this.#world = world
    this.#workload = workload
    this.#agreement = agreement
    this.#roundTripMs = 2 * (link.delayMs + link.jitterMs)
    this.#transactionMs = transactionMs
  }

  /**
   * Lets the network settle, then submits `amount` transactions to each correct voter. Checks that every transaction
   * that is not refused becomes final in time.
   */
  async serve(amount: number): Promise<void> {
    const { scheduler, failed } = this.#world
    if (!(await this.#settle())) return
    this.#world.count('calm')
    this.#regency = this.#mayChange() ? undefined : this.#highestRegency()
    const terms = this.#terms()
    const taken: { readonly served: Served; handed: Height | undefined }[] = []
    const pauseMs = amount > FEW ? BUSY_PAUSE_MS : CALM_PAUSE_MS
    for (let i = 0; i < amount && !failed(); i++) {
      for (const machine of this.#world.correct().filter(mayVote)) {
        const one: (typeof taken)[number] = { served: this.#workload.serve(machine), handed: undefined }
        taken.push(one)
        scheduler.after(HANDED_OVER_MS, () => {
          one.handed = this.#agreement.height
        })
      }
      await scheduler.runUntil(scheduler.nowMs + pauseMs, failed)
    }
    const isDone = (): boolean => taken.every(({ served }) => served.outcome !== undefined)
    await scheduler.runUntil(scheduler.nowMs + serviceMsMax(terms), () => failed() || isDone())
    if (failed()) return
    for (const { served, handed } of taken) if (!failed()) this.#judge(served, handed, terms)
  }

  /** Ends the stable period, and checks that no leader was replaced without a reason. */
  end(): void {
    const before = this.#regency
    this.#regency = undefined
    if (before === undefined || this.#mayChange()) return
    const now = this.#highestRegency()
    if (now <= before) return
    this.#world.violate('needless-change', -1, `regency ${now} after ${before}, with nothing wrong`)
  }

  async #settle(): Promise<boolean> {
    const { scheduler, failed } = this.#world
    const height = this.#agreement.height + SETTLED_HEIGHTS
    const untilMs = scheduler.nowMs + SETTLE_MS_MAX
    while (this.#agreement.height < height && scheduler.nowMs < untilMs && !failed()) {
      this.#workload.submit()
      await scheduler.runUntil(scheduler.nowMs + SETTLE_PAUSE_MS, failed)
    }
    await scheduler.runUntil(scheduler.nowMs + LANES_WHOLE_MS, failed)
    return this.#agreement.height >= height && !failed()
  }

  #terms(): ServiceTerms {
    const { machines, genesis } = this.#world
    const n = genesis.replicas.length
    const { window, dedupWindowMs, proposalTransactionsMax } = genesis.parameters
    const faulty = Math.min(quorumOf(n).f, machines.filter((machine) => machine.faulty).length)
    const proposalMs = proposalTransactionsMax * this.#transactionMs
    return { n, faulty, window, dedupWindowMs, roundTripMs: this.#roundTripMs, proposalMs }
  }

  /** Returns whether a leader change may be justified, because some voter is faulty, stopped or abstaining. */
  #mayChange(): boolean {
    const unable = ({ faulty, running }: Machine): boolean =>
      faulty || running === undefined || running.replica.status().silent !== undefined
    return this.#world.machines.filter(mayVote).some(unable)
  }

  #highestRegency(): number {
    return Math.max(
      ...this.#world.machines.filter(mayVote).map(({ running }) => running?.replica.status().regency ?? 0),
    )
  }

  #judge({ machine, outcome, submission, takenAt }: Served, handed: Height | undefined, terms: ServiceTerms): void {
    const { id } = submission.made
    if (machine.faulty || machine.gone) return
    if (outcome === 'refused') {
      this.#world.count('calm.refused')
      return
    }
    this.#world.count('calm.served')
    const mostMs = serviceMsMax(terms)
    const { acknowledged } = submission
    if (acknowledged === undefined || acknowledged.at - takenAt > mostMs) {
      const tookMs = acknowledged === undefined ? 'never' : `after ${acknowledged.at - takenAt} ms`
      this.#world.violate('unserved', machine.address, `${id} is final ${tookMs}, at most ${mostMs} ms are allowed`)
    } else if (handed !== undefined && acknowledged.height - handed > servedBlocksMax(terms)) {
      const blocks = acknowledged.height - handed
      this.#world.violate('unserved', machine.address, `${id} waited for ${blocks} blocks of others`)
    }
  }
}
