import { generateKeyPairSync, sign } from 'node:crypto'

const QUARTER_HOUR_MS = 900_000

export interface Reading {
  readonly instrument: string
  readonly counter: number
  /** A record in OCMF. */
  readonly message: string
}

export interface Fleet {
  /** The list of the manufacturer, as CSV. */
  readonly list: string
  /** The first reading of every meter, then the second one, and so on. */
  readonly readings: readonly Reading[]
  /** Time before the first reading. */
  readonly sinceMs: number
}

/** Generates meters with keys on P-256, and their readings of the last quarter hours. */
export function fleetOf(meters: number, readingsEach: number): Fleet {
  const sinceMs = Date.now() - (readingsEach + 1) * QUARTER_HOUR_MS
  const rows = ['instrument,serial,public-key']
  const readings = new Array<Reading>(meters * readingsEach)
  for (let meter = 0; meter < meters; meter++) {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const [instrument, serial] = [`meter-${meter}`, `1ETL${String(meter).padStart(10, '0')}`]
    rows.push(`${instrument},${serial},${publicKey.export({ type: 'spki', format: 'der' }).toString('hex')}`)
    for (let counter = 1; counter <= readingsEach; counter++) {
      const payload = payloadOf(serial, counter, sinceMs + counter * QUARTER_HOUR_MS)
      const SD = sign('sha256', Buffer.from(payload), privateKey).toString('hex')
      const message = `OCMF|${payload}|${JSON.stringify({ SA: 'ECDSA-secp256r1-SHA256', SD })}`
      readings[(counter - 1) * meters + meter] = { instrument, counter, message }
    }
  }
  return { list: `${rows.join('\n')}\n`, readings, sinceMs }
}

function payloadOf(serial: string, counter: number, timeMs: number): string {
  const TM = `${new Date(timeMs).toISOString().slice(0, -1).replace('.', ',')}+0000 S`
  const RD = [{ TM, RV: 1_000 + counter / 4, RI: '1-b:1.8.0', RU: 'kWh', ST: 'G' }]
  return JSON.stringify({ FV: '1.0', MV: 'Example', MM: 'E-1', MS: serial, MF: '1.0', PG: `F${counter}`, RD })
}
