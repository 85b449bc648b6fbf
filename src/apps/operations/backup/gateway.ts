import { existsSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../../base/errors.ts'
import { parseJson } from '../../../base/file-json.ts'
import { errorMessage } from '../../../base/thrown.ts'
import { createPrivateFolder } from '../../../platform/private-files.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import type { Address } from '../../gateway/index.ts'
import {
  checkRecords,
  copyDataFolder,
  DAMAGE_NOTE,
  type DataFolder,
  damageText,
  loadDatabaseCopy,
  MARKER_FILE,
  openStore,
  STORE_FOLDER,
} from '../../gateway/index.ts'
import { BACKUP, checkFiles, copyFolder, copySecret, type Manifest } from './files.ts'

const FORMAT = 'etalon-gateway-backup-1'

interface GatewayManifest extends Pick<Manifest, 'network' | 'time' | 'files'> {
  readonly format: typeof FORMAT
  /** Number of the newest closing in the current archive. */
  readonly closing: number
  /** Describes the damage that the backup shares with its source, if any. */
  readonly damage?: string
}

/** Copies an archive into a new data folder. Its gateways may keep running. @returns the id of its network */
export async function copyArchive(from: Address | string, folder: string): Promise<string> {
  if (typeof from === 'string') return copyDataFolder(from, folder)
  return await (await loadDatabaseCopy()).copyDatabase(from, folder)
}

/**
 * Checks the tables and records of a copy, and tells the gateways of its source about any damage.
 * @returns a description of the damage
 */
export async function checkCopy(from: Address | string, { store, tables }: DataFolder): Promise<string | undefined> {
  // LevelDB fails on a page that it cannot decompress.
  await checkRecords(store).catch((error: unknown) => (tables.damage === undefined ? Promise.reject(error) : undefined))
  const { damaged = {} } = store.counts
  const damage = damageText(damaged) ?? tables.damage
  if (damage === undefined) return undefined
  try {
    if (typeof from !== 'string') await (await loadDatabaseCopy()).noteDamage(from, damaged)
    else if (!existsSync(join(from, BACKUP.manifest))) writeFileSync(join(from, DAMAGE_NOTE), '')
    return damage
  } catch (error) {
    return `${damage}. The gateway could not be told: ${errorMessage(error)}`
  }
}

/** The files and folders that `copyGateway` creates. */
export const GATEWAY_FILES = [STORE_FOLDER, MARKER_FILE]

export async function copyGateway(from: Address | string, out: string): Promise<Omit<GatewayManifest, 'files'>> {
  const time = new Date().toISOString()
  const network = await copyArchive(from, out)
  const copy = await openStore(out, network)
  const { closed, before } = copy.store.counts.books
  const damage = await checkCopy(from, copy).finally(() => copy.store.close())
  return { format: FORMAT, network, closing: closed - before, time, ...(damage === undefined ? {} : { damage }) }
}

/** Restores a gateway backup into an empty data folder. @throws EtalonError `backup/damaged`, `cli/exists` */
export function restoreGateway(folder: string, data: string): Omit<GatewayManifest, 'files'> {
  const { files, ...head } = readManifest(folder)
  const unfinished = join(data, `${STORE_FOLDER}.unfinished`)
  const found = existsSync(data) ? readdirSync(data).map((name) => join(data, name)) : []
  const marker = join(data, MARKER_FILE)
  // An interrupted restore may have written the marker too.
  const leftovers = found.includes(unfinished) ? [marker, unfinished] : []
  const other = found.find((path) => ![...leftovers, join(data, 'lost+found')].includes(path))
  if (other !== undefined) {
    throw new EtalonError('cli/exists', `${other} already exists`, {
      remedy: `Stop the gateway, and move ${data} aside.`,
    })
  }
  checkFiles(folder, files, [MARKER_FILE, `${STORE_FOLDER}/CURRENT`])
  createPrivateFolder(data)
  for (const path of leftovers) rmSync(path, { recursive: true, force: true })
  copyFolder(join(folder, STORE_FOLDER), unfinished)
  // A crash between these two steps is safe, because a gateway rejects a folder that has the marker without the store,
  // or the store without the marker.
  copySecret(join(folder, MARKER_FILE), marker)
  renameSync(unfinished, join(data, STORE_FOLDER))
  return head
}

function readManifest(folder: string): GatewayManifest {
  const path = join(folder, BACKUP.manifest)
  const text = existsSync(path) ? readTextFile(path, 2 ** 28) : ''
  const manifest = parseJson(text) as Partial<GatewayManifest> | null | undefined
  if (manifest?.format === FORMAT && Array.isArray(manifest.files)) return manifest as GatewayManifest
  throw new EtalonError('backup/damaged', `${path} is not a gateway backup manifest`, {
    remedy: 'Pass a folder created by `etalon gateway backup`.',
  })
}
