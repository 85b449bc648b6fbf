import type { Command, OptionValues } from '@commander-js/extra-typings'
import { decimalOf, formatDecimal } from '../../../formats/frozen/decimal.js'
import { readSeries, type Series, type SeriesOptions } from '../../../readers/intervals/series.js'
import { isoTime, MINUTE_MS } from '../../../readers/intervals/timeline.js'
import { byReason, droppedFields } from '../../../readers/table/dropped.js'
import { naming, type PartOptions, quoted, readTableText } from '../../../readers/table/records.js'
import { parseArguments } from '../../arguments.js'
import { command } from '../../command.js'
import { writeNewFile } from '../../files.js'
import { printResult, say, usage } from '../../output.js'
import { card } from '../../table.js'

/** The raw data of a measurement: JSON, or a table of interval data. */

export const RAW_DATA = 'raw data as JSON, or interval data as a table (CSV); @FILE reads a file, - standard input'

/** The options that settle what a table leaves open. */
const TABLE_OPTIONS = {
  part: ['--part <name>', 'sheet of a workbook (xlsx) or file of a ZIP, if there are several'],
  zone: ['--zone <zone>', 'time zone of a table whose times have no offset, such as Europe/Berlin or +01:00'],
  dates: ['--dates <order>', 'dmy or mdy: whether 03/04/2026 has the day or the month first'],
  decimal: ['--decimal <mark>', 'point or comma: the decimal mark, if the values do not show it'],
  column: ['--column <column>', 'title or number of the column with the energy (default: found by its title)'],
  timeColumn: ['--time-column <column>', 'title or number of the column with the time (default: found by its cells)'],
  unit: ['--unit <unit>', 'Wh, kWh or MWh, or W, kW or MW for mean power, if the table names no unit'],
  times: ['--times <edge>', 'start or end: what a time marks of its interval'],
  values: ['--values <kind>', 'intervals, or register for readings that add up'],
  minutes: ['--minutes <length>', '15, 30 or 60: the length of an interval (default: that of most rows)'],
  from: ['--from <time>', 'start of the period, such as 2026-03-01, by the clock of the table'],
  until: ['--until <time>', 'end of the period, such as 2026-04-01, which is not part of it'],
  round: ['--round', 'round to whole Wh, so that the total is off by at most half a Wh'],
} as const satisfies Record<keyof (SeriesOptions & PartOptions), readonly [string, string]>

/** Adds the options for tables. Their type is stated, because the compiler cannot infer it for a generic command. */
export function withTableOptions<Args extends unknown[], Options extends OptionValues>(
  to: Command<Args, Options>,
): Command<Args, Options & SeriesOptions & PartOptions> {
  const untyped = to as unknown as { option(flags: string, description: string): unknown }
  for (const [flags, description] of Object.values(TABLE_OPTIONS)) untyped.option(flags, description)
  return to as unknown as Command<Args, Options & SeriesOptions & PartOptions>
}

const pathOf = (argument: string): string | 0 => (argument === '-' ? 0 : argument.replace(/^@/, ''))
const nameOf = (argument: string): string => (argument === '-' ? 'standard input' : argument.replace(/^@/, ''))

/**
 * Reads raw data. For a table, it says on standard error what it understood.
 * @throws EtalonError `cli/bad-arguments`, `cli/bad-table`, `cli/unreadable`, `cli/usage`
 */
export async function readRawData(
  argument: string,
  options: SeriesOptions & PartOptions,
): Promise<Readonly<Record<string, unknown>>> {
  const isFile = /^-$|^@|\.(?:csv|tsv|txt|xlsx?|ods|zip)$/i.test(argument)
  const source = isFile ? nameOf(argument) : 'the arguments'
  const text = isFile ? await readTableText(pathOf(argument), options) : argument
  if (isFile && !/^(?:\{|\[\s*[\d[\]{"])/.test(text.trimStart()) && /[\r\n]/.test(text.trim())) {
    const series = naming(source, () => readSeries(text, options))
    for (const line of seriesText(source, series).split('\n')) say(line)
    return { energy: series.energy }
  }
  if (Object.keys(options).some((name) => name in TABLE_OPTIONS)) {
    throw usage(`${source}: the options for tables need a table with a header and rows`, 'Leave them out for JSON.')
  }
  return parseArguments(text, source)
}

export const read = withTableOptions(
  command('read')
    .description('show how a table of interval data is understood, without a network')
    .argument('<table>', 'interval data (CSV) as a utility exports it; - reads standard input')
    .option('--out <file>', 'write the raw data as JSON, as `etalon measure run` would send them'),
).action(async (argument, options) => {
  const source = nameOf(argument)
  const text = await readTableText(pathOf(argument), options)
  const series = naming(source, () => readSeries(text, options))
  const { energy, dropped, ...understood } = series
  if (options.out !== undefined) writeNewFile(options.out, `${JSON.stringify({ energy })}\n`)
  const report = { ...understood, ...totalsOf(series), dropped: byReason(dropped), inputs: { energy } }
  printResult(options.json, report, seriesText(source, series))
})

function totalsOf({ energy: { startMs, intervalMinutes, energyWattHour } }: Series) {
  return {
    from: isoTime(startMs),
    until: isoTime(startMs + energyWattHour.length * intervalMinutes * MINUTE_MS),
    totalWattHour: energyWattHour.reduce((sum, it) => sum + it, 0),
  }
}

const TIMES = { start: 'start of each interval', end: 'end of each interval', reading: 'readings of a register' }

function seriesText(source: string, series: Series): string {
  const { energy, column, unit, timeColumns, times, dropped, notes } = series
  const { from, until, totalWattHour } = totalsOf(series)
  return card(source, [
    ['column', `${quoted(column)} in ${unit}`],
    ['times', `${timeColumns.map(quoted).join(', ')}: ${TIMES[times]}`],
    ['intervals', `${energy.energyWattHour.length} of ${energy.intervalMinutes} minutes, from ${from} until ${until}`],
    ['energy', `${formatDecimal(decimalOf(totalWattHour, 3))} kWh`],
    ...droppedFields(byReason(dropped)),
    ...notes.map((note) => ['note', note] as const),
  ])
}
