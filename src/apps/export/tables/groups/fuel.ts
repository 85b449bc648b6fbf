import { boolean, eventTable, integer, ORGANIZATION, text, time } from '../columns.ts'

/** The tables of refuels, and of the verdicts and inspections of dispensers. */

const DISPENSER = text('dispenser', 'data.dispenser', 'dispenser id')

export const FUEL = {
  refuels: eventTable({
    about: 'One row per refuel that a vehicle revealed.',
    events: ['fuel/refuelled'],
    columns: [
      DISPENSER,
      text('vehicle', 'data.vehicle', 'vehicle pseudonym'),
      text('commitment', 'data.commitment', "vehicle's commitment to its reading"),
      integer('declared_microlitre', 'data.declaredMicrolitre', 'volume that the station declared'),
      integer('measured_microlitre', 'data.volumeMicrolitre', 'volume that the vehicle measured'),
      integer('log_ratio_ppm', 'data.logRatioPpm', 'natural logarithm of measured to declared volume'),
      text('counting', 'data.counting', '`counted`, or why analyses leave the refuel out'),
    ],
  }),
  verdicts: eventTable({
    about:
      'One row per dispenser verdict changed by an analysis. A dispenser starts as `inconclusive`, and returns to that after each row in `inspections`.',
    events: ['fuel/verdict-changed'],
    items: 'data.changes',
    columns: [
      text('region', 'data.region', 'region id'),
      text('dispenser', 'item.dispenser', 'dispenser id'),
      text('previous_verdict', 'item.from', 'verdict before the analysis'),
      text('verdict', 'item.to', 'verdict after it'),
    ],
  }),
  inspections: eventTable({
    about: 'One row per inspection of a dispenser.',
    events: ['fuel/inspected'],
    columns: [
      DISPENSER,
      ORGANIZATION,
      integer('error_ppm', 'data.errorPpm', 'error that the inspector measured'),
      integer('uncertainty_ppm', 'data.uncertaintyPpm', 'its uncertainty'),
      boolean('passed', 'data.passed', 'whether the error is within the limits'),
      text('outcome', 'data.outcome', '`passed` or `failed`; for a suspect, `cleared` or `confirmed`'),
      time('valid_until', 'data.untilMs', 'time until which analyses rely on the inspection'),
    ],
  }),
}
