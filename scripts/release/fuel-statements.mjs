// Invents the input of surveys with the demo of a build, for the snapshots of the interface and for the stored files.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The station that delivers a tenth too little. */
export const SHORT = '1004'

/** The register has another address for this station, so no command matches it by itself. */
export const MOVED = '1006'

const shortage = ({ id }) => (id === SHORT ? 0.1 : 0)

/** Returns a function that picks two pumps in turn. Builds without pumps ignore it. */
function twoPumps() {
  let refuels = 0
  return () => 1 + (refuels++ % 2)
}

function lastSixMonths() {
  const now = new Date(Date.now())
  const [fromMs, untilMs] = [6, 0].map((ago) => Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - ago))
  return { fromMs, untilMs }
}

/**
 * Returns a register of eight stations, and the statements of two fleets for the last six months.
 * @param {(path: string) => Promise<any>} load imports a module in dist/src of the build
 * @returns {Promise<{ register: string, level: string, counter: string }>}
 */
export async function inventSurveys(load) {
  const { inventStations, registerText, statementLines } = await load('apps/fuel/invented/statements.js')
  const { Random } = await load('base/random.js')
  const random = new Random(1)
  const stations = inventStations(random, 8, 0.003)
  const fleet = { vehicles: 12, refuels: 20, ...lastSixMonths(), noise: 0.01, habit: 0.002, shortage, pump: twoPumps() }
  const statement = (name, method) => [...statementLines(random, stations, { ...fleet, name, method })].join('')
  const listed = stations.map((it) => (it.id === MOVED ? { ...it, address: '90 Ring Way' } : it))
  return { register: registerText(listed), level: statement('A', 'level'), counter: statement('B', 'counter') }
}

/**
 * Writes `register.csv` with eight stations, and the logs of a club's drivers into `members/`.
 * @param {(path: string) => Promise<any>} load imports a module in dist/src of the build
 * @param {string} folder
 */
export async function inventClub(load, folder) {
  const { inventStations, registerText } = await load('apps/fuel/invented/statements.js')
  const { writeDriver } = await load('apps/fuel/invented/club.js')
  const { Random } = await load('base/random.js')
  const random = new Random(2)
  const stations = inventStations(random, 8, 0.003)
  const driver = { ...lastSixMonths(), product: 'gasoline', refuels: 24, route: () => 0, shortage, pump: twoPumps() }
  for (let i = 10; i < 60; i++) {
    const loggedShare = i % 5 === 0 ? 0 : 0.8
    writeDriver(join(folder, `members/driver-${i}`), random, stations, { ...driver, loggedShare })
  }
  writeFileSync(join(folder, 'register.csv'), registerText(stations, true))
}

const DAY_MS = 86_400_000

/** Returns a time as a spreadsheet's number of days. @type {(time: string) => string} */
const serialDate = (time) =>
  ((Date.parse(`${time.slice(0, 10)}T12:00:00Z`) - Date.UTC(1899, 11, 30)) / DAY_MS).toFixed(1)

/**
 * Returns a register of eight stations, and a statement that numbers nozzles instead of pumps and has serial dates.
 * @param {(path: string) => Promise<any>} load imports a module in dist/src of the build
 * @returns {Promise<{ register: string, statement: string }>}
 */
export async function inventNozzles(load) {
  const { inventStations, registerText, statementLines } = await load('apps/fuel/invented/statements.js')
  const { Random } = await load('base/random.js')
  const random = new Random(6)
  const stations = inventStations(random, 8, 0.003)
  const fleet = { vehicles: 12, refuels: 20, ...lastSixMonths(), noise: 0.01, habit: 0.002, shortage, pump: twoPumps() }
  const [titles, ...rows] = statementLines(random, stations, { ...fleet, name: 'E', method: 'level' })
  const dated = rows.map((row) => row.split(',')).map((cells) => cells.with(2, serialDate(cells[2])).join(','))
  return { register: registerText(stations), statement: [titles.replace(',Pump', ',Bico'), ...dated].join('') }
}

/** The characters of Windows-1252 that the statements below use, and that Latin-1 lacks. */
const WINDOWS_1252 = { '€': '\x80', Š: '\x8a', '–': '\x96' }

/** @type {(text: string) => Buffer} */
const toWindows1252 = (text) => Buffer.from([...text].map((it) => WINDOWS_1252[it] ?? it).join(''), 'latin1')

const GERMAN_TITLES =
  'Kennzeichen;Datum;Station ID;Tankstelle;Adresse;Ort;Produkt;Menge;Füllstand vorher;Füllstand nachher;Kilometerstand;Zapfsäule;Betrag (€)'

/** Joins two rows of one refuel, as a German spreadsheet saves them. @type {(level: string, odometer: string) => string} */
function germanRow(level, odometer) {
  const [vehicle, , time, id, name, address, city, product, litres, before, after, pump] = level.trimEnd().split(',')
  const date = time.replace(/^(\d+)-(\d+)-(\d+)/, '$3.$2.$1')
  const [amount, ...numbers] = [(1.7 * litres).toFixed(2), litres, before, after].map((it) => it.replace('.', ','))
  return [vehicle, date, id, name, address, city, product, ...numbers, odometer.split(',')[9], pump, amount].join(';')
}

/**
 * Returns a register of eight stations in UTF-8, and the statements of two fleets in Windows-1252 with semicolons. Only
 * pump 2 of the station SHORT delivers too little. The level sensors saturate, and the rows also have odometers.
 * @param {(path: string) => Promise<any>} load imports a module in dist/src of the build
 * @returns {Promise<{ register: string, statements: Buffer[] }>}
 */
export async function inventPumps(load) {
  const { inventStations, registerText, statementLines } = await load('apps/fuel/invented/statements.js')
  const { Random } = await load('base/random.js')
  const stations = inventStations(new Random(3), 8, 0.003).map((it, i) => ({
    ...it,
    name: `Škoda–Hof Süd ${i + 1}`,
    address: `Mühlstraße ${i + 1}`,
    city: 'Beispielhöhe',
  }))
  const fleet = { vehicles: 24, refuels: 40, ...lastSixMonths(), noise: 0.01, habit: 0.002, saturates: true }
  const shortPump = (station, _timeMs, _vehicle, pump) => (pump === 2 ? shortage(station) : 0)
  const statements = ['C', 'D'].map((name, seed) => {
    // The same seed gives the same refuels for each method.
    const [levels, odometers] = ['level', 'odometer'].map((method) => {
      const own = { ...fleet, name, method, shortage: shortPump, pump: twoPumps() }
      return [...statementLines(new Random(4 + seed), stations, own)].slice(1)
    })
    return toWindows1252([GERMAN_TITLES, ...levels.map((row, i) => germanRow(row, odometers[i])), ''].join('\r\n'))
  })
  return { register: registerText(stations), statements }
}
