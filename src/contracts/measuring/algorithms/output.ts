import type { Schema } from '../../engine/type.ts'
import type { Computed } from './built-in.ts'
import { resultWithUpTo } from './run-code.ts'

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

/** The output schema for a program with a profile. */
export const ProgramResult = resultWithUpTo(PROGRAM_ENTRIES_MAX) as Schema<Computed>
