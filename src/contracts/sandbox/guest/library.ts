/**
 * The sandbox's version of `etalon/contracts`. It exports the API for writing contracts, but not the built-in
 * contracts.
 */
export { Count, Cursor, Hash, Limit, Name, Time } from '../../engine/argument-types.js'
export { canonicalBytes } from '../../engine/canonical.js'
export { defineMethod, defineQuery } from '../../engine/contract.js'
export { defineContract } from '../../engine/define-contract.js'
export { nextVersion } from '../../engine/next-version.js'
// The build refuses a schema that uses it, with a better message than that of a missing export.
export { refine } from '../../engine/refine.js'
export { cell, table } from '../../engine/table.js'
export { object, Type } from '../../engine/type.js'
export { defineAlgorithm } from '../../measuring/v1-1/define-algorithm.js'
export { instrumentStatus } from '../../pki/instrument-status.js'
