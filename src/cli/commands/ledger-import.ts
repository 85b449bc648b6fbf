import { importLedger } from '../../apps/operations/index.ts'
import { readConfig } from '../../node/config/index.ts'
import { countHeights, rangesText } from '../../protocol/types/index.ts'
import { command } from '../command.ts'
import { printResult, say } from '../output.ts'
import { card } from '../table.ts'

export const ledgerImport = command('import')
  .description("fill a stopped replica's ledger from another replica's data folder or backup")
  .argument('<source>', "another replica's data folder, or a folder that `etalon backup` created")
  .requiredOption('--config <file>', "the stopped replica's config file")
  .addHelpText(
    'after',
    `
Every block is verified, and those above the ledger's newest block are also executed. Blocks that a known recovery
abandoned are refused. The source does not change, and its keys and write-ahead log are not read. It is safe to
interrupt the command and run it again. It also replaces the ledger's damaged blocks, so it reads both copies in full.`,
  )
  .action(async (source, options) => {
    const config = readConfig(options.config)
    const result = await importLedger(config, source, say)
    const { added, newest, gaps, repaired, damaged } = result
    const imported = countHeights(added)
    const title =
      imported + repaired.length === 0
        ? 'the source has no blocks that this ledger lacks'
        : `imported into ${config.data}`
    const rows = [
      ...(imported === 0 ? [] : [['blocks', rangesText(added)] as const]),
      ...(repaired.length === 0 ? [] : [['repaired', rangesText(repaired)] as const]),
      ...(damaged.length === 0 ? [] : [['still damaged', rangesText(damaged)] as const]),
      ['newest block', String(newest)],
      ['missing', gaps.length === 0 ? 'none' : rangesText(gaps)],
    ] as const
    printResult(options.json, { imported, ...result }, card(title, rows))
    if (imported > 0 && config.retainBlocks !== undefined)
      say('this replica will prune old blocks again; remove retainBlocks from its config to keep them')
  })
