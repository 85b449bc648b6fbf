/** V8 compiles a replica while it works, so a transaction gets cheaper for half a minute, or much longer on shared cores. */

/** The CPU time of all replicas, and the transactions that became final, both since the start. */
export interface CostSample {
  readonly cpuMicros: number
  readonly finalized: number
}

/**
 * CPU time after which V8 has compiled most of a replica, µs. Replicas that share a core reach it late, and until then
 * their cost may fall too slowly to be seen.
 */
const WARM_MICROS_MIN = 15_000_000

/** Returns whether the replicas had worked too little at a sample. */
export const isCold = (sample: CostSample | undefined, replicas: number): boolean =>
  sample !== undefined && sample.cpuMicros < replicas * WARM_MICROS_MIN

/**
 * Returns by which share the CPU time of a transaction fell from the second third of the samples to the last. The thirds
 * grow with the time, so a slow fall shows as well as a fast one. Returns nothing if one has no transaction.
 */
export function costFall(samples: readonly CostSample[]): number | undefined {
  const at = (thirds: number): CostSample | undefined => samples[Math.round(((samples.length - 1) * thirds) / 3)]
  const [earlier, later] = [costBetween(at(1), at(2)), costBetween(at(2), at(3))]
  return earlier === undefined || later === undefined ? undefined : 1 - later / earlier
}

function costBetween(from: CostSample | undefined, to: CostSample | undefined): number | undefined {
  if (from === undefined || to === undefined || to.finalized === from.finalized || to.cpuMicros === from.cpuMicros)
    return undefined
  return (to.cpuMicros - from.cpuMicros) / (to.finalized - from.finalized)
}
