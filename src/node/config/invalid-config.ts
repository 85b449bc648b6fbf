import { dirname, resolve } from 'node:path'
import { fileText } from '../../base/file-text.ts'
import { readBounded, SETUP_FILE_BYTES_MAX } from '../../platform/bounded-file.ts'

/** Reads what can still be learned from a config file that is not valid, and may not even be JSON. */

/** Returns the text of a config file, or `undefined` if it is missing, empty or unreadable. */
export function configText(path: string): string | undefined {
  try {
    const text = fileText(readBounded(path, SETUP_FILE_BYTES_MAX))
    return text.trim() === '' ? undefined : text
  } catch {
    // `readConfig` reports the reason.
    return undefined
  }
}

/** Returns everything that looks like a token's hash. A line that is commented out counts as deleted. */
export function hashesIn(text: string): ReadonlySet<string> {
  const active = text.replaceAll(/^[ \t]*(?:\/\/|#).*/gm, '')
  return new Set(active.toLowerCase().match(/[0-9a-f]{64}/g))
}

/** Returns the data folder that a config file seems to name, or else the one that `etalon init` would have chosen. */
export function likelyDataFolder(path: string): string {
  const [, data = 'data'] = /"data"\s*:\s*"([^"\n\0]+)"/.exec(configText(path) ?? '') ?? []
  return resolve(dirname(path), data)
}
