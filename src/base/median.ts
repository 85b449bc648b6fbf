import { sortNumbers } from './sort-numbers.ts'

/** Returns the middle value, or the mean of the two middle values. The median of no values is 0. */
export function median(values: readonly number[]): number {
  const sorted = new Float64Array(values).sort()
  const middle = (sorted.length - 1) / 2
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2
}

/**
 * Returns the middle value of a short list, or the greater of the two middle values. Returns `undefined` if the list is
 * empty.
 */
export function upperMedian(values: readonly number[]): number | undefined {
  return sortNumbers([...values])[values.length >> 1]
}
