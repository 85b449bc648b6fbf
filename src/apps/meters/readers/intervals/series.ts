import { nativeSuite } from '../../../../base/crypto/native.ts'
import { usage } from '../../../../base/errors.ts'
import { MINUTE_MS } from '../../../../base/units.ts'
import { LightClient } from '../../../../client/light-client.ts'
import { decimalOf, parseDecimal } from '../../../../metrology/formats/frozen/decimal.ts'
import type { Genesis } from '../../../../protocol/types/index.ts'
import { readSeries } from '../../../bills/index.ts'
import { badTable } from '../../../tables/index.ts'
import { instantsOf } from '../zones.ts'
import { DIRECTION_NAMES } from './channel.ts'
import { wattHoursOf } from './energies.ts'
import type { Intervals } from './intervals.ts'
import { type IntervalOptions, parseOptions } from './options.ts'
import { refusePartialInterval, refuseTooMany } from './period.ts'
import { intervalMinutesOf, isoTime, STEP_MINUTES } from './timeline.ts'
import { directionsIn } from './words.ts'

/** Converts the signed readings of a series to interval data. */

const TABLE_OPTIONS = ['dates', 'decimal', 'timeColumn', 'where', 'unit', 'times', 'values', 'minutes'] as const
const VERIFY = '`etalon verify` shows its findings and its energy.'

/**
 * Verifies a series, and returns the differences between its register's readings as interval data.
 * @throws EtalonError `cli/bad-table`, `cli/usage`, and those of `readSeries`
 */
export async function seriesIntervals(text: string, genesis: Genesis, rawOptions: IntervalOptions): Promise<Intervals> {
  const inapplicable = TABLE_OPTIONS.find((name) => rawOptions[name] !== undefined)
  if (inapplicable !== undefined)
    throw usage(`--${inapplicable.replace('C', '-c')} does not apply to a series`, 'Leave it out.')
  const options = parseOptions(rawOptions)
  const { zone, column, direction: wanted } = options
  const [fromMs, toMs] = [options.from, options.until].map((local) => {
    const [instant, second] = local === undefined || zone === undefined ? [] : instantsOf(local, zone, false)
    if (local === undefined || (instant !== undefined && second === undefined)) return instant
    throw usage(
      '--from and --until need a zone in which each of them occurs once',
      'Use --zone with a name or an offset.',
    )
  })
  const register = column ?? (wanted === 'export' ? '2.8.0' : undefined)
  const verdict = await readSeries(new LightClient(genesis, nativeSuite), nativeSuite, text, { fromMs, toMs, register })
  const { energy } = verdict
  const findings = [...new Set(verdict.findings.map(({ code }) => code))].join(', ')
  if (!verdict.complete)
    throw badTable(`the series is ${verdict.valid ? 'incomplete' : 'not valid'}: ${findings}`, VERIFY)
  if (energy === null)
    throw badTable(
      `no single register fits; the series has ${verdict.registers.map((it) => it.register).join(', ') || 'none'}`,
      'Choose one with --column.',
    )
  if (energy.basis === 'transactions') throw badTable('the series has transactions, not intervals', VERIFY)
  if (energy.first === null)
    throw badTable(`the series does not determine the energy: ${energy.undecided ?? 'it has no interval'}`, VERIFY)
  const [direction = wanted ?? null] = directionsIn(energy.register)
  if (direction !== null && direction !== (wanted ?? (column === undefined ? 'import' : direction))) {
    throw badTable(
      `the register ${energy.register} has ${DIRECTION_NAMES[direction]}`,
      `Use --direction ${direction} to read it.`,
    )
  }
  const startMs = energy.first.timeMs
  const minutes = ((energy.steps[0]?.[0] ?? 0) - startMs) / MINUTE_MS
  const irregular = energy.steps.find(
    ([timeMs], i) => !STEP_MINUTES.includes(minutes) || timeMs !== startMs + (i + 1) * minutes * MINUTE_MS,
  )
  if (irregular !== undefined)
    throw badTable(`the reading of ${isoTime(irregular[0])} does not end a regular interval of at most an hour`, VERIFY)
  refuseTooMany(energy.steps.length, minutes)
  refusePartialInterval(startMs, energy.steps.length, minutes)
  const notes = [
    `the series of ${verdict.instrument} is valid and complete${findings && `, with the findings ${findings}`}`,
  ]
  const values = energy.steps.map(([, kWh]) => ({ line: 0, text: kWh, amount: parseDecimal(kWh) ?? decimalOf(0) }))
  const energyWattHour = wattHoursOf(values, 'kWh', minutes, options, notes)
  return {
    energy: { startMs, intervalMinutes: intervalMinutesOf(minutes), energyWattHour },
    column: energy.register,
    unit: 'kWh',
    direction,
    timeColumns: ['signed time'],
    times: 'reading',
    marked: [],
    dropped: [],
    notes,
  }
}
