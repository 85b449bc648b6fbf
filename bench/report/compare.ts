import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { otherCheckout, ownCheckout } from './checkout.ts'
import type { Scenario } from './scenarios.ts'
import { runSeries, type Series, type SeriesOptions } from './series.ts'

/**
 * Builds another commit beside this one, and runs the same benchmark with both in turn.
 * @param from commit, or the folder of a checkout
 * @returns the series of the other version and of this one
 * @throws BenchError if the other version cannot be built, or a run fails
 */
export async function compareWith(
  from: string,
  scenario: Scenario,
  options: SeriesOptions,
  say: (text: string) => void,
): Promise<readonly [Series, Series]> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-compare-'))
  try {
    const checkouts = [otherCheckout(from, folder, say), ownCheckout()]
    const runs = checkouts.length * options.rounds
    const series = await runSeries(checkouts, [scenario], options, (done, _, { name }) => {
      say(`run ${done + 1} of ${runs}: ${name}`)
    })
    return series as unknown as [Series, Series]
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
