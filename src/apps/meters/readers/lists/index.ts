import { BadRow, cellsReader } from './cells.ts'
import { openList, requireFields } from './list-file.ts'
import { type ListedMeter, METER_FIELDS, meterOf } from './meter.ts'

export type { KeyCurve } from '../../../../metrology/formats/frozen/public-key.ts'
export type { ListedMeter }

/** Options for reading a meter list, named after those of `etalon meter import`. */
export interface MeterListOptions {
  /** Meter type for rows that do not specify one. */
  readonly type?: string
  /** Curve for public keys given as a bare point, such as `p256`. */
  readonly curve?: string
  /** Time zone for timestamps without an offset, such as `Europe/Berlin`. */
  readonly zone?: string
  /** `dmy` or `mdy` for a column whose dates fit both orders, or `1900` or `1904` for a spreadsheet's serial dates. */
  readonly dates?: string
  /** Maps fields to custom column headers, such as `serial=S/N`. */
  readonly column?: readonly string[]
  /** Fields to accept as written even if they look like auto-converted numbers or dates, such as `serial`. */
  readonly verbatim?: readonly string[]
  /** The workbook sheet or ZIP entry to read, if there are several. */
  readonly part?: string
  /**
   * Called for each line that is skipped because it is not data, such as a heading or a comment. Empty lines and the
   * header row are not reported.
   */
  readonly onDropped?: (line: number, reason: string) => void
}

/** A row of a meter list. It has either a `meter` or a `problem`. */
export interface MeterListRow {
  /** The line on which the row starts (1-based). */
  readonly line: number
  /** The meter that the row describes. */
  readonly meter?: ListedMeter
  /** The `record` cell: a signed record that proves possession of the key. */
  readonly record?: string
  /** Why the row cannot be read, and how to fix it. */
  readonly problem?: string
}

/**
 * Yields the rows of a meter list, as `etalon meter import` reads them. Rows are parsed independently, so this does not
 * detect duplicates or entries that a network would refuse.
 * @throws EtalonError `cli/unreadable`, `cli/bad-table`, or `cli/usage` for a bad option or a missing column
 * @example
 * for await (const row of readMeterList('meters.csv', { type: 'gas meter' })) console.log(row.meter ?? row.problem)
 */
export async function* readMeterList(path: string, options: MeterListOptions = {}): AsyncGenerator<MeterListRow> {
  const list = await openList(path, METER_FIELDS, options.column, options)
  const defaults = { type: options.type, curve: options.curve }
  requireFields(list, { needs: ['public-key', 'type'], fields: METER_FIELDS }, defaults)
  const cellsOf = cellsReader(list, defaults, options)
  for await (const row of list.rows(({ line, reason }) => options.onDropped?.(line, reason))) {
    try {
      const cells = cellsOf(row)
      const record = cells.text('record')
      yield { line: row.line, meter: meterOf(cells).meter, ...(record === undefined ? {} : { record }) }
    } catch (error) {
      if (!(error instanceof BadRow)) throw error
      yield { line: row.line, problem: error.reason }
    }
  }
}
