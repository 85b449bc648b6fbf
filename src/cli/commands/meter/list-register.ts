import { listRegister, parseDue, type RegisterList } from '../../../apps/meters/index.ts'
import { defined } from '../../../base/defined.ts'
import { timeText } from '../../../base/time-text.ts'
import type { EtalonClient } from '../../../entries/client.ts'
import { csvLine } from '../../../metrology/formats/spreadsheet.ts'
import { LEGAL_STATUSES, type LegalStatus } from '../../../metrology/rules/pki/legal-status.ts'
import type { RegisterRow } from '../../../metrology/rules/pki/register-row.ts'
import { printResult, say, usage } from '../../output.ts'
import { columns } from '../../table.ts'
import { grouped } from './shown-tally.ts'

/** Lists instruments by their legal status. */

export const FILTERS = ['status', 'due', 'place', 'pump', 'registrar', 'type'] as const

type Options = Partial<
  Readonly<Record<'due' | 'place' | 'pump' | 'registrar' | 'type' | 'approval' | 'after', string>>
> & {
  readonly status?: readonly string[]
  readonly csv?: true
  readonly json?: boolean
}

function statusesOf(values: readonly string[]): LegalStatus[] {
  const names = values.flatMap((it) => it.toLowerCase().split(',')).map((it) => it.trim())
  const other = names.find((name) => !LEGAL_STATUSES.some((it) => it === name))
  if (other !== undefined) throw usage(`invalid --status "${other}"`, `Use one of: ${LEGAL_STATUSES.join(', ')}.`)
  return LEGAL_STATUSES.filter((it) => names.includes(it))
}

function dueByMsOf(text: string): number {
  const timeMs = parseDue(text)
  if (timeMs !== undefined) return timeMs
  throw usage(`invalid --due "${text}"`, 'Use a month, a day or a time: 2027-01, 2027-01-15 or 2027-01-15T12:00:00Z.')
}

const time = (timeMs: number | null): string | null => (timeMs === null ? null : timeText(timeMs))

/** The columns. None has a title that a `--list` command would take for a reason or a time of effect. */
const COLUMNS: Readonly<Record<string, (row: RegisterRow) => string | null>> = {
  instrument: (it) => it.instrument,
  type: (it) => it.type,
  serial: (it) => it.serial,
  make: (it) => it.make,
  approval: (it) => it.approval,
  operator: (it) => it.operator,
  place: (it) => it.place,
  pump: (it) => it.pump,
  status: (it) => it.status,
  expires: (it) => time(it.untilMs),
  deadline: (it) => time(it.dueMs),
}
const TEXT_COLUMNS = ['instrument', 'type', 'place', 'pump', 'status', 'expires', 'deadline']

function rowsText(rows: readonly RegisterRow[], isCsv: boolean): string {
  const titles = isCsv ? Object.keys(COLUMNS) : TEXT_COLUMNS.filter((title) => rows.some((it) => COLUMNS[title]?.(it)))
  const cells = [titles, ...rows.map((row) => titles.map((title) => COLUMNS[title]?.(row) ?? ''))]
  if (isCsv) return cells.map((it) => csvLine(it, ',').trimEnd()).join('\n')
  return rows.length === 0 ? 'no instruments' : columns(cells)
}

function sayCounts({ instruments, counts, due }: RegisterList, dueText: string | undefined): void {
  const total = Object.values(counts).reduce((sum, count) => sum + count)
  const parts = LEGAL_STATUSES.filter((it) => counts[it] > 0).map((it) => `${grouped(counts[it])} ${it}`)
  say(`listed ${grouped(instruments.length)} of ${grouped(total)}${total === 0 ? '' : `: ${parts.join(', ')}`}`)
  if (dueText === undefined) return
  say(`due by ${dueText}: ${grouped(due)}`)
  if (counts.unknown > 0)
    say(`no verification is recorded for ${grouped(counts.unknown)}, which may be due too; --status unknown lists them`)
}

/** Prints nothing until the list is complete, so that a failure cannot leave a file that looks whole. */
export async function listByStatus(client: EtalonClient, options: Options, limit: number | undefined): Promise<void> {
  const { status, due, place, pump, registrar, type, approval, after } = options
  const selection = defined({
    ...{ place, pump, registrar, type, approval, after },
    statuses: status && statusesOf(status),
    dueByMs: due === undefined ? undefined : dueByMsOf(due),
    onlyDue: due !== undefined,
  })
  const minHeight = await client.height()
  const timeMs = Date.now()
  const list = await listRegister(client, { ...selection, timeMs, limit }, minHeight)
  const result = { timeMs, ...defined({ dueByMs: selection.dueByMs }), ...list }
  printResult(options.json, result, options.json ? '' : rowsText(list.instruments, options.csv === true))
  sayCounts(list, due)
}
