import { exceedsJsonValues } from '../../base/json-values.js'

/**
 * Base limit on the number of JSON values in the view links received from a replica. One more value is allowed for
 * every 32 bytes of JSON.
 * @limit values. Beyond the limit: The links are rejected without being parsed.
 */
export const LINK_VALUES_MAX = 65_536
/**
 * Genuine view links consist of keys, hashes and signatures, so they average more than this many bytes per JSON value.
 */
const VALUE_BYTES_MIN = 32

/**
 * Returns whether a peer's JSON has too many values for its size to be genuine view links. Parsing it could block the
 * replica for seconds.
 */
export const isTooDenseForLinks = (json: Uint8Array): boolean =>
  exceedsJsonValues(json, LINK_VALUES_MAX + json.length / VALUE_BYTES_MIN)
