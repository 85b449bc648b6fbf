import { crc32 } from 'node:zlib'
import type { Row } from '../../tables/index.ts'
import type { ListFile } from '../readers/lists/list-file.ts'
import { idOfSerial } from '../readers/lists/register-cells.ts'
import { type AnyRequest, type HistoryRules, type Refusal, subjectOf } from './action.ts'
import type { Duplicates } from './duplicates.ts'
import type { ReadRow } from './list-run.ts'
import type { Reader } from './rows.ts'

/** Sorts a list with several rows per instrument or repairer, so that each one's rows are sent together and by date. */

/**
 * Average number of rows of a list of inspections, repairs or licences that are sorted in memory at a time.
 * @bound rows. Beyond the limit: The file is read once more for each further part.
 */
const SORTED_ROWS_MAX = 65_536
/**
 * Maximum number of rows for one instrument or repairer in a list of inspections, repairs or licences.
 * @limit rows. Beyond the limit: `list/bad-row` for the further rows
 */
const SUBJECT_ROWS_MAX = 256

type Readable = { readonly row: Row; readonly read: AnyRequest }

interface Source {
  readonly list: ListFile
  readonly read: Reader
  readonly duplicates: Duplicates
  readonly rules: HistoryRules<object>
}

/** Divides the subjects into parts, each of which takes one pass over the file. @param count the list's number of rows */
export async function* historyRows({ list, read, duplicates, rules }: Source, count: number): AsyncGenerator<ReadRow> {
  const parts = Math.ceil(count / SORTED_ROWS_MAX)
  const column = list.columns.get('instrument') ?? list.columns.get('repairer') ?? 0
  for (let part = 0; part < parts; part++) {
    const subjects = new Map<string, Readable[]>()
    for await (const row of list.rows()) {
      const duplicate = duplicates.of(row.line)
      if (duplicate === 'repeated' || (parts > 1 && crc32(idOfSerial(row.cells[column] ?? '')) % parts !== part))
        continue
      const request = duplicate ?? read(row)
      if (!('args' in request)) {
        yield { row, read: request }
        continue
      }
      const subject = subjectOf(request)
      const rows = subjects.get(subject) ?? []
      if (rows.length < SUBJECT_ROWS_MAX) subjects.set(subject, [...rows, { row, read: request }])
      else yield { row, read: { code: 'list/bad-row', reason: `${subject} has more than ${SUBJECT_ROWS_MAX} rows` } }
    }
    for (const [subject, rows] of subjects) {
      subjects.delete(subject)
      yield* inOrder(rows, rules)
    }
  }
}

/** Refuses both of two rows that contradict each other, because nothing shows which is right. */
function inOrder(rows: readonly Readable[], rules: HistoryRules<object>): readonly ReadRow[] {
  const clashOf = (it: Readable): Refusal | undefined => {
    for (const other of rows) {
      const what = other === it ? undefined : rules.clash(it.read.args, other.read.args)
      if (what !== undefined) return { code: 'list/duplicate', reason: `line ${other.row.line} has ${what}` }
    }
    return undefined
  }
  const clashes = rows.map(clashOf)
  return [
    ...rows.flatMap(({ row }, i) => (clashes[i] === undefined ? [] : { row, read: clashes[i] })),
    ...rows.filter((_, i) => clashes[i] === undefined).sort((a, b) => rules.compare(a.read.args, b.read.args)),
  ]
}
