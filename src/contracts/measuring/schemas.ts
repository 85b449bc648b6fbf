import { Name, Time } from '../engine/argument-types.ts'
import { object, type Static, Type } from '../engine/type.ts'

/** Inputs and parameters of the algorithms: integers in named units. */

/**
 * Maximum number of passages per speed measurement.
 * @limit passages. Beyond the limit: `runtime/invalid-arguments`
 */
export const PASSAGES_MAX = 16
/**
 * Maximum number of axles per brake test.
 * @limit axles. Beyond the limit: `runtime/invalid-arguments`
 */
export const AXLES_MAX = 8
/**
 * Maximum number of tariffs in the parameters of an energy algorithm.
 * @limit tariffs. Beyond the limit: `runtime/invalid-arguments`
 */
export const TARIFFS_MAX = 8
/**
 * Maximum number of tariff time bands in the parameters of an energy algorithm.
 * @limit bands. Beyond the limit: `runtime/invalid-arguments`
 */
export const BANDS_MAX = 32
/**
 * Maximum number of UTC offsets, such as for summer and winter time, in the parameters of an energy algorithm.
 * @limit offsets. Beyond the limit: `runtime/invalid-arguments`
 */
export const OFFSETS_MAX = 32
/**
 * Maximum number of intervals per energy measurement. This covers the longest month in quarter hours: an October in
 * which summer time ends.
 * @limit intervals. Beyond the limit: `runtime/invalid-arguments`
 */
export const INTERVALS_MAX = 2_980
/**
 * Largest timestamp that a speed sensor can report. It is the largest safe integer, or about 104 days.
 * @limit ns. Beyond the limit: `runtime/invalid-arguments`
 */
export const SENSOR_NANOSECOND_MAX = Number.MAX_SAFE_INTEGER

const upTo = (maximum: number, minimum = 0) => Type.Integer({ minimum, maximum })

const Ppm = upTo(1_000_000)
const Nanosecond = upTo(SENSOR_NANOSECOND_MAX)
const Newton = upTo(10_000_000)
const Percent = upTo(100)
const Minute = upTo(1_439)

export const SpeedInputsSchema = object({
  passages: Type.Array(object({ firstNanosecond: Nanosecond, secondNanosecond: Nanosecond }), {
    minItems: 1,
    maxItems: PASSAGES_MAX,
  }),
  /** The known true speed, given when the system is being tested. */
  reference: Type.Optional(object({ centiKilometrePerHour: upTo(100_000) })),
})

export const SpeedParametersSchema = object({
  baseLengthMicrometre: upTo(100_000_000, 1),
  /** Standard uncertainties of the base length and of the time measurement. */
  baseLengthUncertaintyMicrometre: upTo(1_000_000),
  timeUncertaintyNanosecond: upTo(1_000_000_000),
  mpe: object({
    fixedCentiKilometrePerHour: upTo(10_000),
    fixedUpToCentiKilometrePerHour: upTo(100_000),
    abovePpm: Ppm,
  }),
})

export const BrakeInputsSchema = object({
  axles: Type.Array(object({ leftForceNewton: Newton, rightForceNewton: Newton, weightNewton: Newton }), {
    minItems: 1,
    maxItems: AXLES_MAX,
  }),
  parking: object({ leftForceNewton: Newton, rightForceNewton: Newton }),
})

export const BrakeParametersSchema = object({
  heavyAboveKilogram: upTo(1_000_000),
  imbalancePercentMax: Percent,
  parkingPercentMin: Percent,
  heavyPercentMin: Percent,
  lightPercentMin: Percent,
  /** Relative standard uncertainties of forces and weights. */
  forceUncertaintyPpm: Ppm,
  weightUncertaintyPpm: Ppm,
})

export const EnergyInputsSchema = object({
  startMs: Time,
  intervalMinutes: Type.Union([Type.Literal(15), Type.Literal(30), Type.Literal(60)]),
  /** The energy in each interval. The intervals follow each other without gaps, beginning at `startMs`. */
  energyWattHour: Type.Array(upTo(1_000_000_000), { minItems: 1, maxItems: INTERVALS_MAX }),
})

export const EnergyParametersSchema = object({
  currency: Type.String({ minLength: 3, maxLength: 3, pattern: '^[A-Z]{3}$' }),
  tariffs: Type.Array(
    /** Price per kilowatt hour in millionths of the currency. */
    object({ name: Name, priceMicro: upTo(1_000_000_000) }),
    { minItems: 1, maxItems: TARIFFS_MAX },
  ),
  bands: Type.Array(
    object({ days: Type.Union([Type.Literal('workday'), Type.Literal('weekend')]), fromMinute: Minute, tariff: Name }),
    { minItems: 2, maxItems: BANDS_MAX },
  ),
  /** The offsets of local time from UTC, each with the time from which it applies. */
  offsets: Type.Array(object({ fromMs: Time, minutes: upTo(840, -720) }), {
    minItems: 1,
    maxItems: OFFSETS_MAX,
  }),
  /** The relative expanded uncertainty (k = 2) of the energy. */
  energyUncertaintyPpm: Ppm,
})

/** The schema of raw data. Exactly one property must be present, and it must match the algorithm's kind. */
export const Inputs = object({
  speed: Type.Optional(SpeedInputsSchema),
  brake: Type.Optional(BrakeInputsSchema),
  energy: Type.Optional(EnergyInputsSchema),
})
export const Parameters = object({
  speed: Type.Optional(SpeedParametersSchema),
  brake: Type.Optional(BrakeParametersSchema),
  energy: Type.Optional(EnergyParametersSchema),
})
/** Raw data of an algorithm, which rejects it unless exactly one property is present. */
export type InputsOf = Static<typeof Inputs>
/** Parameters of an algorithm, which rejects them unless exactly one property is present. */
export type ParametersOf = Static<typeof Parameters>
