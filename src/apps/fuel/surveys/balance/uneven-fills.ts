import { median } from '../../../../base/median.ts'
import type { Refuel } from '../../readers/refuel.ts'
import type { Series } from '../comparison.ts'
import { sumOf } from '../statistics.ts'

/** Fills count as uneven if the autocorrelation at lag 1 is lower than at lag 2 by more than this amount. */
const AUTOCORRELATION_GAP = 0.2

/**
 * Detects unmarked partial fills. A partial fill makes the next refuel larger, so consecutive ratios of burnt to billed
 * fuel are negatively correlated. Lag 2 serves as a control for slow changes, such as seasons.
 * @param series the series of all vehicles for one product, measured by counter or by odometer
 * @param positions index of each refuel in its vehicle's history
 */
export function hasUnevenFills(series: readonly Series[], positions: ReadonlyMap<Refuel, number>): boolean {
  const isPool = series[0]?.observations[0]?.refuel.member !== undefined
  const owners = [...Map.groupBy(series, (it) => it.observations[0]?.refuel.member ?? it.vehicle).values()]
  const ranks = owners.map((own) => own.map((it) => ranksOf(it, positions)))
  const autocorrelation = (lag: number): number => {
    const products = ranks.map((own) => own.flatMap((it) => laggedProducts(it, lag))).filter((it) => it.length > 0)
    // In a club's pool, cap each member's weight at that of the median member.
    const cap = isPool ? median(products.map((it) => it.length)) : Number.POSITIVE_INFINITY
    const weightOf = (own: readonly number[]): number => Math.min(cap, own.length)
    const total = sumOf(products, (own) => (weightOf(own) * sumOf(own, (it) => it)) / own.length)
    return total / Math.max(1, sumOf(products, weightOf))
  }
  return autocorrelation(2) - autocorrelation(1) > AUTOCORRELATION_GAP
}

/** Maps the position of each refuel to its rank, scaled to mean 0 and variance 1. */
function ranksOf({ observations }: Series, positions: ReadonlyMap<Refuel, number>): Map<number, number> {
  const count = observations.length
  const scale = Math.sqrt((count ** 2 - 1) / 12)
  const sorted = observations.toSorted((a, b) => a.value - b.value)
  return new Map(sorted.map(({ refuel }, i) => [positions.get(refuel) as number, (i - (count - 1) / 2) / scale]))
}

const laggedProducts = (ranks: ReadonlyMap<number, number>, lag: number): number[] =>
  [...ranks].flatMap(([position, rank]) => {
    const later = ranks.get(position + lag)
    return later === undefined ? [] : rank * later
  })
