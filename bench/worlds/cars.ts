import { type InventedStation, inventStations, normal, uniform } from '../../src/apps/fuel/invented/statements.ts'
import type { Random } from '../../src/base/random.ts'
import { DAY_MS } from '../../src/base/units.ts'

/** Private cars whose tanks conserve fuel, and whose gauges stop below full. Volumes are shares of a tank. */

/** What sets a station or a pump apart. */
export interface Quirks {
  /** Share of the billed volume that is not delivered. */
  readonly shortage?: number
  /** How much fuller than usual a full tank gets. */
  readonly fuller?: number
  /** Offset of the gauge on a slope. */
  readonly tilt?: number
}

interface Pump extends Required<Quirks> {
  readonly number: string
  readonly bias: number
}

export interface Forecourt extends InventedStation {
  readonly pumps: readonly Pump[]
  /** ln(km per litre on the way here / usual km per litre) */
  readonly route: number
}

export interface Club {
  readonly members: number
  readonly fromMs: number
  readonly withoutOdometers?: boolean
  /** So many members always visit this pump, inflate its bills, and shorten the adjoining trips to cut its credit. */
  readonly liars?: { readonly count: number; readonly station: Forecourt; readonly pump: string }
}

const PUMPS = 4
const REFUELS = 48
const SHARES = { usualStation: 0.8, favouritePump: 0.4, numbered: 0.8, full: 0.92, logged: 0.7 } as const
/** Standard deviations of the distance per litre, as in 1,816 real refuels, and of one gauge reading. */
const NOISE = { distance: 0.069, gauge: 0.015 } as const
const LIE = 0.15
const TITLES = 'member,vehicle,date,product,litres,full,odometer,level before,level after,station id,pump'

const between = (random: Random, low: number, high: number): number => low + (high - low) * uniform(random)

/** @param quirks by station id, or by `STATION/PUMP` */
export function inventForecourts(random: Random, count: number, quirks: Readonly<Record<string, Quirks>>): Forecourt[] {
  return inventStations(random, count, 0.003).map((station) => {
    const [fuller, tilt] = [0.005 * normal(random), 0.005 * normal(random)]
    const pumps = Array.from({ length: PUMPS }, (_, i): Pump => {
      const own = { ...quirks[station.id], ...quirks[`${station.id}/${i + 1}`] }
      return {
        number: String(i + 1),
        shortage: own.shortage ?? 0,
        bias: station.bias + 0.002 * normal(random),
        fuller: fuller + (own.fuller ?? 0) + 0.005 * normal(random),
        tilt: tilt + (own.tilt ?? 0) + 0.003 * normal(random),
      }
    })
    return { ...station, pumps, route: 0.02 * normal(random) }
  })
}

/** Returns a club's pool for one year, as CSV. */
export function clubPool(random: Random, town: readonly Forecourt[], club: Club): string {
  const members = Array.from({ length: club.members }, (_, i) => memberRows(random, town, club, i))
  return [TITLES, ...members.flat()].join('\n')
}

function memberRows(random: Random, town: readonly Forecourt[], club: Club, index: number): string[] {
  const lie = index < (club.liars?.count ?? 0) ? club.liars : undefined
  const [tankLitres, kmPerLitre] = [between(random, 45, 60), 14 * Math.exp(0.15 * normal(random))]
  const [stop, curve, lowLevel] = [between(random, 0.9, 0.97), 0.03 * normal(random), between(random, 0.15, 0.35)]
  const usual = Array.from({ length: 1 + random.below(3) }, () => random.pick(town))
  if (lie !== undefined) usual.push(lie.station)
  const favourite = random.below(PUMPS)
  const gauge = (level: number): string => {
    const share = Math.min(1, (level + NOISE.gauge * normal(random)) / stop)
    // OBD reports the level in steps of 1/255.
    return (Math.max(1, Math.round(232 * (share + curve * Math.sin(Math.PI * share)))) / 2.55).toFixed(2)
  }
  let [fuel, odometer, followsLie] = [1, between(random, 10_000, 100_000), false]
  return Array.from({ length: REFUELS }, (_, i) => {
    const station = random.pick(random.chance(SHARES.usualStation) ? usual : town)
    const isLie = station === lie?.station
    const chosen = random.chance(SHARES.favouritePump) ? favourite : random.below(PUMPS)
    const pump = station.pumps[isLie ? Number(lie.pump) - 1 : chosen] as Pump
    const before = Math.max(0.04, Math.min(fuel - 0.15, lowLevel + 0.09 * normal(random)))
    const km = (fuel - before) * tankLitres * kmPerLitre * Math.exp(station.route + NOISE.distance * normal(random))
    odometer += km * (isLie || followsLie ? 1 - LIE : 1)
    followsLie = isLie
    const isFull = random.chance(SHARES.full)
    fuel = isFull ? 1 + pump.fuller + 0.01 * normal(random) : before + (1 - before) * between(random, 0.4, 0.7)
    const billed = ((fuel - before) * tankLitres * Math.exp(-pump.bias)) / (1 - pump.shortage)
    const timeMs = club.fromMs + (7.5 * i + between(random, 0, 5)) * DAY_MS
    return [
      `m${index}`,
      `m${index}`,
      new Date(timeMs).toISOString().slice(0, 16).replace('T', ' '),
      'gasoline',
      (billed * (isLie ? 1 + LIE : 1)).toFixed(2),
      isFull ? 'yes' : 'no',
      club.withoutOdometers ? '' : odometer.toFixed(0),
      ...(random.chance(SHARES.logged) ? [gauge(before + pump.tilt), gauge(fuel + pump.tilt)] : ['', '']),
      station.id,
      isLie || random.chance(SHARES.numbered) ? pump.number : '',
    ].join()
  })
}
