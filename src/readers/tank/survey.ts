import { usage } from '../../base/errors.js'
import type { TankLevels } from '../../client/index.js'
import { badTable } from '../table/records.js'
import type { Dropped } from '../table/table.js'
import { isVolume } from './channels.js'
import { findRefuels, type Refuel } from './find-refuels.js'
import { FULL_PPM, type Log, type LogOptions, parseLog } from './log.js'
import { stuckCheck } from './stuck-sensor.js'
import { type Timeline, timelineOf } from './timeline.js'

/** The refuels of a whole log, for `fuel read` and for `fuel commit` without `--rows`. */

export interface SurveyOptions extends LogOptions {
  /** Column of the table with the distance in km. */
  readonly distance?: string | undefined
  /** `dmy` or `mdy`. */
  readonly dates?: string | undefined
}

export interface Survey
  extends Pick<Log, 'column' | 'unit' | 'samples' | 'dropped' | 'notes'>,
    Pick<Timeline, 'timeOf'> {
  readonly refuels: readonly (Refuel & { readonly rows: string })[]
}

/**
 * Finds the refuels of a log. One next to a stuck sensor is dropped, or refused if the log has no other.
 * @throws EtalonError `cli/bad-table`, `cli/bad-arguments`, `cli/usage`
 */
export function surveyLog(text: string, options: SurveyOptions, tankMicrolitre?: number): Survey {
  const { dates } = options
  if (dates !== undefined && dates !== 'dmy' && dates !== 'mdy') {
    throw usage(`--dates cannot be ${dates}`, 'Use dmy for the day first, or mdy for the month first.')
  }
  const log = parseLog(text, options)
  const timeline = timelineOf(log, dates)
  const origin = originOf(text)
  const found = findRefuels(timeline.samples, fullLevel(log, tankMicrolitre))
  const checked = found.refuels.map(stuckCheck(log, options.distance, origin))
  const [firstStuck] = checked
  if (firstStuck !== undefined && !checked.includes(undefined)) throw firstStuck
  const dropped: Dropped[] = [
    ...log.dropped,
    ...found.unsteady.map(({ line }) => ({ line, reason: 'rise without steady levels around it' })),
    ...found.refuels
      .filter((_, i) => checked[i] !== undefined)
      .map(({ after }) => ({ line: after[0]?.line ?? 0, reason: 'refuel next to a stuck sensor' })),
  ]
  const rangeOf = (side: Refuel['before']) => {
    const rows = side.map(({ line }) => line - origin)
    return `${Math.min(...rows)}-${Math.max(...rows)}`
  }
  const refuels = found.refuels
    .filter((_, i) => checked[i] === undefined)
    .map((it) => ({ ...it, rows: `${rangeOf(it.before)},${rangeOf(it.after)}` }))
  return { ...log, dropped, notes: [...log.notes, ...timeline.notes], refuels, timeOf: timeline.timeOf }
}

/** Returns the line of row 0, which is the first line that is not empty. */
export function originOf(text: string): number {
  return text.slice(0, text.length - text.trimStart().length).split(/\r{0,2}\n|\r/).length
}

/** Returns the level of a full tank. For litres in a tank of unknown size, this is the highest level. */
export function fullLevel({ unit, samples }: Log, tankMicrolitre: number | undefined): number {
  if (!isVolume(unit)) return FULL_PPM
  const full = tankMicrolitre ?? samples.reduce((highest, { level }) => Math.max(highest, level), 0)
  const over = samples.find(({ level }) => level > full)
  if (over === undefined) return full
  throw badTable(
    `the level ${over.text} ${unit} is above the tank of ${full / 1e6} L`,
    'Check --tank-litres.',
    over.line,
  )
}

export const levelsOf = ({ before, after }: Refuel): TankLevels => ({
  before: before.map(({ level }) => level),
  after: after.map(({ level }) => level),
})
