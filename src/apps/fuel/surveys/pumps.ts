import { lnMilli, PUMPS_MAX, SURVEY_RULES } from '../../../contracts/fuel/model.ts'
import type { Place } from '../readers/places.ts'
import type { Refuel } from '../readers/refuel.ts'
import { type JudgingOptions, judgePlaces } from './judge-places.ts'
import { detectable, isAccused, type PumpResult, type StationResult } from './station-result.ts'

/**
 * Judges single pumps, by repeating the survey with each pump as a place. Comparing a pump only with its neighbours
 * would still need the credit for saturated sensors, because nozzles and slopes differ too, and it could not show a
 * shortage that all pumps share.
 */

/** Stands in for one pump of a station. Its refuels without a pump number form one more, which gets no verdict. */
interface PumpPlace extends Place {
  readonly station: Place
  readonly pump: string | undefined
}

/**
 * Adds its pumps to each station's result, and moves the results that accuse a station or a pump to the front.
 * @param byVehicle each vehicle's distinct refuels, in chronological order
 */
export function withJudgedPumps(
  stations: readonly StationResult[],
  byVehicle: readonly (readonly Refuel[])[],
  options: JudgingOptions,
): StationResult[] {
  const hasPumps = byVehicle.some((rows) => rows.some(({ pump }) => pump !== undefined))
  const quiet = { ...options, withContrasts: false, leaveOut: () => undefined }
  const judged = hasPumps ? judgePlaces(atPumps(byVehicle), quiet).results : []
  const numbered = judged.filter((it) => placeOf(it).pump !== undefined)
  const byStation = Map.groupBy(numbered, (it) => placeOf(it).station)
  const results = stations.map((result) => {
    const own = byStation.get(result.place)?.filter(({ product }) => product === result.product) ?? []
    const busiest = own.toSorted((a, b) => b.refuels - a.refuels || byNumber(a, b)).slice(0, PUMPS_MAX)
    return { ...result, pumps: busiest.sort(byNumber).map((it) => pumpResultOf(it, busiest.length)) }
  })
  return [...results.filter(isAccused), ...results.filter((it) => !isAccused(it))]
}

const placeOf = ({ place }: StationResult): PumpPlace => place as PumpPlace

const byNumber = (a: StationResult, b: StationResult): number => Number(placeOf(a).pump) - Number(placeOf(b).pump)

function atPumps(byVehicle: readonly (readonly Refuel[])[]): Refuel[][] {
  const stations = new Map<Place, Map<string | undefined, PumpPlace>>()
  const standIn = (station: Place, pump: string | undefined): PumpPlace => {
    const pumps = stations.get(station) ?? new Map<string | undefined, PumpPlace>()
    const place = pumps.get(pump) ?? { ...station, station, pump }
    stations.set(station, pumps.set(pump, place))
    return place
  }
  return byVehicle.map((rows) => rows.map((it) => ({ ...it, place: it.place && standIn(it.place, it.pump) })))
}

/** Each pump is one more chance to accuse the station, so the required odds grow with the number of `tests`. */
function pumpResultOf(judged: StationResult, tests: number): PumpResult {
  const { place: _place, product: _product, ...result } = judged
  const { method, uncertaintyPpm, evidenceMilli, creditPpm = 0 } = result
  const oddsMilli = lnMilli(SURVEY_RULES.odds * tests)
  const atOdds = detectable(uncertaintyPpm, SURVEY_RULES.marginsPpm[method], creditPpm, oddsMilli)
  // A fuel balance can make a result less sensitive than its uncertainty suggests.
  const detectablePpm = atOdds === null || result.detectablePpm === null ? null : Math.max(atOdds, result.detectablePpm)
  const verdict = evidenceMilli >= oddsMilli ? 'lead' : 'inconclusive'
  return { pump: placeOf(judged).pump as string, ...result, verdict, detectablePpm }
}
