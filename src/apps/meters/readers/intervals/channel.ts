import { usage } from '../../../../base/errors.ts'
import { badTable, columnNamed, plainTitle, quoted, type Row, titleList } from '../../../tables/index.ts'
import { describingColumns, rowAnnotations, sampleOf } from './annotations.ts'
import { isNumber, type Layout } from './layout.ts'
import type { ParsedOptions } from './options.ts'
import { prefer } from './time-columns.ts'
import { splitUnit, unitIn } from './units.ts'
import {
  type Direction,
  directionsIn,
  ENERGY,
  isNotActive,
  isRegisterText,
  LABELS,
  NOT_METERED,
  POWER,
  says,
} from './words.ts'

/** Selects the columns and rows that hold the requested energy, since a table may contain several kinds. */

export interface Channel {
  /** The indexes of the value columns. If there are several, their values are summed. */
  readonly columns: readonly number[]
  /** The columns that describe the values, such as their unit or status. */
  readonly describing: readonly number[]
  /** The table without the rows for other kinds of energy. */
  readonly table: Layout
  /** The direction that was selected. It is set only if the table has both, in separate rows or columns. */
  readonly selected: Direction | undefined
}

export const DIRECTION_NAMES = { import: 'consumption', export: 'feed-in' } as const

/**
 * @param times the indexes of the time columns
 * @throws EtalonError `cli/bad-table`, `cli/usage`
 */
export function channelOf(all: Layout, times: readonly number[], options: ParsedOptions, notes: string[]): Channel {
  const { direction: wanted = 'import', where, column } = options
  const other = wanted === 'import' ? 'export' : 'import'
  let table = where === undefined ? all : withRowsWhere(all, where)
  const candidates = candidatesOf(table, times)
  const columns = column === undefined ? [bestColumn(table, candidates, wanted)] : namedColumns(table.header, column)
  const describing = describingColumns(table, columns[0] ?? 0).filter((i) => !times.includes(i) && !columns.includes(i))
  const kinds = describing.filter((i) => ![LABELS.remark, LABELS.status].some((it) => says(it, table.header[i] ?? '')))
  const rowsSaying = (fits: (text: string) => boolean): ((row: Row) => boolean) => {
    const texts = new Set(
      rowAnnotations(table.header, table.rows, kinds)
        .map((it) => it.text)
        .filter(fits),
    )
    // A column that matches in every row cannot distinguish between rows.
    const varying = kinds.filter((i) => !table.rows.every(({ cells }) => texts.has(cells[i] ?? '')))
    return ({ cells }) => varying.some((i) => texts.has(cells[i] ?? ''))
  }
  table = without(table, rowsSaying(isNotActive), 'no active energy')
  const [isWanted, isOther] = [rowsSaying((it) => isOnly(wanted, it)), rowsSaying((it) => isOnly(other, it))]
  const inRows = table.rows.some(isWanted) && table.rows.some(isOther)
  if (inRows) table = without(table, isOther, DIRECTION_NAMES[other])
  const unread = candidates.filter(({ index, isNumeric }) => isNumeric && !columns.includes(index))
  const inColumns =
    columns.every((i) => isOnly(wanted, table.header[i] ?? '')) && unread.some(({ title }) => isOnly(other, title))
  if (inRows || inColumns) notes.push(`the table also has ${DIRECTION_NAMES[other]}, which --direction ${other} reads`)
  const rest = unread.filter(({ title }) => !inColumns || !isOnly(other, title)).map(({ title }) => title)
  if (rest.length > 0) notes.push(`the energy does not include ${titleList(rest)}`)
  return { columns, describing, table, selected: inRows || inColumns ? wanted : undefined }
}

const isOnly = (direction: Direction, text: string): boolean => directionsIn(text).join() === direction

/** Returns the table without some rows. If no row would be left, it returns the table unchanged. */
function without(table: Layout, isDropped: (row: Row) => boolean, reason: string): Layout {
  const rows = table.rows.filter((it) => !isDropped(it))
  const lines = new Set(table.rows.filter(isDropped).map(({ line }) => line))
  return rows.length === 0
    ? table
    : { ...table, rows, dropped: [...table.dropped, ...[...lines].map((line) => ({ line, reason }))] }
}

function withRowsWhere(table: Layout, [name, text]: readonly [string, string]): Layout {
  const index = columnNamed(table.header, name)
  const isOther = ({ cells }: Row): boolean => cells[index]?.toLowerCase() !== text.toLowerCase()
  if (!table.rows.every(isOther)) return without(table, isOther, 'not selected by --where')
  const texts = rowAnnotations(table.header, table.rows, [index]).map((it) => it.text)
  throw usage(`no row has ${quoted(text)} in the column ${name}`, `Use one of: ${titleList(texts)}.`)
}

function namedColumns(header: readonly string[], names: string): number[] {
  const isOne = header.some((it) => plainTitle(it) === plainTitle(names))
  return [...new Set((isOne ? [names] : names.split('+')).map((it) => columnNamed(header, it.trim())))]
}

interface Candidate {
  readonly index: number
  readonly title: string
  readonly unit: string | undefined
  readonly isNumeric: boolean
}

/**
 * Returns the columns whose title or unit suggests energy or power. If there are none, falls back to the numeric
 * columns that are not times or labels.
 */
function candidatesOf({ header, rows }: Layout, times: readonly number[]): readonly Candidate[] {
  const columns = header.flatMap((title, index) => {
    const sample = sampleOf(rows, index)
    const numbers = sample.filter(isNumber)
    const unit = unitIn(title) ?? numbers.map((it) => unitIn(splitUnit(it).unit ?? '')).find((it) => it !== undefined)
    const isText = sample.length > 0 && numbers.length === 0
    const isLabel = [LABELS.meter, LABELS.factor, LABELS.direction, LABELS.status, /\bid$/].some((it) =>
      says(it, title),
    )
    return times.includes(index) || (unit === undefined && (isText || isLabel))
      ? []
      : [{ index, title, unit, isNumeric: numbers.length > 0 }]
  })
  const titled = columns.filter(({ title, unit }) =>
    unit === undefined
      ? says(ENERGY, title) || says(POWER, title) || isRegisterText(title) || directionsIn(title).length > 0
      : /w(?!h?\/m)|va/i.test(unit),
  )
  return titled.length > 0 ? titled : columns.filter(({ isNumeric }) => isNumeric)
}

function bestColumn({ header, headerLine }: Layout, candidates: readonly Candidate[], wanted: Direction): number {
  const other = wanted === 'import' ? 'export' : 'import'
  const metered = prefer(candidates, ({ title }) => !isNotActive(title)).filter(
    ({ title }) => !says(NOT_METERED, title),
  )
  const own = metered.filter(({ title }) => !isOnly(other, title))
  const preferences: readonly ((it: Candidate) => boolean)[] = [
    ({ title }) => (wanted === 'export' ? isOnly(wanted, title) : directionsIn(title).length < 2),
    ({ isNumeric }) => isNumeric,
    ({ unit, title }) => (unit === undefined ? !says(POWER, title) : /wh$/i.test(unit)),
    ({ title }) => !isRegisterText(title),
  ]
  // A single column with a title such as "Usage" may also hold feed-in, if another column names the direction of each
  // row.
  const fitting =
    own.length === 0 && wanted === 'export' && metered.length === 1
      ? metered
      : preferences.reduce<readonly Candidate[]>(prefer, own)
  const [best, second] = fitting
  if (best === undefined) {
    const why = `no column title indicates the ${wanted === 'import' ? 'consumed' : 'fed-in'} energy`
    if (metered.length === 0)
      throw badTable(
        `${why}; the table has ${titleList(header)}`,
        'If one has metered energy, choose it with --column.',
        headerLine || undefined,
      )
    const name = DIRECTION_NAMES[other]
    throw badTable(
      `${why}; the table has ${name} in ${titleList(metered.map((it) => it.title))}`,
      `Use --direction ${other} to read the ${name}.`,
      headerLine,
    )
  }
  if (second === undefined) return best.index
  throw badTable(
    `several columns may be the energy: ${titleList(fitting.map(({ title }) => title))}`,
    'Choose the total with --column. If each has one tariff or phase, join their titles or numbers with + to add them up.',
    headerLine || undefined,
  )
}
