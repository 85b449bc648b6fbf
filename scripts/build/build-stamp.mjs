// Skips a build step whose files have not changed since it last succeeded.
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Returns a line for each file at or below a path. The change time catches `cp -p`, which preserves the modification time.
 * @param {string} path
 * @returns {string[]}
 */
function listFiles(path) {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined) return []
  if (stats.isDirectory()) return readdirSync(path).flatMap((name) => listFiles(join(path, name)))
  return [`${path} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`]
}

/** @type {(paths: readonly string[]) => string} */
const fingerprint = (paths) => createHash('sha256').update(paths.flatMap(listFiles).sort().join('\n')).digest('hex')

/** @typedef {{ stamp: string, inputs: readonly string[], outputs: readonly string[] }} Paths they may be folders */

/** @type {(paths: Paths) => boolean} */
export const isCurrent = ({ stamp, inputs, outputs }) =>
  existsSync(stamp) && readFileSync(stamp, 'utf8') === `${fingerprint(inputs)} ${fingerprint(outputs)}`

/**
 * @param {Paths} paths
 * @param {() => void} build must throw or exit if it fails
 * @returns {void}
 */
export function buildIfChanged(paths, build) {
  if (isCurrent(paths)) return
  const { stamp, inputs, outputs } = paths
  // Taken first, so that an edit during the build triggers another one.
  const before = fingerprint(inputs)
  rmSync(stamp, { force: true })
  build()
  writeFileSync(stamp, `${before} ${fingerprint(outputs)}`)
}
