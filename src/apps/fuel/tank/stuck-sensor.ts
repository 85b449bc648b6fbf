import { EtalonError } from '../../../base/errors.ts'
import type { Distances } from './distance.ts'
import type { Log, Sample } from './log.ts'
import type { Refuel } from './refuel.ts'

/**
 * Distance that a vehicle may travel while its level sensor shows a constant value.
 *
 * A car with a 50 L tank burns about 3 L over this distance, and OBD sensors resolve 0.2 L.
 * @limit km. Beyond the limit: `cli/bad-arguments`
 */
export const STUCK_KM_MAX = 50

/**
 * Returns a function that checks whether the sensor was stuck before or after a refuel. The true level is then unknown,
 * so the computed volume would be meaningless. The function returns an error, or `undefined` if all is well.
 * @param rowZeroLine the line number of row 0
 * @throws EtalonError `cli/bad-table`
 */
export function stuckCheck(
  { samples }: Pick<Log, 'samples'>,
  distances: Distances | undefined,
  rowZeroLine: number,
): (refuel: Refuel) => EtalonError | undefined {
  if (distances === undefined) return () => undefined
  const indexes = new Map(samples.map((sample, i) => [sample, i]))
  return ({ before, after }) => {
    for (const sample of [before.at(-1), after[0]]) {
      if (sample === undefined) continue
      const [first, last] = unchangedAround(samples, indexes.get(sample) ?? 0)
      const kilometres = distances.over(first, last)
      if (kilometres <= STUCK_KM_MAX) continue
      return new EtalonError(
        'cli/bad-arguments',
        `line ${first}: the level sensor showed ${sample.text} over ${Math.round(kilometres)} km (rows ${first - rowZeroLine} to ${last - rowZeroLine}), so it was stuck`,
        { remedy: 'Leave this refuel out. The level at its start or end is unknown.' },
      )
    }
    return undefined
  }
}

/** Returns the first and last line of the run of equal levels that contains sample `at`. */
function unchangedAround(samples: readonly Sample[], at: number): readonly [first: number, last: number] {
  let first = at
  let last = at
  while (samples[first - 1]?.level === samples[at]?.level) first -= 1
  while (samples[last + 1]?.level === samples[at]?.level) last += 1
  return [samples[first]?.line ?? 0, samples[last]?.line ?? 0]
}
