import { isDatabase } from '../../../apps/gateway/store/open-store.js'
import type { Address } from '../../../apps/gateway/store/postgres/database.js'
import { checkDatabase } from '../../database-options.js'
import { usage } from '../../output.js'

/** The options that say where the archive of a gateway is. */

export const SCHEMA_OPTION = ['--schema <name>', "database schema (default: the role's)"] as const

interface DataOptions {
  readonly data: string
  readonly schema?: string | undefined
}

/** Returns nothing for a folder. */
export function addressOf({ data, schema }: DataOptions): Address | undefined {
  if (!isDatabase(data)) {
    if (schema === undefined) return undefined
    throw usage('--schema needs a database', 'Name it like postgres://gateway@127.0.0.1:5432/etalon.')
  }
  checkDatabase(data, schema)
  return { url: data, schema }
}
