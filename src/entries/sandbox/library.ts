/**
 * The sandbox's version of `etalon/contracts`. It exports the API for writing contracts, but not the built-in
 * contracts. `etalon code build` loads this file by its path. Its name and the order of its modules affect the bytes of
 * code files, and so their hashes.
 */
export { Count, Cursor, Hash, Limit, Name, Time } from '../../contracts/engine/argument-types.ts'
export { canonicalBytes } from '../../contracts/engine/canonical.ts'
export { defineMethod, defineQuery } from '../../contracts/engine/contract.ts'
export { defineContract } from '../../contracts/engine/define-contract.ts'
export { nextVersion } from '../../contracts/engine/next-version.ts'
// The build refuses a schema that uses it, with a better message than that of a missing export.
export { refine } from '../../contracts/engine/refine.ts'
export { cell, table } from '../../contracts/engine/table.ts'
export { object, Type } from '../../contracts/engine/type.ts'

// A group of its own, so that sorting keeps these modules after the engine's.

export { defineAlgorithm } from '../../contracts/code/define-algorithm.ts'
export { instrumentStatus } from '../../contracts/pki/instrument-status.ts'
