import { EtalonError } from '../../../base/errors.ts'
import { badTable, readDate, withPathInErrors } from '../../tables/index.ts'
import type { TankLevels } from '../commitments.ts'
import { isVolume } from './channels.ts'
import { LEAVE_OUT, type RefuelLevels, refuelInRows } from './chosen-rows.ts'
import { isJson, parseLists } from './json-levels.ts'
import { FULL_PPM, type TankLogOptions } from './log.ts'
import { refuelsOfLog } from './log-refuels.ts'
import { measureLevels } from './measure.ts'

/** Reads the tank levels for one refuel from a file, which holds either JSON arrays or a table. */

export interface LevelOptions extends TankLogOptions {
  /** Rows of a table before and after the refuel, such as `1-60,300-360`. */
  readonly rows?: string | undefined
}

/**
 * Returns levels in microlitres if their unit is a volume, and otherwise in ppm of the tank.
 * @throws EtalonError `cli/bad-arguments`, `cli/bad-table`, `cli/usage`
 */
export function readLevels(path: string, text: string, options: LevelOptions): RefuelLevels {
  return withPathInErrors(path, () => {
    if (options.rows === undefined && isJson(text)) {
      return { ...measureLevels(parseLists(text, options.percent === true), FULL_PPM), unit: 'ppm' }
    }
    const levels = options.rows === undefined ? onlyRefuel(text, options) : refuelInRows(text, options.rows, options)
    return levels.momentsMs?.length ? levels : { ...levels, momentsMs: firstDateIn(text) }
  })
}

/**
 * Converts levels to ppm of the tank's capacity.
 * @throws EtalonError `cli/bad-arguments` if a level exceeds the capacity
 */
export function toPpmOfTank(path: string, levels: RefuelLevels, tankMicrolitre: number): TankLevels {
  if (!isVolume(levels.unit)) return levels
  const inPpm = (level: number) => {
    if (level <= tankMicrolitre) return Math.round((level * FULL_PPM) / tankMicrolitre)
    const why = `${path}: the level ${level / 1e6} L exceeds the tank capacity of ${tankMicrolitre / 1e6} L`
    throw new EtalonError('cli/bad-arguments', why, { remedy: 'Check the vehicle and the unit of the levels.' })
  }
  return { before: levels.before.map(inPpm), after: levels.after.map(inPpm) }
}

/** Number of characters at the start of a log that are searched for its date. */
const HEAD_LENGTH = 2_048

/**
 * Returns the possible values of the first date near the top of a log, in ms since 1970. This gives a date to logs that
 * count only elapsed seconds, because such apps write the start of the trip above the header.
 */
function firstDateIn(text: string): number[] {
  const [date = ''] =
    /\b(?:\d{4}([-/.])\d\d?\1\d\d?|\d\d?([-/.])\d\d?\2\d{4})(?!\d)/.exec(text.slice(0, HEAD_LENGTH)) ?? []
  return (['dmy', 'mdy'] as const).flatMap((order) => readDate(date, order)?.ms ?? [])
}

function onlyRefuel(text: string, options: LevelOptions): RefuelLevels {
  const { unit, column, notes, refuels, unknown } = refuelsOfLog(text, options)
  const [refuel] = refuels
  const [dropped] = unknown
  if (refuel === undefined && dropped !== undefined) throw badTable(dropped.reason, LEAVE_OUT, dropped.line)
  // Refuels of unknown volume count too, because one of them may be the refuel that the user means.
  const count = refuels.length + unknown.length
  if (refuel !== undefined && count === 1) {
    return { ...refuel, unit, notes: [...notes, `found a refuel in the column ${column}, rows ${refuel.rows}`] }
  }
  throw badTable(
    refuel === undefined ? 'the log shows no refuel' : `the log has ${count} refuels`,
    'Name the rows before and after the refuel with --rows. `etalon fuel read` shows what the log contains.',
  )
}
