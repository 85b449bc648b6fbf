import type { ClusterBenchResult } from '../cluster.ts'
import type { Checkout } from './checkout.ts'
import { type Figures, figuresOf } from './figures.ts'
import { canRun, type RunOptions, runScenario } from './run.ts'
import type { Scenario } from './scenarios.ts'

/** All runs of a scenario with one checkout, in the order of the rounds. */
export interface Series {
  readonly scenario: Scenario
  readonly checkout: string
  readonly results: readonly ClusterBenchResult[]
  readonly figures: readonly Figures[]
}

export interface SeriesOptions extends RunOptions {
  /** Runs of each checkout. */
  readonly rounds: number
}

/**
 * Runs each scenario with all checkouts in turn. The speed of a shared machine changes within minutes, so runs that are
 * compared follow each other. The order alternates from round to round.
 * @param onRun called before each run, with the number of runs that are done
 */
export async function runSeries(
  checkouts: readonly Checkout[],
  scenarios: readonly Scenario[],
  options: SeriesOptions,
  onRun: (done: number, scenario: Scenario, checkout: Checkout) => void,
): Promise<readonly Series[]> {
  const all: Series[] = []
  let done = 0
  for (const scenario of scenarios) {
    const able = checkouts.filter((checkout) => canRun(checkout, scenario))
    const results = new Map<Checkout, ClusterBenchResult[]>(able.map((checkout) => [checkout, []]))
    for (let round = 0; round < options.rounds; round++) {
      for (const checkout of round % 2 === 0 ? able : able.toReversed()) {
        onRun(done, scenario, checkout)
        results.get(checkout)?.push(await runScenario(checkout, scenario, options))
        done += 1
      }
    }
    for (const [{ name }, of] of results) {
      all.push({ scenario, checkout: name, results: of, figures: of.map(figuresOf) })
    }
  }
  return all
}
