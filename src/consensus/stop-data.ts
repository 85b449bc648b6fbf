import type { Certificate, Lock, PreparedCertificate, Signed, StopData, Sync } from '../protocol/types/index.ts'
import { mayPromise } from './abstention.ts'
import { isHeld } from './instances.ts'
import type { Effect } from './interface.ts'
import { leaderOf } from './quorum.ts'
import { isProven, neededProofs, stopDataProblem } from './regency-choice.ts'
import { type CoreState, type Instance, leader, leads } from './state/index.ts'
import { logRegency, scheduleFetch } from './write.ts'

const NO_DIGEST = '00'.repeat(32)

/**
 * Sends the new leader this replica's STOPDATA: its ledger tip and, for each open height, the newest lock whose value
 * and batches it holds (rules R4 and R5).
 */
export function sendStopData(state: CoreState, out: Effect[]): void {
  const regency = state.regency.number
  const { durable, durableCertificate } = state.heights
  const locked = lockedInstances(state)
  const message: StopData = {
    kind: 'stop-data',
    regency,
    base: {
      height: durable,
      regency: durableCertificate?.regency ?? 0,
      digest: durableCertificate?.digest ?? NO_DIGEST,
      header: durableCertificate?.header ?? NO_DIGEST,
    },
    locks: locked.map(({ cid: height, regency: of, digest }): Lock => ({ height, regency: of, digest })),
  }
  state.regency.noteOwnStopData(state.time.nowMs)
  const proofs: readonly Certificate[] = durableCertificate === undefined ? locked : [durableCertificate, ...locked]
  out.push({ kind: 'send', to: [leader(state)], message, proofs })
}

/** Returns the locks to report in STOPDATA: those from earlier regencies, up to one window above the durable height. */
function lockedInstances(state: CoreState): readonly PreparedCertificate[] {
  const { instances, options } = state
  const { durable } = state.heights
  const locks: PreparedCertificate[] = []
  for (let height = durable + 1; height <= durable + options.window; height++) {
    const instance = instances.get(height)
    const lock = instance && lockWithData(state, instance)
    if (lock !== undefined) locks.push(lock)
  }
  return locks
}

/**
 * Returns an instance's newest lock from an earlier regency, considering only locks whose value and batches this
 * replica holds. It always holds them for the lock behind its own ACCEPT, because they were logged.
 */
function lockWithData(state: CoreState, { lock, ownAccept, values }: Instance): PreparedCertificate | undefined {
  return [lock, ownAccept?.lock].find(
    (one) => one !== undefined && one.regency < state.regency.number && isHeld(state, values.get(one.digest)),
  )
}

/**
 * Handles STOPDATA as the new leader. The leader sends SYNC once it has n - f STOPDATA whose claims are proven, and
 * holds the values and batches of all their locks.
 */
export function onStopData(state: CoreState, signed: Signed<StopData>, out: Effect[]): void {
  const { message, sender, proofs = [] } = signed
  const { options } = state
  if (message.regency < state.regency.number || leaderOf(options.view, message.regency) !== options.self) return
  if (message.regency === state.regency.number && state.regency.phase === 'normal') {
    // The sender missed the SYNC.
    if (state.regency.sync !== undefined) out.push({ kind: 'send', to: [sender], message: state.regency.sync })
    return
  }
  if (stopDataProblem(message, options) !== undefined || !isProven(message, proofs, options.firstHeight)) return
  const known = state.regency.stopData.get(sender)
  if (known !== undefined && known.message.regency > message.regency) return
  state.regency.noteStopData(signed)
  trySync(state, out)
}

/** Returns the locks reported in this regency's STOPDATA whose value or batches the leader still has to fetch. */
export function wantedLocks(state: CoreState): readonly Lock[] {
  if (state.regency.phase !== 'syncing' || !leads(state)) return []
  return [...state.regency.stopData.values()]
    .filter(({ message }) => message.regency === state.regency.number)
    .flatMap(({ message }) => message.locks)
    .filter((lock) => !isLockHeld(state, lock))
}

function isLockHeld(state: CoreState, { height, digest }: Lock): boolean {
  // A lock at or below the durable height needs no data, because that height is final. If the ledger has grown since
  // the leader sent its own STOPDATA, the SYNC may still bind the height. Peers then learn that it is final from the
  // leader's certificate (rule R9), and can fetch the block.
  if (height <= state.heights.durable) return true
  const instance: Instance | undefined = state.instances.get(height)
  return isHeld(state, instance?.values.get(digest))
}

/**
 * Sends the SYNC once n - f STOPDATA are ready, including the leader's own. A STOPDATA is ready when the leader holds
 * the data for all its locks above the durable height. So for every height that the SYNC binds, the leader can serve
 * either the value or the final block (rule R5).
 */
export function trySync(state: CoreState, out: Effect[]): void {
  const { options, quorum } = state
  const regency = state.regency.number
  if (
    state.regency.phase !== 'syncing' ||
    !leads(state) ||
    state.regency.sync !== undefined ||
    state.regency.syncedBefore
  )
    return
  if (!mayPromise(state, regency)) return
  if (wantedLocks(state).length > 0) scheduleFetch(state, out)
  const ready = [...state.regency.stopData.values()]
    .filter(({ message }) => message.regency === regency && message.locks.every((lock) => isLockHeld(state, lock)))
    .sort((a, b) => Number(b.sender === options.self) - Number(a.sender === options.self))
  if (ready.length < quorum.stopData || ready[0]?.sender !== options.self) return
  const stopData = ready.slice(0, quorum.stopData).sort((a, b) => a.sender - b.sender)
  const proofs = neededProofs(
    stopData.map(({ message }) => message),
    stopData.flatMap((signed) => signed.proofs ?? []),
    options.firstHeight,
  )
  const message: Sync = { kind: 'sync', regency, stopData, proofs }
  state.regency.noteOwnSync(message)
  logRegency(state, out)
  out.push({ kind: 'send', to: 'view', message })
}
