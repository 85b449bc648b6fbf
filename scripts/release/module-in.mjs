// Finds a compiled module in builds whose folders differ.
import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** Beginnings of paths in src/, each with its place in the releases up to 0.3.0. The first match counts. */
const EARLIER_PLACES = [
  ['apps/export/feed/', 'tables/postgres/'],
  ['apps/export/tables/', 'tables/'],
  ['apps/', ''],
  ['base/crypto/', 'crypto/'],
  ['node/api/', 'api/'],
  ['node/config/', 'node/'],
  ['protocol/', ''],
]

/** Modules that moved after 0.3.0, each with its place in the releases up to 0.7.0. */
const MOVED = { 'ledger/state/state-tree.js': 'ledger/state-tree.js' }

/**
 * Returns the file of a compiled module in a build, released or current.
 * @param {string} build
 * @param {string} path of the module in dist/src of this version
 */
export function moduleIn(build, path) {
  const compiled = join(build, 'dist/src')
  if (path in MOVED && !existsSync(join(compiled, path))) return join(compiled, MOVED[path])
  const moved = EARLIER_PLACES.find(([today]) => path.startsWith(today))
  if (moved === undefined || existsSync(join(compiled, 'apps'))) return join(compiled, path)
  const [today, earlier] = moved
  return join(compiled, path.replace(today, earlier))
}
