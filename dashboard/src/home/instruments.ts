import type { RegisterRow } from '../../../src/metrology/rules/pki/register-row.ts'
import { withFilters } from '../address.ts'
import { instrumentAddress } from '../instrument/columns.tsx'
import { dueIn, monthAhead, monthName } from '../instrument/months.ts'
import { isSelected, judgedRecords, readRegister, readRows, type Selection } from '../instrument/register.ts'
import { statusText } from '../instrument/status.tsx'
import { nameOf } from '../names.ts'
import { t } from '../texts.ts'
import { type Found, ITEMS_SHOWN, type Item } from './topic.tsx'

/** Counts the instruments that need attention, as `etalon meter list --status` and `--due` do. */

export const INSTRUMENT_TOPICS = ['suspended', 'rejected', 'seal-broken', 'due'] as const
type Kind = (typeof INSTRUMENT_TOPICS)[number]

/** The maximum number of instruments that the first page searches before pki 2.4.0. Each request reads 100. */
const JUDGED_MAX = 2_000

export interface InstrumentCounts {
  readonly topics: Readonly<Record<Kind, Found>>
  /** The month by whose end instruments count as due. */
  readonly month: string
  readonly timeMs: number
}

export const listAddress = (kind: Kind, month = monthAhead()): string =>
  withFilters('#/instruments', kind === 'due' ? { due: month } : { status: kind })

function itemOf(row: RegisterRow, kind: Kind): Item {
  const { instrument, type, operator, place } = row
  const details = [type, operator && nameOf(operator), place, kind === 'due' && statusText(row)]
  return { href: instrumentAddress(instrument), label: instrument, detail: details.filter(Boolean).join(', ') }
}

async function firstRecords(): Promise<readonly RegisterRow[]> {
  const rows: RegisterRow[] = []
  for await (const row of judgedRecords()) if (rows.push(row) === JUDGED_MAX) break
  return rows
}

export async function countInstruments(): Promise<InstrumentCounts> {
  const [month, timeMs] = [monthAhead(), Date.now()]
  const register = await readRegister({ ...dueIn(month), limit: 0 })
  const judged = register === undefined ? await firstRecords() : []
  const isPartial = judged.length === JUDGED_MAX

  async function topicOf(kind: Kind): Promise<Found> {
    const selection: Selection = kind === 'due' ? dueIn(month) : { statuses: [kind] }
    const selected = judged.filter((it) => isSelected(it, selection))
    const count = (kind === 'due' ? register?.due : register?.counts[kind]) ?? selected.length
    const rows = register && count > 0 ? await readRows(selection, Math.min(count, ITEMS_SHOWN)) : selected
    const notes = [
      kind === 'due' && t('dueNote', { month: monthName(month) }),
      isPartial && t('searchedFirst', { count: JUDGED_MAX }),
    ]
    const items = rows.slice(0, ITEMS_SHOWN).map((it) => itemOf(it, kind))
    return { items, count, isPartial, note: notes.filter(Boolean).join(' ') }
  }

  const topics = await Promise.all(INSTRUMENT_TOPICS.map(async (kind) => [kind, await topicOf(kind)]))
  return { topics: Object.fromEntries(topics), month, timeMs }
}
