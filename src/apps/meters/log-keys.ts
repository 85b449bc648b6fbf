import { nativeSuite } from '../../base/crypto/native.js'
import type { PublicKey } from '../../metrology/formats/frozen/public-key.js'
import { csvLine } from '../../metrology/formats/spreadsheet.js'
import { parseKey } from '../verify/loose-keys.js'
import { type Checked, check, checkAll, isContainer } from '../verify/signatures.js'

/** Finds the keys of meters in the log of an OCPP backend. Nothing in a log proves that a key is that of a meter. */

export interface LogKeys {
  /** A list for `etalon meter import`, in CSV. */
  readonly list: string
  readonly count: number
  /** What the list leaves out. */
  readonly notes: readonly string[]
}

interface Found {
  readonly key: Pick<PublicKey, 'curve' | 'key'>
  /** The serial number with which the station announced the key. */
  announced?: string
  /** The serial numbers that all of its records have. */
  signed?: readonly string[]
}

/** A call of OCPP, or a member that only its messages have. */
const OCPP = /\[\s*2\s*,\s*\\?"|setMeterConfiguration|"(?:sampledValue|signedMeterData)\\?"/
const SIGNED = /signed|OCMF\||\bAP;/i

export const isOcppLog = (text: string): boolean => OCPP.test(text)

export function keysInLog(text: string): LogKeys {
  const found = new Map<string, Found>()
  const add = (key: Found['key']): Found => found.get(key.key) ?? (found.set(key.key, { key }).get(key.key) as Found)
  const notes: string[] = []
  for (const [line, serial, stated] of announcements(text)) {
    const key = parseKey(stated, undefined) ?? parseKey(stated, 'p256')
    if (key === undefined) notes.push(`line ${line} announces a key that cannot be read`)
    else add(key).announced = serial
  }
  const announced = new Map([...found.values()].map((it) => [it.announced, it.key as PublicKey]))
  const keyless = new Set<string>()
  for (const { record, verdict } of recordsIn(text)) {
    const { serials } = verdict
    const candidates = record?.signer === undefined ? serials.flatMap((it) => announced.get(it) ?? []) : []
    const tried = candidates.map((key) => record && check(nativeSuite, record.bare, () => key).verdict)
    const { key } = [verdict, ...tried].find((it) => it?.cryptographic.verdict === 'good') ?? {}
    const entry = key && add(key)
    if (entry) entry.signed = (entry.signed ?? serials).filter((it) => serials.includes(it))
    else if (serials.length > 0) keyless.add(serials.at(-1) as string)
  }
  const rows = [...found.values()].map(({ key, announced, signed = [] }) => {
    const serial = signed.at(-1) ?? ''
    const name = (announced || serial).replaceAll(/[^A-Za-z0-9._:-]/g, '-')
    return [name, key.key, key.curve, serial]
  })
  for (const [, , , serial = ''] of rows) keyless.delete(serial)
  notes.push(...[...keyless].map((serial) => `the log has records of ${serial}, but not the key that signed them`))
  const lines = [['instrument', 'public-key', 'curve', 'serial'], ...rows].map((row) => csvLine(row, ','))
  return { list: lines.join(''), count: rows.length, notes }
}

/** Yields the line, the serial number and the key of each meter in a message `setMeterConfiguration`. */
function* announcements(text: string): Generator<readonly [line: number, serial: string, key: string]> {
  for (const [index, line] of text.split('\n').entries()) {
    if (!line.includes('meterSerial')) continue
    // The meters are JSON within a string of JSON, which a log may quote again.
    const plain = line.replaceAll(/\\+(?=["/])/g, '').replaceAll('""', '"')
    for (const [meter] of plain.matchAll(/\{[^{}]*\}/g)) {
      const serial = /"meterSerial"\s*:\s*"([^"]+)"/.exec(meter)?.[1]
      const key = /"publicKey"\s*:\s*"([^"]{8,})"/.exec(meter)?.[1]
      if (serial !== undefined && key !== undefined) yield [index + 1, serial, key]
    }
  }
}

function* recordsIn(text: string): Generator<Checked> {
  for (const line of text.split('\n'))
    if (SIGNED.test(line) && isContainer(line)) yield* checkAll(nativeSuite, line, undefined)
}
