import { existsSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { parseSourceMap, type SourceMap } from '../../contracts/debug/stack-trace.ts'
import { portablePath } from '../../platform/files.ts'
import { replaceFile } from '../../platform/replace-file.ts'
import { FILE_BYTES_MAX, readTextFile } from '../../platform/whole-file.ts'
import type { Digest } from '../../protocol/types/index.ts'

/** The source map that is stored next to a code file. It is never uploaded, and does not affect the file's hash. */

const mapPath = (codeFile: string): string => `${codeFile}.map`

function readMap(path: string): SourceMap | undefined {
  const { size = Number.POSITIVE_INFINITY } = statSync(path, { throwIfNoEntry: false }) ?? {}
  if (size > FILE_BYTES_MAX.record || !statSync(path).isFile()) return undefined
  return parseSourceMap(readTextFile(path, FILE_BYTES_MAX.record))
}

const withSources = (map: SourceMap, change: (source: string) => string): string =>
  JSON.stringify({ ...map, sources: map.sources.map((source) => (typeof source === 'string' ? change(source) : null)) })

/**
 * Writes a code file's source map, and returns warnings. An existing file is overwritten only if it is a source map
 * from an earlier build.
 */
export function writeSourceMap(codeFile: string, map: SourceMap): readonly string[] {
  const path = mapPath(codeFile)
  if (existsSync(path) && readMap(path) === undefined)
    return [`warning: no source map was written, because ${path} exists and is not from an earlier build`]
  replaceFile(path, `${withSources(map, (source) => portablePath(dirname(path), source))}\n`, 0o666)
  return []
}

/**
 * Returns a code file's source map as JSON, with paths relative to the working directory. Returns `undefined` if it is
 * missing, too large or invalid, or belongs to another build.
 */
export function readSourceMap(codeFile: string, hash: Digest): string | undefined {
  const map = readMap(mapPath(codeFile))
  if (map?.x_etalon_code !== hash) return undefined
  return withSources(map, (source) => portablePath('.', resolve(dirname(codeFile), source)))
}
