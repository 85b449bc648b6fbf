import { badTable, decimalMarkOf, isBlank, plainTitle, possibleNumbersWith, quoted } from '../../tables/index.ts'
import { type Channel, namedChannel } from './channels.ts'
import type { Log } from './log.ts'

/** Reads the odometer or the trip distance from a log. */

export const ODOMETER = /odomet|\bodo\b|kilometerstand|km ?stand|tachostand|laufleistung|quilometragem|mileage|^km km$/
const DISTANCE = /^(?=.*(?:distan|strecke))(?=.*\b(?:km|mi|miles)\b)/
/** Titles of other quantities, such as the remaining range, the distance with the warning lamp (MIL) on, or km/h. */
const OTHER_DISTANCE = /empty|remaining|\bmil\b|\brest|\//
export const KM_PER_MILE = 1.609_344

/** Looks up distances in km by line number. Each method throws `cli/bad-table` for a cell that is not a number. */
export interface Distances {
  /** Returns the reading on a line, or else the next reading, or else the previous one. */
  at(line: number): number | undefined
  /** Returns the difference between the highest and the lowest reading on the lines from `first` to `last`. */
  over(first: number, last: number): number
  /**
   * Returns the distance from an earlier to a later sample, unless a reading is missing or the counter may have
   * restarted.
   */
  between(earlier: number, later: number): number | undefined
}

/**
 * Returns the distances in a log, or `undefined` if it has none.
 * @param name the distance column. By default, it is detected by its title.
 * @throws EtalonError `cli/usage`
 */
export function distancesOf({ channels, samples }: Log, name: string | undefined): Distances | undefined {
  const channel = name === undefined ? distanceChannel(channels) : namedChannel(channels, name)
  if (channel === undefined) return undefined
  const cells = channel.rows
    .map(({ line, cells }) => ({ line, text: (cells[channel.index] ?? '').replace(/(?<=\d) ?km$/i, '') }))
    .filter(({ text }) => !isBlank(text))
  const levels = samples.map(({ text }) => text)
  const levelMark = (['.', ','] as const).find((mark) => levels.some((text) => text.includes(mark)))
  const mark = decimalMarkOf(cells.map(({ text }) => text)) ?? levelMark
  const factor = /^mi(?:les?)?$/.test(channel.unit) ? KM_PER_MILE : channel.unit === 'm' ? 0.001 : 1
  const reading = (index: number): number | undefined => {
    const { line, text } = cells[index] ?? {}
    if (text === undefined) return undefined
    // If a value such as `48.030` is ambiguous, use the larger interpretation. At worst, that causes a valid refuel to
    // be dropped.
    const value = possibleNumbersWith(text, mark).at(-1)
    if (value === undefined) throw badTable(`${quoted(text)} is not a distance`, 'Correct the cell.', line)
    return value * factor
  }
  const below = (line: number) => reading(firstFrom(cells, line))
  const above = (line: number) => reading(firstFrom(cells, line + 1) - 1)
  return {
    at: (line) => below(line) ?? above(line),
    over(first, last) {
      let low = Number.POSITIVE_INFINITY
      let high = Number.NEGATIVE_INFINITY
      for (let i = firstFrom(cells, first); (cells[i]?.line ?? last + 1) <= last; i += 1) {
        const value = reading(i) ?? 0
        low = Math.min(low, value)
        high = Math.max(high, value)
      }
      return Math.max(0, high - low)
    },
    between(earlier, later) {
      const [from, to] = earlier < later ? [above(earlier), below(later)] : [below(earlier), above(later)]
      return from === undefined || to === undefined || to < from || to === 0 ? undefined : to - from
    },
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

/** Returns the index of the first cell on or after a line. */
export function firstFrom(cells: readonly { readonly line: number }[], line: number): number {
  let low = 0
  let high = cells.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((cells[middle]?.line ?? line) < line) low = middle + 1
    else high = middle
  }
  return low
}
