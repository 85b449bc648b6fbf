import { pruneStopped, requireLedger } from '../../apps/operations/index.ts'
import { MIB } from '../../base/units.ts'
import { readConfig } from '../../node/config/index.ts'
import { diskOf } from '../../node/machine/index.ts'
import { countHeights, rangesText } from '../../protocol/types/index.ts'
import { FREE_BYTES_MIN } from '../../replica/index.ts'
import { command } from '../command.ts'
import { printResult, readInteger, say } from '../output.ts'

export const ledgerPrune = command('prune')
  .description("delete a stopped replica's old blocks; a running replica does this itself if `retainBlocks` is set")
  .requiredOption('--config <file>', "the stopped replica's config file")
  .requiredOption('--keep <n>', 'number of newest blocks to keep')
  .option('--release <logs>', 'comma-separated logs whose services on this replica are gone for good')
  .addHelpText(
    'after',
    `
The headers stay, so the chain can still be verified. Blocks that replicas may still need are kept. The receipts of
removed blocks are gone: export them first with \`etalon export\`, or ask a replica that still has them.
This command does not wait for other replicas. The replica fetches the removed blocks again only if you rerun it with a
larger --keep. It works on a full disk too.
Blocks that a replicated service needs are kept, and so are those above a log's stable checkpoints. --release removes
them too, and makes the replica forget the log's services.`,
  )
  .action(async (options) => {
    const keep = readInteger('--keep', options.keep, 1, Number.MAX_SAFE_INTEGER)
    const config = readConfig(options.config)
    requireLedger(config)
    const { removed: gone, oldest, newest, holds } = await pruneStopped(config, keep, options.release?.split(','))
    const removed = countHeights(gone)
    const text = removed === 0 ? 'no blocks can be removed' : `blocks ${rangesText(gone)} removed`
    printResult(options.json, { removed, oldest, newest }, text)
    say(`the oldest block is now ${oldest}`)
    for (const { log, needs, reason } of holds) {
      const needer = reason === 'service' ? `the service of ${log} needs` : `the checkpoints of ${log} need`
      say(`${needer} the blocks from ${needs} on; to remove them anyway, add --release ${log}`)
    }
    const { data, diskFreeBytesMin = FREE_BYTES_MIN } = config
    const freeBytes = await diskOf(data).freeBytes()
    if (freeBytes >= diskFreeBytesMin) return
    const [free, needed] = [Math.floor(freeBytes / MIB), Math.ceil(diskFreeBytesMin / MIB)]
    say(`warning: only ${free} MiB of disk space is free, and the replica refuses clients below ${needed} MiB`)
  })
