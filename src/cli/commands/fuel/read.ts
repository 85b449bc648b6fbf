import { readTankLog, TANK_LITRES_MAX, type TankLog } from '../../../apps/fuel/index.ts'
import { droppedFields, possibleNumbers, quoted, readTableText, withPathInErrors } from '../../../apps/tables/index.ts'
import { command } from '../../command.ts'
import { printResult, usage } from '../../output.ts'
import { card } from '../../table.ts'

export const read = command('read')
  .description('show the refuels in a tank level log, offline')
  .argument('<log>', 'CSV from an OBD app, or JSON with `before` and `after` arrays')
  .option('--tank-litres <litres>', 'tank capacity, to convert percentages to volumes')
  .option('--column <column>', 'header or number of the level column (default: detected from the header)')
  .option('--percent', 'levels are percentages, if the header names no unit')
  .option('--gallon <kind>', 'us or imperial: which gallon is meant, if the header does not say')
  .option('--distance <column>', 'column with the distance in km, to detect driving and stuck sensors')
  .option('--part <name>', 'which worksheet (xlsx) or ZIP entry to read, if there are several')
  .option('--dates <order>', 'dmy or mdy: whether 03/04/2026 has the day or the month first')
  .action(async (path, options) => {
    const tank = options.tankLitres === undefined ? undefined : readTank(options.tankLitres)
    const text = await readTableText(path, options)
    const report = withPathInErrors(path, () => readTankLog(text, options, tank))
    printResult(options.json, report, card(path, fieldsOf(report)))
  })

function readTank(text: string): number {
  const [litres = 0, other = Number.POSITIVE_INFINITY] = possibleNumbers(text)
  if (litres >= 1 && litres <= TANK_LITRES_MAX && other > TANK_LITRES_MAX) return Math.round(litres * 1e6)
  throw usage(`invalid --tank-litres "${text}"`, `Use a number from 1 to ${TANK_LITRES_MAX}, such as 50 or 47.5.`)
}

function fieldsOf({ column, unit, samples, refuels, dropped, notes }: TankLog): [string, string][] {
  const fields: [string, string][] = [
    ['column', column === null ? 'none' : quoted(column)],
    ['unit', unit],
    ['samples', String(samples)],
  ]
  if (refuels.length === 0) fields.push(['refuels', 'none'])
  for (const { time, timeText, rows, samples: count, risePpm, volumeMicrolitre, moving } of refuels) {
    const amount =
      volumeMicrolitre === null
        ? `${((risePpm ?? 0) / 10_000).toFixed(1)} % of the tank`
        : `${(volumeMicrolitre / 1e6).toFixed(3)} L`
    const when = timeText === null ? '' : ` at ${time ?? quoted(timeText)}`
    const how = moving ? `from ${count} samples of a moving vehicle` : `from the medians of ${count} samples`
    fields.push(['refuel', `${amount}${when}, ${how}${rows === null ? '' : `, rows ${rows}`}`])
  }
  return [...fields, ...droppedFields(dropped), ...notes.map((note): [string, string] => ['note', note])]
}
