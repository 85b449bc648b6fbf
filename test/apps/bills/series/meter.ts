import type { HistoryEntry, InstrumentRecord } from '../../../../src/metrology/rules/pki/key-status.ts'
import type { BareRecord } from '../../../../src/metrology/rules/pki/signed-record.ts'
import { type TestKey, testKey } from '../../../contracts/pki-support.ts'

/** A meter that signs OCMF, with its entry in the register of instruments. */

export const HOUR_MS = 3_600_000
export const DAY_MS = 24 * HOUR_MS
/** Midnight UTC on the first day of the examples. */
export const START_MS = Date.UTC(2026, 2, 1)
export const OPERATOR = 'org0'

/** A record with the number of its key, and with the time that its entry in a chain has. */
export interface Signed {
  readonly timeMs: number
  readonly key: number
  readonly record: BareRecord
  /** When the operator got it. By default, at its time. */
  readonly arrivalMs?: number
}

export interface Reading {
  readonly timeMs: number
  readonly wh: number
  /** Members that replace the usual ones, such as `TX`. */
  readonly more?: object
}

const keys: TestKey[] = []
const signatures = new Map<string, string>()

export function meterKey(number: number): TestKey {
  keys[number] ??= testKey('p256', 3_700 + number)
  return keys[number]
}

/** Returns the signature in DER and base64. Generators sign the same text often. */
export function signatureOf(key: number, text: string): string {
  const name = `${key} ${text}`
  if (!signatures.has(name)) signatures.set(name, meterKey(key).sign(text))
  return signatures.get(name) as string
}

export const ocmfTime = (timeMs: number, clock = 'S'): string =>
  `${new Date(timeMs + HOUR_MS).toISOString().slice(0, -1).replace('.', ',')}+0100 ${clock}`

export function ocmf(payload: string, timeMs: number, key = 1): Signed {
  const SD = Buffer.from(signatureOf(key, payload), 'base64').toString('hex')
  return { timeMs, key, record: { format: 'ocmf', message: `OCMF|${payload}|{"SD":"${SD}"}` } }
}

/** @param page such as `F17` or `T3` */
export function ocmfRecord(page: string, readings: readonly Reading[], key = 1, user?: string): Signed {
  const RD = readings.map(({ timeMs, wh, more }) => {
    return { TM: ocmfTime(timeMs), RV: wh / 1_000, RI: '1-0:1.8.0*255', RU: 'kWh', ST: 'G', ...more }
  })
  const identity = user === undefined ? {} : { IS: true, IT: 'ISO14443', ID: user }
  return ocmf(JSON.stringify({ FV: '1.0', PG: page, MS: 'M-1', ...identity, RD }), readings.at(-1)?.timeMs ?? 0, key)
}

/** Signs a message in the format `etalon-2`. */
export function timedRecord(counter: number, timeMs: number, message: string, key = 1): Signed {
  const signature = signatureOf(key, `etalon pki record 2\nmeter-7\n${counter}\n${timeMs}\nsynchronized\n${message}`)
  return { timeMs, key, record: { format: 'etalon-2', message, counter, timeMs, clock: 'synchronized', signature } }
}

/** Signs claims as a JWS. */
export function jwsRecord(claims: string, timeMs: number, key = 1): Signed {
  const text = ['{"alg":"ES256"}', claims].map((it) => Buffer.from(it).toString('base64url')).join('.')
  const signature = Buffer.from(meterKey(key).signRaw(Buffer.from(text))).toString('base64url')
  return { timeMs, key, record: { format: 'jws', message: `${text}.${signature}` } }
}

export class Meter {
  /** The register. It is the truth against which tests compare an energy. */
  wh = 4_711_000
  /** The next counters of both streams. */
  readonly pages = { F: 1, T: 1 }
  /** The number of the key that signs. */
  key = 1
  operator = OPERATOR
  serial: string | null = null
  approval: string | null = null
  readonly history: HistoryEntry[] = []
  readonly records: Signed[] = []
  readonly id: string

  constructor(id = 'meter-7') {
    this.id = id
    this.event('activated', START_MS - 400 * DAY_MS, { key: 1 })
  }

  event(event: HistoryEntry['event'], sinceMs: number, more: Partial<HistoryEntry> = {}): this {
    this.history.push({ event, key: null, by: 'org1', height: 1, timeMs: sinceMs, sinceMs, reason: '', ...more })
    return this
  }

  /** Retires the key, and activates the next one. */
  rotate(sinceMs: number): this {
    return this.event('retired', sinceMs, { key: this.key }).event('activated', sinceMs, { key: ++this.key })
  }

  /** Signs the register after it has grown by `usedWh`. */
  read(timeMs: number, usedWh = 0, more: object = {}): this {
    this.wh += usedWh
    this.records.push(ocmfRecord(`F${this.pages.F++}`, [{ timeMs, wh: this.wh, more }], this.key))
    return this
  }

  /** Signs a reading every quarter of an hour from `fromMs` to `toMs`, both included. A day has 9.6 kWh. */
  readAll(fromMs: number, toMs: number, everyMs = HOUR_MS / 4): this {
    for (let at = fromMs; at <= toMs; at += everyMs) this.read(at, (everyMs / HOUR_MS) * 400)
    return this
  }

  /** Signs a charging session: one record at its begin, and one with both readings at its end. */
  charge(fromMs: number, toMs: number, usedWh: number, user = '1F2D3A4B'): this {
    const begin = { timeMs: fromMs, wh: this.wh, more: { TX: 'B' } }
    this.wh += usedWh
    for (const readings of [[begin], [begin, { timeMs: toMs, wh: this.wh, more: { TX: 'E' } }]])
      this.records.push(ocmfRecord(`T${this.pages.T++}`, readings, this.key, user))
    return this
  }

  /** The value of `pki/instruments/<id>`. */
  get state(): InstrumentRecord {
    const { id: instrument, operator, history } = this
    const keys = Array.from({ length: this.key }, (_, at) => {
      const fixed = { algorithm: 'ecdsa', curve: 'p256', usages: ['measure'], possession: 'register' } as const
      return { ...fixed, number: at + 1, key: meterKey(at + 1).key, validUntilMs: null, replaces: at || null }
    })
    const fixed = { type: 'meter', approval: this.approval, serial: this.serial, organization: OPERATOR, seals: [] }
    return { ...fixed, instrument, operator, keys, history }
  }
}
