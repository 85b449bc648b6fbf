import type { CoreClient } from '../../client/index.ts'
import type { Change, ReplicaRecord } from '../../contracts/governance/model.ts'
import type { NodeStatus } from '../../node/api/index.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'
import { fewerFaults, phraseText } from '../proposals/index.ts'
import type { Say } from '../reporting/index.ts'
import type { ProposedChange } from './founding/admission.ts'
import { reportedReleases } from './versions.ts'

type Changes = readonly (Change | ProposedChange)[]

const idsOf = (changes: Changes, kind: 'remove' | 'rotate'): readonly number[] =>
  changes.flatMap((it) => (it.kind === kind ? [it.replica] : []))

const changesReplicas = (changes: Changes): boolean => changes.some(({ kind }) => kind === 'add' || kind === 'remove')

function outcomeOf(replicas: readonly ReplicaRecord[], changes: Changes) {
  const staying = replicas.filter(({ id }) => !idsOf(changes, 'remove').includes(id))
  return { staying, count: staying.length + changes.filter(({ kind }) => kind === 'add').length }
}

/**
 * Returns a warning if a proposal would leave too few voting replicas for a quorum. A replica that is added or gets a
 * new key counts as voting, because the proposal waits for it (rule V4).
 * @param states a member counts as not voting if any of these replicas reports it so
 */
function stallWarnings(
  replicas: readonly ReplicaRecord[],
  changes: Changes,
  states: readonly NodeStatus[],
): readonly string[] {
  const { staying, count } = outcomeOf(replicas, changes)
  // Do not warn about a view without replicas, because the contract refuses it anyway.
  if (count === 0) return []
  const { votes } = quorumOf(count)
  const isSilent = (id: number): boolean => states.some((it) => it.silentMembers.some(({ replica }) => replica === id))
  const silent = staying.filter(({ id }) => isSilent(id) && !idsOf(changes, 'rotate').includes(id))
  if (count - silent.length >= votes) return []
  const names = silent.map(({ organization }) => organization).join(', ')
  return [
    `warning: the network would stop, because it would need ${votes} of ${count} replicas, and these are not voting: ${names}`,
  ]
}

/** Returns warnings if a proposal would make the network tolerate fewer faults, or stop it. */
export function toleranceWarnings(
  replicas: readonly ReplicaRecord[],
  changes: Changes,
  states: readonly NodeStatus[],
): readonly string[] {
  const { count } = outcomeOf(replicas, changes)
  const fewer = count === 0 ? [] : fewerFaults(replicas.length, count)
  return [...fewer.map((it) => `warning: ${phraseText(it)}`), ...stallWarnings(replicas, changes, states)]
}

/** Asks the replicas whether a proposal would stop the network. No description says so, because it cannot be proven. */
export async function reportedStalls(
  replicas: readonly ReplicaRecord[],
  changes: Changes,
  urls: readonly string[],
): Promise<readonly string[]> {
  return changesReplicas(changes) ? stallWarnings(replicas, changes, await reportedReleases(urls)) : []
}

export async function sayTolerance(
  client: CoreClient,
  changes: Changes,
  urls: readonly string[],
  say: Say,
): Promise<void> {
  if (!changesReplicas(changes)) return
  const states = await reportedReleases(urls)
  const { replicas } = await client.query('governance', 'view', {})
  for (const warning of toleranceWarnings(replicas, changes, states)) say(warning)
}
