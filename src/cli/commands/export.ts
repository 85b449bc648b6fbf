import { verifyExport } from '../../apps/evidence/index.ts'
import type { FileFormat } from '../../apps/export/index.ts'
import { type BlockSource, linesOf, writeExport, writeUnproven } from '../../apps/export/index.ts'
import { BlockReader } from '../../apps/operations/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { refuseExisting } from '../../platform/new-file.ts'
import { refuseFormat2 } from '../../protocol/codec/format-2.ts'
import type { Genesis, Height } from '../../protocol/types/index.ts'
import { lightOf } from '../check.ts'
import { checking, type OptionsOf, reading } from '../command.ts'
import { blockReaderOf } from '../connect/read-policy.ts'
import { reportStaleExport } from '../files/stale-export.ts'
import { genesisOf } from '../network.ts'
import { printResult, say, usage, wholeNumber } from '../output.ts'
import { card } from '../table.ts'
import { printExport } from './verify/block-export.ts'

const verify = checking('verify')
  .description('verify an export offline, using only the genesis file')
  .argument('<file>', 'file written by `etalon export`')
  .action(async (path, options) => {
    const summary = await verifyExport(lightOf(options), () => linesOf(path), path)
    printExport(options.json, summary)
  })

const declared = reading('export')
  .enablePositionalOptions()
  .option('--from <height>', 'first block (default: the oldest one kept, or block 1 for new tables)')
  .option('--to <height>', 'last block (default: the newest final one)')
  .option('--out <file>', 'file to write, or folder with --format (required)')
  .option('--format <format>', 'write tables as parquet or csv, resuming any earlier export in the folder')
  .option('--config <file>', "a stopped replica's config file, to read its data folder instead of the network")
  .option('--data <dir>', 'data folder of a stopped replica, together with --genesis')
  .option('--unproven <file>', 'for release 138621a after a crash: file for the non-final blocks and the state')
  .addHelpText(
    'after',
    `
Each line is one block with its header, certificate and all receipts with their events. Verify the file at any later
time, without a replica, with \`etalon export verify FILE --genesis genesis.json\`. It detects every changed, missing or
additional block or receipt within the range. Files of successive ranges can be concatenated.

With --format, the blocks become tables for SQL (docs/how-to/query-with-sql.md). Run the command again to add the newer
blocks, or to continue after an interruption.

If every replica that answers is behind or cut off, the command writes the blocks that they have, and then fails with
read/behind. It only warns if you passed --to, or --allow-stale, as for a replica that was restored for an audit.

A data folder is only read. The export of a ledger of release 138621a also contains its transactions and its state.`,
  )

type Options = OptionsOf<typeof declared>

/** Writes final blocks with their receipts as JSON lines, or as tables. */
export const exportBlocks = declared
  .action(async (options) => {
    const { out, config, data, url } = options
    if (out === undefined) throw usage('no output file given', 'Use --out FILE.')
    const format = formatOf(options)
    if (format === undefined) refuseExisting(out, options.unproven)
    const write = async (source: BlockSource, genesis: Genesis): Promise<void> => {
      if (format === undefined) return await writeRange(source, { ...options, out })
      const { exportTables } = await import('../files/export-tables.ts')
      await exportTables(source, genesis, { ...options, out, format })
    }
    if (config === undefined && data === undefined) {
      const genesis = genesisOf(options)
      // Replicas of the format-2 release do not serve blocks with proofs.
      refuseFormat2(genesis)
      return await write(blockReaderOf(genesis, options), genesis)
    }
    if (url !== undefined) throw usage('cannot export from both a replica and a data folder', 'Use only one of them.')
    // Imported lazily, because exporting from a network does not need LevelDB.
    const { exportStored } = await import('../files/export-stored.ts')
    await exportStored(options, write)
  })
  .addCommand(verify)

function formatOf({ format, unproven }: Options): FileFormat | undefined {
  if (format === undefined) return undefined
  if (format !== 'parquet' && format !== 'csv') throw usage(`invalid --format "${format}"`, 'Use parquet or csv.')
  if (unproven !== undefined) throw usage('tables hold only final blocks', 'Omit --unproven or --format.')
  return format
}

async function writeRange(source: BlockSource, options: Options & { readonly out: string }): Promise<void> {
  const { out } = options
  if (options.unproven !== undefined && source.unproven === undefined) {
    throw usage('--unproven needs the data folder of release 138621a', 'Omit it. Later ledgers hold only final blocks.')
  }
  const range = await source.range()
  const { oldest, older = [], finalized, doubt, stale } = range
  if (stale !== undefined && (finalized === 0 || Number(options.to ?? options.from) > finalized)) throw stale
  if (doubt !== undefined && options.from === undefined) throw doubt
  const from = wholeNumber('--from', options.from, 1, Math.max(1, finalized)) ?? oldest
  const to = wholeNumber('--to', options.to, 1, Math.max(1, finalized)) ?? finalized
  if (from > to) throw usage(`there are no blocks from ${from} to ${to}`, 'Pass a lower --from or a higher --to.')
  // Pruned blocks are an error only for a local ledger. When exporting from a network, another replica may still have
  // them.
  const isBelowGap = older.some((held) => held.from <= from && to <= held.to)
  if (from < oldest && !isBelowGap && !(source instanceof BlockReader)) {
    throw new EtalonError('block/pruned', `blocks below height ${oldest} were pruned`)
  }
  const written = await writeExport(source, { from, to }, out, say)
  const { transactions, stateKeys } = written
  const rows = [
    ['blocks', `${from} to ${to}`],
    ['transactions', String(transactions)],
    ...(stateKeys === undefined ? [] : [['state', `${stateKeys} keys at height ${to}`] as const]),
  ] as const
  printResult(options.json, { file: out, from, to, ...written }, card(`exported to ${out}`, rows))
  if (stateKeys === undefined) await explainState(source, finalized, options.unproven)
  else if (options.unproven !== undefined) say(`${options.unproven} was not written, because all blocks are final`)
  reportStaleExport(range, options.to !== undefined)
}

/**
 * Explains why an export of a format-2 ledger has no state. If `out` is given, writes the non-final data to that file.
 */
async function explainState(source: BlockSource, finalized: Height, out: string | undefined): Promise<void> {
  const { stateHeight } = source
  if (stateHeight === undefined) return
  const unproven = stateHeight > finalized ? source.unproven?.(finalized) : undefined
  say(
    `the export has no state, because block ${stateHeight} is not ${unproven === undefined ? 'in the range' : 'final'}`,
  )
  if (unproven === undefined) return
  const what = `the blocks above ${finalized} and the state, without proof`
  if (out !== undefined) await writeUnproven(unproven, out)
  say(out === undefined ? `--unproven FILE writes ${what}` : `${out} has ${what}`)
}
