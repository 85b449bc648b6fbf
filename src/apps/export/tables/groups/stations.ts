import { boolean, eventTable, integer, ORGANIZATION, text, time } from '../columns.ts'

/** The tables of listed fuel stations and their surveys. */

export const STATION = text('station', 'data.station', 'id of the listed station, `REGION/ID`')

/** The figures behind a verdict on a station or a pump. */
export const FINDING = [
  text('product', 'item.product', 'product with the worst results; null, like the figures, if no result counts'),
  integer('deviation_ppm', 'item.deviationPpm', 'natural logarithm of delivered to billed volume, as the median'),
  integer('uncertainty_ppm', 'item.uncertaintyPpm', 'its standard uncertainty'),
  integer('evidence_milli', 'item.evidenceMilli', 'as in `station_results`, for all but the strongest accusers'),
  text('lone_accuser', 'item.loneAccuser', 'organization that is the sole source of a lead'),
  integer('organizations', 'item.organizations', 'number of organizations whose results count'),
  integer('vehicles', 'item.vehicles', 'number of their vehicles'),
  integer('refuels', 'item.refuels', 'number of their refuels'),
]

export const STATIONS = {
  station_listings: eventTable({
    about: "One row per listed or updated station. A station's newest row applies. Requires fuel 1.1.0.",
    added: 3,
    events: ['fuel/station-listed'],
    columns: [
      STATION,
      text('region', 'data.region', 'region id'),
      text('name', 'data.name', 'name in the register'),
      text('address', 'data.address', 'street and number'),
      text('city', 'data.city', 'city'),
      text('area', 'data.area', 'state or province'),
      text('tax_id', 'data.taxId', 'tax number, or empty'),
      boolean('closed', 'data.closed', 'whether the register no longer has the station'),
      ORGANIZATION,
    ],
  }),
  station_results: eventTable({
    about:
      "One row per result of a fleet's survey. If it counts, it replaces the organization's result for that station and product.",
    added: 3,
    events: ['fuel/surveyed'],
    columns: [
      STATION,
      ORGANIZATION,
      text('survey', 'data.survey', 'report id'),
      text('product', 'data.product', '`diesel`, `gasoline` or `ethanol`'),
      text('method', 'data.method', '`level`, `counter` or `odometer`'),
      text('first_month', 'data.from', 'first month of the period, such as `2026-01`'),
      text('last_month', 'data.to', 'its last month'),
      integer('deviation_ppm', 'data.deviationPpm', 'natural logarithm of delivered to billed volume'),
      integer('uncertainty_ppm', 'data.uncertaintyPpm', 'its standard uncertainty'),
      integer('evidence_milli', 'data.evidenceMilli', 'natural logarithm of the odds for a shortage, in thousandths'),
      integer('vehicles', 'data.vehicles', 'number of vehicles'),
      integer('refuels', 'data.refuels', 'number of refuels'),
      text(
        'standing',
        'data.standing',
        'at this height: `counts`, or [why not](../explanation/contracts/fuel.md#over-the-years)',
      ),
      time('valid_until', 'data.untilMs', 'when the result expires'),
    ],
  }),
  station_withdrawals: eventTable({
    about: 'One row per station at which an organization withdrew its results.',
    added: 3,
    events: ['fuel/results-withdrawn'],
    columns: [STATION, ORGANIZATION],
  }),
  station_inspections: eventTable({
    about: 'One row per inspection of a listed station.',
    added: 3,
    events: ['fuel/station-inspected'],
    columns: [
      STATION,
      ORGANIZATION,
      text('inspector', 'data.inspector', 'calling member'),
      boolean('passed', 'data.passed', 'whether the station measured correctly'),
      text('note', 'data.note', "inspector's note, or empty"),
    ],
  }),
  station_verdicts: eventTable({
    about:
      'One row per change to the evidence on a station, and one for each later time when part of it expires. [The newest row whose time has come](../how-to/query-with-sql.md#rank-the-fuel-stations) counts.',
    added: 3,
    events: ['fuel/station-judged'],
    items: 'data.outlook',
    columns: [
      STATION,
      time('valid_from', 'item.fromMs', 'when the row takes effect, unless the evidence changes first'),
      text('verdict', 'item.stationVerdict', '`suspect`, `lead` or `inconclusive`'),
      text(
        'sort_key',
        'item.rank',
        'sorts stations by inspection priority, including that of their pumps; null if unranked',
      ),
      ...FINDING,
      text('earlier_verdict', 'data.earlierVerdict', '`suspect` or `lead` for periods that began before an inspection'),
    ],
  }),
  station_remarks: eventTable({
    about: 'One row for each row of `station_verdicts`, with the same key. Its values are null before fuel 1.2.0.',
    added: 4,
    events: ['fuel/station-judged'],
    items: 'data.outlook',
    columns: [
      STATION,
      text('first_month', 'item.from', 'first month of the results that count'),
      text('last_month', 'item.to', 'their last month'),
      time('inspected_at', 'data.inspectedMs', 'date of the last inspection'),
      boolean('failed_inspection', 'data.failedInspection', 'whether the station failed it'),
      time('earlier_until', 'data.earlierUntilMs', 'when `earlier_verdict` expires'),
      text('former_name', 'data.former.name', 'name under a former owner'),
      text('former_verdict', 'data.former.finding.stationVerdict', '`suspect` or `lead` under that owner'),
      time('former_until', 'data.former.finding.untilMs', 'when that verdict expires'),
    ],
  }),
}
