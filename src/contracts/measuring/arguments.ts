import { utf8 } from '../../base/bytes.ts'
import { parseArguments } from '../engine/arguments.ts'
import type { Refusing } from '../engine/table.ts'
import { object, Type } from '../engine/type.ts'

/** Arguments that several methods take, and the limits that clients check before they call. */

/**
 * Maximum length of a custom algorithm's parameters, as JSON.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
const PARAMETERS_LENGTH_MAX = 8_192
/**
 * Maximum length of the raw data for a custom algorithm, as JSON.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const INPUTS_LENGTH_MAX = 40_000
/**
 * Maximum number of test vectors per program. Each may be as large as a program.
 * @limit vectors. Beyond the limit: `runtime/invalid-arguments`
 */
export const VECTORS_MAX = 4
/**
 * Maximum number of device parameters that a software version can declare.
 * @limit parameters. Beyond the limit: `runtime/invalid-arguments`
 */
const DEVICE_PARAMETERS_MAX = 64
/**
 * Maximum number of device parameters that a software version can retire.
 * @limit parameters. Beyond the limit: `runtime/invalid-arguments`
 */
const RETIRED_PARAMETERS_MAX = 256

/**
 * A software version. Its numbers imply no order: only a proposal's `supersedes` argument says which version follows
 * which.
 */
export const Version = Type.String({ minLength: 5, maxLength: 14, pattern: '^\\d{1,4}\\.\\d{1,4}\\.\\d{1,4}$' })
export const System = Type.String({ minLength: 1, maxLength: 96, pattern: '^[A-Za-z0-9][A-Za-z0-9._:-]*$' })
export const Reason = Type.String({ minLength: 1, maxLength: 256 })
export const ParametersText = Type.String({ maxLength: PARAMETERS_LENGTH_MAX })

const ParameterName = Type.String({ minLength: 1, maxLength: 64, pattern: '^[A-Za-z][A-Za-z0-9_-]*$' })
const Value = Type.Integer({ minimum: -Number.MAX_SAFE_INTEGER, maximum: Number.MAX_SAFE_INTEGER })

export const DeviceParameters = Type.Array(object({ name: ParameterName, minimum: Value, maximum: Value }), {
  minItems: 1,
  maxItems: DEVICE_PARAMETERS_MAX,
})
export const RetiredParameters = Type.Array(ParameterName, { minItems: 1, maxItems: RETIRED_PARAMETERS_MAX })

export type Problem = { readonly problem: string }

/** Parses free-form raw data or parameters as a JSON object, under the same rules as a call's arguments. */
export function parseObject(text: string, what: string): { readonly value: object } | Problem {
  const parsed = parseArguments(utf8(text))
  if ('problem' in parsed) return { problem: parsed.problem.replace('the arguments', what) }
  const { value } = parsed
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? { value }
    : { problem: `${what} are no JSON object` }
}

/** Like `parseObject`, but refuses the call if the text is not a JSON object. */
export function parseParameters(ctx: Refusing<'measuring/bad-parameters'>, text: string, what: string): object {
  const parsed = parseObject(text, what)
  return 'problem' in parsed ? ctx.refuse('measuring/bad-parameters', parsed.problem) : parsed.value
}
