import { SURVEY_RULES } from '../../../../contracts/fuel/model.ts'
import type { Refuel } from '../../readers/refuel.ts'
import type { Series } from '../comparison.ts'
import type { ConsumptionMethod } from '../methods.ts'
import type { Observation } from '../observations.ts'
import { type BalanceCheck, blindSpotPpm, leastBy, resultOf, type StationResult } from '../station-result.ts'
import { type Balance, balanceOf } from './balance.ts'
import { loopsOf } from './loops.ts'
import { hasUnevenFills } from './uneven-fills.ts'

/**
 * Chooses each station's result in calculations 4 and later. A fuel balance (see balance.ts) can
 * confirm or overrule the comparison with other stations, but never accuses a station by itself.
 */

/**
 * A balance overrules a result only if the balance shows less of a shortage, by more than this many of its standard
 * errors.
 */
const VETO_ERRORS = 2
/**
 * A balance confirms a shortage if the shortage that it shows exceeds the method's margin by more than this many
 * standard deviations.
 */
const CONFIRMING_DEVIATIONS = 2
/**
 * Minimum uncertainty of a result that needs a balance but has none. It keeps the odds near 1, so that even many
 * unconfirmed results cannot add up to an accusation.
 */
const UNCONFIRMED_UNCERTAINTY = 0.5

const CONSUMPTION_METHODS: readonly ConsumptionMethod[] = ['counter', 'odometer']

export interface MethodResult extends StationResult {
  /** The same result without the credit for saturated sensors. */
  readonly uncredited?: StationResult
}

interface Candidate {
  readonly result: MethodResult
  /**
   * The result's blind spot (see `blindSpotPpm`), where lower means more sensitive. It includes the uncertainty of a
   * required balance, but not the credit for saturated sensors.
   */
  readonly blindPpm: number
  readonly needsBalance: boolean
}

/**
 * Returns a function that turns the results of all methods for one station and product into the single result to
 * publish.
 * @param histories each vehicle's refuels in the period, in chronological order
 */
export function balanceChecker(
  histories: readonly (readonly Refuel[])[],
  series: readonly (Series & Pick<Observation, 'method' | 'product'>)[],
): (results: readonly MethodResult[]) => StationResult {
  const consumption = series.filter(({ method }) => method !== 'level')
  const positions = new Map<Refuel, number>()
  for (const history of histories) for (const [i, refuel] of history.entries()) positions.set(refuel, i)
  // An odometer may be too noisy to show uneven fills that a counter reveals, so if either method detects them, both
  // are treated as affected.
  const unevenProducts = new Set(
    [...Map.groupBy(consumption, (it) => `${it.method} ${it.product}`).values()]
      .filter((group) => hasUnevenFills(group, positions))
      .map((group) => group[0]?.product),
  )
  const loops = CONSUMPTION_METHODS.map((method) => {
    const all = histories.flatMap((history) => loopsOf(history, method))
    return { method, byPlace: Map.groupBy(all, ({ end }) => end.place) }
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

/**
 * Handles a result that needs a balance. The returned candidate uses the comparison with other stations or the balance,
 * whichever gives lower odds of a shortage. If there is no balance, the comparison's uncertainty is raised instead. The
 * result's `contrast` is dropped, because a balance cannot confirm it.
 */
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

/**
 * Returns the most sensitive candidate. The credit for saturated sensors makes a result of the level method less
 * sensitive, but that loss counts only when choosing between the level and counter methods. It must not tip the choice
 * to the odometer, because odometer results alone can never make a station a suspect.
 */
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
  // If the balance confirms the shortage, fuel above the sensor's range cannot explain it, so the credit for saturated
  // sensors is dropped.
  const waivesCredit = confirms && uncredited !== undefined && !overrules(uncredited)
  const result = waivesCredit ? { ...uncredited, detectablePpm: credited.detectablePpm } : credited
  const balance: BalanceCheck = {
    verdict: confirms ? 'confirmed' : 'unconfirmed',
    isRequired: needsBalance || overrules(result),
    estimate: { method, deviationPpm, uncertaintyPpm },
  }
  return { ...(overrules(result) ? balanced : result), balance }
}
