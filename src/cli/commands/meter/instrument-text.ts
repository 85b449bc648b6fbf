import { type ApprovalStatus, approvalText, lapsedRepair } from '../../../apps/meters/index.ts'
import { timeText } from '../../../base/time-text.ts'
import { casesOf, type SuspensionCase } from '../../../metrology/rules/pki/cases.ts'
import { asStated } from '../../../metrology/rules/pki/condition.ts'
import { type HistoryEntry, type InstrumentRecord, standingOf } from '../../../metrology/rules/pki/key-status.ts'
import { lastMove } from '../../../metrology/rules/pki/legal-life.ts'
import type { LegalStanding } from '../../../metrology/rules/pki/legal-status.ts'
import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import { card, columns, indent } from '../../table.ts'

/** Formats an instrument's record and its legal status. */

type Field = readonly [string, string]

const optional = (label: string, value: string | null | undefined): Field[] => (value ? [[label, value]] : [])
const timed = (words: string, timeMs: number | null | undefined): string =>
  timeMs === null || timeMs === undefined ? '' : `${words} ${timeText(timeMs)}`

export function standingText({ status, sinceMs, untilMs, dueMs }: LegalStanding): string {
  const since = timed(' since', sinceMs)
  return {
    verified: `verified${timed(' until', untilMs)}`,
    repaired: `repaired and awaiting verification${timed(', usable until', untilMs)}`,
    rejected: `REJECTED${since}${timed(', to be repaired before', dueMs)}`,
    'seal-broken': `SEAL BROKEN${since}`,
    expired: `EXPIRED${since}`,
    suspended: 'SUSPENDED',
    removed: 'REMOVED',
    unknown: 'unknown: no verification is recorded',
  }[status]
}

/** Explains why an instrument is expired although it was repaired. */
export function expiryFields(
  record: InstrumentRecord,
  standing: LegalStanding,
  timeMs: TimeMs,
  knownAt?: Height,
): Field[] {
  const repair = lapsedRepair(record, standing, timeMs, knownAt)
  if (repair === undefined) return []
  const cause = repair.wasUsable
    ? 'was not followed by a verification in time'
    : 'does not renew a period that had ended'
  return [['because', `the repair of ${timeText(repair.sinceMs)} ${cause}`]]
}

/** Returns what an authority has entered about an instrument without keys. */
const registrationFields = ({ registration }: InstrumentRecord): Field[] => [
  ...optional('make', registration?.make),
  ...optional('place', registration?.place),
  ...optional('pump', registration?.pump),
  ...optional('holder', registration?.holder),
  ...optional('public', registration?.public ? 'yes' : undefined),
]

const caseFields = (record: InstrumentRecord): Field[] => casesOf(record).map((it) => ['suspended', caseText(it)])

function caseText({ key, by, sinceMs, reserved, name, entries }: SuspensionCase): string {
  const terms = reserved ? `, reserved (only ${by} or an NMI can lift it)` : ''
  const reason = entries[0]?.reason ?? ''
  const what = reason === name ? name : `case "${name}", ${reason}`
  return `${key === null ? '' : `key ${key} `}by ${by} since ${timeText(sinceMs)}${terms}: ${what}`
}

export function recordText(
  record: InstrumentRecord,
  standing: LegalStanding,
  timeMs: TimeMs,
  approval: ApprovalStatus | undefined,
): string {
  const { instrument, type, organization, operator, registration } = record
  const keys = record.keys.map(({ number, curve, usages, validUntilMs }) => [
    `key ${number}`,
    curve,
    usages.join(','),
    standingOf(record, number),
    timed('until', validUntilMs),
  ])
  const move = lastMove(record)
  const origin = registration === undefined ? `of ${organization}` : `in the register of ${registration.registrar}`
  const head = card(`${instrument}: ${type} ${origin}${operator === '' ? '' : `, operated by ${operator}`}`, [
    ['status', standingText(standing)],
    ...expiryFields(record, standing, timeMs),
    ['approval', approval === undefined ? (registration?.approval ?? 'none') : approvalText(approval)],
    ['serial', record.serial ?? 'none'],
    ['seals', record.seals.join(', ') || 'none'],
    ...registrationFields(record),
    ...caseFields(record),
    ...optional(
      move?.event ?? '',
      move && `at ${timeText(move.sinceMs)}, ${detailsOf(move, record.history).join(', ')}`,
    ),
  ])
  return [head, indent(columns(keys)), indent(columns(historyRows(record.history)))].filter(Boolean).join('\n')
}

/** Derived entries are left out, because they only restate others. An entry's number is its position, from 0. */
function historyRows(history: readonly HistoryEntry[]): string[][] {
  const withdrawn = new Set(history.map(({ withdraws }) => withdraws))
  return history.flatMap((it, position) => {
    if (it.derived) return []
    const isWithdrawn = withdrawn.has(position)
    const facts = detailsOf(isWithdrawn ? asStated(it) : it, history).join(', ')
    const details = [isWithdrawn ? 'WITHDRAWN' : '', facts, it.reason]
    const scope = it.key === null ? 'instrument' : `key ${it.key}`
    const since = `since ${timeText(it.sinceMs)}`
    return [
      [`entry ${position}`, `height ${it.height}`, it.event, scope, it.by, since, details.filter(Boolean).join('; ')],
    ]
  })
}

/** Formats the details specific to a history entry's kind of event. */
function detailsOf(it: HistoryEntry, history: readonly HistoryEntry[]): string[] {
  const closed = history[it.closes?.[0] ?? -1]
  const stated = asStated(it)
  const details = [
    it.kind,
    it.event === 'checked' && 'passed without renewing the verification',
    it.case && `case "${it.case}"`,
    closed && `case "${closed.case ?? closed.reason}" by ${closed.by}`,
    it.reserved && 'reserved',
    (it.event === 'lifted' || it.event === 'case-closed') && 'other suspensions remained',
    timed('until', stated.untilMs),
    it.untilMs !== stated.untilMs && timed('shortened by a simultaneous pass to', it.untilMs),
    timed('due', stated.dueMs),
    it.dueMs !== stated.dueMs && timed('limited to the end of the period at', it.dueMs),
    it.errorPpm !== undefined && `error ${it.errorPpm / 10_000} %`,
    it.certificate && `certificate ${it.certificate}`,
    it.repairer && `repairer ${it.repairer}`,
    it.reported && 'reported by the repairer',
    it.seals?.length && `seals ${it.seals.join(' ')}`,
    it.withdraws !== undefined && `entry ${it.withdraws}`,
    it.place && `place ${it.place}`,
    it.pump && `pump ${it.pump}`,
    it.holder && `holder ${it.holder}`,
    it.to && `from ${it.from || 'no member'} to ${it.to}`,
    it.successor && `successor ${it.successor}`,
    it.predecessor && `predecessor ${it.predecessor}`,
    it.serial && `serial ${it.serial}, was ${it.previousSerial ?? 'none'}`,
    timed('the endorsement was since', it.previousSinceMs),
  ]
  return details.filter((text): text is string => typeof text === 'string' && text !== '')
}
