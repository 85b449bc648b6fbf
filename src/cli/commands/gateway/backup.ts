import { isDatabase } from '../../../apps/gateway/index.ts'
import { copyGateway, GATEWAY_FILES, restoreGateway, writeBackup } from '../../../apps/operations/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { command } from '../../command.ts'
import { printResult, say, usage } from '../../output.ts'
import { addressOf, SCHEMA_OPTION, warnOfDamagedBackup } from './data.ts'

/** Backs up a gateway's archive. */
export const backup = command('backup')
  .description("back up a gateway's archive, even while it runs")
  .requiredOption('--data <dir>', "the gateway's data folder or database URL")
  .option(...SCHEMA_OPTION)
  .requiredOption('--out <folder>', 'folder to create')
  .addHelpText('after', '\nBack up after each closing: a backup that lacks one cannot continue the archive.')
  .action(async ({ data, schema, out, json }) => {
    warnOfDamagedBackup(data)
    const result = await writeBackup(out, GATEWAY_FILES, (to) => copyGateway(addressOf({ data, schema }) ?? data, to))
    // The backup stays, because it may be the only copy of the intact records.
    if (result.damage !== undefined) {
      throw new EtalonError('gateway/damaged', `${result.damage}. The backup in ${out} was written, with this damage`)
    }
    printResult(json, result, `backup of the gateway in ${out}: ${result.closing} closings, ${result.bytes} bytes`)
    say('the backup contains customer records, and later erasures do not apply to it')
  })

/** Verifies a backup, and restores it as a data folder. */
export const restore = command('restore')
  .description("restore a gateway's data folder from a backup")
  .argument('<backup>', 'folder written by `etalon gateway backup`')
  .requiredOption('--data <dir>', 'data folder to create; it may exist if it is empty')
  .action((folder, { data, json }) => {
    if (isDatabase(data))
      throw usage('--data must be a folder', 'Restore into one, and then run `etalon gateway move`.')
    const { network, closing, time, damage } = restoreGateway(folder, data)
    if (damage !== undefined) say(`warning: ${damage}`)
    printResult(
      json,
      { network, closing, time, folder: data },
      `restored the gateway of ${time} in ${data}, with ${closing} closings`,
    )
    say(`repeat the erasures and holds since ${time} (see the gateway's log), and deliver the newer records again`)
  })
