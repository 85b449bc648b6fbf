import { median } from '../../../base/median.ts'
import type { TankLevels } from '../commitments.ts'
import type { Sample } from './log.ts'
import { type LogContext, type Refuel, SIDE_SAMPLES_MIN } from './refuel.ts'
import { type SideMotion, sideLevel } from './side-level.ts'

/**
 * Measures a refuel. Fuel burnt just before or after it reduces the observed rise, which would be blamed on the
 * dispenser unless it is corrected for.
 */

/**
 * Maximum amount of fuel that may have been burnt between the samples before and after a refuel.
 *
 * The contract detects shortages that are at least twice this large.
 * @limit (fraction of the refuel's volume). Beyond the limit: The refuel is dropped.
 */
export const UNSEEN_SHARE_MAX = 0.01
/**
 * Maximum length of a gap in a log during a refuel. The limit does not apply if the log shows the distance driven in
 * the gap, or if the nearby samples are about as far apart.
 * @limit ms. Beyond the limit: The refuel is dropped.
 */
export const PAUSE_MS_MAX = 900_000
/** The distance that a vehicle is assumed to drive on a full tank. */
const RANGE_KM = 600
/** The vehicle counts as stationary if it moves at most this far within one side of a refuel. */
const STATIONARY_KM = 0.2
/** If the correction for burnt fuel is at most this fraction of the refuel, the plain medians are used instead. */
const NEGLIGIBLE_SHARE = 0.001

export interface MeasuredRefuel extends TankLevels {
  /** The median of `after` minus the median of `before`. Those two arrays hold the estimated levels at the pump. */
  readonly rise: number
  /** The uncertainty of the rise: twice its standard error. */
  readonly scatter: number
  /** Whether the samples show that the vehicle moved. */
  readonly isMoving: boolean
  readonly notes: readonly string[]
  /** The possible times of the first sample after the refuel, in ms since 1970. An ambiguous date has several. */
  readonly momentsMs?: readonly number[] | undefined
  /** Why the rise may differ from the refuelled volume. The user can override the doubt unless `isProven` is set. */
  readonly doubt?: { readonly why: string; readonly isProven: boolean } | undefined
}

const percent = (share: number): string => `${(share * 100).toFixed(1)} %`

/**
 * Estimates the levels at the pump, correcting for fuel that was burnt while the samples were taken.
 * @param levels oldest first
 * @param motions how the vehicle moved before and after the refuel
 */
export function measureLevels(levels: TankLevels, full: number, motions: readonly SideMotion[] = []): MeasuredRefuel {
  const [before = [], after = []] = [levels.before, levels.after].map((side) => side.filter((it) => it > 0))
  const low = sideLevel(before.toReversed(), full, motions[0])
  const high = sideLevel(
    after.map((it) => -it),
    full,
    motions[1],
  )
  const from = Math.max(1, Math.round(low.level))
  const to = Math.round(-high.level)
  const plain = median(after) - median(before)
  const rise = to - from
  const scatter = 2 * Math.hypot(low.error, high.error)
  const isNoisy = plain > 0 && scatter > UNSEEN_SHARE_MAX * rise
  const notes = isNoisy ? [`the levels are noisy, so the volume is uncertain by ${percent(scatter / rise)}`] : []
  if (plain <= 0 || rise - plain <= NEGLIGIBLE_SHARE * rise) {
    const isDriving = motions.some(({ kilometres, isStationary }) => kilometres !== undefined || isStationary === false)
    return { ...levels, rise: plain, scatter, isMoving: isDriving || (low.sloshes ?? high.sloshes ?? false), notes }
  }
  const where = high.level === -median(after) ? 'before' : low.level === median(before) ? 'after' : 'on both sides of'
  const unseen = (low.step + high.step) / 2 / rise
  const why = `the level falls by ${percent(unseen)} of the rise from one sample to the next`
  const top = Math.min(
    to,
    after.reduce((highest, it) => Math.max(highest, it), 0),
  )
  return {
    before: before.map(() => from),
    after: after.map(() => top),
    rise: top - from,
    scatter,
    isMoving: true,
    notes: [
      `the level falls ${where} the refuel, so the levels next to it are used; plain medians give ${percent(1 - plain / rise)} less`,
      ...notes,
    ],
    doubt: unseen > UNSEEN_SHARE_MAX ? { why, isProven: false } : undefined,
  }
}

/** Estimates the levels at the pump, and checks whether the vehicle may have driven between the two sides. */
export function measureRefuel(refuel: Refuel, context: LogContext): MeasuredRefuel {
  const measured = measureAcross(refuel, context)
  const sides = [refuel.before, refuel.after]
  const isBrief = sides.some((side) => side.length < SIDE_SAMPLES_MIN && side.every(context.motion.isStationary))
  const brief = `a side has fewer than ${SIDE_SAMPLES_MIN} samples at rest, so the fuel may not have settled`
  const [first] = refuel.after
  const momentsMs = first && context.timeline?.momentsOf(first)
  return { ...measured, momentsMs, notes: isBrief ? [...measured.notes, brief] : measured.notes }
}

function measureAcross({ before, after }: Refuel, context: LogContext): MeasuredRefuel {
  const { full, distances, timeline, motion } = context
  const levels = { before: before.map(({ level }) => level), after: after.map(({ level }) => level) }
  const motions = [before.toReversed(), after].map((side) => sideMotionOf(side, context))
  const measured = measureLevels(levels, full, motions)
  const [last, next] = [before.at(-1), after[0]]
  if (last === undefined || next === undefined || measured.rise <= 0) return measured
  const km = distances?.between(last.line, next.line)
  const pauseMs = timeline?.longestStepMs(last, next)
  const isLong = pauseMs !== undefined && pauseMs > PAUSE_MS_MAX
  const gap = [...(isLong ? [durationText(pauseMs)] : []), ...(km ? [`${Number(km.toFixed(1))} km`] : [])]
  const why = `${gap.join(' and ')} lie between the levels before and after`
  const isFar = (kilometres: number): boolean => (kilometres / RANGE_KM) * full > UNSEEN_SHARE_MAX * measured.rise
  if (km !== undefined) return isFar(km) ? { ...measured, doubt: { why, isProven: true } } : measured
  const speed = Math.max(...[last, next].map((it) => (motion.isStationary(it) ? 0 : (motion.kmPerHour(it) ?? 0))))
  // Assume that the vehicle drove for half of the pause.
  if (pauseMs !== undefined && isFar((speed * pauseMs) / 2 / 3_600_000)) {
    const driving = `the vehicle drives at ${Math.round(speed)} km/h next to a pause of ${durationText(pauseMs)}`
    return { ...measured, doubt: { why: driving, isProven: false } }
  }
  if (pauseMs !== undefined && !isLong) return measured
  const steps = [before, after].flatMap((side) =>
    side.slice(1).flatMap((it, i) => timeline?.longestStepMs(side[i] ?? it, it) ?? []),
  )
  if (isLong && pauseMs > 1.5 * median(steps)) return { ...measured, doubt: { why, isProven: false } }
  const uncertainty = isLong ? why : 'no time or distance shows what lies between the levels before and after'
  return {
    ...measured,
    notes: [...measured.notes, `${uncertainty}; the volume is too low if the vehicle drove meanwhile`],
  }
}

function sideMotionOf(side: readonly Sample[], { distances, motion }: LogContext): SideMotion {
  const all = side.flatMap(({ line }) => distances?.at(line) ?? [])
  const travelled = all.map((it) => Math.abs(it - (all[0] ?? 0)))
  const isSteady = travelled.length === side.length && travelled.every((it, i) => it >= (travelled[i - 1] ?? 0))
  const states = side.map(motion.isStationary)
  return {
    kilometres: isSteady && (travelled.at(-1) ?? 0) > STATIONARY_KM ? travelled : undefined,
    isStationary: states.includes(undefined) ? undefined : !states.includes(false),
  }
}

function durationText(ms: number): string {
  const hours = ms / 3_600_000
  if (hours < 2) return `${Math.round(hours * 60)} minutes`
  return hours < 48 ? `${Math.round(hours)} hours` : `${Math.round(hours / 24)} days`
}
