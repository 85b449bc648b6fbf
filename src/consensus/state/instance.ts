import { assert } from '../../base/assert.js'
import type {
  Accept,
  Digest,
  FinalityCertificate,
  Height,
  PreparedCertificate,
  Regency,
  Value,
  Write,
} from '../../protocol/types/index.js'
import type { ExecutedHeight } from '../interface.js'
import type { Quorum } from '../quorum.js'
import { VoteTable } from '../votes.js'
import type { Shared } from './shared.js'

/** A WRITE of this replica. Kept, so that it never sends another one in the same regency. */
export interface OwnWrite {
  readonly regency: Regency
  readonly digest: Digest
}

/** An ACCEPT of this replica, sent or implied by a higher one. */
export interface OwnAccept extends OwnWrite {
  readonly header: Digest
  /** Header of the block below. Absent for the first height of a view. */
  readonly previous: Digest | undefined
  readonly lock: PreparedCertificate
}

/** A proposal, with its signed bytes unless this replica made it. */
export interface Proposal {
  readonly digest: Digest
  readonly carried?: Uint8Array
  /** Whether its time was within the drift bound on arrival (rule L7). */
  readonly timely: boolean
}

export type Instance = Shared<OpenInstance>

/**
 * The consensus instance of an open height.
 *
 * Invariants:
 * - This replica sends at most one WRITE and one ACCEPT per regency (rules N2a and N5).
 * - `lock` is a quorum of WRITEs for this height, and only one of a higher regency replaces it (rule N3).
 * - `ownAccept` rests on a lock of its regency for its value. `lock` is that one or a newer one.
 * - Neither a vote nor a lock is ahead of the regency in force.
 * - `certificate` never changes.
 * - An instance is executed, or waits for its execution, but not both.
 */
export class OpenInstance {
  readonly height: Height
  /** The first proposal of each regency. */
  readonly proposals = new Map<Regency, Proposal>()
  /** Values by digest: proposed, fetched or restored. */
  readonly values = new Map<Digest, Value>()
  /** Those of the values whose batches exceeded a bound. The mark stays when the batches are dropped (rule N1a). */
  readonly oversized = new Set<Digest>()
  readonly writes = new VoteTable<Write>()
  readonly accepts = new VoteTable<Accept>()
  ownWrite: OwnWrite | undefined
  ownAccept: OwnAccept | undefined
  /** The prepared certificate of the highest regency. */
  lock: PreparedCertificate | undefined
  /** Decides this height and all below. */
  certificate: FinalityCertificate | undefined
  /** Result of the execution on the blocks below. */
  executed: ExecutedHeight | undefined
  /** The pending request for execution. */
  executing: { readonly token: number; readonly digest: Digest } | undefined
  /** Time of the last news about the instance, and time at which this replica last resent its own messages. */
  newsMs: number
  resentMs: number
  resends = 0

  constructor(height: Height, nowMs: number) {
    this.height = height
    this.newsMs = nowMs
    this.resentMs = nowMs
  }

  hold(value: Value): void {
    this.values.set(value.digest, value)
  }

  noteOversized(digest: Digest): void {
    this.oversized.add(digest)
  }

  noteProposal(regency: Regency, proposal: Proposal): void {
    this.proposals.set(regency, proposal)
  }

  /**
   * Forgets the proposals of the regencies below this one, and their values unless a vote or a result rests on them. In
   * an idle network no block ends their instances, so a leader could otherwise pin more batches in each of its regencies.
   */
  forgetProposals(below: Regency): void {
    const { proposals, values, ownWrite, lock, ownAccept, certificate, executed, executing } = this
    for (const regency of proposals.keys()) if (regency < below) proposals.delete(regency)
    const users = [ownWrite, lock, ownAccept, certificate, executed, executing, ...proposals.values()]
    for (const digest of values.keys()) if (!users.some((user) => user?.digest === digest)) values.delete(digest)
    for (const digest of this.oversized) if (!values.has(digest)) this.oversized.delete(digest)
  }

  noteOwnWrite(write: OwnWrite): void {
    assert(write.regency > (this.ownWrite?.regency ?? 0), 'a replica sends one WRITE per height and regency')
    this.ownWrite = write
  }

  lockOn(certificate: PreparedCertificate): void {
    assert(certificate.cid === this.height, 'a lock belongs to its height')
    assert(certificate.regency > (this.lock?.regency ?? 0), 'only a newer lock replaces a lock')
    this.lock = certificate
  }

  /** Accepts the executed value, which is the locked one. */
  accept(previous: Digest | undefined): OwnAccept {
    const { executed, lock } = this
    assert(lock !== undefined && executed?.digest === lock.digest, 'a replica accepts what it has locked and executed')
    assert(lock.regency > (this.ownAccept?.regency ?? 0), 'a replica sends one ACCEPT per height and regency')
    this.ownAccept = { regency: lock.regency, digest: lock.digest, header: executed.header, previous, lock }
    return this.ownAccept
  }

  /** Takes an ACCEPT from the log, unless a newer one is known. */
  restoreAccept(accept: OwnAccept, value: Value | undefined): void {
    if (this.ownAccept !== undefined && this.ownAccept.regency > accept.regency) return
    this.ownAccept = accept
    this.lock = accept.lock
    if (value?.digest === accept.digest) this.hold(value)
  }

  certify(certificate: FinalityCertificate): void {
    assert(certificate.cid === this.height && this.certificate === undefined, 'a height is decided once')
    this.certificate = certificate
  }

  beginExecution(token: number, digest: Digest): void {
    assert(this.executed === undefined && this.executing === undefined, 'an old result is dropped before a new one')
    this.executing = { token, digest }
  }

  /** @param block the result, or nothing if the result is void */
  endExecution(block: ExecutedHeight | undefined): void {
    this.executing = undefined
    this.executed = block
  }

  noteNews(nowMs: number): void {
    this.newsMs = nowMs
  }

  /** A new vote of another replica shows that the instance is alive, so repetitions begin with their shortest pause. */
  noteVote(nowMs: number): void {
    this.newsMs = nowMs
    this.resends = 0
  }

  noteResent(nowMs: number): void {
    this.resentMs = nowMs
    this.resends += 1
  }

  audit(inForce: Regency, quorum: Quorum): void {
    const { executed, lock, ownAccept, ownWrite } = this
    for (const vote of [ownWrite, ownAccept, lock]) {
      assert((vote?.regency ?? 0) <= inForce, 'no vote or lock is ahead of the regency')
    }
    for (const proof of [lock, this.certificate]) {
      assert(proof === undefined || proof.signatures.length >= quorum.votes, 'a certificate has a quorum of votes')
    }
    if (ownAccept !== undefined) {
      const { regency, digest } = ownAccept.lock
      assert(regency === ownAccept.regency && digest === ownAccept.digest, 'an ACCEPT rests on its lock')
      assert(regency <= (lock?.regency ?? 0), 'an accepted height stays locked')
    }
    assert(executed === undefined || this.executing === undefined, 'a height is executed once')
    assert((executed?.height ?? this.height) === this.height, 'a result belongs to its height')
  }
}
