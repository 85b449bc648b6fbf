import { type JsonLimits, jsonExcess, SHORT_JSON_LENGTH_MAX, VALUE_DEPTH_MAX } from '../../base/json-limits.ts'

/**
 * Base limit on the number of JSON values in the view links received from a replica. One more value is allowed for
 * every 32 bytes of JSON.
 * @bound values. Beyond the limit: The links are rejected without being parsed.
 */
export const LINK_VALUES_MAX = 65_536
/**
 * Genuine view links consist of keys, hashes and signatures, so they average more than this many bytes per JSON value.
 */
const VALUE_BYTES_MIN = 32
/**
 * Maximum nesting depth of the view links received from a replica.
 * @bound levels. Beyond the limit: The links are rejected without being parsed.
 */
const LINK_DEPTH_MAX = 64

const LINKS_JSON: JsonLimits = {
  depthMax: LINK_DEPTH_MAX,
  exemptDepthMax: VALUE_DEPTH_MAX,
  valuesMax: LINK_VALUES_MAX,
  lengthPerValue: VALUE_BYTES_MIN,
  exemptLengthMax: SHORT_JSON_LENGTH_MAX,
}

/**
 * Returns whether a peer's JSON is too deep, or has too many values for its size, to be genuine view links. Parsing it
 * could block the replica for seconds.
 */
export const isTooDenseForLinks = (json: Uint8Array): boolean => jsonExcess(json, LINKS_JSON) !== undefined
