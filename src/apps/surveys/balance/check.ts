import { groupBy } from '../../../base/group-by.js'
import { SURVEY_RULES } from '../../../contracts/fuel/v1-1/settings.js'
import type { Refuel } from '../../readers/fuel/refuel.js'
import type { Series } from '../comparison.js'
import type { ConsumptionMethod } from '../methods.js'
import type { Observation } from '../observations.js'
import { type BalanceCheck, blindSpotPpm, leastBy, resultOf, type StationResult } from '../station-result.js'
import { type Balance, balanceOf } from './balance.js'
import { loopsOf } from './loops.js'
import { hasUnevenFills } from './uneven-fills.js'

/** Chooses each station's result in calculation 4. A balance only checks a comparison, and never accuses by itself. */

/** Sampling errors by which a balance must exceed a result to overrule it. */
const VETO_ERRORS = 2
/** Standard deviations by which a balance must be short, beyond its method's margin, to confirm a shortage. */
const CONFIRMING_DEVIATIONS = 2
/** Uncertainty of a result that needs a balance and has none. Its odds stay near 1, so such results do not add up. */
const UNCONFIRMED_UNCERTAINTY = 0.5

const CONSUMPTION_METHODS: readonly ConsumptionMethod[] = ['counter', 'odometer']

export interface MethodResult extends StationResult {
  /** The same result without the credit for saturated sensors. */
  readonly uncredited?: StationResult
}

interface Candidate {
  readonly result: MethodResult
  /** Includes the uncertainty of a required balance, but not the credit. */
  readonly blindPpm: number
  readonly needsBalance: boolean
}

/**
 * Returns a function that turns the results of all methods for one station and product into the one to publish.
 * @param histories each vehicle's refuels in the period, in chronological order
 */
export function balanceChecker(
  histories: readonly (readonly Refuel[])[],
  series: readonly (Series & Pick<Observation, 'method' | 'product'>)[],
): (results: readonly MethodResult[]) => StationResult {
  const consumption = series.filter(({ method }) => method !== 'level')
  const positions = new Map<Refuel, number>()
  for (const history of histories) for (const [i, refuel] of history.entries()) positions.set(refuel, i)
  // An odometer may be too noisy to show uneven fills that a counter reveals, so either one decides for both.
  const unevenProducts = new Set(
    [...groupBy(consumption, (it) => `${it.method} ${it.product}`).values()]
      .filter((group) => hasUnevenFills(group, positions))
      .map((group) => group[0]?.product),
  )
  const loops = CONSUMPTION_METHODS.map((method) => {
    const all = histories.flatMap((history) => loopsOf(history, method))
    return { method, byPlace: groupBy(all, ({ end }) => end.place) }
  })
  return (results) => {
    const { place, product } = results[0] as StationResult
    const balances = loops.flatMap(({ method, byPlace }) => {
      const own = byPlace.get(place)?.filter(({ end }) => end.product === product) ?? []
      return balanceOf(own, method) ?? []
    })
    const candidates = results.map((result): Candidate => {
      if (result.method === 'level' || !unevenProducts.has(product)) {
        return { result, blindPpm: blindSpotPpm(result), needsBalance: false }
      }
      return requireBalance(result, balances)
    })
    return checked(mostSensitive(candidates), balances)
  }
}

const resultFrom = ({ place, product }: StationResult, balance: Balance): StationResult =>
  resultOf({ ...balance, place, product }, balance.method)

/** Takes the comparison or its balance, whichever has lower odds. No balance can confirm a contrast, so that is dropped. */
function requireBalance(compared: StationResult, balances: readonly Balance[]): Candidate {
  const { method, deviationPpm, uncertaintyPpm } = compared
  const restated = (uncertainty: number): StationResult =>
    resultOf({ ...compared, deviation: deviationPpm / 1e6, variance: uncertainty ** 2 }, method)
  const balance = balances.find((it) => it.method === method)
  const options =
    balance === undefined
      ? [restated(Math.max(UNCONFIRMED_UNCERTAINTY, uncertaintyPpm / 1e6))]
      : [resultFrom(compared, balance), restated(uncertaintyPpm / 1e6)]
  const leastSensitive = leastBy(options, (it) => -it.uncertaintyPpm)
  const result = { ...leastBy(options, (it) => it.evidenceMilli), detectablePpm: leastSensitive.detectablePpm }
  return { result, blindPpm: blindSpotPpm(leastSensitive), needsBalance: true }
}

/** Odometers never make a suspect, so the credit alone is no reason to prefer them to levels. */
function mostSensitive(candidates: readonly Candidate[]): Candidate {
  const best = leastBy(candidates, (it) => it.blindPpm)
  if (best.result.method === 'odometer') return best
  const others = candidates.filter(({ result }) => result.method !== 'odometer')
  return leastBy(others, (it) => it.blindPpm + (it.result.creditPpm ?? 0))
}

/** Lets the most precise balance confirm or overrule the result. */
function checked(candidate: Candidate, balances: readonly Balance[]): StationResult {
  const { needsBalance } = candidate
  const { uncredited, ...credited } = candidate.result
  if (balances.length === 0) return { ...credited, balance: { verdict: 'unavailable', isRequired: needsBalance } }
  const best = leastBy(balances, (it) => it.variance)
  const balanced = resultFrom(credited, best)
  const { method, deviationPpm, uncertaintyPpm } = balanced
  const confirms = deviationPpm + CONFIRMING_DEVIATIONS * uncertaintyPpm < -SURVEY_RULES.marginsPpm[method]
  const overrules = (it: StationResult): boolean =>
    best.deviation - it.deviationPpm / 1e6 > VETO_ERRORS * Math.sqrt(best.samplingVariance) &&
    balanced.evidenceMilli < it.evidenceMilli
  // Fuel that is missing from the balance cannot be hiding above the sensor, so no credit is due.
  const waivesCredit = confirms && uncredited !== undefined && !overrules(uncredited)
  const result = waivesCredit ? { ...uncredited, detectablePpm: credited.detectablePpm } : credited
  const balance: BalanceCheck = {
    verdict: confirms ? 'confirmed' : 'unconfirmed',
    isRequired: needsBalance || overrules(result),
    estimate: { method, deviationPpm, uncertaintyPpm },
  }
  return { ...(overrules(result) ? balanced : result), balance }
}
