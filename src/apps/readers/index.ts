/**
 * Readers for field data: interval data, meter lists and tank level logs. They run in Node. If a file is ambiguous,
 * they report an error, or state their assumption in a note.
 * @example
 * import { readIntervals, tableTextOf } from 'etalon/readers'
 *
 * const { energy, notes } = await readIntervals(await tableTextOf(await readFile('load.csv')), { zone: 'Europe/Berlin' })
 * @module etalon/readers
 */

export { EtalonError } from '../../base/errors.js'
export { readIntervals } from './intervals/index.js'
export type { Intervals } from './intervals/intervals.js'
export type { IntervalOptions } from './intervals/options.js'
export type { MarkedValues } from './intervals/statuses.js'
export type { Unit } from './intervals/units.js'
export type { Direction } from './intervals/words.js'
export * from './lists/index.js'
export type { DroppedLines } from './table/dropped.js'
export { type PartOptions, tableTextOf } from './table/records.js'
export * from './tank/index.js'
