import { sumOf } from '../../src/apps/fuel/surveys/statistics.ts'
import { say } from '../../src/cli/output.ts'
import { runSurveyWorld } from './survey-run.ts'
import { type SurveyOutcome, TOWN_WORLDS } from './survey-worlds.ts'

/** Towns whose stations have their own clienteles, where few honest stations may be accused. */

type Sums = Record<keyof SurveyOutcome | 'withSuspect', number>

const HONEST_ACCUSED_SHARE_MAX = 0.01
const TOWNS_WITH_SUSPECT_SHARE_MAX = 0.01
const SHORT_ACCUSED_SHARE_MIN = 0.7

function sumsOf(outcomes: readonly SurveyOutcome[]): Sums {
  const names = Object.keys(outcomes[0] ?? {}) as (keyof SurveyOutcome)[]
  const sums = Object.fromEntries(names.map((name) => [name, sumOf(outcomes, (it) => it[name])])) as SurveyOutcome
  return { ...sums, withSuspect: outcomes.filter(({ suspects }) => suspects > 0).length }
}

/** Honest towns with levels are the hardest case, so the other worlds get only a quarter of the seeds. */
export async function runTowns(firstSeed: number, seeds: number, methods: readonly string[]) {
  const worlds: Record<string, Sums & { readonly seeds: number }> = {}
  let isMet = true
  for (const [name, world] of Object.entries(TOWN_WORLDS)) {
    if (!methods.includes(world.method)) continue
    const towns = name === 'level-honest' ? seeds : Math.ceil(seeds / 4)
    const outcomes: SurveyOutcome[] = []
    for (let i = 0; i < towns; i++) outcomes.push(await runSurveyWorld(world, firstSeed + i, false))
    const sums = sumsOf(outcomes)
    worlds[name] = { seeds: towns, ...sums }
    say(`${name}: ${JSON.stringify(sums)}`)
    isMet &&=
      world.shortage > 0
        ? world.method !== 'level' || sums.coveredShortAccused >= SHORT_ACCUSED_SHARE_MIN * sums.coveredShort
        : sums.coveredHonestAccused <= HONEST_ACCUSED_SHARE_MAX * sums.covered &&
          sums.withSuspect <= TOWNS_WITH_SUSPECT_SHARE_MAX * towns
  }
  return { worlds, isMet }
}
