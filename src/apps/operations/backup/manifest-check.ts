import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../../base/errors.ts'
import { parseJson } from '../../../base/file-json.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { BACKUP, type Manifest, wrongFiles } from './files.ts'

export interface BackupDamage {
  readonly error: EtalonError
  /** The height of the newest block that a replica's backup should have, if the manifest can be read. */
  readonly height?: number | undefined
}

/**
 * Compares a replica's or gateway's backup with its manifest. Returns `undefined` if it is intact, or is not a backup.
 * @param within check only the files whose path starts with this prefix
 */
export function backupDamage(folder: string, within = ''): BackupDamage | undefined {
  const has = (name: string): boolean => existsSync(join(folder, name))
  const damaged = (message: string): EtalonError => new EtalonError('backup/damaged', message)
  // A replica has been started in this folder, so it is a data folder now and no longer a backup.
  if (has('starts')) return undefined
  const path = join(folder, BACKUP.manifest)
  if (!has(BACKUP.manifest)) return undefined
  const manifest = parseJson(readTextFile(path)) as Partial<Manifest> | null | undefined
  if (!Array.isArray(manifest?.files)) return { error: damaged(`${path} is not a backup manifest`) }
  const [first, ...others] = wrongFiles(folder, manifest.files, [], within)
  if (first === undefined) return undefined
  const more = others.length === 0 ? 'does' : `and ${others.length} more do`
  return { error: damaged(`${join(folder, first)} ${more} not match the manifest`), height: manifest.height }
}

/** Recognizes a replica's backup that was interrupted, or has lost its manifest. */
export function missingManifest(folder: string): BackupDamage | undefined {
  const [hasMarker, ...others] = [BACKUP.marker, BACKUP.manifest, 'starts'].map((name) =>
    existsSync(join(folder, name)),
  )
  if (hasMarker !== true || others.includes(true)) return undefined
  return { error: new EtalonError('backup/damaged', `${join(folder, BACKUP.manifest)} is missing`) }
}
