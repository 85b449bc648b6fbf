import { execFileSync } from 'node:child_process'
import { beforeAll, describe, expect, it } from 'vitest'
import algorithm from '../../examples/time-of-use/algorithm.ts'
import { wallClock } from '../../examples/time-of-use/local-time.ts'
import { buildCode } from '../../src/apps/code/build.ts'
import { runAlgorithm } from '../../src/contracts/index.ts'

type Tariff = Parameters<typeof algorithm.compute>[1]

const INTERVAL_MS = 900_000
const WEEK = Array.from({ length: 7 * 96 + 4 }, (_, i) => 999_000_000 + i * i)

const tariffOf = (zone: string, firstYear: number, lastYear: number): Tariff =>
  JSON.parse(
    execFileSync(process.execPath, ['examples/time-of-use/tariff.mjs', zone, `${firstYear}`, `${lastYear}`]).toString(),
  )

let file: string

beforeAll(async () => {
  file = (await buildCode('examples/time-of-use/algorithm.ts')).text
})

/** Lord Howe moves its clocks by half an hour. The dates are three days before each clock change. */
describe.each([
  ['Europe/Berlin', 3, ['2026-03-26', '2026-10-22']],
  ['America/St_Johns', 3, ['2026-03-05', '2026-10-29']],
  ['Australia/Lord_Howe', 3, ['2026-04-02', '2026-10-01']],
  ['Asia/Kolkata', 1, ['2026-03-26']],
])('the time-of-use tariff for %s', (timeZone, periods, weeks) => {
  const clock = new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'medium' })
  const dayAndHour = new Intl.DateTimeFormat('en-US', { timeZone, weekday: 'short', hour: '2-digit', hourCycle: 'h23' })
  let tariff: Tariff

  beforeAll(() => {
    tariff = tariffOf(timeZone, 2026, 2026)
  })

  it('covers the whole local year, and agrees with Intl at both ends of each UTC offset period', () => {
    const { zone } = tariff
    const times = zone.periods.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs - 1])
    const shown = times.map((timeMs) => wallClock(zone, timeMs).toISOString().slice(0, 19).replace('T', ' '))
    expect(shown).toEqual(times.map((timeMs) => clock.format(timeMs)))
    expect([shown.length, shown[0], shown.at(-1)]).toEqual([2 * periods, '2026-01-01 00:00:00', '2026-12-31 23:59:59'])
  })

  it.each(weeks)(
    'splits the week from %s into peak and off-peak hours correctly, in the sandbox and in Node',
    (day) => {
      const inputs = { startMs: Date.parse(day), wattHours: WEEK }
      const isPeak = (i: number): boolean =>
        /^(Mon|Tue|Wed|Thu|Fri)\D+(0[6-9]|1\d|2[01])$/.test(dayAndHour.format(inputs.startMs + i * INTERVAL_MS))
      const total = (peak: boolean): string =>
        String(WEEK.reduce((sum, it, i) => (isPeak(i) === peak ? sum + it : sum), 0))
      const values = [{ value: total(true) }, { value: total(false) }]
      expect(runAlgorithm(file, inputs, tariff)).toMatchObject({ values })
      expect(algorithm.compute(inputs, tariff)).toMatchObject({ values })
    },
  )
})

describe('a tariff for five years', () => {
  const [fromMs, untilMs] = [Date.parse('2025-12-31T23:00Z'), Date.parse('2030-12-31T23:00Z')]
  let tariff: Tariff
  const run = (startMs: number, wattHours: readonly number[]) => runAlgorithm(file, { startMs, wattHours }, tariff)

  beforeAll(() => {
    tariff = tariffOf('Europe/Berlin', 2026, 2030)
  })

  it('refuses intervals outside those years, or off the quarter hour', () => {
    const problem = (time: string) => ({ problem: `the tariff has no UTC offset for ${time}:00.000Z` })
    expect(run(fromMs - INTERVAL_MS, [1, 1])).toMatchObject(problem('2025-12-31T22:45'))
    expect(run(untilMs - INTERVAL_MS, [1, 1])).toMatchObject(problem('2030-12-31T23:00'))
    expect(run(fromMs + 60_000, [1])).toMatchObject({ problem: expect.stringContaining('quarter of an hour') })
    expect(() => wallClock(tariff.zone, untilMs)).toThrow('do not cover')
  })

  it('prices the last week of those years with sandbox fuel to spare', () => {
    const last = run(untilMs - WEEK.length * INTERVAL_MS, WEEK)
    expect(last).toHaveProperty('values')
    expect(last.fuel * 1.3).toBeLessThan(9_800_000)
  })
})
