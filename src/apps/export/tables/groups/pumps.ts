import { boolean, eventTable, integer, ORGANIZATION, text, time } from '../columns.ts'
import { FINDING, STATION } from './stations.ts'

/** The tables for fuel 1.3.0 and later: single pumps, and deviations without the credit. */

const pump = (path: string) => text('pump', path, "the pump's number at that station")

const UNCREDITED = integer(
  'uncredited_ppm',
  'item.uncreditedPpm',
  '`deviation_ppm` without [the credit](../explanation/contracts/fuel.md#the-fuel-balance); null if there is none, and for an inconclusive verdict',
)

export const PUMPS = {
  pump_results: eventTable({
    about:
      "One row per pump in a result of a fleet's survey. A station's result that counts replaces all of the organization's pumps for that station and product. Requires fuel 1.3.0.",
    added: 8,
    events: ['fuel/pumps-surveyed'],
    items: 'data.pumps',
    columns: [
      STATION,
      pump('item.pump'),
      ORGANIZATION,
      text('survey', 'data.survey', 'report id'),
      text('product', 'data.product', '`diesel`, `gasoline` or `ethanol`'),
      text('method', 'item.method', '`level`, `counter` or `odometer`'),
      text('first_month', 'item.from', 'first month of the period, such as `2026-01`'),
      text('last_month', 'data.to', 'its last month'),
      integer('deviation_ppm', 'item.deviationPpm', 'natural logarithm of delivered to billed volume'),
      integer('uncertainty_ppm', 'item.uncertaintyPpm', 'its standard uncertainty'),
      integer('evidence_milli', 'item.evidenceMilli', 'natural logarithm of the odds for a shortage, in thousandths'),
      integer('vehicles', 'item.vehicles', 'number of vehicles'),
      integer('refuels', 'item.refuels', 'number of refuels'),
      text('standing', 'item.standing', 'as in `station_results`'),
      time('valid_until', 'data.untilMs', 'when the result expires'),
      UNCREDITED,
    ],
  }),
  pump_inspections: eventTable({
    about:
      'One row per inspection of a single pump, including those in `pump_withdrawals`. An inspection in `station_inspections` covers all pumps.',
    added: 8,
    events: ['fuel/pump-inspected'],
    columns: [
      STATION,
      pump('data.pump'),
      ORGANIZATION,
      text('inspector', 'data.inspector', 'calling member'),
      time('inspected_at', 'data.dateMs', 'date of the inspection'),
      boolean('passed', 'data.passed', 'whether the pump measured correctly'),
      text('note', 'data.note', "inspector's note, or empty"),
    ],
  }),
  pump_withdrawals: eventTable({
    about:
      'One row per withdrawn inspection of a pump. `pump_verdicts` and `station_verdicts` already allow for it. Requires fuel 1.4.0.',
    added: 10,
    events: ['fuel/pump-inspection-withdrawn'],
    columns: [
      STATION,
      pump('data.pump'),
      ORGANIZATION,
      text('member', 'data.member', 'calling member'),
      integer('inspection_height', 'data.inspectionHeight', "the inspection's `height` in `pump_inspections`"),
      time('inspected_at', 'data.dateMs', 'its date'),
      boolean('passed', 'data.passed', 'its result'),
      text('reason', 'data.reason', 'why it was withdrawn'),
    ],
  }),
  pump_verdicts: eventTable({
    about:
      "One row per pump and span of time, for each change to the evidence on a station. Only the rows of [the station's newest event](../how-to/query-with-sql.md#find-the-suspect-pumps) count. If they exceed an event's size limit, the least urgent are missing.",
    added: 8,
    events: ['fuel/pumps-judged'],
    items: 'data.outlook',
    columns: [
      STATION,
      pump('item.pump'),
      time('valid_from', 'item.fromMs', 'when the row takes effect, unless the evidence changes first'),
      time('valid_until', 'item.untilMs', 'when it ends; null if it does not'),
      text('verdict', 'item.verdict', '`suspect`, `lead` or `inconclusive`'),
      text(
        'sort_key',
        'item.rank',
        'as in `station_verdicts`; null unless the pump is or was accused, or failed an inspection',
      ),
      ...FINDING,
      text('first_month', 'item.from', 'first month of the results that count'),
      text('last_month', 'item.to', 'their last month'),
      boolean('failed_inspection', 'item.failedInspection', 'whether the pump failed its own last inspection'),
      text('earlier_verdict', 'item.earlierVerdict', '`suspect` or `lead` for periods that began before an inspection'),
      text('former_verdict', 'item.formerVerdict', '`suspect` or `lead` under a former owner'),
      UNCREDITED,
    ],
  }),
  station_credits: eventTable({
    about: 'One row for each row of `station_verdicts`, with the same key. Its value is null before fuel 1.3.0.',
    added: 8,
    events: ['fuel/station-judged'],
    items: 'data.outlook',
    columns: [STATION, UNCREDITED],
  }),
}
