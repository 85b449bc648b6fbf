import { parseJws } from '../../../metrology/formats/frozen/jws.ts'
import { isProblem } from '../../../metrology/formats/frozen/problem.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { statedKey } from '../../records/index.ts'
import { KEYS } from '../store/keys.ts'
import type { Delivery } from '../store/rows.ts'
import type { Change, Rows } from '../store/store.ts'
import type { ReadRecord } from '../unpack.ts'

/**
 * The directory is the gateway's copy of the instruments on the ledger. It is indexed by names (ids, serial numbers and
 * keys), which are used to match a record to its instrument.
 */

/**
 * Maximum number of instruments that a gateway's directory lists under one serial number or key.
 * @limit instruments. Beyond the limit: Further ones are found only by another name, such as their id.
 */
const SAME_NAME_MAX = 32
/** Names are truncated to this length, which exceeds that of any id or serial number on the ledger. */
const NAME_LENGTH = 100

const ID = 'id '
export const idName = (instrument: string): string => ID + instrument.slice(0, NAME_LENGTH)
const serialName = (serial: string): string => `serial ${serial.slice(0, NAME_LENGTH)}`
const keyName = (key: string): string => `key ${key.slice(0, NAME_LENGTH)}`

/** Returns the names that the directory lists an instrument under, besides its id. */
export const namesOf = ({ serial, keys }: InstrumentRecord): readonly string[] => [
  ...(serial === null ? [] : [serialName(serial)]),
  ...keys.map(({ key }) => keyName(key)),
]

/**
 * Returns whether any of `names` is a current name of this instrument. A directory match alone does not show that:
 * after a serial number is corrected, the instrument stays listed under the old one, which may belong to another
 * instrument.
 */
export function isNamedBy(record: InstrumentRecord, names: Iterable<string>): boolean {
  const own = [idName(record.instrument), ...namesOf(record)]
  return [...names].some((name) => own.includes(name))
}

/**
 * Yields the names under which a record's instrument may be listed, cheapest to look up first. If the sender gave an
 * instrument id, that is the only name.
 */
export function* namesIn({ instrument, publicKey }: Delivery, { record, signed }: ReadRecord): Generator<string> {
  if (instrument !== undefined) {
    yield idName(instrument)
    return
  }
  // OCMF lists the charging station's gateway first, but the meter is more likely to be the instrument.
  const serials = (signed.serials ?? []).toReversed()
  yield* serials.map(serialName)
  for (const text of [publicKey, signed.publicKey]) {
    const key = text === undefined ? undefined : statedKey(text, signed)
    if (key !== undefined) yield keyName(key.key)
  }
  // Many instruments have their serial number as their id.
  yield* serials.map(idName)
  const jws = record.format === 'jws' ? parseJws(record.message) : undefined
  if (jws !== undefined && !isProblem(jws) && jws.subject !== undefined) yield idName(jws.subject)
}

/**
 * If a name is an instrument id, returns a list with just that id. Returns `undefined` for other names, which need a
 * lookup.
 */
export const idIn = (name: string): readonly string[] | undefined =>
  name.startsWith(ID) ? [name.slice(ID.length)] : undefined

/** Returns the ids of the instruments that a name may refer to. */
const idsOf = (rows: Rows, name: string): readonly string[] => idIn(name) ?? rows.get(KEYS.name(name)) ?? []

/**
 * Adds an instrument to the directory, or replaces it. Old names are not removed, so an instrument whose serial number
 * was corrected also stays listed under the previous one.
 */
export function putInstrument(change: Change, record: InstrumentRecord): void {
  const { instrument } = record
  if (change.get(KEYS.instrument(instrument)) === undefined) change.counts.instruments += 1
  change.put(KEYS.instrument(instrument), record)
  for (const name of namesOf(record)) {
    const ids = idsOf(change, name)
    if (!ids.includes(instrument) && ids.length < SAME_NAME_MAX) change.put(KEYS.name(name), [...ids, instrument])
  }
}
