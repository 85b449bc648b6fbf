import { EtalonError, usage } from '../../../base/errors.ts'
import { badTable } from '../../tables/index.ts'
import { otherVehicleIn } from './channels.ts'
import { withoutFalseLevels } from './false-levels.ts'
import { findRefuels } from './find-refuels.ts'
import { type Log, parseLog, type Sample, type TankLogOptions } from './log.ts'
import { contextOf, rowsOfRefuel, rowZeroLineOf } from './log-refuels.ts'
import { type MeasuredRefuel, measureRefuel, UNSEEN_SHARE_MAX } from './measure.ts'
import { stuckCheck } from './stuck-sensor.ts'
import { type Timeline, timelineOf } from './timeline.ts'

/** Measures the refuel between two row ranges that the user has chosen. */

export type RefuelLevels = MeasuredRefuel & Pick<Log, 'unit'>

export const LEAVE_OUT = 'Leave this refuel out. Record the level at the pump, just before and after the refuel.'

const SHOWN_ROWS = 'Use rows that `etalon fuel read` shows.'

const ROWS = /^(\d{1,9})-(\d{1,9}),(\d{1,9})-(\d{1,9})$/

/**
 * Measures the refuel between two ranges of rows, such as `1-60,300-360`. The first non-empty line of the file is row
 * 0, whether it is the header or a title.
 */
export function refuelInRows(text: string, rows: string, options: TankLogOptions): RefuelLevels {
  const bad = (why: string, remedy = 'Write two ranges of rows, such as 1-60,300-360.') =>
    usage(`invalid --rows "${rows}"${why}`, remedy)
  const match = ROWS.exec(rows)
  if (match === null) throw bad('')
  const rowZeroLine = rowZeroLineOf(text)
  const [first = 0, last = 0, next = 0, end = 0] = match.slice(1).map((row) => Number(row) + rowZeroLine)
  if (first > last || next > end) throw bad(': a range ends before it begins')
  if (first <= end && next <= last) throw bad(': the ranges overlap')
  const isBefore = (line: number) => line >= first && line <= last
  const isAfter = (line: number) => line >= next && line <= end
  const isChosen = (line: number) => isBefore(line) || isAfter(line)
  const whole = parseLog(text, options, isChosen)
  const top = whole.table.headerLine
  const bottom = Math.max(whole.table.rows.at(-1)?.line ?? 0, whole.table.dropped.at(-1)?.line ?? 0)
  const within = `Use rows from ${Math.max(0, top + 1 - rowZeroLine)} to ${bottom - rowZeroLine}, or leave out --rows. Title rows count.`
  if (Math.min(first, next) <= top) throw bad(`: the header is row ${top - rowZeroLine} (line ${top})`, within)
  const inOrder = ({ samples }: Log): readonly Sample[] => (first < next ? samples : samples.toReversed())
  const order = (['dmy', 'mdy'] as const).find((it) => it === options.dates)
  const timelineIn = (part: Log): Timeline | undefined => unlessRefused(() => timelineOf(part, order))
  const wholeContext = contextOf(whole, timelineIn(whole), options)
  const log = withoutFalseLevels(whole, inOrder(whole), wholeContext)
  const context = log === whole ? wholeContext : { ...wholeContext, timeline: timelineIn(log) }
  const [before = [], after = []] = [isBefore, isAfter].map((isIn) => {
    const side = inOrder(log).filter(({ line }) => isIn(line))
    if (side.length > 0) return side
    const falseLevel = log.dropped.slice(whole.dropped.length).find(({ line }) => isIn(line))
    if (falseLevel === undefined) throw bad(': a range has no level', within)
    throw bad(`: a range has only a ${falseLevel.reason}`, SHOWN_ROWS)
  })
  const { refuels } = findRefuels(inOrder(log), context)
  for (const refuel of refuels) {
    const edges = [refuel.before.at(-1)?.line ?? 0, refuel.after[0]?.line ?? 0]
    if (!edges.every(isBefore) && !edges.every(isAfter)) continue
    const between = edges.map((line) => line - rowZeroLine).join(' and ')
    throw bad(
      `: a range spans the refuel between rows ${between}`,
      'End one range before the refuel, and begin the other after it.',
    )
  }
  const stuck = stuckCheck(log, context.distances, rowZeroLine)({ before, after })
  if (stuck !== undefined) throw stuck
  const measured = measureRefuel({ before, after }, context)
  const [inner, second] = refuels.filter(
    ({ after: [it] }) => it !== undefined && it.line >= Math.min(first, next) && it.line <= Math.max(last, end),
  )
  if (second !== undefined) throw bad(': several refuels lie between the ranges', SHOWN_ROWS)
  if (inner !== undefined) {
    const { rise, scatter, doubt } = measureRefuel(inner, context)
    if (measured.rise > 0 && rise - measured.rise > UNSEEN_SHARE_MAX * rise + Math.hypot(scatter, measured.scatter)) {
      const remedy = doubt === undefined ? `Use --rows ${rowsOfRefuel(inner, rowZeroLine)}.` : LEAVE_OUT
      throw bad(': the level changes between a range and the refuel', remedy)
    }
  }
  const { doubt } = measured
  if (doubt?.isProven) throw badTable(`the volume is not known, because ${doubt.why}`, LEAVE_OUT, after[0]?.line)
  const warning = doubt === undefined ? [] : [`the volume may be too low, because ${doubt.why}`]
  const other = otherVehicleIn(log.table, log.column, [before, after])
  if (other !== undefined) warning.push(other)
  const endNote = Math.max(last, end) > bottom ? [`the table ends with row ${bottom - rowZeroLine}`] : []
  return { ...measured, unit: log.unit, notes: [...log.notes, ...endNote, ...measured.notes, ...warning] }
}

/**
 * Runs `read`, and returns `undefined` if it throws an `EtalonError`. Such errors are tolerated because `--rows` must
 * also work on a table whose times are out of order.
 */
function unlessRefused<Result>(read: () => Result): Result | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof EtalonError) return undefined
    throw error
  }
}
