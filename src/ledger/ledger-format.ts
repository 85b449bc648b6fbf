import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../base/errors.ts'
import { newerRelease } from '../base/file-formats.ts'
import { oldProtocol } from '../protocol/codec/format-2.ts'
import type { Digest } from '../protocol/types/index.ts'
import { putRow } from './blocks/block-store.ts'
import { openCopy } from './copy/linked-copy.ts'
import { corrupt } from './corrupt.ts'
import { heightKey, metaKey } from './keyspaces.ts'
import type { Database, WriteBatch } from './level/database.ts'
import { readRow } from './level/rows.ts'
import { reading } from './level/storage.ts'
import { CONTENTS_FOLDER } from './tables/table-list.ts'

/**
 * The base ledger format. Format 2 is read by src/apps/ledger-format-2/, and formats 1, 3 and 4 were never released.
 */
export const LEDGER_FORMAT = 5
/** Format 5 plus a page journal. It applies only while the journal has rows. */
const JOURNAL_FORMAT = 6
/** Format 5 or 6, plus blocks below a gap or backfilled blocks. */
const HISTORY_FORMAT = 7

/**
 * Reads the `format` row.
 * @param expected the format that the caller reads
 * @throws EtalonError `ledger/format` or `release/old-protocol` if the ledger has another format
 */
export function readFormat(database: Database, expected = LEDGER_FORMAT): { readonly networkId: Digest } | undefined {
  const row = readRow(database, metaKey('format'))
  if (row === undefined) return undefined
  const version = row.length < 4 ? expected : row.readUInt32BE(0)
  const isVariant = version === JOURNAL_FORMAT || version === HISTORY_FORMAT
  if ((isVariant ? LEDGER_FORMAT : version) !== expected) throw otherFormat(version)
  if (row.length !== 36) throw corrupt('the meta row "format" is malformed.')
  // Treat a missing `history` row as damage. Without the row, opening the ledger would delete the blocks that it
  // listed.
  if (version === HISTORY_FORMAT && database.getSync(metaKey('history')) === undefined)
    throw corrupt('the meta row "history" is missing.')
  return { networkId: row.toString('hex', 4) }
}

function otherFormat(version: number): EtalonError {
  if (version > HISTORY_FORMAT) return newerRelease('the ledger', version, HISTORY_FORMAT, 'ledger/format')
  if (version === 2) return oldProtocol('the ledger has format 2 and')
  if (version >= LEDGER_FORMAT) {
    const message = `the ledger has format ${version}, but the genesis is from release 138621a`
    return new EtalonError('ledger/other-network', message, { remedy: 'Use the genesis file of this ledger.' })
  }
  return new EtalonError('ledger/format', `the ledger has format ${version}, which was never released`, {
    remedy: 'Start with an empty data folder and catch up from peers. This format is not converted.',
  })
}

/**
 * Rejects an old-format ledger before LevelDB opens it and rewrites its files. Old formats are recognizable by their
 * missing `contents` folder.
 * @throws EtalonError as `readFormat`
 */
export async function refuseOlderFolder(path: string): Promise<void> {
  if (!existsSync(join(path, 'CURRENT')) || existsSync(join(path, CONTENTS_FOLDER))) return
  const copy = await openCopy(path)
  await reading(async () => readFormat(copy.main)).finally(copy.close)
}

export function formatRow(networkId: Digest, version = LEDGER_FORMAT): Buffer {
  const row = Buffer.alloc(36)
  row.writeUInt32BE(version, 0)
  row.write(networkId, 4, 'hex')
  return row
}

/** Updates the format version. Call it in the same batch that adds or removes the journal or the `history` row. */
export function putFormat(
  batch: WriteBatch,
  database: Database,
  change: { readonly hasJournal?: boolean; readonly hasHistory?: boolean },
): void {
  const format = readFormat(database)
  if (format === undefined) throw corrupt('the meta row "format" is missing.')
  const exists = (key: Buffer): boolean => database.getSync(key) !== undefined
  const { hasJournal = exists(heightKey('journal', 0)), hasHistory = exists(metaKey('history')) } = change
  const version = hasHistory ? HISTORY_FORMAT : hasJournal ? JOURNAL_FORMAT : LEDGER_FORMAT
  putRow(batch, metaKey('format'), formatRow(format.networkId, version))
}
