import { decimalMarkOf, plainTitle, possibleNumbersWith } from '../../tables/index.ts'
import type { Channel, Quantity } from './channels.ts'
import { firstFrom, KM_PER_MILE } from './distance.ts'
import type { Log, Sample } from './log.ts'

/** Reads the speed and the ignition state at each sample, if the log records them. */

/**
 * Speed below which a vehicle counts as stationary, km/h. It is above 0, because a GPS position drifts even at rest.
 */
export const STATIONARY_KMH = 5

const SPEED = /speed|geschwindigkeit|veloci|vitesse|^km ?\/?h\b|^mph\b/
const OTHER_SPEED = /engine|motor|rpm|fan|turbo|wind|limit|aver|avg|mean|max|durchschn|media|cruise|diff|shaft/
const IGNITION =
  /\b(?:ign|ignition|zue?ndung|ignicao|klemme 15|kl ?15)\b|^(?:acc|engine|motor) ?(?:on|running|status|state)?$/
const OFF = /^(?:0(?:[.,]0+)?|off|false|no|stopped|aus|nein|falsch|desligad[ao]|n[aã]o|falso)$/i
const ON = /^(?:1(?:[.,]0+)?|on|true|yes|running|an|ein|ja|wahr|ligad[ao]|sim|verdadeiro)$/i

export const isSpeed = ({ name, unit }: Quantity): boolean =>
  SPEED.test(plainTitle(name)) && !OTHER_SPEED.test(`${plainTitle(name)} ${unit}`)

export const isIgnition = ({ name }: Quantity): boolean => IGNITION.test(plainTitle(name))

export const ignitionIn = (cell: string): number | undefined => (OFF.test(cell) ? 0 : ON.test(cell) ? 1 : undefined)

/** Returns the factor that converts a channel's speeds to km/h. */
export function speedFactorOf({ name, unit }: Quantity): number {
  const words = `${plainTitle(name)} ${unit}`
  return /\bm(?:eters?)?\/s/.test(words) ? 3.6 : /\bmph\b|\bmi(?:les)?\/h/.test(words) ? KM_PER_MILE : 1
}

export interface Motion {
  kmPerHour(sample: Sample): number | undefined
  /** Returns whether the vehicle is stationary, or `undefined` if its speed is unknown. */
  isStationary(sample: Sample): boolean | undefined
  isIgnitionOff(sample: Sample): boolean
}

export function motionOf({ channels, samples }: Log): Motion {
  const firstLine = samples[0]?.line ?? 0
  const speeds = channels
    .filter(isSpeed)
    .map(speedsOf)
    // Ignore a speed channel that never shows movement, which indicates a GPS receiver without a signal.
    .find((readings) => readings.some(({ value }) => value >= STATIONARY_KMH))
  const states = channels
    .filter(isIgnition)
    .map((channel) => readingsIn(channel, ignitionIn))
    .find((readings) => readings.some(({ value }) => value === 1))
  const kmPerHour = ({ line }: Sample): number | undefined => speeds && valueAt(speeds, line, firstLine)
  const isIgnitionOff = ({ line }: Sample): boolean => states !== undefined && valueAt(states, line, firstLine) === 0
  return {
    kmPerHour,
    isIgnitionOff,
    isStationary: (sample) => speeds && (kmPerHour(sample) ?? 0) < STATIONARY_KMH,
  }
}

interface Reading {
  readonly line: number
  readonly value: number
}

function readingsIn({ rows, index }: Channel, read: (cell: string) => number | undefined): Reading[] {
  return rows.flatMap(({ line, cells }) => {
    const value = read(cells[index] ?? '')
    return value === undefined ? [] : [{ line, value }]
  })
}

function speedsOf(channel: Channel): Reading[] {
  const factor = speedFactorOf(channel)
  const numberIn = (cell: string): string => cell.replace(/ ?(?:km\/?h|mph)$/i, '')
  const mark = decimalMarkOf(channel.rows.map(({ cells }) => numberIn(cells[channel.index] ?? '')))
  return readingsIn(channel, (cell) => {
    const [value] = possibleNumbersWith(numberIn(cell), mark)
    return value === undefined ? undefined : value * factor
  })
}

/**
 * Returns the reading that belongs to the level on a line. In the long layout, the reading has its own row, either
 * above or below that line. The order of the log's first rows shows whether readings come above or below their levels.
 */
function valueAt(readings: readonly Reading[], line: number, firstLine: number): number | undefined {
  const isAbove = (readings[0]?.line ?? 0) <= firstLine
  const index = isAbove ? firstFrom(readings, line + 1) - 1 : firstFrom(readings, line)
  return (readings[index] ?? readings.at(-1))?.value
}
