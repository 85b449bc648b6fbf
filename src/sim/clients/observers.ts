import { CHANGES_MAX, observerProposal } from '../../contracts/governance/model.ts'
import { observerId } from '../../protocol/types/observer.ts'
import { observersIn } from '../../replica/ordering/admitted-peers.ts'
import { resultOf } from '../checks/acknowledged.ts'
import { organizationName } from '../genesis.ts'
import { EPOCH_MS } from '../process.ts'
import type { World } from '../world.ts'
import type { Workload } from './workload.ts'

/** Timeouts for admitting all observers, and for the receipts of each step, in ms. */
const ADMISSION_MS_MAX = 1_800_000
const STEP_MS = 50_000

/** Adds a stopped machine for each observer, and assigns them to the founding organizations round-robin. */
export function addObservers(world: World, count: number): void {
  for (let index = 0; index < count; index++) {
    const peerId = `observer${index}`
    world.addMachine(observerId(peerId), index % world.genesis.replicas.length).observer = { peerId }
  }
}

/**
 * Has the founders admit the observers by ordinary votes. If an observer is not admitted, it cannot catch up, and that
 * is reported as a violation.
 */
export async function admitObservers(world: World, workload: Workload): Promise<void> {
  const { scheduler, genesis, failed } = world
  const untilMs = scheduler.nowMs + ADMISSION_MS_MAX
  const govern = async (organizations: readonly number[], method: string, args: object) => {
    const call = { who: 'admin', contract: 'governance', method, args } as const
    const sent = organizations.map((organization) => workload.submit({ ...call, organization }))
    await scheduler.runUntil(scheduler.nowMs + STEP_MS, () => failed() || sent.every((it) => it.acknowledged))
    return sent.map(({ acknowledged }) => acknowledged && resultOf(acknowledged))
  }
  while (!failed() && scheduler.nowMs < untilMs) {
    const admitted = world.correct().flatMap(({ running }) => (running ? observersIn(running.ledger) : []))
    const changes = world.machines.flatMap(({ observer, organization }) => {
      if (observer === undefined || admitted.some(({ peerId }) => peerId === observer.peerId)) return []
      return [observerProposal({ addObserver: { ...observer, organization: organizationName(organization) } })]
    })
    if (changes.length === 0) return
    const args = { title: 'observers', changes: changes.slice(0, CHANGES_MAX), expiresMs: EPOCH_MS + untilMs }
    const [proposed] = await govern([0], 'propose', args)
    const { proposal } = (proposed ?? {}) as { readonly proposal?: number }
    if (proposal !== undefined) await govern([...genesis.replicas.keys()], 'vote', { proposal, approve: true })
  }
}
