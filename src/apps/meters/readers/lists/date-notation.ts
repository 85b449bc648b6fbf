import { usage } from '../../../../base/errors.ts'
import type { Problem } from '../../../../metrology/formats/frozen/problem.ts'
import type { Row } from '../../../tables/index.ts'
import { type DateOrder, readDate } from '../../../tables/index.ts'

/** Works out how a column of a list writes its dates. */

export interface DateNotation {
  /** The order of day and month, or why it is not known. */
  readonly order: DateOrder | Problem
  /** The year from which a spreadsheet's serial dates count, or why such dates cannot be read. */
  readonly epoch: 1900 | 1904 | Problem
}

export const UNKNOWN_NOTATION: DateNotation = {
  order: { problem: 'can have the day or the month first; add --dates dmy or --dates mdy' },
  epoch: {
    problem:
      'is not a time, but a spreadsheet serial date; add --dates 1900, or --dates 1904 if the workbook counts days from 1904',
  },
}

/** Reads `--dates`, which may give an order, an epoch, or both. @throws EtalonError `cli/usage` */
export function statedNotation(option: string | undefined): DateNotation {
  if (option === undefined) return UNKNOWN_NOTATION
  const [match, order, epoch] = /^(dmy|mdy)?,?(1900|1904)?$/.exec(option) ?? []
  if (!match) throw usage(`invalid --dates "${option}"`, 'Use dmy or mdy, or 1900 or 1904 for serial dates.')
  return {
    order: (order as DateOrder | undefined) ?? UNKNOWN_NOTATION.order,
    epoch: epoch === undefined ? UNKNOWN_NOTATION.epoch : (Number(epoch) as 1900 | 1904),
  }
}

/** Collects what the cells of one column show about its notation. */
export class DateEvidence {
  readonly #column: number
  /** For each order, the first thing that allows only this order. */
  readonly #witnesses = new Map<DateOrder, string>()
  readonly #stated: DateNotation

  constructor(column: number, stated: DateNotation) {
    this.#column = column
    this.#stated = stated
    if (typeof stated.order === 'string') this.#witnesses.set(stated.order, '--dates')
  }

  add({ line, cells }: Row): void {
    const cell = cells[this.#column] ?? ''
    if (!/(?<![\d/-])\d\d?[-/]\d\d?[-/]\d\d/.test(cell) || /^\d\d-\d\d-\d\d(?!\d)/.test(cell)) return
    const [order, other] = (['dmy', 'mdy'] as const).filter((it) => readDate(cell, it) !== undefined)
    if (order === undefined || other !== undefined || this.#witnesses.has(order)) return
    this.#witnesses.set(order, `line ${line}`)
  }

  get notation(): DateNotation {
    const [order = this.#stated.order, other] = this.#witnesses.keys()
    if (other === undefined) return { ...this.#stated, order }
    const [day, month] = [this.#witnesses.get('dmy'), this.#witnesses.get('mdy')]
    const problem = `is in a column where ${day} puts the day first, but ${month} the month; write it like 2026-03-01`
    return { ...this.#stated, order: { problem } }
  }
}
