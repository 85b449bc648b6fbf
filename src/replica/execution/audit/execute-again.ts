import type { Runtime } from '../../../contracts/index.ts'
import type { Digest, SealedHeader } from '../../../protocol/types/index.ts'
import { ViewSchedule } from '../../common/view-schedule.ts'
import type { ReplicaContext } from '../../context.ts'
import type { CarriedBlock } from '../block-transfer.ts'
import { type Below, executeBlock } from '../executor.ts'
import type { PartialState } from './partial-state.ts'

/** A range of consecutive blocks, with everything from the earlier chain that is needed to execute them. */
export interface Excerpt {
  readonly base: SealedHeader
  readonly blocks: readonly CarriedBlock[]
  /** The state after `base`. */
  readonly state: PartialState
  /** Returns whether a block up to `base` contains the transaction. */
  readonly isDuplicate: (id: Digest) => boolean
}

/**
 * Re-executes blocks without a ledger, and stops at the first whose header differs from the certified one. An observer
 * runs this to record which state is read, and a verifier later runs it on that recorded state.
 * @param runtime must have empty caches
 * @returns the two headers that differ, or `undefined` if all blocks match
 */
export async function executeAgain(
  { sha256, genesis }: Pick<ReplicaContext, 'sha256' | 'genesis'>,
  runtime: Runtime,
  { base, blocks, state, isDuplicate }: Excerpt,
): Promise<Readonly<Record<'own' | 'certified', SealedHeader>> | undefined> {
  const views = new ViewSchedule(sha256, genesis)
  views.load(state, base.header.height + 1)
  const executed = new Set<Digest>()
  const isExecuted = (id: Digest): boolean => executed.has(id) || isDuplicate(id)
  let below: Below = { sealed: base, staged: undefined, state, isExecuted }
  for (const { sealed, value, batches } of blocks) {
    const proposed = { height: sealed.header.height, value, batches }
    const own = await executeBlock({ sha256, genesis, views }, { runtime, ledger: state }, proposed, below)
    if (own.sealed.hash !== sealed.hash) return { own: own.sealed, certified: sealed }
    for (const id of own.transactions) executed.add(id)
    state.root = own.staged.root
    below = { ...below, sealed }
  }
  return undefined
}
