import { defined } from '../../../base/defined.ts'
import { timeText } from '../../../base/time-text.ts'
import { INSPECTION_KINDS, type InspectionKind, renews } from '../../../metrology/rules/pki/inspections.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { kindsAt, type LicenceRecord, termAt } from '../../../metrology/rules/pki/licences.ts'
import { authorityOf } from '../../../metrology/rules/pki/register.ts'
import { BadRow, bad, type Cells } from '../readers/lists/cells.ts'
import type { Field } from '../readers/lists/fields.ts'
import { markIn } from '../readers/lists/licence-cells.ts'
import {
  dayIn,
  deadlineAfter,
  endIn,
  errorPpmIn,
  hasSerialAsId,
  idIn,
  orderIn,
  type Period,
  passedIn,
  validityIn,
} from '../readers/lists/register-cells.ts'
import { INSPECTION_FIELDS, REPAIR_FIELDS } from '../readers/lists/register-columns.ts'
import { NO_FILE, type RegisterFile } from '../readers/lists/register-file.ts'
import { kindIn } from '../readers/lists/visit-kinds.ts'
import type { Action, HistoryRules, Plan, Refusal } from './action.ts'
import { type IdScope, locateInstruments, withPrefix } from './register-ids.ts'
import type { Registry } from './registry.ts'
import { type Comparison, clashOf, type Detail, settledBy, type Visit, ZONES_APART_MS } from './same-visit.ts'

/** List actions for inspections and repairs, which this folder calls visits. */

export interface VisitOptions extends IdScope {
  /** The time to a deadline, from the end of the visit's day, for rows that state none. */
  readonly deadlineIn?: Period | undefined
  readonly toYearEnd?: boolean | undefined
  /** The authority whose prefix a repairer's mark gets if it has none. Default: the caller. */
  readonly issuer?: string | undefined
  /** Whether the network runs pki 2.5.0 or later, which records the kinds of inspections. */
  readonly hasKinds?: boolean
  /** Receives the word of each row that is recorded without a kind, because the word is not known. */
  onUnknownKind?(word: string): void
}

const history: HistoryRules<Visit> = {
  compare: (a, b) =>
    (a.sinceMs ?? 0) - (b.sinceMs ?? 0) || (a.order ?? 0) - (b.order ?? 0) || Number(!!a.passed) - Number(!!b.passed),
  clash(a, b) {
    const what = clashOf(a, b)
    return what && `the same event with another ${what}`
  },
}

const DETAIL_FIELDS: Readonly<Record<Detail, Field>> = {
  dueMs: 'deadline',
  certificate: 'certificate',
  seals: 'seal',
  kind: 'kind',
  reason: 'reason',
}

const comparisonFor = (list: RegisterFile, { organization }: VisitOptions): Comparison => ({
  organization,
  isList: list !== NO_FILE,
  columns: (Object.keys(DETAIL_FIELDS) as Detail[]).filter((it) => list.columns.has(DETAIL_FIELDS[it])),
})

function plan(visit: Visit, record: InstrumentRecord | null, comparison: Comparison): Plan {
  const settled = record === null ? undefined : settledBy(record, visit, comparison)
  if (settled !== undefined) return settled
  if ((visit.sinceMs ?? 0) > Date.now() + ZONES_APART_MS)
    return { code: 'pki/invalid-since-in-future', reason: `the date ${timeText(visit.sinceMs ?? 0)} is in the future` }
  return { send: visit }
}

function deadlineIn(cells: Cells, sinceMs: number, period: Period | undefined): number | undefined {
  const dueMs = endIn(cells, 'deadline')
  if (dueMs !== undefined && dueMs <= sinceMs) throw bad('deadline', cells.required('deadline'), 'is before the date')
  if (dueMs !== undefined || period === undefined) return dueMs
  cells.uses('deadlineIn')
  return deadlineAfter(cells, sinceMs, period)
}

function visitAction(
  list: RegisterFile,
  registry: Registry,
  options: VisitOptions,
  detailsIn: (cells: Cells, sinceMs: number) => Visit,
): Pick<Action<Visit>, 'read' | 'plan' | 'history'> & Required<Pick<Action<Visit>, 'locate'>> {
  const comparison = comparisonFor(list, options)
  const scope = options.registrar === undefined ? 'withKeys' : 'registrar'
  return {
    history,
    read(cells) {
      const instrument = idIn(cells, list, false)
      if (authorityOf(instrument) === undefined) cells.uses(scope)
      // Without dates, a second run of a list could not recognize its rows.
      if (list !== NO_FILE) cells.required('date')
      const span = dayIn(cells, 'date')
      const sinceMs = span?.firstMs ?? Date.now()
      const details = detailsIn(cells, sinceMs)
      const dueMs = details.passed ? undefined : deadlineIn(cells, sinceMs, options.deadlineIn)
      const times = { sinceMs: span?.firstMs, latestMs: span?.isDay ? span.lastMs : undefined, dueMs }
      const others = { order: orderIn(cells) || undefined, seals: cells.several('seal'), reason: cells.text('reason') }
      const args = { instrument, ...defined({ ...times, ...others }), ...details }
      // An id with gaps is a serial number, which must then be the instrument's.
      const serial = cells.freeText('serial') ?? (hasSerialAsId(cells) ? instrument.split('::').at(-1) : undefined)
      return { args, key: undefined, serial }
    },
    locate: (requests) => locateInstruments(requests, options, registry),
    plan: ({ args }, record) => plan(args, record, comparison),
  }
}

/** Returns the kind to record. A pass whose kind is in doubt, or cannot be recorded, must not become a verification. */
function kindToRecord(cells: Cells, passed: boolean, options: VisitOptions): InspectionKind | undefined {
  const kind = kindIn(cells)
  if (kind === undefined) {
    if (passed && cells.has('kind'))
      throw bad('kind', cells.required('kind'), `is not known; write one of ${INSPECTION_KINDS.join(', ')}`)
    const field = (['kind', 'service'] as const).find((it) => cells.has(it))
    if (field !== undefined) options.onUnknownKind?.(cells.required(field))
  }
  if (options.hasKinds) return kind
  if (passed && !renews(kind))
    throw new BadRow(
      `a passed ${kind} needs pki 2.5.0, because the network's older version would renew the verification`,
    )
  return undefined
}

export const inspecting = (list: RegisterFile, registry: Registry, options: VisitOptions): Action<Visit> => ({
  method: 'inspect',
  done: 'recorded',
  fields: INSPECTION_FIELDS,
  needs: ['instrument', 'date', 'result'],
  ...visitAction(list, registry, options, (cells, sinceMs) => {
    const passed = passedIn(cells)
    const kind = kindToRecord(cells, passed, options)
    const validity = passed && renews(kind) ? validityIn(cells, sinceMs, options.toYearEnd) : 'unlimited'
    if (validity === undefined) throw new BadRow('last-valid-day is empty; give it, or a period with --valid-for')
    const untilMs = validity === 'unlimited' ? undefined : validity
    return {
      passed,
      ...defined({ kind, untilMs, errorPpm: errorPpmIn(cells), certificate: cells.freeText('certificate') }),
    }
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
  const action = visitAction(list, registry, options, (cells) => {
    const mark = markIn(cells, true)
    if (authorityOf(mark) === undefined) cells.uses('issuer')
    return { repairer: withPrefix(issuer, mark) }
  })
  const comparison = comparisonFor(list, options)
  const licences = new WeakMap<Visit, LicenceRecord | undefined>()
  const planRepair: Action<Visit>['plan'] = ({ args }, record) => {
    const licence = licences.get(args)
    const planned = plan(args, record, { ...comparison, licence })
    // A recorded repair stands, even if its licence was revoked afterwards.
    if (planned === 'already' || !('send' in planned) || record === null) return planned
    return whyUnlicensed(args, record, licence) ?? planned
  }
  return {
    method: 'repair',
    done: 'recorded',
    fields: REPAIR_FIELDS,
    needs: ['instrument', 'date', 'repairer'],
    ...action,
    plan: planRepair,
    locate: async (requests) =>
      await Promise.all(
        (await action.locate(requests)).map(async (it) => {
          if ('request' in it) licences.set(it.request.args, await registry.licence(it.request.args.repairer ?? ''))
          return it
        }),
      ),
  }
}
