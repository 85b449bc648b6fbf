/** Parameters of each world. docs/explanation/contracts/fuel-worlds.md describes the worlds. */
export interface World {
  readonly dispensers: number
  readonly vehicles: number
  readonly refuelsPerVehicle: number
  /** Share of dispensers that deliver less than they declare. */
  readonly fraudShare: number
  /** Missing share of the declared volume. */
  readonly shortage: number
  /** Share of the refuels of a fraudulent dispenser that are short. */
  readonly fraudRate: number
  /** Share of the honest dispensers that were inspected. */
  readonly inspectedShare: number
  /** Standard deviations of ln(reading / true volume): of a refuel, and between vehicles. */
  readonly refuelNoise: number
  readonly vehicleNoise: number
  /**
   * Vehicles of one organization that refuel only at fraudulent dispensers and report no error, as a share of
   * `vehicles`.
   */
  readonly fakeShare: number
  /** Each vehicle uses only one station of `STATION_DISPENSERS` dispensers. */
  readonly singleStation: boolean
  /**
   * Share of stations where most drivers fill up. If it is above 0, all sensors saturate early. At 0, vehicles report
   * no level.
   */
  readonly fillUpShare: number
  /** Runs the world a second time without anchors. No dispenser may then get a verdict. */
  readonly alsoWithoutAnchors: boolean
  readonly targets: Targets
}

export interface Targets {
  readonly sensitivityMin: number
  /** Counts only dispensers that are connected to an anchor, since others cannot be judged. */
  readonly anchoredSensitivityMin?: number
  readonly specificityMin: number
  readonly meanRefuelsToDetectionMax?: number
}

export const ENROLLERS = 6
export const STATION_DISPENSERS = 5
export const FALSE_DISCOVERY_RATE_MAX = 0.05

/**
 * Twice the mean number of refuels that Wald's sequential test needs for fraud of 2, 3, 5 and 10 % (sigma 5 %, alpha
 * 1e-4, beta 5 %).
 */
const DELAY = { 2: 296, 3: 118, 5: 38, 10: 9 } as const

const BASELINE = {
  dispensers: 150,
  vehicles: 3_000,
  refuelsPerVehicle: 10,
  fraudShare: 0.1,
  shortage: 0.05,
  fraudRate: 1,
  inspectedShare: 0.1,
  refuelNoise: 0.05,
  vehicleNoise: 0.03,
  fakeShare: 0,
  singleStation: false,
  fillUpShare: 0,
  alsoWithoutAnchors: false,
  targets: { sensitivityMin: 1, specificityMin: 0.995, meanRefuelsToDetectionMax: DELAY[5] },
} satisfies World

const SMALL = { ...BASELINE, vehicles: 600 }

/** The worlds that `all` runs. */
export const WORLDS = {
  baseline: BASELINE,
  'small-fraud': {
    ...SMALL,
    shortage: 0.03,
    targets: { sensitivityMin: 0.75, specificityMin: 0.99, meanRefuelsToDetectionMax: DELAY[3] },
  },
  'noisy-vehicles': {
    ...SMALL,
    vehicleNoise: 0.08,
    targets: { sensitivityMin: 0.97, specificityMin: 0.99, meanRefuelsToDetectionMax: DELAY[5] },
  },
  'fakes-3': { ...SMALL, fakeShare: 0.03, targets: { sensitivityMin: 0.97, specificityMin: 0.99 } },
  'fakes-10': { ...SMALL, fakeShare: 0.1, targets: { sensitivityMin: 0.93, specificityMin: 0.99 } },
  intermittent: {
    ...BASELINE,
    vehicles: 2_000,
    fraudRate: 0.5,
    targets: { sensitivityMin: 0.95, specificityMin: 0.99 },
  },
  shifted: {
    ...BASELINE,
    dispensers: 75,
    vehicles: 1_500,
    fraudShare: 0.9,
    shortage: 0.01,
    inspectedShare: 1,
    alsoWithoutAnchors: true,
    targets: { sensitivityMin: 0.4, specificityMin: 0.95 },
  },
  'single-station': {
    ...SMALL,
    singleStation: true,
    targets: { sensitivityMin: 0, anchoredSensitivityMin: 0.9, specificityMin: 0.99 },
  },
  saturated: {
    ...BASELINE,
    vehicles: 1_200,
    fillUpShare: 0.3,
    targets: { sensitivityMin: 0.65, specificityMin: 0.99 },
  },
} satisfies Readonly<Record<string, World>>

const delay = (shortage: number, vehicles: number, most: number): World => ({
  ...BASELINE,
  shortage,
  vehicles,
  targets: { sensitivityMin: 0.95, specificityMin: 0.99, meanRefuelsToDetectionMax: most },
})

/**
 * The worlds that `delays` runs. They measure the time to detect fraud of each size, with enough readings to detect it.
 */
export const DELAYS: Readonly<Record<string, World>> = {
  'delay-2': delay(0.02, 6_000, DELAY[2]),
  'delay-3': delay(0.03, 3_000, DELAY[3]),
  'delay-5': delay(0.05, 1_200, DELAY[5]),
  'delay-10': delay(0.1, 600, DELAY[10]),
}

export const WORLD_BY_NAME: Readonly<Record<string, World>> = { ...WORLDS, ...DELAYS }

/** The region is analysed when the mean number of refuels per dispenser reaches each of these values. */
const LOOKS = [3, 4, 5, 6, 7, 8, 9, 10, 12, 14, 17, 20, 24, 28, 33, 40, 50, 65, 80, 100, 130, 160, 200, 250, 300, 400]

/** Numbers of refuels after which the region is analysed. The last look is at the end. */
export function looksOf(refuels: number, dispensers: number): number[] {
  const looks = LOOKS.map((perDispenser) => perDispenser * dispensers).filter((look) => look < refuels)
  return [...looks, refuels]
}
