import { EtalonError } from '../../base/errors.ts'
import { compareVersions } from '../../contracts/engine/next-version.ts'
import type { Change, ProposalRecord } from '../../contracts/governance/model.ts'
import { changedBounds, changedReplicas, observerChangeOf } from '../../contracts/governance/model.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'
import { detailsOf } from './details.ts'
import type { Facts } from './facts.ts'
import { type Phrase, phrase } from './phrases.ts'
import { isKnownChange, summaryOf } from './summary.ts'

/** What a proposal does. The command line and the dashboard show the same description. */
export interface ProposalDescription {
  /** One entry for each change, in order. */
  readonly changes: readonly { readonly summary: Phrase; readonly details: readonly Phrase[] }[]
  /** The effect on the quorum, if the proposal adds or removes replicas. */
  readonly quorum: Phrase | undefined
  /** What a voter should confirm with somebody. */
  readonly warnings: readonly Phrase[]
}

/**
 * Describes a proposal by its changes. The title plays no part, because the proposer may write anything there.
 * @param facts the current state. Leave it out for a proposal that is no longer open: today's values are not the ones
 * that it met, and nothing is left to confirm
 */
export function describeProposal(
  { changes, organization: proposer }: Pick<ProposalRecord, 'changes' | 'organization'>,
  facts?: Facts,
): ProposalDescription {
  const described: ProposalDescription['changes'][number][] = []
  const warnings: Phrase[] = []
  let met = facts
  for (const change of changes) {
    if (isKnownChange(change)) {
      described.push({ summary: summaryOf(change), details: detailsOf(change, met) })
      warnings.push(...warningsOf(change, proposer, met))
      met = met && factsAfter(met, change)
    } else {
      const details = [phrase('unknownChange', { change: JSON.stringify(change) })]
      described.push({ summary: phrase('unknown'), details })
      warnings.push(phrase('confirmUnknown'))
    }
  }
  if (facts === undefined) return { changes: described, quorum: undefined, warnings: [] }
  const effect = quorumEffect(facts, changes.filter(isKnownChange))
  const distinct = new Map([...warnings, ...effect.warnings].map((it) => [JSON.stringify(it), it]))
  return { changes: described, quorum: effect.quorum, warnings: [...distinct.values()] }
}

/** Applies a change, so that a later change of the same proposal is compared with the values that it will meet. */
function factsAfter(facts: Facts, change: Change): Facts {
  const { view, organizations, contracts } = facts
  switch (change.kind) {
    case 'add':
      return { ...facts, view: { ...view, replicas: [...view.replicas, change.replica] } }
    case 'rotate': {
      const { replica: id, consensusKey } = change
      const replicas = view.replicas.map((it) => (it.id === id ? { ...it, consensusKey } : it))
      return { ...facts, view: { ...view, replicas } }
    }
    case 'bounds':
      return { ...facts, view: { ...view, bounds: changedBounds(view.bounds, [change]) } }
    case 'admit':
    case 'roles': {
      const name = change.kind === 'admit' ? change.name : organizations.get(change.organization)?.name
      if (name === undefined) return facts
      return { ...facts, organizations: new Map(organizations).set(change.organization, { name, roles: change.roles }) }
    }
    case 'parameters': {
      const contract = contracts.get(change.contract)
      if (contract === undefined || observerChangeOf(change) !== undefined) return facts
      return { ...facts, contracts: new Map(contracts).set(change.contract, { ...contract, settings: change.values }) }
    }
    default:
      return facts
  }
}

function warningsOf(change: Change, proposer: string, facts: Facts | undefined): readonly Phrase[] {
  if (change.kind === 'expel') return [phrase('confirmExpulsion', { organization: change.organization })]
  // Warn even if the organization itself proposes a new admin, because a thief of its key can do that.
  if (change.kind === 'replace-admin') return [phrase('confirmAdmin', { organization: change.organization })]
  if (change.kind === 'contract') return olderVersion(change, facts)
  const organization = keyOwnerOf(change, facts)
  return organization === undefined || organization === proposer
    ? []
    : [phrase('confirmKey', { proposer, organization })]
}

/** Returns warnings if a version is older than the one that runs, or than an approved one that would run before it. */
export function olderVersion(
  { contract, version, from }: Extract<Change, { readonly kind: 'contract' }>,
  facts: Facts | undefined,
): readonly Phrase[] {
  const { version: running = version, pending = [] } = facts?.contracts.get(contract) ?? {}
  const earlier = pending.filter((it) => it.from < from).map((it) => it.version)
  const newer = [running, ...earlier].find((it) => compareVersions(it, version) > 0)
  if (newer === undefined) return []
  const limits = contract === 'identity' && version === '2.0.0' ? [phrase('limitsStay')] : []
  return [phrase('olderVersion', { contract, version, newer }), ...limits]
}

/**
 * Refuses a switch back to pki 2.0.0. Later versions keep a key's counters where it does not look, so it would accept
 * replayed records.
 * @throws EtalonError `org/unsafe-version`
 */
export function refuseUnsafeVersion(change: Change, facts: Facts | undefined): void {
  if (change.kind !== 'contract' || change.contract !== 'pki' || change.version !== '2.0.0') return
  if (olderVersion(change, facts).length === 0) return
  throw new EtalonError(
    'org/unsafe-version',
    'after a vote back, pki 2.0.0 would accept records that are already anchored',
  )
}

/** Returns the organization in whose name a change introduces a key, if it introduces one. */
function keyOwnerOf(change: Change, facts: Facts | undefined): string | undefined {
  if (change.kind === 'admit') return change.organization
  if (change.kind === 'add') return change.replica.organization
  if (change.kind === 'rotate') return facts?.view.replicas.find(({ id }) => id === change.replica)?.organization
  const vote = observerChangeOf(change)
  return vote !== undefined && 'addObserver' in vote ? vote.addObserver.organization : undefined
}

function quorumEffect({ view }: Facts, changes: readonly Change[]): Omit<ProposalDescription, 'changes'> {
  const outcome = changedReplicas(view.replicas, changes)
  const count = (kind: Change['kind']): number => changes.filter((change) => change.kind === kind).length
  const [nBefore, n] = [view.replicas.length, view.replicas.length + count('add') - count('remove')]
  // Warn even about a proposal that is void now. Another one may make it possible again, and the vote would count.
  const warnings = n < 1 ? [] : fewerFaults(nBefore, n)
  if ('problem' in outcome) return { quorum: phrase('impossible'), warnings }
  if (count('add') + count('remove') === 0) return { quorum: undefined, warnings }
  const [{ f: fBefore, votes: votesBefore }, { f, votes }] = [quorumOf(nBefore), quorumOf(n)]
  const values = { n, f, votes, nBefore, fBefore, votesBefore }
  return { quorum: phrase(n === nBefore ? 'quorumStays' : 'quorumChanges', values), warnings }
}

/** Returns a warning if `n` replicas tolerate fewer faults than `nBefore`. */
export function fewerFaults(nBefore: number, n: number): readonly Phrase[] {
  const [fBefore, f] = [quorumOf(nBefore).f, quorumOf(n).f]
  return f < fBefore ? [phrase('fewerFaults', { f, n, fBefore, nBefore })] : []
}
