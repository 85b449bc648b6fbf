import { Compile } from 'typebox/compile'
import { explain } from '../../../contracts/engine/schema.ts'
import { newestPki } from '../../../contracts/pki/index.ts'
import { isBareIdTitle, type Row } from '../../tables/index.ts'
import { BadRow, type Cells } from '../readers/lists/cells.ts'
import type { ListFile } from '../readers/lists/list-file.ts'
import type { AnyAction, AnyRequest, Refusal } from './action.ts'
import { Duplicates } from './duplicates.ts'
import type { ReadRow } from './list-run.ts'
import { REPORT_TITLES } from './report.ts'
import type { Tally } from './tally.ts'

export type Reader = (row: Row) => AnyRequest | Refusal

export function readerFor(action: AnyAction, cellsOf: (row: Row) => Cells): Reader {
  const schema = action.schema ?? newestPki.methods[action.method].args
  const validator = Compile(schema)
  return (row) => {
    try {
      const request = action.read(cellsOf(row))
      const { args } = request
      if (validator.Check(args)) return request
      throw new BadRow(explain(schema, args) ?? 'the values do not fit the method')
    } catch (error) {
      if (!(error instanceof BadRow)) throw error
      return { code: 'list/bad-row', reason: error.reason }
    }
  }
}

/** Counts the rows, and finds the duplicates. */
export async function survey(list: ListFile, read: Reader, tally: Tally, action: AnyAction): Promise<Duplicates> {
  const used = [...list.columns.values()]
  // Where an instrument has several rows, an unread "ID" is that of the row.
  const isRowId = (title: string): boolean =>
    action.history !== undefined && !action.definesSubject && isBareIdTitle(title)
  const ignored = list.titles.flatMap((it, i) =>
    !used.includes(i) && (REPORT_TITLES.includes(it) || isRowId(it)) ? i : [],
  )
  const duplicates = new Duplicates(action, [...list.numbering, ...ignored])
  for await (const row of list.rows((dropped) => tally.drop(dropped))) {
    const request = read(row)
    if ('args' in request) {
      duplicates.add(row, request)
      tally.spellings.add(request.args as object)
    } else {
      const id = row.cells[list.columns.get('instrument') ?? 0] ?? ''
      duplicates.addUnreadable(row.line, action.fullId?.(id) ?? id)
    }
    if (duplicates.of(row.line) === 'repeated') tally.drop({ line: row.line, reason: 'repeated row' })
    else tally.rows += 1
  }
  return duplicates
}

export async function* rowsToRun(list: ListFile, read: Reader, duplicates: Duplicates): AsyncGenerator<ReadRow> {
  for await (const row of list.rows()) {
    const duplicate = duplicates.of(row.line)
    if (duplicate === 'repeated') continue
    const request = read(row)
    yield { row, read: 'args' in request ? (duplicate ?? request) : request }
  }
}
