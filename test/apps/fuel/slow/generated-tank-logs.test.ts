import { expect, it } from 'vitest'
import { readTankLog } from '../../../../src/apps/fuel/tank/index.ts'
import { readLevels, toPpmOfTank } from '../../../../src/apps/fuel/tank/levels.ts'
import { Random } from '../../../../src/base/random.ts'
import { measuredVolume } from '../../../../src/entries/client.ts'
import { shortOrLong } from '../../../support/search.ts'

/** Writes a known refuel in random layouts, with and without driving and damage. */

const FILES = shortOrLong(60, 10_000)
const TANK = 60_000_000
const iso = (ms: number): string => new Date(ms).toISOString().slice(0, 19)
const LANGUAGES = [
  { titles: ['Time', 'Odometer', 'Fuel level'], long: ['PID', 'Value', 'Unit'], mark: '.', date: '$2/$3/$1 ' },
  {
    titles: ['Zeit', 'Kilometerstand', 'Tankfüllstand'],
    long: ['Signal', 'Wert', 'Einheit'],
    mark: ',',
    date: '$3.$2.$1 ',
  },
  {
    titles: ['Data', 'Hodômetro', 'Nível de combustível'],
    long: ['Nome', 'Valor', 'Unidade'],
    mark: ',',
    date: '$3/$2/$1 ',
  },
] as const
/** Each unit with the level of a full tank. */
const UNITS = [
  ['%', 100],
  ['L', 60],
  ['US gal', 15.850_3],
  ['imp gal', 13.198_2],
] as const
const CAUSES = { drive: /km lie between/, pause: /hours lie between/, error: /is not a number/, stuck: /was stuck/ }
type Damage = keyof typeof CAUSES

/** Returns the samples around a refuel. Levels are shares of the tank. */
function tripOf(random: Random, rise: number, damage: Damage | undefined) {
  const stepMs = random.pick([1_000, 10_000, 60_000])
  const sensor = random.pick(['exact', 'noisy', 'steps'])
  const perKm = 1 / (500 + random.below(500))
  let [ms, km, level] = [Date.UTC(2026, random.below(12), 14, random.below(24)), 48_000, 0.25 + random.below(100) / 1e3]
  const samples: { ms: number; km: number; level: number }[] = []
  const record = (count: number, kmPerHour: number, inflow = 0): void => {
    for (let i = 0; i < count; i += 1) {
      const way = (kmPerHour * stepMs) / 3_600_000
      ;[ms, km, level] = [ms + stepMs, km + way, level - way * perKm + inflow]
      const noise = sensor === 'noisy' ? (random.below(2_001) + random.below(2_001) - 2_000) / 1e6 : 0
      samples.push({ ms, km, level: sensor === 'steps' ? Math.round(level * 255) / 255 : level + noise })
    }
  }
  const drive = () => record(10 + random.below(30), random.pick([0, 30, 60]))
  const stand = () => record(random.pick([1, 1, 5, 12, 35]), 0)
  for (const part of [drive, drive, stand]) part()
  if (damage === 'stuck')
    for (const [i, it] of samples.entries()) Object.assign(it, { level, km: km - 5 * (samples.length - 1 - i) })
  if (damage === 'drive' || damage === 'pause') [ms, km, level] = [ms + 5 * 3_600_000, km + 40, level - 0.02]
  const filling = damage === undefined ? random.pick([1, 1, 6]) : 1
  record(filling, 0, rise / filling)
  for (const part of [stand, drive, drive]) part()
  return { samples, resolution: { exact: 0.000_1, noisy: 0.002, steps: 1 / 255 }[sensor] ?? 0 }
}

function textOf(random: Random, { samples }: ReturnType<typeof tripOf>, damage: Damage | undefined): string {
  const {
    titles: [time, odometer, fuel],
    long,
    mark,
    date,
  } = random.pick(LANGUAGES)
  const [unit, full] = random.pick(UNITS)
  const [way, perKm] = random.pick([
    ['km', 1],
    ['mi', 0.621_371],
  ] as const)
  const timeOf = random.pick<(ms: number) => string>([
    iso,
    String,
    (ms) => String(ms / 1_000),
    (ms) => iso(ms).slice(11),
    (ms) => iso(ms).replace(/(\d+)-(\d+)-(\d+)T/, date),
  ])
  const hasTime = damage === 'pause' || random.chance(0.8)
  const hasWay = damage === 'drive' || damage === 'stuck' || (damage !== 'pause' && random.chance(0.5))
  const isLong = random.chance(0.25)
  const number = (value: number, digits: number) => value.toFixed(digits).replace('.', mark)
  const order = random
    .pick([
      [0, 1],
      [1, 0],
    ])
    .filter((it) => hasWay || it === 0)
  const channels = [
    [fuel, unit],
    [odometer, way],
  ]
  const rows = samples.flatMap(({ ms, km, level }, i) => {
    const values = [damage === 'error' && i === 7 ? '#REF!' : number(level * full, 4), number(km * perKm, 1)]
    const cells = isLong
      ? order.map((it) => [channels[it]?.[0], values[it], channels[it]?.[1]])
      : [order.map((it) => values[it])]
    return cells.map((it) => [timeOf(ms), ...it])
  })
  if (hasTime && random.chance(0.2)) rows.reverse()
  const header = [time, ...(isLong ? long : order.map((it) => `${channels[it]?.join(' (')})`))]
  const separator = random.pick([';', '\t', mark === '.' ? ',' : '|'])
  const lines = [header, ...rows].map((cells) => cells.slice(hasTime ? 0 : 1).join(separator))
  return [...(random.chance(0.3) ? ['# Export'] : []), ...lines].join(random.pick(['\n', '\r\n']))
}

it('a generated tank log yields the expected volume, or fails with the right reason', {
  timeout: 900_000,
}, () => {
  const counts = { undamaged: 0, read: 0, damaged: 0 }
  let bias = 0
  for (let seed = 0; seed < FILES; seed += 1) {
    const random = new Random(seed)
    const damage = random.chance(0.3) ? random.pick(Object.keys(CAUSES) as Damage[]) : undefined
    const rise = 0.25 + random.below(350) / 1_000
    const trip = tripOf(random, rise, damage)
    const text = textOf(random, trip, damage)
    const committed = (rows?: string) =>
      measuredVolume(toPpmOfTank('log', readLevels('log', text, { rows }), TANK), TANK)
    counts[damage === undefined ? 'undamaged' : 'damaged'] += 1
    if (damage !== undefined) {
      expect.soft(committed, `seed ${seed}`).toThrow(CAUSES[damage])
      continue
    }
    const [refuel, ...others] = readTankLog(text, {}, TANK).refuels
    expect.soft([refuel, others], `seed ${seed}`).toEqual([expect.anything(), []])
    if (refuel === undefined) continue
    const volume = refuel.volumeMicrolitre ?? 0
    expect.soft(Math.abs(volume / TANK - rise), `seed ${seed}`).toBeLessThan(0.005 * rise + trip.resolution)
    expect.soft(committed(refuel.rows ?? '')?.volumeMicrolitre, `seed ${seed}`).toBeCloseTo(volume, -3)
    counts.read += 1
    bias += volume / TANK / rise - 1
  }
  // The contract averages noise away, but not a bias.
  expect(Math.abs(bias / counts.read)).toBeLessThan(0.001)
  console.log(counts, bias / counts.read)
})

/** What real sensors do besides showing the level. */
const HABITS = ['parked', 'parked at the pump', 'dip', 'slow dip', 'dip at the pump', 'sloshing', 'braking'] as const

/** Returns a log of three trips. With a rise, the vehicle refuels between the second and the third. */
function habitLog(random: Random, habits: ReadonlySet<(typeof HABITS)[number]>, rise: number) {
  const stepMs = random.pick([2_000, 10_000])
  const [hasSpeed, hasIgnition] = [random.chance(0.5), random.chance(0.5)]
  const fixed = random.pick([0.02, 0.99])
  let [ms, level] = [Date.UTC(2026, 1, 17, 6), 0.3 + random.below(100) / 1e3]
  const rows: string[] = []
  const record = (count: number, speed: number, shown: (i: number) => number, ignition = 1): void => {
    for (let i = 0; i < count; i += 1) {
      ms += ignition === 1 ? stepMs : 20_000
      level -= (speed * stepMs) / 3_600_000 / 700
      const more = [...(hasSpeed ? [speed] : []), ...(hasIgnition ? [ignition] : [])]
      rows.push([iso(ms), ...more, (shown(i) * 100).toFixed(2)].join())
    }
  }
  const wave = () => (habits.has('sloshing') ? (random.below(81) + random.below(81) - 80) / 1e3 : 0)
  const drive = () => record(160 + random.below(100), 50, () => level + wave())
  const stand = () => record(4 + random.below(36), 0, () => level)
  const park = (countMax: number) => record(4 + random.below(countMax), 0, () => fixed, 0)
  const dip = () => record(4 + random.below(12), 0, () => 0.05)
  drive()
  stand()
  if (habits.has('parked')) park(400)
  stand()
  if (habits.has('dip')) dip()
  stand()
  drive()
  if (habits.has('slow dip')) record(24, 50, (i) => level - Math.min(0.2, 0.025 * Math.min(i, 24 - i)))
  drive()
  if (habits.has('braking')) record(8, 25, (i) => level - Math.min(0.13, 0.03 * (i + 1)))
  stand()
  if (habits.has('parked at the pump')) park(20)
  else if (habits.has('dip at the pump')) dip()
  level += rise
  stand()
  drive()
  const header = ['Time', ...(hasSpeed ? ['Speed (km/h)'] : []), ...(hasIgnition ? ['Ignition'] : []), 'Fuel level (%)']
  return [header.join(), ...(random.chance(0.2) ? rows.reverse() : rows)].join('\n')
}

it('sensor quirks neither create a refuel nor change its volume', { timeout: 900_000 }, () => {
  for (let seed = 0; seed < shortOrLong(60, 1_000); seed += 1) {
    const random = new Random(seed)
    const habits = new Set(HABITS.filter(() => random.chance(0.35)))
    const rise = random.chance(0.3) ? 0 : 0.2 + random.below(250) / 1_000
    const text = habitLog(random, habits, rise)
    const { refuels } = readTankLog(text, {}, TANK)
    const name = `seed ${seed}: ${[...habits]}`
    const rises = refuels.map((it) => (it.volumeMicrolitre ?? 0) / TANK)
    expect.soft(rises, name).toEqual(rise === 0 ? [] : [expect.closeTo(rise, 2)])
    for (const { rows, volumeMicrolitre } of refuels) {
      const levels = readLevels('log', text, { rows: rows ?? '' })
      expect.soft(measuredVolume(levels, TANK)?.volumeMicrolitre, name).toBe(volumeMicrolitre)
    }
  }
})
