import { toHex } from '../../../../base/bytes.ts'
import { fromBase32 } from '../binary-text.ts'
import { dlmsUnit, scaledValue } from '../dlms.ts'
import { formatObis, isAccumulating, parseObis } from '../obis.ts'
import { isProblem, type Problem } from '../problem.ts'
import type { Reading } from '../reading.ts'
import { compactSeal, type MeterFormat, type MeterRecord, PLAIN_RECORD } from './record.ts'

/**
 * Records from Alfen charging stations: `AP;type;version;key;data;signature`, with the last three in base32. The
 * signature covers the 82 data bytes, using secp192r1 and SHA-256. The layout and scheme follow the S.A.F.E.
 * transparency software (github.com/SAFE-eV/transparenzsoftware, format/alfen). The type (begin or end) is ignored,
 * because it is outside the signed data.
 */
export const ALFEN: MeterFormat = { recognises: (text) => text.trimStart().startsWith('AP;'), read }

const DATA_LENGTH = 82
const SIGNATURE_LENGTH = 48
const VERSION = '3'

/** Status bits that make a reading unusable for billing: errors in the meter's memory, the adapter or their link. */
const ERROR_BITS = [1, 2, 16, 26, 30, 31].reduce((mask, bit) => mask | (1 << bit), 0)

function read(text: string): MeterRecord | Problem {
  const [, , version, key = '', data = '', seal = '', ...rest] = text.trim().split(';')
  if (rest.some((part) => part !== ''))
    return { problem: 'a record of Alfen has six parts with semicolons between them' }
  const [point, bytes, signature] = [key, data, seal].map(fromBase32)
  if (bytes?.length !== DATA_LENGTH) return { problem: `the signed data are not ${DATA_LENGTH} bytes in base32` }
  if (signature?.length !== SIGNATURE_LENGTH) {
    return { problem: `the signature is not ${SIGNATURE_LENGTH} bytes in base32` }
  }
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const { reading, notes } = readingOf(bytes, view)
  return {
    ...PLAIN_RECORD,
    seals: [compactSeal('secp192r1', bytes, signature)],
    publicKey: point === undefined ? undefined : toHex(point),
    counter: view.getUint32(78, true),
    serials: [toHex(bytes.subarray(0, 10)), toHex(bytes.subarray(16, 26))],
    readings: [reading],
    notes,
    isVersionKnown: version === VERSION,
  }
}

function readingOf(
  bytes: Uint8Array,
  view: DataView,
): { readonly reading: Reading; readonly notes: readonly string[] } {
  const obis = parseObis(toHex(bytes.subarray(38, 44)))
  const value = scaledValue(view.getBigInt64(46, true), view.getInt8(45))
  const reading: Reading = {
    timeMs: view.getUint32(34, true) * 1_000,
    // The format does not say whether the clock was set.
    clock: 'informative',
    reason: undefined,
    value,
    obis: isProblem(obis) ? undefined : formatObis(obis),
    accumulating: !isProblem(obis) && isAccumulating(obis),
    unit: dlmsUnit(view.getUint8(44)),
    meter: (view.getInt32(26, true) & ERROR_BITS) === 0 ? 'G' : 'E',
    errors: '',
  }
  return { reading, notes: value === undefined ? ['the power of ten of the value is out of range'] : [] }
}
