import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SERIES_TIME_MS_MAX } from '../../../apps/bills/index.ts'
import { writeReadings } from '../../../apps/export/index.ts'
import { command } from '../../command.ts'
import { readPeriod } from '../../options/times.ts'
import { printResult, say } from '../../output.ts'
import { onceStopped } from '../../signals.ts'
import { addressOf, SCHEMA_OPTION, warnOfDamagedBackup } from './data.ts'

/** Exports the records in a gateway's batches to the `readings` table. */
export const exportReadings = command('export')
  .description("export a gateway's batch-anchored records as Parquet files for the readings table")
  .requiredOption('--data <dir>', "the gateway's data folder or database URL; the gateway may keep running")
  .option(...SCHEMA_OPTION)
  .requiredOption('--out <dir>', 'folder of `etalon export --format parquet`, or any other one')
  .option('--from <time>', 'only records from this signed time or date (UTC)')
  .option('--to <time>', 'only records up to this signed time or date')
  .addHelpText(
    'after',
    `
The files go to DIR/readings, and replace those of an earlier export of this gateway. The command works on a copy of the
archive, for which the temporary folder (TMPDIR) needs room.`,
  )
  .action(async (options) => {
    const { fromMs = 0, toMs = SERIES_TIME_MS_MAX } = readPeriod(options)
    warnOfDamagedBackup(options.data)
    const work = mkdtempSync(join(tmpdir(), 'etalon-gateway-export-'))
    // The temporary copy of the archive contains personal data, so delete it even if the command is interrupted.
    const remove = (): void => rmSync(work, { recursive: true, force: true })
    const unlisten = onceStopped(() => {
      remove()
      process.exit(1)
    })
    try {
      const written = await writeReadings(addressOf(options) ?? options.data, work, options.out, {
        fromMs,
        toMs: toMs + 1,
      })
      printResult(options.json, written, `wrote ${written.rows} readings to ${written.folder}`)
    } finally {
      unlisten()
      remove()
    }
    say('the files contain customer readings: export again after an erasure')
  })
