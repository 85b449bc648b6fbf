import { listRegister, type RegisterList, type RegisterSelection } from '../../../src/apps/meters/browser.ts'
import { instrumentStateKey } from '../../../src/apps/records/index.ts'
import { defined } from '../../../src/base/defined.ts'
import type { QueryArgs, QueryResult } from '../../../src/client/calls/typed.ts'
import type { CoreClient } from '../../../src/client/index.ts'
import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { isDue, type LegalStanding, legalStatusAt } from '../../../src/metrology/rules/pki/legal-status.ts'
import { type RegisterRow, registerRow } from '../../../src/metrology/rules/pki/register-row.ts'
import type { Entries } from '../../../src/node/api/responses.ts'
import { contains } from '../parts/filters.tsx'
import { get, query } from '../replica.ts'

/** Reads legal statuses for lists, without proofs. Before pki 2.4.0, the replica cannot give them. */

/** Unlike the SDK's client, this waits for an answer however slow the link is. */
const client = {
  query: async (contract: string, name: string, args: unknown) => (await query(contract, name, args)).value,
} as Pick<CoreClient, 'query'>

function unlessOlder(error: unknown): undefined {
  if ((error as { readonly code?: string }).code !== 'runtime/unknown-query') throw error
  return undefined
}

export const readRegister = async (selection: Omit<RegisterSelection, 'timeMs'>): Promise<RegisterList | undefined> =>
  listRegister(client, { ...selection, timeMs: Date.now() }).catch(unlessOlder)

export const readStanding = async (instrument: string): Promise<LegalStanding | undefined> =>
  client.query('pki', 'legalStatus', { instrument, timeMs: Date.now() }).catch(unlessOlder)

export const byInstrument = (rows: readonly RegisterRow[] = []): ReadonlyMap<string, RegisterRow> =>
  new Map(rows.map((row) => [row.instrument, row]))

export type Selection = Pick<
  RegisterSelection,
  'statuses' | 'dueByMs' | 'onlyDue' | 'search' | 'type' | 'place' | 'approval'
>

/** No instrument has a value that the query refuses, such as a place with a space. */
export const isImpossible = (error: unknown): boolean =>
  (error as { readonly code?: string }).code === 'runtime/invalid-arguments'

/** Reads up to `limit` selected instruments. It returns fewer only at the end of the register. */
export async function readRows(selection: Selection, limit: number, start?: string): Promise<readonly RegisterRow[]> {
  const rows: RegisterRow[] = []
  for (let after: string | null | undefined = start; after !== null && rows.length < limit;) {
    const args: QueryArgs<'pki', 'register'> = {
      ...selection,
      ...defined({ after }),
      timeMs: Date.now(),
      limit: limit - rows.length,
    }
    const page: QueryResult<'pki', 'register'> | undefined = await client
      .query('pki', 'register', args)
      .catch(unlessOlder)
    if (page === undefined) return scanRows(selection, limit, start)
    rows.push(...page.instruments)
    after = page.next
  }
  return rows
}

const RECORDS_PAGE = 100

/** Iterates over all instruments. Before pki 2.4.0, the browser must judge each record itself. */
export async function* judgedRecords(start?: string): AsyncGenerator<RegisterRow> {
  for (let after = start; ;) {
    const position = defined({ after: after && instrumentStateKey(after) })
    const page = new URLSearchParams({ prefix: 'pki/instruments/', limit: `${RECORDS_PAGE}`, ...position })
    const { entries } = await get<Entries<InstrumentRecord>>(`entries?${page}`)
    yield* entries.map(({ value }) => registerRow(value, legalStatusAt(value, Date.now())))
    after = entries[RECORDS_PAGE - 1]?.value.instrument
    if (after === undefined) return
  }
}

async function scanRows(selection: Selection, limit: number, start: string | undefined): Promise<RegisterRow[]> {
  const rows: RegisterRow[] = []
  for await (const row of judgedRecords(start)) if (isSelected(row, selection) && rows.push(row) === limit) break
  return rows
}

/** Selects among judged records as the `register` query does. */
export const isSelected = (
  row: RegisterRow,
  { statuses, onlyDue, dueByMs = 0, search, ...exact }: Selection,
): boolean =>
  statuses?.includes(row.status) !== false &&
  (!onlyDue || isDue(row, dueByMs)) &&
  [row.instrument, row.serial].some((it) => contains(search, it)) &&
  (['type', 'place', 'approval'] as const).every((name) => (exact[name] ?? row[name]) === row[name])
