import type { QueryArgs, QueryResult } from '../../client/calls/typed.ts'
import type { CoreClient } from '../../client/index.ts'
import { LEGAL_STATUSES } from '../../metrology/rules/pki/legal-status.ts'
import { INSPECTION_KINDS } from '../../metrology/rules/pki/register.ts'
import type { Height } from '../../protocol/types/index.ts'
import { instrumentPages, needsVersion } from './instrument-pages.ts'

/** Counts a period's inspections and the statuses at its end, through all pages of the `report` query. */

/** Both lists are sorted by type. They have no row with a count of 0. */
export type RegisterReport = Pick<QueryResult<'pki', 'report'>, 'inspections' | 'statuses'>

interface Counted {
  readonly type: string
  readonly count: number
}

/** The kinds in the order of a report. An inspection that states none has `null`. */
const KINDS = [...INSPECTION_KINDS, null]

/**
 * Adds up the rows that several pages have in common, and sorts the sums.
 * @param rankOf orders the rows of one type
 */
function summed<Row extends Counted>(rows: readonly Row[], rankOf: (row: Row) => number): Row[] {
  const sums = new Map<string, Row>()
  for (const row of rows) {
    const key = JSON.stringify({ ...row, count: 0 })
    sums.set(key, { ...row, count: row.count + (sums.get(key)?.count ?? 0) })
  }
  return [...sums.values()].sort((a, b) => (a.type === b.type ? rankOf(a) - rankOf(b) : a.type < b.type ? -1 : 1))
}

/**
 * Returns the complete report, or throws. It carries no proof.
 * @param minHeight minimum height of every read, so that a lagging replica cannot leave inspections out
 * @throws EtalonError `runtime/unknown-query` if the network runs a version of pki before 2.5.0
 */
export async function readReport(
  client: Pick<CoreClient, 'query'>,
  selection: Omit<QueryArgs<'pki', 'report'>, 'after'>,
  minHeight: Height = 0,
): Promise<RegisterReport> {
  const pages: RegisterReport[] = []
  const read = (position: object) =>
    client.query('pki', 'report', { ...selection, ...position }, { minHeight }).catch(needsVersion('reports', '2.5.0'))
  for await (const page of instrumentPages(read)) pages.push(page)
  const inspections = pages.flatMap((it) => it.inspections)
  const statuses = pages.flatMap((it) => it.statuses)
  return {
    inspections: summed(inspections, ({ kind, passed }) => 2 * KINDS.indexOf(kind) + Number(!passed)),
    statuses: summed(statuses, ({ status }) => LEGAL_STATUSES.indexOf(status)),
  }
}
