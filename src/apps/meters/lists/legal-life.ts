import { hasPeriodSet } from '../../../metrology/rules/pki/condition.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { endorsementBy, hasPeriod, isExchanged } from '../../../metrology/rules/pki/legal-life.ts'
import { legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import { quoted } from '../../tables/index.ts'
import { BadRow, type Cells } from '../readers/lists/cells.ts'
import { resultOf } from '../readers/lists/register-cells.ts'
import { conflict, type Refusal, type Skipped } from './action.ts'
import { type EventArgs, event, KEY_FIELDS, refusal } from './events.ts'

/**
 * List actions for an instrument's legal life cycle. A public key in a row confirms the instrument's identity. For
 * `correctEndorsement`, it also selects the key whose endorsement is corrected.
 */

const FIELDS = ['instrument', 'public-key', 'curve', 'reason'] as const

const ownProposal = (record: InstrumentRecord, organization: string): Refusal | undefined =>
  record.organization === organization
    ? refusal('pki/own-proposal', `${organization} registered ${record.instrument}`)
    : undefined

/**
 * Refuses a row that reports a failed inspection, in a column of any title, or that leaves its result in doubt.
 * @throws BadRow
 */
function demandPass(cells: Cells): void {
  const isFailure = ([title, cell]: readonly [string, string]): boolean => {
    if (/^(?:passed|bestanden|aprovado)\??$/i.test(title))
      return !/^(?:1|t|true|y|yes|x|j|ja|s|sim)$/i.test(cell) && !resultOf(cell)
    if (/result|outcome|ergebnis|pass.?fail/i.test(title) && !/date|datum|data|id$/i.test(title))
      return resultOf(cell) !== true
    return cell.length > 1 && resultOf(cell) === false
  }
  const [title, cell] = cells.unread().find(isFailure) ?? []
  if (title === undefined) return
  throw new BadRow(
    `${quoted(title)} is ${quoted(cell ?? '')}, which is not a pass; \`etalon meter inspect\` records both results`,
  )
}

/** Keeps a list that is run again from bringing back a period that its organization has withdrawn. */
function whyWithdrawn({ instrument, history }: InstrumentRecord, period: EventArgs, by: string): Skipped | undefined {
  const position = history.findLast(({ withdraws = -1 }) => {
    const it = history[withdraws]
    const isSame = it?.event === 'verified' && it.by === by && it.untilMs === period.untilMs
    // A period without a start began when it was recorded.
    return isSame && it.sinceMs === (period.sinceMs ?? it.timeMs)
  })?.withdraws
  return position === undefined ? undefined : { skipped: `entry ${position} of ${instrument} was withdrawn` }
}

function whyRemoved(record: InstrumentRecord, sinceMs = 0): Refusal | undefined {
  const removal = record.history.findLast(
    ({ event }) => event === 'removed' || event === 'retired' || event === 'revoked',
  )
  if (removal === undefined) return undefined
  const nowMs = Math.max(Date.now(), removal.timeMs)
  const isRemoved = [sinceMs || nowMs, nowMs].every((it) => legalStatusAt(record, it).status === 'removed')
  return isRemoved ? conflict(`${record.instrument} was ${removal.event} before this period begins`) : undefined
}

/**
 * The verification period is the authority's own statement, so `since` and `until` are read from a column only if
 * `--column` maps it explicitly. This keeps a manufacturer's list from setting them through its column titles.
 */
const setVerification = event(
  {
    method: 'setVerification',
    done: 'verified',
    fields: { found: FIELDS, named: ['since', 'until'] },
    needs: ['until'],
  },
  (cells) => {
    demandPass(cells)
    return {
      sinceMs: cells.time('since'),
      untilMs: cells.end('until') ?? cells.requiredTime('until'),
      reason: cells.text('reason'),
    }
  },
  ({ args, record, organization }) => {
    const { sinceMs, untilMs = 0 } = args
    // Before pki 2.4.0, which marks it as `past`, a period that has ended overrides the others too.
    const isFinal = untilMs > Date.now() || record.history.some((it) => it.past) || hasPeriod(record, sinceMs, untilMs)
    if (isFinal && hasPeriodSet(record.history, sinceMs, untilMs, Date.now())) return 'already'
    const obstacle = whyWithdrawn(record, args, organization) ?? whyRemoved(record, sinceMs)
    if (obstacle !== undefined) return obstacle
    if (untilMs <= (sinceMs ?? Date.now()))
      return refusal(
        'pki/bad-period',
        sinceMs === undefined
          ? '"until" is in the past, so the row needs "since"'
          : '"until" must be later than "since"',
      )
    return ownProposal(record, organization) ?? { send: args }
  },
)

/**
 * Transfers an instrument to a new operator. The new operator is read from the column `to`, because in a meter list the
 * column `operator` holds the current operator.
 */
const transfer = event(
  { method: 'transfer', done: 'transferred', fields: { found: [...FIELDS, 'to'] }, needs: ['to'] },
  (cells) => ({ operator: cells.required('to'), reason: cells.text('reason') }),
  ({ args, record }) => (record.operator === args.operator ? 'already' : { send: args }),
)

const exchange = event(
  {
    method: 'exchange',
    done: 'exchanged',
    fields: { found: [...FIELDS, 'successor'], named: ['at'] },
    needs: ['successor', 'at'],
  },
  (cells) => ({
    successor: cells.required('successor'),
    sinceMs: cells.requiredTime('at'),
    reason: cells.text('reason'),
  }),
  ({ args, record, organization }) => {
    if (isExchanged(record, args.successor ?? '', args.sinceMs ?? 0)) return 'already'
    if (record.operator === organization) return { send: args }
    return refusal('pki/other-operator', `${record.operator} operates ${record.instrument}`)
  },
)

const correctSerial = event(
  { method: 'correctSerial', done: 'corrected', fields: { found: [...FIELDS, 'serial'] }, needs: ['serial', 'reason'] },
  (cells) => ({ serial: cells.required('serial'), reason: cells.required('reason') }),
  ({ args, record, organization }) =>
    record.serial === args.serial ? 'already' : (ownProposal(record, organization) ?? { send: args }),
)

const correctEndorsement = event(
  {
    method: 'correctEndorsement',
    done: 'corrected',
    fields: { found: [...KEY_FIELDS, 'reason'], named: ['since'] },
    needs: ['since', 'reason'],
  },
  (cells) => ({ sinceMs: cells.requiredTime('since'), reason: cells.required('reason') }),
  ({ args, record, named, organization }) => {
    const own = endorsementBy(record, organization, named)
    if (own === undefined) return refusal('pki/not-endorser', `${organization} has not endorsed ${record.instrument}`)
    return own.sinceMs === args.sinceMs ? 'already' : { send: { ...args, key: own.key } }
  },
)

export const LIFE_ACTIONS = { setVerification, transfer, exchange, correctSerial, correctEndorsement }
