import type { Accept, FinalityCertificate, StopData } from '../protocol/types/index.js'
import { currentAbstention } from './abstention.js'
import type { Effect, Input } from './interface.js'
import { type CoreState, others } from './state/index.js'

/**
 * Recovery of votes that the log does not have. At every start, and in every view that it enters, a replica asks the
 * others for its newest ACCEPT and STOPDATA (rule T1). Both are synced before they are sent. If a peer returns one that
 * the log lacks, the log is an old copy, or another process uses the key (rule T5). The signature proves this, so it
 * does not matter which peer returns the message. WRITE and STOP do not count.
 */

/** Asks all members that have not answered yet. */
export function askOthers(state: CoreState, out: Effect[]): void {
  const { asking } = state.abstaining
  if (asking === undefined || state.time.nowMs - asking.sentMs < state.options.timings.resendMs) return
  state.abstaining.noteAsked(state.time.nowMs)
  out.push({ kind: 'ask', to: others(state).filter((id) => !asking.told.has(id)) })
}

/**
 * Handles the answer of a peer. Voting waits for Q - 1 answers. With fewer members, nothing could be decided.
 * @returns whether this answer was the last one needed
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

/** Returns whether a certificate holds a vote of this replica that its log lacks. */
export function isUnknownIn(state: CoreState, certificate: FinalityCertificate): boolean {
  const accept = ownIn(state, certificate)
  return accept !== undefined && isUnknown(state, accept)
}

export function noteOwnIn(state: CoreState, certificate: FinalityCertificate, out: Effect[]): void {
  const accept = ownIn(state, certificate)
  if (accept !== undefined) noteOwn(state, accept, out)
}

/**
 * Checks a message of this replica that a peer returned. If the log lacks it, the log is old or a second process
 * exists.
 */
export function noteOwn(state: CoreState, message: Accept | StopData, out: Effect[]): void {
  const { abstaining } = state
  if (!isUnknown(state, message)) return
  out.push({ kind: 'unknown-vote', message })
  // The bounds of the lost disk are known, so no earlier process can have sent this. Another one is running.
  if (abstaining.lost !== undefined && abstaining.asking === undefined) noteTwin(state, out)
  else treatDiskAsLost(state, out)
}

/** Treats the disk of this replica as lost from now on (rule T2). */
function treatDiskAsLost(state: CoreState, out: Effect[]): void {
  state.abstaining.loseDisk()
  out.push({ kind: 'persist', record: { kind: 'lost' } })
  out.push({ kind: 'abstention', ...currentAbstention(state) })
  // Sends a status at once, which asks for the bounds.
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
  if (message.kind === 'stop-data') return message.regency <= Math.max(bounds?.regency ?? 0, givenUp(state))
  return (
    message.height <= (bounds?.height ?? 0) + (bounds === undefined ? 0 : 2 * options.window) || isOwn(state, message)
  )
}

/**
 * Returns the highest regency for which this replica may have sent STOPDATA. It sends none while it asks, so only the
 * log counts then.
 */
function givenUp({ abstaining: { asking, begun }, regency }: CoreState): number {
  return asking === undefined ? Math.max(begun.regency, regency.number) : begun.regency
}

/**
 * Returns whether this replica remembers an ACCEPT. The ledger covers all ACCEPTs up to its tip. While this replica is
 * asking, only the ledger as of its start counts, because it did not vote for the blocks that it fetched since.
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
