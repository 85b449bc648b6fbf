import { EtalonError } from './errors.js'
import { type JsonLimits, jsonExcess, SHORT_JSON_LENGTH_MAX, VALUE_DEPTH_MAX } from './json-limits.js'

/** Limits on the JSON in files that come from another party, such as proofs and exports. */

/**
 * Maximum nesting depth of a proof, an export, or another JSON file from another party.
 *
 * What a contract stores or emits has at most 32 levels.
 * @limit levels. Beyond the limit: The file is rejected without being parsed.
 */
const FILE_DEPTH_MAX = 128
/**
 * Base limit on the number of values in a proof, an export, or another JSON file from another party. One more value is
 * allowed for every 16 characters, or for every 3 in a receipt, an export or an observer's evidence.
 * @limit values. Beyond the limit: The file is rejected without being parsed.
 */
const FILE_VALUES_MAX = 1_048_576

/** For a file without readable receipts. Only its view links have no fixed bound, and they consist of long strings. */
export const FILE_JSON: JsonLimits = {
  depthMax: FILE_DEPTH_MAX,
  valuesMax: FILE_VALUES_MAX,
  lengthPerValue: 16,
  exemptLengthMax: SHORT_JSON_LENGTH_MAX,
  exemptDepthMax: VALUE_DEPTH_MAX,
}

/**
 * For a file with readable receipts. A contract's output can have two values in three characters (`{},`), but the
 * file repeats those in four characters of base64.
 */
export const RECEIPTS_JSON: JsonLimits = { ...FILE_JSON, lengthPerValue: 3 }

/**
 * @param what names the file in the message
 * @throws EtalonError `proof/too-large` if the text exceeds the limits
 */
export function refuseCostly(text: string, limits: JsonLimits, what: string): void {
  const excess = jsonExcess(text, limits)
  if (excess === undefined) return
  const remedy = 'Do not rely on it, because etalon writes no such file. Ask for the original.'
  throw new EtalonError('proof/too-large', `${what} has ${excess}`, { remedy })
}
