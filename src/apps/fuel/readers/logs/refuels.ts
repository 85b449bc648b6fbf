import { badTable, quoted, withPathInErrors } from '../../../tables/index.ts'
import { levelChannel, levelUnitOf } from '../../tank/channels.ts'
import { KM_PER_MILE } from '../../tank/distance.ts'
import { type Rise, risesOf, type Timed } from '../../tank/merged-log.ts'
import { STATIONARY_KMH, speedFactorOf } from '../../tank/motion.ts'
import { JOINED_APART_MS_MAX } from '../join/pairs.ts'
import { plainNumber } from '../places.ts'
import { type FileRefuels, fileName, type Refuel, type StatementFile } from '../refuel.ts'
import type { Kind, LevelLog, LogChannel } from './level-log.ts'

/**
 * Merges each vehicle's logs, and finds the refuels in them. Merging is needed because a refuel often falls between two
 * files.
 */

/**
 * Maximum median interval between a log's fuel level samples.
 * @limit ms. Beyond the limit: A warning says that refuels will be missed.
 */
const LOG_STEP_MS_MAX = 120_000
/**
 * Maximum number of readings in the logs of one vehicle, which are merged in memory.
 * @limit readings. Beyond the limit: `cli/bad-table`
 */
const VEHICLE_READINGS_MAX = 4_000_000
const KMH_PER_KNOT = 1.852
/**
 * If the levels are not percentages, this quantile of them is taken as a full tank. The maximum is not used, because it
 * could be a sensor error code.
 */
const FULL_QUANTILE = 0.98

/** The readings for one vehicle in one file. */
interface Track {
  readonly log: LevelLog
  readonly vehicle: string
  readonly level: LogChannel
  readonly channels: readonly LogChannel[]
}

type Point = Timed & Pick<Refuel, 'file' | 'line'>
type VehicleOf = (log: LevelLog, cell: string) => string

/**
 * Returns the name of a vehicle in a log. OBD apps do not record one, and Traccar exports only its internal device id,
 * so the name of the worksheet, the file or its folder may be used instead.
 * @throws EtalonError `cli/bad-table`
 */
export function vehicleInLog({ file, name, channels }: LevelLog, cell: string, known: ReadonlySet<string>): string {
  const isAlone = channels.every(({ vehicle }) => vehicle === cell)
  if (!isAlone || (cell !== '' && !/^deviceid$/i.test(file.columns.vehicle ?? ''))) return cell
  const names = [file.part ?? '', ...name.split('/').reverse()].map((it) => it.replace(/\.[a-z]{3,4}$/i, ''))
  const found = names.find((it) => plainNumber(it) !== '' && known.has(plainNumber(it))) ?? cell
  if (found !== '') return found
  const remedy =
    'Name the file or its folder after the vehicle, as the statement spells it, or use --column vehicle=TITLE.'
  throw badTable('the log does not say which vehicle it belongs to', remedy)
}

/**
 * Returns the refuels grouped by export type, because each type may use its own time zone. The type is identified by
 * the title of the date column.
 * @throws EtalonError `cli/bad-table`
 */
export function refuelsOfLogs(logs: readonly LevelLog[], vehicleOf: VehicleOf): FileRefuels[] {
  const tracks = logs.flatMap((log) => withPathInErrors(log.file.path, () => tracksOf(log, vehicleOf)))
  for (const own of Map.groupBy(tracks, ({ vehicle }) => vehicle).values()) refuseMixedUnits(own)
  const kindOf = ({ file }: LevelLog): string | undefined => file.columns.date
  return [...Map.groupBy(logs, kindOf)].map(([kind, [first]]) => {
    const byVehicle = Map.groupBy(
      tracks.filter(({ log }) => kindOf(log) === kind),
      ({ vehicle }) => vehicle,
    )
    const refuels = [...byVehicle.values()].flatMap(refuelsOf)
    return { file: first?.file as StatementFile, refuels, stepLitres: Number.POSITIVE_INFINITY }
  })
}

function tracksOf(log: LevelLog, vehicleOf: VehicleOf): Track[] {
  const tracks = [...Map.groupBy(log.channels, ({ vehicle }) => vehicle)].flatMap(([cell, channels]) => {
    const levels = channels.filter(({ kind, values }) => kind === 'level' && values.some((it) => it > 0))
    const level = levels.length === 1 ? levels[0] : levelChannel(levels, '--column level=TITLE')
    return level === undefined ? [] : { log, vehicle: vehicleOf(log, cell), level, channels }
  })
  if (tracks.length === 0) log.file.notes.push('the log has no fuel level')
  else if (log.stepMs > LOG_STEP_MS_MAX && Number.isFinite(log.stepMs)) {
    const minutes = Math.round(log.stepMs / 60_000)
    log.file.notes.push(`the level is logged only every ${minutes} minutes, which misses refuels; log it every minute`)
  }
  return tracks
}

const unitOf = ({ level: { unit } }: Track): string => levelUnitOf(unit) ?? (/percent/.test(unit) ? '%' : unit)

function refuseMixedUnits([first, ...others]: readonly Track[]): void {
  const other = first && others.find((it) => unitOf(it) !== unitOf(first))
  if (first === undefined || other === undefined) return
  const [a, b] = [first, other].map((it) => `${quoted(unitOf(it))} in ${fileName(it.log.file)}`)
  throw badTable(`the level of one vehicle has the unit ${a}, and ${b}`, 'Use only the logs with one of these units.')
}

function refuelsOf(tracks: readonly Track[]): Refuel[] {
  const first = tracks[0] as Track
  const readings = tracks.flatMap(({ channels }) => channels).reduce((sum, it) => sum + it.lines.length, 0)
  if (readings > VEHICLE_READINGS_MAX) {
    const why = `${fileName(first.log.file)}: the logs of its vehicle have more than ${VEHICLE_READINGS_MAX} readings`
    throw badTable(why, 'Use fewer months, or log less often.')
  }
  const isPercent = unitOf(first) === '%'
  const level = merged(tracks, 'level').filter(({ file, line, value }) => {
    const isPossible = value > 0 && (!isPercent || value <= 100)
    if (!isPossible) file.leftOut.add(line, value > 0 ? 'level above 100 %' : 'sensor drop-out')
    return isPossible
  })
  if (level.length === 0) return []
  const full = isPercent
    ? 100
    : Float64Array.from(level, ({ value }) => value).sort()[Math.floor(FULL_QUANTILE * level.length)]
  const odometer = merged(tracks, 'odometer').filter(({ value }) => value > 0)
  const log = { level, odometer, speed: merged(tracks, 'speed'), ignition: merged(tracks, 'ignition') }
  return risesOf(log, full ?? 0).map((rise) => refuelOf(rise, first.vehicle))
}

/** Returns the readings of one quantity, sorted by time. If several files have the same timestamp, only one is used. */
function merged(tracks: readonly Track[], kind: Kind): Point[] {
  // Ignore a speed channel that never shows movement and an ignition channel that is always off, because their inputs
  // are probably not connected.
  const least = kind === 'speed' ? STATIONARY_KMH : 1
  const isUsable = (it: LogChannel): boolean => it.kind === kind && it.values.some((value) => value >= least)
  // Except for the level, use the same channel in all files, because a vehicle may have two odometers that show
  // different values.
  const [name] = tracks.flatMap(({ channels }) => channels.filter(isUsable).map((it) => it.name)).sort()
  const points = tracks
    .flatMap(({ log, level, channels }) => {
      const channel = kind === 'level' ? level : channels.find((it) => it.name === name)
      return channel === undefined ? [] : pointsOf(log, channel)
    })
    .sort((a, b) => a.timeMs - b.timeMs)
  const kept: Point[] = []
  for (const point of points) {
    const last = kept.at(-1)
    if (last?.timeMs !== point.timeMs || last.file === point.file) kept.push(point)
  }
  return kept
}

function pointsOf({ file, isTraccar }: LevelLog, channel: LogChannel): Point[] {
  const factor = factorOf(channel, isTraccar)
  const points: Point[] = []
  for (const [i, line] of channel.lines.entries()) {
    const [timeMs = Number.NaN, value = Number.NaN] = [channel.timesMs[i], channel.values[i]]
    if (!Number.isNaN(timeMs + value)) points.push({ file, line, timeMs, value: value * factor })
    else if (channel.kind === 'level')
      file.leftOut.add(line, Number.isNaN(timeMs) ? 'no date' : 'the level is not a number')
  }
  return points
}

function factorOf(channel: LogChannel, isTraccar: boolean): number {
  const { kind, unit } = channel
  if (kind === 'speed') return isTraccar && unit === '' ? KMH_PER_KNOT : speedFactorOf(channel)
  if (kind !== 'odometer') return 1
  if (/^mi$|mile/.test(unit)) return KM_PER_MILE
  const isMetres =
    unit === '' ? isTraccar || channel.name.startsWith('Diagnostic') : /^m$|(?<!kilo)met(?:er|re)/.test(unit)
  return isMetres ? 0.001 : 1
}

/**
 * Converts a level rise to a refuel. A rise that could not be measured is kept too, because if no bill accounts for it,
 * it reveals an unbilled refuel that makes the interval between two bills unusable.
 */
function refuelOf({ before, after, levels }: Rise<Point>, vehicle: string): Refuel {
  const { file, line, timeMs } = after
  const isPaused = timeMs - before.timeMs > JOINED_APART_MS_MAX
  const known = isPaused ? 'the log pauses across this refuel' : levels
  if (typeof known === 'string') file.leftOut.add(line, known)
  const unmeasured = {
    litres: Number.NaN,
    odometer: Number.NaN,
    counter: Number.NaN,
    rise: Number.NaN,
    level: Number.NaN,
  }
  return {
    file,
    line,
    vehicle,
    timeMs,
    place: undefined,
    product: 'gas',
    isRound: false,
    ...unmeasured,
    ...(typeof known !== 'string' && known),
    ...(isPaused && { earliestMs: before.timeMs }),
  }
}
