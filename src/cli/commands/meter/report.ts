import { readReport, startOfDay } from '../../../apps/meters/index.ts'
import { defined } from '../../../base/defined.ts'
import { parseTime } from '../../../base/time-text.ts'
import { DAY_MS } from '../../../base/units.ts'
import { reading } from '../../command.ts'
import { readZone } from '../../options/bill-period.ts'
import { printResult, say, usage } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { type ReportPeriod, reportCsv, reportText } from '../../text/report-text.ts'
import { SELECTING } from './list-register.ts'

type PeriodOptions = Partial<Readonly<Record<'year' | 'from' | 'to', string>>> & { readonly zone: string }

/** Returns the first and the last day, as the user wrote them. */
function daysOf({ year, from, to }: PeriodOptions): readonly [string, string] {
  const remedy = 'Give a year, as in --year 2026, or two days, as in --from 2026-04-01 --to 2027-03-31.'
  if (year === undefined) {
    if (from === undefined || to === undefined) throw usage('a report needs --year, or both --from and --to', remedy)
    return [from, to]
  }
  if (from !== undefined || to !== undefined) throw usage('--year cannot be used with --from or --to', remedy)
  if (!/^\d{4}$/.test(year) || Number(year) < 1970) throw usage(`invalid --year "${year}"`, remedy)
  return [`${year}-01-01`, `${year}-12-31`]
}

/** Returns the start of a day as a local time. */
function readDay(option: string, text: string): number {
  const localMs = /^\d{4}-\d\d-\d\d$/.test(text) ? parseTime(`${text}T00:00:00Z`) : undefined
  if (localMs !== undefined && localMs >= 0) return localMs
  throw usage(`invalid ${option} "${text}"`, 'Use a day since 1970, such as 2026-04-01.')
}

function periodOf(options: PeriodOptions): ReportPeriod {
  const [firstDay, lastDay] = daysOf(options)
  const [firstMs, lastMs] = [readDay('--from', firstDay), readDay('--to', lastDay)]
  if (lastMs < firstMs) throw usage(`--to ${lastDay} is before --from ${firstDay}`, 'Give the earlier day as --from.')
  const { name, offsetAt } = readZone(options.zone)
  const [fromMs, toMs] = [Math.max(0, startOfDay(firstMs, offsetAt)), startOfDay(lastMs + DAY_MS, offsetAt)]
  return { firstDay, lastDay, zone: name, fromMs, toMs, isOver: toMs <= Date.now() }
}

/** Prints an authority's report for a period. */
export const report = reading('report')
  .description("count a period's inspections by type, kind and result, and the legal statuses on its last day")
  .option('--year <year>', 'the calendar year to report on')
  .option('--from <day>', 'first day of another period, such as 2026-04-01')
  .option('--to <day>', 'its last day')
  // There is no default, because another zone than the office's would move the inspections of a first or last day.
  .requiredOption('--zone <zone>', 'time zone in which the inspections were dated, such as Europe/Berlin or +01:00')
  .option('--by <organization>', "count only this organization's inspections; the statuses still cover all instruments")
  .option(...SELECTING.registrar)
  .option(...SELECTING.place)
  .option(...SELECTING.pump)
  .option(...SELECTING.type)
  .option('--approval <id>', 'only instruments with this type approval')
  .option(...SELECTING.holder)
  .option(...SELECTING.operator)
  .option('--csv', 'print CSV, with one count per row')
  .action(async (options) => {
    const { by, registrar, place, pump, type, approval, holder, operator, csv, json } = options
    if (csv && json) throw usage('--csv cannot be used with --json', 'Use one of them.')
    const period = periodOf(options)
    const selection = defined({ by, registrar, place, pump, type, approval, holder, operator })
    const client = readerOf(options)
    const { fromMs, toMs } = period
    const counts = await readReport(client, { fromMs, toMs, ...selection }, await client.height())
    printResult(json, { ...period, ...counts }, csv ? reportCsv(counts) : reportText(counts, period))
    if (!period.isOver) say('the period is not over, so the statuses are those that apply if nothing more is recorded')
    say('this answer carries no proof; `etalon meter show` reads one instrument with proof')
  })
