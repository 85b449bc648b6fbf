import { defined } from '../../../base/defined.ts'
import { timeText } from '../../../base/time-text.ts'
import { isGoneSince } from '../../../contracts/pki/model.ts'
import { type CaseSelector, casesOf, mayClose, openCases } from '../../../metrology/rules/pki/cases.ts'
import { isOver, isSuspended, standingOf } from '../../../metrology/rules/pki/key-status.ts'
import { openSuspensions } from '../../../metrology/rules/pki/suspensions.ts'
import { CaseChoice, type CaseId, casesText, closedCases, isCase, whyNotClosedAlone } from '../case-choice.ts'
import { type Action, conflict, type Plan, type Refusal } from './action.ts'
import { type EventArgs, event, KEY_FIELDS, refusal, type Target } from './events.ts'
import { nowFor } from './pump-inspections.ts'

/**
 * List actions that suspend or resume a key, or the whole instrument if the row has no key number. A public key in the
 * row only confirms the instrument's identity, and does not select a key.
 */

const FIELDS = { found: [...KEY_FIELDS, 'reason'], named: ['since'] } as const

interface Terms {
  /** Whether the network runs pki 2.4.0 or later. */
  readonly hasCases: boolean
}

interface SuspensionTerms extends Terms {
  readonly case?: string | undefined
  readonly reserved?: true | undefined
}

export const suspending = (terms: SuspensionTerms): Action<EventArgs> =>
  event(
    { method: 'suspend', done: 'suspended', fields: FIELDS, needs: ['reason'] },
    (cells) => ({
      reason: cells.required('reason'),
      sinceMs: cells.time('since'),
      case: terms.case,
      reserved: terms.reserved,
    }),
    (target) => {
      const { args, record, organization } = target
      const { key = null, sinceMs = Number.POSITIVE_INFINITY } = args
      const { history, instrument } = record
      const wanted = { name: args.case ?? args.reason ?? '', by: organization }
      const same = openCases(history, key).find((it) => isCase(it, wanted))
      if (same !== undefined && same.sinceMs <= sinceMs && (same.reserved || !args.reserved)) return 'already'
      const closed = closedCases(history, key).findLast((it) => isCase(it, wanted))?.closing
      if (same === undefined && closed !== undefined) {
        const remedy = `to suspend it again, use another ${terms.hasCases ? '--case' : '--reason'}`
        return conflict(`${closed.by} closed this case of ${instrument} at ${timeText(closed.timeMs)}; ${remedy}`)
      }
      if (!terms.hasCases) return whyNotRecorded(target) ?? { send: args }
      const nowMs = nowFor(record) + 1
      if (!isGoneSince(record, key, Math.min(sinceMs, nowMs), nowMs)) return { send: args }
      const when =
        args.sinceMs === undefined ? '; use --since to reach its earlier readings' : ` at ${timeText(sinceMs)}`
      return refusal('pki/wrong-state', `${instrument} was no longer in use${when}`)
    },
  )

/** Returns why a version of `pki` before 2.4.0 would not record a suspension. */
function whyNotRecorded({ args, record, organization }: Target): Refusal | undefined {
  const { key = null, reserved, sinceMs } = args
  const { history, instrument } = record
  if (openSuspensions(history, key).some((it) => !reserved || (it.reserved && it.by === organization))) {
    const open = openCases(history, key).map((it) => `${casesText([it])} since ${timeText(it.sinceMs)}`)
    const needed = reserved ? 'pki 2.4.0' : '--reserved or pki 2.4.0'
    return refusal(
      'pki/already-suspended',
      `${instrument} is suspended for ${open.join(', ')}; another suspension needs ${needed}`,
    )
  }
  const keys = record.keys.filter(({ number }) => number === (key ?? number))
  const standings = keys.map(({ number }) => standingOf(record, number))
  if (standings.some((it) => !isOver(it) && (reserved || it !== 'proposed'))) return undefined
  const needed = sinceMs === undefined && keys.length > 0 ? '' : '; suspending it needs pki 2.4.0'
  return refusal('pki/wrong-state', `the status of ${instrument} is ${standings.join(', ') || 'without keys'}${needed}`)
}

interface ResumptionTerms extends Terms, CaseSelector {}

/** Plans the closing of one case, or of none if the list has no case that the submitter may close. */
function planResume(target: Target, terms: ResumptionTerms, chosen: CaseId | undefined): Plan {
  const { args, record, organization, roles } = target
  const { key = null } = args
  const { history, instrument, keys } = record
  const open = openCases(history, key)
  const wanted = open.find((it) => chosen !== undefined && isCase(it, chosen))
  const isNmi = roles.includes('nmi')
  if (wanted !== undefined && mayClose(wanted, organization, isNmi)) {
    if (terms.hasCases)
      return { send: { ...args, ...defined({ case: wanted.name || undefined }), imposedBy: wanted.by } }
    if (args.sinceMs !== undefined) return refusal('runtime/invalid-arguments', 'a backdated resume needs pki 2.4.0')
    return whyNotClosedAlone(history, wanted, target) ?? { send: args }
  }
  const isMeant = (it: CaseId): boolean => (chosen ? isCase(it, chosen) : it.name === (terms.name ?? it.name))
  const closed = closedCases(history, key).filter((it) => isMeant(it) && (chosen || it.closing.by === organization))
  if (wanted === undefined && closed.length > 0 && open.length > 0) return 'already'
  const reserved = open.filter((it) => !mayClose(it, organization, isNmi))
  if (reserved.some(isMeant) || (open.length > 0 && reserved.length === open.length)) {
    const holders = reserved.map(({ by }) => by).join(', ')
    return refusal('pki/suspension-reserved', `the suspension of ${instrument} is reserved to ${holders}`)
  }
  if (open.length > 0) return refusal('pki/not-suspended', `${instrument} is suspended only for ${casesText(open)}`)
  // The suspension that the row names is not in effect. Refuse the row, instead of reporting it as done, if the row
  // names a key but the whole instrument is suspended, or the other way round.
  const other = (key === null ? keys.map(({ number }) => number) : [null]).find((it) => isSuspended(history, it))
  if (other === undefined || closed.length > 0) return 'already'
  const what = other === null ? `${instrument} as a whole` : `key ${other} of ${instrument}`
  return refusal('pki/not-suspended', `the suspension applies to ${what}`)
}

/** Closes the same case on every row. Which one that is, is decided from all rows before any is sent. */
export const resuming = (terms: ResumptionTerms, chosen?: CaseId): Action<EventArgs> => ({
  ...event(
    { method: 'resume', done: 'resumed', fields: FIELDS, needs: [] },
    (cells) => ({ reason: cells.text('reason'), sinceMs: cells.time('since') }),
    (target) => planResume(target, terms, chosen),
  ),
  async prepare(rows, submitter) {
    const choice = new CaseChoice(terms, submitter)
    for await (const [{ args }, { history }] of rows)
      choice.add({ history, key: args.key ?? null, reason: args.reason ?? '' })
    return resuming(terms, choice.chosen())
  },
  staysSuspended: ({ args }, record) =>
    casesOf(record).some((it) => chosen === undefined || it.key !== (args.key ?? null) || !isCase(it, chosen)),
})
