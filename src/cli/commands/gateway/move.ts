import { isDatabase, loadDatabaseCopy } from '../../../apps/gateway/index.ts'
import { atMostEvery } from '../../../apps/reporting/index.ts'
import { command } from '../../command.ts'
import { printResult, say, usage } from '../../output.ts'
import { addressOf, SCHEMA_OPTION, warnOfDamagedBackup } from './data.ts'

/** Interval between progress lines, in milliseconds. */
const REPORT_MS = 10_000

/** Moves a stopped gateway's archive into PostgreSQL. */
export const move = command('move')
  .description("move a stopped gateway's archive from its folder to PostgreSQL")
  .requiredOption('--data <dir>', 'data folder of the gateway')
  .requiredOption('--to <database>', 'postgres://USER@HOST:PORT/DATABASE, which has no archive yet')
  .option(...SCHEMA_OPTION)
  .addHelpText('after', '\nIf the command is interrupted, run it again. All proofs and series stay valid.')
  .action(async ({ data, to, schema, json }) => {
    const address = addressOf({ data: to, schema })
    if (address === undefined || isDatabase(data)) {
      const remedy = 'For the other direction, use `etalon gateway backup` and `etalon gateway restore`.'
      throw usage('--data must be a folder, and --to the URL of a database', remedy)
    }
    warnOfDamagedBackup(data)
    const { moveToDatabase } = await loadDatabaseCopy()
    const report = atMostEvery(REPORT_MS, say)
    const moved = await moveToDatabase(data, address, (rows) => report(`copied ${rows} rows`))
    printResult(json, moved, `moved the archive with ${moved.closings} closings in ${moved.rows} rows`)
    if (moved.damage !== undefined) say(`warning: ${moved.damage}`)
    if (moved.mqttClientId !== null) {
      say(
        `start one gateway with --mqtt-client-id ${moved.mqttClientId}, so that it picks up the messages queued at the broker`,
      )
    }
    say(`delete ${data} once the database is backed up: later erasures do not apply to the folder`)
  })
