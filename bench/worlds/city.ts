import { utf8 } from '../../src/base/bytes.ts'
import { Random } from '../../src/base/random.ts'
import { ENROLLERS, STATION_DISPENSERS, type World } from './worlds.ts'

/** One refuel, with the volume that the dispenser declared and the one that the vehicle measured. */
export interface Refuel {
  readonly vehicle: number
  readonly dispenser: number
  readonly declaredMicrolitre: number
  readonly measuredMicrolitre: number
  /** Level of the tank afterwards, as the sensor shows it. */
  readonly levelAfterPpm?: number
}

/** One seeded world: honest dispensers, inspected dispensers, and all refuels in chronological order. */
export interface City {
  readonly fraudulent: ReadonlySet<number>
  readonly inspected: ReadonlySet<number>
  /** Index of the enrolling organization of each vehicle. */
  readonly enrollers: readonly number[]
  readonly refuels: readonly Refuel[]
}

const LITRE = 1_000_000
const DECLARED_MIN = 20 * LITRE
const DECLARED_SPAN = 20 * LITRE
export const TANK_MICROLITRE = 90 * LITRE
/** Range of levels at which sensors saturate, as shares of the tank. */
const FULL_FROM = 0.88
const FULL_SPAN = 0.07
/** Highest level after a refuel that does not fill the tank. */
const PARTIAL_MAX = 0.8
/** Shares of the refuels that fill the tank, at stations where most drivers do so and at others. */
const FILL_UPS = { most: 0.9, few: 0.1 } as const

export function makeCity(name: string, world: World, seed: number): City {
  const chance = new Chance(name, seed)
  const ids = chance.shuffled(Array.from({ length: world.dispensers }, (_, i) => i))
  const bad = Math.round(world.dispensers * world.fraudShare)
  const inspected = Math.round((world.dispensers - bad) * world.inspectedShare)
  const fraudulent = new Set(ids.slice(0, bad))
  const enrollers: number[] = []
  const refuels: Refuel[] = []
  const fakes = Math.round(world.vehicles * world.fakeShare)
  const targets = [...fraudulent]
  for (let vehicle = 0; vehicle < world.vehicles + fakes; vehicle++) {
    const fake = vehicle >= world.vehicles
    enrollers.push(fake ? 0 : vehicle % ENROLLERS)
    const bias = fake ? 0 : chance.normal() * world.vehicleNoise
    const station = chance.random.below(world.dispensers / STATION_DISPENSERS)
    const fullFrom = world.fillUpShare === 0 ? 1 : FULL_FROM + FULL_SPAN * chance.share()
    for (let i = 0; i < world.refuelsPerVehicle; i++) {
      const dispenser = fake ? chance.random.pick(targets) : placeOf(world, chance, station)
      const cheats = !fake && fraudulent.has(dispenser) && chance.random.chance(world.fraudRate)
      const delivered = cheats ? 1 - world.shortage : 1
      const declared = DECLARED_MIN + chance.random.below(DECLARED_SPAN)
      const measured = Math.round(declared * delivered * Math.exp(bias + chance.normal() * world.refuelNoise))
      const refuel = { vehicle, dispenser, declaredMicrolitre: declared, measuredMicrolitre: measured }
      refuels.push(world.fillUpShare === 0 ? refuel : { ...refuel, ...sensed(world, chance, refuel, fullFrom) })
    }
  }
  return {
    fraudulent,
    inspected: new Set(ids.slice(bad, bad + inspected)),
    enrollers,
    refuels: chance.shuffled(refuels),
  }
}

/** Returns the reading of a sensor that saturates at `fullFrom`. */
function sensed(
  { fillUpShare, dispensers }: World,
  chance: Chance,
  { dispenser, declaredMicrolitre, measuredMicrolitre }: Refuel,
  fullFrom: number,
): Pick<Refuel, 'measuredMicrolitre' | 'levelAfterPpm'> {
  const fills = dispenser < fillUpShare * dispensers ? FILL_UPS.most : FILL_UPS.few
  const rise = declaredMicrolitre / TANK_MICROLITRE
  const level = chance.share() < fills ? 1 : rise + chance.share() * (PARTIAL_MAX - rise)
  const missed = Math.max(0, level - fullFrom) * TANK_MICROLITRE
  return {
    measuredMicrolitre: Math.round(measuredMicrolitre - missed),
    levelAfterPpm: Math.round(Math.min(level, fullFrom) * 1_000_000),
  }
}

function placeOf({ singleStation, dispensers }: World, { random }: Chance, station: number): number {
  return singleStation ? station * STATION_DISPENSERS + random.below(STATION_DISPENSERS) : random.below(dispensers)
}

/** The seed includes the name of the world, so that equal seeds of two worlds are independent. */
class Chance {
  readonly random: Random

  constructor(name: string, seed: number) {
    let mixed = seed >>> 0
    for (const byte of utf8(name)) mixed = Math.imul(mixed ^ byte, 0x01000193) >>> 0
    this.random = new Random(mixed)
  }

  /** Returns a uniform value in [0, 1). */
  share(): number {
    return this.random.uint32() / 0x1_0000_0000
  }

  /** Box-Muller transform. */
  normal(): number {
    const radius = Math.sqrt(-2 * Math.log((this.random.uint32() + 1) / 0x1_0000_0000))
    return radius * Math.cos((2 * Math.PI * this.random.uint32()) / 0x1_0000_0000)
  }

  shuffled<T>(list: readonly T[]): T[] {
    const copy = [...list]
    for (let i = copy.length - 1; i > 0; i--) {
      const j = this.random.below(i + 1)
      const moved = copy[i] as T
      copy[i] = copy[j] as T
      copy[j] = moved
    }
    return copy
  }
}
