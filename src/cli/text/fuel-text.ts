import type { FuelReport, Row } from '../../apps/verify/fuel/report.js'
import { columns, indent, wrap } from '../table.js'

/** Wraps each long text over several rows. Only the first of those rows has the label. */
const wrapped = (rows: readonly Row[]): readonly Row[] =>
  rows.flatMap(([label, text]) =>
    wrap(text, 80)
      .split('\n')
      .map((line, i): Row => [i === 0 ? label : '', line]),
  )

/** Formats the verdict on a station or a dispenser for a terminal. */
export function fuelText({ sentence, summary, table, notProven }: FuelReport): string {
  const parts = [
    wrap(sentence),
    indent(columns(wrapped(summary))),
    table.rows.length < 2 ? '' : `${table.title}\n${indent(columns(table.rows))}`,
    `Not proven\n${indent(columns(wrapped(notProven.map((text) => ['-', text]))))}`,
  ]
  return parts.filter((it) => it !== '').join('\n\n')
}
