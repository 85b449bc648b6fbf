import type { SurveyMethod } from '../../../contracts/fuel/model.ts'

interface MethodTraits {
  /**
   * Typical standard deviation between honest stations. The same value is used for one vehicle's bias at one station.
   */
  readonly scatter: number
  /**
   * Outlier factor. A refuel is dropped as a likely typo or missing refuel if its ratio of measured to billed volume
   * differs from the vehicle's median by more than this factor. The threshold is higher for a vehicle with noisy data.
   */
  readonly implausible: number
}

export const METHODS: Readonly<Record<SurveyMethod, MethodTraits>> = {
  level: { scatter: 0.005, implausible: 3 },
  counter: { scatter: 0.01, implausible: 1.75 },
  odometer: { scatter: 0.025, implausible: 1.75 },
}

/** The methods that measure the fuel burnt between refuels. */
export type ConsumptionMethod = Exclude<SurveyMethod, 'level'>
