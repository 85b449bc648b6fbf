import { compareDecimals, subtractDecimals } from '../../../metrology/formats/frozen/decimal.ts'
import type { SeriesEnergy } from '../series/energy.ts'
import type { Period } from '../series/findings.ts'
import { exactText } from '../series/values.ts'
import type { StatedReading } from './profile.ts'

/**
 * Computes the energy for a period. An export has no record counter, so anyone can remove readings unnoticed. The
 * energy is therefore computed only from the readings around the start and the end of the period, and does not depend
 * on the readings between them being present.
 */

/**
 * Maximum time between a smart meter gateway's reading and the period boundary that it stands for.
 *
 * Gateways capture their readings a few seconds late, and at most once a minute.
 * @limit ms. Beyond the limit: The neighbouring readings give only a range.
 */
const BOUNDARY_APART_MS_MAX = 30_000

type Reading = StatedReading | undefined

/**
 * Returns the nearest readings before and after a boundary. A reading close enough to the boundary is returned as both.
 */
function around(readings: readonly StatedReading[], boundaryMs: number): readonly [Reading, Reading] {
  const before = readings.findLast(({ timeMs }) => timeMs < boundaryMs)
  const after = readings.find(({ timeMs }) => timeMs >= boundaryMs)
  const apartMs = (it: Reading): number => Math.abs((it?.timeMs ?? Number.POSITIVE_INFINITY) - boundaryMs)
  const nearest = apartMs(before) < apartMs(after) ? before : after
  return apartMs(nearest) <= BOUNDARY_APART_MS_MAX ? [nearest, nearest] : [before, after]
}

/**
 * Returns the first pair of adjacent readings that contradict each other, because the register falls or has two values
 * at the same time. Returns an empty array if there is no such pair.
 */
function contradictionIn(readings: readonly StatedReading[]): readonly StatedReading[] {
  const index = readings.findIndex(({ timeMs, kWh }, at) => {
    const next = readings[at + 1]
    const order = next === undefined ? 0 : compareDecimals(kWh, next.kWh)
    return order > 0 || (order < 0 && timeMs === next?.timeMs)
  })
  return index === -1 ? [] : readings.slice(index, index + 2)
}

const rise = (from: StatedReading, to: StatedReading): string => exactText(subtractDecimals(to.kWh, from.kWh))

export const shown = ({ timeMs, kWh }: StatedReading): { timeMs: number; kWh: string } => ({
  timeMs,
  kWh: exactText(kWh),
})

/**
 * Returns the energy in a period. The result can be trusted only after the caller has verified the signatures of the
 * readings in `used`.
 * @param readings sorted by time
 * @param isMerged whether the readings come from several exports, which must also agree outside the period
 */
export function energyBetween(
  register: string,
  readings: readonly StatedReading[],
  { fromMs, toMs }: Period,
  isMerged: boolean,
): { readonly energy: SeriesEnergy; readonly used: readonly StatedReading[] } {
  const [beforeBegin, afterBegin] = around(readings, fromMs)
  const [beforeEnd, afterEnd] = around(readings, toMs)
  const ends = [beforeBegin, afterBegin, beforeEnd, afterEnd].filter((it) => it !== undefined)
  const timesMs = ends.map(({ timeMs }) => timeMs)
  const [lowMs, highMs] = [Math.min(...timesMs), Math.max(...timesMs)]
  const compared = isMerged ? readings : readings.filter(({ timeMs }) => timeMs >= lowMs && timeMs <= highMs)
  const contradiction = contradictionIn(compared)
  const used = [...new Set([...ends, ...contradiction])].sort((a, b) => a.timeMs - b.timeMs)
  const common = { register, basis: 'register', steps: [], charges: [], missingRecords: null } as const
  const open = { ...common, kWh: null, first: null, last: null, range: null }
  if (contradiction.length > 0) return { used, energy: { ...open, undecided: 'value-decreasing' } }
  if (lowMs >= highMs || fromMs >= toMs) return { used, energy: { ...open, undecided: 'boundary-apart' } }
  const range = {
    leastKWh: afterBegin && beforeEnd && afterBegin.timeMs < beforeEnd.timeMs ? rise(afterBegin, beforeEnd) : '0',
    mostKWh: beforeBegin && afterEnd ? rise(beforeBegin, afterEnd) : null,
  }
  if (!beforeBegin || !afterEnd || beforeBegin !== afterBegin || beforeEnd !== afterEnd)
    return { used, energy: { ...open, range, undecided: 'boundary-apart' } }
  const [first, last] = [shown(beforeBegin), shown(afterEnd)]
  return { used, energy: { ...common, kWh: range.leastKWh, undecided: null, first, last, range } }
}
