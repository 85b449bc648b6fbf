import { parseJson } from '../../../base/file-json.ts'
import { isProblem } from '../frozen/problem.ts'
import { RECORD_LENGTH_MAX } from '../frozen/records/record.ts'
import { withExactTotals } from './charge-detail.ts'
import { CONTAINER_LENGTH_MAX, CONTENT_LENGTH_MIN, type Found, guess, likely, OverLimit, unnamed } from './found.ts'
import { jsonSpan } from './json-span.ts'
import { largeMessageRecords } from './large-message.ts'
import { messageExcess } from './message-limits.ts'
import { messageRecords } from './messages.ts'
import { TextPositions } from './text-positions.ts'
import { xmlRecords } from './xml.ts'

/**
 * Finds records and messages in arbitrary text, such as a log, a table or a letter, and skips everything between them.
 * A truncated or damaged record is reported, so that it does not go unnoticed among valid ones.
 */

/** Matches the start of OCMF, Alfen, PCDF, XML or JSON, or a run of base64 or hexadecimal. */
const BEGIN =
  /(OCMF\|)|(\bAP;\w*;\w*;)|(128\.8\.0\()|<((?:\w{1,32}:)?(?:values|Billing|ChargingProcess|signedMeterValues?))[\s>]|([[{])|(?<![\w+/.-])[\w+/.-]{64}[\w+/.-]*=*/gi

interface Piece {
  readonly end: number
  readonly found: Found
}

export function* textRecords(text: string): Found {
  const begin = new RegExp(BEGIN)
  const positions = new TextPositions(text)
  for (let match = begin.exec(text); match !== null; match = begin.exec(text)) {
    const { end, found } = pieceAt(text, match, positions)
    yield* found
    begin.lastIndex = Math.max(end, begin.lastIndex)
  }
}

function pieceAt(text: string, match: RegExpExecArray, positions: TextPositions): Piece {
  const [run, ocmf, alfen, pcdf, tag, json] = match
  const start = match.index
  if (ocmf !== undefined) return quotedOcmf(text, start) ?? ocmfAt(text, start)
  if (alfen !== undefined) return recordAt(text, start, ALFEN)
  if (pcdf !== undefined) return recordAt(text, start, PCDF)
  if (tag !== undefined) return xmlAt(text, start, tag)
  if (json !== undefined) return jsonAt(text, start, positions)
  const end = start + run.length
  // A JWS in the middle of a line is more likely an access token than a record.
  if (!isLine(text, start, end)) return { end, found: guess(run) }
  return { end, found: JWS.test(run) ? [unnamed(run)] : likely(run) }
}

const ALFEN = /(?:[\w=]*;){5}[\w=]*;*|\S*/y
const PCDF = /128\.8\.0(?:\((?!SG:)[^()]*\)){0,64}(?:\(SG:[^()]*\)|.*)/y

function recordAt(text: string, start: number, form: RegExp): Piece {
  form.lastIndex = start
  const record = form.exec(text)?.[0] ?? ''
  return { end: start + record.length, found: [unnamed(record)] }
}

const JWS = /^ey[\w-]*\.[\w-]*\.[\w-]*$/

const isLine = (text: string, start: number, end: number): boolean =>
  /^[\r\n]*$/.test(text.charAt(start - 1) + text.charAt(end))

/** Matches the public key that some operators append to an OCMF record as a fourth section. */
const KEY_SECTION = /^\|([\w+/=]{64,})/

function ocmfAt(text: string, start: number): Piece {
  // Take one character beyond the limit, so that the record parser can report an oversized record.
  const rest = text.slice(start, start + RECORD_LENGTH_MAX + 1)
  const payloadEnd = sectionEnd(rest, 'OCMF'.length)
  const length = (payloadEnd && sectionEnd(rest, payloadEnd)) ?? damagedLength(rest)
  const [section = '', key] = KEY_SECTION.exec(rest.slice(length)) ?? []
  return { end: start + length + section.length, found: [unnamed(rest.slice(0, length).trimEnd(), key)] }
}

/**
 * Returns the end of the section at `at`, which is a `|` followed by a JSON object, or `undefined` if it is malformed.
 */
function sectionEnd(record: string, at: number): number | undefined {
  const bar = /^\s*\|\s*(?=\{)/.exec(record.slice(at))
  const span = bar === null ? undefined : jsonSpan(record, at + bar[0].length)
  return span?.isClosed ? span.end : undefined
}

/**
 * Returns the length of a record whose payload is not valid JSON. It ends with its signature, or else before the next
 * record.
 */
function damagedLength(rest: string): number {
  const next = rest.indexOf('OCMF|', 1)
  const record = next === -1 ? rest : rest.slice(0, next)
  const seal = /\|\s*\{[^{}|]*"SD"[^{}|]*\}/.exec(record)
  return seal === null ? record.length : seal.index + seal[0].length
}

const ESCAPED = /^OCMF\|\s*\{(?:\s|\\[nrt])*["\\]"\w/

/** Reads a record whose quotes are escaped, as in a JSON string or a CSV cell. */
function quotedOcmf(text: string, start: number): Piece | undefined {
  // Treat the record as quoted if a quote directly precedes it, or if its own quotes are escaped. The second test is
  // needed because spaces or a label may come between the opening quote and the record.
  if (text[start - 1] !== '"' && !ESCAPED.test(text.slice(start, start + CONTENT_LENGTH_MIN))) return undefined
  const rest = `"${text.slice(start, start + 2 * RECORD_LENGTH_MAX)}`
  const cell = /^"OCMF\|\s*\{\s*""(?:[^"]|"")*"/.exec(rest)?.[0]
  const quoted = cell ?? rest.slice(0, jsonSpan(rest, 0).end)
  const record = cell?.slice(1, -1).replaceAll('""', '"') ?? (quoted.includes('\\"') ? parseJson(quoted) : undefined)
  return typeof record === 'string' ? { end: start - 1 + quoted.length, found: [unnamed(record)] } : undefined
}

function xmlAt(text: string, start: number, tag: string): Piece {
  const close = text.indexOf(`</${tag}`, start)
  const end = (close === -1 ? 0 : text.indexOf('>', close) + 1) || text.length
  const found = xmlRecords(text.slice(start, end))
  return { end, found: isProblem(found) ? [found] : found }
}

/** Indicates that JSON contains a record. In base64, `T0NNRn` is `OCMF|` and `QVA7` is `AP;`. */
const SIGNED = /signed_?(?:meter_?)?(?:data|values)|OCMF\||"(?:T0NNRn|QVA7|AP;|128\.8\.0\()/i

/** Matches the start of an OCPP request, response or error frame. */
const OCPP_FRAME = /\[\s*[2-4]\s*,\s*"[^"\n]*"\s*,/

/**
 * Returns whether a text contains at least one OCPP message, such as a heartbeat, and nothing that looks like signed
 * data.
 */
export const isUnsignedOcpp = (text: string): boolean => OCPP_FRAME.test(text) && !SIGNED.test(text)

function jsonAt(text: string, start: number, positions: TextPositions): Piece {
  const { end, isClosed } = positions.jsonAt(start)
  const json = text.slice(start, end)
  if (text[start - 1] === '|' && json.includes('"SD"')) {
    return {
      end,
      found: [
        { problem: `line ${positions.lineAt(start)} has the signature of a record that does not begin with OCMF|` },
      ],
    }
  }
  // Skip short fragments. Logs contain many small bracketed items, and a failed parse is slow.
  if (json.length < CONTENT_LENGTH_MIN && !SIGNED.test(json)) return { end, found: [] }
  if (isClosed && json.length > CONTAINER_LENGTH_MAX) return { end, found: largeMessageRecords(json) }
  const excess = isClosed ? messageExcess(json) : undefined
  if (excess !== undefined) return { end, found: [new OverLimit(`a message has ${excess}`)] }
  const message = isClosed ? parseJson(withExactTotals(json)) : undefined
  if (message !== undefined) return { end, found: messageRecords(message) }
  if (!SIGNED.test(json)) return { end, found: [] }
  if (start === 0 && !text.includes('\n')) return { end, found: [{ problem: 'the message is not JSON' }] }
  const problem = `line ${positions.lineAt(start)} begins a message with signed data that is cut off or not JSON`
  const lineEnd = text.includes('\n', start) ? text.indexOf('\n', start) : text.length
  const line = text.slice(start, lineEnd)
  // Report only this line as damaged and continue after it, because in a log the next line starts a new message.
  return SIGNED.test(line)
    ? { end: lineEnd, found: [{ ...unnamed(line), damage: problem }] }
    : { end, found: [{ problem }] }
}
