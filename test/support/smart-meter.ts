import { generateKeyPairSync, sign } from 'node:crypto'
import { stateFile } from '../apps/bills/series/ledger.ts'

/** Exports of an invented German smart meter gateway, written from docs/reference/formats.md. */

export const IMPORT = '0100010800ff.1abc0012345678.sm'
export const FEED_IN = '0100020800ff.1abc0012345678.sm'
/** Midnight in Berlin on 14 January 2026. */
export const MIDNIGHT_MS = Date.UTC(2026, 0, 13, 23)

export type Entry = Readonly<Record<'status' | 'time' | 'value' | 'scaler' | 'unit' | 'seal', string>>

export class SmartMeterGateway {
  instrument = 'smgw-1'
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'brainpoolP256r1' })
  readonly point = this.#keys.publicKey.export({ type: 'spki', format: 'der' }).subarray(-65).toString('hex')

  /** Signs the reading of an hour after midnight. The register starts at 4,123 kWh, and rises by 0.5 kWh per hour. */
  reading(hour: number, changed: Partial<Entry> = {}, name = IMPORT): Entry {
    const time = new Date(MIDNIGHT_MS + hour * 3_600_000 + 1_000).toISOString().replace('.000', '')
    const it = { status: '0', time, value: String(41_230_000 + hour * 5_000), scaler: '-1', unit: '30', ...changed }
    const signed = Buffer.from(name + it.status + it.time + it.value + it.scaler + it.unit)
    const signature = sign('sha256', signed, { key: this.#keys.privateKey, dsaEncoding: 'ieee-p1363' })
    return { ...it, seal: signature.toString('hex') + this.point.slice(2) }
  }

  /** Returns a proof of the gateway, whose key is active from a day before the readings, with further events. */
  proof(...more: readonly (readonly [event: string, sinceMs: number])[]): string {
    const sinceMs = MIDNIGHT_MS - 86_400_000
    const timeMs = Date.UTC(2026, 2, 1)
    const events = [['proposed', sinceMs], ['endorsed', sinceMs], ['activated', sinceMs], ...more] as const
    const history = events.map(([event, sinceMs]) => ({ event, key: 1, by: 'notified', height: 2, timeMs, sinceMs }))
    const keys = [{ number: 1, curve: 'brainpoolP256r1', key: this.point, usages: ['measure'], validUntilMs: null }]
    const record = { instrument: this.instrument, type: 'smart meter gateway', keys, history }
    return stateFile(`pki/instruments/${this.instrument}`, record, 5, timeMs)
  }
}

const entryXml = ({ status, time, value, scaler, unit, seal }: Entry): string =>
  `<p:entry_gateway_signed><e:value><e:long64>${value}</e:long64></e:value><e:scaler>${scaler}</e:scaler>
<e:unit>${unit}</e:unit><e:status><e:unsigned>${status}</e:unsigned></e:status>
<e:capture_time>${time}</e:capture_time><e:smgw_signature>${seal}</e:smgw_signature></p:entry_gateway_signed>\n`

/** The columns are in the opposite order of their capture objects, so that only their ids connect them. */
export function exportXml(registers: Readonly<Record<string, readonly Entry[]>>): string {
  const objects = Object.keys(registers).map(
    (name, id) => `<p:capture_object id="${id}"><e:logical_name>${name}</e:logical_name></p:capture_object>`,
  )
  const columns = Object.values(registers).map(
    (it, id) => `<p:column id="${id}">${it.map(entryXml).join('')}</p:column>`,
  )
  return `<?xml version="1.0" encoding="UTF-8"?>
<p:object xmlns:p="urn:k461-dke-de:profile_generic-1" xmlns:e="urn:k461-dke-de:extension-1"><p:attributes>
<p:capture_objects>${objects.join('')}</p:capture_objects>
<p:buffer><p:simple_data>${columns.reverse().join('')}</p:simple_data></p:buffer></p:attributes></p:object>\n`
}

/** Wraps a text in CMS signed data without signers: in one piece, or in chunks as a streaming encoder does. */
export function inContainer(text: string, chunkBytes?: number): Buffer {
  const hex = (digits: string): Buffer => Buffer.from(digits, 'hex')
  const definite = (tag: string, ...parts: readonly Buffer[]): Buffer => {
    const body = Buffer.concat(parts)
    return Buffer.concat([hex(`${tag}84${body.length.toString(16).padStart(8, '0')}`), body])
  }
  const indefinite: typeof definite = (tag, ...parts) => Buffer.concat([hex(`${tag}80`), ...parts, hex('0000')])
  const node = chunkBytes === undefined ? definite : indefinite
  const bytes = Buffer.from(text)
  const size = chunkBytes ?? bytes.length
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    definite('04', bytes.subarray(at * size, (at + 1) * size)),
  )
  const octets = chunkBytes === undefined ? Buffer.concat(chunks) : indefinite('24', Buffer.concat(chunks))
  const content = node('30', hex('06092a864886f70d010701'), node('a0', octets))
  const signedData = node('30', hex('020101310d300b0609608648016503040201'), content, hex('3100'))
  return node('30', hex('06092a864886f70d010702'), node('a0', signedData))
}
