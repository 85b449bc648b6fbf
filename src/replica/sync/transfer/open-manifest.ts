import { isCertificateOf } from '../../../protocol/chain/index.ts'
import { decodeManifest, type SnapshotManifest } from '../../../protocol/codec/snapshot.ts'
import { decodeViewLinks, encodeViewLinks } from '../../../protocol/codec/view-links.ts'
import type { Ledger } from '../../../protocol/ports.ts'
import type { ViewId } from '../../../protocol/types/index.ts'
import type { ReplicaContext } from '../../context.ts'
import { recoveryChecks } from '../../ordering/index.ts'
import type { Ingress } from '../../peering/index.ts'

/**
 * Verifies a manifest against the genesis. This is the only place that decides whether a snapshot belongs to the
 * network.
 * @returns `undefined` if the manifest is invalid, or is not above the ledger's tip. The rejection is counted in the
 * metrics
 */
export function openManifest(
  context: ReplicaContext,
  { ingress, ledger }: { readonly ingress: Ingress; readonly ledger: Ledger },
  bytes: Uint8Array,
): SnapshotManifest | undefined {
  const manifest = decodeManifest(context.sha256, bytes)
  if (manifest === undefined) return ingress.reject('bad-manifest')
  const { sealed, finality, chunks } = manifest
  const { height, stateRoot } = sealed.header
  if (height <= ledger.tip().header.height) return ingress.reject('bad-manifest')
  if (!isCertificateOf(finality, sealed)) return ingress.reject('bad-manifest')
  const links = decodeViewLinks(context.sha256, manifest.views)
  const isComplete = links?.length === finality.view && links.every(({ view }, i) => view.id === i + 1)
  const checks = (view: ViewId) => recoveryChecks(context, ingress, view)
  if (!isComplete || !context.views.follow(links, checks)) return ingress.reject('bad-manifest')
  if (ingress.finality(finality) === undefined) return undefined
  if (ledger.staging.rootOf(chunks) !== stateRoot) return ingress.reject('bad-manifest')
  return { ...manifest, views: encodeViewLinks(links) }
}
