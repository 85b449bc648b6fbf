import type { BlockSource } from '../../apps/export/index.ts'
import { withStoredBlocks } from '../../apps/export/index.ts'
import { backupDamage, missingManifest } from '../../apps/operations/index.ts'
import type { Genesis } from '../../protocol/types/index.ts'
import { say } from '../output.ts'
import { dataFolderOf } from './data-folder.ts'

/** Passes the blocks of a stopped replica or a backup to `write`. */
export async function exportStored(
  options: Parameters<typeof dataFolderOf>[0] & { readonly to?: string | undefined },
  write: (source: BlockSource, genesis: Genesis) => Promise<void>,
): Promise<void> {
  const folder = await dataFolderOf(options)
  const { error } = backupDamage(folder.data, 'ledger/') ?? {}
  // Reject a damaged backup unless `--to` is given, because the export could otherwise silently lack the newest
  // blocks.
  if (error !== undefined && options.to === undefined) throw error
  const warning = error ?? missingManifest(folder.data)?.error
  if (warning !== undefined) say(`warning: ${warning.message}`)
  await withStoredBlocks(folder, say, (source) => write(source, folder.genesis), options.to !== undefined)
}
