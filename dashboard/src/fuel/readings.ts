import type { Anchor, Readings } from '../../../src/contracts/fuel/model.ts'
import {
  fitEffects,
  type HeadRecord,
  heads,
  type Judgement,
  judge,
  lnRatioPpm,
  pages,
  READING_WIDTH,
  readingsOf,
} from '../../../src/contracts/fuel/model.ts'
import { entries } from '../replica.ts'
import type { Dispenser, RegionData } from './region.ts'

const ONE_PPM = 1_000_000

/** One reading: vehicle, organization that enrolled it, ln(measured / declared) in ppm. */
export type Reading = readonly [vehicle: number, organization: number, logRatioPpm: number]

/** The readings of a dispenser since its last inspection. */
export interface Series {
  readonly dispenser: Dispenser
  /** Oldest first. */
  readonly readings: readonly Reading[]
  /** An inspection to assume instead of the recorded one. */
  readonly anchor?: { readonly errorPpm: number; readonly uncertaintyPpm: number }
}

/** Loads the readings of all dispensers in service. */
export function loadReadings({ dispensers }: RegionData): Promise<readonly Series[]> {
  return Promise.all(dispensers.filter(({ status }) => status === 'in-service').map(loadSeries))
}

async function loadSeries(dispenser: Dispenser): Promise<Series> {
  const id = dispenser.dispenser
  const [head] = await entries<HeadRecord>(`fuel/${heads.key(id)}`, 1)
  if (head === undefined) return { dispenser, readings: [] }
  const full = head.value.pages > 0 ? await entries(`fuel/${pages.prefix}${id}/`) : []
  const state = new Map<string, unknown>(full.map(({ key, value }) => [key.slice('fuel/'.length), value]))
  const flat = readingsOf({ get: <T>(key: string) => state.get(key) as T }, id, head.value).flat()
  const readings = Array.from({ length: flat.length / READING_WIDTH }, (_, i) => {
    return flat.slice(i * READING_WIDTH, (i + 1) * READING_WIDTH) as unknown as Reading
  })
  return { dispenser, readings }
}

/**
 * Judges the dispensers that have readings, as the contract does.
 * @param isNext whether this is the next analysis, which continues from the findings of the last one
 */
export function judgeReadings(data: RegionData, all: readonly Series[], isNext: boolean): Judgement {
  const { region, analysis, settings, findings } = data
  const series = all.filter(({ readings }) => readings.length > 0)
  const suspects = series.map(({ dispenser: { dispenser, epoch } }) => {
    return { dispenser, epoch, before: isNext ? findings.get(dispenser) : undefined }
  })
  const anchors = series.flatMap((one, dispenser): Anchor[] => {
    const anchor = one.anchor ?? recordedAnchor(one.dispenser, analysis?.at.timeMs ?? 0)
    if (anchor === undefined) return []
    return [
      { dispenser, errorPpm: lnRatioPpm(ONE_PPM + anchor.errorPpm, ONE_PPM), uncertaintyPpm: anchor.uncertaintyPpm },
    ]
  })
  const { shortMpePpm } = settings.countries.find(({ country }) => country === region.country) ?? { shortMpePpm: 0 }
  return judge(columns(series), suspects, anchors, -lnRatioPpm(ONE_PPM - shortMpePpm, ONE_PPM), settings)
}

export interface Vehicle {
  readonly vehicle: number
  readonly organization: number
  /** How much the vehicle's sensor over-reads, in ppm. */
  readonly errorPpm: number
}

export interface Effects {
  readonly vehicles: readonly Vehicle[]
  /** What an exact sensor would measure, as ln(measured / declared) in ppm, by dispenser. */
  readonly levelsPpm: ReadonlyMap<string, number>
}

/** Estimates the errors of dispensers and vehicles as the contract does. */
export function effectsOf({ settings }: RegionData, all: readonly Series[]): Effects {
  const { votesPerVehicle, organizationSharePpm, readingNoisePpm, vehicleNoisePpm } = settings
  const series = all.filter(({ readings }) => readings.length > 0)
  const nominal = { readingPpm: readingNoisePpm, vehiclePpm: vehicleNoisePpm }
  const fit = fitEffects(columns(series), { votesPerVehicle, organizationSharePpm, nominal })
  // A map iterates in order of first insertion, which is also how `columns` numbers the vehicles.
  const organizations = new Map(
    series.flatMap(({ readings }) => readings.map(([vehicle, organization]) => [vehicle, organization] as const)),
  )
  return {
    vehicles: [...organizations].map(([vehicle, organization], i) => {
      return { vehicle, organization, errorPpm: fit.vehiclesPpm[i] ?? 0 }
    }),
    levelsPpm: new Map(series.map(({ dispenser }, i) => [dispenser.dispenser, fit.effectsPpm[i] ?? 0])),
  }
}

const recordedAnchor = ({ inspection }: Dispenser, timeMs: number): Series['anchor'] =>
  inspection === null || inspection.untilMs <= timeMs ? undefined : inspection

/** Returns the readings as columns, renumbering vehicles and organizations consecutively. */
function columns(series: readonly Series[]): Readings {
  const rows = series.flatMap(({ readings }, dispenser) => readings.map((reading) => [dispenser, ...reading] as const))
  const [vehicle, organization] = [dense(rows.map((row) => row[1])), dense(rows.map((row) => row[2]))]
  return {
    dispensers: series.length,
    vehicles: new Set(vehicle).size,
    organizations: new Set(organization).size,
    dispenser: rows.map((row) => row[0]),
    vehicle,
    organization,
    logRatioPpm: rows.map((row) => row[3]),
  }
}

function dense(numbers: readonly number[]): readonly number[] {
  const order = new Map([...new Set(numbers)].map((number, i) => [number, i]))
  return numbers.map((number) => order.get(number) as number)
}
