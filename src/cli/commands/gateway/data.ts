import { isDatabase } from '../../../apps/gateway/store/open-store.js'
import type { Address } from '../../../apps/gateway/store/postgres/database.js'
import { backupDamage } from '../../../apps/operations/backup/manifest-check.js'
import { checkDatabase } from '../../options/database-options.js'
import { say, usage } from '../../output.js'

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

/** A gateway can run in a backup's folder, which outdates the manifest. So a difference is only a warning. */
export function warnOfDamagedBackup(data: string): void {
  const damage = isDatabase(data) ? undefined : backupDamage(data)
  if (damage !== undefined)
    say(`warning: ${damage.error.message}, so this backup is damaged. If a gateway has run in it, delete manifest.json`)
}
