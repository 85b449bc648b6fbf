import { parseTime } from '../../base/time-text.ts'
import { DAY_MS } from '../../base/units.ts'
import type { QueryArgs } from '../../client/calls/typed.ts'
import type { CoreClient } from '../../client/index.ts'
import { LEGAL_STATUSES, type StatusCounts } from '../../metrology/rules/pki/legal-status.ts'
import type { RegisterRow } from '../../metrology/rules/pki/register-row.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'
import { instrumentPages, needsVersion } from './instrument-pages.ts'

/** Lists instruments by their legal status, through all pages of the `register` query. */

export interface RegisterSelection extends Omit<QueryArgs<'pki', 'register'>, 'limit' | 'countAll'> {
  /** Maximum number of instruments to return. The counts still cover all. */
  readonly limit?: number | undefined
}

export interface RegisterList {
  readonly instruments: readonly RegisterRow[]
  /** The number of selected instruments with each status, whatever `statuses`, `onlyDue` and `limit` say. */
  readonly counts: StatusCounts
  /** How many of those are due by `dueByMs`. */
  readonly due: number
}

/**
 * Reads a month, a day or a time as `dueByMs`. A month or a day ends at the following noon in UTC. By then it has ended
 * in every time zone, and the next day in none west of +12:00, so last valid days fall on the right side wherever they
 * were entered.
 */
export function parseDue(text: string): TimeMs | undefined {
  const start = parseTime(`${text}${text.length === 7 ? '-01' : ''}T12:00:00Z`)
  if (start === undefined) return parseTime(text)
  return text.length === 7 ? new Date(start).setUTCMonth(new Date(start).getUTCMonth() + 1) : start + DAY_MS
}

/** Largest `limit` that the query accepts. */
const PAGE_ROWS_MAX = 10_000

/**
 * Returns the complete answer, or throws. It carries no proof.
 * @param minHeight minimum height of every read, so that a lagging replica cannot leave instruments out
 * @throws EtalonError `runtime/unknown-query` if the network runs a version of pki before 2.4.0
 */
export async function listRegister(
  client: Pick<CoreClient, 'query'>,
  { limit = Number.POSITIVE_INFINITY, ...selection }: RegisterSelection,
  minHeight: Height = 0,
): Promise<RegisterList> {
  const instruments: RegisterRow[] = []
  const counts = Object.fromEntries(LEGAL_STATUSES.map((it) => [it, 0])) as StatusCounts
  let due = 0
  const pages = instrumentPages((position) => {
    const room = { limit: Math.min(limit - instruments.length, PAGE_ROWS_MAX), countAll: true }
    return client
      .query('pki', 'register', { ...selection, ...room, ...position }, { minHeight })
      .catch(needsVersion('lists by legal status', '2.4.0'))
  })
  for await (const page of pages) {
    instruments.push(...page.instruments)
    for (const status of LEGAL_STATUSES) counts[status] += page.counts[status]
    due += page.due
  }
  return { instruments, counts, due }
}
