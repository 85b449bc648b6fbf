import { usage } from '../../../base/errors.ts'
import { byReason, type DroppedLines } from '../../tables/index.ts'
import { measuredVolume } from '../commitments.ts'
import { isVolume, type LevelUnit } from './channels.ts'
import { isJson, parseLists } from './json-levels.ts'
import { FULL_PPM, TANK_LITRES_MAX, type TankLogOptions } from './log.ts'
import { refuelsOfLog } from './log-refuels.ts'
import { type MeasuredRefuel, measureLevels } from './measure.ts'

export type { LevelUnit, TankLogOptions }

/** A refuel found in a tank level log. */
export interface TankRefuel {
  /** Time of the first sample after the refuel, in ISO 8601. `null` unless it is an unambiguous date. */
  readonly time: string | null
  /** The same time, as written in the log. */
  readonly timeText: string | null
  /** The value to pass to `etalon fuel commit --rows`. */
  readonly rows: string | null
  /** Number of samples before or after the refuel, whichever is smaller. */
  readonly samples: number
  /** Rise in level, in ppm of the tank's capacity. If the levels are volumes, this requires the capacity. */
  readonly risePpm: number | null
  /** Refuelled volume. If the levels are fractions of the tank, this requires the capacity. */
  readonly volumeMicrolitre: number | null
  /**
   * Set if the samples show that the vehicle was moving: a falling or sloshing level, a running odometer, or driving
   * speed. The refuel then does not count as `stationary`.
   */
  readonly moving?: true
}

/** The contents of a tank level log. */
export interface TankLog {
  /** Header of the level column, or `null` for JSON. */
  readonly column: string | null
  /** Unit of the levels in the file. */
  readonly unit: LevelUnit
  /** Number of levels that were read. */
  readonly samples: number
  /** Refuels with a known volume, oldest first. */
  readonly refuels: readonly TankRefuel[]
  /**
   * The lines without a usable level, including those whose level is implausible, and the rises whose volume could not
   * be determined.
   */
  readonly dropped: readonly DroppedLines[]
  /** Assumptions and corrections. Show them to the user. */
  readonly notes: readonly string[]
}

/**
 * Returns the refuels in a tank level log, as `etalon fuel read --json` prints them.
 * @param text a CSV table, or JSON with `before` and `after` arrays
 * @param tankMicrolitre capacity of the tank, from 1 to 2,000 litres
 * @throws EtalonError `cli/bad-table` or `cli/bad-arguments` for a damaged or ambiguous log, `cli/usage` for a bad
 * option
 * @example
 * const { refuels, notes } = readTankLog(text, { dates: 'dmy' }, 50_000_000)
 */
export function readTankLog(text: string, options: TankLogOptions = {}, tankMicrolitre?: number): TankLog {
  if (tankMicrolitre !== undefined && !(tankMicrolitre >= 1e6 && tankMicrolitre <= TANK_LITRES_MAX * 1e6)) {
    throw usage(`a tank cannot have ${tankMicrolitre} microlitres`, 'Write 50 litres as 50000000.')
  }
  if (isJson(text)) {
    const levels = measureLevels(parseLists(text, options.percent === true), FULL_PPM)
    const unit = options.percent === true ? '%' : 'ppm'
    const refuel = { time: null, timeText: null, rows: null, ...amountOf(levels, unit, tankMicrolitre) }
    const samples = levels.before.length + levels.after.length
    return {
      column: null,
      unit,
      samples,
      refuels: refuel.samples > 0 ? [refuel] : [],
      dropped: [],
      notes: levels.notes,
    }
  }
  const { column, unit, samples, refuels, dropped, notes } = refuelsOfLog(text, options, tankMicrolitre)
  const reports = refuels.map((it) => ({
    time: it.time,
    timeText: it.timeText,
    rows: it.rows,
    ...amountOf(it, unit, tankMicrolitre),
  }))
  return { column, unit, samples: samples.length, refuels: reports, dropped: byReason(dropped), notes }
}

function amountOf(
  levels: MeasuredRefuel,
  unit: LevelUnit,
  tank: number | undefined,
): Omit<TankRefuel, 'time' | 'timeText' | 'rows'> {
  // Pass a tank size of one million, so that the returned volume equals the rise in the levels' own unit.
  const { samples = 0, volumeMicrolitre: rise = 0 } = measuredVolume(levels, FULL_PPM) ?? {}
  const moving = levels.isMoving ? ({ moving: true } as const) : {}
  if (isVolume(unit)) {
    return {
      samples,
      risePpm: tank === undefined ? null : Math.round((rise * FULL_PPM) / tank),
      volumeMicrolitre: rise,
      ...moving,
    }
  }
  const volume = tank === undefined ? undefined : measuredVolume(levels, tank)
  return { samples, risePpm: rise, volumeMicrolitre: volume?.volumeMicrolitre ?? null, ...moving }
}
