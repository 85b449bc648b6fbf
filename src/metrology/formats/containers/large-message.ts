import { parseJson } from '../../../base/file-json.ts'
import { jsonParts } from '../../../base/json-parts.ts'
import { withExactTotals } from './charge-detail.ts'
import { CONTAINER_LENGTH_MAX, CONTENT_LENGTH_MIN, type Found, guess, OverLimit } from './found.ts'
import { KEY_TEXT_LENGTH_MAX } from './key-text.ts'
import { messageExcess } from './message-limits.ts'
import { KEY_NAME, MESSAGE_DEPTH_MAX, messageRecords, statedKey } from './messages.ts'

/** Finds the records in a JSON message that is longer than a container, by parsing one part of it at a time. */

/**
 * Maximum number of parts into which a gateway splits the JSON message in an input file. The largest file cannot hold
 * this many records.
 * @limit parts. Beyond the limit: The rest is not read, and the set-aside entry says so.
 */
const MESSAGE_PARTS_MAX = 4_194_304
/**
 * Maximum length of a JSON string with escape sequences in a gateway's input file.
 * @limit characters. Beyond the limit: The string is not read, and the set-aside entry says so.
 */
const ESCAPED_LENGTH_MAX = 64 * 1_048_576
/** Number of members that are considered as an object's public key. */
const KEYS_MAX = 16

export function* largeMessageRecords(message: string): Found {
  let parts = 0
  function* recordsIn(json: string, depth: number, outerKey: string | undefined, isSigned = false): Found {
    if (json.startsWith('"')) return yield* stringRecords(json, outerKey)
    if (depth > MESSAGE_DEPTH_MAX) return
    const key = (json.startsWith('{') ? keyOf(json) : undefined) ?? outerKey
    for (const { name, json: padded } of jsonParts(json)) {
      parts += 1
      if (parts > MESSAGE_PARTS_MAX) return
      if (padded.length < CONTENT_LENGTH_MIN) continue
      const part = padded.trim()
      const isList = name === '"signed_values"'
      if (part.length > CONTAINER_LENGTH_MAX) yield* recordsIn(part, depth + 1, key, isList)
      else if (isList) yield* parsedRecords(`{${name}:${part}}`, depth, key)
      else yield* parsedRecords(isSigned ? `{"signed_values":[${part}]}` : part, depth + 1, key)
    }
  }
  yield* recordsIn(message, 0, undefined)
  if (parts > MESSAGE_PARTS_MAX) yield new OverLimit(`a message has more than ${MESSAGE_PARTS_MAX} values of JSON`)
}

function parsedRecords(json: string, depth: number, key: string | undefined): Found {
  const excess = messageExcess(json)
  if (excess !== undefined) return [new OverLimit(`a message has ${excess}`)]
  const value = parseJson(withExactTotals(json))
  return value === undefined ? [{ problem: 'a part of a message is not JSON' }] : messageRecords(value, depth, key)
}

function stringRecords(json: string, key: string | undefined): Found {
  if (!json.includes('\\')) return guess(json.slice(1, -1), key)
  if (json.length <= ESCAPED_LENGTH_MAX) return messageRecords(parseJson(json), 0, key)
  return [new OverLimit(`a string has more than ${ESCAPED_LENGTH_MAX} characters`)]
}

function keyOf(object: string): string | undefined {
  const keys: [string, unknown][] = []
  let count = 0
  for (const { name, json } of jsonParts(object)) {
    if (json.length <= KEY_TEXT_LENGTH_MAX && KEY_NAME.test(name.slice(1, -1)))
      keys.push([name.slice(1, -1), parseJson(json)])
    count += 1
    if (keys.length === KEYS_MAX || count === MESSAGE_PARTS_MAX) break
  }
  return statedKey(Object.fromEntries(keys))
}
