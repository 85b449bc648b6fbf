import { DAY_MS } from '../../base/units.ts'
import type { ContractSettings } from '../engine/contract.ts'
import { object, type Static, Type } from '../engine/type.ts'
import type { Rules } from './versions.ts'

/**
 * Maximum number of countries for which the settings list maximum permissible errors.
 * @limit countries. Beyond the limit: The settings are refused.
 */
const COUNTRIES_MAX = 64
const YEAR = 366 * DAY_MS

export const Country = Type.String({ minLength: 2, maxLength: 16, pattern: '^[a-z][a-z0-9-]*$' })

const ppm = (maximum: number, minimum = 0) => Type.Integer({ minimum, maximum })
const duration = (maximum: number) => Type.Integer({ minimum: 1_000, maximum })

export const settingProperties = {
  /** Each country's maximum permissible errors, for delivering more (`over`) or less (`short`) than declared. */
  countries: Type.Array(object({ country: Country, overMpePpm: ppm(100_000, 100), shortMpePpm: ppm(10_000, 100) }), {
    minItems: 1,
    maxItems: COUNTRIES_MAX,
  }),
  /** Length of a voting window. In each window, at most one of a vehicle's readings counts per dispenser. */
  windowMs: duration(YEAR),
  /**
   * How many of a vehicle's readings at one dispenser get full weight. If there are more, all of them are scaled down,
   * so that their total weight equals `votesPerVehicle` full readings.
   */
  votesPerVehicle: Type.Integer({ minimum: 1, maximum: 100 }),
  /**
   * Cap on one enrolling organization's share of the weight in a dispenser's estimate. It is computed from the other
   * organizations' uncapped weights, so a final share can be larger if several organizations are capped.
   */
  organizationSharePpm: ppm(900_000, 100_000),
  /** Minimum number of fuel level samples that a reading must be based on. Each level is the median of its samples. */
  samplesMin: Type.Integer({ minimum: 1, maximum: 10_000 }),
  /**
   * The highest fuel level after a refuel at which a reading still counts. Many sensors read "full" above about 90 %,
   * so they would under-measure at dispensers where drivers fill up.
   */
  levelMaxPpm: ppm(1_000_000, 100_000),
  /** The smallest refuel that counts. The sensors' resolution is too coarse for smaller ones. */
  volumeMinMicrolitre: Type.Integer({ minimum: 0, maximum: 1_000_000_000 }),
  /** How much fuel a tank accepts beyond its nominal capacity. */
  tankMarginPpm: ppm(500_000),
  /** Time allowed between the commitment and the declaration. */
  declareMs: duration(7 * DAY_MS),
  /** Time allowed between the declaration and the reveal. */
  revealMs: duration(30 * DAY_MS),
  /** How long a vehicle's pseudonym key is valid. */
  keyMs: duration(YEAR),
  /** The longest time for which an inspected dispenser can serve as a reference (anchor). */
  anchorMs: duration(2 * YEAR),
  /** Minimum time between two analyses of a region. */
  analysisMs: duration(30 * DAY_MS),
  /** Minimum numbers of distinct vehicles and enrolling organizations required for a verdict. */
  vehiclesMin: Type.Integer({ minimum: 1, maximum: 1_000 }),
  organizationsMin: Type.Integer({ minimum: 1, maximum: 64 }),
  /** Prior standard deviations of a single reading's noise, and of the vehicles' systematic errors. */
  readingNoisePpm: ppm(200_000, 3_000),
  vehicleNoisePpm: ppm(200_000, 3_000),
  /** Standard deviation of the errors of conforming dispensers. */
  conformingSpreadPpm: ppm(10_000),
  /** The prior share of fraudulent dispensers, and the weight of that prior as a number of dispensers. */
  fraudSharePpm: ppm(500_000, 1_000),
  priorDispensers: Type.Integer({ minimum: 1, maximum: 1_000 }),
  /**
   * False discovery rates of the sequential test (e-BH) and of the posterior rule. Their sum bounds the false discovery
   * rate of the two tests together. It does not cover dispensers that only the CUSUM flags.
   */
  sequentialRatePpm: ppm(200_000, 100),
  posteriorRatePpm: ppm(200_000, 100),
  /** Thresholds for the CUSUM and for the evidence that a dispenser conforms, as natural logarithms in thousandths. */
  cusumMilli: Type.Integer({ minimum: 1_000, maximum: 100_000 }),
  soundMilli: Type.Integer({ minimum: 500, maximum: 100_000 }),
  /** The verdict `conforming` requires evidence against a shortage of this size or larger. */
  soundShortagePpm: ppm(100_000, 1_000),
}

const schema = object(settingProperties)

export type Settings = Static<typeof schema>

/** Returns the default limits of each country. */
export const defaultCountries = (rules: Pick<Rules, 'followsPortaria227'>): Settings['countries'] => [
  // Brazil: 100 mL either way on the 20 L test measure, by Portaria Inmetro 227 of 26 May 2022. From 2019 until that
  // took effect, a pump could be only 60 mL short.
  { country: 'br', overMpePpm: 5_000, shortMpePpm: rules.followsPortaria227 ? 5_000 : 3_000 },
  // Directive 2014/32/EU, annex MI-005, accuracy class 0.5 of the complete system
  { country: 'eu', overMpePpm: 5_000, shortMpePpm: 5_000 },
]

/** The settings of the first version. `settingsFor` derives those of the others. */
export const settings = {
  schema,
  defaults: {
    countries: defaultCountries({ followsPortaria227: false }),
    windowMs: 7 * DAY_MS,
    votesPerVehicle: 3,
    organizationSharePpm: 400_000,
    samplesMin: 31,
    levelMaxPpm: 850_000,
    volumeMinMicrolitre: 5_000_000,
    tankMarginPpm: 100_000,
    declareMs: 3_600_000,
    revealMs: DAY_MS,
    keyMs: 90 * DAY_MS,
    anchorMs: YEAR,
    analysisMs: 60_000,
    vehiclesMin: 5,
    organizationsMin: 3,
    readingNoisePpm: 50_000,
    vehicleNoisePpm: 30_000,
    conformingSpreadPpm: 1_500,
    fraudSharePpm: 50_000,
    priorDispensers: 20,
    sequentialRatePpm: 5_000,
    posteriorRatePpm: 45_000,
    cusumMilli: 12_000,
    soundMilli: 3_000,
    soundShortagePpm: 20_000,
  } satisfies Settings,
} satisfies ContractSettings

/** Returns the limits of a country, or `undefined` if the settings do not contain it. */
export function limitsOf({ countries }: Settings, country: string): Settings['countries'][number] | undefined {
  return countries.find((limits) => limits.country === country)
}
