import { EtalonError } from '../../base/errors.js'
import { decimalMarkOf, isBlank, readingsWith } from '../table/numbers.js'
import { badTable, quoted } from '../table/records.js'
import { plainTitle } from '../table/table.js'
import { type Channel, namedChannel } from './channels.js'
import type { Refuel } from './find-refuels.js'
import type { Log, Sample } from './log.js'

/**
 * Distance over which a level sensor may show one value, km. A car with a tank of 50 L burns about 3 L on the way,
 * and the sensors of OBD resolve 0.2 L.
 * @limit km: `cli/bad-arguments`
 */
export const STUCK_KM_MAX = 50

const ODOMETER = /odomet|kilometerstand|km stand|quilometragem|mileage/
const DISTANCE = /^(?=.*(?:distan|strecke))(?=.*\b(?:km|mi|miles)\b)/
/** Distances that do not grow with the way. */
const OTHER_DISTANCE = /empty|remaining|\bmil\b|\brest|\//
const KM_PER_MILE = 1.609_344

/**
 * Returns a check whether the sensor was stuck before or after a refuel. The level is unknown then, and the difference
 * would be an invented volume. The check returns the error, or `undefined`.
 * @param name column of the distance; by default, the one whose name says so
 * @param origin line of row 0
 * @throws EtalonError `cli/usage`, `cli/bad-table`
 */
export function stuckCheck(
  { channels, samples }: Log,
  name: string | undefined,
  origin: number,
): (refuel: Refuel) => EtalonError | undefined {
  const channel = name === undefined ? distanceChannel(channels) : namedChannel(channels, name)
  if (channel === undefined) return () => undefined
  const distanceOver = distanceReader(channel, samples)
  const indexes = new Map(samples.map((sample, i) => [sample, i]))
  return ({ before, after }) => {
    for (const sample of [before.at(-1), after[0]]) {
      if (sample === undefined) continue
      const [first, last] = unchangedAround(samples, indexes.get(sample) ?? 0)
      const kilometres = distanceOver(first, last)
      if (kilometres <= STUCK_KM_MAX) continue
      return new EtalonError(
        'cli/bad-arguments',
        `line ${first}: the level sensor showed ${sample.text} over ${Math.round(kilometres)} km (rows ${first - origin} to ${last - origin}), so it was stuck`,
        { remedy: 'Leave this refuel out. The level at its begin or its end is not known.' },
      )
    }
    return undefined
  }
}

function distanceChannel(channels: readonly Channel[]): Channel | undefined {
  const titled = (form: RegExp) =>
    channels.find(({ name, unit, rows, index }) => {
      const title = `${plainTitle(name)} ${unit}`
      return form.test(title) && !OTHER_DISTANCE.test(title) && rows.some(({ cells }) => !isBlank(cells[index] ?? ''))
    })
  return titled(ODOMETER) ?? titled(DISTANCE)
}

/** Returns a function for the km between two lines. */
function distanceReader(channel: Channel, samples: readonly Sample[]): (first: number, last: number) => number {
  const cells = channel.rows
    .map(({ line, cells }) => ({ line, text: (cells[channel.index] ?? '').replace(/(?<=\d) ?km$/i, '') }))
    .filter(({ text }) => !isBlank(text))
  const levels = samples.map(({ text }) => text)
  const levelMark = (['.', ','] as const).find((mark) => levels.some((text) => text.includes(mark)))
  const mark = decimalMarkOf(cells.map(({ text }) => text)) ?? levelMark
  const factor = /^mi(?:les?)?$/.test(channel.unit) ? KM_PER_MILE : 1
  return (first, last) => {
    let [low, high] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]
    for (let i = firstFrom(cells, first); (cells[i]?.line ?? last + 1) <= last; i += 1) {
      const { line = 0, text = '' } = cells[i] ?? {}
      // If nothing tells whether `48.030` has decimals, the longer distance is the safe one.
      const value = readingsWith(text, mark).at(-1)
      if (value === undefined) throw badTable(`the row has no distance, but ${quoted(text)}`, 'Correct the cell.', line)
      low = Math.min(low, value)
      high = Math.max(high, value)
    }
    return Math.max(0, high - low) * factor
  }
}

/** Returns the index of the first cell on or after a line. */
function firstFrom(cells: readonly { readonly line: number }[], line: number): number {
  let [low, high] = [0, cells.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((cells[middle]?.line ?? line) < line) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the first and the last line around a sample that have the same level. */
function unchangedAround(samples: readonly Sample[], at: number): readonly [first: number, last: number] {
  let [first, last] = [at, at]
  while (samples[first - 1]?.level === samples[at]?.level) first -= 1
  while (samples[last + 1]?.level === samples[at]?.level) last += 1
  return [samples[first]?.line ?? 0, samples[last]?.line ?? 0]
}
