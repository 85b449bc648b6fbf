import { measuredVolume, type TankLevels } from '../../../client/index.js'
import { byReason, type DroppedLines, droppedFields } from '../../../readers/table/dropped.js'
import { readingsOf } from '../../../readers/table/numbers.js'
import { naming, quoted, readTableText } from '../../../readers/table/records.js'
import { isVolume, type LevelUnit } from '../../../readers/tank/channels.js'
import { FULL_PPM, TANK_LITRES_MAX } from '../../../readers/tank/log.js'
import { levelsOf, type SurveyOptions, surveyLog } from '../../../readers/tank/survey.js'
import { command } from '../../command.js'
import { printResult, usage } from '../../output.js'
import { card } from '../../table.js'
import { isJson, parseLists } from './levels.js'

interface RefuelReport {
  /** Time of the first sample after the refuel in ISO 8601, and as it is written. */
  readonly time: string | null
  readonly timeText: string | null
  /** Value for `--rows` of `fuel commit`. */
  readonly rows: string | null
  readonly samples: number
  readonly risePpm: number | null
  readonly volumeMicrolitre: number | null
}

export interface LogReport {
  readonly column: string | null
  readonly unit: LevelUnit
  readonly samples: number
  readonly refuels: readonly RefuelReport[]
  readonly dropped: readonly DroppedLines[]
  readonly notes: readonly string[]
}

export const read = command('read')
  .description('show the refuels in a log of tank levels, without a network')
  .argument('<log>', 'table (CSV) of an OBD app, or JSON with the lists `before` and `after`')
  .option('--tank-litres <litres>', 'capacity of the tank, to compute volumes from per cent')
  .option('--column <column>', 'title or number of the column with the level (default: found by its title)')
  .option('--percent', 'levels are in per cent of the tank, if the header names no unit')
  .option('--gallon <kind>', 'us or imperial: the gallon of the levels, if the header does not say which')
  .option('--distance <column>', 'column of the table with the distance in km, to notice a stuck sensor')
  .option('--part <name>', 'sheet of a workbook (xlsx) or file of a ZIP, if there are several')
  .option('--dates <order>', 'dmy or mdy: whether 03/04/2026 has the day or the month first')
  .action(async (path, options) => {
    const tank = options.tankLitres === undefined ? undefined : readTank(options.tankLitres)
    const text = await readTableText(path, options)
    const report = naming(path, () => reportOf(text, options, tank))
    printResult(options.json, report, card(path, fieldsOf(report)))
  })

function readTank(text: string): number {
  const [litres = 0, other = Number.POSITIVE_INFINITY] = readingsOf(text)
  if (litres >= 1 && litres <= TANK_LITRES_MAX && other > TANK_LITRES_MAX) return Math.round(litres * 1e6)
  throw usage(`--tank-litres cannot be ${text}`, `Use a number from 1 to ${TANK_LITRES_MAX}, such as 50 or 47.5.`)
}

/** @throws EtalonError `cli/bad-table`, `cli/bad-arguments`, `cli/usage` */
export function reportOf(text: string, options: SurveyOptions, tankMicrolitre: number | undefined): LogReport {
  if (isJson(text)) {
    const levels = parseLists(text, options.percent === true)
    const unit = options.percent === true ? '%' : 'ppm'
    const refuel = { time: null, timeText: null, rows: null, ...amountOf(levels, unit, tankMicrolitre) }
    const samples = levels.before.length + levels.after.length
    return { column: null, unit, samples, refuels: refuel.samples > 0 ? [refuel] : [], dropped: [], notes: [] }
  }
  const { column, unit, samples, refuels, dropped, notes, timeOf } = surveyLog(text, options, tankMicrolitre)
  const reports = refuels.map((it) => ({
    ...(it.after[0] === undefined ? { time: null, timeText: null } : timeOf(it.after[0])),
    rows: it.rows,
    ...amountOf(levelsOf(it), unit, tankMicrolitre),
  }))
  return { column, unit, samples: samples.length, refuels: reports, dropped: byReason(dropped), notes }
}

function amountOf(
  levels: TankLevels,
  unit: LevelUnit,
  tank: number | undefined,
): Pick<RefuelReport, 'samples' | 'risePpm' | 'volumeMicrolitre'> {
  // In a tank of one million microlitres, the volume equals the rise in the unit of the levels.
  const { samples = 0, volumeMicrolitre: rise = 0 } = measuredVolume(levels, FULL_PPM) ?? {}
  if (isVolume(unit)) {
    return {
      samples,
      risePpm: tank === undefined ? null : Math.round((rise * FULL_PPM) / tank),
      volumeMicrolitre: rise,
    }
  }
  const volume = tank === undefined ? undefined : measuredVolume(levels, tank)
  return { samples, risePpm: rise, volumeMicrolitre: volume?.volumeMicrolitre ?? null }
}

function fieldsOf({ column, unit, samples, refuels, dropped, notes }: LogReport): [string, string][] {
  const fields: [string, string][] = [
    ['column', column === null ? 'none' : quoted(column)],
    ['unit', unit],
    ['samples', String(samples)],
  ]
  if (refuels.length === 0) fields.push(['refuels', 'none'])
  for (const { time, timeText, rows, samples: count, risePpm, volumeMicrolitre } of refuels) {
    const amount =
      volumeMicrolitre === null
        ? `${((risePpm ?? 0) / 10_000).toFixed(1)} % of the tank`
        : `${(volumeMicrolitre / 1e6).toFixed(3)} L`
    const when = timeText === null ? '' : ` at ${time ?? quoted(timeText)}`
    fields.push(['refuel', `${amount}${when}, by medians of ${count} samples${rows === null ? '' : `, rows ${rows}`}`])
  }
  return [...fields, ...droppedFields(dropped), ...notes.map((note): [string, string] => ['note', note])]
}
