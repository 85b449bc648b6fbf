import { hexDigitAt } from '../../base/bytes.ts'
import { PAGE_SLOTS } from './state-page.ts'

/** A page's path has one hexadecimal digit for each page above it. The root page's path is empty. */

const HEX = '0123456789abcdef'
const UPPER_LEVELS = 4

/** Number of pages in the top four levels. A replica keeps these pages in memory. */
export const UPPER_PAGES = (PAGE_SLOTS ** UPPER_LEVELS - 1) / (PAGE_SLOTS - 1)

export const isUpperPage = (path: string): boolean => path.length < UPPER_LEVELS

/** Numbers the upper pages level by level, from 0 to `UPPER_PAGES - 1`. */
export function upperIndexOf(path: string): number {
  let index = 0
  for (let at = 0; at < path.length; at++) index = index * PAGE_SLOTS + hexDigitAt(path, at) + 1
  return index
}

/** Maps find a string that they have seen before faster than an equal new one. */
const upperPaths: (string | undefined)[] = new Array(UPPER_PAGES).fill(undefined)

/** Returns the path of the page below a slot. */
export function childPath(path: string, slot: number): string {
  if (path.length + 1 >= UPPER_LEVELS) return path + HEX[slot]
  const index = upperIndexOf(path) * PAGE_SLOTS + slot + 1
  upperPaths[index] ??= path + HEX[slot]
  return upperPaths[index]
}
