import { EtalonError } from '../../base/errors.ts'

/**
 * Yields all pages of a query that lists instruments by id.
 * @throws EtalonError `client/unexpected-answer` if a page does not advance, because the list would never end
 */
export async function* instrumentPages<Page extends { readonly next: string | null }>(
  read: (position: { readonly after?: string }) => Promise<Page>,
): AsyncGenerator<Page> {
  for (let after: string | undefined; ;) {
    const page = await read(after === undefined ? {} : { after })
    if (page.next !== null && after !== undefined && !(page.next > after))
      throw new EtalonError('client/unexpected-answer', `the page after the instrument ${after} does not advance`)
    yield page
    if (page.next === null) return
    after = page.next
  }
}

/**
 * Returns a handler for a query's errors, which names the version of pki that has the query.
 * @param feature what the query provides, in the plural
 */
export const needsVersion =
  (feature: string, least: string) =>
  (error: unknown): never => {
    if (!(error instanceof EtalonError && error.code === 'runtime/unknown-query')) throw error
    throw EtalonError.reported(
      'runtime/unknown-query',
      `${feature} need pki ${least}, but the network runs an older version`,
      'Have its organizations switch, as docs/how-to/upgrade.md describes. `etalon meter show` gives the status of one instrument.',
    )
  }
