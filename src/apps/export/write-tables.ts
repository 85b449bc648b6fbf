import { EtalonError, usage } from '../../base/errors.ts'
import type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
import type { Height } from '../../protocol/types/index.ts'
import type { BlockRange } from '../operations/index.ts'
import type { Say } from '../reporting/index.ts'
import type { BlockSource } from './file.ts'
import { TableFolder } from './tables/folder.ts'
import type { FileFormat, Manifest } from './tables/manifest.ts'

interface TablesRequest extends BlockRange {
  readonly out: string
  readonly format: FileFormat
  readonly network: string
  readonly from: Height | undefined
  readonly to: Height
}

/**
 * Adds the missing blocks to a table folder. If reading or verifying a block fails, the blocks before it are still
 * written.
 */
export async function addToTables(
  source: BlockSource,
  { out, format, network, from, to, oldest, older = [], finalized, doubt }: TablesRequest,
  say: Say,
  onProgress: Say,
): Promise<{ readonly manifest: Manifest; readonly added: number }> {
  const folder = new TableFolder(out, { network, fileFormat: format, from: from ?? 1 })
  const before = folder.manifest
  const next = before.to + 1
  try {
    if (from !== undefined && from !== before.from) {
      throw usage(`${out} begins at block ${before.from}, not ${from}`, 'Omit --from, or choose a new folder.')
    }
    if (before.fillingFrom !== undefined)
      say(`filling the new tables for the blocks ${before.fillingFrom} to ${before.to}`)
    await folder.fill((height) => onProgress(`  filling block ${height} of ${before.to}`))
    const isBelowGap = older.some((range) => range.from <= next && to <= range.to)
    if (next < oldest && next <= to && !isBelowGap) {
      const message = `the export needs block ${next}, but the blocks below ${oldest} are pruned`
      const skip = `${next === before.from ? 'pass' : 'export the rest to a new folder with'} --from ${oldest}`
      const remedy = `Read a replica or a data folder that keeps all blocks. For tables that lack all earlier events, ${skip}.`
      throw doubt ?? new EtalonError('block/pruned', message, { remedy })
    }
    if (from === undefined && before.from > 1) {
      const cause = before.from <= oldest ? ', which are pruned' : ''
      say(`the tables lack the blocks below ${before.from}${cause}, and so the instruments and keys of that time`)
    }
    if (before.to > finalized) say(`${out} is ahead of this ledger, which ends at block ${finalized}`)
    for await (const block of source.blocks(next, to)) {
      // Only a format-2 ledger yields another type of block, and the CLI refuses to export such a ledger as tables.
      folder.add(block as ProvenBlockDocument)
      onProgress(`  block ${block.height} of ${to}`)
    }
  } finally {
    folder.close()
  }
  return { manifest: folder.manifest, added: folder.manifest.to - before.to }
}
