/**
 * Readers for field data: interval data, meter lists and tank level logs. They run in Node. If a file is ambiguous,
 * they report an error, or state their assumption in a note.
 * @example
 * import { readIntervals, tableTextOf } from 'etalon/readers'
 *
 * const { energy, notes } = await readIntervals(await tableTextOf(await readFile('load.csv')), { zone: 'Europe/Berlin' })
 * @module etalon/readers
 */

export * from '../apps/fuel/tank/index.ts'
export { readIntervals } from '../apps/meters/readers/intervals/index.ts'
export type { Intervals } from '../apps/meters/readers/intervals/intervals.ts'
export type { IntervalOptions } from '../apps/meters/readers/intervals/options.ts'
export type { MarkedValues } from '../apps/meters/readers/intervals/statuses.ts'
export type { Unit } from '../apps/meters/readers/intervals/units.ts'
export type { Direction } from '../apps/meters/readers/intervals/words.ts'
export * from '../apps/meters/readers/lists/index.ts'
export type { DroppedLines } from '../apps/tables/dropped.ts'
export { type PartOptions, tableTextOf } from '../apps/tables/records.ts'
export { EtalonError } from '../base/errors.ts'
