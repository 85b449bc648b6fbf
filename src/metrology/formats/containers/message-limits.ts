import { type JsonLimits, jsonExcess, SHORT_JSON_LENGTH_MAX } from '../../../base/json-limits.js'

/**
 * Base limit on the number of values in a JSON message with signed records. One more value is allowed for every 8
 * characters.
 * @limit values. Beyond the limit: The message is not read. A gateway sets it aside as `gateway/unreadable`.
 */
const MESSAGE_VALUES_MAX = 131_072
/** Known messages name their members, so they average more than this many characters per value. */
const VALUE_LENGTH_MIN = 8
/**
 * Maximum nesting depth of any part of a JSON message, including the parts that are not searched for records.
 * @limit levels. Beyond the limit: The message is not read. A gateway sets it aside as `gateway/unreadable`.
 */
const PARSED_DEPTH_MAX = 1_024

const MESSAGE_JSON: JsonLimits = {
  depthMax: PARSED_DEPTH_MAX,
  valuesMax: MESSAGE_VALUES_MAX,
  lengthPerValue: VALUE_LENGTH_MIN,
  exemptLengthMax: SHORT_JSON_LENGTH_MAX,
}

/** Returns the limit that a JSON message exceeds, or `undefined` if it may be parsed. */
export const messageExcess = (json: string): string | undefined => jsonExcess(json, MESSAGE_JSON)
