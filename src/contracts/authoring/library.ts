/**
 * The sandbox's version of `etalon/contracts`. It exports the API for writing contracts, but not the built-in
 * contracts. `etalon code build` loads this file by its path. Its name and the order of its modules affect the bytes of
 * code files, and so their hashes.
 */
export { Count, Cursor, Hash, Limit, Name, Time } from '../engine/argument-types.ts'
export { canonicalBytes } from '../engine/canonical.ts'
export { defineMethod, defineQuery } from '../engine/contract.ts'
export { defineContract } from '../engine/define-contract.ts'
export { nextVersion } from '../engine/next-version.ts'
// The build refuses a schema that uses it, with a better message than that of a missing export.
export { refine } from '../engine/refine.ts'
export { cell, table } from '../engine/table.ts'
export { object, Type } from '../engine/type.ts'

// A group of its own, so that sorting keeps these modules after the engine's.

export { defineAlgorithm } from '../code/define-algorithm.ts'
export { instrumentStatus } from '../pki/instrument-status.ts'
