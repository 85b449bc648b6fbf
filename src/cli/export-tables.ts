import { toHex } from '../base/bytes.js'
import { EtalonError } from '../base/errors.js'
import { refuseFormat2 } from '../codec/format-2.js'
import { networkIdOf } from '../codec/genesis.js'
import type { ProvenBlockDocument } from '../codec/proven-block.js'
import { nativeSuite } from '../crypto/native.js'
import { TableFolder } from '../tables/folder.js'
import type { FileFormat, Manifest } from '../tables/manifest.js'
import { TABLE_NAMES } from '../tables/schema.js'
import type { Genesis, Height } from '../types/index.js'
import type { BlockSource } from './export-file.js'
import { printResult, readInteger, say, usage, WaitText } from './output.js'
import { card } from './table.js'

/** `etalon export --format`. */

interface TableOptions {
  readonly out: string
  readonly format: FileFormat
  readonly from?: string
  readonly to?: string
  readonly json?: true | undefined
}

const PROGRESS_MS = 2_000

/** Adds the blocks that the folder lacks. After an error, it holds all blocks that were verified until then. */
export async function exportTables(source: BlockSource, genesis: Genesis, options: TableOptions): Promise<void> {
  refuseFormat2(genesis)
  const { out, format } = options
  const { oldest, finalized, doubt } = await source.range()
  if (finalized === 0) throw usage('the ledger has no block yet', 'Export it after the first transaction.')
  const from = options.from === undefined ? undefined : readInteger('--from', options.from, 1, finalized)
  const to = options.to === undefined ? finalized : readInteger('--to', options.to, from ?? 1, finalized)
  const network = toHex(networkIdOf(nativeSuite.sha256, genesis))
  const folder = new TableFolder(out, { network, fileFormat: format, from: from ?? Math.min(oldest, to) })
  const before = folder.manifest
  const next = before.to + 1
  try {
    if (from !== undefined && from !== before.from) {
      throw usage(`${out} begins at block ${before.from}, not ${from}`, 'Omit --from, or choose a new folder.')
    }
    if (doubt !== undefined && from === undefined && next === before.from) throw doubt
    if (next < oldest && next <= to) {
      const message = `the export needs block ${next}, but the blocks below ${oldest} are pruned`
      const remedy = 'Read a replica or a data folder that keeps all blocks, or export the rest to a new folder.'
      throw doubt ?? new EtalonError('block/pruned', message, { remedy })
    }
    if (from === undefined && before.from > 1) {
      const cause = before.from <= oldest ? ', which are pruned' : ''
      say(`the tables lack the blocks below ${before.from}${cause}, and so the instruments and keys of that time`)
    }
    if (before.to > finalized) say(`${out} is ahead of this ledger, which ends at block ${finalized}`)
    await copy(source, folder, next, to)
  } finally {
    folder.close()
  }
  print(options, folder.manifest, folder.manifest.to - before.to)
}

async function copy(source: BlockSource, folder: TableFolder, from: Height, to: Height): Promise<void> {
  const progress = new WaitText()
  let nextReportMs = Date.now() + PROGRESS_MS
  try {
    for await (const block of source.blocks(from, to)) {
      // Only ledgers of format 2 yield other lines.
      folder.add(block as ProvenBlockDocument)
      if (Date.now() < nextReportMs) continue
      nextReportMs = Date.now() + PROGRESS_MS
      progress.show(`  block ${block.height} of ${to}`)
    }
  } finally {
    progress.end()
  }
}

function print({ out, format, json }: TableOptions, manifest: Manifest, added: number): void {
  const { schemaVersion, from, to, tables } = manifest
  const counts = TABLE_NAMES.map((name) => [name, tables[name].rows] as const)
  const result = { folder: out, format, schemaVersion, from, to, added, rows: Object.fromEntries(counts) }
  const lines = counts.map(([name, rows]) => [name, String(rows)] as const)
  printResult(json, result, card(`${out} has the blocks ${from} to ${to}, of which ${added} are new`, lines))
}
