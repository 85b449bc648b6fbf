import { EtalonError } from '../../base/errors.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { ViewSchedule } from '../../replica/index.ts'
import type { NodeConfig } from '../config/index.ts'

/** Loads the views from a ledger, and enters the view that applies to its next block. */
export function loadViews(views: ViewSchedule, ledger: Ledger): void {
  views.load(ledger, ledger.tip().header.height + 1, ledger.recoveries())
}

/**
 * Checks that the config names the same replica that the views associate with this transport key. The transport key is
 * used because, unlike consensus keys, it is not replaced from view to view.
 * @param peerId the transport key's peer id
 * @throws EtalonError `config/wrong-key`
 */
export function checkIdentity({ replica, organization }: NodeConfig, views: ViewSchedule, peerId: string): void {
  const known = views.peers()
  const named = known.find(({ id }) => id === replica)
  // Accept an unknown replica or key, because the ledger may be older than the view that adds this replica or gives it
  // a new key.
  const owner = named?.peerId === peerId ? named : named && known.find((other) => other.peerId === peerId)
  if (owner === undefined) return
  if (owner.id === replica && (organization ?? owner.organization) === owner.organization) return
  const config = `replica ${replica}${organization === undefined ? '' : ` of ${organization}`}`
  throw new EtalonError(
    'config/wrong-key',
    `the key file belongs to replica ${owner.id} of ${owner.organization}, but the config names ${config}`,
  )
}
