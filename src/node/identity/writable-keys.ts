import { accessSync, constants, existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { createPrivateFolder } from '../../platform/private-files.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import type { NodeConfig } from '../config/index.ts'
import { readSecretText } from '../keys/index.ts'

/** Returns the path of the key file that a replica uses once it has started. */
export const keyFileOf = ({ keys, stateDir }: NodeConfig): string =>
  stateDir === undefined ? keys : join(stateDir, 'keys.json')

/** Returns the path of the newest key file: the copy in `stateDir`, or the original before the first start. */
export const currentKeyFile = (config: NodeConfig): string =>
  existsSync(keyFileOf(config)) ? keyFileOf(config) : config.keys

/**
 * Checks that the key file's folder is writable, because the replica rewrites the file and keeps its start count next
 * to it. @throws EtalonError `keys/read-only`
 */
export function refuseReadOnlyKeys(config: NodeConfig): void {
  const path = keyFileOf(config)
  if (!existsSync(path)) return
  try {
    accessSync(dirname(path), constants.W_OK)
  } catch (cause) {
    throw new EtalonError(
      'keys/read-only',
      `${dirname(path)} is read-only for this user, but the replica needs to update ${path}`,
      {
        cause,
      },
    )
  }
}

/**
 * Returns a config whose key file can be replaced. If `stateDir` is set, the first call copies the key file there, and
 * the copy is used from then on.
 * @throws EtalonError `keys/unreadable`, `keys/too-open`, `keys/read-only`
 */
export function withWritableKeys(config: NodeConfig): NodeConfig {
  const { keys, stateDir } = config
  refuseReadOnlyKeys(config)
  if (stateDir === undefined) return config
  const copy = keyFileOf(config)
  if (!existsSync(copy)) {
    createPrivateFolder(stateDir)
    replaceFile(copy, readSecretText(keys))
  }
  return { ...config, keys: copy }
}
