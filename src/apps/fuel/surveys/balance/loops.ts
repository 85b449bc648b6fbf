import { median } from '../../../../base/median.ts'
import type { Place } from '../../readers/places.ts'
import type { Refuel } from '../../readers/refuel.ts'
import { type ConsumptionMethod, METHODS } from '../methods.ts'
import { isReading } from '../observations.ts'

/**
 * A loop runs from a vehicle's refuel at a station to its next refuel there. How full the tank got at other stations in
 * between does not affect the total.
 */
export interface Loop {
  readonly start: Refuel
  readonly end: Refuel
  /** Number of refuels after `start`, including `end`. */
  readonly refuels: number
  /** Litres billed for those refuels. */
  readonly litres: number
  /** Increase of the counter or odometer. */
  readonly burnt: number
}

/**
 * Returns a vehicle's loops, except those with a gap, a partial fill at either end, or an implausible consumption.
 * @param refuels the refuels of one vehicle, in chronological order
 */
export function loopsOf(refuels: readonly Refuel[], method: ConsumptionMethod): Loop[] {
  const loops: Loop[] = []
  const lastVisits = new Map<Place, { refuel: Refuel; index: number; totalLitres: number }>()
  const isEndpoint = (refuel: Refuel): boolean => !refuel.isRound && refuel.litres > 0 && isReading(refuel[method])
  let totalLitres = 0
  for (const [index, end] of refuels.entries()) {
    const isContinuous = !end.followsGap && end.litres > 0 && end.product === refuels[index - 1]?.product
    if (isContinuous) totalLitres += end.litres
    else lastVisits.clear()
    if (end.place === undefined) continue
    const last = lastVisits.get(end.place)
    lastVisits.set(end.place, { refuel: end, index, totalLitres })
    if (last === undefined || !isEndpoint(last.refuel) || !isEndpoint(end)) continue
    const burnt = end[method] - last.refuel[method]
    const litres = totalLitres - last.totalLitres
    if (burnt > 0) loops.push({ start: last.refuel, end, refuels: index - last.index, litres, burnt })
  }
  const ratioOf = ({ burnt, litres }: Loop): number => Math.log(burnt / litres)
  return [...Map.groupBy(loops, ({ end }) => end.product).values()].flatMap((ofProduct) => {
    const usual = median(ofProduct.map(ratioOf))
    return ofProduct.filter((it) => Math.abs(ratioOf(it) - usual) <= Math.log(METHODS[method].implausible))
  })
}
