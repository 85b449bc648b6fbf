import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { parse } from 'csv-parse/sync'
import { zipSync } from 'fflate'
import { describe, expect, it } from 'vitest'
import { readStatement } from '../../../src/apps/fuel/readers/statement.ts'
import { seasonOf } from '../../../src/apps/fuel/surveys/seasons.ts'
import { SHORT } from '../../support/statements.ts'
import { CARD, table, trips, UNSATURATED_LEVELS } from '../../support/trucks.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

const at = temporaryFolder()
let runs = 0

function write(name, text) {
  mkdirSync(dirname(at(name)), { recursive: true })
  writeFileSync(at(name), text)
  return at(name)
}

/** A thousandth of a degree of latitude is 111 m. */
const REGISTER = `id,name,brand,address,city,latitude,longitude,aliases
1,Comet Mill,Comet,1 Mill Road,Exampleton,30.0000,-40,
2,Orbit East,Orbit,2 Ring Road,Exampleton,30.0300,-40,
3,Orbit West,Orbit,3 Ring Road,Exampleton,30.0307,-40,by the bakery|the cheap one
4,=Falcon,Falcon,4 Canal Road,Exampleton,30.0600,-40,
5,Gas Point,Comet,5 Far Road,Otherton,35,-40,
`

async function pool(files, ...more) {
  const folder = `club-${++runs}`
  for (const [name, text] of Object.entries(files)) write(`${folder}/${name}`, text)
  const out = at(`${folder}.csv`)
  const outcome = await inProcess(
    'fuel',
    'pool',
    at(folder),
    '--register',
    write('stations.csv', REGISTER),
    '--out',
    out,
    ...more,
  )
  const text = existsSync(out) ? readFileSync(out, 'utf8') : undefined
  return { ...outcome, out, text, rows: parse(text ?? '', { columns: true, bom: true }) }
}

const fuelio = (rows, car = 'Runabout') => `"## Vehicle"
"Name","Plate","Tank1Type"
"${car}","XX 123","200"
"## Log"
"Data","Odo (km)","Fuel (litres)","Full","latitude (optional)","longitude (optional)","City (optional)","Notes (optional)","Missed","FuelType"
${rows.join('\n')}
"## Costs"
"CostTitle","Date","Odo"
"Tyres","2026-01-20","1700"
`
const ROWS = [
  '2026-01-29 08:00,2500,41.53,1,0.0,0.0,,,1,0',
  '2026-01-22 08:00,2000,17.31,0,0.0,0.0,,"to the\ndoctor",0,201',
  '2026-01-15 08:00,1500,40.00,1,30.0002,-40.0001,,,0,201',
]
const FUELLY = `car_name, model, mpg,  odometer, miles, gallons, price, fuelup_date, date_added, notes, missed_fuelup, partial_fuelup, latitude, longitude
"a","b",0,1553.43,0,10.971,3,2026-01-29,2026-02-09 10:00:00,"",1,0,,
"a","b",0,1242.74,0,4.5728,3,2026-01-22,2026-02-09 10:00:00,"",0,1,,
"a","b",0,932.06,0,10.5669,3,2026-01-15,2026-02-09 10:00:00,"",0,0,30.0002,-40.0001
`
const SPRITMONITOR = `Datum;Km-Stand;Teil-Km;Spritmenge;Kosten;Tankart;Kraftstoff;Bemerkung;Tankstelle;Ort
29.01.2026;2500,00;;41,53;70,00;3;1;"ein \\"Test\\"";"";""
23.01.2026;2050,00;;5,00;7,00;1;21;"";"";""
22.01.2026;2000,00;;17,31;30,00;2;4;"";"";""
15.01.2026;1500,00;;40,00;68,00;1;1;"";"Comet";"Exampleton"
`
const DRIVVO = `##Refuelling
"Odometer (km)","Date","Fuel","Price / L","Volume","Filled tank completely","Second fuel","Volume","Filled tank completely" 2,"Gas station"
"2500","2026-01-29 08:00:00","Gas Premium","1.7","41.53","Yes","","0","No",""
"2000","2026-01-22 08:00:00","Gasoline","1.7","17.31","No","","0","No",""
"1500","2026-01-15 08:00:00","Gasoline","1.7","40","Yes","","0","No","Comet Mill"

##Service
"Odometer (km)","Date","Total cost"
"1700","2026-01-20 12:00:00","50"
`
const trip = (level) =>
  `"SECONDS";"PID";"VALUE";"UNITS"\n${[1, 2, 3, 4].map((it) => `"${it}.5";"Fuel level input";"${level}";"l"\n`).join('')}`

describe('`etalon fuel pool`', () => {
  const NOTE = 'with Grandma, Säule 03'
  it.each([
    ['Fuelio', fuelio(ROWS).replace('-40.0001,,', `-40.0001,,"${NOTE}"`).replace('to the', 'pump 4, to the')],
    ['Fuelly', FUELLY.replace('"",0,0,30', `"${NOTE}",0,0,30`)],
    ['Spritmonitor', SPRITMONITOR.replace('"";"Comet"', `"${NOTE}";"Comet"`)],
    ['Drivvo', DRIVVO.replace('"Gas station"', '$&,"Notes"').replace('"Comet Mill"', `$&,"${NOTE}"`)],
  ])('takes only the pump from a note in %s, and only at a known station', async (_, text) => {
    const pooled = await pool({ 'a/export.csv': text }, '--product', 'diesel')
    expect(pooled.rows.map((it) => it.pump)).toEqual(['3', '', ''])
    expect(pooled.text + pooled.stdout + pooled.stderr).not.toMatch(/Grandma|doctor/)
    expect((await readStatement([pooled.out])).refuels.map((it) => it.pump)).toEqual(['3', undefined, undefined])
  })

  it.each([
    ['Fuelio', fuelio(ROWS), 'diesel', 'first'],
    [
      'Fuelio, saved by a spreadsheet',
      fuelio(ROWS)
        .replaceAll(',', ';')
        .replaceAll('.', ',')
        .replaceAll(/"(##.*)"/g, '$1;;;'),
      'diesel',
      'first',
    ],
    ['Fuelly', FUELLY, '', 'first'],
    ['Spritmonitor', SPRITMONITOR, 'diesel', 'first'],
    ['Spritmonitor with HVO100', SPRITMONITOR.replace(';1;1;', ';1;26;'), 'diesel', 'first'],
    ['Spritmonitor with vegetable oil', SPRITMONITOR.replace(';2;4;', ';2;3;'), 'diesel', 'first'],
    ['Drivvo', DRIVVO, 'gasoline', 'yes'],
    ['Drivvo in British English', DRIVVO.replaceAll(/Gas(?:oline)?/g, 'Petrol'), 'gasoline', 'yes'],
  ])('reads an export from %s', async (_, text, product, last) => {
    const { rows, stderr } = await pool({ 'a/export.csv': text })
    expect(stderr).toBe('')
    expect(
      rows.map((it) => [it.date.slice(0, 10), it.odometer, it.litres, it.product, it.full, it['station id']]),
    ).toEqual([
      ['2026-01-15', '1500', '40', product, 'yes', '1'],
      ['2026-01-22', '2000', '17.31', product, 'no', ''],
      ['2026-01-29', '2500', '41.53', product, last, ''],
    ])
  })

  it("writes a statement with tank levels and flags for round volumes and missed refuels, but without the member's name, car, notes or coordinates", async () => {
    const { out, text } = await pool({
      'surname/export.csv': fuelio(ROWS),
      'surname/obd/2026-01-15 07-55-00.csv': trip(8),
      'surname/obd/2026-01-15 08-02-00.csv': trip(47.5),
      'surname/receipt.jpg': '\0',
      'surname/._export.csv': '\0',
    })
    expect(text).not.toMatch(/surname|Runabout|XX|doctor|30\.0/)
    expect((await readStatement([out])).refuels).toMatchObject([
      { member: 'm1', isRound: false, rise: 39.5, place: { id: '1', address: '1 Mill Road' } },
      { isRound: true, place: undefined },
      { isRound: false, followsGap: true },
    ])
  })

  it.each([
    ['44 m away', '30.0004,-40,', '1'],
    ['56 m away', '30.0005,-40,', ''],
    ['at a position near two stations', '30.0300,-40,', ''],
    ['at a position near two stations, with a name', '30.0300,-40,Orbit West - Orbit West', '3'],
    ['by an alias', ',,The Cheap One', '3'],
    ['by a brand alone', ',,Falcon', ''],
    ['by a name that two share', ',,Orbit - Exampleton', ''],
    ['by name, but far away', '31,-40,Comet Mill', ''],
    ['with the name of another station in town', '30.0000,-40,Orbit East', ''],
    ['with the name of a station in another region', '30.0000,-40,Gas Point', '1'],
  ])('matches a station only if the match is unambiguous: %s', async (_, where, id) => {
    const { rows } = await pool({ 'a/a.csv': fuelio([`2026-01-15 08:00,1500,40,1,${where},,0,110`]) })
    expect(rows[0]['station id']).toBe(id)
  })

  it('escapes names for the terminal and for spreadsheets', async () => {
    const { rows, stdout } = await pool({
      'a/a.csv': fuelio(['2026-01-15,1500,40,1,30.06,-40,,,0,110', '2026-01-16,1900,41,1,,,x\u001b[2J,,0,110']),
    })
    expect([rows[0].station, stdout]).toEqual(["'=Falcon", expect.stringContaining('x\\u001b[2J')])
  })

  it('uses the newer export if two exports give different volumes for the same refuel', async () => {
    const { rows } = await pool({ 'a/1.csv': fuelio(ROWS.slice(1)).replace('17.31', '71.31'), 'a/2.csv': fuelio(ROWS) })
    expect(rows.map(({ litres }) => litres)).toEqual(['40', '17.31', '41.53'])
  })

  it("reports which data is missing from each member's files", async () => {
    const files = { 'a/a.csv': FUELLY, 'b/photo.png': '' }
    expect(lastJson(await pool(files, '--json')).members.map(({ lacks }) => lacks)).toEqual([
      [
        'a position or station name in 2 refuels',
        'the fuel type (add --product FOLDER=KIND) in 3 refuels',
        'a full tank or levels in 1 refuel',
        'a second station to compare with',
        'OBD logs',
      ],
      ['the CSV export of a fuel-log app (1 other file not read)'],
    ])
    expect((await pool(files, '--product', 'a=diesel')).rows[0].product).toBe('diesel')
  })

  it('numbers members by the date of their first refuel, so that the numbering gives no clue to their names', async () => {
    const from = (day) => fuelio([`2026-01-${day} 08:00,1500,40,1,,,,,0,110`])
    const { rows, stdout } = await pool({ 'adams/a.csv': from(20), 'baker/a.csv': from(30), 'clark/a.csv': from(10) })
    expect(rows.map(({ member, date }) => `${member} ${date.slice(8, 10)}`)).toEqual(['m1 10', 'm2 20', 'm3 30'])
    expect(stdout).toMatch(/^adams +m2 .*\nbaker +m3 .*\nclark +m1 /m)
  })

  it.each([
    ['stops if half of a log', 8, 2],
    ['continues if less than half of a log', 9, 0],
  ])("%s repeats another member's days and volumes", async (_, length, exit) => {
    const shared = 4
    const log = (count, startKm, ownLitres) => {
      const litresOf = (i) => (i < shared ? 40.37 : ownLitres) + i
      const row = (_, i) => `2026-01-${10 + i} 08:00,${startKm + 500 * i},${litresOf(i).toFixed(2)},1,,,,,0,110`
      return fuelio(Array.from({ length: count }, row))
    }
    const outcome = await pool({ 'a/a.csv': log(12, 1_000, 30.11), 'b/b.csv': log(length, 70_000, 31.52) })
    expect([outcome.exit ?? 0, outcome.stderr.includes('have the same refuels (4 of them)')]).toEqual([
      exit,
      exit !== 0,
    ])
  })

  const zipOf = (files) =>
    zipSync(Object.fromEntries(Object.entries(files).map(([name, it]) => [name, Buffer.from(it)])))
  const lacksOf = (outcome) => lastJson(outcome).members[0].lacks.join('; ')

  it.each([
    ['217', [], /1 row of a.csv \(no fuel\)/],
    ['216', [], /no fuel/],
    ['302', ['gasoline'], /OBD logs$/],
    ['305', ['ethanol'], /OBD logs$/],
    ['299', [''], /the kind of "Fuelio 299"/],
    ['new', [''], /the kind of "Fuelio new"/],
    ['298', ['diesel'], /OBD logs$/],
  ])("maps Fuelio's fuel code %s to a product only if the mapping is known", async (code, products, lacks) => {
    const files = { 'a/a.csv': fuelio([`2026-01-16 08:00,1600,10,1,,,,,0,${code}`, ROWS[2]]) }
    const outcome = await pool(files, '--json', '--product', 'Fuelio 298=diesel')
    expect(outcome.rows.map(({ product }) => product)).toEqual(['diesel', ...products])
    expect(lacksOf(outcome)).toMatch(lacks)
  })

  /** A log around a refuel at 08:00 on each of the days. */
  const torque = (...days) =>
    `Device Time,Fuel Level (From Engine ECU)(%)\n${days
      .flatMap((day) => [1, 2, 3, 4].flatMap((it) => [`${day} 07:57:0${it}.000,10\n`, `${day} 08:01:0${it}.000,90\n`]))
      .join('')}`
  const AUTUMN = fuelio(['2026-10-15 08:00,1500,40,1,,,,,0,110', '2026-11-15 08:00,2000,41,1,,,,,0,110'])

  it.each([
    ['Polish', ['15-paź-2026', '15-lis-2026']],
    ['Croatian', ['15-lis-2026', '15-stu-2026']],
    ['Finnish', ['15-lokak.-2026', '15-marrask.-2026']],
    ['Russian', ['15-окт.-2026', '15-нояб.-2026']],
    ['Japanese', ['15-10月-2026', '15-11月-2026']],
  ])('reads month names in %s, even if each log file contains only one date', async (_, days) => {
    const { rows } = await pool({ 'a/a.csv': AUTUMN, 'a/1.csv': torque(days[0]), 'a/2.csv': torque(days[1]) })
    expect(rows.map((it) => it['level after'])).toEqual(['90', '90'])
  })

  it.each([
    [{ 'a/log.csv': torque('15-lis-2026') }, /log.csv: the month "lis" has different meanings/],
    [{ 'a/log.csv': torque('15-Oct-2026', '15-Xyz-2026') }, /8 rows of log.csv \(no date\)/],
    [{ 'a/log.csv': torque('15-Oct-2026').replace('Fuel Level', 'Paliwo') }, /no known title .* "Paliwo/],
    [{ 'a/a.csv': AUTUMN.replace('FuelType', 'Paliwo') }, /columns of a.csv \(unknown titles: "Paliwo"\)/],
    [{ 'a/a.csv': DRIVVO.replace('Gas Premium', 'Rocket') }, /the kind of "Rocket" .* in 1 refuel$/],
    [{ 'a/trip.csv': trip(8) }, /a\/trip.csv: the log has no date/],
    [{ 'a/backup.zip': 'PK\x03\x04' }, /backup.zip: it is damaged/],
    [{ 'a/backup.json': '{}' }, /backup.json \(not a CSV/],
  ])('pools the readable data, and tells the member what could not be read (case %#)', async (files, lacks) => {
    const outcome = await pool({ 'a/a.csv': AUTUMN, ...files }, '--json')
    expect([outcome.exit, outcome.rows.length > 1, lacksOf(outcome)]).toEqual([0, true, expect.stringMatching(lacks)])
  })

  it("reads a ZIP backup with one CSV file, but skips a backup with two CSV files and a member's folder with two cars", async () => {
    const { rows, stderr } = await pool({
      'a/backup.zip': zipOf({ 'sync.csv': fuelio(ROWS), 'pictures.data': 'x', 'info.txt': 'x' }),
      'b/backup.zip': zipOf({ '1.csv': AUTUMN, '2.csv': AUTUMN }),
      'c/1.csv': AUTUMN,
      'c/2.csv': fuelio(ROWS, 'Van'),
    })
    expect(rows.map(({ litres }) => litres)).toEqual(['40', '17.31', '41.53'])
    expect(stderr).toMatch(
      /left out: .*b\/backup.zip: it has 2 files.* CSV file.*\nleft out: .*c seems to have two cars/,
    )
  })

  it('treats an unreadable export as a gap, and does not count the distance across it', async () => {
    const { rows } = await pool({
      'a/1.csv': fuelio(ROWS.slice(2)),
      'a/2.csv': '\0',
      'a/3.csv': AUTUMN.replace('1500', '1900'),
    })
    expect(rows.map(({ full }) => full)).toEqual(['yes', 'first', 'yes'])
  })

  const fullTanks = ROWS.map((it) => it.replace('17.31,0', '17.31,1').replace('40.00', '40.01'))
  it.each([
    [{ 'a/1.csv': fuelio(ROWS), 'a/2.csv': fuelio(ROWS, 'Van') }, /\/a seems to have two cars: "Runabout" and "Van"/],
    [
      { 'a/1.csv': fuelio(ROWS), 'a/2.csv': SPRITMONITOR.replaceAll('2026;', '2026;8') },
      /two cars: the odometer jumps/,
    ],
    [{ 'a/1.csv': fuelio(ROWS), 'b/2.csv': SPRITMONITOR }, /\/a and .*\/b have the same refuels/],
    [
      { 'a/1.csv': fuelio(fullTanks), 'b/2.csv': fuelio(fullTanks).replaceAll(':00,', ':30,7') },
      /have the same refuels/,
    ],
    [
      { 'a/1.csv': 'when,how much\n2026-01-01,30\n', 'b/1.csv': 'x\n' },
      /a\/1.csv: it has neither.*b\/1.csv: it has neither/s,
    ],
    [{ 'a/1.csv': 'Date,Odometer,Quantity,Type\n2026-01-01,500,30,Diesel\n' }, /a\/1.csv: it has neither/],
    [{ 'a/1.csv': 'Date,Fuel (L)\n2026-01-01 08:00,30\n2026-01-09 09:00,41\n' }, /a\/1.csv: it has neither/],
    [{ 'a/1.csv': fuelio(['03/04/2026,1500,40,1,,,,,0,110']) }, /a\/1.csv: "03\/04\/2026" is ambiguous/],
    [{ 'a/1.csv': fuelio(['46037,1500,40,1,,,,,0,110']) }, /line 6: "46037" is not a date/],
  ])('stops at unusable input, explains why, and writes nothing (case %#)', async (files, cause) => {
    const { exit, stderr, text } = await pool(files)
    expect([exit, stderr, text]).toEqual([2, expect.stringMatching(cause), undefined])
  })
})

describe("a club's survey", () => {
  const POOL = { ...CARD, ...UNSATURATED_LEVELS, member: (it) => it.member ?? it.vehicle, full: () => 'yes' }
  const run = (rows, columns = POOL, ...more) =>
    inProcess('fuel', 'survey', write(`${++runs}.csv`, table(rows, columns)), ...more, '--json')
  const resultOf = async (rows) => lastJson(await run(rows)).stations.find(({ station }) => station === SHORT)
  const members = (count, shortage = 0) => trips({ shortage }).filter(({ vehicle }) => Number(vehicle) <= 100 + count)
  /** One member with twelve cars, whose sensors have no noise. */
  const invented = (shortage) =>
    trips({ seed: 7 }).map((it) => ({
      ...it,
      member: 'liar',
      before: 90 - (it.litres / 4) * (it.station.id === SHORT ? 1 - shortage : 1),
    }))

  it('gives no result for a station until six members have refuelled there', async () => {
    expect(lastJson(await run(members(5, 0.1)))).toMatchObject({ calculation: 5, isPool: true, stations: [] })
    expect(await resultOf(members(6, 0.1))).toMatchObject({ verdict: 'lead', vehicles: 6, refuels: 24 })
  })

  it('uses at most four refuels per member at a station, and assumes at least 4 % noise per refuel', async () => {
    const many = trips({ days: 800 }).filter(({ vehicle }) => vehicle <= '106')
    // Four members remain, so the uncertainty is at least 4 % / sqrt(4 * 4).
    expect((await resultOf(many)).uncertaintyPpm).toSatisfy((ppm) => ppm > 10_000 && ppm < 14_000)
  })

  it.each([
    ['accuse a station', 0, 0.4, 'inconclusive'],
    ['cover up a shortage', 0.1, -0.4, 'lead'],
  ])('does not let a member use fabricated refuels to %s', async (_, shortage, claimed, verdict) => {
    const honest = await resultOf(members(6, shortage))
    const found = await resultOf([...members(6, shortage), ...invented(claimed)])
    expect(found.verdict).toBe(verdict)
    expect(Math.abs(found.deviationPpm - honest.deviationPpm)).toBeLessThan(10_000)
    expect(found.uncertaintyPpm).toBeLessThan(1.1 * honest.uncertaintyPpm)
  })

  it('does not let a member fake a shortage at weekends', async () => {
    const [fair, short] = [invented(0), invented(0.3)]
    const rows = fair.map((it, i) => ({
      ...(new Date(it.timeMs).getUTCDay() % 6 === 0 ? short[i] : it),
      vehicle: `x${it.vehicle}`,
    }))
    expect((await resultOf([...members(6), ...rows])).verdict).toBe('inconclusive')
  })

  it('does not let a member fake a seasonal effect', () => {
    const place = {}
    const year = (member, perMonth, inJanuary) =>
      Array.from({ length: 12 * perMonth }, (_, i) => ({
        place,
        value: i % 12 === 0 ? inJanuary : 0,
        refuel: { member, timeMs: Date.UTC(2026, i % 12) },
      }))
    const honest = Array.from({ length: 10 }, (_, i) => year(`m${i}`, 4, -0.05))
    expect(seasonOf([...honest, year('liar', 100, 0.3)])(honest[0][0])).toBe(-0.05)
  })

  it('does not mistake an ordinary statement with a Member column for a pool file, and refuses to combine a pool file with other files', async () => {
    expect(lastJson(await run(members(6), { ...CARD, ...UNSATURATED_LEVELS, Member: () => 7 })).isPool).toBe(false)
    const { stdout } = await run(members(6), POOL, write('card.csv', table(members(6), CARD)))
    expect(stdout).toContain('cannot be joined with other files')
  })
})
