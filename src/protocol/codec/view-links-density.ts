import { exceedsJsonValues } from '../../base/json-values.js'

/**
 * JSON values in the view links that a replica sends, plus one per 32 bytes.
 * @limit values: The links are rejected without being parsed.
 */
export const LINK_VALUES_MAX = 65_536
/** Real links consist of keys, hashes and signatures, and need more than this per value. */
const VALUE_BYTES_MIN = 32

/** Returns whether JSON from a peer is too dense to be view links. Parsing it could block the replica for seconds. */
export const isTooDenseForLinks = (json: Uint8Array): boolean =>
  exceedsJsonValues(json, LINK_VALUES_MAX + json.length / VALUE_BYTES_MIN)
