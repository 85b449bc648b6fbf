import { type Settings, settingsOf, tlsWarningOf } from '../../apps/postgres/index.ts'
import { errorMessage } from '../../base/thrown.ts'
import { say, usage } from '../output.ts'

/**
 * Validates a database URL and `--schema`, and warns about weak TLS. No message includes the URL.
 * @throws EtalonError `cli/usage`
 */
export function checkDatabase(url: string, schema: string | undefined): void {
  const settings = readUrl(url)
  if (schema !== undefined && !/^[a-z_][a-z0-9_]{0,62}$/.test(schema))
    throw usage('--schema is not a plain name', 'Use up to 63 lower-case letters, digits and underscores.')
  const warning = tlsWarningOf(settings)
  if (warning !== undefined) say(`warning: ${warning}`)
}

function readUrl(url: string): Settings {
  try {
    return settingsOf(url)
  } catch (error) {
    const remedy = 'Use a URL such as postgres://etalon@127.0.0.1:5432/etalon, with special characters percent-encoded.'
    throw usage(errorMessage(error), `${remedy} See docs/reference/postgres.md.`)
  }
}
