import { usage } from '../../../../base/errors.ts'
import { renews } from '../../../../metrology/rules/pki/inspections.ts'
import { authorityOf } from '../../../../metrology/rules/pki/register.ts'
import { isBareIdTitle, isBlank, isRowNumberTitle, plainTitle, quoted, titleList } from '../../../tables/index.ts'
import { type Field, fitsTitle } from './fields.ts'
import type { Defaults, Fields, ListFile } from './list-file.ts'
import { FOREIGN } from './own-lists.ts'
import { isReference, resultOf } from './register-cells.ts'
import { VAGUE_KIND_TITLE } from './register-columns.ts'
import { kindOf } from './visit-kinds.ts'

/** Checks the columns of an authority's list against their values and the command's options. */

/** Number of rows whose values decide what a column holds. */
const SAMPLE_ROWS = 1_000
/** The fields that say what happened and when. An option must not stand in for some of a column's cells. */
const DECISIVE: readonly Field[] = ['date', 'since', 'result', 'last-valid-day']

/** A list whose columns have been checked against their values. */
export interface RegisterFile extends ListFile {
  readonly notes: readonly string[]
}

/** Stands for the list of a command that takes all values from its options. */
export const NO_FILE: RegisterFile = {
  ...{ path: '', separator: ',', titles: [], columns: new Map(), keepsDigits: new Set(), dates: new Map() },
  ...{ mapped: new Map(), origin: FOREIGN, numbering: [], notes: [] },
  async *rows() {},
}

/** A list whose columns are being decided, with its first rows. */
class Draft {
  readonly list: ListFile
  readonly columns: Map<Field, number>
  readonly notes: string[] = []
  readonly sample: readonly (readonly string[])[]

  constructor(list: ListFile, sample: readonly (readonly string[])[]) {
    this.list = list
    this.columns = new Map(list.columns)
    this.sample = sample
  }

  valuesOf(column = -1): string[] {
    return this.sample.map((it) => it[column] ?? '').filter((it) => !isBlank(it))
  }

  titleOf(field: Field): string {
    return this.list.titles[this.columns.get(field) ?? -1] ?? ''
  }
}

function findIds(draft: Draft): void {
  const { list, columns } = draft
  const serial = columns.get('serial')
  if (columns.has('instrument') || serial === undefined) return
  // The dashboard gives the ids these titles, under which other lists have types.
  const saved = list.titles.findIndex((it) => /^(?:messgerat|instrumento)$/.test(plainTitle(it)))
  if (saved >= 0 && (list.origin.past.length > 0 || draft.valuesOf(saved).some((it) => authorityOf(it)))) {
    columns.set('instrument', saved)
    return
  }
  const id = list.titles.find((it) => isBareIdTitle(it) && !isRowNumberTitle(it))
  if (id !== undefined)
    throw usage(
      `the column ${quoted(id)} counts the rows, so it is not taken as the id`,
      `Name the column of the ids with --column instrument=TITLE, be it this one or ${quoted(draft.titleOf('serial'))}.`,
    )
  columns.set('instrument', serial)
  draft.notes.push('the list has no column of ids, so the serial number is the id')
}

function dropNames(draft: Draft): void {
  for (const field of ['place', 'holder'] as const) {
    const values = draft.list.mapped.has(field) ? [] : draft.valuesOf(draft.columns.get(field))
    if (2 * values.filter((it) => !isReference(it)).length <= values.length) continue
    const remedy = `name a column of references, such as customer numbers, with --column ${field}=TITLE`
    draft.notes.push(
      `${quoted(draft.titleOf(field))} holds names or addresses, which are never sent; for the ${field}, ${remedy}`,
    )
    draft.columns.delete(field)
  }
}

/** A title such as "Kind" or "Type" may be about the instrument, so its values decide. */
function findKinds(draft: Draft): void {
  const { list, columns } = draft
  if (list.mapped.has('kind')) return
  const isVague = (title: string): boolean => fitsTitle(VAGUE_KIND_TITLE, plainTitle(title))
  const isTaken = (column: number | undefined): boolean =>
    columns.entries().some(([field, i]) => field !== 'kind' && i === column)
  const values = draft.valuesOf(columns.get('kind'))
  const isOther = isVague(draft.titleOf('kind')) && values.length > 0 && !values.some((it) => kindOf(it))
  if (isOther)
    draft.notes.push(`${quoted(draft.titleOf('kind'))} names no kind of inspection, so every pass is a verification`)
  if (isOther || isTaken(columns.get('kind'))) columns.delete('kind')
  if (columns.has('kind') || draft.valuesOf(columns.get('service')).some((it) => kindOf(it))) return
  const hasKinds = (cells: readonly string[]): boolean => 2 * cells.filter((it) => kindOf(it)).length > cells.length
  const column = list.titles.findIndex((title, i) => isVague(title) && !isTaken(i) && hasKinds(draft.valuesOf(i)))
  if (column >= 0) columns.set('kind', column)
}

/** Refuses a list whose expiries or deadlines may be the old ones, from a list that etalon saved. */
function refuseOldEnds(draft: Draft, hasPeriod: Readonly<Record<'last-valid-day' | 'deadline', boolean>>): void {
  const { list, columns } = draft
  const { edited, similar } = list.origin
  for (const field of ['last-valid-day', 'deadline'] as const) {
    const column = columns.get(field)
    if (column === undefined || list.mapped.has(field) || draft.valuesOf(column).length === 0) continue
    // A list of inspections has dates of its own, and its columns make a period as an option needless.
    const isDoubtful = similar.includes(column) && (!columns.has('date') || hasPeriod[field])
    if (!isDoubtful && !edited.includes(column)) continue
    const title = draft.titleOf(field)
    throw usage(
      `the column ${quoted(title)} may have the old values from a list that etalon saved`,
      `If it does, ignore it with --column ${field}=. If its values are new, use --column ${quoted(`${field}=${title}`)}.`,
    )
  }
}

function demandResults(draft: Draft, defaults: Defaults): void {
  const { list, columns, sample } = draft
  if (!columns.has('result') && !list.mapped.has('result')) {
    // A single letter could be anything in a column of unknown meaning.
    const contradicts = (cell: string): boolean => cell.length > 1 && resultOf(cell) === (defaults.result === 'failed')
    const results = list.titles.filter((_, i) => !list.origin.past.includes(i) && draft.valuesOf(i).some(contradicts))
    if (defaults.result === undefined || results.length > 0)
      throw usage(
        defaults.result !== undefined
          ? `the column ${titleList(results)} has results that contradict --${defaults.result}`
          : `${list.path} has no column result, only ${titleList(list.titles)}`,
        'Name its column with --column result=TITLE. If all rows have one result, use --passed or --failed.',
      )
  }
  const isRenewal = (cells: readonly string[]): boolean => {
    const cell = (field: Field): string => cells[columns.get(field) ?? -1] ?? ''
    const kind = kindOf(cell('kind')) ?? kindOf(cell('service')) ?? kindOf(defaults.kind ?? '')
    return renews(kind) && resultOf(defaults.result ?? cell('result')) === true
  }
  // Otherwise only the rejections would be recorded, and leave every instrument that ever failed out of use.
  if (
    !(['last-valid-day', 'valid-for'] as const).some((it) => columns.has(it) || defaults[it]) &&
    sample.some(isRenewal)
  )
    throw usage(
      `${list.path} does not say how long a verification is valid`,
      'Add --valid-for, such as 1y, 18mo or unlimited, or name a column with --column last-valid-day=TITLE.',
    )
}

/**
 * Drops the columns whose titles promise more than their values keep, such as those of names and addresses.
 * @param deadlineIn the option `--deadline-in`
 * @throws EtalonError `cli/usage` if the list's meaning is in doubt
 */
export async function checkColumns(
  list: ListFile,
  fields: Fields,
  defaults: Defaults,
  deadlineIn?: string,
): Promise<RegisterFile> {
  const sample: (readonly string[])[] = []
  for await (const { cells } of list.rows()) if (sample.push(cells) === SAMPLE_ROWS) break
  const draft = new Draft(list, sample)
  const { columns, notes } = draft
  findIds(draft)
  dropNames(draft)
  if (fields.found.includes('date'))
    refuseOldEnds(draft, { 'last-valid-day': !!defaults['valid-for'], deadline: !!(defaults.deadline ?? deadlineIn) })
  const twice = DECISIVE.find((it) => columns.has(it) && defaults[it] !== undefined)
  if (twice !== undefined)
    throw usage(
      `both an option and the column ${quoted(draft.titleOf(twice))} give the ${twice}`,
      `Omit the option, or ignore the column with --column ${twice}=`,
    )
  if (fields.found.includes('result')) {
    findKinds(draft)
    demandResults(draft, defaults)
  }
  const keepsDigits = new Set(list.keepsDigits)
  if (columns.get('instrument') === columns.get('serial') && keepsDigits.has('serial')) keepsDigits.add('instrument')
  return { ...list, columns, keepsDigits, notes }
}
