import type { SurveyMethod } from '../../src/contracts/index.ts'
import { intervalOf, rounded } from './report.ts'

/** Simulated cities for surveys, and their targets. Relative errors are fractions, so 0.04 is 4 %. */

/**
 * Station counts. A station is covered if three fleets have refuelled there 100 times in total, and accused if it is a
 * lead or a suspect.
 */
export type SurveyOutcome = Readonly<
  Record<
    | 'covered'
    | 'coveredShort'
    | 'coveredFound'
    | 'coveredLeads'
    | 'coveredShortAccused'
    | 'coveredHonestAccused'
    | 'honest'
    | 'marked'
    | 'honestMarked'
    | 'honestLeads'
    | 'suspects',
    number
  >
>

export interface SurveyWorld {
  readonly stations: number
  readonly fleets: number
  readonly vehicles: number
  readonly method: SurveyMethod
  /** Standard deviation of one refuel. */
  readonly noise: number
  /** Standard deviation of a station's bias for all vehicles, and also of each vehicle's own bias there. */
  readonly bias: number
  /** Shortage of every twentieth station. */
  readonly shortage: number
  /** Refuels that a short station cheats on. By default, all. */
  readonly cheats?: 'one-of-four' | 'weekends'
  readonly saturates?: boolean
  /** Gives stations their own clienteles, and sensors random curves. At least this share of a station's refuels fill the tank. */
  readonly fillShareMin?: number
  /** Fleets also refuel at their own pumps, which only their telematics shows. */
  readonly hasDepot?: boolean
  /** Half the drivers of one fleet have 15 % more charged to their cards at every tenth station. */
  readonly driversCheat?: boolean
  /** Fleets that clear all short stations, and accuse every tenth station. */
  readonly liars?: number
  /** Overrides the contract's `leftOut` setting. */
  readonly leftOut?: number
  readonly targets?: {
    readonly sensitivityMin?: number
    readonly falseDiscoveryRateMax?: number
    readonly suspectsMax?: number
    readonly coveredLeadShareMax?: number
  }
}

const CITY = { stations: 2_000, fleets: 12, vehicles: 300 } as const
const LEVEL: SurveyWorld = { ...CITY, method: 'level', noise: 0.04, bias: 0.004, shortage: 0.05 }
const ODOMETER: SurveyWorld = { ...CITY, method: 'odometer', noise: 0.12, bias: 0.02, shortage: 0.1 }
const finds = (sensitivityMin: number) => ({ targets: { sensitivityMin, falseDiscoveryRateMax: 0.05 } })

export const SURVEY_WORLDS: Readonly<Record<string, SurveyWorld>> = {
  level: { ...LEVEL, ...finds(0.85) },
  'small-fraud': { ...LEVEL, shortage: 0.03 },
  counter: { ...LEVEL, method: 'counter', noise: 0.07, shortage: 0.1, ...finds(0.9) },
  depots: {
    ...LEVEL,
    method: 'counter',
    noise: 0.07,
    shortage: 0.1,
    hasDepot: true,
    targets: { falseDiscoveryRateMax: 0.05 },
  },
  odometer: ODOMETER,
  routes: { ...ODOMETER, bias: 0.04, shortage: 0, targets: { suspectsMax: 0, coveredLeadShareMax: 0.02 } },
  'one-dispenser': { ...LEVEL, shortage: 0.1, cheats: 'one-of-four' },
  weekends: { ...LEVEL, shortage: 0.1, cheats: 'weekends' },
  saturated: { ...LEVEL, saturates: true },
  'cheating-drivers': { ...LEVEL, driversCheat: true },
  'one-liar': { ...LEVEL, liars: 1, ...finds(0.75) },
  'two-liars': { ...LEVEL, liars: 2 },
  'two-left-out': { ...LEVEL, liars: 2, leftOut: 2 },
}

const TOWN = { stations: 30, fleets: 4, vehicles: 30, shortage: 0 } as const
const TOWN_LEVEL: SurveyWorld = { ...LEVEL, ...TOWN, fillShareMin: 0.1 }
const TOWN_COUNTER: SurveyWorld = { ...TOWN_LEVEL, method: 'counter', noise: 0.07, fillShareMin: 0.6 }

export const TOWN_WORLDS: Readonly<Record<string, SurveyWorld>> = {
  'level-honest': TOWN_LEVEL,
  'counter-honest': TOWN_COUNTER,
  'odometer-honest': { ...ODOMETER, ...TOWN, fillShareMin: 0.6 },
  'level-short': { ...TOWN_LEVEL, shortage: 0.1 },
  'counter-short': { ...TOWN_COUNTER, shortage: 0.1 },
}

const share = (part: number, whole: number): number => (whole === 0 ? 0 : part / whole)

/** A station is marked if it is suspect. Odometers make no suspects, so in their worlds a lead marks it. */
export function surveyReport({ targets = {} }: SurveyWorld, outcomes: readonly SurveyOutcome[]) {
  const sum = (name: keyof SurveyOutcome): number => outcomes.reduce((total, outcome) => total + outcome[name], 0)
  const counts = Object.fromEntries(
    Object.keys(outcomes[0] ?? {}).map((name) => [name, sum(name as keyof SurveyOutcome)]),
  )
  const rates = {
    sensitivity: (it: SurveyOutcome) => share(it.coveredFound, it.coveredShort),
    specificity: (it: SurveyOutcome) => 1 - share(it.honestMarked, it.honest),
    falseDiscoveryRate: (it: SurveyOutcome) => share(it.honestMarked, it.marked),
  }
  const all = counts as unknown as SurveyOutcome
  const figures = {
    sensitivity: rounded(rates.sensitivity(all)),
    specificity: rounded(rates.specificity(all)),
    falseDiscoveryRate: rounded(rates.falseDiscoveryRate(all)),
    coveredLeadShare: rounded(share(all.coveredLeads, all.covered)),
    suspects: all.suspects,
  }
  const {
    sensitivityMin = 0,
    falseDiscoveryRateMax = 1,
    suspectsMax = Number.POSITIVE_INFINITY,
    coveredLeadShareMax = 1,
  } = targets
  const checks = [
    [figures.sensitivity >= sensitivityMin, `sensitivity ${figures.sensitivity}, at least ${sensitivityMin} is asked`],
    [figures.falseDiscoveryRate <= falseDiscoveryRateMax, `falseDiscoveryRate above ${falseDiscoveryRateMax}`],
    [figures.suspects <= suspectsMax, `more than ${suspectsMax} suspects`],
    [figures.coveredLeadShare <= coveredLeadShareMax, `coveredLeadShare above ${coveredLeadShareMax}`],
  ] as const
  return {
    ...figures,
    // Fleets report whole periods, so detection cannot be attributed to a single refuel.
    meanRefuelsToDetection: null,
    counts: all,
    seeds: outcomes.length,
    intervals: Object.fromEntries(Object.entries(rates).map(([name, rate]) => [name, intervalOf(outcomes.map(rate))])),
    missed: checks.filter(([isMet]) => !isMet).map(([, text]) => text),
  }
}

export type SurveyReport = ReturnType<typeof surveyReport>

export const surveyTable = (worlds: Readonly<Record<string, SurveyReport>>): string[][] => [
  ['world', 'covered fraud found', 'honest among the marked', 'honest leads', 'covered leads', 'targets'],
  ...Object.entries(worlds).map(([name, { counts, missed }]) => [
    name,
    `${counts.coveredFound} of ${counts.coveredShort}`,
    `${counts.honestMarked} of ${counts.marked}`,
    `${counts.honestLeads} of ${counts.honest}`,
    `${counts.coveredLeads} of ${counts.covered}`,
    SURVEY_WORLDS[name]?.targets === undefined ? 'none' : missed.length === 0 ? 'met' : 'missed',
  ]),
]
