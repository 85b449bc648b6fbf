import { timeText } from '../../base/time-text.ts'
import type { TimeMs, Transaction } from '../../protocol/types/index.ts'
import { busy, diskFull, type OwnRefusal } from '../common/refusals.ts'
import { RETRY_AFTER_MS } from '../common/timing.ts'
import type { ReplicaContext } from '../context.ts'
import type { Submitter } from '../interface.ts'
import type { Dependencies } from './dependencies.ts'
import { beyondTokenLimits, type LimitRefusal } from './token-limits.ts'

export type PrecheckModules = Pick<Dependencies, 'execution' | 'forwarder' | 'host' | 'ledger' | 'ordering'>

/** Runs the cheap checks of a submission, which need neither its signature nor the state. */
export function precheck(
  context: ReplicaContext,
  modules: PrecheckModules,
  transaction: Transaction,
  submitter: Submitter,
  nowMs: TimeMs,
): OwnRefusal | LimitRefusal | undefined {
  const { authentication, organization, validUntilMs } = transaction
  const { dedupWindowMs, clockDriftMsMax } = context.genesis.parameters
  if (modules.host.disk.isShort) return diskFull()
  // Check for ledger damage before expiry. The transaction may have been executed in the damaged block, so it must not
  // be reported as expired.
  const pause = modules.execution.chain.pauseAt(Math.min(nowMs, validUntilMs))
  if (pause !== undefined) return { ...busy(), detail: pause.message }
  if (validUntilMs < (submitter.settles === true ? modules.ledger.tip().header.timeMs : nowMs))
    return {
      code: 'transaction/expired',
      detail: `it was valid until ${timeText(validUntilMs)}, and now it is ${timeText(nowMs)}`,
    }
  if (validUntilMs > nowMs + dedupWindowMs + clockDriftMsMax) {
    return {
      code: 'transaction/valid-too-long',
      detail: `it is valid until ${timeText(validUntilMs)}, more than ${dedupWindowMs} ms after the network's time, ${timeText(nowMs)}`,
    }
  }
  // A signed call has the rights of its key, whichever token delivers it, because it needs none.
  if (authentication.mode === 'vouched' && submitter.client === authentication.client) {
    const refusal = organization === context.organization ? beyondTokenLimits(submitter, transaction) : undefined
    if (refusal !== undefined) return refusal
  }
  if (modules.ordering.observing.isObserver) return unforwardable(context, modules, transaction, submitter)
  if (authentication.mode === 'vouched') {
    if (organization !== context.organization) {
      return {
        code: 'transaction/foreign-vouching',
        detail: `only the replica of ${organization} vouches for its clients`,
      }
    }
    if (submitter.client !== authentication.client) {
      return { code: 'api/unauthorized', detail: `not authenticated as client ${authentication.client}` }
    }
  }
  if (modules.ordering.cores.signer === undefined) {
    return {
      code: 'replica/following',
      detail: `this replica follows and does not vote; members of the view: ${votersOf(context)}`,
      retryAfterMs: RETRY_AFTER_MS,
    }
  }
  return undefined
}

function unforwardable(
  context: ReplicaContext,
  modules: PrecheckModules,
  { authentication }: Transaction,
  { forwarded }: Submitter,
): OwnRefusal | undefined {
  const refusal = (why: string): OwnRefusal => ({
    code: 'replica/following',
    detail: `this replica is an observer, and ${why}; voters: ${votersOf(context)}`,
    retryAfterMs: RETRY_AFTER_MS,
  })
  if (authentication.mode === 'vouched') return refusal('forwards only transactions signed with a member key')
  if ((modules.forwarder?.targets.length ?? 0) === 0)
    return refusal('only serves reads, because observer.forwardTo is empty')
  return forwarded === true ? refusal('does not forward for observers: observer.forwardTo must name voters') : undefined
}

const votersOf = ({ views }: ReplicaContext): string =>
  views.current.view.replicas.map(({ id, organization }) => `${organization} (replica ${id})`).join(', ')
