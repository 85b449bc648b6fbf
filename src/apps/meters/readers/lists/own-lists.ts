import { LEGAL_STATUSES } from '../../../../metrology/rules/pki/legal-status.ts'
import { plainTitle } from '../../../tables/index.ts'

/**
 * Recognizes the lists that `meter list` and the dashboard save. Their statuses, expiries and deadlines describe the
 * past, so a command that reads such a list must not take them for new statements.
 */

const LEGAL_STATUS_TITLES = ['legal status', 'eichstatus', 'situacao legal']
const STATUS_TITLES = ['status', 'estado', ...LEGAL_STATUS_TITLES]
const END_TITLES = ['expires', 'verified until', 'geeicht bis', 'verificado ate', 'deadline', 'frist', 'prazo']
const OPERATOR_TITLES = ['operator', 'betreiber', 'operador']
const STATUSES: readonly string[] = [...LEGAL_STATUSES, 'proposed', 'active', 'retired', 'revoked', '']

/** A time as etalon writes it. */
const isOwnTime = (cell: string): boolean => /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/.test(cell)

/** What the titles and values of a list show about its origin. The numbers are indexes of columns. */
export interface Origin {
  /** The columns that etalon wrote about the past. They are read only if `--column` maps them. */
  readonly past: readonly number[]
  /** The columns of a saved list whose times someone has edited or reformatted, so they may be old or new. */
  readonly edited: readonly number[]
  /** The columns that look like etalon's, in a list that may as well come from another program. */
  readonly similar: readonly number[]
}

export const FOREIGN: Origin = { past: [], edited: [], similar: [] }

/** @param rows the cells of the first rows */
export function originOf(titles: readonly string[], rows: readonly (readonly string[])[]): Origin {
  const plain = titles.map(plainTitle)
  const titled = (names: readonly string[]): number[] => plain.flatMap((it, i) => (names.includes(it) ? i : []))
  const valuesOf = (column: number): string[] => rows.map((it) => it[column] ?? '').filter((it) => it !== '')
  const statuses = titled(STATUS_TITLES).filter((i) => valuesOf(i).every((it) => STATUSES.includes(it)))
  const stated = statuses.filter((i) => valuesOf(i).length > 0)
  const ends = titled(END_TITLES)
  const timed = ends.filter((i) => valuesOf(i).some(isOwnTime))
  const hasOwnTitles = ends.length > 0 && titled(OPERATOR_TITLES).length > 0
  const isSaved = stated.some((i) => timed.length > 0 || hasOwnTitles || LEGAL_STATUS_TITLES.includes(plain[i] ?? ''))
  if (!isSaved) return { ...FOREIGN, similar: stated.length > 0 ? ends : timed }
  const edited = ends.filter((i) => !valuesOf(i).every(isOwnTime))
  return { past: [...statuses, ...ends.filter((i) => !edited.includes(i))], edited, similar: [] }
}
