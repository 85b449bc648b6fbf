import {
  balanceTexts,
  CURRENT_CALCULATION,
  calculationsFor,
  contrastTexts,
  fileName,
  fileRows,
  filesJson,
  headline,
  isAccused,
  notProven,
  type PeriodOptions,
  periodOf,
  readStatement,
  resultJson,
  resultRows,
  STATEMENT_COLUMNS,
  type StatementOptions,
  sensitivityOf,
  summaryRows,
  surveyPage,
  surveyRefuels,
  withLeadPumps,
} from '../../../apps/fuel/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { addingOptions, collect, command } from '../../command.ts'
import { LISTED_MAX, printResult, readInteger, say } from '../../output.ts'
import { card, columns, wrap } from '../../table.ts'

export const STATEMENTS = [
  '<files...>',
  'fuel-card statements and telematics exports (CSV or xlsx); they may overlap',
] as const

export const withStatementOptions = addingOptions<StatementOptions & PeriodOptions>({
  from: ['--from <month>', 'first month, such as 2026-01'],
  to: ['--to <month>', 'last month'],
  column: [
    '--column <name=title>',
    `header or number of a column, may be repeated: ${STATEMENT_COLUMNS.join(', ')}`,
    collect,
  ],
  product: [
    '--product <name=kind>',
    'map a product to diesel, gasoline, ethanol, gas or other; a bare kind applies to rows without a product; may be repeated',
    collect,
  ],
  dates: ['--dates <order>', 'dmy or mdy: whether 03/04/2026 has the day or the month first'],
  part: [
    '--part <name>',
    'which worksheet (xlsx) or ZIP entry to read, if there are several; may be repeated',
    collect,
  ],
  telematics: [
    '--telematics <file>',
    'a file or part whose volumes were measured, not billed; may be repeated',
    collect,
  ],
  forceJoin: ['--force-join', 'join the files even if they disagree on most refuels'],
})

export const survey = withStatementOptions(
  command('survey')
    .description("find stations and pumps that under-deliver in a fleet's statement or a club's pool, offline")
    .argument(...STATEMENTS)
    .option('--page <file>', 'write a web page with a plot of the stations')
    .option('--limit <n>', 'number of results to print; leads are always printed', '10')
    .option(
      '--calculation <n>',
      'repeat an older survey: 1 for a fleet, 2 for a pool, 3 or 4 for either',
      String(CURRENT_CALCULATION),
    ),
).action(async (paths, options) => {
  const limit = readInteger('--limit', options.limit, 0, LISTED_MAX)
  const calculation = readInteger('--calculation', options.calculation, 1, CURRENT_CALCULATION)
  refuseExisting(options.page)
  const { files, refuels } = await readStatement(paths, options)
  const period = periodOf(refuels, options)
  const suitable = calculationsFor(refuels)
  if (!suitable.includes(calculation)) {
    throw new EtalonError('cli/bad-arguments', `these files need calculation ${suitable.join(' or ')}`)
  }
  const found = surveyRefuels(refuels, period, { calculation, withContrasts: true })
  const { results, ...totals } = found
  const shown = results.filter((it, i) => i < limit || isAccused(it))
  const more =
    results.length > shown.length ? `\nand ${results.length - shown.length} more; raise --limit to see them` : ''
  const parts = [
    card(headline(found), summaryRows(found, period)),
    ...(shown.length === 0 ? [] : [columns(resultRows(withLeadPumps(shown))) + more]),
    ...[...contrastTexts(results), ...balanceTexts(withLeadPumps(results))].map((text) => wrap(text)),
    ...files.map((file) => card(fileName(file), fileRows(file))),
    ...notProven(found).map((text) => wrap(text)),
  ]
  const stations = results.map(resultJson)
  const json = { stations, ...period, ...totals, detectable: sensitivityOf(found) }
  printResult(options.json, { ...json, files: filesJson(files) }, parts.join('\n\n'))
  if (options.page === undefined) return
  writeNewFile(options.page, surveyPage(found, period, files))
  say(`page written to ${options.page}`)
})
