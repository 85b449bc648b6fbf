import { assert } from '../base/assert.ts'
import type { StopData, WalRecord } from '../protocol/types/index.ts'
import { acceptTop, windowTop } from './instances.ts'
import type { Effect } from './interface.ts'
import { stopDataProblem } from './regency-choice.ts'
import { restore } from './restore.ts'
import { type CoreState, type Instance, leads } from './state/index.ts'

/**
 * Invariant checks that are too expensive for production. The simulator and the tests run them after every step (option
 * `audits`). Each state class checks its own invariants, and this file checks those that span classes.
 */

/** Checks the state after a step, and the effects of that step. @throws AssertionFailed */
export function audit(state: CoreState, effects: readonly Effect[]): void {
  const { heights, quorum, regency } = state
  heights.audit()
  regency.audit(quorum)
  state.abstaining.audit(regency.number)
  state.requests.audit(regency.number, state.members)
  state.proposer.audit(heights.executedFinal, regency.phase === 'normal' ? regency.binding.top : 0)
  state.watch.audit(regency.phase === 'syncing')
  state.peers.audit()
  assert((heights.certificate?.regency ?? 0) <= regency.number, 'a certificate proves that its regency was installed')
  assert(regency.phase === 'normal' || regency.sync === undefined || leads(state), 'only a leader creates a SYNC')
  for (const instance of state.instances.values()) {
    instance.audit(regency.number, quorum)
    auditInstance(state, instance)
  }
  for (const effect of effects) if (effect.kind === 'send') auditMessage(state, effect)
}

function auditInstance(state: CoreState, instance: Instance): void {
  const { heights, instances, regency } = state
  const { height, certificate, executed, ownAccept, ownWrite } = instance
  assert(height > heights.durable, 'an instance ends when its block is in the ledger')
  assert(certificate === undefined || height <= heights.final, 'a certified height is final')
  assert(executed !== undefined || height > heights.executedFinal || !hasVoted(instance), 'final blocks stay executed')
  if (ownWrite?.regency === regency.number) {
    assert(regency.isLogged || regency.mark !== undefined, 'the log names the regency of every WRITE')
    // Do not check WRITEs against the SYNC in the regency that was restored at startup. After a graceful restart, a
    // Byzantine leader can send a different SYNC for that regency.
    const bound = regency.number > state.abstaining.begun.regency ? regency.binding.digests.get(height) : undefined
    assert(bound === undefined || bound === ownWrite.digest, 'a WRITE respects the SYNC')
  }
  if (ownAccept === undefined) return
  assert(height <= heights.durable + state.options.window, 'ACCEPTs stay within a window above the ledger')
  assert(instance.values.has(ownAccept.digest), 'a replica keeps the value that it accepted')
  const below = instances.get(height - 1)?.ownAccept
  assert(height === heights.durable + 1 || below !== undefined, 'an ACCEPT covers every open height below')
}

const hasVoted = ({ ownAccept, ownWrite }: Instance): boolean => ownAccept !== undefined || ownWrite !== undefined

function auditMessage(state: CoreState, { message }: Extract<Effect, { kind: 'send' }>): void {
  if (message.kind === 'stop') return
  assert(state.options.votes, 'a replica that follows sends no votes')
  assert(message.regency === state.regency.number, 'a replica must send messages only in the current regency')
  switch (message.kind) {
    case 'propose':
    case 'write':
      assert(message.height <= windowTop(state), 'proposals and WRITEs stay within the window')
      break
    case 'accept':
      assert(message.height <= acceptTop(state), 'ACCEPTs stay within the window')
      break
    case 'stop-data':
      auditStopData(state, message)
      break
    case 'sync':
      assert(leads(state), 'only the leader sends a SYNC')
      break
  }
}

/** The next leader must learn of everything that this replica has accepted (rule R4). */
function auditStopData(state: CoreState, message: StopData): void {
  // If the STOPDATA's base height was decided in the same regency, the leader has already sent its SYNC. The STOPDATA
  // then only serves to request that SYNC, and need not be well-formed.
  const isLate = message.base.regency === message.regency
  assert(isLate || stopDataProblem(message, state.options) === undefined, 'a STOPDATA is well-formed')
  assert(state.regency.isLogged || state.regency.number <= state.abstaining.begun.regency, 'a promise is in the log')
  for (const { height, ownAccept } of state.instances.values()) {
    if (ownAccept === undefined) continue
    const isNamed = message.locks.some((lock) => lock.height === height && lock.regency >= ownAccept.regency)
    assert(isNamed, 'a STOPDATA names a lock for every accepted height')
  }
}

/** Checks that a compacted log restores every promise of this replica (rule D5). @throws AssertionFailed */
export function auditCompaction(state: CoreState, records: readonly WalRecord[]): void {
  const { durable: height, durableCertificate: certificate } = state.heights
  const after = restore(state.options, {
    height,
    heads: [],
    records,
    ...(certificate === undefined ? {} : { certificate }),
  })
  assert(!state.regency.isLogged || after.regency.number === state.regency.number, 'compaction keeps the regency')
  assert(after.requests.highest === state.requests.highest, 'compaction keeps the requested regency')
  assert(
    (after.abstaining.lost === undefined) === (state.abstaining.lost === undefined),
    'compaction keeps a lost disk',
  )
  for (const { height, ownAccept } of state.instances.values()) {
    const kept = after.instances.get(height)?.ownAccept
    assert(kept?.header === ownAccept?.header && kept?.regency === ownAccept?.regency, 'compaction keeps every ACCEPT')
  }
}
