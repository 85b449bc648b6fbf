import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { toHex } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'
import { networkIdOf } from '../../codec/genesis.js'
import { nativeSuite } from '../../crypto/native.js'
import { type NodeConfig, readConfig } from '../../node/config.js'
import { noteContracts } from '../../node/missing-contracts.js'
import { replaceFile } from '../../node/replace-file.js'
import { markerOf } from '../../node/starts.js'
import { keyFileOf } from '../../node/writable-keys.js'
import { BACKUP, checkFiles, copyFolder, type Manifest, refuseData, tipOfStopped } from '../backup-files.js'
import { command } from '../command.js'
import { FILE_BYTES_MAX, readTextFile } from '../files.js'
import { printResult, say } from '../output.js'
import { card } from '../table.js'

/** Restores a backup into an empty data folder. The replica then abstains until its earlier votes cannot matter. */
export const restore = command('restore')
  .argument('<folder>', 'folder that `etalon backup` created')
  .requiredOption('--config <file>', 'config file of the replica')
  .addHelpText(
    'after',
    `
All files are first compared with the manifest. The data folder must contain no data of a replica. A key file and its
marker \`.used\` that exist are kept, because they are newer than the backup. After its start, the replica abstains until
more than 2 × \`window\` further blocks are final. Never run it while another process uses the same key.`,
  )
  .action(async (folder, options) => {
    const config = readConfig(options.config)
    const manifest = readManifest(folder)
    checkOwner(manifest, config)
    await refuseData(config)
    checkFiles(folder, manifest.files, [BACKUP.keys, BACKUP.marker, join(BACKUP.ledger, 'CURRENT')])
    const kept = await withCopiedLedger(folder, manifest, config, () => restoreKeys(folder, config))
    const { replica, height, hash } = manifest
    const rows = [
      ['newest block', `${height}, header ${hash}`],
      ['key file', kept ? 'kept, because it exists' : 'restored'],
    ] as const
    const result = { replica, height, hash, data: config.data, keys: kept ? 'kept' : 'restored' }
    printResult(options.json, result, card(`replica ${replica} restored to ${config.data}`, rows))
    say(`start the replica: etalon start ${options.config}`)
  })

function readManifest(folder: string): Manifest {
  const path = join(folder, BACKUP.manifest)
  const text = readTextFile(path)
  try {
    const manifest = JSON.parse(text) as Manifest
    if (manifest.format === 'etalon-backup-1' && Array.isArray(manifest.files)) return manifest
  } catch {
    // Reported below.
  }
  throw new EtalonError('backup/damaged', `${path} is not the manifest of a backup`)
}

/** @throws EtalonError `backup/other-replica` */
function checkOwner({ network, replica }: Manifest, config: NodeConfig): void {
  const expected = toHex(networkIdOf(nativeSuite.sha256, config.genesisDocument))
  if (network === expected && replica === config.replica) return
  throw new EtalonError(
    'backup/other-replica',
    `the backup is of replica ${replica} of network ${network}, the config of replica ${config.replica} of ${expected}`,
  )
}

/** Returns whether a key file existed and was kept. The marker comes first: a key without it could vote at once. */
function restoreKeys(folder: string, config: NodeConfig): boolean {
  const keys = keyFileOf(config)
  const marker = markerOf({ keys })
  mkdirSync(dirname(keys), { recursive: true, mode: 0o700 })
  if (!existsSync(marker)) replaceFile(marker, readTextFile(join(folder, BACKUP.marker), FILE_BYTES_MAX.record))
  const isKept = existsSync(keys)
  if (!isKept) replaceFile(keys, readTextFile(join(folder, BACKUP.keys), FILE_BYTES_MAX.record))
  return isKept
}

/**
 * Copies the ledger and opens it, which shows whether the config has its contracts. The copy has another name until
 * `beforeUse` has returned, so that no replica starts with it.
 */
async function withCopiedLedger<T>(
  folder: string,
  manifest: Manifest,
  config: NodeConfig,
  beforeUse: () => T,
): Promise<T> {
  const partial = join(config.data, 'ledger.partial')
  rmSync(partial, { recursive: true, force: true })
  try {
    copyFolder(join(folder, BACKUP.ledger), join(partial, 'ledger'))
    noteContracts(partial, manifest.contracts ?? [])
    await tipOfStopped({ ...config, data: partial })
    const result = beforeUse()
    renameSync(join(partial, 'ledger'), join(config.data, 'ledger'))
    return result
  } finally {
    rmSync(partial, { recursive: true, force: true })
  }
}
