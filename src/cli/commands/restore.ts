import { restoreReplica } from '../../apps/operations/index.ts'
import { readConfig } from '../../node/config/index.ts'
import { command } from '../command.ts'
import { printResult, say } from '../output.ts'
import { card } from '../table.ts'
import { checkpointRows, checkpointWarnings } from '../text/checkpoint-text.ts'

/** Restores a backup into an empty data folder. The replica then abstains until its earlier votes cannot matter. */
export const restore = command('restore')
  .argument('<folder>', 'folder that `etalon backup` created')
  .requiredOption('--config <file>', "the replica's config file")
  .addHelpText(
    'after',
    `
All files are first compared with the manifest. The data folder must contain no data of a replica. A key file and its
marker \`.used\` that exist are kept, because they are newer than the backup. After its start, the replica abstains until
more than 2 × \`window\` further blocks are final. Never run it while another process uses the same key.`,
  )
  .action(async (folder, options) => {
    const config = readConfig(options.config)
    const { replica, height, hash, checkpoints, kept } = await restoreReplica(folder, config)
    const rows = [
      ['newest block', `${height}, header ${hash}`],
      ...checkpointRows(checkpoints),
      ['key file', kept ? 'existing file kept' : 'restored'],
    ] as const
    const result = { replica, height, hash, data: config.data, keys: kept ? 'kept' : 'restored', checkpoints }
    printResult(options.json, result, card(`replica ${replica} restored to ${config.data}`, rows))
    for (const warning of checkpointWarnings(checkpoints)) say(warning)
    say(
      'warning: start this copy only if the original replica is stopped for good. Two processes with one key both stop voting',
    )
    say(`to test the backup instead: etalon ledger verify --replay --config ${options.config}`)
    say(`start the replica: etalon start ${options.config}`)
  })
