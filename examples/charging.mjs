// Makes up a day of two charging stations for docs/how-to/bill-charges.md: the log of their backend, and two lists of charges.
// Usage: node examples/charging.mjs FOLDER
import { generateKeyPairSync, sign } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const [folder] = process.argv.slice(2)
if (folder === undefined) {
  console.error('usage: node examples/charging.mjs FOLDER')
  process.exit(2)
}

/** The meter, the card, the begin and the end in UTC, the measured Wh, and the billed kWh. The third bill is too high. */
const CHARGES = /** @type {const} */ ([
  ['1DEM0000000001', '04A1A1A1A1', '07:05:20', '10:00:10', 40_512, '40.51'],
  ['1DEM0000000001', '04B2B2B2B2', '10:00:40', '11:12:30', 18_436, '18.44'],
  ['1DEM0000000002', '04A1A1A1A1', '15:30:05', '16:02:45', 7_250, '9.25'],
  ['1DEM0000000002', '04C3C3C3C3', '18:10:00', '21:44:15', 33_018, '33.02'],
])

/** @type {string[]} */
const log = []
const rows = ['bill,meter,card,start,stop,kWh']
const transactions = [
  'transaction_pk,charge_box_id,connector_id,id_tag,start_timestamp,start_value,stop_timestamp,stop_value',
]

/** @type {(time: string, station: string, action: string, payload: object) => void} */
function receive(time, station, action, payload) {
  log.push(`2026-03-02 ${time} INFO [${station}] received ${JSON.stringify([2, `${log.length}`, action, payload])}`)
}

for (const meterSerial of new Set(CHARGES.map(([serial]) => serial))) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const station = `CP${meterSerial.at(-1)}`
  const key = publicKey.export({ type: 'spki', format: 'der' }).toString('hex')
  const data = JSON.stringify({ meters: [{ connectorId: 1, meterSerial, type: 'SIGNATURE', publicKey: key }] })
  const announcement = { vendorId: 'generalConfiguration', messageId: 'setMeterConfiguration', data }
  receive('06:00:00', station, 'DataTransfer', announcement)
  receive('06:05:00', station, 'Heartbeat', {})
  let wh = 1_000_000
  let counter = 0
  for (const [, card, begin, end, usedWh, billed] of CHARGES.filter(([serial]) => serial === meterSerial)) {
    /** @type {(TX: string, time: string, atWh: number) => object} */
    const reading = (TX, time, atWh) => ({
      TM: `2026-03-02T${time},000+0000 S`,
      TX,
      RV: atWh / 1_000,
      RI: '1-b:1.8.0',
      RU: 'kWh',
      ST: 'G',
    })
    const RD = [reading('B', begin, wh), reading('E', end, wh + usedWh)]
    wh += usedWh
    counter += 1
    const payload = JSON.stringify({
      FV: '1.0',
      MS: meterSerial,
      PG: `T${counter}`,
      IS: true,
      IT: 'ISO14443',
      ID: card,
      RD,
    })
    const value = `OCMF|${payload}|{"SD":"${sign('sha256', Buffer.from(payload), privateKey).toString('hex')}"}`
    const transactionData = [{ timestamp: `2026-03-02T${end}Z`, sampledValue: [{ format: 'SignedData', value }] }]
    receive(end, station, 'StopTransaction', {
      transactionId: rows.length,
      idTag: card,
      meterStop: wh,
      transactionData,
    })
    transactions.push(
      [rows.length, station, 1, card, `2026-03-02T${begin}Z`, wh - usedWh, `2026-03-02T${end}Z`, wh].join(','),
    )
    const times = [begin, end].map((time) => `2026-03-02 ${time.slice(0, 5)}`)
    rows.push([`B-${rows.length}`, meterSerial, card, ...times, billed].join(','))
  }
}

mkdirSync(folder, { recursive: true })
writeFileSync(join(folder, 'ocpp.log'), `${log.sort().join('\n')}\n`)
writeFileSync(join(folder, 'charges.csv'), `${rows.join('\n')}\n`)
writeFileSync(join(folder, 'transactions.csv'), `${transactions.join('\n')}\n`)
console.log(`wrote ocpp.log, charges.csv and transactions.csv to ${folder}`)
