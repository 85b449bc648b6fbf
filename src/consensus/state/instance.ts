import { assert } from '../../base/assert.ts'
import type {
  Accept,
  Digest,
  FinalityCertificate,
  Height,
  PreparedCertificate,
  Regency,
  Value,
  Write,
} from '../../protocol/types/index.ts'
import type { ExecutedHeight } from '../interface.ts'
import type { Quorum } from '../quorum.ts'
import { VoteTable } from '../votes.ts'
import type { Shared } from './shared.ts'

/**
 * A WRITE that this replica sent. It is remembered so that the replica never sends a different one in the same regency.
 */
export interface OwnWrite {
  readonly regency: Regency
  readonly digest: Digest
}

/** An ACCEPT that this replica sent, either explicitly or implied by its ACCEPT for a higher height. */
export interface OwnAccept extends OwnWrite {
  readonly header: Digest
  /** Header hash of the previous block. Absent for the first height of a view. */
  readonly previous: Digest | undefined
  readonly lock: PreparedCertificate
}

/** A proposal, with its signed bytes unless this replica made it. */
export interface Proposal {
  readonly digest: Digest
  readonly carried?: Uint8Array
  /** Whether its timestamp was within the allowed clock drift when it arrived (rule L7). */
  readonly timely: boolean
}

export type Instance = Shared<OpenInstance>

/**
 * The consensus state of one height that is not yet in the ledger: its proposals, votes, lock and execution result.
 *
 * Invariants:
 * - This replica sends at most one WRITE and one ACCEPT per regency (rules N2a and N5).
 * - `lock` is a quorum of WRITEs for this height, and is replaced only by one from a higher regency (rule N3).
 * - `ownAccept` is backed by a lock with the same regency and value. `lock` is that lock or a newer one.
 * - Neither this replica's votes nor the lock are ahead of the current regency.
 * - `certificate` never changes once it is set.
 * - At most one of `executed` and `executing` is set.
 */
export class OpenInstance {
  readonly height: Height
  /** The first proposal received for this height in each regency. */
  readonly proposals = new Map<Regency, Proposal>()
  /** Values by digest: proposed, fetched or restored. */
  readonly values = new Map<Digest, Value>()
  /**
   * Digests of the values whose batches exceeded a proposal bound. An entry remains after the batches are dropped (rule
   * N1a).
   */
  readonly oversized = new Set<Digest>()
  readonly writes = new VoteTable<Write>()
  readonly accepts = new VoteTable<Accept>()
  ownWrite: OwnWrite | undefined
  ownAccept: OwnAccept | undefined
  /**
   * The prepared certificate (a quorum of WRITEs) from the highest regency in which this replica locked this height.
   */
  lock: PreparedCertificate | undefined
  /** The finality certificate, which decides this height and all earlier ones. */
  certificate: FinalityCertificate | undefined
  /** The result of executing this height on top of the earlier blocks. */
  executed: ExecutedHeight | undefined
  /** The pending request for execution. */
  executing: { readonly token: number; readonly digest: Digest } | undefined
  /** When the last new proposal, vote or certificate arrived, and when this replica last resent its own messages. */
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
   * Drops the proposals from regencies before `below`. A value is kept only if a remaining proposal, one of this
   * replica's votes, the lock, the certificate or an execution refers to it.
   *
   * In an idle network, an instance can stay open across many regencies. Without this clean-up, a faulty leader could
   * pin more batches in memory each time it leads.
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

  /** Records this replica's ACCEPT. The executed value must be the locked one. */
  accept(previous: Digest | undefined): OwnAccept {
    const { executed, lock } = this
    assert(lock !== undefined && executed?.digest === lock.digest, 'a replica accepts what it has locked and executed')
    assert(lock.regency > (this.ownAccept?.regency ?? 0), 'a replica sends one ACCEPT per height and regency')
    this.ownAccept = { regency: lock.regency, digest: lock.digest, header: executed.header, previous, lock }
    return this.ownAccept
  }

  /** Restores an ACCEPT from the log, unless one from a later regency is already known. */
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

  /** @param block the execution result, or `undefined` to discard it */
  endExecution(block: ExecutedHeight | undefined): void {
    this.executing = undefined
    this.executed = block
  }

  noteNews(nowMs: number): void {
    this.newsMs = nowMs
  }

  /** Resets the resend backoff, because a new vote from another replica shows that the instance is making progress. */
  noteVote(nowMs: number): void {
    this.newsMs = nowMs
    this.resends = 0
  }

  noteResent(nowMs: number): void {
    this.resentMs = nowMs
    this.resends += 1
  }

  audit(currentRegency: Regency, quorum: Quorum): void {
    const { executed, lock, ownAccept, ownWrite } = this
    for (const vote of [ownWrite, ownAccept, lock]) {
      assert((vote?.regency ?? 0) <= currentRegency, 'no vote or lock is ahead of the regency')
    }
    for (const proof of [lock, this.certificate]) {
      assert(proof === undefined || proof.signatures.length >= quorum.votes, 'a certificate has a quorum of votes')
    }
    if (ownAccept !== undefined) {
      const { regency, digest } = ownAccept.lock
      assert(regency === ownAccept.regency && digest === ownAccept.digest, 'an ACCEPT must match its lock')
      assert(regency <= (lock?.regency ?? 0), 'an accepted height stays locked')
    }
    assert(executed === undefined || this.executing === undefined, 'a height is executed once')
    assert((executed?.height ?? this.height) === this.height, 'a result belongs to its height')
  }
}
