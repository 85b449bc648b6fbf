import { boolean, eventTable, INSTRUMENT, integer, json, ORGANIZATION, text, time } from '../columns.ts'

/** The tables for pki 2.4.0 and later: instruments without keys, inspections, repairs, licences, cases and legal statuses. */

const CHANGE = text('change', 'shortName', 'event name without `pki/`')
const CAUSE = [
  ORGANIZATION,
  text('member', 'data.by', 'calling member'),
  text('reason', 'data.reason', 'reason given by the caller'),
]
const ENTRY = integer('entry', 'data.entry', "zero-based position in the instrument's history")
const VISIT = [
  ENTRY,
  time('effective_time', 'data.sinceMs', 'when it happened, or the start of that day'),
  time('latest_time', 'data.latestMs', 'if only the day is known, the last moment at which it can have happened'),
  integer('day_order', 'data.order', 'its position among the events of that day'),
  json('seals', 'data.seals', 'the seals that were applied'),
]

export const REGISTER = {
  instrument_register: eventTable({
    about:
      'One row each time an instrument without keys is entered, amended or removed. Its newest row that is not a removal has its values. Requires pki 2.4.0.',
    added: 9,
    events: ['pki/entered', 'pki/amended', 'pki/removed'],
    columns: [
      INSTRUMENT,
      CHANGE,
      ...CAUSE,
      text('registrar', 'data.registrar', 'authority that keeps the entry'),
      text('instrument_type', 'data.type', 'instrument type'),
      text('serial', 'data.serial', 'serial number'),
      text('make', 'data.make', 'make'),
      text('approval', 'data.approval', 'type approval, as text'),
      text('place', 'data.place', "reference to its place, such as a station's id"),
      text('pump', 'data.pump', "the pump's number at that station"),
      text('holder', 'data.holder', 'reference to its owner'),
      boolean('is_public', 'data.public', 'whether a members-only replica may serve its proof to anyone'),
    ],
  }),
  instrument_inspections: eventTable({
    about:
      'One row per inspection. A passed `spot-check` or `complaint` renews nothing, and has no `verified_until`. Those in `instrument_withdrawals` do not count.',
    added: 9,
    events: ['pki/inspected', 'pki/checked'],
    columns: [
      INSTRUMENT,
      ...VISIT,
      ...CAUSE,
      boolean('passed', 'data.passed', 'whether the instrument passed'),
      time('verified_until', 'data.untilMs', 'end of the verification period (exclusive)'),
      time('due_time', 'data.dueMs', 'deadline for repairing a rejected instrument'),
      integer('error_ppm', 'data.errorPpm', 'measured error, in parts per million'),
      text('certificate', 'data.certificate', 'number of the certificate or report'),
      {
        ...text(
          'kind',
          'data.kind',
          '`initial`, `periodic`, `after-repair`, `spot-check` or `complaint`; null if none was stated',
        ),
        added: 10,
      },
    ],
  }),
  instrument_repairs: eventTable({
    about: 'One row per repair. Those in `instrument_withdrawals` do not count.',
    added: 9,
    events: ['pki/repaired'],
    columns: [
      INSTRUMENT,
      ...VISIT,
      ...CAUSE,
      text('repairer', 'data.repairer', "id of the repairer's licence"),
      time(
        'due_time',
        'data.dueMs',
        'deadline for the verification, as stated; `instrument_statuses` has the one that applies',
      ),
      {
        ...boolean(
          'reported',
          'data.reported',
          "true if it is the repairer's own report, under pki 2.5.0 or later; otherwise null",
        ),
        added: 10,
      },
    ],
  }),
  instrument_withdrawals: eventTable({
    about: 'One row per withdrawn entry.',
    added: 9,
    events: ['pki/entry-withdrawn'],
    columns: [
      INSTRUMENT,
      ENTRY,
      text(
        'withdrawn',
        'data.event',
        '`passed`, `checked`, `rejected`, `repaired`, `verified`, `seal-broken` or `seal-renewed`',
      ),
      time('effective_time', 'data.sinceMs', 'effective time of that entry'),
      ...CAUSE,
    ],
  }),
  instrument_cases: eventTable({
    about:
      'One row per suspension, and per case that was closed. Before pki 2.4.0, liftings are only in `instrument_suspensions`.',
    added: 9,
    events: ['pki/suspended', 'pki/case-closed'],
    columns: [
      INSTRUMENT,
      CHANGE,
      integer('key_number', 'data.number', 'key number; null if the case concerns the whole instrument'),
      text('case_name', ['data.case', 'data.reason'], "the case's name"),
      text('imposed_by', ['data.imposedBy', 'data.organization'], 'organization that opened the case'),
      time('effective_time', 'data.sinceMs', 'when the change takes effect'),
      ...CAUSE,
    ],
  }),
  instrument_statuses: eventTable({
    about:
      "One row per change of an instrument's legal status, past or future, each time its history changes. Only the rows of [its newest event](../how-to/query-with-sql.md#find-the-legal-status) count.",
    added: 9,
    events: ['pki/status-judged'],
    items: 'data.changes',
    columns: [
      INSTRUMENT,
      time('valid_from', 'item.fromMs', 'when the status begins; it lasts until the next row'),
      text('status', 'item.status', 'the [legal status](../explanation/contracts/register.md#the-legal-status)'),
      text('condition', ['item.condition', 'item.status'], 'what it would be without a suspension or removal'),
      time('verified_until', 'item.untilMs', 'end of the verification, or of the use after a repair (exclusive)'),
      time('due_time', 'item.dueMs', 'deadline for repairing a rejected instrument'),
    ],
  }),
  repairer_licences: eventTable({
    about: "One row per term of a repairer's licence, and per revocation.",
    added: 9,
    events: ['pki/licensed', 'pki/licence-revoked'],
    columns: [
      text('repairer', 'data.repairer', "the issuer's prefix and the repairer's mark"),
      CHANGE,
      json('kinds', 'data.kinds', 'the instrument types that the term covers'),
      time('valid_from', 'data.sinceMs', 'when the term or the revocation takes effect'),
      time('valid_until', 'data.untilMs', 'end of the term (exclusive)'),
      text('licensee', 'data.licensee', 'member organization that may report its own repairs'),
      integer('verify_within_ms', 'data.verifyWithinMs', 'time allowed for the verification after a repair'),
      ...CAUSE,
    ],
  }),
}
