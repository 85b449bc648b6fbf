/**
 * Readers for field data: interval data, meter lists and tank level logs. They run in Node. If a file is ambiguous,
 * they report an error, or state their assumption in a note.
 * @example
 * import { readIntervals, tableTextOf } from 'etalon/readers'
 *
 * const { energy, notes } = await readIntervals(await tableTextOf(await readFile('load.csv')), { zone: 'Europe/Berlin' })
 * @module etalon/readers
 */

export type { DroppedLines } from '../apps/common/table/dropped.js'
export { type PartOptions, tableTextOf } from '../apps/common/table/records.js'
export * from '../apps/fuel/tank/index.js'
export { readIntervals } from '../apps/meters/readers/intervals/index.js'
export type { Intervals } from '../apps/meters/readers/intervals/intervals.js'
export type { IntervalOptions } from '../apps/meters/readers/intervals/options.js'
export type { MarkedValues } from '../apps/meters/readers/intervals/statuses.js'
export type { Unit } from '../apps/meters/readers/intervals/units.js'
export type { Direction } from '../apps/meters/readers/intervals/words.js'
export * from '../apps/meters/readers/lists/index.js'
export { EtalonError } from '../base/errors.js'
