/**
 * Detects whether the replicas have warmed up. V8 optimizes a replica's code while it runs, so the CPU cost per
 * transaction falls for about half a minute, or much longer on shared cores.
 */

/** The total CPU time of the replicas and the number of finalized transactions, both since the start. */
export interface CostSample {
  readonly cpuMicros: number
  readonly finalized: number
}

/**
 * CPU time per replica after which V8 has compiled most of its code, in µs. A falling cost alone does not reliably
 * reveal cold replicas: on a shared core they warm up so slowly that the decline may be too small to detect.
 */
const WARM_MICROS_MIN = 15_000_000

/** Returns whether the replicas had not used enough CPU time to be warm when the sample was taken. */
export const isCold = (sample: CostSample | undefined, replicas: number): boolean =>
  sample !== undefined && sample.cpuMicros < replicas * WARM_MICROS_MIN

/**
 * Returns the fraction by which the CPU time per transaction fell from the middle third of the samples to the last
 * third. The thirds grow with the number of samples, so a slow decline is detected as well as a fast one. Returns
 * `undefined` if either third has no transactions or no CPU time.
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
