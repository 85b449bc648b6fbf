import type { Message, Regency, ReplicaId, Signed } from '../protocol/types/index.ts'
import type { Effect, Input } from './interface.ts'
import { type CoreState, leader } from './state/index.ts'

/**
 * Returns whether two messages from one replica prove equivocation (rule R10). Two STOPDATA messages never prove it,
 * and neither does a repeat of the same PROPOSE.
 */
export function contradicts(a: Message, b: Message): boolean {
  if (a.kind === 'write' && b.kind === 'write') return sameSlot(a, b) && a.digest !== b.digest
  if (a.kind === 'accept' && b.kind === 'accept') {
    return sameSlot(a, b) && (a.digest !== b.digest || a.header !== b.header)
  }
  if (a.kind === 'propose' && b.kind === 'propose') return sameSlot(a, b) && a.value.digest !== b.value.digest
  return false
}

const sameSlot = (
  a: { readonly height: number; readonly regency: Regency },
  b: { readonly height: number; readonly regency: Regency },
): boolean => a.height === b.height && a.regency === b.regency

/**
 * Reports an equivocating replica. If it is the leader and equivocated in the current regency, also broadcasts the
 * evidence and marks the leader for replacement.
 */
export function accuse(
  state: CoreState,
  replica: ReplicaId,
  regency: Regency,
  [first, second]: readonly [Uint8Array, Uint8Array],
  out: Effect[],
): void {
  out.push({ kind: 'misbehaviour', evidence: { replica, reason: 'equivocation', messages: [first, second] } })
  if (replica !== leader(state) || regency !== state.regency.number || state.regency.leaderAtFault === 'evidence')
    return
  state.regency.blame('evidence')
  out.push({ kind: 'send-evidence', first, second })
}

/** Handles evidence that a peer sent. It counts only against the leader of the current regency. */
export function onEvidence(
  state: CoreState,
  { first, second }: Extract<Input, { kind: 'evidence' }>,
  out: Effect[],
): void {
  const isOfOne = first.sender === second.sender && first.view === state.options.view.id && second.view === first.view
  if (!isOfOne || !contradicts(first.message, second.message)) return
  if (first.message.regency !== state.regency.number || first.sender !== leader(state)) return
  accuse(state, first.sender, state.regency.number, [first.bytes, second.bytes], out)
}

/** Reports a replica whose vote conflicts with its earlier one. */
export function accuseVoter(state: CoreState, earlier: Signed, later: Signed, out: Effect[]): void {
  accuse(state, later.sender, later.message.regency, [earlier.bytes, later.bytes], out)
}
