import { settingsOf } from '../postgres/settings.js'
import { usage } from './output.js'

/** Checks the URL of a database, and `--schema`. No message repeats the URL. @throws EtalonError `cli/usage` */
export function checkDatabase(url: string, schema: string | undefined): void {
  try {
    settingsOf(url)
  } catch (error) {
    const remedy = 'Write it like postgres://etalon@127.0.0.1:5432/etalon, with special characters percent-encoded.'
    throw usage((error as Error).message, `${remedy} See docs/reference/postgres.md.`)
  }
  if (schema === undefined || /^[a-z_][a-z0-9_]{0,62}$/.test(schema)) return
  throw usage('--schema is not a plain name', 'Use up to 63 lower-case letters, digits and underscores.')
}
