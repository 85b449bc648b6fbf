import { Hash } from '../../engine/argument-types.ts'
import { object, type Schema, Type } from '../../engine/type.ts'
import { Id } from '../arguments.ts'
import { PUMPS_MAX } from '../pumps/limits.ts'
import { ListedStation, Pump } from '../stations/arguments.ts'
import { MONTH_PATTERN } from './months.ts'

/**
 * Maximum number of results per `reportSurvey` call, or stations per `withdrawResults` call.
 * @limit results. Beyond the limit: `runtime/invalid-arguments`
 */
export const REPORTED_RESULTS_MAX = 16
/**
 * Maximum number of current results per station. Each organization has at most one per product.
 * @limit results. Beyond the limit: The result does not count (`station-full`).
 */
export const STATION_RESULTS_MAX = 144
/**
 * Minimum number of vehicles that a result is based on.
 *
 * Fewer would reveal where one driver refuels.
 * @limit vehicles. Beyond the limit: The result is not published.
 */
export const RESULT_VEHICLES_MIN = 3
/** Upper bound on a result's deviation, in either direction, and on its uncertainty. */
export const RESULT_PPM_MAX = 1_000_000

/** Upper bound on the number of refuels, vehicles or results. No real fleet exceeds it. */
const COUNT_MAX = 100_000_000

const Month = Type.String({ minLength: 7, maxLength: 7, pattern: MONTH_PATTERN })

/** The fields of a result that every version accepts. */
export const RESULT = {
  station: ListedStation,
  product: Type.Union([Type.Literal('diesel'), Type.Literal('gasoline'), Type.Literal('ethanol')]),
  method: Type.Union([Type.Literal('level'), Type.Literal('counter'), Type.Literal('odometer')]),
  deviationPpm: Type.Integer({ minimum: -RESULT_PPM_MAX, maximum: RESULT_PPM_MAX }),
  uncertaintyPpm: Type.Integer({ minimum: 1, maximum: RESULT_PPM_MAX }),
  refuels: Type.Integer({ minimum: RESULT_VEHICLES_MIN, maximum: COUNT_MAX }),
  vehicles: Type.Integer({ minimum: RESULT_VEHICLES_MIN, maximum: COUNT_MAX }),
}

const { method, deviationPpm, uncertaintyPpm, refuels, vehicles } = RESULT
const uncreditedPpm = Type.Optional(deviationPpm)
const FIGURES = { method, deviationPpm, uncertaintyPpm, refuels, vehicles, uncreditedPpm }

const DATED_RESULT = {
  ...RESULT,
  from: Type.Optional(Month),
  to: Type.Optional(Month),
  recent: Type.Optional(object({ deviationPpm, uncertaintyPpm })),
}

export const Result = object({
  ...DATED_RESULT,
  uncreditedPpm,
  pumps: Type.Optional(
    Type.Array(object({ pump: Pump, ...FIGURES, from: Type.Optional(Month) }), { maxItems: PUMPS_MAX }),
  ),
})
export const ResultWithoutPumps: typeof Result = object(DATED_RESULT)

export const reportArguments = <R extends Schema>(result: R) =>
  object({
    survey: Hash,
    region: Id,
    from: Month,
    to: Month,
    calculation: Type.Integer({ minimum: 1, maximum: 1_000_000 }),
    /** Number of results in the whole report. */
    total: Type.Integer({ minimum: 1, maximum: COUNT_MAX }),
    /** Number of results that earlier calls have reported. */
    offset: Type.Integer({ minimum: 0, maximum: COUNT_MAX }),
    results: Type.Array(result, { minItems: 1, maxItems: REPORTED_RESULTS_MAX }),
    replace: Type.Optional(Type.Boolean()),
  })

export const Withdrawal = object({
  stations: Type.Array(ListedStation, { minItems: 1, maxItems: REPORTED_RESULTS_MAX }),
})
