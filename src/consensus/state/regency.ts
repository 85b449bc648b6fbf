import { assert } from '../../base/assert.ts'
import type {
  Digest,
  Height,
  Regency,
  ReplicaId,
  Signed,
  Stop,
  StopData,
  Sync,
  WalRecord,
} from '../../protocol/types/index.ts'
import type { Quorum } from '../quorum.ts'

/** The phase is `syncing` while the regency is installed but its SYNC has not arrived. */
export type Phase = 'normal' | 'syncing'

/** The clean-shutdown record, which a graceful shutdown appends to the log last. */
export type Mark = Extract<WalRecord, { kind: 'mark' }>

/** The values that the current regency must propose again, as determined by its SYNC. */
export interface Binding {
  readonly base: Height
  readonly top: Height
  readonly digests: ReadonlyMap<Height, Digest>
}

const nothingAbove = (base: Height): Binding => ({ base, top: base, digests: new Map() })

/**
 * Tracks the current regency, and the progress of the leader change that starts it (STOP, STOPDATA and SYNC).
 *
 * Invariants:
 * - `number` never decreases, so this replica never votes in an older regency again (rule R1).
 * - Except in regency 1, the phase is `normal` only once the SYNC has arrived. The SYNC binds a value at every height
 *   above `binding.base`, up to `binding.top`.
 * - `installedBy` is a quorum of STOPs for this regency or a higher one, or empty if they are unknown.
 * - `stopData` holds no message for an older regency.
 * - `mark` is cleared as soon as a regency is logged (rule D4).
 */
export class CurrentRegency {
  number: Regency
  phase: Phase
  /** When the current phase began, on the patience clock. */
  phaseSinceMs = 0
  /** Whether this regency has been recorded in the write-ahead log since this process started. */
  isLogged = false
  /** The previous run's clean-shutdown record. It is kept until this run logs a regency (rule D4). */
  mark: Mark | undefined
  installedBy: readonly Signed<Stop>[] = []
  /** The latest STOPDATA from each member, kept only for regencies that this replica leads. */
  readonly stopData = new Map<ReplicaId, Signed<StopData>>()
  /** Time at which this replica last sent its own STOPDATA. */
  stopDataSentMs = Number.NEGATIVE_INFINITY
  /** This regency's SYNC, and its signed form. A leader that has just created the SYNC has no `signedSync` yet. */
  sync: Sync | undefined
  signedSync: Signed<Sync> | undefined
  /** Whether this replica already sent this regency's SYNC before a graceful restart. */
  syncedBefore: boolean
  binding: Binding
  /** Set if the leader equivocated (`evidence`) or proposed an invalid value (`refused`). */
  leaderAtFault: 'evidence' | 'refused' | undefined

  /** @param base the height just before the view's first */
  constructor(number: Regency, base: Height, mark: Mark | undefined) {
    this.number = number
    this.phase = number > 1 ? 'syncing' : 'normal'
    this.mark = mark
    this.syncedBefore = mark?.synced ?? false
    this.binding = nothingAbove(base)
  }

  /** Enters a higher regency, and waits for its SYNC. */
  enter(number: Regency, installedBy: readonly Signed<Stop>[], final: Height, patienceMs: number): void {
    assert(number > this.number, 'the regency only grows')
    this.number = number
    this.phase = 'syncing'
    this.phaseSinceMs = patienceMs
    this.isLogged = false
    this.installedBy = installedBy
    this.sync = undefined
    this.signedSync = undefined
    this.syncedBefore = false
    this.binding = nothingAbove(final)
    this.leaderAtFault = undefined
    for (const [sender, { message }] of this.stopData) if (message.regency < number) this.stopData.delete(sender)
  }

  /** Resumes normal operation with the SYNC of this regency. */
  open(signed: Signed<Sync>, binding: Binding, patienceMs: number): void {
    assert(this.phase === 'syncing' && signed.message.regency === this.number, 'one SYNC opens its own regency')
    this.phase = 'normal'
    this.phaseSinceMs = patienceMs
    this.sync = signed.message
    this.signedSync = signed
    this.binding = binding
    this.leaderAtFault = undefined
  }

  noteLogged(): void {
    this.isLogged = true
    this.mark = undefined
  }

  noteStopData(signed: Signed<StopData>): void {
    this.stopData.set(signed.sender, signed)
  }

  noteOwnStopData(nowMs: number): void {
    this.stopDataSentMs = nowMs
  }

  noteOwnSync(sync: Sync): void {
    assert(this.sync === undefined && !this.syncedBefore, 'a leader sends one SYNC per regency')
    this.sync = sync
  }

  blame(fault: 'evidence' | 'refused'): void {
    this.leaderAtFault = fault
  }

  audit(quorum: Quorum): void {
    const { binding, installedBy, number, phase, sync } = this
    assert(phase === 'syncing' || number === 1 || sync?.regency === number, 'an open regency has its SYNC')
    assert(phase === 'normal' || binding.digests.size === 0, 'only a SYNC binds values')
    assert(binding.digests.size === binding.top - binding.base, 'a SYNC binds heights without a gap')
    for (const height of binding.digests.keys()) {
      assert(height > binding.base && height <= binding.top, 'a SYNC binds only heights above its base')
    }
    const installers = new Set(
      installedBy.filter(({ message }) => message.regency >= number).map(({ sender }) => sender),
    )
    assert(installedBy.length === 0 || installers.size >= quorum.votes, 'a quorum of STOPs installs a regency')
    for (const { message } of this.stopData.values()) assert(message.regency >= number, 'old STOPDATA is dropped')
    assert(
      this.mark === undefined || !this.isLogged,
      'the clean-shutdown record must be dropped once a regency is logged',
    )
  }
}
