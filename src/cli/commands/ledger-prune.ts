import { readConfig } from '../../node/config.js'
import { openConfiguredLedger } from '../../node/configured-ledger.js'
import type { Ledger } from '../../ports.js'
import { snapshotFirstHeight } from '../../replica/index.js'
import type { Genesis, Height } from '../../types/index.js'
import { requireLedger } from '../backup-files.js'
import { command } from '../command.js'
import { printResult, readInteger, say } from '../output.js'

/** Maximum number of blocks that are removed in one write. */
const STEP_BLOCKS_MAX = 1_000

export const ledgerPrune = command('prune')
  .description('remove old blocks of a stopped replica; a running one does so by itself if `retainBlocks` is set')
  .requiredOption('--config <file>', 'config file of the stopped replica')
  .requiredOption('--keep <n>', 'number of newest blocks to keep')
  .addHelpText(
    'after',
    `
The headers stay, so the chain can still be verified. Blocks that replicas may still need are kept. The receipts of
removed blocks are gone: export them first with \`etalon export\`, or ask a replica that still has them.`,
  )
  .action(async (options) => {
    const keep = readInteger('--keep', options.keep, 1, Number.MAX_SAFE_INTEGER)
    const config = readConfig(options.config)
    requireLedger(config)
    const ledger = await openConfiguredLedger(config)
    try {
      const from = ledger.oldest()
      const oldest = await prune(ledger, config.genesisDocument, keep)
      const removed = oldest - from
      const text = removed === 0 ? 'no block can be removed' : `blocks ${from} to ${oldest - 1} removed`
      printResult(options.json, { removed, oldest, newest: ledger.tip().header.height }, text)
      say(`the oldest block is now ${oldest}`)
    } finally {
      await ledger.close()
    }
  })

/** Removes blocks in steps, so that each write stays small. @returns height of the oldest block that is left */
export async function prune(
  ledger: Pick<Ledger, 'header' | 'oldest' | 'prune' | 'tip'>,
  genesis: Genesis,
  keep: number,
): Promise<Height> {
  const tip = ledger.tip()
  const below = Math.min(tip.header.height - keep + 1, snapshotFirstHeight({ genesis }, ledger, tip))
  while (ledger.oldest() < below) await ledger.prune(Math.min(below, ledger.oldest() + STEP_BLOCKS_MAX))
  return ledger.oldest()
}
