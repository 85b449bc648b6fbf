import { DAY_MS } from '../../base/units.ts'
import type { Change, NewAdmin, ReplicaRecord } from '../../contracts/governance/model.ts'
import { observerChangeOf } from '../../contracts/governance/model.ts'
import type { Facts } from './facts.ts'
import { type Phrase, type PhraseValue, phrase } from './phrases.ts'
import { defaultSettings, valuesChanged, valuesSet } from './settings-changes.ts'
import { rolesValue } from './summary.ts'

type Of<Kind extends Change['kind']> = Extract<Change, { readonly kind: Kind }>

/**
 * Lists what the summary of a known change leaves out.
 * @param facts the state that the change would meet. Without it, old values are left out
 */
export function detailsOf(change: Change, facts: Facts | undefined): readonly Phrase[] {
  switch (change.kind) {
    case 'add': {
      const { organization, consensusKey: key, peerId } = change.replica
      const keys = [phrase('consensusKey', { key }), phrase('peerId', { peerId })]
      return [...named(organization, facts), ...addressesOf(change.replica), ...keys]
    }
    case 'remove': {
      const replica = facts?.view.replicas.find(({ id }) => id === change.replica)
      return replica === undefined ? [] : [...named(replica.organization, facts), ...addressesOf(replica)]
    }
    case 'rotate': {
      const replica = facts?.view.replicas.find(({ id }) => id === change.replica)
      if (replica === undefined) return [phrase('consensusKey', { key: change.consensusKey })]
      return [...named(replica.organization, facts), changed(phrase('key'), replica.consensusKey, change.consensusKey)]
    }
    case 'bounds': {
      const { kind: _, ...bounds } = change
      if (facts === undefined) return valuesSet(bounds)
      return valuesChanged({ ...facts.view.bounds }, { ...facts.view.bounds, ...bounds })
    }
    case 'admit':
      return [adminOf(change.admin)]
    case 'expel':
      return named(change.organization, facts)
    case 'roles':
      return [...named(change.organization, facts), ...rolesChanged(change, facts)]
    case 'parameters':
      return parameterDetails(change, facts)
    case 'contract':
    case 'code': {
      const before = facts?.contracts.get(change.contract)?.version
      const version = before === undefined ? [] : [changed(phrase('version'), before, change.version)]
      return [...version, phrase('hash', { code: change.code }), ...pendingOf(change.contract, facts)]
    }
    case 'retire':
    case 'cancel-switch': {
      const version = facts?.contracts.get(change.contract)?.version
      return [...(version === undefined ? [] : [phrase('running', { version })]), ...pendingOf(change.contract, facts)]
    }
    case 'replace-admin':
      return [...named(change.organization, facts), adminOf(change.admin), delayOf(change.delayMs)]
    case 'keep-admins': {
      const takeover = facts?.takeovers.find(({ organization }) => organization === change.organization)
      const cancelled = takeover === undefined ? [] : [phrase('cancelledAdmin', { ...takeover.admin })]
      return [...named(change.organization, facts), ...cancelled]
    }
  }
}

function parameterDetails(change: Of<'parameters'>, facts: Facts | undefined): readonly Phrase[] {
  const vote = observerChangeOf(change)
  if (vote === undefined) {
    const contract = facts?.contracts.get(change.contract)
    if (contract === undefined) return valuesSet(change.values)
    return valuesChanged(contract.settings, change.values, defaultSettings(change.contract, contract.version))
  }
  if ('addObserver' in vote) return [phrase('peerId', { peerId: vote.addObserver.peerId }), phrase('receivesLedger')]
  const { peerId } = vote.removeObserver
  const known = [...(facts?.observers ?? []), ...(facts?.view.replicas ?? [])].find((it) => it.peerId === peerId)
  return [...(known === undefined ? [] : named(known.organization, facts)), phrase('peerId', { peerId })]
}

function rolesChanged({ organization, roles }: Of<'roles'>, facts: Facts | undefined): readonly Phrase[] {
  const before = facts?.organizations.get(organization)?.roles
  if (before === undefined) return []
  const isSame = before.every((role) => roles.includes(role)) && roles.every((role) => before.includes(role))
  return [isSame ? phrase('unchanged') : changed(phrase('roleList'), rolesValue(before), rolesValue(roles))]
}

const changed = (name: PhraseValue, before: PhraseValue, after: PhraseValue): Phrase =>
  phrase('changed', { name, before, after })

function named(organization: string, facts: Facts | undefined): readonly Phrase[] {
  if (facts === undefined) return []
  const name = facts.organizations.get(organization)?.name
  return [phrase('organization', { organization: name === undefined ? organization : `${organization} (${name})` })]
}

const addressesOf = ({ addresses }: ReplicaRecord): readonly Phrase[] =>
  addresses.length === 0 ? [phrase('noAddress')] : addresses.map((address) => phrase('address', { address }))

const adminOf = ({ name, keyType, publicKey }: NewAdmin): Phrase => phrase('admin', { name, keyType, publicKey })

const pendingOf = (contract: string, facts: Facts | undefined): readonly Phrase[] =>
  (facts?.contracts.get(contract)?.pending ?? []).map(({ version, from }) => phrase('pending', { version, from }))

const UNITS = { d: DAY_MS, h: 3_600_000, min: 60_000, s: 1_000 }

function delayOf(ms: number): Phrase {
  const [unit, length] = Object.entries(UNITS).find(([, it]) => ms % it === 0) ?? ['ms', 1]
  return phrase('delay', { delay: `${ms / length} ${unit}` })
}
