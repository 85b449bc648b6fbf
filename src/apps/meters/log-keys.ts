import { nativeSuite } from '../../base/crypto/native.ts'
import type { PublicKey } from '../../metrology/formats/frozen/public-key.ts'
import { csvLine } from '../../metrology/formats/spreadsheet.ts'
import { type Checked, check, checkAll, GivenKeys, isContainer, parseKey } from '../records/index.ts'
import { connectorIn, entriesOf, type LogEntry } from './log-entries.ts'

/** Extracts meters' public keys from an OCPP backend's log. A log cannot prove that a key really belongs to a meter. */

export interface LogKeys {
  /** A list for `etalon meter import`, in CSV. */
  readonly list: string
  readonly count: number
  /** Notes on the keys and meters that could not be included in the list. */
  readonly notes: readonly string[]
}

interface Found {
  readonly key: Pick<PublicKey, 'curve' | 'key'>
  /** The serial number with which the station announced the key. */
  announced?: string | undefined
  /** The serial numbers common to all records signed with this key. */
  signed?: readonly string[]
  /** The connectors that the key signs for, grouped by station. */
  readonly stations: Map<string, Set<string>>
}

/** Matches an OCPP call, or a JSON property that only OCPP messages have. */
const OCPP = /\[\s*2\s*,\s*\\?"|setMeterConfiguration|"MeterPublicKey\[?\d|"(?:sampledValue|signedMeterData)\\?"/
const ANNOUNCED = /meterSerial|MeterPublicKey/
const SIGNED = /signed|OCMF\||\bAP;/i

export const isOcppLog = (text: string): boolean => OCPP.test(text)

/**
 * Maximum number of keys that are tried as the signer of a meter's record. It applies to the keys that an OCPP log
 * announces without a serial number.
 * @limit keys. Beyond the limit: The meter's key is reported as missing.
 */
const UNNAMED_KEYS_MAX = 1_024

/**
 * Maximum number of unreadable keys in an OCPP log whose lines are listed.
 * @bound keys. Beyond the limit: The others are only counted.
 */
const UNREADABLE_KEYS_MAX = 1_000

type Site = Pick<LogEntry, 'station' | 'connector'>

export function keysInLog(text: string): LogKeys {
  const found = new Map<string, Found>()
  const add = (key: Found['key'], { station, connector }: Site): Found => {
    const entry: Found = found.get(key.key) ?? { key, stations: new Map() }
    found.set(key.key, entry)
    if (station !== undefined)
      entry.stations.set(station, new Set([...(entry.stations.get(station) ?? [])].concat(connector ?? [])))
    return entry
  }
  const notes: string[] = []
  let unreadable = 0
  for (const { line, serial, stated, ...site } of announcements(text)) {
    const key = parseKey(stated, undefined) ?? parseKey(stated, 'p256')
    const entry = key && add(key, site)
    if (entry !== undefined) entry.announced = serial ?? entry.announced
    else if (++unreadable <= UNREADABLE_KEYS_MAX) notes.push(`line ${line} announces a key that cannot be read`)
  }
  if (unreadable > UNREADABLE_KEYS_MAX) notes.push(`${unreadable - UNREADABLE_KEYS_MAX} more keys cannot be read`)
  const signerOf = signerFinder([...found.values()])
  const keyless = new Set<string>()
  for (const [checked, site] of recordsIn(text)) {
    const { serials } = checked.verdict
    const key = signerOf(checked, site)
    const entry = key && add(key, site)
    if (entry) entry.signed = (entry.signed ?? serials).filter((it) => serials.includes(it))
    else if (serials.length > 0) keyless.add(serials.at(-1) as string)
  }
  const rows = [...found.values()].map(rowOf)
  for (const [, , , serial = ''] of rows) keyless.delete(serial)
  notes.push(...[...keyless].map((serial) => `the log has records of ${serial}, but not the key that signed them`))
  const lines = [['instrument', 'public-key', 'curve', 'serial', 'connectors'], ...rows].map((row) => csvLine(row, ','))
  return { list: lines.join(''), count: rows.length, notes }
}

function rowOf({ key, announced, signed = [], stations }: Found): string[] {
  const connectors = [...stations].flatMap(([station, all]) =>
    all.size === 0 ? station : [...all].map((it) => `${station}:${it}`),
  )
  const serial = signed.at(-1) ?? ''
  const name = (announced || serial || (connectors[0] ?? '')).replaceAll(/[^A-Za-z0-9._:-]/g, '-')
  return [name, key.key, key.curve, serial, connectors.join('|')]
}

/**
 * Returns a function that finds the key that signed a record. A key that was announced without a serial number can be
 * matched to a meter only by trying the signature.
 */
function signerFinder(announced: readonly Found[]): (checked: Checked, site: Site) => Found['key'] | undefined {
  const bySerial = new Map(announced.map((it) => [it.announced, it.key]))
  const unnamed = announced.filter((it) => it.announced === undefined)
  const searched = new Set<string>()
  return ({ record, verdict }, { station }) => {
    if (record === undefined) return undefined
    if (record.signer !== undefined) return verdict.key ?? undefined
    const meter = verdict.serials.join()
    const isFirst = !searched.has(meter)
    searched.add(meter)
    const ofStation = unnamed.filter(({ stations }) =>
      station === undefined || stations.size === 0 ? isFirst : stations.has(station),
    )
    const candidates = [
      ...verdict.serials.flatMap((it) => bySerial.get(it) ?? []),
      ...ofStation.slice(0, UNNAMED_KEYS_MAX).map(({ key }) => key),
    ]
    const signer = candidates.find(
      (key) => check(nativeSuite, record.bare, new GivenKeys([() => [key as PublicKey]])).record?.signer !== undefined,
    )
    if (signer !== undefined && meter !== '' && !bySerial.has(verdict.serials.at(-1)))
      bySerial.set(verdict.serials.at(-1), signer)
    return signer
  }
}

type Announcement = Site & { readonly line: number; readonly serial?: string; readonly stated: string }

/** Yields the keys announced in `setMeterConfiguration` messages and in `MeterPublicKeyN` configuration entries. */
function* announcements(text: string): Generator<Announcement> {
  if (!ANNOUNCED.test(text)) return
  for (const { line, plain, station } of entriesOf(text)) {
    for (const [object] of ANNOUNCED.test(plain) ? plain.matchAll(/\{[^{}]*\}/g) : []) {
      const serial = /"meterSerial"\s*:\s*"([^"]+)"/.exec(object)?.[1]
      const connector = /"MeterPublicKey\[?(\d+)\]?"/.exec(object)?.[1]
      const stated = (connector === undefined ? /"publicKey"\s*:\s*"([^"]{8,})"/ : /"value"\s*:\s*"([^"]{8,})"/).exec(
        object,
      )?.[1]
      if (stated !== undefined && connector !== undefined) yield { line, station, connector, stated }
      else if (stated !== undefined && serial !== undefined)
        yield { line, station, connector: connectorIn(object), serial, stated }
    }
  }
}

function* recordsIn(log: string): Generator<readonly [Checked, Site]> {
  if (!SIGNED.test(log)) return
  for (const { text, ...site } of entriesOf(log)) {
    if (SIGNED.test(text) && isContainer(text))
      for (const it of checkAll(nativeSuite, text, undefined)) yield [it, site]
  }
}
