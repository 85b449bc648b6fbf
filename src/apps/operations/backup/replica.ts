import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { EtalonError } from '../../../base/errors.ts'
import { parseJson } from '../../../base/file-json.ts'
import type { NodeConfig } from '../../../node/config/index.ts'
import { networkOf } from '../../../node/config/index.ts'
import { keyFileOf, markerOf } from '../../../node/identity/index.ts'
import { CHECKPOINTS_FOLDER, type CopiedCheckpoint, copyCheckpoints } from '../../../node/services/index.ts'
import { noteContracts, noted } from '../../../node/storage/index.ts'
import { createPrivateFolder } from '../../../platform/private-files.ts'
import { replaceFile } from '../../../platform/replace-file.ts'
import { FILE_BYTES_MAX, readTextFile } from '../../../platform/whole-file.ts'
import { installLedger, refuseData, withLedger } from '../stopped-ledger.ts'
import { copyData } from './checkpoints.ts'
import { BACKUP, checkFiles, copyFolder, copySecret, type Manifest } from './files.ts'

/** The files and folders that `copyReplica` creates. */
export const REPLICA_FILES = [BACKUP.ledger, BACKUP.checkpoints, BACKUP.keys, BACKUP.marker]

/**
 * Backs up a replica, even while it is running.
 * @param onDamage gets a clause for each damaged part
 * @throws EtalonError `keys/unreadable`, and the errors of `backUpLedger`
 */
export async function copyReplica(
  config: NodeConfig,
  out: string,
  onDamage: (problem: string) => void,
): Promise<Required<Omit<Manifest, 'files'>>> {
  const keys = keyFileOf(config)
  const marker = markerOf({ keys })
  if (!existsSync(marker)) {
    throw new EtalonError('keys/unreadable', `${marker} is missing, so a restored replica would not abstain`, {
      remedy: 'Start the replica once, which creates the file, then repeat the backup.',
    })
  }
  const { tip, checkpoints, damage } = await copyData(config, out)
  for (const problem of damage) onDamage(problem)
  // Copy the keys after the ledger, so that they include the key for every view in the copied ledger.
  copySecret(keys, join(out, BACKUP.keys))
  copySecret(marker, join(out, BACKUP.marker))
  return {
    format: 'etalon-backup-1',
    network: networkOf(config.genesisDocument),
    replica: config.replica,
    height: tip.header.height,
    hash: tip.hash,
    time: new Date().toISOString(),
    contracts: noted(config.data),
    checkpoints,
  }
}

interface Restored extends Manifest {
  /** The stable checkpoints that the ledger lists, and whether the data folder now has each. */
  readonly checkpoints: readonly CopiedCheckpoint[]
  /** Whether an existing key file was left in place. */
  readonly kept: boolean
}

/** Restores a backup into an empty data folder. The ledger arrives last, so an interrupted restore can be repeated. */
export async function restoreReplica(folder: string, config: NodeConfig): Promise<Restored> {
  const manifest = readManifest(folder)
  checkOwner(manifest, config)
  await refuseData(config)
  checkFiles(folder, manifest.files, [BACKUP.keys, BACKUP.marker, `${BACKUP.ledger}/CURRENT`])
  return await installLedger(config, 'ledger.partial', async (partial) => {
    copyFolder(join(folder, BACKUP.ledger), join(partial.data, 'ledger'))
    noteContracts(partial.data, manifest.contracts ?? [])
    // Opening the ledger checks its network and its newest blocks.
    const checkpoints = await withLedger(partial, (ledger) =>
      copyCheckpoints(ledger, join(folder, BACKUP.checkpoints), join(config.data, CHECKPOINTS_FOLDER)),
    )
    return { ...manifest, checkpoints, kept: restoreKeys(folder, config) }
  })
}

function readManifest(folder: string): Manifest {
  const path = join(folder, BACKUP.manifest)
  const manifest = parseJson(readTextFile(path)) as Manifest | null | undefined
  if (manifest?.format === 'etalon-backup-1' && Array.isArray(manifest.files)) return manifest
  throw new EtalonError('backup/damaged', `${path} is not a backup manifest`)
}

/** @throws EtalonError `backup/other-replica` */
function checkOwner({ network, replica }: Manifest, config: NodeConfig): void {
  const expected = networkOf(config.genesisDocument)
  if (network === expected && replica === config.replica) return
  throw new EtalonError(
    'backup/other-replica',
    `the backup is for replica ${replica} of network ${network}, but the config is for replica ${config.replica} of ${expected}`,
  )
}

/**
 * Restores the key file and its marker, and returns whether an existing key file was kept. The marker is written first,
 * because a key without it could vote immediately.
 */
function restoreKeys(folder: string, config: NodeConfig): boolean {
  const keys = keyFileOf(config)
  const marker = markerOf({ keys })
  createPrivateFolder(dirname(keys))
  if (!existsSync(marker)) replaceFile(marker, readTextFile(join(folder, BACKUP.marker), FILE_BYTES_MAX.record))
  const isKept = existsSync(keys)
  if (!isKept) replaceFile(keys, readTextFile(join(folder, BACKUP.keys), FILE_BYTES_MAX.record))
  return isKept
}
