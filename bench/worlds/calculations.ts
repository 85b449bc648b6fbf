import { sumOf } from '../../src/apps/surveys/statistics.js'
import { CALCULATIONS } from '../../src/apps/surveys/survey.js'
import { say } from '../../src/cli/output.js'
import { rounded } from './report.js'
import { inventCity, judgeCity } from './survey-run.js'
import { SURVEY_WORLDS, type SurveyOutcome, type SurveyWorld, TOWN_WORLDS } from './survey-worlds.js'

/** Runs the first and the current calculation on the same statements. */

type Sums = Record<keyof SurveyOutcome | 'withSuspect', number>
type Compared = Readonly<Record<'first' | 'current', Sums>> & { readonly seeds: number }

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
  const first: SurveyOutcome[] = []
  const current: SurveyOutcome[] = []
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const city = await inventCity(world, seed)
    first.push(judgeCity(world, city, false, CALCULATIONS.fleet))
    current.push(judgeCity(world, city, false, CALCULATIONS.adjusted))
  }
  const compared = { seeds, first: sumsOf(first), current: sumsOf(current) }
  say(`${name}: ${JSON.stringify(compared)}`)
  return compared
}

/** Honest towns with levels are the hardest case, so the other worlds get only a quarter of the seeds. */
export async function runTowns(firstSeed: number, seeds: number) {
  const worlds: Record<string, Compared> = {}
  let isMet = true
  for (const [name, world] of Object.entries(TOWN_WORLDS)) {
    const compared = await compare(name, world, firstSeed, name === 'level-honest' ? seeds : Math.ceil(seeds / 4))
    worlds[name] = compared
    const { covered, coveredShort, coveredShortAccused, coveredHonestAccused, withSuspect } = compared.current
    isMet &&=
      world.shortage > 0
        ? world.method !== 'level' || coveredShortAccused >= SHORT_ACCUSED_SHARE_MIN * coveredShort
        : coveredHonestAccused <= HONEST_ACCUSED_SHARE_MAX * covered &&
          withSuspect <= TOWNS_WITH_SUSPECT_SHARE_MAX * compared.seeds
  }
  return { worlds, isMet }
}

/** Each world gets its own seeds, so that the sum does not count the same stations again and again. */
export async function runCalculations(firstSeed: number, seeds: number) {
  const worlds: Record<string, Compared> = {}
  for (const [i, [name, world]] of Object.entries(SURVEY_WORLDS).entries()) {
    worlds[name] = await compare(name, world, firstSeed + i * seeds, seeds)
  }
  const all = Object.values(worlds)
  const sensitivityOf = (which: 'first' | 'current'): number =>
    rounded(sumOf(all, (it) => it[which].coveredFound) / sumOf(all, (it) => it[which].coveredShort))
  const sensitivity = { first: sensitivityOf('first'), current: sensitivityOf('current') }
  return { worlds, sensitivity, isMet: sensitivity.first - sensitivity.current <= SENSITIVITY_LOSS_MAX }
}
