import { inventStations } from '../../src/apps/fuel/invented/statements.ts'
import type { Refuel } from '../../src/apps/fuel/readers/refuel.ts'
import { CURRENT_CALCULATION, surveyRefuels } from '../../src/apps/fuel/surveys/survey.ts'
import { Random } from '../../src/base/random.ts'
import { say } from '../../src/cli/output.ts'
import type { SurveyMethod } from '../../src/contracts/index.ts'
import { HABIT_STATIONS, HABITS, type Habit, habitStatement } from './habits.ts'
import { cityLedger, readTexts, report, reportedOf, verdictOn, YEAR } from './survey-run.ts'

/** Compares the current calculation with the one before in towns where refuelling habits mimic a shortage. */

interface HabitWorld {
  readonly habit: Habit
  readonly methods: readonly SurveyMethod[]
  readonly targets?: {
    readonly accusedShareMax: number
    readonly suspectsMax?: number
    readonly foundShareMin?: number
  }
}

const FLEETS = 2
const SHORTAGE = 0.1
const PERIOD = { from: `${YEAR}-01`, to: `${YEAR}-12` }
const WITH_BALANCE = { accusedShareMax: 0.01, suspectsMax: 0 }
const LEVELS_ALONE = { accusedShareMax: 0.02 }
const SENSITIVE = { ...WITH_BALANCE, foundShareMin: 0.9 }

const WORLDS: Readonly<Record<string, HabitWorld>> = {
  'card-limit': { habit: HABITS.cardLimit, methods: ['counter'], targets: SENSITIVE },
  slope: { habit: HABITS.slope, methods: ['level', 'counter'], targets: SENSITIVE },
  'slope-odometer': { habit: HABITS.slope, methods: ['level', 'odometer'], targets: WITH_BALANCE },
  'new-tanks': { habit: HABITS.newTanks, methods: ['level'], targets: SENSITIVE },
  'fills-both': { habit: HABITS.randomFills, methods: ['level', 'counter'], targets: WITH_BALANCE },
  'fills-level-odometer': { habit: HABITS.randomFills, methods: ['level', 'odometer'], targets: WITH_BALANCE },
  'fills-level': { habit: HABITS.randomFills, methods: ['level'], targets: LEVELS_ALONE },
  'fills-counter': { habit: HABITS.randomFills, methods: ['counter'] },
  'fills-odometer': { habit: HABITS.randomFills, methods: ['odometer'] },
  'amounts-both': { habit: HABITS.randomAmounts, methods: ['level', 'counter'], targets: WITH_BALANCE },
  'amounts-level-odometer': { habit: HABITS.randomAmounts, methods: ['level', 'odometer'], targets: WITH_BALANCE },
  'amounts-level': { habit: HABITS.randomAmounts, methods: ['level'], targets: LEVELS_ALONE },
}

/**
 * Counts the honest stations that two fleets' reports accuse on the ledger, as leads or suspects. `found` counts the towns
 * in which a single fleet's survey finds a station that is really short.
 */
async function runWorld({ habit, methods }: HabitWorld, firstSeed: number, seeds: number) {
  const counts = { previous: { accused: 0, suspects: 0, found: 0 }, current: { accused: 0, suspects: 0, found: 0 } }
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const random = new Random(seed)
    const stations = inventStations(random, HABIT_STATIONS, 0.003)
    const fleet = { fromMs: Date.UTC(YEAR, 0), visits: habit(random), methods }
    const statement = (shortage: number) => readTexts([habitStatement(random, stations, { ...fleet, shortage })])
    const honest: (readonly Refuel[])[] = []
    for (let i = 0; i < FLEETS; i++) honest.push(await statement(0))
    const cheated = await statement(SHORTAGE)
    for (const name of ['previous', 'current'] as const) {
      const calculation = name === 'current' ? CURRENT_CALCULATION : CURRENT_CALCULATION - 1
      const ledger = cityLedger('1.2.0', stations, FLEETS)
      ledger.timeMs = Date.UTC(YEAR + 1, 0, 2)
      for (const [i, refuels] of honest.entries()) {
        report(ledger, `fleet-${i}`, PERIOD, reportedOf(refuels, PERIOD, { since: [], calculation }))
      }
      const verdicts = stations.map((it) => verdictOn(ledger, it))
      counts[name].accused += verdicts.filter((it) => it !== 'inconclusive').length
      counts[name].suspects += verdicts.filter((it) => it === 'suspect').length
      const { results } = surveyRefuels(cheated, PERIOD, { calculation })
      if (results.some(({ place, verdict }) => place.id === stations[0]?.id && verdict === 'lead'))
        counts[name].found += 1
    }
  }
  return { honest: seeds * HABIT_STATIONS, ...counts }
}

export async function runBalances(firstSeed: number, seeds: number) {
  const worlds: Record<string, Awaited<ReturnType<typeof runWorld>>> = {}
  let isMet = true
  for (const [name, world] of Object.entries(WORLDS)) {
    const counts = await runWorld(world, firstSeed, seeds)
    worlds[name] = counts
    say(`${name}: ${JSON.stringify(counts)}`)
    isMet &&= counts.current.accused <= counts.previous.accused
    if (world.targets === undefined) continue
    const { accusedShareMax, suspectsMax = counts.honest, foundShareMin = 0 } = world.targets
    const { accused, suspects, found } = counts.current
    isMet &&= accused <= accusedShareMax * counts.honest && suspects <= suspectsMax && found >= foundShareMin * seeds
  }
  return { worlds, isMet }
}
