import pg from 'pg'

/**
 * The SQLSTATE classes of transient errors: connection, read-only standby or timeout, rollback, resources, locks,
 * shutdown and I/O.
 */
const PASSING = /^(08|25|40|53|55|57|58)/
/**
 * Matches PgBouncer's permanent refusals. They are recognized by their message, because PgBouncer uses SQLSTATE 08P01
 * for all its errors.
 */
const POOLER_REFUSES =
  /authentication failed|does not exist|permission denied|not permitted|pg_hba|^(no such (database|user)|login rejected|SSL required|unsupported startup parameter)/i

/** Thrown if connecting cannot succeed until someone changes a setting. */
export class Refused extends Error {}

/**
 * Returns whether retrying cannot fix an error, such as a bad URL, password, certificate or statement, or a missing
 * privilege.
 */
export function isPermanent(error: unknown): boolean {
  if (!(error instanceof pg.DatabaseError)) return error instanceof Refused
  return error.code === '08P01' ? POOLER_REFUSES.test(error.message) : !PASSING.test(error.code ?? '')
}
