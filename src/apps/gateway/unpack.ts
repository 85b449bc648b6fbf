import { errorMessage } from '../../base/thrown.ts'
import { isTooLarge, readContainer } from '../../metrology/formats/containers/container.ts'
import { messageExcess } from '../../metrology/formats/containers/message-limits.ts'
import { isUnsignedOcpp } from '../../metrology/formats/containers/text.ts'
import { isProblem, type Problem } from '../../metrology/formats/frozen/problem.ts'
import { RECORD_LENGTH_MAX } from '../../metrology/formats/frozen/records/record.ts'
import { isBareRecord } from '../../metrology/rules/pki/any-record.ts'
import type { BareRecord, SignedRecord } from '../../metrology/rules/pki/signed-record.ts'
import { formatOf, readCorrectedRecord } from '../records/index.ts'
import { jsonRecords, parseJson, split } from './split.ts'
import type { Delivery } from './store/rows.ts'

/**
 * Maximum number of records per delivery.
 *
 * A delivery of the maximum size cannot hold this many signed records, so valid input never reaches the limit.
 * @limit records. Beyond the limit: It is set aside as `gateway/unreadable`.
 */
const DELIVERY_RECORDS_MAX = 32_768
const TOO_MANY = `it has more than ${DELIVERY_RECORDS_MAX} records`
/**
 * Maximum total length of the source, instrument and public key over all records of a delivery.
 *
 * A delivery states them once, but they are stored with each record, so a long topic or key is multiplied.
 * @bound characters. Beyond the limit: It is set aside as `gateway/unreadable`.
 */
const LABELS_LENGTH_MAX = 8_388_608
const LABELS_TOO_LONG = `its source, instrument and key, repeated for each record, have more than ${LABELS_LENGTH_MAX} characters`

/** One record of a delivery. */
export interface Unpacked {
  /** The record wrapped as a separate delivery, so that it can be set aside individually. */
  readonly delivery: Delivery
  readonly read: ReadRecord | Problem
}

export interface ReadRecord {
  readonly record: BareRecord
  /** The instrument is not known yet, so the record is parsed without an id, assuming a P-256 key. */
  readonly signed: SignedRecord
}

/**
 * Returns the records in a delivery, or the delivery itself with a problem if it cannot be read. The result is empty
 * only for unsigned OCPP messages. Never throws.
 */
export function unpack(delivery: Delivery): readonly Unpacked[] {
  try {
    const records = recordsOf(delivery)
    return records.length > 1 && exceedsLabels(records) ? [{ delivery, read: { problem: LABELS_TOO_LONG } }] : records
  } catch (error) {
    // Catch all errors. Otherwise one bad delivery would block all later ones forever.
    return [{ delivery, read: { problem: `it cannot be read: ${errorMessage(error)}` } }]
  }
}

function exceedsLabels(records: readonly Unpacked[]): boolean {
  let length = 0
  for (const { delivery } of records) {
    // Measure them as stored, because JSON takes six characters for a control character.
    length += JSON.stringify([delivery.source, delivery.instrument, delivery.publicKey]).length
    if (length > LABELS_LENGTH_MAX) return true
  }
  return false
}

function recordsOf(delivery: Delivery, isPiece = false): readonly Unpacked[] {
  const whole = (problem: string): readonly Unpacked[] => [{ delivery, read: { problem } }]
  if (delivery.problem !== undefined) return whole(delivery.problem)
  const text = delivery.text.trim()
  if (text === '') return whole('it is empty')
  // Fast path: most deliveries are a single OCMF record, and searching for containers costs as much as parsing it.
  if (text.startsWith('OCMF|') && text.endsWith('}') && !text.includes('OCMF|', 1)) {
    const read = readText(text)
    if (!isProblem(read)) return [{ delivery, read }]
  }
  const lines = jsonRecords(text)
  if (lines !== undefined) {
    const records: Unpacked[] = []
    for (const line of lines) {
      if (records.length === DELIVERY_RECORDS_MAX) return whole(TOO_MANY)
      records.push(unpackJson(delivery, line))
    }
    return records
  }
  const contained = readContainer(text)
  if (contained === undefined)
    return isUnsignedOcpp(text) && formatOf(text) === undefined ? [] : [{ delivery, read: readText(text) }]
  if (isProblem(contained)) {
    const records = isTooLarge(contained) && !isPiece ? inPieces(delivery) : []
    return records.length > 0 ? records : whole(contained.problem)
  }
  if (contained.length === 0) return whole('the container has no records')
  return contained.map(({ text: message, damage, publicKey = delivery.publicKey }) => ({
    delivery: { ...delivery, text: message, publicKey },
    read: damage === undefined ? readText(message.trim()) : { problem: damage },
  }))
}

function inPieces(delivery: Delivery): readonly Unpacked[] {
  const records: Unpacked[] = []
  for (const piece of split(delivery.text)) {
    if (isProblem(piece)) records.push({ delivery, read: piece })
    else records.push(...recordsOf({ ...delivery, ...piece }, true))
    if (records.length > DELIVERY_RECORDS_MAX) return [{ delivery, read: { problem: TOO_MANY } }]
  }
  return records
}

function readText(message: string): ReadRecord | Problem {
  const format = formatOf(message)
  return format === undefined ? { problem: 'it is in no supported format' } : readBare({ format, message })
}

function readBare(record: BareRecord): ReadRecord | Problem {
  if (record.message.length > RECORD_LENGTH_MAX) {
    return { problem: `the record has more than ${RECORD_LENGTH_MAX} characters` }
  }
  // A batch leaf cannot encode a signature that contains a line break.
  if (record.signature?.includes('\n') === true) return { problem: 'the signature has a line break' }
  const signed = readCorrectedRecord('p256', { ...record, instrument: '' })
  if (isProblem(signed)) return signed
  return signed.unchecked === undefined ? { record, signed } : { problem: signed.unchecked }
}

function unpackJson(delivery: Delivery, text: string): Unpacked {
  const value = parseJson(text)
  const own = { ...delivery, text }
  if (!isBareRecord(value)) {
    const excess = messageExcess(text)
    return { delivery: own, read: excess === undefined ? readText(text.trim()) : { problem: `it has ${excess}` } }
  }
  const { format, message, signature, counter, timeMs, clock, instrument } = value as BareRecord & {
    readonly instrument?: unknown
  }
  return {
    delivery: { ...own, instrument: own.instrument ?? (typeof instrument === 'string' ? instrument : undefined) },
    read: readBare({ format, message, signature, counter, timeMs, clock }),
  }
}
