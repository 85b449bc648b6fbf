import { type DateOrder, dateOrdersOf, readClock, readDate } from '../table/dates.js'
import { decimalMarkOf, readingsWith } from '../table/numbers.js'
import { badTable, quoted } from '../table/records.js'
import { plainTitle } from '../table/table.js'
import type { Log, Sample } from './log.js'

/** The times of a log, and the order of its samples. */

/**
 * How far the dates of a log may step back, as clocks do at the end of summer time.
 * @limit ms: `cli/bad-table`
 */
export const STEP_BACK_MS_MAX = 3_600_000

export interface Timeline {
  /** Samples with the oldest first. */
  readonly samples: readonly Sample[]
  readonly notes: readonly string[]
  /** Returns the time as it is written, and in ISO 8601 if it is a date with one meaning. */
  timeOf(sample: Sample): { readonly time: string | null; readonly timeText: string | null }
}

const TIME = /\b(?:time|timestamp|date|datetime|seconds|zeit\w*|\w+zeit|datum|sekunden|data|hora|horario|tempo)\b/

/** @throws EtalonError `cli/bad-table` if the rows are not in the order of time */
export function timelineOf({ table, samples }: Log, stated: DateOrder | undefined): Timeline {
  const textOf = timeReader(table.header, samples)
  const texts = samples.map(textOf)
  const orders = stated === undefined ? dateOrdersOf(texts) : [stated]
  const [order] = orders
  if (order === undefined) throw badTable('some dates have the day first, and others the month', 'Use one form.')
  const isDated = texts.some(isDate)
  const mark = isDated ? undefined : decimalMarkOf(texts)
  const courses = orders.map((it) => {
    const timeIn = (text: string) =>
      isDated ? readDate(text, it)?.ms : (readingsWith(text, mark)[0] ?? readClock(text))
    return courseOf(texts.map(timeIn), isDated)
  })
  const ordered = courses.filter(({ brokenAt }) => brokenAt === undefined)
  const [course] = ordered
  if (course === undefined) {
    const at = courses[0]?.brokenAt ?? 0
    const why = `the time ${quoted(texts[at] ?? '')} is out of order`
    throw badTable(why, 'Sort the rows by time, or choose rows with --rows.', samples[at]?.line)
  }
  const ambiguous = 'the dates can be read with the day or the month first'
  if (ordered.some(({ isReversed }) => isReversed !== course.isReversed)) {
    throw badTable(`${ambiguous}, which changes their order`, 'Use --dates dmy or --dates mdy.', samples[0]?.line)
  }
  return {
    samples: course.isReversed ? samples.toReversed() : samples,
    notes: [
      ...(orders.length > 1 ? [`${ambiguous}, so they are shown as written; use --dates dmy or --dates mdy`] : []),
      ...(course.isReversed ? ['the newest row comes first, so the log is read from its end'] : []),
    ],
    timeOf: (sample) => ({
      time: orders.length > 1 ? null : (readDate(textOf(sample), order)?.iso ?? null),
      timeText: textOf(sample) || null,
    }),
  }
}

const isDate = (cell: string): boolean => (readDate(cell, 'dmy') ?? readDate(cell, 'mdy')) !== undefined

/** Returns a function that finds the time in a row. Date and time of day may have a column each. */
function timeReader(header: readonly string[], samples: readonly Sample[]): (sample: Sample) => string {
  const titled = header.flatMap((title, i) => (TIME.test(plainTitle(title)) ? [i] : []))
  const example = (index: number) => samples[samples.length >> 1]?.cells[index] ?? ''
  const date = [...titled, ...header.keys()].find((i) => isDate(example(i)))
  const clock = titled.find((i) => example(i).includes(':') && readClock(example(i)) !== undefined)
  const indexes = date === undefined ? [clock ?? titled[0]] : example(date).includes(':') ? [date] : [date, clock]
  return ({ cells }) =>
    indexes
      .map((i) => cells[i ?? -1] ?? '')
      .join(' ')
      .trim()
}

/** Returns the direction of times. Those without a date restart with each trip or day, so they are never broken. */
function courseOf(
  times: readonly (number | undefined)[],
  isDated: boolean,
): { readonly isReversed: boolean; readonly brokenAt: number | undefined } {
  let last = times.find((it) => it !== undefined) ?? 0
  const steps = times.map((time = last) => {
    const step = time - last
    last = time
    return step
  })
  const isReversed = steps.reduce((sum, step) => sum + Math.sign(step), 0) < 0
  const at = isDated ? steps.findIndex((step) => (isReversed ? step : -step) > STEP_BACK_MS_MAX) : -1
  return { isReversed, brokenAt: at < 0 ? undefined : at }
}
