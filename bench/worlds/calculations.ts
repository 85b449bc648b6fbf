import { sumOf } from '../../src/apps/surveys/statistics.js'
import { CALCULATIONS } from '../../src/apps/surveys/survey.js'
import { say } from '../../src/cli/output.js'
import { rounded } from './report.js'
import { inventCity, judgeCity, runSurveyWorld } from './survey-run.js'
import { SURVEY_WORLDS, type SurveyOutcome, type SurveyWorld, TOWN_WORLDS } from './survey-worlds.js'

/** The targets of the current calculation: few honest stations accused in towns, and little sensitivity lost in cities. */

type Sums = Record<keyof SurveyOutcome | 'withSuspect', number>
type Compared = Readonly<Record<'previous' | 'current', Sums>> & { readonly seeds: number }

const HONEST_ACCUSED_SHARE_MAX = 0.01
const TOWNS_WITH_SUSPECT_SHARE_MAX = 0.01
const SHORT_ACCUSED_SHARE_MIN = 0.7
const SENSITIVITY_LOSS_MAX = 0.05

function sumsOf(outcomes: readonly SurveyOutcome[]): Sums {
  const names = Object.keys(outcomes[0] ?? {}) as (keyof SurveyOutcome)[]
  const sums = Object.fromEntries(names.map((name) => [name, sumOf(outcomes, (it) => it[name])])) as SurveyOutcome
  return { ...sums, withSuspect: outcomes.filter(({ suspects }) => suspects > 0).length }
}

async function compare(name: string, world: SurveyWorld, firstSeed: number, seeds: number): Promise<Compared> {
  const previous: SurveyOutcome[] = []
  const current: SurveyOutcome[] = []
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const city = await inventCity(world, seed)
    previous.push(judgeCity(world, city, false, CALCULATIONS.adjusted))
    current.push(judgeCity(world, city, false, CALCULATIONS.balanced))
  }
  const compared = { seeds, previous: sumsOf(previous), current: sumsOf(current) }
  say(`${name}: ${JSON.stringify(compared)}`)
  return compared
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

/** Each world gets its own seeds, so that the sum does not count the same stations again and again. */
export async function runCalculations(firstSeed: number, seeds: number) {
  const worlds: Record<string, Compared> = {}
  for (const [i, [name, world]] of Object.entries(SURVEY_WORLDS).entries()) {
    worlds[name] = await compare(name, world, firstSeed + i * seeds, seeds)
  }
  // The credit for saturated sensors gives up sensitivity on purpose.
  const all = Object.entries(worlds).flatMap(([name, it]) => (SURVEY_WORLDS[name]?.saturates ? [] : it))
  const sensitivityOf = (which: 'previous' | 'current'): number =>
    rounded(sumOf(all, (it) => it[which].coveredFound) / sumOf(all, (it) => it[which].coveredShort))
  const sensitivity = { previous: sensitivityOf('previous'), current: sensitivityOf('current') }
  return { worlds, sensitivity, isMet: sensitivity.previous - sensitivity.current <= SENSITIVITY_LOSS_MAX }
}
