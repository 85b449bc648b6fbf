import { toHex } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { viewHash } from '../../protocol/codec/block.ts'
import { decodeStoredLinks, encodeViewLinks } from '../../protocol/codec/view-links.ts'
import type { Digest, Height, ViewLink } from '../../protocol/types/index.ts'
import { corrupt } from '../corrupt.ts'
import { metaKey } from '../keyspaces.ts'
import { type Database, SYNCED } from '../level/database.ts'
import { readRow } from '../level/rows.ts'
import { putRow } from './block-store.ts'

type Sha256 = CryptoSuite['sha256']

/**
 * Maps the first height of each view started by a recovery to that view's hash (rule T3). The preceding header cannot
 * supply this, because it refers to the old view.
 */
export type RecoveredHeights = ReadonlyMap<Height, Digest>

export interface Recoveries {
  readonly links: readonly ViewLink[]
  readonly heights: RecoveredHeights
}

/**
 * Returns the links to views started by a recovery, both those stored by `writeRecovery` and those that came with a
 * snapshot.
 * @throws `ledger/corrupt`
 */
export function readRecoveries(database: Database, sha256: Sha256): Recoveries {
  const byView = new Map<number, ViewLink>()
  for (const name of ['views', 'recoveries'] as const) {
    const links = decodeStoredLinks(sha256, readRow(database, metaKey(name)) ?? new Uint8Array())
    if (links === undefined) throw corrupt(`the meta row "${name}" is malformed.`)
    for (const link of links) if (link.recovery !== undefined) byView.set(link.view.id, link)
  }
  const links = [...byView.values()].sort((one, other) => one.view.id - other.view.id)
  // If several views start at the same height, the last one wins.
  const heights = new Map(links.map(({ view, sealed }) => [sealed.header.height + 1, toHex(viewHash(sha256, view))]))
  return { links, heights }
}

/** Durably stores the link to a view that a recovery started. */
export async function writeRecovery(database: Database, sha256: Sha256, link: ViewLink): Promise<void> {
  const kept = decodeStoredLinks(sha256, readRow(database, metaKey('recoveries')) ?? new Uint8Array()) ?? []
  const batch = database.batch()
  putRow(batch, metaKey('recoveries'), encodeViewLinks([...kept, link]))
  await batch.write(SYNCED)
}
