import type { IntervalOptions, Intervals } from '../../../apps/meters/index.ts'
import { DIRECTION_NAMES, isoTime, isSeries, readIntervals } from '../../../apps/meters/index.ts'
import { droppedFields, inFile, type PartOptions, quoted, readTableText } from '../../../apps/tables/index.ts'
import { utf8 } from '../../../base/bytes.ts'
import { MINUTE_MS } from '../../../base/units.ts'
import { decimalOf, formatDecimal } from '../../../metrology/formats/frozen/decimal.ts'
import { RAW_DATA_BYTES_MAX } from '../../../metrology/rules/attestation.ts'
import { writeNewFile } from '../../../platform/new-file.ts'
import { readBinaryFile } from '../../../platform/whole-file.ts'
import { addingOptions, checking, type NetworkOptions } from '../../command.ts'
import { genesisOf } from '../../network.ts'
import { parseArguments } from '../../options/arguments.ts'
import { printResult, say, usage } from '../../output.ts'
import { card } from '../../table.ts'

/** The raw data of a measurement: JSON, a table of interval data, or a series. */

export const RAW_DATA =
  'raw data as JSON, interval data as a table (CSV, xlsx, ZIP), or a series; any bytes for a program; @FILE reads a file, - standard input'

/** The options that resolve ambiguities in a table. */
const TABLE_OPTIONS = {
  part: ['--part <name>', 'which worksheet (xlsx) or ZIP entry to read, if there are several'],
  zone: ['--zone <zone>', 'time zone of a table whose times have no offset, such as Europe/Berlin or +01:00'],
  dates: ['--dates <order>', 'dmy or mdy: whether 03/04/2026 has the day or the month first'],
  decimal: ['--decimal <mark>', 'point or comma: the decimal mark, if the values do not show it'],
  column: [
    '--column <column>',
    'header or number of the energy column, 2+3 for a sum, or a series register (default: detected from the header)',
  ],
  timeColumn: ['--time-column <column>', 'header or number of the time column (default: detected from its cells)'],
  where: ['--where <column=text>', 'read only these rows, such as those of one meter'],
  direction: [
    '--direction <direction>',
    'import for consumption, or export for feed-in (default: feed-in is not read)',
  ],
  factor: ['--factor <number>', 'multiply the values, for example by a transformer ratio'],
  unit: ['--unit <unit>', 'Wh, kWh or MWh, or W, kW or MW for mean power, if the table names no unit'],
  times: ['--times <edge>', 'start or end: which edge of its interval a time marks'],
  values: ['--values <kind>', 'intervals, or register for cumulative readings'],
  minutes: ['--minutes <length>', 'interval length: 1, 5, 10, 15, 30 or 60 (default: the most common one)'],
  from: ['--from <time>', "start of the period, such as 2026-03-01, in the table's time zone"],
  until: ['--until <time>', 'end of the period (exclusive), such as 2026-04-01'],
  round: ['--round', 'round to whole Wh, so that the total is off by at most half a Wh'],
} as const satisfies Record<keyof (IntervalOptions & PartOptions), readonly [string, string]>

export const withTableOptions = addingOptions<Readonly<IntervalOptions & PartOptions>>(TABLE_OPTIONS)

const pathOf = (argument: string): string | 0 => (argument === '-' ? 0 : argument.replace(/^@/, ''))
const nameOf = (argument: string): string => (argument === '-' ? 'standard input' : argument.replace(/^@/, ''))

const intervalsIn = (source: string, text: string, options: IntervalOptions & NetworkOptions): Promise<Intervals> =>
  readIntervals(text, options, isSeries(text) ? genesisOf(options) : undefined).catch(inFile(source))

/**
 * Reads raw data. For a table or a series, it prints to standard error how the data was interpreted.
 * @throws EtalonError `cli/bad-arguments`, `cli/bad-table`, `cli/unreadable`, `cli/usage`
 */
export async function readRawData(
  argument: string,
  options: IntervalOptions & PartOptions & NetworkOptions,
): Promise<Readonly<Record<string, unknown>>> {
  const isFile = /^-$|^@|\.(?:csv|tsv|txt|xlsx?|ods|zip)$/i.test(argument)
  const source = isFile ? nameOf(argument) : 'the arguments'
  const text = isFile ? await readTableText(pathOf(argument), options) : argument
  if (isSeries(text) || (isFile && !/^(?:\{|\[\s*[\d[\]{"])/.test(text.trimStart()) && /[\r\n]/.test(text.trim()))) {
    const intervals = await intervalsIn(source, text, options)
    for (const line of intervalsText(source, intervals).split('\n')) say(line)
    return { energy: intervals.energy }
  }
  if (Object.keys(options).some((name) => name in TABLE_OPTIONS)) {
    throw usage(`${source}: table options require a table with a header and rows`, 'Leave them out for JSON.')
  }
  return parseArguments(text, source)
}

/**
 * Reads a program's raw data, byte for byte. An argument that starts with `{` or `[` is the data itself, `-` means
 * standard input, and anything else names a file.
 * @throws EtalonError `cli/unreadable`, `cli/usage`
 */
export function readRawBytes(argument: string, options: object = {}): Uint8Array {
  if (Object.keys(options).some((name) => name in TABLE_OPTIONS)) {
    const remedy = 'Convert the table with `etalon measure read --out FILE`, and pass that file.'
    throw usage('a program gets its raw data unchanged, so table options do not apply', remedy)
  }
  return /^\s*[{[]/.test(argument) ? utf8(argument) : readBinaryFile(pathOf(argument), RAW_DATA_BYTES_MAX)
}

export const read = withTableOptions(
  checking('read')
    .description('show how interval data or a series will be interpreted, offline')
    .argument('<table>', "a utility's interval data export (CSV, xlsx, ZIP), or a series; - reads standard input")
    .option('--out <file>', 'write the raw data as JSON, as `etalon measure run` would send them'),
).action(async (argument, options) => {
  const source = nameOf(argument)
  const text = await readTableText(pathOf(argument), options)
  const intervals = await intervalsIn(source, text, options)
  const { energy, ...understood } = intervals
  if (options.out !== undefined) writeNewFile(options.out, `${JSON.stringify({ energy })}\n`)
  const report = { ...understood, ...totalsOf(intervals), inputs: { energy } }
  printResult(options.json, report, intervalsText(source, intervals))
})

function totalsOf({ energy: { startMs, intervalMinutes, energyWattHour } }: Intervals) {
  return {
    from: isoTime(startMs),
    until: isoTime(startMs + energyWattHour.length * intervalMinutes * MINUTE_MS),
    totalWattHour: energyWattHour.reduce((sum, it) => sum + it, 0),
  }
}

const TIMES = { start: 'start of each interval', end: 'end of each interval', reading: 'register readings' }

function intervalsText(source: string, intervals: Intervals): string {
  const { energy, column, unit, direction, timeColumns, times, dropped, notes } = intervals
  const { from, until, totalWattHour } = totalsOf(intervals)
  return card(source, [
    ['column', `${quoted(column)} in ${unit}`],
    ['times', `${timeColumns.map(quoted).join(', ')}: ${TIMES[times]}`],
    ['intervals', `${energy.energyWattHour.length} of ${energy.intervalMinutes} minutes, from ${from} until ${until}`],
    [
      'energy',
      `${formatDecimal(decimalOf(totalWattHour, 3))} kWh${direction === null ? '' : ` of ${DIRECTION_NAMES[direction]}`}`,
    ],
    ...droppedFields(dropped),
    ...notes.map((note) => ['note', note] as const),
  ])
}
