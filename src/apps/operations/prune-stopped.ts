import { join } from 'node:path'
import { nativeSuite } from '../../base/crypto/native.ts'
import { isDamage } from '../../base/damage.ts'
import { isDiskFull } from '../../base/disk-full.ts'
import { EtalonError } from '../../base/errors.ts'
import { errorMessage } from '../../base/thrown.ts'
import { MIB } from '../../base/units.ts'
import { bytesToOpen, freeContents, openLedgerCopy, refuseOpenLedger, withoutReserve } from '../../ledger/index.ts'
import type { NodeConfig } from '../../node/config/index.ts'
import { networkOf } from '../../node/config/index.ts'
import { diskOf } from '../../node/machine/index.ts'
import { reserveBytesOf } from '../../node/storage/index.ts'
import {
  difference,
  type Height,
  type HeightRanges,
  heightsFrom,
  intersection,
  nextHeight,
} from '../../protocol/types/index.ts'
import type { LogHold } from '../../replica/index.ts'
import { keptForLogs, releaseServices } from './log-holds.ts'
import { firstKept, prune, withLedger } from './stopped-ledger.ts'

/** Number of blocks whose contents are deleted at once to make room. Each deletion takes some space itself. */
const EARLY_BLOCKS_MAX = 20_000

export interface Pruned {
  readonly removed: HeightRanges
  readonly oldest: Height
  readonly newest: Height
  /** The logs for which more blocks were kept than was asked for. */
  readonly holds: readonly LogHold[]
}

/**
 * Prunes a stopped replica's ledger, and returns the space to the file system. It works on a full disk, because it
 * borrows the write-ahead log's reserve (rule D5), which a stopped replica does not need.
 * @param released the logs whose blocks are not kept, and whose services are forgotten
 * @throws EtalonError `ledger/locked`, `replica/disk-full`, and as `withLedger`
 */
export async function pruneStopped(
  config: NodeConfig,
  keep: number,
  released: readonly string[] = [],
): Promise<Pruned> {
  const { data, genesisDocument: genesis } = config
  const path = join(data, 'ledger')
  refuseOpenLedger(path)
  try {
    return await withoutReserve(join(data, 'wal'), reserveBytesOf(genesis), async () => {
      await makeRoom(config, keep, released).catch((error: unknown) => {
        // Opening the ledger repairs damaged contents, or explains why it cannot.
        if (!isDamage(error)) throw error
      })
      const pruned = await withLedger(config, async (ledger) => {
        const before = ledger.held()
        const kept = keptForLogs(ledger, keep, released)
        const holds = kept.holds.filter(({ needs }) => needs < firstKept(ledger, genesis, keep))
        await releaseServices(ledger, released)
        const oldest = await prune(ledger, genesis, kept.blocks)
        const lowest = nextHeight(ledger.held(), 1)
        return { removed: difference(before, ledger.held()), oldest, newest: ledger.tip().header.height, lowest, holds }
      })
      await freeContents(path, pruned.lowest)
      return pruned
    })
  } catch (cause) {
    if (!isDiskFull(cause)) throw cause
    const needed = Math.ceil(bytesToOpen(path) / MIB)
    throw new EtalonError('replica/disk-full', `the disk is too full to prune: ${errorMessage(cause)}`, {
      remedy: `Free ${needed} MiB, or use a smaller --keep and set TMPDIR to a folder on another disk. Then repeat the command before you start the replica.`,
      cause,
    })
  }
}

/**
 * Deletes the contents of the oldest blocks that are due for pruning, if the ledger could not be opened otherwise. A
 * crash before they are pruned leaves them damaged, until the command is repeated or peers repair them.
 */
async function makeRoom(config: NodeConfig, keep: number, released: readonly string[]): Promise<void> {
  const path = join(config.data, 'ledger')
  const isShort = async (): Promise<boolean> => (await diskOf(path).freeBytes()) < bytesToOpen(path)
  let due = (await isShort()) ? await dueBlocks(config, keep, released) : []
  while (due[0] !== undefined && (await isShort())) {
    const early = intersection(due, heightsFrom(1, due[0].from + EARLY_BLOCKS_MAX - 1))
    await freeContents(path, (early.at(-1)?.to ?? 0) + 1, early)
    due = difference(due, early)
  }
}

/** Finds the blocks to prune in a temporary copy, which needs no space beside the ledger. */
async function dueBlocks(
  { data, genesisDocument: genesis }: NodeConfig,
  keep: number,
  released: readonly string[],
): Promise<HeightRanges> {
  try {
    const copy = await openLedgerCopy({ path: join(data, 'ledger'), networkId: networkOf(genesis), suite: nativeSuite })
    try {
      return intersection(
        copy.held(),
        heightsFrom(1, firstKept(copy, genesis, keptForLogs(copy, keep, released).blocks) - 1),
      )
    } finally {
      await copy.close()
    }
  } catch {
    // The temporary folder may be full or read-only. Opening the ledger may still work, and reports any real problem.
    return []
  }
}
