import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { Name } from '../../engine/argument-types.ts'
import { object, type Schema, Type } from '../../engine/type.ts'

/** Schemas of what custom algorithms and programs may return. */

/**
 * Maximum number of values in a custom algorithm's result. The same limit applies to its checks and its amounts.
 * @limit entries. Beyond the limit: `runtime/contract-fault`
 */
const ENTRIES_MAX = 32
/**
 * Maximum length of a text in a custom algorithm's output: a unit, a check's `demand`, or a problem description.
 * @limit characters. Beyond the limit: `runtime/contract-fault`
 */
const TEXT_LENGTH_MAX = 256
/**
 * Maximum number of values in the result of a program with a profile. The same limit applies to its checks and its
 * amounts.
 * @limit entries. Beyond the limit: `measure/program-failed`
 */
const PROGRAM_ENTRIES_MAX = 256
/**
 * Maximum size of the result of a program with a profile, as canonical JSON.
 *
 * It must fit into a transaction with its signatures.
 * @limit bytes. Beyond the limit: `measure/program-failed`
 */
export const PROGRAM_RESULT_BYTES_MAX = 32 * 1024

/**
 * Rejects characters that could move a terminal's cursor, start a new line or reorder the displayed text. The ranges
 * are listed explicitly, because Unicode character classes differ between Node versions.
 */
export const Text = Type.String({
  minLength: 1,
  maxLength: TEXT_LENGTH_MAX,
  pattern: '^[^\\x00-\\x1f\\x7f-\\x9f\\u061c\\u200b-\\u200f\\u2028-\\u202e\\u2060-\\u2069\\ud800-\\udfff]*$',
})
const Decimal = Type.String({ maxLength: 40, pattern: '^-?(0|[1-9]\\d*)(\\.\\d+)?$' })

/**
 * Returns the schema of an algorithm's result, with at most `maxItems` entries per list. It rejects unknown properties,
 * so an algorithm cannot set the verdict or the hashes of its finding.
 */
function resultWithUpTo(maxItems: number): Schema<Computed> {
  const listOf = (entry: Schema): Schema => Type.Array(entry, { maxItems })
  return object({
    values: listOf(
      object({
        name: Name,
        value: Decimal,
        unit: Text,
        uncertainty: Type.Optional(Decimal),
        coverageFactor: Type.Optional(Decimal),
        coverageProbability: Type.Optional(Decimal),
        distribution: Type.Optional(Name),
      }),
    ),
    checks: listOf(object({ rule: Name, demand: Text, holds: Type.Boolean() })),
    amounts: listOf(
      object({ name: Name, amount: Decimal, currency: Type.String({ maxLength: 3, pattern: '^[A-Z]{3}$' }) }),
    ),
  }) as Schema<Computed>
}

/** The output schema for a code file, or a program without a profile. */
export const Result = resultWithUpTo(ENTRIES_MAX)
/** The output schema for a program with a profile. */
export const ProgramResult = resultWithUpTo(PROGRAM_ENTRIES_MAX)
