/** Returns the middle value, or the mean of the two middle values. The median of no values is 0. */
export function median(values: readonly number[]): number {
  const sorted = new Float64Array(values).sort()
  const middle = (sorted.length - 1) / 2
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2
}
