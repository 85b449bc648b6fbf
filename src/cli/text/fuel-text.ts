import { type FuelReport, type Row, tablesOf } from '../../apps/fuel/index.ts'
import { columns, indent, wrap } from '../table.ts'

/** Wraps each long text over several rows. Only the first of those rows has the label. */
const wrapped = (rows: readonly Row[]): readonly Row[] =>
  rows.flatMap(([label, text]) =>
    wrap(text, 80)
      .split('\n')
      .map((line, i): Row => [i === 0 ? label : '', line]),
  )

/** Formats the verdict on a station or a dispenser for a terminal. */
export function fuelText(report: FuelReport): string {
  const { sentence, summary, notProven } = report
  const parts = [
    wrap(sentence),
    indent(columns(wrapped(summary))),
    ...tablesOf(report).map(({ title, rows }) => `${title}\n${indent(columns(rows))}`),
    `Not proven\n${indent(columns(wrapped(notProven.map((text) => ['-', text]))))}`,
  ]
  return parts.filter((it) => it !== '').join('\n\n')
}
