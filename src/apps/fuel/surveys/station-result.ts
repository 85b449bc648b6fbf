import type { FuelProduct, SurveyMethod } from '../../../contracts/fuel/model.ts'
import { blindPpm, evidenceOf, lnMilli, RESULT_PPM_MAX, SURVEY_RULES } from '../../../contracts/fuel/model.ts'
import type { Place } from '../readers/places.ts'
import type { Contrast } from './contrasts.ts'
import { type Estimate, toPpm } from './statistics.ts'

/** Turns an estimate into a verdict on one station and product. */

export interface BalanceCheck {
  /** `confirmed` if the balance shows a significant shortage too. */
  readonly verdict: 'confirmed' | 'unconfirmed' | 'unavailable'
  /**
   * Whether the result needs a balance to support it, because fills are uneven or the balance contradicts the
   * comparison.
   */
  readonly isRequired: boolean
  readonly estimate?: Pick<StationResult, 'method' | 'deviationPpm' | 'uncertaintyPpm'>
}

export interface StationResult {
  readonly place: Place
  readonly product: FuelProduct
  readonly method: SurveyMethod
  readonly deviationPpm: number
  readonly uncertaintyPpm: number
  readonly refuels: number
  readonly vehicles: number
  readonly evidenceMilli: number
  readonly verdict: 'lead' | 'inconclusive'
  /** Smallest shortage that would get the verdict `lead` four times out of five, or `null` if it exceeds 50 %. */
  readonly detectablePpm: number | null
  /** Set if the station delivers less at some times than at others, which also makes it a lead. */
  readonly contrast?: Contrast
  /** The credit for fuel that may lie above the level sensors' range. Any shortage was reduced by up to this amount. */
  readonly creditPpm?: number
  /** The deviation without that credit. Absent if there is no credit, and in calculation versions before 5. */
  readonly uncreditedPpm?: number
  /** The result of the fuel balance check. Absent in calculation versions before 4. */
  readonly balance?: BalanceCheck
  /** The pumps that could be judged for this product, by number. Absent in calculation versions before 5. */
  readonly pumps?: readonly PumpResult[]
}

export interface PumpResult extends Omit<StationResult, 'place' | 'product' | 'contrast' | 'pumps'> {
  readonly pump: string
}

const ODDS_MILLI = lnMilli(SURVEY_RULES.odds)

export const isAccused = ({ verdict, pumps = [] }: StationResult): boolean =>
  verdict === 'lead' || pumps.some((it) => it.verdict === 'lead')

type Finding = Estimate & Pick<StationResult, 'place' | 'product' | 'refuels' | 'vehicles'>

/** @param creditPpm the credit for saturated sensors, which is already included in the deviation */
export function resultOf(finding: Finding, method: SurveyMethod, creditPpm = 0): StationResult {
  const { place, refuels, vehicles, product, deviation, variance } = finding
  const estimate = { deviationPpm: toPpm(deviation), uncertaintyPpm: toPpm(Math.sqrt(variance)) }
  const marginPpm = SURVEY_RULES.marginsPpm[method]
  const evidenceMilli = evidenceOf(estimate, marginPpm)
  const verdict = evidenceMilli >= ODDS_MILLI ? 'lead' : 'inconclusive'
  return {
    place,
    refuels,
    vehicles,
    product,
    ...estimate,
    method,
    evidenceMilli,
    verdict,
    detectablePpm: detectable(estimate.uncertaintyPpm, marginPpm, creditPpm, ODDS_MILLI),
    ...(creditPpm > 0 && { creditPpm }),
  }
}

/**
 * Number of standard deviations by which a shortage must exceed the threshold to be detected four times out of five. A
 * normal distribution would need only 0.84, but in a small statement the shortage also lowers the typical deviation
 * that the station is compared with.
 */
const FOUR_OF_FIVE = 1.3

/** Returns the smallest shortage that reaches the odds four times out of five, or `null` if it exceeds 50 %. */
export function detectable(
  uncertaintyPpm: number,
  marginPpm: number,
  creditPpm: number,
  oddsMilli: number,
): number | null {
  let [low, high] = [0, RESULT_PPM_MAX]
  while (high - low > 500) {
    const middle = Math.round((low + high) / 2)
    if (evidenceOf({ deviationPpm: -middle, uncertaintyPpm }, marginPpm) >= oddsMilli) high = middle
    else low = middle
  }
  const share = 1 - Math.exp(-(high + creditPpm + FOUR_OF_FIVE * uncertaintyPpm) / 1e6)
  return share > 0.5 ? null : Math.round(share * 1_000) * 1_000
}

/**
 * Returns a score for ranking methods, where lower means more sensitive. It ignores the measured deviation, so the
 * choice of method is not biased towards finding a shortage.
 */
export const blindSpotPpm = (result: StationResult): number => blindPpm(result, SURVEY_RULES.marginsPpm)

/** Returns the first item with the lowest score. The list must not be empty. */
export const leastBy = <T>(items: readonly T[], scoreOf: (item: T) => number): T =>
  items.reduce((best, it) => (scoreOf(it) < scoreOf(best) ? it : best))
