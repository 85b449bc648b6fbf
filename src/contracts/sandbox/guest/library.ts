/** What `etalon/contracts` is inside the sandbox: the tools of an author, without the built-in contracts. */
export { Count, Hash, Limit, Name, Time } from '../../engine/argument-types.js'
export { canonicalBytes } from '../../engine/canonical.js'
export { defineMethod, defineQuery } from '../../engine/contract.js'
export { defineContract } from '../../engine/define-contract.js'
export { nextVersion } from '../../engine/next-version.js'
export { cell, table } from '../../engine/table.js'
export { object, Type } from '../../engine/type.js'
export { defineAlgorithm } from '../../measuring/v1-1/define-algorithm.js'
