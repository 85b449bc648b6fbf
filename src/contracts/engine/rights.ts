import { Type } from './type.ts'

/**
 * The calls that a member or a token may make. The runtime refuses a member's other calls, so `allows` is part of every
 * contract's behaviour, and must not change.
 */

/**
 * Maximum number of entries in the list of calls that a member or a token may make.
 * @limit entries. Beyond the limit: `runtime/invalid-arguments`; allow a whole contract with `CONTRACT.*`
 */
export const ALLOWED_CALLS_MAX = 64

/** The entry that allows every call. */
export const EVERY_CALL = '*'

/** `CONTRACT.METHOD`, `CONTRACT.*` or `*`. */
export const AllowedCall = Type.String({
  minLength: 1,
  maxLength: 97,
  pattern: '^(?:\\*|[a-z][a-z0-9-]{0,31}\\.(?:\\*|[A-Za-z0-9_$-]+))$',
})

export const AllowedCalls = Type.Array(AllowedCall, { minItems: 0, maxItems: ALLOWED_CALLS_MAX })

/** Returns whether a list allows a call. An empty list allows none, and a missing one allows all. */
export const allows = (allow: readonly string[] | undefined, contract: string, method: string): boolean =>
  allow === undefined ||
  allow.some((it) => it === EVERY_CALL || it === `${contract}.*` || it === `${contract}.${method}`)

/** Returns a list as it is stored: sorted and without repetitions, or `undefined` if it allows every call. */
export const storedRights = (allow: readonly string[] | undefined): readonly string[] | undefined =>
  allow === undefined || allow.includes(EVERY_CALL) ? undefined : [...new Set(allow)].sort()
