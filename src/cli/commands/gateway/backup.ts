import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../../base/errors.js'
import { newerText, refuseNewer } from '../../../base/formats.js'
import { parseJson } from '../../../formats/containers/json-span.js'
import { isDatabase, MARKER_FILE, openStore, STORE_FOLDER } from '../../../gateway/store/open-store.js'
import { BACKUP, checkFiles, copyFolder, copySecret, describeFiles, type Manifest } from '../../backup-files.js'
import { command } from '../../command.js'
import { readTextFile, refuseExisting } from '../../files.js'
import { printResult, say, usage } from '../../output.js'
import { copyArchive, SCHEMA_OPTION } from './data.js'

const FORMAT = 'etalon-gateway-backup-1'

interface GatewayManifest extends Pick<Manifest, 'network' | 'time' | 'files'> {
  readonly format: typeof FORMAT
  /** Number of the newest closing in the current archive. */
  readonly closing: number
}

/** Copies the data folder of a gateway. */
export const backup = command('backup')
  .description('back up the archive of a gateway, also while it runs')
  .requiredOption('--data <dir>', 'data folder of the gateway, or the URL of its database')
  .option(...SCHEMA_OPTION)
  .requiredOption('--out <folder>', 'folder to create')
  .addHelpText('after', '\nBack up after each closing: a backup that lacks one cannot continue the archive.')
  .action(async ({ data, schema, out, json }) => {
    refuseExisting(out)
    try {
      const time = new Date().toISOString()
      const network = await copyArchive({ data, schema }, out)
      const { store } = await openStore(out, network)
      const { closed, before } = store.counts.books
      await store.close()
      const manifest: GatewayManifest = {
        format: FORMAT,
        network,
        closing: closed - before,
        time,
        files: describeFiles(out),
      }
      // Written last: a folder without a manifest is not a backup.
      writeFileSync(join(out, BACKUP.manifest), `${JSON.stringify(manifest, undefined, 2)}\n`, {
        mode: 0o600,
        flush: true,
      })
      const { files, ...summary } = manifest
      const bytes = files.reduce((sum, file) => sum + file.bytes, 0)
      const text = `backup of the gateway in ${out}: ${summary.closing} closings, ${bytes} bytes`
      printResult(json, { ...summary, folder: out, files: files.length, bytes }, text)
    } catch (error) {
      rmSync(out, { recursive: true, force: true })
      throw error
    }
    say('the backup contains the records of customers, and no later erasure reaches it')
  })

/** Checks a backup, and makes a data folder of it. */
export const restore = command('restore')
  .description('restore the data folder of a gateway from a backup')
  .argument('<backup>', 'folder of `etalon gateway backup`')
  .requiredOption('--data <dir>', 'data folder to create; it may exist if it is empty')
  .action((folder, { data, json }) => {
    if (isDatabase(data))
      throw usage('--data must be a folder', 'Restore into one, and then run `etalon gateway move`.')
    const { network, closing, time, files } = readManifest(folder)
    const unfinished = join(data, `${STORE_FOLDER}.unfinished`)
    const found = existsSync(data) ? readdirSync(data).map((name) => join(data, name)) : []
    const other = found.find((path) => ![unfinished, join(data, 'lost+found')].includes(path))
    if (other !== undefined) {
      throw new EtalonError('cli/exists', `${other} exists`, { remedy: `Stop the gateway, and move ${data} aside.` })
    }
    checkFiles(folder, files, [MARKER_FILE, join(STORE_FOLDER, 'CURRENT')])
    mkdirSync(data, { recursive: true, mode: 0o700 })
    rmSync(unfinished, { recursive: true, force: true })
    copyFolder(join(folder, STORE_FOLDER), unfinished)
    // A gateway refuses a folder that has only one of the two.
    copySecret(join(folder, MARKER_FILE), join(data, MARKER_FILE))
    renameSync(unfinished, join(data, STORE_FOLDER))
    printResult(
      json,
      { network, closing, time, folder: data },
      `restored the gateway of ${time} in ${data}, with ${closing} closings`,
    )
    say(
      `repeat the erasures and holds since ${time}, which the log of the gateway names, and deliver the newer records again`,
    )
  })

function readManifest(folder: string): GatewayManifest {
  const path = join(folder, BACKUP.manifest)
  const text = existsSync(path) ? readTextFile(path, 2 ** 28) : ''
  refuseNewer(newerText(text, path))
  const manifest = parseJson(text) as Partial<GatewayManifest> | null | undefined
  if (manifest?.format === FORMAT && Array.isArray(manifest.files)) return manifest as GatewayManifest
  throw new EtalonError('backup/damaged', `${path} is not the manifest of a gateway's backup`, {
    remedy: 'Name a folder that `etalon gateway backup` wrote.',
  })
}
