import { type JsonLimits, jsonExcess, SHORT_JSON_LENGTH_MAX } from '../../../base/json-limits.ts'

/**
 * Maximum number of values in a JSON message with signed records. In a gateway's input file, it applies to each part of
 * a message that is longer than a container.
 *
 * Known messages name their members, so they average more than eight characters per value.
 * @limit values. Beyond the limit: The message is not read. A gateway sets it aside as `gateway/unreadable`.
 */
const MESSAGE_VALUES_MAX = 655_360
/**
 * Maximum nesting depth of any part of a JSON message, including the parts that are not searched for records.
 * @limit levels. Beyond the limit: The message is not read. A gateway sets it aside as `gateway/unreadable`.
 */
const PARSED_DEPTH_MAX = 1_024

const MESSAGE_JSON: JsonLimits = {
  depthMax: PARSED_DEPTH_MAX,
  valuesMax: MESSAGE_VALUES_MAX,
  exemptLengthMax: SHORT_JSON_LENGTH_MAX,
}

/** Returns the limit that a JSON message exceeds, or `undefined` if it may be parsed. */
export const messageExcess = (json: string): string | undefined => jsonExcess(json, MESSAGE_JSON)
