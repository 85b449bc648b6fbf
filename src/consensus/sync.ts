import type { Signed, Sync } from '../protocol/types/index.ts'
import { noteCertificate } from './finality.ts'
import type { Effect } from './interface.ts'
import { leaderOf } from './quorum.ts'
import { enterRegency } from './regency.ts'
import { chooseForRegency, type RegencyChoice, stopDataProblem } from './regency-choice.ts'
import type { CoreState } from './state/index.ts'
import { logRegency, prepareEarly } from './write.ts'

/** Returns the values that a SYNC binds, or the reason why it is invalid. */
function choiceOf(state: CoreState, { regency, stopData, proofs }: Sync): RegencyChoice | string {
  const { options, quorum, members } = state
  if (stopData.length !== quorum.stopData) return `${stopData.length} STOPDATA, not ${quorum.stopData}`
  let previous = -1
  for (const { sender, view, message } of stopData) {
    if (sender <= previous || !members.has(sender)) return 'the senders are not members of the view in ascending order'
    if (view !== options.view.id || message.regency !== regency) return 'a STOPDATA is from another view or regency'
    const problem = stopDataProblem(message, options)
    if (problem !== undefined) return `STOPDATA of replica ${sender}: ${problem}`
    previous = sender
  }
  const messages = stopData.map(({ message }) => message)
  return chooseForRegency(messages, proofs, options.firstHeight)
}

/**
 * Handles SYNC. Every replica computes the outcome itself (rule R7). A SYNC also helps a replica that missed the STOPs:
 * its n - f STOPDATA prove that correct replicas installed the regency.
 * @returns whether this SYNC started normal operation in its regency
 */
export function onSync(state: CoreState, signed: Signed<Sync>, out: Effect[]): boolean {
  const { message, sender } = signed
  const { regency } = message
  if (regency < state.regency.number || sender !== leaderOf(state.options.view, regency)) return false
  if (regency === state.regency.number && state.regency.phase === 'normal') return false
  const choice = choiceOf(state, message)
  if (typeof choice === 'string') {
    out.push({ kind: 'misbehaviour', evidence: { replica: sender, reason: 'bad-sync', messages: [signed.bytes] } })
    if (regency === state.regency.number) state.regency.blame(state.regency.leaderAtFault ?? 'evidence')
    return false
  }
  if (regency > state.regency.number) out.push(enterRegency(state, regency))
  open(state, signed, choice, out)
  return true
}

/** Resumes normal operation in the regency of a SYNC, beginning with the bound values. */
function open(state: CoreState, signed: Signed<Sync>, choice: RegencyChoice, out: Effect[]): void {
  state.regency.open(signed, { base: choice.base, top: choice.top, digests: choice.bindings }, state.time.patienceMs)
  logRegency(state, out)
  if (choice.certificate !== undefined) noteCertificate(state, choice.certificate)
  // Only ever skip forward: this leader may already have proposed in this regency before a graceful restart.
  state.proposer.skipTo(Math.max(choice.top, state.heights.final) + 1)
  // This replica knows a certificate above the SYNC's base. Broadcast it, since the others may not (rule R9).
  if (choice.base < state.heights.final && state.heights.certificate !== undefined) {
    out.push({ kind: 'send-certificate', to: 'view', certificate: state.heights.certificate })
  }
  markBound(state)
  for (const instance of state.instances.ascending()) prepareEarly(state, instance)
}

/** Marks the batches of the values that the SYNC binds as proposed in this regency. */
function markBound(state: CoreState): void {
  for (const [height, digest] of state.regency.binding.digests) {
    for (const name of state.instances.get(height)?.values.get(digest)?.batches ?? []) {
      const batch = state.pool.get(name)
      if (batch !== undefined) batch.proposedIn = state.regency.number
    }
  }
}
