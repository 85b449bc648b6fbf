import { unlessDamaged } from '../../base/damage.ts'
import { decodeStoredLinks } from '../../protocol/codec/view-links.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { ViewId, ViewLink } from '../../protocol/types/index.ts'
import type { ReplicaContext } from '../context.ts'

/** Returns the links for the views from `after + 1` to `upTo`, stopping at the first that the ledger cannot prove. */
export function viewLinks(
  { views, sha256 }: Pick<ReplicaContext, 'views' | 'sha256'>,
  ledger: Ledger,
  upTo: ViewId,
  after: ViewId = 0,
): readonly ViewLink[] {
  let carried: readonly ViewLink[] | undefined
  const links: ViewLink[] = []
  for (let id = after + 1; id <= upTo; id++) {
    const next = views.byId(id)
    if (next?.recovery !== undefined) {
      links.push(next.recovery)
      continue
    }
    const sealed = next && unlessDamaged(() => ledger.header(next.from - 1))
    const certificate = next && unlessDamaged(() => ledger.certificate(next.from - 1))
    if (next !== undefined && sealed !== undefined && certificate !== undefined) {
      links.push({ view: next.view, sealed, certificate })
      continue
    }
    // The view may have started before the oldest stored block. Fall back to the links that came with a snapshot.
    carried ??= decodeStoredLinks(sha256, ledger.viewLinks()) ?? []
    const link = carried.find(({ view }) => view.id === id)
    if (link === undefined) break
    links.push(link)
  }
  return links
}
