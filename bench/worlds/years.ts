import { type InventedStation, inventStations } from '../../src/apps/fuel/invented/statements.ts'
import type { Refuel } from '../../src/apps/fuel/readers/refuel.ts'
import { monthOf } from '../../src/apps/fuel/surveys/period.ts'
import { sumOf } from '../../src/apps/fuel/surveys/statistics.ts'
import { median } from '../../src/base/median.ts'
import { Random } from '../../src/base/random.ts'
import { rounded } from './report.ts'
import { cityLedger, REGION, report, reportedOf, statementOf, verdictOn, YEAR } from './survey-run.ts'

/** Three years in one town, with monthly reports, inspections and sales. Both versions of the contract get the same refuels. */

const MONTHS = 36
const STATIONS = 150
const FLEETS = 4
const FLEET = { vehicles: 100, refuels: 120, method: 'level', noise: 0.04, habit: 0.004 } as const
const SHORTAGE = 0.08
const VERSIONS = ['1.1.0', '1.2.0'] as const
const WRONG_SHARE_MAX = 0.05

/** Months count from 0. Infinity stands for never. */
interface Life {
  readonly station: InventedStation
  readonly cheatsFrom: number
  /** The new owner is honest. The register names it a month later. */
  readonly soldIn: number
  /** Months with an inspection. The owner does not cheat then, so the station passes. */
  readonly inspectedIn: readonly number[]
}

interface Outcome {
  /** Months in which a station was suspect, and those of them in which it had a new owner, or had never cheated. */
  suspectMonths: number
  wrongMonths: number
  /** Months in which a station cheated, and those after which it was suspect. */
  cheatingMonths: number
  coveredMonths: number
  readonly suspects: Set<Life>
  readonly wrong: Set<Life>
  /** Months from the first fraud to the first suspicion. */
  readonly delays: Map<Life, number>
}

const startMs = (month: number): number => Date.UTC(YEAR, month)

function lifeOf(random: Random, station: InventedStation): Life {
  const cheatsFrom = random.chance(0.15) ? random.below(24) : Number.POSITIVE_INFINITY
  const isCheat = Number.isFinite(cheatsFrom)
  const saleMonth = isCheat ? cheatsFrom + 6 + random.below(12) : random.below(MONTHS)
  const soldIn = random.chance(isCheat ? 0.4 : 0.15) ? saleMonth : Number.POSITIVE_INFINITY
  const first = random.below(15)
  return { station, cheatsFrom, soldIn, inspectedIn: [first, first + 15, first + 30] }
}

const cheatsIn = ({ cheatsFrom, soldIn, inspectedIn }: Life, month: number): boolean =>
  month >= cheatsFrom && month < soldIn && !inspectedIn.includes(month)

function play(version: string, lives: readonly Life[], fleets: readonly (readonly Refuel[])[], outcome: Outcome): void {
  const ledger = cityLedger(
    version,
    lives.map(({ station }) => station),
    fleets.length,
  )
  const since = new Map<string, string>()
  for (let month = 0; month < MONTHS; month++) {
    ledger.timeMs = Date.UTC(YEAR, month, 15)
    for (const {
      station: { id },
      soldIn,
      inspectedIn,
    } of lives) {
      const station = `${REGION}/${id}`
      const stations = [{ id, name: 'New', taxId: `2${id}` }]
      const calls = [
        ...(soldIn === month - 1 ? [ledger.call('authority', 'listStations', { region: REGION, stations })] : []),
        ...(inspectedIn.includes(month)
          ? [ledger.call('authority', 'inspectStation', { station, passed: true }, true)]
          : []),
      ]
      if (calls.length === 0) continue
      ledger.block(calls)
      since.set(station, monthOf(ledger.timeMs))
    }
    if (month < 2) continue
    ledger.timeMs = Date.UTC(YEAR, month + 1, 2)
    const fromMs = startMs(Math.max(0, month - 11))
    const period = { from: monthOf(fromMs), to: monthOf(startMs(month)) }
    for (const [i, all] of fleets.entries()) {
      const refuels = all.filter(({ timeMs }) => timeMs >= fromMs && timeMs < ledger.timeMs)
      report(
        ledger,
        `fleet-${i}`,
        period,
        reportedOf(refuels, period, version === '1.1.0' ? {} : { since: [...since] }),
      )
    }
    for (const life of lives) count(outcome, life, month, verdictOn(ledger, life.station) === 'suspect')
  }
}

function count(outcome: Outcome, life: Life, month: number, isSuspect: boolean): void {
  if (cheatsIn(life, month)) outcome.cheatingMonths += 1
  if (!isSuspect) return
  if (cheatsIn(life, month)) outcome.coveredMonths += 1
  outcome.suspectMonths += 1
  outcome.suspects.add(life)
  if (month < life.cheatsFrom || month >= life.soldIn) {
    outcome.wrongMonths += 1
    outcome.wrong.add(life)
  } else if (!outcome.delays.has(life)) outcome.delays.set(life, month + 1 - life.cheatsFrom)
}

export async function runYears(firstSeed: number, seeds: number) {
  const outcomes = VERSIONS.map((): Outcome => {
    const months = { suspectMonths: 0, wrongMonths: 0, cheatingMonths: 0, coveredMonths: 0 }
    return { ...months, suspects: new Set(), wrong: new Set(), delays: new Map() }
  })
  let cheats = 0
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const random = new Random(seed)
    const stations = inventStations(random, STATIONS, FLEET.habit)
    const lives = new Map(stations.map((station) => [station, lifeOf(random, station)]))
    cheats += sumOf([...lives.values()], ({ cheatsFrom }) => Number(Number.isFinite(cheatsFrom)))
    const shortage = (station: InventedStation, timeMs: number): number => {
      const date = new Date(timeMs)
      return cheatsIn(lives.get(station) as Life, 12 * (date.getUTCFullYear() - YEAR) + date.getUTCMonth())
        ? SHORTAGE
        : 0
    }
    const fleets: (readonly Refuel[])[] = []
    for (let i = 0; i < FLEETS; i++) {
      fleets.push(
        await statementOf(random, stations, {
          ...FLEET,
          name: `F${i}`,
          fromMs: startMs(0),
          untilMs: startMs(MONTHS),
          shortage,
        }),
      )
    }
    for (const [i, version] of VERSIONS.entries()) play(version, [...lives.values()], fleets, outcomes[i] as Outcome)
  }
  const foundByAll = [...(outcomes[0]?.delays.keys() ?? [])].filter((life) =>
    outcomes.every(({ delays }) => delays.has(life)),
  )
  const versions = outcomes.map(({ suspects, wrong, delays, ...months }, i) => ({
    version: VERSIONS[i],
    ...months,
    wrongShare: rounded(months.wrongMonths / months.suspectMonths),
    suspects: suspects.size,
    wrongSuspects: wrong.size,
    cheats,
    found: delays.size,
    medianMonthsUntilFound: median(foundByAll.map((life) => delays.get(life) ?? 0)),
  }))
  return { versions, isMet: (versions.at(-1)?.wrongShare ?? 1) <= WRONG_SHARE_MAX }
}
