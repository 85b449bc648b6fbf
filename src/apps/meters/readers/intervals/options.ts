import { usage } from '../../../../base/errors.ts'
import { type Decimal, parseDecimal } from '../../../../metrology/formats/frozen/decimal.ts'
import type { DecimalMark } from '../../../tables/index.ts'
import { type DateOrder, quoted, readDate } from '../../../tables/index.ts'
import { type Zone, zoneNamed } from '../zones.ts'
import { type Edge, STEP_MINUTES } from './timeline.ts'
import { UNITS, type Unit, unitNamed } from './units.ts'
import type { Direction } from './words.ts'

/** Options that resolve ambiguities in a file. They take the same values as the options of `etalon measure read`. */
export interface IntervalOptions {
  /** Time zone for timestamps without an offset, such as `Europe/Berlin` or `+01:00`. */
  readonly zone?: string | undefined
  /** `dmy` or `mdy`: whether 03/04/2026 has the day or the month first. */
  readonly dates?: string | undefined
  /** The decimal separator: `point` or `comma`. */
  readonly decimal?: string | undefined
  /** Header or number of the energy column. `2+3` sums two columns. For a series, the OBIS code of a register. */
  readonly column?: string | undefined
  /** Header or number of the time column. */
  readonly timeColumn?: string | undefined
  /** Row filter of the form `COLUMN=TEXT`, for example to select one meter. */
  readonly where?: string | undefined
  /** `import` for consumption, or `export` for feed-in. */
  readonly direction?: string | undefined
  /** `Wh`, `kWh` or `MWh`, or `W`, `kW` or `MW` for mean power. */
  readonly unit?: string | undefined
  /** Multiplier for the values, such as a transformer ratio. */
  readonly factor?: string | undefined
  /** Whether a timestamp marks the `start` or the `end` of its interval. */
  readonly times?: string | undefined
  /** The kind of values: `intervals` if each covers its own interval, or `register` for cumulative readings. */
  readonly values?: string | undefined
  /** The length of an interval: the number of minutes from one row to the next. */
  readonly minutes?: string | undefined
  /** Start of the period in the table's own time, such as `2026-03-01` or `2026-03-01T06:00`. */
  readonly from?: string | undefined
  /** End of the period (exclusive). */
  readonly until?: string | undefined
  /** Whether to round to whole Wh. The total is then off by at most half a Wh. */
  readonly round?: boolean | undefined
}

/** The options after validation and parsing. */
export interface ParsedOptions extends Pick<IntervalOptions, 'column' | 'timeColumn' | 'round'> {
  readonly zone: Zone | undefined
  readonly order: DateOrder | undefined
  readonly mark: DecimalMark | undefined
  readonly where: readonly [column: string, text: string] | undefined
  readonly direction: Direction | undefined
  readonly unit: Unit | undefined
  readonly factor: Decimal | undefined
  readonly edge: Edge | undefined
  readonly values: 'intervals' | 'register' | undefined
  readonly minutes: number | undefined
  /** `from` and `until` are local wall-clock times, in ms (see ../zones.ts). */
  readonly from: number | undefined
  readonly until: number | undefined
}

/** @throws EtalonError `cli/usage` */
export function parseOptions(options: IntervalOptions): ParsedOptions {
  type Name = Exclude<keyof IntervalOptions, 'round'>
  const checked = <T>(name: Name, read: (text: string) => T | undefined, remedy: string): T | undefined => {
    const text = options[name]?.toString()
    const value = text === undefined ? undefined : read(text)
    if (text !== undefined && value === undefined) throw usage(`invalid --${name} ${quoted(text)}`, remedy)
    return value
  }
  const oneOf = <const T>(name: Name, all: readonly T[]): T | undefined =>
    checked(name, (text) => all.find((it) => String(it) === text), `Use one of: ${all.join(', ')}.`)
  const time = "Write 2026-03-01 or 2026-03-01T06:00, in the table's local time."
  const decimal = oneOf('decimal', ['point', 'comma'])
  return {
    ...options,
    zone: checked('zone', zoneNamed, 'Use a name such as America/Sao_Paulo, UTC, or an offset such as +01:00.'),
    order: oneOf('dates', ['dmy', 'mdy']),
    mark: decimal && ({ point: '.', comma: ',' } as const)[decimal],
    where: checked('where', conditionOf, 'Write it like Meter=4711.'),
    direction: oneOf('direction', ['import', 'export']),
    unit: checked('unit', unitNamed, `Use one of: ${UNITS.join(', ')}.`),
    factor: checked('factor', (it) => (Number(it) > 0 ? parseDecimal(it) : undefined), 'Write it like 40 or 0.001.'),
    edge: oneOf('times', ['start', 'end']),
    values: oneOf('values', ['intervals', 'register']),
    minutes: oneOf('minutes', STEP_MINUTES),
    from: checked('from', localTime, time),
    until: checked('until', localTime, time),
  }
}

const localTime = (text: string): number | undefined =>
  /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d)?$/.test(text) ? readDate(text, 'dmy')?.ms : undefined

function conditionOf(text: string): ParsedOptions['where'] {
  const at = text.indexOf('=')
  return at > 0 ? [text.slice(0, at).trim(), text.slice(at + 1).trim()] : undefined
}
