import { listRegister, parseDue, type RegisterList } from '../../../apps/meters/index.ts'
import { runsVersion } from '../../../apps/operations/index.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import { timeText } from '../../../base/time-text.ts'
import type { EtalonClient } from '../../../entries/client.ts'
import { csvLine } from '../../../metrology/formats/spreadsheet.ts'
import { LEGAL_STATUSES, type LegalStatus } from '../../../metrology/rules/pki/legal-status.ts'
import type { RegisterRow } from '../../../metrology/rules/pki/register-row.ts'
import { printResult, say, usage } from '../../output.ts'
import { columns } from '../../table.ts'
import { UPGRADE } from './pki-version.ts'
import { grouped } from './shown-tally.ts'

/** Lists instruments by their legal status. */

export const FILTERS = ['status', 'due', 'place', 'pump', 'registrar', 'type', 'holder', 'operator'] as const

/** The options that select instruments, in lists and in reports. */
export const SELECTING = {
  place: ['--place <reference>', 'only instruments at this place, or within it, as north/7 is within north'],
  pump: ['--pump <n>', 'only instruments of this pump'],
  registrar: ['--registrar <organization>', "only instruments in this authority's register"],
  type: ['--type <type>', 'only instruments of exactly this type'],
  holder: ['--holder <reference>', "only instruments of this holder, by its reference in the registrar's database"],
  operator: ['--operator <organization>', 'only instruments that this member operates'],
} as const

type Options = Partial<Readonly<Record<keyof typeof SELECTING | 'due' | 'approval' | 'after', string>>> & {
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
  holder: (it) => it.holder ?? null,
}
const TEXT_COLUMNS = ['instrument', 'type', 'place', 'pump', 'status', 'expires', 'deadline']

const cellsOf = (rows: readonly RegisterRow[], titles: readonly string[]): (readonly string[])[] => [
  titles,
  ...rows.map((row) => titles.map((title) => COLUMNS[title]?.(row) ?? '')),
]

function tableText(rows: readonly RegisterRow[]): string {
  const titles = TEXT_COLUMNS.filter((title) => rows.some((it) => COLUMNS[title]?.(it)))
  return rows.length === 0 ? 'no instruments' : columns(cellsOf(rows, titles))
}

/** Leaves out the holders if the network does not list them, because empty cells would read as "none". */
function csvText(rows: readonly RegisterRow[], hasHolders: boolean): string {
  const titles = Object.keys(COLUMNS).filter((title) => hasHolders || title !== 'holder')
  return cellsOf(rows, titles)
    .map((it) => csvLine(it).trimEnd())
    .join('\n')
}

const listsHolders = (client: EtalonClient): Promise<boolean> => runsVersion(client, 'pki', '2.5.0')

async function demandFilters(client: EtalonClient, options: Options): Promise<void> {
  const filter = (['holder', 'operator'] as const).find((it) => options[it] !== undefined)
  if (filter === undefined || (await listsHolders(client))) return
  const message = `--${filter} needs pki 2.5.0, but the network runs an older version`
  const remedy = `${UPGRADE} Until then, \`etalon meter show\` gives the ${filter} of one instrument.`
  throw EtalonError.reported('runtime/invalid-arguments', message, remedy)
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
  const { status, due, place, pump, registrar, type, holder, operator, approval, after } = options
  const selection = defined({
    ...{ place, pump, registrar, type, holder, operator, approval, after },
    statuses: status && statusesOf(status),
    dueByMs: due === undefined ? undefined : dueByMsOf(due),
    onlyDue: due !== undefined,
  })
  await demandFilters(client, options)
  const minHeight = await client.height()
  const timeMs = Date.now()
  const list = await listRegister(client, { ...selection, timeMs, limit }, minHeight)
  const result = { timeMs, ...defined({ dueByMs: selection.dueByMs }), ...list }
  const { instruments } = list
  const hasHolders = instruments[0] === undefined ? await listsHolders(client) : 'holder' in instruments[0]
  const text = (): string => (options.csv ? csvText(instruments, hasHolders) : tableText(instruments))
  printResult(options.json, result, options.json ? '' : text())
  sayCounts(list, due)
  if (!hasHolders && (options.csv || options.json))
    say('the holders are left out, because listing them needs pki 2.5.0')
}
