import { MIB } from '../../base/units.ts'
import { PAGE_LINKS_MAX, type ViewLinkDocument, viewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { ViewId } from '../../protocol/types/index.ts'
import { viewLinks } from '../../replica/index.ts'
import type { ApiModules } from './modules.ts'
import type { ViewLinks } from './responses.ts'

/** A response is cut short once its links reach this many bytes. That only happens in large networks. */
const LINKS_BYTES_MAX = MIB

/** Returns a page of view links, for clients and for replicas that look for the voters (rule V5). */
export function viewsAnswer(modules: Pick<ApiModules, 'context' | 'ledger' | 'whereabouts'>, after: ViewId): ViewLinks {
  const { context, ledger } = modules
  const { id } = context.views.current.view
  const links: ViewLinkDocument[] = []
  let bytes = 0
  for (const link of viewLinks(context, ledger, Math.min(id, after + PAGE_LINKS_MAX), after)) {
    if (bytes >= LINKS_BYTES_MAX) break
    const document = viewLinkDocument(link)
    links.push(document)
    bytes += JSON.stringify(document).length
  }
  return { view: id, links, ...modules.whereabouts?.() }
}
