import type { Change } from '../../contracts/governance/model.ts'
import { observerChangeOf } from '../../contracts/governance/model.ts'
import { type Phrase, type PhraseValue, phrase } from './phrases.ts'

/** The fields of each kind of change that this release can show. */
const FIELDS: { readonly [Kind in Change['kind']]: readonly (keyof Extract<Change, { readonly kind: Kind }>)[] } = {
  add: ['replica'],
  remove: ['replica'],
  rotate: ['replica', 'consensusKey'],
  bounds: ['transactionsMax', 'bytesMax', 'costMax'],
  admit: ['organization', 'name', 'roles', 'admin', 'possession'],
  expel: ['organization'],
  roles: ['organization', 'roles'],
  parameters: ['contract', 'values'],
  contract: ['contract', 'version', 'code', 'from'],
  code: ['contract', 'version', 'code'],
  retire: ['contract'],
  'cancel-switch': ['contract'],
  'replace-admin': ['organization', 'admin', 'possession', 'delayMs'],
  'keep-admins': ['organization'],
}

/** Returns whether this release can display a change in full. A later governance version may add kinds or fields. */
export function isKnownChange({ kind, ...fields }: Change): boolean {
  if (!Object.hasOwn(FIELDS, kind)) return false
  const known: readonly string[] = FIELDS[kind]
  return Object.keys(fields).every((field) => known.includes(field))
}

export const rolesValue = (roles: readonly string[]): PhraseValue =>
  roles.length === 0 ? phrase('noRole') : roles.join(', ')

/** Says in a few words what a known change does. */
export function summaryOf(change: Change): Phrase {
  switch (change.kind) {
    case 'add':
      return phrase('add', { replica: change.replica.id, organization: change.replica.organization })
    case 'remove':
    case 'rotate':
      return phrase(change.kind, { replica: change.replica })
    case 'bounds':
      return phrase('bounds')
    case 'admit':
      return phrase('admit', { organization: change.organization, name: change.name, roles: rolesValue(change.roles) })
    case 'expel':
      return phrase('expel', { organization: change.organization })
    case 'roles':
      return phrase('roles', { organization: change.organization, roles: rolesValue(change.roles) })
    case 'parameters': {
      const vote = observerChangeOf(change)
      if (vote === undefined) return phrase('parameters', { contract: change.contract })
      // `org propose` summarizes settings before the contract has validated them.
      if ('addObserver' in vote) return phrase('addObserver', { organization: vote.addObserver?.organization })
      return phrase('removeObserver')
    }
    case 'contract': {
      const { contract, version, from } = change
      return phrase(from === 0 ? 'switchSoon' : 'switchAt', { contract, version, from })
    }
    case 'code':
      return phrase('code', { contract: change.contract, version: change.version })
    case 'retire':
      return phrase('retire', { contract: change.contract })
    case 'cancel-switch':
      return phrase('cancelSwitch', { contract: change.contract })
    case 'replace-admin':
      return phrase('replaceAdmin', { organization: change.organization })
    case 'keep-admins':
      return phrase('keepAdmins', { organization: change.organization })
  }
}
