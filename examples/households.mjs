// Makes up a fleet of household meters for docs/how-to/check-a-bill.md: the manufacturer's list, and signed readings in OCMF.
// Usage: node examples/households.mjs FOLDER METERS
import { generateKeyPairSync, sign } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const [folder, count] = process.argv.slice(2)
const meters = Number(count)
if (folder === undefined || !Number.isInteger(meters) || meters < 3 || meters > 100_000) {
  console.error('usage: node examples/households.mjs FOLDER METERS, with 3 to 100000 meters')
  process.exit(2)
}

const START_MS = Date.parse('2026-03-01T00:00:00+01:00')
const QUARTER_MS = 900_000
const DAY = 96
const EXCHANGE = 1.5 * DAY
const WATT_HOURS_PER_QUARTER = 100

const rows = ['instrument,serial,public-key']
/** @type {string[]} */
const readings = []

/**
 * Adds a meter that signs at every `step`-th quarter of an hour, from `first` to `last`.
 * @type {(number: number, first: number, last: number, step: number) => void}
 */
function addMeter(number, first, last, step) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const serial = `1DEM${String(number).padStart(10, '0')}`
  rows.push(`meter-${number},${serial},${publicKey.export({ type: 'spki', format: 'der' }).toString('base64')}`)
  for (let quarter = first, counter = 1; quarter <= last; quarter += step, counter++) {
    const time = `${new Date(START_MS + quarter * QUARTER_MS).toISOString().slice(0, -1).replace('.', ',')}+0000 S`
    const kWh = ((number * 7_919 + quarter * WATT_HOURS_PER_QUARTER) / 1_000).toFixed(3)
    const reading = `{"TM":"${time}","RV":${kWh},"RI":"1-b:1.8.0","RU":"kWh","ST":"G"}`
    const payload = `{"FV":"1.0","MS":"${serial}","PG":"F${counter}","RD":[${reading}]}`
    readings.push(`OCMF|${payload}|{"SD":"${sign('sha256', Buffer.from(payload), privateKey).toString('hex')}"}`)
  }
}

for (let number = 1; number <= meters; number++)
  addMeter(number, 0, number === 2 ? EXCHANGE : 3 * DAY, number <= 3 ? 1 : DAY)
addMeter(meters + 1, EXCHANGE, 3 * DAY, 1)

mkdirSync(folder, { recursive: true })
writeFileSync(join(folder, 'meters.csv'), `${rows.join('\n')}\n`)
writeFileSync(join(folder, 'readings.txt'), `${readings.join('\n')}\n`)
console.log(`wrote ${rows.length - 1} meters and ${readings.length} readings to ${folder}`)
