import type { ReportedPump, ReportedResult } from '../../../contracts/fuel/model.ts'
import { PERIOD_MONTHS_MIN } from '../../../contracts/fuel/model.ts'
import { type Place, placeKey } from '../readers/places.ts'
import type { Refuel } from '../readers/refuel.ts'
import { monthAfter, monthOf, monthsOf, type Period } from './period.ts'
import type { PumpResult, StationResult } from './station-result.ts'
import { toPpm } from './statistics.ts'
import { type Survey, surveyRefuels } from './survey.ts'

/** Computes the results that a fleet publishes from its refuels. */

export interface ResultOptions extends Period {
  readonly calculation: number
  /** Maps place keys to listed stations. */
  readonly matches: readonly (readonly [key: string, station: string])[]
  /** The month of the last inspection or sale, for the stations that had one. Absent if the network runs fuel 1.1.0. */
  readonly since?: readonly (readonly [station: string, month: string])[]
  /** Whether the network accepts pumps and uncredited deviations, as fuel 1.3.0 and later do. */
  readonly withPumps?: boolean
  /** The month of the last inspection of single pumps. */
  readonly pumpsSince?: readonly (readonly [station: string, pump: string, month: string])[]
}

export interface Results {
  /** Sorted by station id, so that the order reveals nothing about the statement. */
  readonly results: readonly ReportedResult[]
  /** The stations of the statement that were matched to each listed one. */
  readonly placesOf: ReadonlyMap<string | undefined, readonly Place[]>
  /** Results at stations without a match. */
  readonly unmatched: readonly StationResult[]
}

/**
 * The refuels of one listed station in one period, which are surveyed as if they were a separate station. A part whose
 * `period` is `undefined` holds the station's remaining refuels, which are used only for comparison.
 */
interface Part {
  readonly station: string
  readonly period: Period | undefined
}

/**
 * Splits a period after the month of an inspection or sale, and drops a part that is too short to report. If both parts
 * are too short, the period is not split.
 */
function periodsOf({ from, to }: Period, since: string | undefined): readonly Period[] {
  if (since === undefined || since < from || since >= to) return [{ from, to }]
  const parts = [
    { from, to: since },
    { from: monthAfter(since, 1), to },
  ].filter((it) => monthsOf(it) >= PERIOD_MONTHS_MIN)
  return parts.length > 0 ? parts : [{ from, to }]
}

/**
 * Surveys only the most recent months. Such a short period may underestimate the spread between honest stations, so the
 * whole period's spread is used as a minimum.
 */
function recentEstimates(refuels: readonly Refuel[], lastMonths: Period, whole: Survey) {
  const last = surveyRefuels(refuels, lastMonths, {
    calculation: whole.calculation,
    withPumps: false,
    leaveOut: () => undefined,
  })
  const byPlace = Map.groupBy(last.results, ({ place }) => place)
  return ({ place, product, method, balance }: StationResult): ReportedResult['recent'] => {
    const found = byPlace.get(place)?.find((it) => it.product === product && it.method === method)
    if (found === undefined) return undefined
    // If the whole period needed a balance, require one here too. The recent months alone may be too few to reveal why
    // a balance is needed.
    if (balance?.isRequired && !found.balance?.isRequired && found.balance?.verdict !== 'confirmed') return undefined
    const unseen = Math.max(0, (whole.scatterPpm[method] ?? 0) ** 2 - (last.scatterPpm[method] ?? 0) ** 2)
    const uncertaintyPpm = toPpm(Math.sqrt(found.uncertaintyPpm ** 2 + unseen) / 1e6)
    return { deviationPpm: found.deviationPpm, uncertaintyPpm }
  }
}

/**
 * Returns the first month in which a pump's refuels count: the month after its inspection, if that falls within the
 * period. Returns `undefined` if too few months remain.
 */
function firstMonthOfPump({ from, to }: Period, since: string | undefined): string | undefined {
  if (since === undefined || since < from || since >= to) return from
  const after = { from: monthAfter(since, 1), to }
  return monthsOf(after) >= PERIOD_MONTHS_MIN ? after.from : undefined
}

/** Returns the figures that a station's result and a pump's have in common. */
function figuresOf(found: StationResult | PumpResult, withUncredited: boolean): Omit<ReportedPump, 'pump'> {
  const { method, deviationPpm, uncertaintyPpm, refuels, vehicles, uncreditedPpm = deviationPpm } = found
  const isCredited = withUncredited && uncreditedPpm !== deviationPpm
  return { method, deviationPpm, uncertaintyPpm, refuels, vehicles, ...(isCredited && { uncreditedPpm }) }
}

export function resultsOf(refuels: readonly Refuel[], options: ResultOptions): Results {
  const matches = new Map(options.matches)
  const since = new Map(options.since)
  const { calculation, withPumps = false } = options
  const pumpsSince = new Map(options.pumpsSince?.map(([station, pump, month]) => [`${station} ${pump}`, month]))
  const placesOf = Map.groupBy(new Set(refuels.flatMap(({ place }) => place ?? [])), (place) =>
    matches.get(placeKey(place)),
  )
  placesOf.delete(undefined)
  // Each part is surveyed as a separate station. Places that match the same listed station are merged.
  const parts = new Map<Place, Part>()
  const choosers = new Map<Place | undefined, (timeMs: number) => Place>()
  for (const [station = '', places] of placesOf) {
    const periods = periodsOf(options, since.get(station))
    const standIns = [...periods, undefined].map((period, i) => {
      const first = places[0] as Place
      const standIn = i === 0 ? first : { ...first }
      parts.set(standIn, { station, period })
      return standIn
    })
    const indexAt = (month: string): number => periods.findIndex(({ from, to }) => month >= from && month <= to)
    const isWhole = monthsOf(periods[0] as Period) === monthsOf(options)
    for (const place of places)
      choosers.set(place, (timeMs) => standIns.at(isWhole ? 0 : indexAt(monthOf(timeMs))) as Place)
  }
  const firstMonthOf = (place: Place | undefined, pump: string): string | undefined => {
    const { station, period = options } = (place && parts.get(place)) ?? {}
    return firstMonthOfPump(period, pumpsSince.get(`${station} ${pump}`))
  }
  const divided = refuels.map((refuel): Refuel => {
    const place = choosers.get(refuel.place)?.(refuel.timeMs) ?? refuel.place
    if (refuel.pump === undefined) return place === refuel.place ? refuel : { ...refuel, place }
    // A refuel from before its pump's inspection still counts for the station.
    const { pump, ...unnumbered } = refuel
    const first = firstMonthOf(place, pump)
    return { ...(first !== undefined && monthOf(refuel.timeMs) >= first ? refuel : unnumbered), place }
  })
  const whole = surveyRefuels(divided, options, { calculation, withPumps })
  const lastMonths = { from: monthAfter(options.to, 1 - PERIOD_MONTHS_MIN), to: options.to }
  const isLonger = ({ from, to }: Period): boolean => to === lastMonths.to && from < lastMonths.from
  const recentOf = options.since && isLonger(options) ? recentEstimates(divided, lastMonths, whole) : undefined
  const results = whole.results.flatMap((found) => {
    const { place, product } = found
    const { station, period } = parts.get(place) ?? {}
    if (station === undefined || period === undefined) return []
    const recent = isLonger(period) ? recentOf?.(found) : undefined
    const pumps = (found.pumps ?? []).map((it): ReportedPump => {
      const from = firstMonthOf(place, it.pump) ?? period.from
      return { pump: it.pump, ...figuresOf(it, withPumps), ...(from > period.from && { from }) }
    })
    return {
      station,
      product,
      ...figuresOf(found, withPumps),
      ...(monthsOf(period) < monthsOf(options) && period),
      ...(recent && { recent }),
      ...(pumps.length > 0 && { pumps }),
    }
  })
  const keyOf = ({ station, product, from }: ReportedResult): string => `${station} ${product} ${from}`
  const unmatched = whole.results.filter(({ place }) => !parts.has(place))
  return { results: results.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)), placesOf, unmatched }
}
