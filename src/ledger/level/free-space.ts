import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { MIB } from '../../base/units.ts'
import type { HeightRanges } from '../../protocol/types/index.ts'
import { ContentStore } from '../blocks/content-store.ts'
import { CONTENTS_FOLDER } from '../tables/table-list.ts'
import { LOG, tableLink } from './checkpoint.ts'
import type { Database } from './database.ts'
import { lockLedger, openDatabase } from './open-database.ts'
import { CONTENT_OPTIONS, reclaim } from './storage.ts'

/** Frees the disk space of old blocks in a closed ledger. It opens only the contents, which need little room. */

/** Upper estimate of the tables that the main database's compactions rewrite right after it opens. */
const COMPACTED_BYTES_MAX = 256 * MIB

/** Returns the free space in which a ledger can be opened: its logs become tables, and a compaction may follow. */
export function bytesToOpen(ledger: string): number {
  const bytesOf = (folder: string, matches: (name: string) => boolean): number =>
    readdirSync(folder)
      .filter(matches)
      .reduce((sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0), 0)
  const logs = bytesOf(ledger, (name) => LOG.test(name))
  const tables = bytesOf(ledger, (name) => tableLink(name) !== undefined)
  return logs + Math.min(logs + tables, COMPACTED_BYTES_MAX) + CONTENT_OPTIONS.writeBufferSize
}

/**
 * Returns the space of the pruned blocks below a height to the file system, however little it is.
 * @param early blocks that are about to be pruned, and whose contents are deleted now. They count as damaged until then
 * @throws EtalonError `ledger/locked`, `ledger/corrupt`, `ledger/unavailable`
 */
export async function freeContents(ledger: string, below: number, early: HeightRanges = []): Promise<void> {
  const folder = join(ledger, CONTENTS_FOLDER)
  const lock = await lockLedger(ledger)
  let contents: Database | undefined
  try {
    contents = await openDatabase(folder, folder, { level: CONTENT_OPTIONS, lock })
    for (const { from, to } of early) await new ContentStore(contents).remove(from, to + 1)
    await reclaim(contents, below, 0)
  } finally {
    await Promise.resolve(contents?.close()).finally(lock.release)
  }
}
