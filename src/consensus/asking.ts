import type { Accept, FinalityCertificate, StopData } from '../protocol/types/index.ts'
import { currentAbstention } from './abstention.ts'
import type { Effect, Input } from './interface.ts'
import { type CoreState, others } from './state/index.ts'

/**
 * Detects votes that this replica signed but that are missing from its log.
 *
 * At startup and in each new view, a voter asks its peers for the newest ACCEPT and STOPDATA that it signed (rule T1).
 * Both are synced to the log before they are sent. So if a peer returns one that the log lacks, either the log is a
 * stale copy or another process is using the same key (rule T5). A voter does not ask if its key is unused, if it is
 * the only member, or while it waits for the bounds on the votes of a lost disk.
 *
 * The signature is proof enough, whichever peer returns the message. WRITE and STOP messages are not checked.
 */

/** Asks the members that have not responded yet for this replica's earlier votes, at most once per `resendMs`. */
export function askOthers(state: CoreState, out: Effect[]): void {
  const { asking } = state.abstaining
  if (asking === undefined || state.time.nowMs - asking.sentMs < state.options.timings.resendMs) return
  state.abstaining.noteAsked(state.time.nowMs)
  out.push({ kind: 'ask', to: others(state).filter((id) => !asking.told.has(id)) })
}

/**
 * Handles a peer's response to the request for this replica's earlier votes. Voting starts after Q - 1 responses, which
 * costs no liveness: with fewer reachable members, nothing could be decided anyway.
 * @returns whether this was the last response needed
 */
export function onTold(state: CoreState, { from, messages }: Extract<Input, { kind: 'told' }>, out: Effect[]): boolean {
  const { members, options, quorum, abstaining } = state
  if (!members.has(from) || from === options.self) return false
  for (const { message } of messages) noteOwn(state, message, out)
  return abstaining.noteTold(from, quorum.votes - 1)
}

/** Returns the ACCEPT of this replica in a certificate, if there is one. */
function ownIn({ options }: CoreState, certificate: FinalityCertificate): Accept | undefined {
  const { view, signatures, cid: height, regency, digest, header } = certificate
  if (view !== options.view.id || !signatures.some(({ replica }) => replica === options.self)) return undefined
  return { kind: 'accept', height, regency, digest, header }
}

/** Returns whether a certificate contains a vote by this replica that is missing from its log. */
export function isUnknownIn(state: CoreState, certificate: FinalityCertificate): boolean {
  const accept = ownIn(state, certificate)
  return accept !== undefined && isUnknown(state, accept)
}

export function noteOwnIn(state: CoreState, certificate: FinalityCertificate, out: Effect[]): void {
  const accept = ownIn(state, certificate)
  if (accept !== undefined) noteOwn(state, accept, out)
}

/**
 * Checks a message that carries this replica's own signature. If it is missing from the log, the log is stale or a
 * second process is using the key.
 */
export function noteOwn(state: CoreState, message: Accept | StopData, out: Effect[]): void {
  const { abstaining } = state
  if (!isUnknown(state, message)) return
  out.push({ kind: 'unknown-vote', message })
  // If the disk already counts as lost and the startup check is over, the message is newer than any lost vote, so no
  // earlier run can have sent it. A second process must then be running with this key.
  if (abstaining.lost !== undefined && abstaining.asking === undefined) noteTwin(state, out)
  else treatDiskAsLost(state, out)
}

/** Treats the disk of this replica as lost from now on (rule T2). */
function treatDiskAsLost(state: CoreState, out: Effect[]): void {
  state.abstaining.loseDisk()
  out.push({ kind: 'persist', record: { kind: 'lost' } })
  out.push({ kind: 'abstention', ...currentAbstention(state) })
  // Send a status on the next tick. It prompts the peers to report the heights that bound the lost votes.
  state.peers.hurryStatus()
}

/**
 * Abstains until a restart, because another process uses this replica's key (rule T5). Only an operator can decide
 * which process continues.
 */
export function noteTwin(state: CoreState, out: Effect[]): void {
  const { ownVotes, votes } = state.options
  if (state.abstaining.twin || !votes || ownVotes === undefined) return
  state.abstaining.noteTwin()
  out.push({ kind: 'abstention', ...currentAbstention(state) })
  state.peers.hurryStatus()
}

function isUnknown(state: CoreState, message: Accept | StopData): boolean {
  const { options, abstaining } = state
  return options.ownVotes !== undefined && options.votes && !abstaining.twin && !isKnown(state, message)
}

function isKnown(state: CoreState, message: Accept | StopData): boolean {
  const { options, abstaining } = state
  const { lost } = abstaining
  if (lost !== undefined && lost.bounds?.view !== options.view.id) return true
  const bounds = lost?.bounds
  if (message.kind === 'stop-data')
    return message.regency <= Math.max(bounds?.regency ?? 0, highestPromisedRegency(state))
  return (
    message.height <= (bounds?.height ?? 0) + (bounds === undefined ? 0 : 2 * options.window) || isOwn(state, message)
  )
}

/**
 * Returns the highest regency for which this replica may have sent STOPDATA. While it is still asking for its earlier
 * votes it sends none, so only the regency restored at startup counts.
 */
function highestPromisedRegency({ abstaining: { asking, begun }, regency }: CoreState): number {
  return asking === undefined ? Math.max(begun.regency, regency.number) : begun.regency
}

/**
 * Returns whether this replica's ledger or log accounts for an ACCEPT. The ledger accounts for all ACCEPTs up to its
 * tip. While the replica is still asking for its earlier votes, only the tip at startup counts, because it did not vote
 * for the blocks that it has fetched since.
 */
function isOwn(state: CoreState, { height, regency, digest, header }: Accept): boolean {
  const { instances, abstaining } = state
  const { begun } = state.abstaining
  const { durable } = state.heights
  if (height <= (abstaining.asking === undefined ? durable : begun.height)) return true
  const own = instances.get(height)?.ownAccept ?? begun.accepts.get(height)
  if (own === undefined || regency > own.regency) return false
  return regency < own.regency || (digest === own.digest && header === own.header)
}
