import type { Address } from '../../../apps/gateway/index.ts'
import { isDatabase } from '../../../apps/gateway/index.ts'
import { backupDamage } from '../../../apps/operations/index.ts'
import { checkDatabase } from '../../options/database-options.ts'
import { say, usage } from '../../output.ts'

/** The options that locate a gateway's archive. */

export const SCHEMA_OPTION = ['--schema <name>', "database schema (default: the role's)"] as const

interface DataOptions {
  readonly data: string
  readonly schema?: string | undefined
}

/** Returns the database address, or `undefined` if `--data` is a folder. */
export function addressOf({ data, schema }: DataOptions): Address | undefined {
  if (!isDatabase(data)) {
    if (schema === undefined) return undefined
    throw usage('--schema needs a database', 'Name it like postgres://gateway@127.0.0.1:5432/etalon.')
  }
  checkDatabase(data, schema)
  return { url: data, schema }
}

/**
 * Warns if a backup does not match its manifest. That is not an error, because a gateway may have run in the backup's
 * folder and made the manifest stale.
 */
export function warnOfDamagedBackup(data: string): void {
  const damage = isDatabase(data) ? undefined : backupDamage(data)
  if (damage !== undefined)
    say(`warning: ${damage.error.message}, so this backup is damaged. If a gateway has run in it, delete manifest.json`)
}
