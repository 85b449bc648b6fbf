import type { RegisterReport } from '../../apps/meters/index.ts'
import { type CsvCell, csvLine } from '../../metrology/formats/spreadsheet.ts'
import { LEGAL_STATUSES } from '../../metrology/rules/pki/legal-status.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import { columns, indent } from '../table.ts'

/** Formats the report on a register for people, and for spreadsheets. */

export interface ReportPeriod {
  readonly firstDay: string
  readonly lastDay: string
  readonly zone: string
  readonly fromMs: TimeMs
  /** The end of the last day (exclusive). */
  readonly toMs: TimeMs
  readonly isOver: boolean
}

const sumText = (rows: readonly { readonly count: number }[]): string =>
  rows.reduce((sum, { count }) => sum + count, 0).toLocaleString('en-US')

function inspectionsTable(rows: RegisterReport['inspections']): string[][] {
  const sums = (some: typeof rows): string[] =>
    [some.filter(({ passed }) => passed), some.filter(({ passed }) => !passed), some].map(sumText)
  const body = [...Map.groupBy(rows, ({ type }) => type)].flatMap(([type, ofType]) =>
    [...Map.groupBy(ofType, ({ kind }) => kind)].map(([kind, some]) => [type, kind ?? 'not stated', ...sums(some)]),
  )
  return [['type', 'kind', 'passed', 'failed', 'total'], ...body, ['total', '', ...sums(rows)]]
}

function statusesTable(rows: RegisterReport['statuses']): string[][] {
  const statuses = LEGAL_STATUSES.filter((status) => rows.some((it) => it.status === status)).reverse()
  const sums = (some: typeof rows): string[] =>
    [...statuses.map((status) => some.filter((it) => it.status === status)), some].map(sumText)
  const body = [...Map.groupBy(rows, ({ type }) => type)].map(([type, some]) => [type, ...sums(some)])
  return [['type', ...statuses, 'total'], ...body, ['total', ...sums(rows)]]
}

export function reportText({ inspections, statuses }: RegisterReport, period: ReportPeriod): string {
  const { firstDay, lastDay, zone, isOver } = period
  return [
    `inspections from ${firstDay} to ${lastDay}, ${zone}`,
    indent(inspections.length === 0 ? 'none' : columns(inspectionsTable(inspections))),
    `instruments at the end of ${lastDay}${isOver ? '' : ', as far as known'}`,
    indent(statuses.length === 0 ? 'none' : columns(statusesTable(statuses))),
  ].join('\n')
}

/** Returns one table for both parts, from which a spreadsheet can build pivot tables. */
export function reportCsv({ inspections, statuses }: RegisterReport): string {
  const rows: readonly (readonly CsvCell[])[] = [
    ['counted', 'type', 'kind', 'result', 'status', 'count'],
    ...inspections.map((it) => ['inspections', it.type, it.kind ?? '', it.passed ? 'passed' : 'failed', '', it.count]),
    ...statuses.map((it) => ['instruments', it.type, '', '', it.status, it.count]),
  ]
  return rows.map((row) => csvLine(row).trimEnd()).join('\n')
}
