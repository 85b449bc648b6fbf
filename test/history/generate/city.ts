import { LITRE, refuel } from './fuel.ts'
import { call, DAY_MS, enact, keyAt, settingsChange } from './network.ts'
import type { World } from './world.ts'

export interface City {
  readonly region: string
  readonly dispensers: number
  readonly vehicles: number
  /** In each round, every vehicle refuels once, and the region is analysed. */
  readonly rounds: number
  /** Standard deviation of a reading. */
  readonly noisePpm: number
}

const ENROLLERS = ['club', 'fleet', 'taxi', 'rival']

/** Is close to a normal distribution, and the same on every platform. */
const normal = (world: World, deviation: number): number =>
  Math.trunc(((world.below(2_001) + world.below(2_001) + world.below(2_001) - 3_000) * deviation) / 1_000)

/** Settings that change the statistics, each with its range. */
const STATISTICS: Readonly<Record<string, readonly [number, number]>> = {
  votesPerVehicle: [1, 3],
  organizationSharePpm: [100_000, 900_000],
  vehiclesMin: [1, 12],
  organizationsMin: [1, 4],
  readingNoisePpm: [3_000, 200_000],
  vehicleNoisePpm: [3_000, 200_000],
  conformingSpreadPpm: [0, 10_000],
  fraudSharePpm: [1_000, 500_000],
  priorDispensers: [1, 40],
  sequentialRatePpm: [100, 200_000],
  posteriorRatePpm: [100, 200_000],
  cusumMilli: [1_000, 20_000],
  soundMilli: [500, 5_000],
  soundShortagePpm: [1_000, 100_000],
}

/** Lets vehicles refuel in a region with fraud, with one organization that lies, and with inspections. */
export async function runCity(world: World, city: City): Promise<void> {
  const { driver } = world
  const { region } = city
  const errors = Array.from({ length: city.dispensers }, (_, i) =>
    i % 3 === 2 ? -world.between(10_000, 120_000) : world.between(-2_500, 2_500),
  )
  const biases = Array.from({ length: city.vehicles }, () => normal(world, city.noisePpm / 2))
  const [pump, car] = [(i: number) => `${region}-pump-${i}`, (i: number) => `${region}-car-${i}`]
  const inspection = (i: number) => {
    const errorPpm = errors[i] ?? 0
    const found = {
      errorPpm,
      uncertaintyPpm: world.mostly(world.between(100, 2_000), 1, 50_000),
      passed: errorPpm >= -3_000,
    }
    return call('fuel.inspect', 'watch', { dispenser: pump(i), ...found, untilMs: driver.timeMs + 300 * DAY_MS })
  }
  const analysis = call('fuel.analyse', 'watch', { region })
  const tank = { tankMicrolitre: 70 * LITRE, sensorClass: 'obd', key: keyAt('ed25519', 0).key }
  await driver.must(
    call('fuel.openRegion', 'watch', { region, country: 'br' }),
    call('fuel.registerStation', 'oil', { station: region, region }),
    ...errors.map((_, i) => call('fuel.registerDispenser', 'oil', { dispenser: pump(i), station: region })),
    ...biases.map((_, i) => call('fuel.registerVehicle', ENROLLERS[i % 4] as string, { vehicle: car(i), ...tank })),
    ...errors.flatMap((_, i) => (i % 6 < 2 ? [inspection(i)] : [])),
  )
  for (let round = 0; round < city.rounds; round++) {
    const refuels = biases.flatMap((bias, vehicle) => {
      if (driver.get(`fuel/vehicles/${car(vehicle)}`) === undefined) return []
      const at = world.mostly(world.below(city.dispensers), vehicle % city.dispensers)
      const lie = vehicle % 4 === 3 && at % 6 === 3 ? -250_000 : 0
      const ppm = (errors[at] ?? 0) + bias + lie + normal(world, world.chance(0.05) ? 4 * city.noisePpm : city.noisePpm)
      return refuel(driver, car(vehicle), pump(at), 30 * LITRE, { volumeMicrolitre: 30 * (LITRE + ppm) }).calls
    })
    await driver.block(refuels)
    driver.timeMs += world.mostly(7, 3) * DAY_MS
    await driver.aside(async () => {
      const chosen = Object.entries(STATISTICS).map(([name, [least, most]]) => [
        name,
        world.pick([least, most, world.between(least, most)]),
      ])
      await enact(driver, settingsChange(driver, 'fuel', Object.fromEntries(chosen)))
      await driver.must(analysis)
    })
    await driver.must(analysis)
    await driver.ask('fuel.ranking', { region })
    await driver.ask('fuel.verdict', { dispenser: pump(world.below(city.dispensers)) })
    await driver.aside(async () => {
      driver.timeMs += DAY_MS
      await driver.block([inspection(world.below(city.dispensers)), inspection(world.below(city.dispensers)), analysis])
    })
  }
}
