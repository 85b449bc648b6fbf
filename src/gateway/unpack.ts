import { parseExactJson } from '../base/exact-json.js'
import { isBareRecord, readAnyRecord } from '../domain/pki/any-record.js'
import type { BareRecord, SignedRecord } from '../domain/pki/signed-record.js'
import { CONTAINER_RECORDS_MAX, readContainer } from '../formats/containers/container.js'
import { isProblem, type Problem } from '../formats/problem.js'
import { RECORD_LENGTH_MAX } from '../formats/records/record.js'
import { formatOf } from '../verify/records.js'
import type { Delivery } from './store/rows.js'

/** One record of a delivery. */
export interface Unpacked {
  /** The record as a delivery of its own, so that it can be set aside alone. */
  readonly delivery: Delivery
  readonly read: ReadRecord | Problem
}

export interface ReadRecord {
  readonly record: BareRecord
  /** As read without an instrument, for a key on P-256. */
  readonly signed: SignedRecord
}

/** Returns the records of a delivery, or the delivery itself with a problem. Never returns none, and never throws. */
export function unpack(delivery: Delivery): readonly Unpacked[] {
  try {
    return recordsOf(delivery)
  } catch (error) {
    // Otherwise one delivery, such as JSON that is nested too deeply, would hold back all later ones for ever.
    return [{ delivery, read: { problem: `it cannot be read: ${(error as Error).message}` } }]
  }
}

function recordsOf(delivery: Delivery): readonly Unpacked[] {
  const whole = (problem: string): readonly Unpacked[] => [{ delivery, read: { problem } }]
  if (delivery.problem !== undefined) return whole(delivery.problem)
  const text = delivery.text.trim()
  if (text === '') return whole('it is empty')
  // Most deliveries are one record in OCMF, and the search for containers costs as much as reading it.
  if (text.startsWith('OCMF|') && text.endsWith('}') && !text.includes('OCMF|', 1)) {
    const read = readText(text)
    if (!isProblem(read)) return [{ delivery, read }]
  }
  const lines = jsonRecords(text)
  if (lines !== undefined) {
    if (lines.length > CONTAINER_RECORDS_MAX) return whole(`it has more than ${CONTAINER_RECORDS_MAX} records`)
    return lines.map((line) => unpackJson(delivery, line))
  }
  const contained = readContainer(text)
  if (contained === undefined) return [{ delivery, read: readText(text) }]
  if (isProblem(contained)) return whole(contained.problem)
  if (contained.length === 0) return whole('the container has no records')
  return contained.map(({ text: message, publicKey }) => ({
    delivery: { ...delivery, text: message, publicKey },
    read: readText(message.trim()),
  }))
}

function readText(message: string): ReadRecord | Problem {
  const format = formatOf(message)
  return format === undefined ? { problem: 'it is in no supported format' } : readBare({ format, message })
}

function readBare(record: BareRecord): ReadRecord | Problem {
  if (record.message.length > RECORD_LENGTH_MAX) {
    return { problem: `the record has more than ${RECORD_LENGTH_MAX} characters` }
  }
  // A leaf of a batch cannot hold such a signature.
  if (record.signature?.includes('\n') === true) return { problem: 'the signature has a line break' }
  const signed = readAnyRecord('p256', { ...record, instrument: '' })
  if (isProblem(signed)) return signed
  return signed.unchecked === undefined ? { record, signed } : { problem: signed.unchecked }
}

/** Returns the texts of records as `etalon meter sign` prints them: one per line, in an array, or a single one. */
function jsonRecords(text: string): readonly string[] | undefined {
  if (!text.includes('"message"')) return undefined
  const whole = parseJson(text)
  if (isBareRecord(whole)) return [text]
  if (Array.isArray(whole)) return whole.some(isBareRecord) ? whole.map((it) => JSON.stringify(it)) : undefined
  const lines = text.split(/[\r\n]+/).filter((line) => line.trim() !== '')
  const isRecord = (line: string): boolean => /^\s*\{.*"message"/.test(line) && isBareRecord(parseJson(line))
  return lines.slice(0, CONTAINER_RECORDS_MAX).some(isRecord) ? lines : undefined
}

function unpackJson(delivery: Delivery, text: string): Unpacked {
  const value = parseJson(text)
  const own = { ...delivery, text }
  if (!isBareRecord(value)) return { delivery: own, read: readText(text.trim()) }
  const { format, message, signature, counter, timeMs, clock, instrument } = value as BareRecord & {
    readonly instrument?: unknown
  }
  return {
    delivery: { ...own, instrument: own.instrument ?? (typeof instrument === 'string' ? instrument : undefined) },
    read: readBare({ format, message, signature, counter, timeMs, clock }),
  }
}

function parseJson(text: string): unknown {
  try {
    return parseExactJson(text)
  } catch {
    return undefined
  }
}
