import type { Accept, Digest, WalRecord } from '../protocol/types/index.ts'
import { mayVote } from './abstention.ts'
import { headerBelow, isHeldBack } from './changed-execution.ts'
import { acceptTop, isHeld } from './instances.ts'
import type { Effect, ExecutedHeight, Input } from './interface.ts'
import type { CoreState, Instance } from './state/index.ts'
import type { OwnAccept } from './state/instance.ts'
import { scheduleFetch } from './write.ts'

/**
 * Returns the digest of the value to execute at an instance. In order of preference:
 * 1. the certified value;
 * 2. the locked value, if a higher certificate covers this height;
 * 3. the value prepared in the current regency;
 * 4. the value for which this replica sent WRITE, which may still be replaced.
 */
function targetOf(state: CoreState, { height, certificate, lock, ownWrite }: Instance): Digest | undefined {
  const { final } = state.heights
  const { phase, number: regency } = state.regency
  if (certificate !== undefined) return certificate.digest
  // A certificate for a higher height covers this one, so its signers had locked a value here. Assume that they locked
  // the same value as this replica. If they did not, the computed header will not match the certified one.
  if (height < final && lock !== undefined) return lock.digest
  if (phase !== 'normal') return undefined
  if (lock?.regency === regency) return lock.digest
  return ownWrite?.regency === regency ? ownWrite.digest : undefined
}

/**
 * How many heights execution may run ahead of the ledger, in addition to the window. It equals the maximum number of
 * blocks in one ledger write (rule N7). Without the limit, a slow disk would let blocks pile up in memory.
 */
export const UNWRITTEN_MAX = 64

/**
 * Requests speculative execution in height order (rule N4). A result stays valid as long as its value and all earlier
 * blocks are unchanged.
 */
export function advanceExecution(state: CoreState, out: Effect[]): void {
  const top = state.heights.durable + state.options.window + UNWRITTEN_MAX
  for (let height = state.heights.executedFinal + 1; height <= top; height++) {
    const instance = state.instances.get(height)
    if (instance === undefined) return
    const target = targetOf(state, instance)
    const under = instance.executed?.digest ?? instance.executing?.digest
    if (target === undefined) {
      if (under === undefined) return
      continue
    }
    if (under === target) continue
    if (under !== undefined) state.instances.dropExecuted(height)
    const value = instance.values.get(target)
    if (!isHeld(state, value)) {
      scheduleFetch(state, out)
      return
    }
    const token = state.instances.nextToken()
    instance.beginExecution(token, target)
    out.push({ kind: 'execute', token, height, value })
  }
}

/** Stores an execution result. @returns false if a newer request has superseded it */
export function noteExecuted(state: CoreState, { token, block }: Extract<Input, { kind: 'executed' }>): boolean {
  const instance = state.instances.get(block.height)
  if (instance?.executing?.token !== token) return false
  instance.endExecution(block)
  return true
}

/**
 * Sends ACCEPT (rule N5) for the heights above the durable one that are executed and prepared in the current regency.
 * Logs the lock, value, batches and header of each. Sends only the highest ACCEPT, which covers all open heights below.
 */
export function advanceAccept(state: CoreState, out: Effect[]): void {
  const { number: regency, phase } = state.regency
  if (phase !== 'normal' || !mayVote(state)) return
  let highest: Instance | undefined
  for (let height = state.heights.durable + 1; height <= acceptTop(state); height++) {
    const instance = state.instances.get(height)
    if (instance === undefined) break
    if (isHeldBack(state, instance)) break
    if (instance.ownAccept?.regency === regency) continue
    const executed = acceptable(state, instance)
    const value = executed && instance.values.get(executed.digest)
    if (!isHeld(state, value)) break
    out.push({ kind: 'persist', record: acceptRecord(instance.accept(headerBelow(state, height)), value.bytes) })
    highest = instance
  }
  const message = highest && acceptMessage(highest)
  if (message !== undefined) out.push({ kind: 'send', to: 'view', message })
}

/** Returns the record from which an ACCEPT and its block can be restored. */
export const acceptRecord = ({ lock, header, previous }: OwnAccept, value: Uint8Array): WalRecord => ({
  kind: 'accept',
  prepared: lock,
  value,
  header,
  ...(previous === undefined ? {} : { previous }),
})

/**
 * Returns this replica's ACCEPT for an instance, or `undefined` if it has none or execution no longer produces the
 * accepted header.
 */
export function acceptMessage({ height, ownAccept, executed }: Instance): Accept | undefined {
  if (ownAccept === undefined || executed?.header !== ownAccept.header) return undefined
  const { regency, digest, header } = ownAccept
  return { kind: 'accept', height, regency, digest, header }
}

function acceptable(state: CoreState, { lock, executed, certificate }: Instance): ExecutedHeight | undefined {
  if (lock?.regency !== state.regency.number || executed?.digest !== lock.digest) return undefined
  if (certificate !== undefined && certificate.header !== executed.header) return undefined
  return executed
}
