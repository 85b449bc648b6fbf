import { usage } from '../../../base/errors.ts'
import type { Dropped } from '../../tables/index.ts'
import { badTable, LINE_BREAK } from '../../tables/index.ts'
import { isVolume, otherVehicleIn } from './channels.ts'
import { distancesOf } from './distance.ts'
import { withoutFalseLevels } from './false-levels.ts'
import { findRefuels } from './find-refuels.ts'
import { FULL_PPM, type Log, parseLog, type TankLogOptions } from './log.ts'
import { type MeasuredRefuel, measureRefuel } from './measure.ts'
import { motionOf } from './motion.ts'
import type { LogContext, Refuel } from './refuel.ts'
import { stuckCheck } from './stuck-sensor.ts'
import { type Timeline, timelineOf } from './timeline.ts'

/** Finds all refuels in a log, for `fuel read` and for `fuel commit` without `--rows`. */

export interface LogRefuels extends Pick<Log, 'column' | 'unit' | 'samples' | 'dropped' | 'notes'> {
  readonly refuels: readonly (MeasuredRefuel & ReturnType<Timeline['timeOf']> & { readonly rows: string })[]
  /** The rises of unknown volume. They are also listed in `dropped`. */
  readonly unknown: readonly Dropped[]
}

/**
 * Finds the refuels in a log. A refuel is dropped if the sensor was stuck before or after it, and an error is thrown if
 * that applies to all of them.
 * @throws EtalonError `cli/bad-table`, `cli/bad-arguments`, `cli/usage`
 */
export function refuelsOfLog(text: string, options: TankLogOptions, tankMicrolitre?: number): LogRefuels {
  const { dates } = options
  if (dates !== undefined && dates !== 'dmy' && dates !== 'mdy') {
    throw usage(`invalid --dates "${dates}"`, 'Use dmy for the day first, or mdy for the month first.')
  }
  const whole = parseLog(text, options)
  const wholeTimeline = timelineOf(whole, dates)
  const rowZeroLine = rowZeroLineOf(text)
  const wholeContext = contextOf(whole, wholeTimeline, options, tankMicrolitre)
  const log = withoutFalseLevels(whole, wholeTimeline.samples, wholeContext)
  // Rebuild the timeline without the false samples, so that the time they covered counts as a pause in the log.
  const timeline = log === whole ? wholeTimeline : timelineOf(log, dates)
  const context = { ...wholeContext, timeline }
  const found = findRefuels(timeline.samples, context)
  const checked = found.refuels.map(stuckCheck(log, context.distances, rowZeroLine))
  const [firstStuck] = checked
  if (firstStuck !== undefined && !checked.includes(undefined)) throw firstStuck
  const unknown: Dropped[] = []
  const refuels: LogRefuels['refuels'][number][] = []
  for (const [i, refuel] of found.refuels.entries()) {
    const [first] = refuel.after
    if (first === undefined) continue
    const measured = measureRefuel(refuel, context)
    const why = otherVehicleIn(log.table, log.column, [refuel.before, refuel.after]) ?? measured.doubt?.why
    const doubt = why && `rise of unknown volume, because ${why}`
    const reason = checked[i] === undefined ? doubt : 'refuel next to a stuck sensor'
    if (reason === undefined)
      refuels.push({ ...measured, ...timeline.timeOf(first), rows: rowsOfRefuel(refuel, rowZeroLine) })
    else unknown.push({ line: first.line, reason })
  }
  const unsteady = found.unsteady.map(({ line }) => ({ line, reason: 'rise without steady levels around it' }))
  const own = refuels.flatMap(({ rows, notes }) => notes.map((note) => `rows ${rows}: ${note}`))
  const notes = [...log.notes, ...timeline.notes, ...own]
  return { ...log, dropped: [...log.dropped, ...unsteady, ...unknown], notes, refuels, unknown }
}

/** @throws EtalonError `cli/bad-table`, `cli/usage` */
export function contextOf(
  log: Log,
  timeline: Timeline | undefined,
  { distance }: TankLogOptions,
  tankMicrolitre?: number,
): LogContext {
  return {
    full: fullLevel(log, tankMicrolitre),
    distances: distancesOf(log, distance),
    timeline,
    motion: motionOf(log),
  }
}

/** Returns the `--rows` value that selects a refuel, such as `1-60,300-360`. */
export function rowsOfRefuel({ before, after }: Refuel, rowZeroLine: number): string {
  const sides = [before, after].map((side) => side.map(({ line }) => line - rowZeroLine))
  return sides.map((rows) => `${Math.min(...rows)}-${Math.max(...rows)}`).join()
}

/** Returns the line number of row 0 in the numbering of `--rows`. That is the first non-empty line. */
export function rowZeroLineOf(text: string): number {
  return text.slice(0, text.length - text.trimStart().length).split(LINE_BREAK).length
}

/** Returns the level of a full tank. For litres in a tank of unknown size, this is the highest level. */
function fullLevel({ unit, samples }: Log, tankMicrolitre: number | undefined): number {
  if (!isVolume(unit)) return FULL_PPM
  const full = tankMicrolitre ?? samples.reduce((highest, { level }) => Math.max(highest, level), 0)
  const over = samples.find(({ level }) => level > full)
  if (over === undefined) return full
  throw badTable(
    `the level ${over.text} ${unit} exceeds the tank capacity of ${full / 1e6} L`,
    'Check --tank-litres.',
    over.line,
  )
}
