/** The HTTP header with which a replica that is behind or cut off marks its answers. Its value is the reason. */
export const STALE_HEADER = 'etalon-stale'

/** The HTTP header that gives the same reason as a `StaleCode`. */
export const STALE_CODE_HEADER = 'etalon-stale-code'

/**
 * Why a replica may lack final blocks. Only `cut-off` means that it knows of none that it lacks. Later releases may add
 * codes.
 */
export type StaleCode = 'catching-up' | 'cut-off' | 'cut-off-and-behind' | 'disk-hung' | 'halted' | 'recovering'

/** Adds the parameter with which a query, or a read of the state, accepts the answer of a stale replica. */
export const allowingStale = (path: string): string => `${path}${path.includes('?') ? '&' : '?'}allowStale=true`
