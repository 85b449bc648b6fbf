import { BadRow, cellsReader } from './cells.js'
import { openList, requireFields } from './list-file.js'
import { type ListedMeter, METER_FIELDS, meterOf } from './meter.js'

export type { KeyCurve } from '../../../metrology/formats/frozen/public-key.js'
export type { ListedMeter }

/** What a list of meters may leave open. The names are those of the options of `etalon meter import`. */
export interface MeterListOptions {
  /** Type of the meters whose row has none. */
  readonly type?: string
  /** Curve of public keys that are only a point, such as `p256`. */
  readonly curve?: string
  /** Time zone of times without an offset, such as `Europe/Berlin`. */
  readonly zone?: string
  /** Columns with titles of their own, such as `serial=S/N`. */
  readonly column?: readonly string[]
  /** Fields whose values are right although they look like converted numbers or dates, such as `serial`. */
  readonly verbatim?: readonly string[]
  /** Sheet of a workbook or file of a ZIP, if there are several. */
  readonly part?: string
  /** Receives each line that is no row, such as a title or a comment. */
  readonly onDropped?: (line: number, reason: string) => void
}

/** A row of a list. It has either a meter or a problem. */
export interface MeterListRow {
  /** Line of the file on which the row begins, from 1. */
  readonly line: number
  /** The meter that the row describes. */
  readonly meter?: ListedMeter
  /** The cell `record`: a signed record that proves the possession of the key. */
  readonly record?: string
  /** Why the row cannot be read, and what to do. */
  readonly problem?: string
}

/**
 * Yields the rows of a list of meters, as `etalon meter import` reads them. Each row is read by itself, so this finds
 * neither duplicates nor what a network would refuse.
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
