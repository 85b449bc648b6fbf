import type { Random } from '../../../../src/base/random.ts'
import { DAY_MS, HOUR_MS, Meter, ocmfRecord, START_MS } from './meter.ts'
import { type Closing, closeDaily } from './operator.ts'

/** Seeded honest meters with their archives, and the energy that they have really measured. */

export interface World {
  /** What is special about it, such as `register`, `sessions` or `late`. */
  readonly traits: readonly string[]
  readonly meter: Meter
  readonly closings: readonly Closing[]
  /** The period of the bill. */
  readonly fromMs: number
  readonly toMs: number
  /** The part of it in which the meter was in place. */
  readonly inPlace: readonly [fromMs: number, toMs: number]
  readonly trueWh: number
}

const EVERY_MS = 6 * HOUR_MS
export const TRAITS = ['late', 'moves in at noon', 'rotation', 'installed', 'exchanged', 'off the hour'] as const

export function worldOf(random: Random): World {
  const kind = random.pick([['register'], ['register'], ['sessions'], ['register', 'sessions']])
  const possible = TRAITS.filter((it) => !kind.includes('sessions') || (it !== 'installed' && it !== 'exchanged'))
  const traits: readonly string[] = [...kind, ...possible.filter(() => random.chance(0.25))]
  const has = (trait: (typeof TRAITS)[number]) => traits.includes(trait)
  const [fromMs, toMs] = [START_MS + (has('moves in at noon') ? 12 * HOUR_MS : 0), START_MS + 1.5 * DAY_MS]
  const shiftMs = has('off the hour') ? -7 * 60_000 : 0
  const firstMs = shiftMs + (has('installed') ? fromMs + EVERY_MS : START_MS - 2 * DAY_MS)
  const lastMs = shiftMs + (has('exchanged') ? toMs - EVERY_MS : toMs + DAY_MS)
  const inPlace = [Math.max(fromMs, firstMs), Math.min(toMs, lastMs)] as const
  const meter = new Meter()
  if (has('installed')) meter.event('installed', firstMs, { predecessor: 'meter-6' })
  if (has('exchanged')) meter.event('exchanged', lastMs, { successor: 'meter-8' })

  const style = random.pick(SESSION_STYLES)
  const register: [timeMs: number, wh: number][] = []
  let [sessionsWh, begin] = [0, { timeMs: 0, wh: 0, more: { TX: 'B' } }]
  const sign = (...readings: Parameters<typeof ocmfRecord>[1]) =>
    meter.records.push(ocmfRecord(`T${meter.pages.T++}`, readings, meter.key))
  // Each session spans a reading of the register, so some span a boundary.
  for (let at = firstMs; at <= lastMs; at += EVERY_MS) {
    if (has('rotation') && at === START_MS + DAY_MS + shiftMs) meter.rotate(at - 3 * HOUR_MS)
    const charges =
      kind.includes('sessions') &&
      (at === firstMs || at === lastMs || at === START_MS + DAY_MS + shiftMs || random.chance(0.5))
    if (charges) begin = { timeMs: at - 2 * HOUR_MS, wh: meter.wh, more: { TX: 'B' } }
    if (charges && style !== 'one record') sign(begin)
    meter.wh += random.below(3_000)
    if (kind.includes('register')) register.push([at, meter.read(at).wh])
    if (!charges) continue
    meter.wh += random.below(9_000)
    const end = { timeMs: at + HOUR_MS, wh: meter.wh, more: { TX: random.pick([...'ELRAP']) } }
    sign(...(style === 'end alone' ? [end] : [begin, end]))
    if (end.timeMs >= fromMs && end.timeMs < toMs) sessionsWh += end.wh - begin.wh
  }
  const [first = 0, last = 0] = inPlace.map((boundaryMs) => register.findLast(([at]) => at <= boundaryMs)?.[1])
  const delays = new Map(meter.records.map((it) => [it, has('late') ? random.pick([0, 0, 1, 3]) * DAY_MS : 0]))
  const closings = closeDaily(meter.records, (it) => it.timeMs + (delays.get(it) ?? 0))
  return {
    traits,
    meter,
    closings,
    fromMs,
    toMs,
    inPlace,
    trueWh: kind.includes('sessions') ? sessionsWh : last - first,
  }
}

const SESSION_STYLES = ['one record', 'end alone', 'end with its begin'] as const
