import { type CandidatesRecord, governanceKeys, type ProposalRecord } from '../../contracts/governance/model.ts'
import type { StateReader } from '../../protocol/ports.ts'
import type { ReplicaId, View } from '../../protocol/types/index.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'
import { expulsionOf } from '../common/expulsion.ts'
import { readRecord } from '../common/view-schedule.ts'

/** A replica that an open proposal names, and what the organizations have decided about it so far. */
export interface Candidate {
  readonly id: ReplicaId
  readonly peerId: string
  /** Whether a quorum has approved the proposal, and it has not expired (rule V4). */
  readonly isApproved: boolean
  /**
   * Whether its proposer has been expelled. Checking the candidate's own organization is not enough, because a proposer
   * can submit its own key under another organization's name.
   */
  readonly isOrphan: boolean
  readonly expiresMs: number
}

/**
 * Returns the candidates in a final state. It counts the approvals as `governance` does.
 * @param electorate the newest scheduled view, whose organizations have a vote
 * @param timeMs the block time of the state. An expired proposal stays in the state until the next one is made
 */
export function candidatesIn(state: StateReader, electorate: View, timeMs: number): readonly Candidate[] {
  const voters = new Set(electorate.replicas.map(({ organization }) => organization))
  const listed = readRecord<CandidatesRecord>(state.get(governanceKeys.candidates)) ?? []
  return listed.flatMap(({ proposal, replica: { id, peerId } }) => {
    const record = readRecord<ProposalRecord>(state.get(governanceKeys.proposal(proposal)))
    if (record === undefined) return []
    const { approvals, expiresMs, organization } = record
    const hasQuorum = approvals.filter((it) => voters.has(it)).length >= quorumOf(voters.size).votes
    const isOrphan = expulsionOf(state, organization) !== undefined
    return { id, peerId, isApproved: hasQuorum && timeMs <= expiresMs, isOrphan, expiresMs }
  })
}
