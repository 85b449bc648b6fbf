import { governanceKeys, type ProposalRecord } from '../../contracts/index.ts'
import { resultOf } from '../checks/acknowledged.ts'
import { EPOCH_MS } from '../process.ts'
import type { SimMs } from '../scheduler.ts'
import type { World } from '../world.ts'
import type { Workload } from './workload.ts'

/** Interval at which administrators poll for a receipt, a vote's outcome or the start of a view, in ms. */
export const LOOK_MS = 2_000
/** Time for which a proposal stays open by default, after which its administrators give up, in ms. */
export const PATIENCE_MS_MAX = 600_000

/** A proposal that the ledger has accepted. */
export interface Proposed {
  readonly proposal: number
  /** Ids of the replicas that the proposal would add. */
  readonly replicas: readonly number[]
  /** When the proposal expires. */
  readonly untilMs: SimMs
}

interface Voted {
  readonly status: string
  readonly approvals: number
  readonly needed: number
}

/**
 * Makes the administrators' calls to `governance`, and retries them during all faults. Each method calls back once,
 * unless `stop` is called first.
 */
export class Proposals {
  readonly #world: World
  readonly #workload: Workload
  #stopped = false

  constructor(world: World, workload: Workload) {
    this.#world = world
    this.#workload = workload
  }

  get isStopped(): boolean {
    return this.#stopped
  }

  /** Stops proposing and voting. */
  stop(): void {
    this.#stopped = true
  }

  /** Proposes changes. `onDone` gets `undefined` if the proposal was refused, or was not ordered in time. */
  propose(
    organization: number,
    changes: readonly object[],
    onDone: (proposed: Proposed | undefined) => void,
    openMs: SimMs = PATIENCE_MS_MAX,
  ): void {
    const untilMs = this.#world.scheduler.nowMs + openMs
    const args = { title: 'change', changes, expiresMs: EPOCH_MS + untilMs }
    this.#call(organization, 'propose', args, untilMs, (result) =>
      onDone(result === undefined ? undefined : { ...(result as Omit<Proposed, 'untilMs'>), untilMs }),
    )
  }

  /** Has the organizations vote in turn, until the proposal is decided. */
  vote(proposed: Proposed, voters: readonly number[], approve: boolean, onDone: (isApproved: boolean) => void): void {
    const { proposal, untilMs } = proposed
    const [voter, ...others] = voters
    if (voter === undefined || this.#world.scheduler.nowMs >= untilMs) {
      onDone(false)
      return
    }
    this.#call(voter, 'vote', { proposal, approve }, untilMs, (result) => {
      const { approvals = 0, needed = 1, status } = (result ?? {}) as Partial<Voted>
      if (status === 'approved' || status === 'rejected') onDone(status === 'approved')
      else if (status === 'open' && approvals >= needed) this.#awaitReady(proposed, onDone)
      else this.vote(proposed, others, approve, onDone)
    })
  }

  withdraw(organization: number, { proposal, untilMs }: Proposed, onDone: (isWithdrawn: boolean) => void): void {
    this.#call(organization, 'withdraw', { proposal }, untilMs, (result) => onDone(result !== undefined))
  }

  /** Polls a proposal that has enough votes, but is waiting for a replica to prove its new key (rule V4). */
  #awaitReady(proposed: Proposed, onDone: (isApproved: boolean) => void): void {
    const { scheduler } = this.#world
    const statuses = this.#world.correct().flatMap(({ running }) => {
      const record = running?.ledger.get(governanceKeys.proposal(proposed.proposal))
      return record === undefined ? [] : [(JSON.parse(new TextDecoder().decode(record)) as ProposalRecord).status]
    })
    if (statuses.includes('approved')) onDone(true)
    else if (statuses.includes('void') || scheduler.nowMs >= proposed.untilMs) onDone(false)
    else scheduler.after(LOOK_MS, () => this.#awaitReady(proposed, onDone))
  }

  /**
   * Calls a method, and retries until there is a receipt. `onResult` gets `undefined` if the call was refused, or had
   * no receipt by `untilMs`.
   */
  #call(organization: number, method: string, args: object, untilMs: SimMs, onResult: (result: unknown) => void): void {
    const { scheduler } = this.#world
    if (this.#stopped) return
    if (scheduler.nowMs >= untilMs) {
      onResult(undefined)
      return
    }
    const call = { organization, who: 'admin', contract: 'governance', method, args } as const
    const submission = this.#workload.submit(call)
    const look = (): void => {
      if (submission.acknowledged !== undefined) onResult(resultOf(submission.acknowledged))
      else if (EPOCH_MS + scheduler.nowMs > submission.made.validUntilMs + LOOK_MS) {
        // Retry, even though the expired call may have been executed. A duplicate proposal is harmless, and a duplicate
        // vote is refused.
        this.#call(organization, method, args, untilMs, onResult)
      } else scheduler.after(LOOK_MS, look)
    }
    scheduler.after(LOOK_MS, look)
  }
}
