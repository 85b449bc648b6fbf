import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { join } from 'node:path'
import { callGateway } from '../../../apps/gateway/index.ts'
import type { Checker } from '../../../apps/meters/index.ts'
import {
  BILL_RESULTS,
  BillFolder,
  MISMATCHES_FILE,
  openBills,
  RESULTS_FILE,
  runBills,
} from '../../../apps/meters/index.ts'
import { atMostEvery, timeLeft } from '../../../apps/reporting/index.ts'
import { dateOrderOption } from '../../../apps/tables/index.ts'
import { toHex } from '../../../base/bytes.ts'
import { timeText } from '../../../base/time-text.ts'
import { lightOf } from '../../check.ts'
import { checking } from '../../command.ts'
import { wordingOf } from '../../options/bill-period.ts'
import { failUnless, printResult, say } from '../../output.ts'
import { readToken } from '../../submit/submitter.ts'
import { card } from '../../table.ts'
import { LIST_OPTIONS } from './list-options.ts'

const PROGRESS_MS = 5_000

/** Checks all bills in a billing run before they are sent, and saves their series. */
export const bills = checking('bills')
  .description('check a table of bills: save a series for each row, and list the mismatches')
  .argument(
    '<table>',
    'CSV or xlsx with the columns meter, from, to and billed, and optionally bill, register, serial, user and outlet',
  )
  .requiredOption('--out <dir>', 'folder for the series and results; an interrupted run resumes there')
  .option(...LIST_OPTIONS.zone)
  .option('--end-excluded', 'treat end dates as exclusive: the first day after the period')
  .option('--charges', 'each row is one charging session, with from and to as its start and end')
  .option(
    '--meters <file>',
    'list from `meter import --prepare`, if the table names stations and connectors; implies --charges',
  )
  .option('--dates <order>', 'dmy or mdy: whether 03/04/2026 has the day or the month first')
  .option(...LIST_OPTIONS.column)
  .option(...LIST_OPTIONS.part)
  .option('--gateway <url>', 'gateway URL', 'http://127.0.0.1:8100')
  .option('--token-file <file>', "file with the gateway's operator token, such as operator.token in its data folder")
  .action(async (path, options) => {
    const { out, column: columns, part, gateway, meters } = options
    const light = lightOf(options)
    const wording = wordingOf(options)
    const token = options.tokenFile === undefined ? undefined : readToken(options.tokenFile)
    const zone = options.zone === undefined ? undefined : wording.zone.offsetAt
    const isOfCharges = meters === undefined ? options.charges : true
    const order = dateOrderOption(options.dates)
    const reading = { columns, part, zone, isEndExcluded: options.endExcluded === true, isOfCharges, order, meters }
    const table = await openBills(path, reading, ({ line, reason }) => say(`line ${line} is left out: ${reason}`))
    const folder = new BillFolder(
      out,
      table,
      await idOfRun([path].concat(meters ?? []), [toHex(light.networkId), options.zone, reading]),
    )
    const earlier = BILL_RESULTS.reduce((sum, it) => sum + folder.counts[it], 0)
    if (earlier > 0) say(`${earlier} of ${table.count} bills were checked earlier`)
    const [startMs, report] = [performance.now(), atMostEvery(PROGRESS_MS, say)]
    const seriesOf: Checker['seriesOf'] = (id, { fromMs, toMs }, user) =>
      callGateway(gateway, token, `/v1/instruments/${encodeURIComponent(id)}/series`, {
        from: timeText(fromMs),
        to: timeText(toMs),
        user,
      })
    const checker = { seriesOf, light, wording, isOfCharges: isOfCharges === true, shared: table.shared }
    try {
      await runBills(table, folder, checker, (added) =>
        report(`${earlier + added} of ${table.count} bills, ${timeLeft(startMs, added, table.count - earlier)}`),
      )
    } finally {
      folder.close()
    }
    const { counts } = folder
    const files = { results: join(out, RESULTS_FILE), mismatches: join(out, MISMATCHES_FILE) }
    const others = BILL_RESULTS.slice(1).flatMap((it) => (counts[it] === 0 ? [] : [[it, `${counts[it]}`] as const]))
    const text = card(`${counts.matches} of ${table.count} bills match`, [...others, ...Object.entries(files)])
    printResult(options.json, { bills: table.count, ...counts, ...files }, text)
    failUnless(counts.matches === table.count)
  })

async function idOfRun(paths: readonly string[], settings: readonly unknown[]): Promise<string> {
  const hash = createHash('sha256').update(JSON.stringify(settings))
  for (const path of paths) for await (const bytes of createReadStream(path)) hash.update(bytes)
  return hash.digest('hex')
}
