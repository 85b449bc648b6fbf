import {
  checkFirst,
  checkKey,
  checkLedger,
  openStatement,
  signedLink,
  votesAbove,
  withLedger,
} from '../../../apps/operations/index.ts'
import { readConfig } from '../../../node/config/index.ts'
import { createPrivateFolder } from '../../../platform/private-files.ts'
import { command } from '../../command.ts'
import { CheckFailed, say } from '../../output.ts'
import { printStatement } from './text.ts'

/**
 * Step 4, at each stopped replica: checks a recovery against the genesis, the ledger and the key file, and records it
 * in the ledger.
 */
export const apply = command('apply')
  .description('step 4, at each stopped replica: apply the recovery to its ledger')
  .argument('<file>', 'signed statement')
  .requiredOption('--config <file>', "the replica's config file")
  .option('--yes', 'apply the recovery; without this, only preview it')
  .action(async (path, options) => {
    const config = readConfig(options.config)
    const statement = openStatement(path, config.genesisDocument)
    const link = signedLink(statement)
    checkKey(config, link, say)
    createPrivateFolder(config.data)
    await withLedger(config, async (ledger) => {
      const { height } = ledger.tip().header
      checkLedger(ledger, link)
      const isKnown = checkFirst(config, ledger, statement, link)
      const behind = await votesAbove(config, link)
      const rows = [['own ledger', `height ${height}`] as const, ...behindRows(behind)]
      if (options.yes !== true && !isKnown) {
        printStatement(options.json, statement, 'dry run: nothing was changed', { applied: false }, rows)
        say('applying the recovery discards everything above its base; add --yes to apply it')
        throw new CheckFailed()
      }
      await ledger.recover(link)
      const result = { applied: true, known: isKnown, height, leftBehind: behind }
      printStatement(options.json, statement, `the recovery was applied${isKnown ? ' earlier' : ''}`, result, rows)
      say(`start the replica: etalon start ${options.config}`)
    })
  })

const behindRows = (heights: readonly number[]): readonly (readonly [string, string])[] =>
  heights.length === 0 ? [] : [['discarded', `this replica's votes for height ${heights.join(', ')}`]]
