import { defined } from '../../../base/defined.ts'
import { timeText } from '../../../base/time-text.ts'
import { factsOf, isSameEvent } from '../../../metrology/rules/pki/condition.ts'
import type { HistoryEntry, InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { kindsAt, type LicenceRecord, termAt } from '../../../metrology/rules/pki/licences.ts'
import { isBareIdTitle } from '../../tables/index.ts'
import { bad, type Cells } from '../readers/lists/cells.ts'
import {
  dayAfter,
  dayIn,
  endIn,
  errorPpmIn,
  idIn,
  isIdSerial,
  orderIn,
  type Period,
  passedIn,
  referenceIn,
  validityIn,
} from '../readers/lists/register-cells.ts'
import { INSPECTION_FIELDS, NO_FILE, REPAIR_FIELDS, type RegisterFile } from '../readers/lists/register-columns.ts'
import { type Action, conflict, type HistoryRules, type Plan, type Refusal, type Request } from './action.ts'
import { type IdScope, locateInstruments, withPrefix } from './register-ids.ts'
import type { Registry } from './registry.ts'

/** List actions for inspections and repairs, which this folder calls visits. */

type Details = 'sinceMs' | 'latestMs' | 'order' | 'untilMs' | 'dueMs' | 'errorPpm' | 'certificate' | 'seals'
/** The arguments of `pki/inspect`, or without `passed`, of `pki/repair`. */
export type Visit = Partial<Pick<HistoryEntry, Details | 'repairer' | 'reason'>> & { readonly passed?: boolean }

export interface VisitOptions extends Omit<IdScope, 'isGuessed'> {
  /** The time to a deadline, from the end of the visit's day, for rows that state none. */
  readonly deadlineIn?: Period | undefined
  readonly toYearEnd?: boolean | undefined
  /** The authority whose prefix a repairer's mark gets if it has none. Default: the caller. */
  readonly issuer?: string | undefined
}

const eventOf = ({ passed }: Visit): HistoryEntry['event'] =>
  passed === undefined ? 'repaired' : passed ? 'passed' : 'rejected'

/** Returns the entry that records a visit, unless it was withdrawn. */
export const entryFor = ({ history }: InstrumentRecord, visit: Visit, by: string) =>
  factsOf(history).find((it) => isSameEvent(it, { ...visit, event: eventOf(visit), by }))

/** Starts of days that are closer than this are the same date in two time zones. */
const ZONES_APART_MS = 20 * 3_600_000

/**
 * Returns what two accounts of the same visit disagree on. Several measured errors or repairers on one day are separate
 * visits, but they cannot end in different periods.
 */
function disagreement(a: Visit, b: Visit): string | undefined {
  if (a.order !== b.order) return undefined
  const apartMs = Math.abs((a.sinceMs ?? 0) - (b.sinceMs ?? 0))
  if (apartMs > 0) return a.latestMs && b.latestMs && apartMs < ZONES_APART_MS ? 'time zone' : undefined
  if (a.untilMs !== b.untilMs) return 'last valid day'
  if (a.errorPpm !== b.errorPpm || a.repairer !== b.repairer) return undefined
  const pairs = [
    ['deadline', a.dueMs, b.dueMs],
    ['certificate', a.certificate, b.certificate],
    ['set of seals', a.seals?.toSorted().join(), b.seals?.toSorted().join()],
  ] as const
  return pairs.find(([, one, other]) => one !== undefined && other !== undefined && one !== other)?.[0]
}

const history: HistoryRules<Visit> = {
  compare: (a, b) =>
    (a.sinceMs ?? 0) - (b.sinceMs ?? 0) || (a.order ?? 0) - (b.order ?? 0) || Number(!!a.passed) - Number(!!b.passed),
  clash(a, b) {
    const what = a.passed === b.passed ? disagreement(a, b) : undefined
    return what && `the same event with another ${what}`
  },
}

function plan({ args }: Request<Visit>, record: InstrumentRecord | null, organization: string): Plan {
  const entries = record?.history ?? []
  const wanted = { ...args, event: eventOf(args), by: organization }
  // This includes withdrawn entries, so that running a list again does not bring them back.
  if (entries.some((it) => isSameEvent(it, wanted) && disagreement(it, args) === undefined)) return 'already'
  for (const fact of args.sinceMs === undefined ? [] : factsOf(entries)) {
    const what = fact.event === wanted.event && fact.by === organization ? disagreement(fact, args) : undefined
    if (what !== undefined)
      return conflict(
        `entry ${fact.position} of ${args.instrument} has this event with another ${what}; if that is wrong, withdraw it first`,
      )
  }
  if ((args.sinceMs ?? 0) > Date.now() + ZONES_APART_MS)
    return { code: 'pki/invalid-since-in-future', reason: `the date ${timeText(args.sinceMs ?? 0)} is in the future` }
  return { send: args }
}

function visitAction(
  list: RegisterFile,
  registry: Registry,
  options: VisitOptions,
  detailsIn: (cells: Cells, sinceMs: number) => Visit,
): Pick<Action<Visit>, 'read' | 'plan' | 'history'> & Required<Pick<Action<Visit>, 'locate'>> {
  const idTitle = list.titles[list.columns.get('instrument') ?? -1] ?? ''
  const scope = { ...options, isGuessed: isIdSerial(list.columns) || isBareIdTitle(idTitle) }
  return {
    history,
    read(cells) {
      const instrument = idIn(cells, list, false)
      // Without dates, a second run of a list could not recognize its rows.
      if (list !== NO_FILE) cells.required('date')
      const span = dayIn(cells, 'date')
      const sinceMs = span?.firstMs ?? Date.now()
      const details = detailsIn(cells, sinceMs)
      const { deadlineIn: period } = options
      const dueMs = details.passed
        ? undefined
        : (endIn(cells, 'deadline') ?? (period && dayAfter(cells, sinceMs, { ...period, days: period.days + 1 })))
      if (dueMs !== undefined && dueMs <= sinceMs)
        throw bad('deadline', cells.required('deadline'), 'is before the date')
      const times = { sinceMs: span?.firstMs, latestMs: span?.isDay ? span.lastMs : undefined, dueMs }
      const others = { order: orderIn(cells) || undefined, seals: cells.several('seal'), reason: cells.text('reason') }
      const args = { instrument, ...defined({ ...times, ...others }), ...details }
      return { args, key: undefined, serial: cells.freeText('serial') }
    },
    locate: (requests) => locateInstruments(requests, scope, registry),
    plan: (request, record) => plan(request, record, options.organization),
  }
}

export const inspecting = (list: RegisterFile, registry: Registry, options: VisitOptions): Action<Visit> => ({
  method: 'inspect',
  done: 'recorded',
  fields: INSPECTION_FIELDS,
  needs: ['instrument', 'date', 'result'],
  ...visitAction(list, registry, options, (cells, sinceMs) => {
    const passed = passedIn(cells)
    const validity = passed ? validityIn(cells, sinceMs, options.toYearEnd) : undefined
    const untilMs = validity === 'unlimited' ? undefined : validity
    return { passed, ...defined({ untilMs, errorPpm: errorPpmIn(cells), certificate: cells.freeText('certificate') }) }
  }),
})

/** Checking the licence first keeps a refused transaction, with whatever the cell holds, off the ledger. */
function whyUnlicensed(
  visit: Visit,
  { type }: InstrumentRecord,
  licence: LicenceRecord | undefined,
): Refusal | undefined {
  const { repairer, sinceMs = Date.now() } = visit
  if (licence === undefined)
    return { code: 'pki/unknown-licence', reason: `there is no licence ${repairer}; name its issuer with --issuer` }
  // Only the network knows the time of a repair without a date.
  if (visit.sinceMs === undefined || termAt(licence, type, sinceMs) !== undefined) return undefined
  const covered = kindsAt(licence, sinceMs).map((it) => `"${it}"`)
  const only = covered.length > 0 ? `, only for ${covered.join(', ')}` : ''
  return {
    code: 'pki/not-licensed',
    reason: `${repairer} was not licensed for "${type}" at ${timeText(sinceMs)}${only}`,
  }
}

export function repairing(list: RegisterFile, registry: Registry, options: VisitOptions): Action<Visit> {
  const { organization, issuer = organization } = options
  const action = visitAction(list, registry, options, (cells) => ({
    repairer: withPrefix(issuer, referenceIn(cells, 'repairer', true) ?? cells.required('repairer')),
  }))
  return {
    method: 'repair',
    done: 'recorded',
    fields: REPAIR_FIELDS,
    needs: ['instrument', 'date', 'repairer'],
    ...action,
    locate: async (requests) =>
      await Promise.all(
        (await action.locate(requests)).map(async (it) => {
          if ('code' in it || it.record === null) return it
          const { request, record } = it
          // A recorded repair stands, even if its licence was revoked afterwards.
          if (plan(request, record, organization) === 'already') return it
          return whyUnlicensed(request.args, record, await registry.licence(request.args.repairer ?? '')) ?? it
        }),
      ),
  }
}
