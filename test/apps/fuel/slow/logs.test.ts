import { readFileSync, writeFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { readTankLog } from '../../../../src/apps/fuel/tank/index.ts'
import { type LevelOptions, readLevels, toPpmOfTank } from '../../../../src/apps/fuel/tank/levels.ts'
import { ageWarnings } from '../../../../src/apps/fuel/tank/warnings.ts'
import { EtalonError } from '../../../../src/base/errors.ts'
import { measuredVolume } from '../../../../src/entries/client.ts'
import { inProcess, temporaryFolder } from '../../../cli/support.ts'
import { cases } from '../../../support/search.ts'

const at = temporaryFolder()
const TANK = 50_000_000
const ROWS = { percent: true, rows: '1-6,7-12' } as const

const times = (count: number, level: number): number[] => Array.from({ length: count }, () => level)
/** A refuel of 30 L. */
const LEVELS = [...times(6, 20.5), ...times(6, 80.5)]
const comma = (level: number) => String(level).replace('.', ',')

function logOf(header: string, row: (level: number, i: number) => string, levels = LEVELS): string {
  return `${[header, ...levels.map(row)].join('\n')}\n`
}
const plain = (levels = LEVELS) => logOf('Time (s),Fuel level (%)', (it, i) => `${i},${it}`, levels)
const stuck = (header: string, distance: (i: number) => string) =>
  logOf(header, (it, i) => `${distance(Math.min(i, 5))};${comma(it)}`)

function committed(text: string, options: LevelOptions = {}, tank = TANK): number | undefined {
  writeFileSync(at('log.csv'), text)
  return measuredVolume(
    toPpmOfTank('log.csv', readLevels(at('log.csv'), readFileSync(at('log.csv'), 'utf8'), options), tank),
    tank,
  )?.volumeMicrolitre
}
const volumes = (text: string) => readTankLog(text, {}, TANK).refuels.map((it) => it.volumeMicrolitre)

describe('the tank log reader', () => {
  it.each([
    ['decimal commas', logOf('Zeit (s);Tankfüllstand (%)', (it, i) => `${i};${comma(it)}`)],
    ['one column', logOf('Füllstand in %', comma)],
    ['Portuguese column titles', logOf('Hora;Nível de combustível', (it, i) => `10:00:${10 + i};${comma(it)} %`)],
    ['the level in the middle column', logOf('Time,Fuel level (%),Air (C)', (it, i) => `${i},${it},${30 + i},`)],
    ['per cent and litres', logOf('Fuel level input (%),Fuel level input (L)', (it) => `"${it}","${it / 3}"`)],
    [
      "the Torque app's columns",
      logOf(
        'Device Time, Fuel Remaining (Calculated from vehicle profile)(%),Fuel Level (From Engine ECU)(%)',
        (it, i) => `04-Mar-2026 10:00:${10 + i}.500,50,${i === 2 ? '-' : it}`,
      ),
    ],
  ])('finds the same volume, with or without explicit row ranges, in a log with %s', (_, text) => {
    expect([committed(text, ROWS), committed(text), ...volumes(text)]).toEqual(times(3, 30_000_000))
  })

  it.each([
    [
      'one row per signal',
      logOf('SECONDS;PID;VALUE;UNITS;', (it, i) => `${i};Fuel level input;${it};%;\n${i};Engine RPM;800;rpm;`),
    ],
    ['a title', `# StartTime = 03/04/2026 10:00:00 AM\n${plain()}`],
    ['a row of units', logOf('Time,Fuel level\ns,%', (it, i) => `${i},${it}`)],
    ['litres', logOf('Time,Fuel level [L]', (it, i) => `${i},${it / 2}`)],
    ['the newest row first', logOf('Datum;Tank (%)', (it, i) => `${20 - i}.03.2026;${it}`, LEVELS.toReversed())],
    ['a spike and a drop-out', plain([20.5, 20.5, 95, 20.5, 0, ...LEVELS])],
    [
      'samples while filling',
      plain([...times(9, 20.5), ...times(119, 0).map((_, i) => 21 + i / 2), ...times(9, 80.5)]),
    ],
  ])('finds the refuel in a log with %s', (_, text) => {
    expect([committed(text), ...volumes(text)]).toEqual(times(2, 30_000_000))
  })

  it.each([
    ['a range that reaches past the last row', plain(), '1-6,7-999'],
    ['a remark in the title', logOf('Time,Level (sensor 1)', (it, i) => `${i},${it}`)],
  ])('computes the volume from explicit row ranges despite %s', (_, text, rows = ROWS.rows) => {
    expect(committed(text, { ...ROWS, rows })).toBe(30_000_000)
  })

  it.each([
    ['a comment instead of a header', logOf('# export of the logger', (it, i) => `${i},${it}`)],
    ['a title instead of a header', logOf('Speed test (car 7)', (it, i) => `${i};${it}`)],
    ['a comment above decimal commas', logOf('# export', (it, i) => `${i};${comma(it)}`)],
    ['too few titles', logOf('Time,Level', (it, i) => `${i},OK,${it}`)],
    ['too many titles', logOf('Date,Time,Level', (it, i) => `${i},${it}`)],
    ['a long remark below the rows', `${plain()}Stopped, by hand, at noon\n`],
    ['an open quote below the rows', `${plain()}"cut off`],
  ])('rejects explicit row ranges in an irregular table, with %s', (_, text) => {
    expect(() => committed(text, ROWS)).toThrow(/line \d+: /)
  })

  it.each<[string, string, LevelOptions]>([
    ['over 150 km', stuck('Odometer (km);Fuel (%)', (i) => `${i * 30}`).replaceAll(',', '.'), ROWS],
    ['line 2: the row is longer', logOf('Time,Fuel level (%)', (it, i) => `${i},${comma(it)}`), ROWS],
    ['the header says litres', logOf('Time,Fuel level (L)', (it, i) => `${i},${it / 2}`), ROWS],
    ['80.5 L exceeds the tank capacity of 50 L', logOf('Time,Fuel level (L)', (it, i) => `${i},${it}`), {}],
    ['has the unit "ml"', logOf('Time,Fuel level (ml)', (it, i) => `${i},${it}`), ROWS],
    ['--gallon us or --gallon imperial', logOf('Time,Fuel level (gal)', (it, i) => `${i},${it / 8}`), {}],
    ['both US gal and imp gal', logOf('Time,Fuel level (US gal)', (it, i) => `${i},${it / 8}`), { gallon: 'imperial' }],
    ['is not in gallons', plain(), { gallon: 'us' }],
    ['spans the refuel between rows 6 and 7', plain(), { rows: '1-7,8-12' }],
    ['spans the refuel between rows 6 and 7', plain(), { rows: '1-4,5-12' }],
    ['spans the refuel between rows 7 and 6', plain(LEVELS.toReversed()), { rows: '5-12,1-4' }],
    ['line 8: the level 161 is above 100 %', logOf('Time,PID 2F', (it, i) => `${i},${it * 2}`), ROWS],
    ['fractions of the tank', logOf('Time,Fuel level', (it, i) => `${i},${it / 100}`), ROWS],
    ['names no unit', logOf('Time,Fuel level', (it, i) => `${i},${it}`), {}],
    ['no column title indicates the fuel level', logOf('Time,Air temperature', (it, i) => `${i},${it}`), ROWS],
    ['several columns may be', logOf('Fuel level 1 (%),Fuel level 2 (%)', (it) => `${it},${it}`), {}],
    ['line 8: the log has several vehicles', logOf('Vehicle,Fuel (%)', (it, i) => `${i < 6 ? 'A' : 'B'},${it}`), {}],
    ['line 4: the level "low" is not a number', plain().replace('2,20.5', '2,low'), ROWS],
    ['line 6: the time', logOf('Date,Fuel (%)', (it, i) => `2026-03-${i === 4 ? 10 : 10 + i},${it}`), {}],
    ['Title rows count', `Car 7\n${plain()}`, ROWS],
    ['line 3: the row is longer', logOf('Time,Level', (it, i) => `${i},${comma(it)}`, [20, ...LEVELS]), ROWS],
    ['line 2: the row is longer', logOf('# export', (it, i) => `${i},"${comma(it)}"`), ROWS],
    ['a range has no level', plain(), { rows: '1-6,800-900' }],
    ['line 2: the row is longer', logOf('# export', (it, i) => `${i},${comma(it)}`), ROWS],
    ['the ranges overlap', plain(), { rows: '1-9,4-12' }],
    ['the log has 2 refuels', plain([...LEVELS, ...LEVELS]), {}],
    ['the log shows no refuel', plain(times(9, 20)), {}],
    ['use --percent', '{"before":[25],"after":[85]}', {}],
    ['above 100 %', '{"before":[64],"after":[218]}', { percent: true }],
    ['over 150 km (rows 2 to 7)', stuck('# Car 7\nOdometer (km);Fuel (%)', (i) => `${i * 30}`), { rows: '2-7,8-13' }],
    ['over 150 km', stuck('Kilometerstand;Tank (%)', (i) => `48.${100 + i * 30}`), {}],
    ['over 64 km', stuck('Trip Distance(miles);Fuel (%)', (i) => `${i * 8}`), {}],
  ])('rejects invalid input with "%s"', (cause, text, options) => {
    const refusal = (): string => {
      try {
        return String(committed(text, options))
      } catch (error) {
        return error instanceof EtalonError ? `${error.message} ${error.remedy}` : 'no code'
      }
    }
    expect(refusal()).toContain(cause)
  })

  it.each([
    ['Fuel level (US gal)', undefined, 28_390_600],
    ['Fuel level [imperial gallons]', undefined, 34_095_700],
    ['fuel_level_gal_uk', undefined, 34_095_700],
    ['Fuel level (gal)', 'us', 28_390_600],
  ])('converts the column %s to a metric volume', (title, gallon, volume) => {
    const text = logOf(`Time,${title}`, (it, i) => `${i},${it / 8}`)
    expect(committed(text, { gallon })).toBeCloseTo(volume, -3)
    expect(readTankLog(text, { gallon }, TANK).refuels[0]?.volumeMicrolitre).toBeCloseTo(volume, -2)
  })

  it('uses the specified column, or the last column if only row ranges are given', () => {
    const text = logOf('a,b,c', (it, i) => `${i},${it},${it / 2}`)
    const options = [{ column: 'B' }, { column: '2' }, {}]
    expect(options.map((it) => committed(text, { ...ROWS, ...it }))).toEqual([30_000_000, 30_000_000, 15_000_000])
  })

  it('treats unitless levels as percentages if they are multiples of the OBD step 100/255, and notes this', () => {
    const text = logOf('RUN_TIME (),FUEL_TANK ()', (_, i) => `${i}, ${i < 6 ? '25.098' : '85.49'},`)
    expect(readTankLog(text, {}, TANK)).toMatchObject({ unit: '%', notes: [expect.stringContaining('100/255')] })
  })

  it('finds both refuels in a log, and reports row ranges that reproduce each volume', () => {
    const trip = (from: number, to: number) => times(from - to, 0).map((_, i) => from - i)
    const text = plain([...LEVELS, ...trip(80, 30), ...times(40, 30), ...times(40, 70), ...trip(70, 60)])
    const { refuels } = readTankLog(text, {}, TANK)
    expect(refuels.map((it) => it.volumeMicrolitre)).toEqual([30_000_000, 20_000_000])
    expect(refuels.map((it) => committed(text, { rows: it.rows ?? '' }))).toEqual([30_000_000, 20_000_000])
  })

  it('does not mistake sloshing fuel for a refuel', () => {
    const drive = (level: number) => times(400, 0).map((_, i) => level + Math.round(9 * Math.sin(i / 5)))
    expect(volumes(plain(drive(50)))).toEqual([])
    expect(volumes(plain([...drive(20), ...times(40, 20), ...times(40, 80), ...drive(80)]))).toEqual([30_000_000])
  })

  it("omits a refuel's time if the dates are ambiguous, unless the date order is specified", () => {
    const text = logOf('Data;Hora;Tanque (%)', (it, i) => `04/03/2026;10:${10 + i};${it}`)
    const timeIn = (dates?: string) => readTankLog(text, { dates }, TANK).refuels[0]?.time
    expect([timeIn(), timeIn('dmy'), timeIn('mdy')]).toEqual([null, '2026-03-04T10:16:00', '2026-04-03T10:16:00'])
    expect(readTankLog(text, {}, TANK).notes).toEqual([expect.stringContaining('--dates')])
  })

  it('returns a result or throws an EtalonError for a randomly edited log', async () => {
    const piece = fc.oneof(
      fc.constantFrom(...',;\t"\n\r-%#{', '1e999', '1.234', '31/02/2026', '2026-03-04 25:61', 'PID,VALUE', 'Odometer'),
      fc.string({ unit: 'binary', maxLength: 8 }),
    )
    const dated = logOf('Date;Odometer (km);Fuel (%)', (it, i) => `${10 + i}/03/2026;${i};${comma(it)}`)
    const edits = fc.array(fc.tuple(fc.nat(300), fc.nat(20), piece), { maxLength: 4 })
    const outcomes = new Set<string>()
    const property = fc.property(fc.constantFrom('', plain(), dated), edits, (base, changes) => {
      const text = changes.reduce((it, [from, cut, put]) => it.slice(0, from) + put + it.slice(from + cut), base)
      try {
        for (const volume of volumes(text)) expect(volume !== null && volume > 0 && volume <= TANK).toBe(true)
        outcomes.add('result')
      } catch (error) {
        if (!(error instanceof EtalonError)) throw error
        outcomes.add(error.code)
      }
    })
    await fc.assert(property, { ...cases(400), seed: 47 })
    expect([...outcomes]).toEqual(expect.arrayContaining(['result', 'cli/bad-table']))
  })
})

describe('fuel consumption around a refuel', () => {
  const falling = times(70, 0).map((_, i) => (i < 35 ? 2_306 - 9 * i : 7_315 - 9 * i) / 100)
  const apart = (title: string, cells: readonly [string, string]) =>
    logOf(`${title},Fuel (%)`, (it, i) => `${cells[Number(i >= 6)]},${it}`)

  it.each<[string, string, LevelOptions]>([
    ['a table', plain(falling), {}],
    ['chosen rows', plain(falling), { rows: '1-35,36-70' }],
    ['rows with the newest first', plain(falling.toReversed()), { rows: '36-70,1-35' }],
    ['JSON', JSON.stringify({ before: falling.slice(0, 35), after: falling.slice(35) }), { percent: true }],
  ])('is reported as vehicle movement, and does not lower the measured volume (input: %s)', (_, text, options) => {
    expect([committed(text, options), readLevels('log', text, options).isMoving]).toEqual([25_000_000, true])
  })

  it.each<[string, string, LevelOptions]>([
    ['the level changes between a range and the refuel', plain(falling), { rows: '1-10,60-70' }],
    ['several refuels lie between', plain([...LEVELS, ...LEVELS]), { rows: '1-6,19-24' }],
    ['320 km lie between', apart('Odometer (km)', ['1000', '1320']), ROWS],
    ['6 days lie between', apart('Date', ['46036.5', '46042.5']), {}],
    ['3 hours lie between', apart('Time,Trip distance (km)', ['08:00,0', '11:00,0']), {}],
    ['from one sample to the next', plain([24, 23, 22, 21, 20, 70, 69, 68, 67, 66]), {}],
  ])('causes the error "%s" if the amount consumed cannot be determined', (cause, text, options) => {
    expect(() => committed(text, options)).toThrow(cause)
  })

  it('causes a warning that the volume may be too low, unless the log shows that the vehicle did not move', () => {
    const warning = [expect.stringContaining('too low')]
    expect(readLevels('log', apart('Time', ['08:00', '12:00']), ROWS).notes).toEqual(warning)
    expect(readTankLog(logOf('Fuel (%)', String)).notes).toEqual(warning)
    expect(readTankLog(apart('Time,Odometer', ['08:00,7', '12:00,7']))).toMatchObject({ refuels: [{}], notes: [] })
  })
})

describe('refuel detection', () => {
  const clock = (i: number) => new Date(Date.UTC(2026, 1, 17, 9) + i * 10_000).toISOString()
  /** Each part has a number of samples and the cells after their time. */
  function timed(header: string, ...parts: readonly (readonly [number, string])[]): string {
    const rows = parts.flatMap(([count, cells]) => Array.from({ length: count }, () => cells))
    return [`Time,${header}`, ...rows.map((cells, i) => `${clock(i)},${cells}`)].join('\n')
  }

  it.each([
    ['is parked when the log ends', timed('Ignition,Fuel (%)', [40, '1,40'], [40, '0,86']), []],
    ['is parked when the log begins', timed('Zündung,Fuel (%)', [40, 'aus,5'], [40, 'an,40']), []],
    [
      'reports a fixed level near the true one while the ignition is off',
      timed('ACC,Fuel (%)', [9, 'on,40'], [9, 'off,86'], [9, 'on,80']),
      [20],
    ],
    ['measures with the ignition off', timed('Ignition,Fuel (%)', [9, '1,40'], [9, '0,40'], [9, '0,70']), [15]],
    ['is refuelled with the ignition off', timed('Ignition,Fuel (%)', [9, '1,40'], [9, '0,70'], [9, '1,70']), [15]],
    ['reports a dip in the level at the end of the log', timed('Fuel (%)', [40, '40'], [40, '70'], [90, '5']), [15]],
    ['parks often', timed('Fuel (%)', [9, '40'], [90, '86'], [9, '40'], [90, '86'], [9, '40']), []],
  ])('yields only real refuels if the vehicle %s', (_, text, litres) => {
    expect(volumes(text)).toEqual(litres.map((it) => it * 1e6))
  })

  it('drops the lines of a temporary dip in the fuel level, and rejects a row range that contains only the dip', () => {
    const text = timed('Fuel (%)', [40, '70'], [6, '5'], [40, '70'])
    expect(() => committed(text, { rows: '41-46,47-86' })).toThrow('a range has only a level that jumps away and back')
    expect(readTankLog(text).dropped).toMatchObject([{ count: 6, lines: [42, 43, 44, 45, 46, 47] }])
  })

  it('prefers samples taken while the vehicle is stationary, and flags a refuel if the vehicle is moving in all later samples', () => {
    const refuelOf = (...parts: readonly (readonly [number, string])[]) =>
      readTankLog(timed('Speed (mph),Fuel (%)', ...parts), {}, TANK).refuels
    expect(refuelOf([40, '30,39'], [4, '0,40'], [40, '0,70'])).toMatchObject([{ samples: 4, volumeMicrolitre: 15e6 }])
    expect(refuelOf([40, '0,40'], [40, '30,70'])).toMatchObject([{ moving: true }])
  })

  it('yields no refuel if the vehicle is already moving when the log resumes after a pause', () => {
    const text = logOf('Time (min),Speed (km/h),Fuel (%)', (it, i) => (i < 6 ? `${i},0,${it}` : `${i + 13},130,${it}`))
    expect(() => committed(text)).toThrow('drives at 130 km/h next to a pause of 14 minutes')
  })

  it.each(['deviceId', 'IMEI', 'Unit ID', 'License plate', 'Fahrzeug-Nr.'])(
    'rejects a log as covering several vehicles if the column %s has several values',
    (title) => {
      const text = logOf(`Vehicle,${title},Fuel (%)`, (it, i) => `van,${i < 6 ? 7 : 8},${it}`)
      expect(() => volumes(text)).toThrow('several vehicles')
    },
  )

  it.each([
    ['Unit', 'Van 1', 'Van 2', 0],
    ['Kostenstelle', '101', '102', 0],
    ['Trip', '1', '2', 1],
    ['Ambient', '12.5', '13.5', 1],
  ])(
    'discards a refuel at which the value in the column %s changes, but only if the change could indicate another vehicle',
    (title, before, after, count) => {
      const text = logOf(`${title},Fuel (%)`, (it, i) => `${i < 6 ? before : after}${i === 1 ? '7' : ''},${it}`)
      const { refuels, dropped } = readTankLog(text, {}, TANK)
      const doubts = dropped.filter(({ reason }) =>
        reason.includes(`"${title}" changes from "${before}" to "${after}"`),
      )
      expect([refuels.length, doubts.length]).toEqual([count, 1 - count])
    },
  )

  it.each(['févr.', 'dic', 'juil.', 'mrt', 'lut', '2月'])(
    'detects a six-hour gap between samples even if the month in their timestamps is written as %s',
    (month) => {
      const text = logOf(
        'Device Time,Fuel (%)',
        (it, i) => `17-${month}-2026 ${i < 6 ? '09' : 15}:00:${10 + i}.120,${it}`,
      )
      expect(() => committed(text)).toThrow('6 hours lie between')
    },
  )

  it('reports timestamps that cannot be read', () => {
    const { notes } = readTankLog(logOf('Time,Fuel (%)', (it, i) => `day 3 at ${i} h,${it}`))
    expect(notes).toContainEqual(expect.stringContaining('"day 3 at 0 h" cannot be read'))
  })

  it.each([
    ['dates', logOf('Time,Fuel (%)', (it, i) => `2019-03-04 10:00:${10 + i},${it}`)],
    ['ambiguous dates', logOf('Time,Fuel (%)', (it, i) => `04/03/2019 10:00:${10 + i},${it}`)],
    ['Unix times', logOf('Time,Fuel (%)', (it, i) => `${1_551_693_600 + i},${it}`)],
    ['spreadsheet serial dates', logOf('Time,Fuel (%)', (it, i) => `${43_528.4 + i / 1e4},${it}`)],
    ['a date above the header', `# StartTime = 03/04/2019 10:00:00 AM\n${plain()}`],
  ])('warns if a refuel is dated far in the past or in the future, based on %s', (_, text) => {
    const reasonsAt = (day: string) =>
      ageWarnings(readLevels('log', text, {}).momentsMs ?? [], Date.parse(day)).map(({ reason }) => reason)
    expect(['2026-01-01', '2019-03-05', '2019-01-01'].map(reasonsAt)).toEqual([['old-refuel'], [], ['future-refuel']])
  })
})

describe('etalon fuel read', () => {
  it('prints the column, the unit, the refuels and the dropped lines', async () => {
    writeFileSync(at('trip.csv'), `Car 7\n${plain()}12,-\n13`)
    const { stdout } = await inProcess('fuel', 'read', at('trip.csv'), '--tank-litres', '50', '--json')
    expect(JSON.parse(stdout)).toEqual({
      column: 'Fuel level (%)',
      unit: '%',
      samples: 12,
      refuels: [
        { time: null, timeText: '6', rows: '2-7,8-13', samples: 6, risePpm: 600_000, volumeMicrolitre: 30_000_000 },
      ],
      dropped: [
        { reason: 'above the header', count: 1, lines: [1] },
        { reason: 'incomplete row', count: 1, lines: [16] },
        { reason: 'no level', count: 1, lines: [15] },
      ],
      notes: [],
    })
    expect((await inProcess('fuel', 'read', at('trip.csv'))).stdout).toContain('60.0 % of the tank')
    expect((await inProcess('fuel', 'read', at('trip.csv'), '--tank-litres', '0')).exit).toBe(2)
  })
})
