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
