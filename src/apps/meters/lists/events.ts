import { defined } from '../../../base/defined.ts'
import {
  defaultKey,
  type InstrumentRecord,
  invalidSinceMs,
  isOver,
  keyOf,
  standingOf,
} from '../../../metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import type { Cells } from '../readers/lists/cells.ts'
import { conversionOf } from '../readers/lists/damage.ts'
import { type Action, conflict, type Plan, type Refusal, type Request, type Submitter } from './action.ts'

/**
 * List actions for an instrument's keys. A plan that targets one key identifies it by its number, so that a transaction
 * that is signed again later cannot affect a different key.
 */

export interface EventArgs {
  readonly key?: number
  readonly reason?: string
  readonly attested?: string
  readonly sinceMs?: number
  readonly invalidSinceMs?: number
  readonly untilMs?: number
  readonly operator?: string
  readonly successor?: string
  readonly serial?: string
  readonly case?: string
  readonly reserved?: true
}

/** A row, together with its instrument's state on the ledger. */
export interface Target extends Submitter {
  readonly args: Request<EventArgs>['args']
  readonly record: InstrumentRecord
  /** The number of the key that the row refers to. The row may give either that number or the public key. */
  readonly named: number | undefined
}

export const KEY_FIELDS = ['instrument', 'key-number', 'public-key', 'curve'] as const

/** The methods that do not apply to an instrument without keys. */
const OF_KEYS: readonly string[] = ['endorse', 'revoke', 'exchange', 'correctEndorsement']

export function event(
  definition: Omit<Action<EventArgs>, 'read' | 'plan'>,
  read: (cells: Cells) => { readonly [K in keyof EventArgs]: EventArgs[K] | undefined },
  plan: (target: Target) => Plan,
): Action<EventArgs> {
  const { found } = definition.fields
  // The serial number confirms the instrument, unless the action is about it.
  const confirms = !found.includes('serial')
  return {
    ...definition,
    fields: { ...definition.fields, found: confirms ? [...found, 'serial'] : found },
    read: (cells) => ({
      args: { instrument: cells.required('instrument'), ...defined({ key: cells.keyNumber(), ...read(cells) }) },
      key: cells.key(),
      serial: confirms ? cells.confirmingSerial() : undefined,
    }),
    plan({ args, key }, record, submitter) {
      const { instrument } = args
      if (record === null) {
        const why = conversionOf(instrument, false)
        return refusal('pki/unknown-instrument', `${instrument} is not registered${why ? `, and ${why}` : ''}`)
      }
      if (record.keys.length === 0 && OF_KEYS.includes(definition.method))
        return refusal('pki/unknown-key', `${instrument} has no keys`)
      if (args.key !== undefined && keyOf(record, args.key) === undefined) {
        return refusal('pki/unknown-key', `${instrument} has no key ${args.key}`)
      }
      if (key === undefined) return plan({ args, record, named: args.key, ...submitter })
      const candidates = record.keys.filter(({ number }) => number === (args.key ?? number))
      const named = candidates.findLast((it) => it.key === key.key && it.curve === key.curve)?.number
      if (named === undefined) return conflict(`${instrument} is registered with a different key`)
      return plan({ args, record, named, ...submitter })
    },
  }
}

export const refusal = (code: string, reason: string): Refusal => ({ code, reason })

/**
 * An endorsement is the authority's own statement, so `attest` and `since` are read from a column only if `--column`
 * maps it explicitly. This keeps a manufacturer's list from setting them through its column titles.
 */
const endorse = event(
  { method: 'endorse', done: 'endorsed', fields: { found: KEY_FIELDS, named: ['attest', 'since'] }, needs: [] },
  (cells) => ({ attested: cells.text('attest'), sinceMs: cells.time('since') }),
  ({ args, record, named, organization }) => {
    const open = record.keys.find(({ number }) => standingOf(record, number) === 'proposed')?.number
    const key = named ?? open ?? defaultKey(record)
    const standing = standingOf(record, key)
    const what = `key ${key} of ${record.instrument}`
    if (record.history.some((it) => it.event === 'endorsed' && it.key === key && it.by === organization))
      return 'already'
    if (isOver(standing)) return refusal(`pki/${standing}`, `${what} is ${standing}`)
    if (standing !== 'proposed') return 'already'
    if (record.organization === organization) return refusal('pki/own-proposal', `${organization} proposed ${what}`)
    if (keyOf(record, key)?.possession === 'none' && args.attested === undefined) {
      return refusal('pki/not-attested', `nothing proves that ${record.instrument} has key ${key}; use --attest`)
    }
    return { send: { ...args, key } }
  },
)

const retire = event(
  { method: 'retire', done: 'retired', fields: { found: [...KEY_FIELDS, 'reason'] }, needs: [] },
  (cells) => ({ reason: cells.text('reason') }),
  ({ args, record, named: key = defaultKey(record), organization, roles }) => {
    const { instrument, operator, registration } = record
    if (registration !== undefined) {
      if (legalStatusAt(record, Number.MAX_SAFE_INTEGER).status === 'removed') return 'already'
      if (organization === registration.registrar || roles.includes('nmi')) return { send: args }
      return refusal('pki/not-registrar', `${instrument} is in the register of ${registration.registrar}`)
    }
    const standing = standingOf(record, key)
    if (standing === 'retired') return 'already'
    if (standing === 'revoked') return refusal('pki/wrong-state', `key ${key} of ${instrument} is revoked`)
    if (organization === operator || organization === record.organization) return { send: { ...args, key } }
    return refusal('pki/not-operator', `${operator} operates ${instrument}`)
  },
)

const revoke = event(
  {
    method: 'revoke',
    done: 'revoked',
    fields: { found: [...KEY_FIELDS, 'reason'], named: ['since'] },
    needs: ['reason', 'since'],
  },
  (cells) => ({ invalidSinceMs: cells.requiredTime('since'), reason: cells.required('reason') }),
  ({ args, record, named }) => {
    const { reason, invalidSinceMs: since = 0 } = args
    // Look for an earlier revocation, because running the list a second time must not revoke the key that has since
    // replaced the revoked one.
    const earlier = record.history.find((it) => it.event === 'revoked' && it.sinceMs === since && it.reason === reason)
    const current = defaultKey(record)
    const isReplaced = record.history.some(
      ({ event, key, height }) => event === 'proposed' && key === current && height >= (earlier?.height ?? Number.NaN),
    )
    const key = named ?? (isReplaced ? earlier?.key : undefined) ?? current
    const known = invalidSinceMs(record, key)
    return known !== undefined && known <= since ? 'already' : { send: { ...args, key } }
  },
)

export const KEY_ACTIONS = { endorse, retire, revoke }
