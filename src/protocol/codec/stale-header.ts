/** The HTTP header with which a replica that is behind or cut off marks its answers. Its value is the reason. */
export const STALE_HEADER = 'etalon-stale'
