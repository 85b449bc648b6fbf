import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { EtalonError } from '../../../base/errors.js'
import { SERIES_TIME_MS_MAX } from '../../../client/series/file.js'
import { readingsOfBatches } from '../../../gateway/readings.js'
import { openStore } from '../../../gateway/store/open-store.js'
import { cannotContinue, readManifest } from '../../../tables/manifest.js'
import { parquetFile } from '../../../tables/parquet.js'
import { type Row, rowsOfEvent } from '../../../tables/rows.js'
import { TABLES } from '../../../tables/schema.js'
import { command } from '../../command.js'
import { printResult, say } from '../../output.js'
import { readPeriod } from '../../times.js'
import { copyArchive, SCHEMA_OPTION } from './data.js'

const FILE_ROWS = 100_000

/** Adds the records of a gateway's batches to the table `readings`. */
export const exportReadings = command('export')
  .description('write the records that a gateway anchored in batches as Parquet files of the table readings')
  .requiredOption('--data <dir>', 'data folder of the gateway, which may run meanwhile, or the URL of its database')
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
    const work = mkdtempSync(join(tmpdir(), 'etalon-gateway-export-'))
    // The copy has personal data, so it must not outlive the command.
    const remove = (): void => rmSync(work, { recursive: true, force: true })
    const interrupted = (): void => {
      remove()
      process.exit(1)
    }
    process.once('SIGINT', interrupted).once('SIGTERM', interrupted)
    try {
      const network = await copyArchive(options, work)
      checkTables(options.out, network)
      const { store, id } = await openStore(work, network)
      const folder = join(options.out, 'readings')
      const prefix = `gateway-${id.replace(/\W/g, '')}-`
      const written = await writeFiles(
        folder,
        prefix,
        readingsOfBatches(store, work, { fromMs, toMs: toMs + 1 }),
      ).finally(() => store.close())
      printResult(options.json, { ...written, folder }, `wrote ${written.rows} readings to ${folder}`)
    } finally {
      process.off('SIGINT', interrupted).off('SIGTERM', interrupted)
      remove()
    }
    say('the files contain the readings of customers: export again after an erasure')
  })

function checkTables(out: string, network: string): void {
  const path = join(out, 'tables.json')
  if (!existsSync(path)) return
  const tables = readManifest(path)
  if (tables.fileFormat !== 'parquet') throw cannotContinue(`${out} holds ${tables.fileFormat}, not parquet`)
  if (tables.network === network) return
  throw new EtalonError('export/other-network', `${out} holds network ${tables.network}, not ${network}`)
}

/** Readers do not see the new files until all are written. */
async function writeFiles(
  folder: string,
  prefix: string,
  events: AsyncIterable<object>,
): Promise<{ rows: number; files: number }> {
  mkdirSync(folder, { recursive: true })
  const paths: string[] = []
  let waiting: Row[] = []
  let rows = 0
  const write = (): void => {
    const path = join(folder, `${prefix}${String(paths.length + 1).padStart(6, '0')}.parquet`)
    writeFileSync(`${path}.unfinished`, parquetFile(TABLES.readings, waiting), { mode: 0o600, flush: true })
    paths.push(path)
    rows += waiting.length
    waiting = []
  }
  for await (const event of events) if (waiting.push(...rowsOfEvent('readings', event)) >= FILE_ROWS) write()
  if (waiting.length > 0 || paths.length === 0) write()
  for (const path of paths) renameSync(`${path}.unfinished`, path)
  const current = new Set(paths)
  for (const name of readdirSync(folder))
    if (name.startsWith(prefix) && !current.has(join(folder, name))) rmSync(join(folder, name))
  return { rows, files: paths.length }
}
