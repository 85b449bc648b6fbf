import { copyReplica, REPLICA_FILES, requireLedger, writeBackup } from '../../apps/operations/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { readConfig } from '../../node/config/index.ts'
import { command } from '../command.ts'
import { printResult, say } from '../output.ts'
import { card } from '../table.ts'
import { checkpointRows, checkpointWarnings } from '../text/checkpoint-text.ts'

/**
 * Backs up a replica. It copies only what is safe to restore: the key file with its `.used` marker, the ledger and its
 * stable checkpoints. It never copies the write-ahead log.
 */
export const backup = command('backup')
  .requiredOption('--config <file>', "the replica's config file")
  .requiredOption('--out <folder>', 'folder to create')
  .addHelpText(
    'after',
    `
The folder contains the key file, its marker \`.used\`, the ledger, the stable checkpoints of replicated services, and a
manifest with sizes and SHA-256 hashes. It contains secrets. The write-ahead log is left out, because a replica must
never vote with an old one.
The replica may run meanwhile. The command only reads its files. If it is interrupted, run it again with the same folder.`,
  )
  .action(async (options) => {
    const config = readConfig(options.config)
    requireLedger(config)
    const damage: string[] = []
    const copy = (to: string) => copyReplica(config, to, (problem) => damage.push(problem))
    const result = await writeBackup(options.out, REPLICA_FILES, copy)
    for (const warning of checkpointWarnings(result.checkpoints)) say(warning)
    // The backup stays, because its keys and its other blocks are sound. A script must not delete older ones now.
    if (damage.length > 0) {
      const message = `${damage.join(', and ')}. The backup in ${options.out} was written, with this damage`
      const remedy = 'Keep your older backups, and back up again once the replica has repaired the damage.'
      throw new EtalonError('backup/damaged', message, { remedy })
    }
    const rows = [
      ['newest block', `${result.height}, header ${result.hash}`],
      ...checkpointRows(result.checkpoints),
      ['files', `${result.files}, ${result.bytes} bytes`],
    ] as const
    printResult(options.json, result, card(`backup of replica ${config.replica} in ${options.out}`, rows))
    say("the backup contains the replica's secret keys: protect it like the key file")
  })
