import { existsSync } from 'node:fs'
import { EtalonError, usage } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import type { ViewRecord } from '../../contracts/governance/model.ts'
import { type ObserverRecord, observerProposal } from '../../contracts/governance/model.ts'
import { observerId } from '../../protocol/types/observer.ts'
import type { ProposedChange } from './founding/admission.ts'
import { type ReplicaPart, readReplicaPart } from './founding/public-part.ts'
import { allPages, runsGovernance } from './governance.ts'

/** Builds the changes that admit and remove observers. */

/** Returns the observers with their replica ids. A network has none before governance 2.5.0. */
export async function observersOf(client: CoreClient): Promise<readonly (ObserverRecord & { replica: number })[]> {
  if (!(await runsGovernance(client, '2.5.0'))) return []
  const listed = await client.query('governance', 'observers', {})
  const replicas = listed.length === 0 ? [] : await allReplicas(client)
  // A demoted voter keeps its replica id.
  const numberOf = (peerId: string): number => replicas.findLast((it) => it.peerId === peerId)?.id ?? observerId(peerId)
  return listed.map((observer) => ({ replica: numberOf(observer.peerId), ...observer }))
}

async function allReplicas(client: CoreClient): Promise<ViewRecord['replicas']> {
  const views = await allPages<ViewRecord, number>(
    (page) => client.query('governance', 'views', page),
    ({ id }) => id,
  )
  return views.flatMap(({ replicas }) => replicas)
}

async function needObservers(client: CoreClient): Promise<void> {
  if (await runsGovernance(client, '2.5.0')) return
  const remedy = 'Upgrade all replicas, and then run `etalon org propose contract governance 2.5.0`.'
  throw new EtalonError('org/needs-governance', 'observers need governance 2.5.0', { remedy })
}

/**
 * Builds the changes that add an observer.
 * @param given the path of a public key file, or the number of a replica, which is demoted if it is still a voter
 */
export async function observerAddition(client: CoreClient, given: string): Promise<readonly ProposedChange[]> {
  const { organization, peerId } = await identify(client, given)
  const { replicas } = await client.query('governance', 'view', {})
  const removals = replicas
    .filter((it) => it.peerId === peerId)
    .map(({ id }) => ({ kind: 'remove' as const, replica: id }))
  return [...removals, observerProposal({ addObserver: { organization, peerId } })]
}

/**
 * Builds the change that removes an observer.
 * @param given the path of a public key file, or the number of an observer or a former voter
 */
export async function observerRemoval(client: CoreClient, given: string): Promise<ProposedChange> {
  const { peerId } = await identify(client, given)
  return observerProposal({ removeObserver: { peerId } })
}

async function identify(client: CoreClient, given: string): Promise<Omit<ReplicaPart, 'consensusKey'>> {
  const part = /^[0-9]+$/.test(given) && !existsSync(given) ? undefined : readReplicaPart(given)
  await needObservers(client)
  const found =
    part ??
    (await observersOf(client)).find(({ replica }) => replica === Number(given)) ??
    (await allReplicas(client)).find(({ id }) => id === Number(given))
  if (found !== undefined) return found
  throw usage(
    `no observer or replica has the number ${given}`,
    'Use a number from `etalon org list`, or a public.json.',
  )
}
