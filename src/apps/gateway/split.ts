import { parseExactJson } from '../../base/exact-json.ts'
import { isTooDeep } from '../../base/json-limits.ts'
import { jsonParts } from '../../base/json-parts.ts'
import { captureRecords } from '../../metrology/formats/containers/capture.ts'
import {
  CONTAINER_DEPTH_MAX,
  CONTAINER_RECORDS_MAX,
  isTooLarge,
  readContainer,
} from '../../metrology/formats/containers/container.ts'
import { encodedContents } from '../../metrology/formats/containers/encoded.ts'
import { CONTAINER_LENGTH_MAX, CONTENT_LENGTH_MIN, type Found, peek } from '../../metrology/formats/containers/found.ts'
import { jsonSpan } from '../../metrology/formats/containers/json-span.ts'
import { messageExcess } from '../../metrology/formats/containers/message-limits.ts'
import { textRecords } from '../../metrology/formats/containers/text.ts'
import { xmlRecords } from '../../metrology/formats/containers/xml.ts'
import { isProblem, type Problem } from '../../metrology/formats/frozen/problem.ts'
import { RECORD_LENGTH_MAX } from '../../metrology/formats/frozen/records/record.ts'
import { isBareRecord } from '../../metrology/rules/pki/any-record.ts'
import { formatOf } from '../records/index.ts'

/** Splits a text that is too large for `readContainer` into pieces that can be parsed independently. */

/**
 * Number of damaged parts at which a gateway stops reading a large file or delivery.
 * @limit parts. Beyond the limit: The rest is not read, and the set-aside entry says so.
 */
const DAMAGED_MAX = 100

/**
 * Number of parts that are too short for a record, at which a gateway stops reading a large file. Only the
 * first 100 are set aside one by one.
 * @bound parts. Beyond the limit: The rest is not read, and the set-aside entry says so.
 */
const SHORT_MAX = 262_144

/** A record, or a small container. */
export interface Piece {
  readonly text: string
  /** The public key that the container gave for this piece. */
  readonly publicKey?: string | undefined
}

/** Yields the pieces of a text in order. If any part is damaged, the last item is a `Problem` that describes it. */
export function* split(text: string): Generator<Piece | Problem> {
  const damaged: string[] = []
  let short = 0
  for (const piece of piecesOf(text.trim(), undefined, 0)) {
    if (!isProblem(piece)) {
      // A delivery is shorter, and has its own limit on records.
      const isShort = text.length > CONTAINER_LENGTH_MAX && piece.text.length < CONTENT_LENGTH_MIN
      short += Number(isShort)
      if (!isShort || short <= DAMAGED_MAX) yield piece
      if (short < SHORT_MAX) continue
      damaged.push('the rest was not read')
      break
    }
    damaged.push(piece.problem)
    if (damaged.length === DAMAGED_MAX) {
      yield { problem: `it was read only up to its ${DAMAGED_MAX}th damaged place; the first: ${damaged[0]}` }
      return
    }
  }
  if (short > DAMAGED_MAX) damaged.unshift(`${short} parts are too short for a record`)
  if (damaged.length > 0) yield { problem: damaged.join('; ') }
}

function* piecesOf(text: string, outerKey: string | undefined, depth: number): Generator<Piece | Problem> {
  const lines = jsonRecords(text)
  if (lines !== undefined) {
    for (const line of lines) yield { text: line }
    return
  }
  for (const content of contentsOf(text)) {
    if (isProblem(content) || content.damage !== undefined) {
      yield isProblem(content) ? content : { problem: content.damage as string }
      continue
    }
    const piece = { text: content.text.trim(), publicKey: content.publicKey ?? outerKey }
    const isRecord = piece.text.length <= RECORD_LENGTH_MAX && formatOf(piece.text) !== undefined
    const inner = isRecord ? undefined : readContainer(piece.text)
    const containsRecords = Array.isArray(inner) && inner.length > 0
    const canSplit = depth < CONTAINER_DEPTH_MAX && piece.text !== text
    if (isTooLarge(inner) && canSplit) yield* piecesOf(piece.text, piece.publicKey, depth + 1)
    else if (isRecord || containsRecords || content.doubt !== 'guess') yield piece
  }
}

function contentsOf(text: string): Found {
  const [[first], whole] = peek(captureRecords(text) ?? encodedContents(text), 1)
  if (first !== undefined) return whole
  if (!text.startsWith('<')) return textRecords(text)
  const document = xmlRecords(text)
  if (!isProblem(document)) return document
  return isTooLarge(document) ? elementsOf(text, document) : textRecords(text)
}

/** Matches the start tag of an element that holds one record, in the supported XML containers. */
const ELEMENT = /<((?:\w{1,32}:)?(?:(value)|ChargingProcess|signedMeterValue))[\s>]/g

/** Splits an XML document that has too many elements into individual records. */
function* elementsOf(xml: string, tooMany: Problem): Found {
  const isValues = /<(?:\w{1,32}:)?values[\s>]/.test(xml)
  let end = 0
  for (const { 1: tag, 2: value, index } of xml.matchAll(ELEMENT)) {
    if (index < end || (value !== undefined && !isValues)) continue
    const endTag = new RegExp(`</${tag}\\s*>`, 'g')
    endTag.lastIndex = index
    const match = endTag.exec(xml)
    if (match === null) {
      yield { problem: 'the XML ends too early' }
      return
    }
    end = match.index + match[0].length
    const element = xml.slice(index, end)
    const found = xmlRecords(value === undefined ? element : `<values>${element}</values>`)
    yield* isProblem(found) ? [found] : found
  }
  if (end === 0) yield tooMany
  else if (!/<\/[^<>]+>/.test(xml.slice(end))) yield { problem: 'the XML ends too early' }
}

/**
 * Splits the output of `etalon meter sign` into JSON records: one per line, an array, or a single object. Returns
 * `undefined` for any other text.
 */
export function jsonRecords(text: string): Iterable<string> | undefined {
  if (!text.includes('"message"')) return undefined
  if (text.length > CONTAINER_LENGTH_MAX && isLargeList(text)) return largeItemsOf(text)
  const whole = parseJson(text)
  if (isBareRecord(whole)) return [text]
  if (Array.isArray(whole)) return whole.some(isBareRecord) ? itemsOf(whole) : undefined
  let count = 0
  for (const line of linesOf(text)) {
    if (/^\s*\{.*"message"/.test(line) && isBareRecord(parseJson(line))) return linesOf(text)
    count += 1
    if (count === CONTAINER_RECORDS_MAX) break
  }
  return undefined
}

function* itemsOf(list: readonly unknown[]): Generator<string> {
  for (const item of list) yield JSON.stringify(item)
}

function isLargeList(text: string): boolean {
  if (!text.startsWith('[')) return false
  const first = jsonParts(text).take(CONTAINER_RECORDS_MAX)
  if (!first.some(({ json }) => isBareRecord(parseJson(json)))) return false
  const { end, isClosed } = jsonSpan(text, 0)
  return isClosed && end === text.length
}

function* largeItemsOf(list: string): Generator<string> {
  for (const { json } of jsonParts(list)) yield JSON.stringify(parseJson(json)) ?? json
}

/** Yields the lines that are not blank. A list of them could take many times the text's size. */
function* linesOf(text: string): Generator<string> {
  for (const [line] of text.matchAll(/[^\r\n]+/g)) if (line.trim() !== '') yield line
}

/**
 * Parses JSON. Returns `undefined` if the text exceeds the limits for a message, is not valid JSON, repeats a name in
 * an object, or contains a number that parsing would alter.
 */
export function parseJson(text: string): unknown {
  if (text.length > CONTAINER_LENGTH_MAX || messageExcess(text) !== undefined) return undefined
  try {
    const value = parseExactJson(text)
    return isTooDeep(value) ? undefined : value
  } catch {
    return undefined
  }
}
