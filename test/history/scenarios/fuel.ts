import type { DispenserFinding } from '../../../src/contracts/fuel/records.ts'
import type { Driver } from '../driver.ts'
import { runCity } from '../generate/city.ts'
import { LITRE, refuel } from '../generate/fuel.ts'
import { hasSurveys } from '../generate/generate.ts'
import { call, DAY_MS, enact, keyAt, settingsChange } from '../generate/network.ts'
import { withdrawsInspections } from '../generate/surveys.ts'
import { World } from '../generate/world.ts'
import { fuelSurveys } from './fuel-surveys.ts'
import { admit } from './governance.ts'
import { enliven } from './pki-limits.ts'

const vehicle = (id: string, from = 'club', tankMicrolitre = 60 * LITRE + 7) =>
  call('fuel.registerVehicle', from, { vehicle: id, tankMicrolitre, sensorClass: 'can', key: keyAt('ed25519', 0).key })

const inspection = (driver: Driver, dispenser: string, more: object = {}) =>
  call('fuel.inspect', 'watch', {
    dispenser,
    errorPpm: 0,
    uncertaintyPpm: 500,
    passed: true,
    untilMs: driver.timeMs + DAY_MS,
    ...more,
  })

const ANALYSIS = call('fuel.analyse', 'watch', { region: 'r' })

async function bounds(driver: Driver): Promise<void> {
  const most = 66 * LITRE + 7
  const usual = 30 * LITRE
  const cases = [
    ...[0, 1, 5 * LITRE - 1, 5 * LITRE, most, most + 1].flatMap((volume) => [
      refuel(driver, 'car', 'd0', volume, { volumeMicrolitre: usual }),
      refuel(driver, 'car', 'd0', usual, { volumeMicrolitre: volume }),
    ]),
    ...[{ samples: 30 }, { samples: 31 }, { levelAfterPpm: 850_000 }, { levelAfterPpm: 850_001 }].map((reading) =>
      refuel(driver, 'car', 'd0', usual, reading),
    ),
  ]
  for (const { calls } of cases) await driver.aside(() => driver.block(calls))
  // The version that withdraws inspections also has a new limit for Brazil.
  const shortages = withdrawsInspections(driver) ? [-5_001, -5_000] : [-3_001, -3_000]
  for (const errorPpm of [...shortages, 5_000, 5_001]) {
    await driver.tryEach([true, false].map((passed) => inspection(driver, 'd0', { errorPpm, passed })))
  }
  for (const ms of [0, 366 * DAY_MS]) {
    const atMs = driver.timeMs + 1_000
    await driver.tryAround(atMs, inspection(driver, 'd0', { untilMs: atMs + ms }))
  }
}

async function deadlines(driver: Driver): Promise<void> {
  const next = () => refuel(driver, 'car', 'd0', 30 * LITRE, {}).calls
  const [commit, declare, reveal] = next()
  await driver.tryAround((driver.get('fuel/vehicles/car') as { keyUntilMs: number }).keyUntilMs, commit)
  const committedMs = driver.timeMs
  await driver.must(commit)
  await driver.tryAround(committedMs + 3_600_000, declare)
  await driver.tryAround(committedMs + 3_600_000 + DAY_MS, next()[0])
  await driver.must(declare)
  await driver.tryAround(committedMs + 1_000 + DAY_MS, reveal)
  await driver.aside(() => driver.block([inspection(driver, 'd0'), reveal]))
  await driver.aside(() => driver.block([...next().slice(0, 2), inspection(driver, 'd0'), next()[2]]))
  for (let i = 0; i < 4; i++) await driver.block([next()[0]])
  const untilMs = driver.timeMs + DAY_MS
  await driver.must(inspection(driver, 'd0'))
  await driver.must(reveal, ...refuel(driver, 'van', 'd0', 30 * LITRE, {}).calls)
  await driver.tryAround(untilMs, ANALYSIS)
  await driver.must(ANALYSIS)
  await driver.tryAround(driver.timeMs + 59_000, ANALYSIS)
}

async function windows(driver: Driver): Promise<void> {
  const at = (dispenser: string) => refuel(driver, 'car', dispenser, 30 * LITRE, {}).calls
  for (let i = 0; i < 33; i++) await driver.must(...at(`d${i}`))
  await driver.must(...at('d0'))
  driver.timeMs = (Math.trunc(driver.timeMs / (7 * DAY_MS)) + 1) * 7 * DAY_MS - 1
  const [commit, declare, reveal] = at('d40')
  await driver.must(commit, declare)
  driver.timeMs -= 999
  await driver.must(...at('d0'), reveal)
}

/** Fills more pages of readings than a dispenser keeps. */
async function pages(driver: Driver): Promise<void> {
  await enact(driver, settingsChange(driver, 'fuel', { windowMs: 1_000, analysisMs: 1_000 }))
  const cars = Array.from({ length: 20 }, (_, i) => `c${i}`)
  await driver.must(inspection(driver, 'd0'), ...cars.map((id, i) => vehicle(id, ['club', 'fleet', 'taxi'][i % 3])))
  for (let round = 0; round < 28; round++) {
    const read = (i: number) => ({ volumeMicrolitre: 30 * LITRE + 10_000 * ((7 * i + 13 * round) % 50) })
    await driver.must(...cars.flatMap((id, i) => refuel(driver, id, 'd0', 30 * LITRE, read(i)).calls), ANALYSIS)
  }
}

/** Two dispensers with the same readings tie in every order. An inspection then clears one of them. */
async function twins(driver: Driver): Promise<void> {
  const cars = Array.from({ length: 12 }, (_, i) => `c${i}`)
  await driver.must(inspection(driver, 'd0'), ...cars.map((id, i) => vehicle(id, ['club', 'fleet', 'taxi'][i % 3])))
  for (const [dispenser, litres] of Object.entries({ d0: 30, d2: 24, d1: 24 })) {
    const read = { volumeMicrolitre: litres * LITRE }
    await driver.must(...cars.flatMap((id) => refuel(driver, id, dispenser, 30 * LITRE, read).calls))
  }
  await driver.must(ANALYSIS)
  await driver.ask('fuel.ranking', { region: 'r' })
  await driver.must(inspection(driver, 'd1'), inspection(driver, 'd2', { errorPpm: -200_000, passed: false }))
}

/** One dispenser with readings as far apart as possible, and an inspection without uncertainty. */
async function lone(driver: Driver): Promise<void> {
  const cars = Array.from({ length: 12 }, (_, i) => `c${i}`)
  await driver.must(
    call('fuel.openRegion', 'watch', { region: 'lone', country: 'eu' }),
    call('fuel.registerStation', 'oil', { station: 'lone', region: 'lone' }),
    call('fuel.registerDispenser', 'oil', { dispenser: 'lone', station: 'lone' }),
    inspection(driver, 'lone', { uncertaintyPpm: 1, untilMs: driver.timeMs + 99 * DAY_MS }),
    ...cars.map((id, i) => vehicle(id, ['club', 'fleet', 'taxi'][i % 3])),
  )
  await enact(driver, settingsChange(driver, 'fuel', { readingNoisePpm: 200_000, vehicleNoisePpm: 200_000 }))
  for (const litres of [15, 60, 15]) {
    const read = { volumeMicrolitre: litres * LITRE }
    driver.timeMs += 7 * DAY_MS
    await driver.must(...cars.flatMap((id) => refuel(driver, id, 'lone', 30 * LITRE, read).calls))
    await driver.must(call('fuel.analyse', 'watch', { region: 'lone' }))
  }
}

/** Repeats the last analysis of a city with each threshold exactly at a value that it found, and next to it. */
async function thresholds(driver: Driver, region: string): Promise<void> {
  const { findings = [] } = driver.get<{ findings: DispenserFinding[] }>(`fuel/findings/${region}/00`) ?? {}
  const judged = findings.filter(({ information }) => information > 0)
  const ranked = judged.toSorted((a, b) => b.eValueMilli - a.eValueMilli)
  const sums = judged
    .map(({ conformingPpm }) => conformingPpm)
    .sort((a, b) => a - b)
    .map((_, k, all) => all.slice(0, k + 1).reduce((sum, value) => sum + value) / (k + 1))
  const soundOf = ({ errorPpm, deviationPpm }: DispenserFinding) =>
    (2e7 * ((errorPpm ?? 0) + 1e4)) / (deviationPpm ?? 1) ** 2
  const rateOf = (milli: number, k: number) => (1e6 * judged.length * Math.exp(-(milli + 0.5) / 1_000)) / (k + 1)
  const values: readonly (readonly [name: string, least: number, most: number, found: number[]])[] = [
    ['cusumMilli', 1_000, 100_000, judged.map(({ cusumMilli }) => cusumMilli)],
    ['soundMilli', 500, 100_000, judged.map(soundOf)],
    ['posteriorRatePpm', 100, 200_000, sums],
    ['sequentialRatePpm', 100, 200_000, ranked.map(({ eValueMilli }, k) => rateOf(eValueMilli, k))],
  ]
  driver.timeMs += 60_000
  for (const [name, least, most, found] of values) {
    const near = found.flatMap((value) => [-1, 0, 1].map((more) => Math.trunc(value) + more))
    for (const value of near.filter((it) => it >= least && it <= most).slice(0, 9)) {
      await driver.aside(async () => {
        await enact(driver, settingsChange(driver, 'fuel', { [name]: value }))
        await driver.must(call('fuel.analyse', 'watch', { region }))
      })
    }
  }
}

async function registers(driver: Driver): Promise<void> {
  await driver.must(...enliven('modem', keyAt('p256', 1), { usages: ['tls'] }))
  await driver.block([call('fuel.registerDispenser', 'oil', { dispenser: 'd', station: 's', instrument: 'modem' })])
  await driver.block([call('fuel.registerDispenser', 'oil', { dispenser: 'one-more', station: 's' })])
  await driver.must(ANALYSIS)
  await driver.ask('fuel.ranking', { region: 'r' })
  await driver.ask('fuel.station', { station: 's' })
  await admit(driver, 64)
  await driver.block(Array.from({ length: 64 }, (_, i) => vehicle(`v${i}`, `o${i}`)))
  await enact(
    driver,
    settingsChange(driver, 'fuel', { countries: [{ country: 'eu', overMpePpm: 100, shortMpePpm: 100 }] }),
  )
  await driver.block([ANALYSIS, inspection(driver, 'd0')])
}

const CITIES = [
  { region: 'large', dispensers: 16, vehicles: 72, rounds: 10, noisePpm: 30_000 },
  { region: 'precise', dispensers: 6, vehicles: 24, rounds: 10, noisePpm: 1_000 },
  { region: 'noisy', dispensers: 4, vehicles: 16, rounds: 12, noisePpm: 120_000 },
  { region: 'sparse', dispensers: 18, vehicles: 12, rounds: 6, noisePpm: 10_000 },
  { region: 'small', dispensers: 7, vehicles: 28, rounds: 12, noisePpm: 15_000 },
]

export async function fuelScenario(driver: Driver): Promise<void> {
  // Version 1.1.0 has the analysis of 1.0.0, whose history has all cities. Each of them is slow to replay.
  const cities = hasSurveys(driver) ? CITIES.slice(-1) : CITIES
  for (const [seed, city] of cities.entries()) {
    await driver.aside(async () => {
      await runCity(new World(driver, seed), city)
      await thresholds(driver, city.region)
    })
  }
  await driver.must(
    call('fuel.openRegion', 'watch', { region: 'r', country: 'br' }),
    call('fuel.registerStation', 'oil', { station: 's', region: 'r' }),
    ...Array.from({ length: 192 }, (_, i) =>
      call('fuel.registerDispenser', 'oil', { dispenser: `d${i}`, station: 's' }),
    ),
    vehicle('car'),
    vehicle('van'),
  )
  for (const part of [bounds, deadlines, windows, pages, twins, lone, registers]) await driver.aside(() => part(driver))
  if (hasSurveys(driver)) await fuelSurveys(driver)
}
