/** A call of a counter: its start and end on the machine's monotonic clock in µs, and the count that it returned. */
export type Call = readonly [callUs: number, returnUs: number, count: number]

/**
 * Returns why a history of a counter that starts at 0 is not linearizable, or `undefined` if it is. Every increment
 * returns another count, so the counts dictate the only possible order, and that must respect real time.
 */
export function counterProblem(increments: readonly Call[], reads: readonly Call[]): string | undefined {
  const counts = increments.map(([, , count]) => count).sort((a, b) => a - b)
  if (counts.some((count, index) => count !== index + 1)) return 'the increments do not return 1, 2, 3 and so on'
  const invented = reads.find(([, , count]) => !(Number.isInteger(count) && count >= 0 && count <= counts.length))
  if (invented !== undefined) return `a read returned ${invented[2]}, which no increment did`
  const ranked = [
    ...increments.map(([callUs, returnUs, count]) => ({ callUs, returnUs, count, rank: 2 * count })),
    ...reads.map(([callUs, returnUs, count]) => ({ callUs, returnUs, count, rank: 2 * count + 1 })),
  ].sort((a, b) => a.rank - b.rank || a.callUs - b.callUs)
  let latestCallUs = Number.NEGATIVE_INFINITY
  for (const { callUs, returnUs, count } of ranked) {
    if (returnUs < latestCallUs) return `a call returned ${count} before one that must precede it had begun`
    latestCallUs = Math.max(latestCallUs, callUs)
  }
  return undefined
}
