import {
  type Computed,
  counted,
  DEVIATION_TITLE,
  defaultPathOf,
  deviationCell,
  deviationOf,
  deviationText,
  fileName,
  filesJson,
  keepReport,
  listingText,
  placeText,
  prepareReport,
  type ReportFile,
  readReportFile,
  repeatReport,
  resultJson,
  submitReport,
  surveyIdOf,
  withCoverage,
} from '../../../apps/fuel/index.ts'
import { atMostEvery } from '../../../apps/reporting/index.ts'
import type { ReportedPump, ReportedResult } from '../../../contracts/fuel/model.ts'
import { reading, submittingAs } from '../../command.ts'
import { CheckFailed, failUnless, printResult, say } from '../../output.ts'
import { readerOf, submittingClient } from '../../submit/submit-call.ts'
import { columns, escaped, indent, wrap } from '../../table.ts'
import { STATEMENTS, withStatementOptions } from './survey.ts'

export const report = withStatementOptions(
  submittingAs('report')
    .description("match a fleet's stations to the ledger's list, show what would be published, and submit it")
    .argument(...STATEMENTS)
    .requiredOption('--region <id>', 'region in which an authority has listed the stations')
    .option(
      '--matches <file>',
      'table of station matches, which the command writes for you to correct',
      'fuel-matches.csv',
    )
    .option('--submit', 'publish the results; without it, nothing is sent')
    .option('--replace', 'also replace your earlier results for the same end month, even if they cover more refuels')
    .option('--out <file>', 'file to keep for an inspector (default: fuel-report-MONTH-HASH.json)'),
).action(async (paths, options) => {
  const { client, submitter } = submittingClient(options)
  const { organization } = submitter.identity
  const prepared = await prepareReport(readerOf(options, submitter), paths, { ...options, organization })
  const { published, unmatched, warnings, statement } = prepared
  const json = { ...reportJson(prepared.report, prepared), files: filesJson(statement.files), warnings }
  for (const file of statement.files) {
    for (const { reason, count } of file.leftOut.unknownProducts)
      say(`${fileName(file)}: ${counted(count, 'row')} left out: ${reason}`)
    for (const note of file.notes) say(`${fileName(file)}: ${note}`)
  }
  for (const warning of warnings) say(warning)
  const what = `The report publishes the columns from "station" to "last 3 months", its period, and a salted hash of the statement. No vehicle, driver or refuelling time leaves this machine.`
  const text = `${reportText(prepared.report, prepared)}\n\n${wrap(what)}`
  if (options.submit === undefined || published.length === 0) {
    printResult(options.json, { ...json, submitted: false }, text)
    if (unmatched.length > 0) say(`to match a station, enter its id in the "listed" column of ${options.matches}`)
    say(
      published.length === 0 ? 'there is nothing to publish' : 'nothing was sent; check the matches, then add --submit',
    )
    failUnless(options.submit === undefined)
    return
  }
  const file = options.out ?? defaultPathOf(prepared.report)
  const kept = keepReport(file, prepared.report)
  say(`keep ${file} and the statement unchanged; an inspector needs them to repeat the report`)
  const sent = await submitReport(client, kept, prepared, atMostEvery(2_000, say))
  const outcome = `${counted(sent.sent, 'result')} submitted, ${sent.already} already on the ledger; report ${surveyIdOf(kept)}`
  printResult(
    options.json,
    { ...json, submitted: true, survey: surveyIdOf(kept), file, ...sent },
    `${text}\n\n${outcome}`,
  )
  if (sent.counted < sent.sent) say(`${sent.sent - sent.counted} of them do not count`)
})

export const repeat = reading('repeat')
  .description("recompute a fleet's report from its statement, and compare it with the ledger")
  .argument('<report>', 'file that `etalon fuel report --submit` wrote')
  .argument(...STATEMENTS)
  .action(async (path, paths, options) => {
    const kept = readReportFile(path)
    const { problem, replaced = [], ...computed } = await repeatReport(readerOf(options), kept, paths)
    const verdict =
      problem === null
        ? `confirmed: these files give exactly the results that ${kept.organization} has published. That does not prove that the files are the card issuer's, or that the fleet's own matches are right.`
        : `not confirmed: ${problem}`
    const details = computed.published.length === 0 ? '' : `\n\n${reportText(kept, computed)}`
    const json = {
      confirmed: problem === null,
      problem,
      replaced,
      survey: surveyIdOf(kept),
      ...reportJson(kept, computed),
    }
    printResult(options.json, json, wrap(verdict) + details)
    if (problem !== null) throw new CheckFailed()
  })

const reportJson = (
  { organization, region, from, to, calculation }: ReportFile,
  { published, unmatched }: Computed,
) => ({
  organization,
  region,
  from,
  to,
  calculation,
  results: published.map(({ result }) => result),
  /** Stations that the fleet operator matched by hand. These matches cannot be verified. */
  corrected: [...new Set(published.filter(({ isCorrected }) => isCorrected).map(({ result }) => result.station))],
  unmatched: unmatched.map(resultJson),
})

function figureCells(it: ReportedResult | ReportedPump, product: string): string[] {
  const uncredited =
    it.uncreditedPpm === undefined ? '' : ` (${(100 * deviationOf(it.uncreditedPpm)).toFixed(1)} % without credit)`
  return [product, it.method, deviationCell(it) + uncredited, String(it.refuels), String(it.vehicles)]
}

function reportText({ organization, region, from, to }: ReportFile, { published, unmatched }: Computed): string {
  const head = [
    'station',
    'product',
    'method',
    DEVIATION_TITLE,
    'refuels',
    'vehicles',
    'months',
    withCoverage('last 3 months'),
    'listed as',
    'in the statement',
  ]
  const rows = published.flatMap(({ result, listing, places, isCorrected }) => [
    [
      result.station,
      ...figureCells(result, result.product),
      result.from === undefined ? 'all' : `${result.from} to ${result.to}`,
      result.recent === undefined ? '-' : deviationCell(result.recent),
      listing === undefined ? 'not listed' : listingText(listing),
      `${isCorrected ? 'matched by the fleet: ' : ''}${places.map((place) => placeText({ place })).join('; ')}`,
    ],
    ...(result.pumps ?? []).map((it) => {
      const first = it.from ?? result.from
      const months = first === undefined ? 'all' : `${first} to ${result.to ?? to}`
      return [`  pump ${it.pump}`, ...figureCells(it, result.product), months, '-', '', '']
    }),
  ])
  const pumps = rows.length - published.length
  const count = `${counted(published.length, 'result')}${pumps === 0 ? '' : `, with ${counted(pumps, 'pump')}`}`
  const withheld = unmatched.map((it) => [it.verdict, it.product, deviationText(it), placeText(it)])
  return [
    escaped(`${organization} on ${region}, ${from} to ${to}: ${count}`),
    ...(rows.length === 0 ? [] : [indent(columns([head, ...rows]))]),
    ...(withheld.length === 0
      ? []
      : [`\nNot published, because the station has no match:\n${indent(columns(withheld))}`]),
  ].join('\n')
}
