import { copyDataFolder, isDatabase } from '../../../gateway/store/open-store.js'
import type { Address } from '../../../gateway/store/postgres/database.js'
import { usage } from '../../output.js'

/** The options that say where the archive of a gateway is. */

export const SCHEMA_OPTION = [
  '--schema <name>',
  'schema of the tables in the database (default: that of the role)',
] as const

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
  if (schema === undefined || /^[a-z_][a-z0-9_]{0,62}$/.test(schema)) return { url: data, schema }
  throw usage('--schema is not a plain name', 'Use up to 63 lower-case letters, digits and underscores.')
}

/** Copies an archive into a new data folder, while its gateways may run. @returns the id of its network */
export async function copyArchive(options: DataOptions, folder: string): Promise<string> {
  const address = addressOf(options)
  if (address === undefined) return copyDataFolder(options.data, folder)
  return await (await import('../../../gateway/store/postgres/copy.js')).copyDatabase(address, folder)
}
