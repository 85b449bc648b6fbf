import { EtalonError } from './errors.ts'
import { type JsonLimits, jsonExcess, SHORT_JSON_LENGTH_MAX, VALUE_DEPTH_MAX } from './json-limits.ts'

/** Limits on the JSON in files that come from another party, such as proofs and exports. */

/**
 * Maximum nesting depth of a proof, an export, or another JSON file from another party.
 *
 * What a contract stores or emits has at most 32 levels.
 * @limit levels. Beyond the limit: The file is rejected without being parsed.
 */
const FILE_DEPTH_MAX = 128
/**
 * Maximum number of values in a JSON file without proofs, such as a genesis, config or key file. Each 32 characters of
 * text count as a value too (16 if any is beyond Latin-1), and each new sequence of member names as six. White space
 * does not count.
 * @limit values. Beyond the limit: The file is rejected without being parsed.
 */
const FILE_VALUES_MAX = 1_048_576
/**
 * Maximum number of values, counted in the same way, in a proof, in an observer's evidence, in one line of a block
 * export, or in one receipt of a logbook export.
 * @limit values. Beyond the limit: The file is rejected without being parsed.
 */
const PROOF_VALUES_MAX = 4_194_304

export const FILE_JSON: JsonLimits = {
  depthMax: FILE_DEPTH_MAX,
  valuesMax: FILE_VALUES_MAX,
  isWeighed: true,
  exemptLengthMax: SHORT_JSON_LENGTH_MAX,
  exemptDepthMax: VALUE_DEPTH_MAX,
}

export const PROOF_JSON: JsonLimits = { ...FILE_JSON, valuesMax: PROOF_VALUES_MAX }

/**
 * Like `JSON.parse`, for the text of a file without proofs.
 * @throws SyntaxError if the text is not JSON, or exceeds the limits
 */
export function parseFileJson(text: string): unknown {
  const excess = jsonExcess(text, FILE_JSON)
  if (excess !== undefined) throw new SyntaxError(`it has ${excess}`)
  return JSON.parse(text)
}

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

/** The highest limits that any file has. */
const ANY_JSON = { ...PROOF_JSON, depthMax: VALUE_DEPTH_MAX, exemptDepthMax: Number.POSITIVE_INFINITY }

/**
 * Parses JSON, and returns `undefined` if it is invalid or too costly. Duplicate keys are harmless here, because each record's
 * content is protected by its signature.
 */
export function parseJson(text: string): unknown {
  if (jsonExcess(text, ANY_JSON) !== undefined) return undefined
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
