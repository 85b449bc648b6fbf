import { DAY_MS } from '../../../base/units.ts'
import {
  badTable,
  type DateOrder,
  dateOrdersOf,
  decimalMarkOf,
  isBlank,
  plainTitle,
  possibleNumbersWith,
  quoted,
  readClock,
  readDate,
  readDateInAnyOrder,
} from '../../tables/index.ts'
import type { Log, Sample } from './log.ts'

/** Reads a log's timestamps, and determines the order of its samples. */

/**
 * How far a log's dates may step back, as clocks do when summer time ends.
 * @limit ms. Beyond the limit: `cli/bad-table`
 */
export const STEP_BACK_MS_MAX = 3_600_000

export interface Timeline {
  /** The samples, oldest first. */
  readonly samples: readonly Sample[]
  readonly notes: readonly string[]
  /** Returns a sample's time as written, and also in ISO 8601 if it is an unambiguous date. */
  timeOf(sample: Sample): { readonly time: string | null; readonly timeText: string | null }
  /** Returns the possible times of a sample, in ms since 1970. A local time is treated as UTC. */
  momentsOf(sample: Sample): number[]
  /**
   * Returns the longest gap between consecutive samples in a range, or `undefined` if fewer than two of them have a
   * time or the time goes backwards. If the log has only times of day, a step back counts as passing midnight instead.
   */
  longestStepMs(earlier: Sample, later: Sample): number | undefined
}

const TIME = /\b(?:time|timestamp|date|datetime|seconds|zeit\w*|\w+zeit|datum|sekunden|data|hora|horario|tempo)\b/

/** Matches the time of day in a cell whose date cannot be parsed. */
const CLOCK = /(?<![\d:+-])\d\d?:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?[ap]\.?m\.?)?/i
/** A number counts as a Unix time only from 2001 on. A smaller one is the time since the start of a trip. */
const UNIX_MS_MIN = 1e12
/** Number of days from the spreadsheet epoch to 1970. */
const SPREADSHEET_DAYS = 25_569

/** @throws EtalonError `cli/bad-table` if the rows are not in the order of time */
export function timelineOf({ table, samples }: Log, stated: DateOrder | undefined): Timeline {
  const { title, textOf } = timeReader(table.header, samples)
  const texts = samples.map(textOf)
  const orders = stated === undefined ? dateOrdersOf(texts) : [stated]
  const [order] = orders
  if (order === undefined) throw badTable('some dates have the day first, and others the month', 'Use one form.')
  const isDated = texts.some(isDate)
  const mark = isDated ? undefined : decimalMarkOf(texts)
  const candidates = orders.map((it) => {
    const timeIn = (text: string) =>
      isDated
        ? readDate(text, it)?.ms
        : (possibleNumbersWith(text, mark)[0] ?? readClock(CLOCK.exec(text)?.[0] ?? text))
    const times = texts.map(timeIn)
    return { times, ...directionOf(times, isDated) }
  })
  const ordered = candidates.filter(({ outOfOrderAt }) => outOfOrderAt === undefined)
  const [chosen] = ordered
  if (chosen === undefined) {
    const at = candidates[0]?.outOfOrderAt ?? 0
    const why = `the time ${quoted(texts[at] ?? '')} is out of order`
    throw badTable(why, 'Sort the rows by time, or choose rows with --rows.', samples[at]?.line)
  }
  const ambiguous = 'the dates can be read with the day or the month first'
  if (ordered.some(({ isReversed }) => isReversed !== chosen.isReversed)) {
    throw badTable(`${ambiguous}, which changes their order`, 'Use --dates dmy or --dates mdy.', samples[0]?.line)
  }
  const indexes = new Map(samples.map(({ line }, i) => [line, i]))
  const isClock = !isDated && texts.some((it) => it.includes(':'))
  const unitMs = isDated || isClock ? 1 : unitMsOf(title, chosen.times)
  const isRead = (text: string, i: number): boolean =>
    isBlank(text) || (chosen.times[i] !== undefined && (!isClock || readClock(text) !== undefined))
  const unread = texts.find((text, i) => !isRead(text, i))
  return {
    momentsOf({ line }) {
      const times = ordered.flatMap(({ times }) => times[indexes.get(line) ?? -1] ?? [])
      const moments = times.map((it) => (unitMs === DAY_MS ? it - SPREADSHEET_DAYS : it) * unitMs)
      return isDated ? moments : moments.filter((it) => it >= UNIX_MS_MIN)
    },
    longestStepMs(earlier, later) {
      const [from = 0, to = 0] = [earlier, later].map(({ line }) => indexes.get(line))
      const steps = ordered.flatMap(({ times }) => {
        const known = times.slice(Math.min(from, to), Math.max(from, to) + 1).filter((it) => it !== undefined)
        return known.slice(1).map((it, i) => (it - (known[i] ?? it)) * Math.sign(to - from) * unitMs)
      })
      if (steps.length === 0 || (!isClock && steps.some((it) => it < 0))) return undefined
      return steps.reduce((longest, it) => Math.max(longest, it < 0 ? it + DAY_MS : it), 0)
    },
    samples: chosen.isReversed ? samples.toReversed() : samples,
    notes: [
      ...(orders.length > 1 ? [`${ambiguous}, so they are shown as written; use --dates dmy or --dates mdy`] : []),
      ...(unread === undefined
        ? []
        : [`the time ${quoted(unread)} cannot be read in full, so a pause may go unnoticed`]),
      ...(chosen.isReversed ? ['the newest row comes first, so the log is read from its end'] : []),
    ],
    timeOf: (sample) => ({
      time: orders.length > 1 ? null : (readDate(textOf(sample), order)?.iso ?? null),
      timeText: textOf(sample) || null,
    }),
  }
}

/** Returns the unit of numeric timestamps, in ms. The default is seconds. */
function unitMsOf(title: string, times: readonly (number | undefined)[]): number {
  const known = times.filter((it) => it !== undefined)
  if (/\b(?:ms|milli\w+)\b/.test(title) || known.every((it) => it > 1e11)) return 1
  if (/\b(?:s|se[ckg]\w*)\b/.test(title)) return 1_000
  if (/\bmin(?:ut\w+)?\b/.test(title)) return 60_000
  if (/\b(?:h|hours|stunden|horas)\b/.test(title)) return 3_600_000
  // Fractional numbers in this range are spreadsheet dates, which count days since 1900.
  return known.every((it) => it > 36_000 && it < 60_000) && !known.every(Number.isInteger) ? DAY_MS : 1_000
}

const isDate = (cell: string): boolean => readDateInAnyOrder(cell) !== undefined

/**
 * Returns the time column's title, and a function that extracts a row's time. Date and time may be separate columns.
 */
function timeReader(
  header: readonly string[],
  samples: readonly Sample[],
): { readonly title: string; textOf(sample: Sample): string } {
  const titled = header.flatMap((title, i) => (TIME.test(plainTitle(title)) ? [i] : []))
  const example = (index: number) => samples[samples.length >> 1]?.cells[index] ?? ''
  const date = [...titled, ...header.keys()].find((i) => isDate(example(i)))
  const clock = titled.find((i) => example(i).includes(':') && readClock(example(i)) !== undefined)
  const indexes = date === undefined ? [clock ?? titled[0]] : example(date).includes(':') ? [date] : [date, clock]
  const textOf = ({ cells }: Sample): string =>
    indexes
      .map((i) => cells[i ?? -1] ?? '')
      .join(' ')
      .trim()
  return { title: plainTitle(header[indexes[0] ?? -1] ?? ''), textOf }
}

/**
 * Returns whether the newest time comes first, and the index of the first time that is out of order by more than
 * `STEP_BACK_MS_MAX`. Times without a date restart with each trip or day, so they never count as out of order.
 */
function directionOf(
  times: readonly (number | undefined)[],
  isDated: boolean,
): { readonly isReversed: boolean; readonly outOfOrderAt: number | undefined } {
  let last = times.find((it) => it !== undefined) ?? 0
  const steps: number[] = []
  for (const time of times) {
    const current = time ?? last
    steps.push(current - last)
    last = current
  }
  const isReversed = steps.reduce((sum, step) => sum + Math.sign(step), 0) < 0
  const at = isDated ? steps.findIndex((step) => (isReversed ? step : -step) > STEP_BACK_MS_MAX) : -1
  return { isReversed, outOfOrderAt: at < 0 ? undefined : at }
}
