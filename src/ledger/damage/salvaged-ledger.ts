import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { isDamage, unlessDamaged } from '../../base/damage.ts'
import type { WholeBlock } from '../../protocol/codec/snapshot.ts'
import {
  type Digest,
  type Finality,
  type Height,
  type HeightRanges,
  heightsFrom,
  intersection,
  type SealedHeader,
  type ViewLink,
} from '../../protocol/types/index.ts'
import { BlockStore } from '../blocks/block-store.ts'
import { Extent } from '../blocks/extent.ts'
import { readRecoveries } from '../blocks/recoveries.ts'
import { WrittenChain } from '../blocks/written-chain.ts'
import { openCopy } from '../copy/linked-copy.ts'
import { asDamage } from '../corrupt.ts'
import { describeKey, type HeightSpace, spaceRange } from '../keyspaces.ts'
import { readFormat } from '../ledger-format.ts'
import type { Database } from '../level/database.ts'
import { isSealed } from '../level/rows.ts'
import { type Databases, markedNetwork, reading } from '../level/storage.ts'
import { otherNetwork } from '../open-ledger.ts'

/**
 * The intact blocks of a stopped replica's ledger or a backup, however damaged the rest is. The caller must verify
 * them.
 */
export interface SalvagedLedger {
  /** The highest intact header. */
  tip(): SealedHeader
  /** Returns the heights that the ledger should contain, whether or not they are intact. */
  held(): HeightRanges
  recoveries(): readonly ViewLink[]
  finality(height: Height): Finality | undefined
  /**
   * Reads a block with its receipts.
   * @param sealed used in place of the block's header if that header is lost
   */
  whole(height: Height, sealed?: SealedHeader): WholeBlock | undefined
  /** Returns a block's body if only its header is lost. */
  bodyAlone(height: Height): Uint8Array | undefined
  close(): Promise<void>
}

interface SalvageOptions {
  readonly path: string
  readonly networkId: Digest
  /** Used as the tip if every header is lost. */
  readonly genesis: SealedHeader
  readonly suite: Pick<CryptoSuite, 'sha256'>
}

/**
 * Opens a damaged ledger to read whatever blocks are intact. It works on a linked copy, so the original folder is not
 * modified.
 * @throws EtalonError `ledger/locked`, `ledger/unavailable`, `ledger/format`, `ledger/other-network`,
 * `release/old-protocol`
 */
export async function salvageLedger(options: SalvageOptions): Promise<SalvagedLedger> {
  const databases = await openCopy(options.path, { checksAll: true, isUntrusted: true })
  try {
    return await reading(() => salvage(databases, options))
  } catch (error) {
    await databases.close()
    throw error
  }
}

async function salvage(
  databases: Databases,
  { path, networkId, genesis, suite }: SalvageOptions,
): Promise<SalvagedLedger> {
  const { main, contents, marks, replaced } = databases
  const format = unlessDamaged(() => readFormat(main))
  const found = format?.networkId ?? (await markedNetwork(path).catch(() => undefined)) ?? networkId
  if (found !== networkId) throw otherNetwork(found, networkId)
  const blocks = new BlockStore(databases, suite.sha256)
  const last = (await edgeHeight(main, 'header', true)) ?? 0
  const tip = unlessDamaged(() => blocks.header(last)) ?? genesis
  // The metadata that lists the stored blocks may itself be lost or stale. If so, infer the range from the content
  // rows.
  const isListed = format !== undefined && !replaced.some(({ losesState }) => losesState)
  const listed = isListed ? unlessDamaged(() => Extent.read(main).blocks) : undefined
  const lowest = listed?.[0]?.from ?? (await edgeHeight(contents, 'content', false)) ?? 1
  const highest = Math.max(tip.header.height, isListed ? 0 : ((await edgeHeight(contents, 'content', true)) ?? 0))
  const held = intersection(listed ?? heightsFrom(lowest), heightsFrom(1, highest))
  const recoveries = unlessDamaged(() => readRecoveries(main, suite.sha256).links) ?? []
  const chain = new WrittenChain(blocks, marks, tip, Extent.WHOLE)
  return {
    tip: () => tip,
    held: () => held,
    recoveries: () => recoveries,
    finality: (height) => chain.finality(height),
    whole(height, known) {
      const sealed = unlessDamaged(() => blocks.header(height)) ?? known
      const content = blocks.contents.get(height)
      const certificate = unlessDamaged(() => blocks.certificate(height))
      return (
        sealed &&
        content && {
          record: { sealed, body: content.body, ...(certificate && { certificate }) },
          receipts: content.receipts,
        }
      )
    },
    bodyAlone: (height) =>
      unlessDamaged(() => blocks.header(height)) ? undefined : unlessDamaged(() => blocks.contents.get(height))?.body,
    close: databases.close,
  }
}

/**
 * Returns the height of a key space's first intact row, or of its last one if `reverse` is set. Returns `undefined` if
 * there is none, or if the scan hits a damaged table first.
 */
async function edgeHeight(database: Database, space: HeightSpace, reverse: boolean): Promise<Height | undefined> {
  try {
    for await (const [key, value] of database.iterator({ ...spaceRange(space), reverse }))
      if (isSealed(key, value)) return describeKey(key).height
  } catch (error) {
    if (!isDamage(asDamage(error))) throw error
  }
  return undefined
}
