import { EtalonError } from '../../../base/errors.js'
import type { TankLevels } from '../../../client/index.js'
import { badTable, naming } from '../../../readers/table/records.js'
import { parseTable } from '../../../readers/table/table.js'
import { isLogTitle, isVolume } from '../../../readers/tank/channels.js'
import { findRefuels, type Refuel } from '../../../readers/tank/find-refuels.js'
import { FULL_PPM, LEVEL_PPM_MIN, type Log, parseLog } from '../../../readers/tank/log.js'
import { regularTable } from '../../../readers/tank/ragged.js'
import { stuckCheck } from '../../../readers/tank/stuck-sensor.js'
import { fullLevel, levelsOf, originOf, type SurveyOptions, surveyLog } from '../../../readers/tank/survey.js'
import { say, usage } from '../../output.js'

/** The tank levels of one refuel from a file: lists in JSON, or a table. */

export interface LevelOptions extends SurveyOptions {
  /** Rows of a table before and after the refuel, such as `1-60,300-360`. */
  readonly rows?: string | undefined
}

export interface FileLevels extends TankLevels {
  /** Set if the levels are in microlitres. Otherwise they are in ppm of the tank. */
  readonly inMicrolitres?: true
}

type Chosen = Pick<Log, 'unit' | 'notes'> & { readonly refuel: Refuel }

/** @throws EtalonError `cli/bad-arguments`, `cli/bad-table`, `cli/usage` */
export function readLevels(path: string, text: string, options: LevelOptions): FileLevels {
  return naming(path, () => {
    if (options.rows === undefined && isJson(text)) return parseLists(text, options.percent === true)
    const { unit, notes, refuel } =
      options.rows === undefined ? onlyRefuel(text, options) : refuelInRows(text, options.rows, options)
    for (const note of notes) say(note)
    return { ...levelsOf(refuel), ...(isVolume(unit) ? { inMicrolitres: true } : {}) }
  })
}

/** Returns levels in ppm of a tank. @throws EtalonError `cli/bad-arguments` if they do not fit into it */
export function inTank(path: string, levels: FileLevels, tankMicrolitre: number): TankLevels {
  if (levels.inMicrolitres !== true) return levels
  const inPpm = (level: number) => {
    if (level <= tankMicrolitre) return Math.round((level * FULL_PPM) / tankMicrolitre)
    const why = `${path}: the level ${level / 1e6} L is above the tank of ${tankMicrolitre / 1e6} L`
    throw new EtalonError('cli/bad-arguments', why, { remedy: 'Check the vehicle and the unit of the levels.' })
  }
  return { before: levels.before.map(inPpm), after: levels.after.map(inPpm) }
}

export const isJson = (text: string): boolean => /^(?:\{|\[\s*[\d[\]{"])/.test(text.trimStart())

function onlyRefuel(text: string, options: LevelOptions): Chosen {
  const { unit, column, notes, refuels } = surveyLog(text, options)
  const [refuel] = refuels
  if (refuel !== undefined && refuels.length === 1) {
    return { unit, refuel, notes: [...notes, `found a refuel in the column ${column}, rows ${refuel.rows}`] }
  }
  throw badTable(
    refuel === undefined ? 'the log shows no refuel' : `the log has ${refuels.length} refuels`,
    'Name the rows before and after the refuel with --rows. `etalon fuel read` shows what the log contains.',
  )
}

const ROWS = /^(\d{1,9})-(\d{1,9}),(\d{1,9})-(\d{1,9})$/

/** Row 1 is the line after the first line that is not empty, whether that is the header or a title. */
function refuelInRows(text: string, rows: string, options: LevelOptions): Chosen {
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
  const log = parseLog(isTable(text) ? text : (regularTable(text, origin, isChosen) ?? text), options, isChosen)
  const top = log.table.headerLine
  const bottom = Math.max(log.table.rows.at(-1)?.line ?? 0, log.table.dropped.at(-1)?.line ?? 0)
  const within = `Use rows from ${Math.max(0, top + 1 - origin)} to ${bottom - origin}, or leave out --rows. Title rows count.`
  if (Math.min(first, next) <= top) throw bad(`: the header is row ${top - origin} (line ${top})`, within)
  const [before = [], after = []] = [isBefore, isAfter].map((isIn) => log.samples.filter(({ line }) => isIn(line)))
  if (before.length === 0 || after.length === 0) throw bad(': a range has no level', within)
  const { refuels } = findRefuels(first < next ? log.samples : log.samples.toReversed(), fullLevel(log, undefined))
  for (const refuel of refuels) {
    const edges = [refuel.before.at(-1)?.line ?? 0, refuel.after[0]?.line ?? 0]
    if (!edges.every(isBefore) && !edges.every(isAfter)) continue
    const between = edges.map((line) => line - origin).join(' and ')
    throw bad(
      `: a range spans the refuel between rows ${between}`,
      'End one range before the refuel, and begin the other after it.',
    )
  }
  const stuck = stuckCheck(log, options.distance, origin)({ before, after })
  if (stuck !== undefined) throw stuck
  const cut = Math.max(last, end) > bottom ? [`the table ends with row ${bottom - origin}`] : []
  return { ...log, notes: [...log.notes, ...cut], refuel: { before, after } }
}

function isTable(text: string): boolean {
  try {
    return parseTable(text, isLogTitle).rows.length > 0
  } catch (error) {
    if (error instanceof EtalonError) return false
    throw error
  }
}

const LISTS = 'Write {"before": […], "after": […]} with many levels each, in ppm of the tank, or use --percent.'

/** Returns the lists of a JSON file in ppm. @throws EtalonError `cli/bad-arguments` */
export function parseLists(text: string, isPercent: boolean): TankLevels {
  const bad = (why: string) => new EtalonError('cli/bad-arguments', why, { remedy: LISTS })
  const lists = parseJson(text)
  const [before = [], after = []] = [lists.before, lists.after].map((levels) => {
    if (!Array.isArray(levels) || levels.some((it) => typeof it !== 'number')) {
      throw bad('`before` and `after` must be lists of numbers')
    }
    return levels.map((level: number) => (isPercent ? Math.round(level * 10_000) : level))
  })
  const all = [...before, ...after]
  if (all.some((it) => it > FULL_PPM)) throw bad('a level is above 100 % of the tank')
  if (!isPercent && all.some((it) => it > 0) && all.every((it) => it < LEVEL_PPM_MIN)) {
    throw bad('the levels are too small for ppm of the tank; if they are in per cent, use --percent')
  }
  if (!all.every(Number.isSafeInteger)) throw bad('levels in ppm must be whole numbers')
  return { before, after }
}

function parseJson(text: string): Partial<Record<keyof TankLevels, unknown>> {
  try {
    return JSON.parse(text) as Partial<Record<keyof TankLevels, unknown>>
  } catch (cause) {
    throw new EtalonError('cli/bad-arguments', 'the file is not valid JSON', { remedy: LISTS, cause })
  }
}

export function badLevels(path: string, why: string): EtalonError {
  return new EtalonError('cli/bad-arguments', `${path}: ${why}`, { remedy: LISTS })
}
