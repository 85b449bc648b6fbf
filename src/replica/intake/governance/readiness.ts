import { toHex, utf8 } from '../../../base/bytes.ts'
import { quorumOf } from '../../../consensus/index.ts'
import { type CandidateRecord, type CandidatesRecord, governanceKeys } from '../../../contracts/index.ts'
import type { SignedReady } from '../../../protocol/codec/peer-status.ts'
import { readyStatement } from '../../../protocol/codec/ready-statement.ts'
import { REPLICA_CLIENT, type ReplicaId } from '../../../protocol/types/index.ts'
import { tipRecord } from '../../common/tip-record.ts'
import type { Dependencies } from '../dependencies.ts'
import { replicaCall } from '../replica-call.ts'
import type { Submissions } from '../submissions.ts'
import { READINESS_RENEW_MS, READINESS_RESUBMIT_MS } from '../timing.ts'

export interface ReadinessModules extends Dependencies {
  readonly submissions: Submissions
}

/**
 * Runs the readiness handshake: a proposed key enters a view only once its replica has caught up and proven that it
 * holds the key (rule V4). That replica puts a signed statement in its status, and the members submit it to the
 * `governance` contract.
 *
 * Invariants:
 * - This replica issues a statement only while it is caught up.
 * - It submits each replica's statement at most once per `READINESS_RESUBMIT_MS`.
 */
export class Readiness {
  readonly #modules: ReadinessModules
  readonly #allCandidates: () => CandidatesRecord | undefined
  #own: { readonly key: string; readonly said: SignedReady } | undefined
  /** Monotonic time from which a replica's statement may be submitted, in ms. */
  readonly #carryMs = new Map<ReplicaId, number>()

  constructor(modules: ReadinessModules) {
    this.#modules = modules
    this.#allCandidates = tipRecord(modules.ledger, governanceKeys.candidates)
  }

  /**
   * Returns this replica's signed readiness statement. Returns `undefined` if the replica holds no proposed key, has no
   * blocks, has not caught up, or would have to abstain after joining.
   */
  statement(): SignedReady | undefined {
    const { keys, ledger, ordering } = this.#modules
    const replica = this.#modules.context.self
    const { header, hash } = ledger.tip()
    const key = this.#candidates(replica).find((one) => keys.signer(one.replica.consensusKey))?.replica.consensusKey
    const signer = key === undefined ? undefined : keys.signer(key)
    if (key === undefined || signer === undefined || header.height === 0 || !this.#isCaughtUp()) return undefined
    // A candidate that lost its disk would raise the quorum size without being able to vote. Rotating an existing
    // member's key has no such effect.
    if (ordering.cores.isLostCandidate) return undefined
    ordering.cores.noteReady()
    const known = this.#own
    if (known?.key === key && header.timeMs - known.said.timeMs < READINESS_RENEW_MS) return known.said
    const said = { height: header.height, timeMs: header.timeMs, header: hash }
    const signed = { ...said, signature: signer.sign(utf8(readyStatement({ replica, ...said }))) }
    this.#own = { key, said: signed }
    return signed
  }

  /**
   * Submits this replica's own statement if it is a member whose key is being rotated. In a single-replica network,
   * nobody else could.
   */
  check(): void {
    const said = this.#modules.ordering.cores.signer && this.statement()
    if (said !== undefined) this.heard(this.#modules.context.self, said)
  }

  /**
   * Submits a replica's readiness statement to `governance`, if an open proposal has a key for that replica and lacks a
   * recent statement. Only voters submit, at the pace set by `READINESS_RESUBMIT_MS`.
   */
  heard(replica: ReplicaId, { signature, ...said }: SignedReady): void {
    const { clock, ordering, submissions } = this.#modules
    const candidates = this.#candidates(replica)
    if (ordering.cores.signer === undefined || candidates.every((candidate) => isKnown(candidate, said))) return
    const nowMs = clock.monotonicMs()
    const carryMs =
      this.#carryMs.get(replica) ??
      (ordering.cores.core.status().leader === this.#modules.context.self ? nowMs : nowMs + READINESS_RESUBMIT_MS)
    this.#carryMs.set(replica, carryMs)
    if (nowMs < carryMs) return
    this.#carryMs.set(replica, nowMs + READINESS_RESUBMIT_MS)
    const args = { replica, ...said, signature: toHex(signature) }
    const call = replicaCall(this.#modules.context, submissions.timeMs, 'governance', 'ready', args)
    submissions.submit(call, { client: REPLICA_CLIENT }, () => undefined)
  }

  /**
   * Returns whether this replica is caught up. Its ledger must have reached the newest known view, and it must either
   * be a member of that view or have a status from a member. Also, at most f members may claim to be in a later view or
   * more than a window ahead, since that many could be lying.
   */
  #isCaughtUp(): boolean {
    const { execution, peering } = this.#modules
    const { genesis, self, views } = this.#modules.context
    const { id: view, replicas } = views.current.view
    const hearsMember = replicas.some(({ id }) => id === self || peering.peers.all.has(id))
    if (views.isOutdated || !hearsMember) return false
    const top = execution.chain.final + genesis.parameters.window
    const statuses = replicas.flatMap(({ id }) => peering.peers.all.get(id)?.status ?? [])
    const ahead = statuses.filter((status) => status.final > top || status.view > view)
    return ahead.length <= quorumOf(replicas.length).f
  }

  /** Returns the keys that open proposals would give a replica. */
  #candidates(replica: ReplicaId): readonly CandidateRecord[] {
    return (this.#allCandidates() ?? []).filter((candidate) => candidate.replica.id === replica)
  }
}

const isKnown = ({ ready }: CandidateRecord, { height, timeMs }: Omit<SignedReady, 'signature'>): boolean =>
  ready !== undefined && (ready.height >= height || timeMs - ready.timeMs < READINESS_RENEW_MS)
