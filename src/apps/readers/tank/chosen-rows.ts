import { EtalonError, usage } from '../../../base/errors.js'
import { badTable } from '../table/records.js'
import { parseTable } from '../table/table.js'
import { isLogTitle } from './channels.js'
import { trueLog } from './false-levels.js'
import { findRefuels } from './find-refuels.js'
import { type Log, parseLog, type Sample, type TankLogOptions } from './log.js'
import { type Measured, measureRefuel, UNSEEN_SHARE_MAX } from './measure.js'
import { regularTable } from './ragged.js'
import { stuckCheck } from './stuck-sensor.js'
import { evidenceOf, originOf, rowsOfRefuel } from './survey.js'
import { type Timeline, timelineOf } from './timeline.js'

/** The refuel between two ranges of rows that the user has chosen. */

export type Chosen = Measured & Pick<Log, 'unit'>

export const LEAVE_OUT = 'Leave this refuel out. Record the level at the pump, just before and after the refuel.'

const SHOWN_ROWS = 'Use rows that `etalon fuel read` shows.'

const ROWS = /^(\d{1,9})-(\d{1,9}),(\d{1,9})-(\d{1,9})$/

/** Row 1 is the line after the first line that is not empty, whether that is the header or a title. */
export function refuelInRows(text: string, rows: string, options: TankLogOptions): Chosen {
  const bad = (why: string, remedy = 'Write two ranges of rows, such as 1-60,300-360.') =>
    usage(`--rows cannot be ${rows}${why}`, remedy)
  const match = ROWS.exec(rows)
  if (match === null) throw bad('')
  const origin = originOf(text)
  const [first = 0, last = 0, next = 0, end = 0] = match.slice(1).map((row) => Number(row) + origin)
  if (first > last || next > end) throw bad(': a range ends before it begins')
  if (first <= end && next <= last) throw bad(': the ranges overlap')
  const isBefore = (line: number) => line >= first && line <= last
  const isAfter = (line: number) => line >= next && line <= end
  const isChosen = (line: number) => isBefore(line) || isAfter(line)
  const isTable = unlessRefused(() => parseTable(text, isLogTitle).rows[0]) !== undefined
  const whole = parseLog(isTable ? text : (regularTable(text, origin, isChosen) ?? text), options, isChosen)
  const top = whole.table.headerLine
  const bottom = Math.max(whole.table.rows.at(-1)?.line ?? 0, whole.table.dropped.at(-1)?.line ?? 0)
  const within = `Use rows from ${Math.max(0, top + 1 - origin)} to ${bottom - origin}, or leave out --rows. Title rows count.`
  if (Math.min(first, next) <= top) throw bad(`: the header is row ${top - origin} (line ${top})`, within)
  const inOrder = ({ samples }: Log): readonly Sample[] => (first < next ? samples : samples.toReversed())
  const order = (['dmy', 'mdy'] as const).find((it) => it === options.dates)
  const timelineIn = (part: Log): Timeline | undefined => unlessRefused(() => timelineOf(part, order))
  const wholeEvidence = evidenceOf(whole, timelineIn(whole), options)
  const log = trueLog(whole, inOrder(whole), wholeEvidence)
  const evidence = log === whole ? wholeEvidence : { ...wholeEvidence, timeline: timelineIn(log) }
  const [before = [], after = []] = [isBefore, isAfter].map((isIn) => {
    const side = inOrder(log).filter(({ line }) => isIn(line))
    if (side.length > 0) return side
    const falseLevel = log.dropped.slice(whole.dropped.length).find(({ line }) => isIn(line))
    if (falseLevel === undefined) throw bad(': a range has no level', within)
    throw bad(`: a range has only a ${falseLevel.reason}`, SHOWN_ROWS)
  })
  const { refuels } = findRefuels(inOrder(log), evidence)
  for (const refuel of refuels) {
    const edges = [refuel.before.at(-1)?.line ?? 0, refuel.after[0]?.line ?? 0]
    if (!edges.every(isBefore) && !edges.every(isAfter)) continue
    const between = edges.map((line) => line - origin).join(' and ')
    throw bad(
      `: a range spans the refuel between rows ${between}`,
      'End one range before the refuel, and begin the other after it.',
    )
  }
  const stuck = stuckCheck(log, evidence.distances, origin)({ before, after })
  if (stuck !== undefined) throw stuck
  const measured = measureRefuel({ before, after }, evidence)
  const [inner, second] = refuels.filter(
    ({ after: [it] }) => it !== undefined && it.line >= Math.min(first, next) && it.line <= Math.max(last, end),
  )
  if (second !== undefined) throw bad(': several refuels lie between the ranges', SHOWN_ROWS)
  if (inner !== undefined) {
    const { rise, scatter, doubt } = measureRefuel(inner, evidence)
    if (measured.rise > 0 && rise - measured.rise > UNSEEN_SHARE_MAX * rise + Math.hypot(scatter, measured.scatter)) {
      const remedy = doubt === undefined ? `Use --rows ${rowsOfRefuel(inner, origin)}.` : LEAVE_OUT
      throw bad(': the level changes between a range and the refuel', remedy)
    }
  }
  const { doubt } = measured
  if (doubt?.isProven) throw badTable(`the volume is not known, because ${doubt.why}`, LEAVE_OUT, after[0]?.line)
  const warning = doubt === undefined ? [] : [`the volume may be too low, because ${doubt.why}`]
  const cut = Math.max(last, end) > bottom ? [`the table ends with row ${bottom - origin}`] : []
  return { ...measured, unit: log.unit, notes: [...log.notes, ...cut, ...measured.notes, ...warning] }
}

/** Returns nothing if a reader refuses. Chosen rows need neither a regular table nor times in order. */
function unlessRefused<Result>(read: () => Result): Result | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof EtalonError) return undefined
    throw error
  }
}
