import type { Message, ReplicaId } from '../protocol/types/index.ts'
import { mayVote } from './abstention.ts'
import { resendAfterMs } from './clocks.ts'
import { acceptMessage } from './execution.ts'
import { eligibleDigest, windowTop } from './instances.ts'
import type { Effect } from './interface.ts'
import { repairRound } from './repair-round.ts'
import { type CoreState, type Instance, leads, others } from './state/index.ts'
import { scheduleFetch } from './write.ts'

/** Maximum number of times that the resend interval doubles. */
const DOUBLINGS_MAX = 4

/** Resends this replica's messages for an instance that has stalled, since any message may have been lost (rule L6). */
export function resend(state: CoreState, instance: Instance, out: Effect[]): void {
  if (instance.height <= state.heights.final) return
  const pauseMs = resendAfterMs(state) * 2 ** Math.min(instance.resends, DOUBLINGS_MAX)
  if (state.time.nowMs - Math.max(instance.newsMs, instance.resentMs) < pauseMs) return
  instance.noteResent(state.time.nowMs)
  if (eligibleDigest(state, instance) !== undefined) scheduleFetch(state, out)
  // After a graceful restart, the window can be lower than before, because some final blocks never reached the ledger.
  // Restored WRITEs above the window must not be resent yet (rule N2).
  if (!mayVote(state) || instance.height > windowTop(state)) return
  if (leads(state)) resendProposal(state, instance, out)
  for (const message of ownVotes(state, instance)) out.push({ kind: 'send', to: 'view', message })
  if (instance.height === state.heights.final + 1 && instance.resends > 1) relayOthers(state, instance, out)
}

/** Resends the proposal to the peers that have not sent a WRITE. The others already have it. */
function resendProposal(state: CoreState, { height, proposals, values, writes }: Instance, out: Effect[]): void {
  const regency = state.regency.number
  const proposal = proposals.get(regency)
  const value = proposal && values.get(proposal.digest)
  const voters = new Set([...writes.of(regency)].map(({ sender }) => sender))
  const to = others(state).filter((id) => !voters.has(id))
  if (value === undefined || to.length === 0) return
  out.push({ kind: 'send', to, message: { kind: 'propose', height, regency, value } })
}

function ownVotes(state: CoreState, instance: Instance): readonly Message[] {
  const { height, ownWrite, ownAccept } = instance
  const regency = state.regency.number
  const messages: Message[] = []
  if (ownWrite?.regency === regency) messages.push({ kind: 'write', height, regency, digest: ownWrite.digest })
  const accept = ownAccept?.regency === regency ? acceptMessage(instance) : undefined
  if (accept !== undefined) messages.push(accept)
  return messages
}

/**
 * Forwards the lock and other replicas' ACCEPTs for a stalled height. This helps when some replicas cannot reach each
 * other directly.
 */
function relayOthers(state: CoreState, { height, lock, accepts, resends }: Instance, out: Effect[]): void {
  const hasAccepted = (id: ReplicaId): boolean =>
    [...accepts.of(state.regency.number)].some(({ sender }) => sender === id)
  const to = others(state).filter((peer) => repairRound(state, peer, height, hasAccepted) <= resends - 2)
  if (to.length === 0) return
  if (lock?.regency === state.regency.number) out.push({ kind: 'send-certificate', to, certificate: lock })
  for (const message of accepts.of(state.regency.number)) {
    if (message.sender !== state.options.self) out.push({ kind: 'relay', to, message })
  }
}
