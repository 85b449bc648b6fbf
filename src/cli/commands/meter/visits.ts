import {
  type Action,
  type Defaults,
  entryFor,
  INSPECTION_FIELDS,
  inspecting,
  type Located,
  locateInstruments,
  NO_FILE,
  nowFor,
  outrankingRejection,
  REPAIR_FIELDS,
  type Refusal,
  type RunModules,
  recentPumpOf,
  recordsNow,
  repairing,
  type Visit,
  type VisitOptions,
  VisitResults,
} from '../../../apps/meters/index.ts'
import { timeText } from '../../../base/time-text.ts'
import type { MethodResult } from '../../../client/calls/typed.ts'
import { standingEntries } from '../../../metrology/rules/pki/inspections.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { LEGAL_STATUSES, legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import { failUnless, printResult, readInteger, say } from '../../output.ts'
import { journallingSubmitter, printReceipt } from '../../submit/submit-call.ts'
import { listWarner } from './approval-warnings.ts'
import type { VisitFlags } from './inspection-options.ts'
import { demandPki, runsPki } from './pki-version.ts'
import { pumpFindings, pumpText, recordPumps } from './pump-results.ts'
import { withdrawForPumps } from './pump-withdrawals.ts'
import {
  checkTimes,
  openRegisterFile,
  optionalPeriod,
  refusalError,
  registerSession,
  requestFrom,
  type Target,
} from './register-run.ts'
import { type Findings, grouped, idsRow } from './shown-tally.ts'
import { type Session, submissionOf, submitRows } from './submit-list.ts'

/** Carries out `etalon meter inspect` and `etalon meter repair`. */

type Options = VisitFlags & Pick<VisitOptions, 'toYearEnd' | 'issuer'>

const KINDS = {
  inspect: { fields: INSPECTION_FIELDS, actionFor: inspecting },
  repair: { fields: REPAIR_FIELDS, actionFor: repairing },
} as const

/** @param values the options that only this command has, as a list's default values */
export async function recordVisits(
  method: keyof typeof KINDS,
  target: Target,
  values: Defaults,
  options: Options,
): Promise<void> {
  const { date, order, deadline, reason } = options
  const defaults = checkTimes({ ...values, date, order, deadline, reason, seal: options.seal?.join(';') }, options)
  const deadlineIn = optionalPeriod('--deadline-in', options.deadlineIn)
  // A repairer needs no role to withdraw its report, just as for sending it.
  const session = await registerSession(options.withdraw === undefined ? method : 'repair', method, options)
  const { registry, submitter } = session
  const hasKinds = method === 'inspect' && (await runsPki(options, '2.5.0'))
  if (!hasKinds && (values.kind !== undefined || options.column?.some((it) => /^kind=./.test(it))))
    await demandPki(
      options,
      '2.5.0',
      'the kind of an inspection',
      'Without a kind, every pass renews the verification.',
    )
  const unknownKinds = new Set<string>()
  const onUnknownKind = (word: string): void => void unknownKinds.add(word)
  const own = { ...options, deadlineIn, organization: submitter.organization, hasKinds, onUnknownKind }
  const { fields, actionFor } = KINDS[method]
  if ('id' in target) {
    if (options.withdraw !== undefined) return await withdraw(target.id, options.withdraw, session, options)
    return await recordOne(actionFor(NO_FILE, registry, own), { ...defaults, instrument: target.id }, session, options)
  }
  const list = await openRegisterFile(target.list, fields, defaults, options)
  if (!hasKinds && (list.columns.has('kind') || list.columns.has('service')))
    say('the kinds are not recorded, and passed spot checks and complaints are refused, because they need pki 2.5.0')
  const results = new VisitResults(submitter.organization)
  const action: Action<Visit> = { ...actionFor(list, registry, own), onApplied: (rows) => results.add(rows) }
  const finish = async (modules: RunModules): Promise<Findings> => {
    const { statuses, outranked } = results
    const recordsOf = (ids: readonly string[]) => recordsNow(ids, modules)
    const pumps = pumpFindings(await recordPumps([...results.pumps.values()], session, recordsOf, options.dryRun))
    const counts = LEGAL_STATUSES.filter((it) => statuses.has(it)).map(
      (it) => `${grouped(statuses.get(it) ?? 0)} ${it}`,
    )
    const why = ', because a rejection outranks the other events of its day unless they have a higher order'
    return {
      ...pumps,
      json: { statuses: Object.fromEntries(statuses), outranked, unknownKinds: [...unknownKinds], ...pumps.json },
      rows: [
        ...(counts.length === 0 ? [] : [['instruments', counts.join(', ')] as const]),
        ...idsRow('still rejected', outranked, why),
        ...idsRow('unknown kinds', [...unknownKinds], '; their rows have no kind, so a pass is a verification'),
        ...pumps.rows,
      ],
    }
  }
  await submitRows(session, { ...submissionOf(list, action, defaults, options), finish }, options)
}

function found<Args>([located]: readonly (Located<Args> | Refusal)[] = []) {
  if (located === undefined || 'code' in located) throw refusalError(located as Refusal)
  return { ...located, record: located.record as InstrumentRecord }
}

async function recordAfter({ instrument }: InstrumentRecord, height: number, { registry }: Session) {
  registry.sawHeight(height)
  return (await registry.records([instrument], height))[0] as InstrumentRecord
}

function statusText(record: InstrumentRecord): string {
  const { status, untilMs, dueMs } = legalStatusAt(record, nowFor(record))
  const end = status === 'verified' || status === 'repaired' ? untilMs : null
  const until = end === null ? '' : ` until ${timeText(end)}`
  const deadline = status === 'rejected' && dueMs !== null ? `; its repair is due before ${timeText(dueMs)}` : ''
  const isUsable = status === 'verified' || status === 'repaired' || status === 'unknown'
  const word = status === 'repaired' ? 'repaired, and may be used without a verification' : status
  return `${record.instrument} is ${word}${isUsable ? until : `, and must not be used${deadline}`}`
}

async function recordOne(action: Action<Visit>, values: Defaults, session: Session, options: Options): Promise<void> {
  const { submitter, registry } = session
  const { request, record: before } = found(await action.locate?.([requestFrom(action, values, options)]))
  const plan = action.plan(request, before, submitter)
  if (plan !== 'already' && 'code' in plan) throw refusalError(plan)
  // Unlike a list, this command records a withdrawn entry again.
  const known = entryFor(before, request.args, submitter.organization)
  const { client, submit } = journallingSubmitter(options)
  const receipt = known === undefined ? await submit('pki', action.method, request.args) : undefined
  if (receipt?.status === 'refused') return printReceipt(client, receipt, options)
  const record = receipt === undefined ? before : await recordAfter(before, receipt.height, session)
  const entry = known?.position ?? (receipt?.result as MethodResult<'pki', 'inspect'> | undefined)?.entry
  const nowMs = nowFor(record)
  const fact = standingEntries(record.history).find(({ position }) => position === entry)
  const rejection = fact && outrankingRejection(record, fact, nowMs)
  const pump = fact && recentPumpOf(record, fact, nowMs)
  const pumps = await recordPumps(pump ? [pump] : [], session, (ids) => registry.records(ids, registry.latestHeight))
  const lines = [statusText(record), ...pumps.map(pumpText)]
  if (fact?.event === 'checked') lines.push(`the ${fact.kind} is recorded, and does not renew the verification`)
  if (rejection !== undefined) {
    const remedy = `if this happened later, record it again with --order ${(rejection.order ?? 0) + 1}`
    lines.splice(1, 0, `the rejection of the same day outranks this entry; ${remedy}`)
  }
  const fields = { outranked: rejection !== undefined, pumps }
  if (receipt !== undefined) printReceipt(client, receipt, { ...options, fields }, () => lines.join('\n'))
  else {
    const { status, untilMs } = legalStatusAt(record, nowMs)
    const result = { instrument: record.instrument, entry, status, untilMs }
    printResult(
      options.json,
      { already: true, result, ...fields },
      [`already recorded as entry ${entry}`, ...lines].join('\n'),
    )
  }
  if (fact?.event === 'passed') await listWarner(session.client, action.method, registry.latestHeight)(record)
  failUnless(!pumpFindings(pumps).isIncomplete)
}

async function withdraw(id: string, number: string, session: Session, options: Options): Promise<void> {
  const entry = readInteger('--withdraw', number, 0, 9_999)
  const scope = { ...options, organization: session.submitter.organization }
  const request = { args: { instrument: id }, key: undefined }
  const { record } = found(await locateInstruments([request], scope, session.registry))
  const { client, submit } = journallingSubmitter(options)
  const receipt = await submit('pki', 'withdrawEntry', { instrument: record.instrument, entry, reason: options.reason })
  const fact = record.history[entry]
  const isRepeated = receipt.code === 'pki/already-recorded'
  if (fact === undefined || (receipt.status === 'refused' && !isRepeated)) return printReceipt(client, receipt, options)
  const after = await recordAfter(record, receipt.height, session)
  const { changes, notes, isIncomplete } = await withdrawForPumps(after, entry, options.reason ?? '', session)
  const fields = { pumpChanges: changes, pumpNote: notes.length === 0 ? null : notes.join('\n') }
  const subject = `entry ${entry} (${fact.event}, ${timeText(fact.sinceMs)})`
  const rest = [statusText(after), ...changes, ...notes].join('\n')
  // A repeated command succeeds if the first one stopped before it was done with the pump.
  if (isRepeated && changes.length + notes.length > 0)
    printResult(options.json, { already: true, ...fields }, `${subject} is already withdrawn\n${rest}`)
  else printReceipt(client, receipt, { ...options, fields }, () => `${subject} no longer counts\n${rest}`)
  failUnless(!isIncomplete)
}
