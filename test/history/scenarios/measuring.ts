import { BRAKE_PARAMETERS, codeHash, ENERGY_PARAMETERS, SPEED_PARAMETERS } from '../../contracts/measuring-support.ts'
import type { Call, Driver } from '../driver.ts'
import { inputsOf } from '../generate/measuring.ts'
import { call, DAY_MS } from '../generate/network.ts'
import { World } from '../generate/world.ts'

const kindOf = (algorithm: string): string => algorithm.slice(0, -2)

const propose = (algorithm: string, parameters: object, more: object = {}): Call =>
  call('measuring.propose', 'maker', {
    software: algorithm,
    version: '1.0.0',
    algorithm,
    codeHash: codeHash(algorithm),
    parameters: { [kindOf(algorithm)]: parameters },
    certificate: 'c',
    ...more,
  })

const measure = (algorithm: string, inputs: object, version = '1.0.0'): Call =>
  call('measuring.measure', 'grid', { system: algorithm, version, inputs: { [kindOf(algorithm)]: inputs } })

const install = (driver: Driver, algorithm: string, parameters: object) =>
  driver.must(
    propose(algorithm, parameters),
    call('measuring.register', 'grid', { system: algorithm, software: algorithm }),
  )

/** Measures the given inputs and 60 generated ones. */
function measureAll(driver: Driver, algorithm: string, parameters: object, inputs: readonly object[]): Promise<void> {
  const world = new World(driver, inputs.length)
  const generated = Array.from({ length: 60 }, () => inputsOf(world, kindOf(algorithm)))
  return driver.aside(async () => {
    await install(driver, algorithm, parameters)
    await driver.block([...inputs, ...generated].map((it) => measure(algorithm, it)))
  })
}

const brake = (left: number, right: number, weightNewton: number, parking: number) => ({
  axles: [{ leftForceNewton: left, rightForceNewton: right, weightNewton }],
  parking: { leftForceNewton: parking, rightForceNewton: 0 },
})

/** Each limit is met exactly and missed by one, and 32,000 N gives ties of the rounding. */
const BRAKES = [
  ...[0, 1].flatMap((less) => [brake(1_000, 800 - less, 10_000, 1_800 - less), brake(2_750, 2_750 - less, 10_000, 0)]),
  ...[196_133, 196_134].map((weight) => brake(50_000, 50_000, weight, 0)),
  ...[8, 24, 40].map((force) => brake(force, 0, 32_000, force)),
  ...[brake(0, 0, 1, 0), brake(0, 0, 1, 1), brake(1, 1, 0, 1), brake(1e7, 1e7, 1, 1e7), brake(1, 0, 1e7, 0)],
]

const speed = (durations: readonly number[], centiKilometrePerHour?: number) => ({
  passages: durations.map((it) => ({ firstNanosecond: 5, secondNanosecond: 5 + it })),
  reference: centiKilometrePerHour === undefined ? undefined : { centiKilometrePerHour },
})

const SPEEDS = [
  ...[9_499, 9_500, 10_500, 10_501].map((reference) => speed([36_000_000], reference)),
  ...[[35_996_400], [1], [1, 0], [-1], [2 ** 53 - 6], [720e9], [240e9], [144e9], [36e6, 40e6]].map((it) =>
    speed(it, 0),
  ),
  // An axle is half of a unit away from the limit, so its rounding decides.
  ...[5_400, 5_401, 5_402, 5_403, 7_000, 7_001, 7_002, 7_003].map((it) => speed([57_600_000, Math.round(3.6e11 / it)])),
]

const energy = (startMs: number, intervalMinutes: number, energyWattHour: readonly number[]) => ({
  startMs,
  intervalMinutes,
  energyWattHour,
})

async function tariffs(driver: Driver): Promise<void> {
  const { bands, offsets, tariffs: prices } = ENERGY_PARAMETERS
  const [first, second] = offsets as [(typeof offsets)[0], (typeof offsets)[0]]
  const week = Array.from({ length: 8 * 24 }, (_, hour) => hour * hour)
  await measureAll(driver, 'energy-1', ENERGY_PARAMETERS, [
    ...[first.fromMs - 3_600_000, first.fromMs, first.fromMs + 1, second.fromMs - DAY_MS].map((it) =>
      energy(it, 60, week),
    ),
    ...[10_000, 30_000, 1, 100, 101].map((it) => energy(first.fromMs, 15, [it])),
  ])
  const halfHour = { ...ENERGY_PARAMETERS, bands: [...bands, { days: 'weekend', fromMinute: 210, tariff: 'high' }] }
  const others = [
    halfHour,
    { ...ENERGY_PARAMETERS, offsets: [{ fromMs: 0, minutes: -30 }] },
    { ...ENERGY_PARAMETERS, offsets: [{ fromMs: 1_800_000, minutes: 0 }] },
  ]
  for (const parameters of others) {
    await driver.aside(async () => {
      await install(driver, 'energy-1', parameters)
      const starts = [DAY_MS - 3_600_000, DAY_MS, second.fromMs]
      await driver.block(starts.flatMap((ms) => [30, 60].map((it) => measure('energy-1', energy(ms, it, week)))))
    })
  }
  const wrong = [
    { tariffs: [...prices, ...prices] },
    { tariffs: prices.slice(1) },
    ...[bands.slice(1), bands.slice(0, 3), [...bands, bands[2]], [...bands, bands[3]]].map((it) => ({ bands: it })),
    ...[
      [first, first],
      [second, first],
    ].map((it) => ({ offsets: it })),
  ]
  await driver.block(wrong.map((it) => propose('energy-1', { ...ENERGY_PARAMETERS, ...it })))
}

async function succession(driver: Driver): Promise<void> {
  await install(driver, 'speed-1', SPEED_PARAMETERS)
  const retirement = (from: string): Call => call('measuring.retire', from, { system: 'operated', reason: 'old' })
  await driver.must(call('measuring.register', 'lab', { system: 'operated', software: 'speed-1', operator: 'grid' }))
  await driver.tryEach(['lab', 'grid', 'inmetro', 'body'].map(retirement))
  const next = { version: '2.0.0', supersedes: '1.0.0', allowedFrom: driver.height + 3 }
  await driver.must(propose('speed-1', SPEED_PARAMETERS, next))
  for (let i = 0; i < 3; i++) await driver.must(...['1.0.0', '2.0.0'].map((it) => measure('speed-1', speed([1e7]), it)))
}

/** The four algorithms at the limits of their rules. The network requires no endorsements. */
export async function measuringScenario(driver: Driver): Promise<void> {
  for (const algorithm of ['brake-1', 'brake-2']) {
    await measureAll(driver, algorithm, { ...BRAKE_PARAMETERS, heavyAboveKilogram: 20_000 }, BRAKES)
  }
  const mpe = { ...SPEED_PARAMETERS.mpe, fixedCentiKilometrePerHour: 500 }
  await measureAll(driver, 'speed-1', { ...SPEED_PARAMETERS, mpe }, SPEEDS)
  await tariffs(driver)
  await succession(driver)
}
