import type { EtalonClient } from '../../client/index.js'
import type { Change, ReplicaRecord } from '../../contracts/governance/records.js'
import { quorumOf } from '../../protocol/types/quorum.js'
import type { Say } from '../progress.js'
import type { ProposedChange } from './founding/admission.js'
import type { ReplicaState } from './replica-states.js'
import { reportedReleases } from './versions.js'

const faults = (count: number): string => (count === 1 ? '1 faulty replica' : `${count} faulty replicas`)

/**
 * Returns warnings if a proposal would make the network tolerate fewer faults, or leave too few voting replicas for a
 * quorum. A replica that is added or gets a new key counts as voting, because the proposal waits for it (rule V4).
 * @param states a member counts as not voting if any of these replicas reports it so
 */
export function toleranceWarnings(
  replicas: readonly ReplicaRecord[],
  changes: readonly (Change | ProposedChange)[],
  states: readonly ReplicaState[],
): readonly string[] {
  const idsOf = (kind: 'remove' | 'rotate') => changes.flatMap((it) => (it.kind === kind ? [it.replica] : []))
  const staying = replicas.filter(({ id }) => !idsOf('remove').includes(id))
  const count = staying.length + changes.filter(({ kind }) => kind === 'add').length
  // Do not warn about a view without replicas, because the contract refuses it anyway.
  if (count === 0) return []
  const [before, after] = [quorumOf(replicas.length), quorumOf(count)]
  const warnings: string[] = []
  if (after.f < before.f)
    warnings.push(
      `warning: the network would tolerate ${faults(after.f)} of ${count}, instead of ${before.f} of ${before.n}`,
    )
  const isSilent = (id: number): boolean => states.some((it) => it.silentMembers.some(({ replica }) => replica === id))
  const silent = staying.filter(({ id }) => isSilent(id) && !idsOf('rotate').includes(id))
  if (count - silent.length < after.votes) {
    const names = silent.map(({ organization }) => organization).join(', ')
    warnings.push(
      `warning: the network would stop, because it would need ${after.votes} of ${count} replicas, and these are not voting: ${names}`,
    )
  }
  return warnings
}

export async function sayTolerance(
  client: EtalonClient,
  changes: readonly (Change | ProposedChange)[],
  urls: readonly string[],
  say: Say,
): Promise<void> {
  if (!changes.some(({ kind }) => kind === 'add' || kind === 'remove')) return
  const states = await reportedReleases(urls)
  const { replicas } = await client.query('governance', 'view', {})
  for (const warning of toleranceWarnings(replicas, changes, states)) say(warning)
}
