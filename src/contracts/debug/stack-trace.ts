import { sourceFinder } from '../../base/source-map.ts'
import type { Digest } from '../../protocol/types/index.ts'

/** The source map that `etalon code build` writes next to a code file. */
export interface SourceMap {
  readonly version: number
  /** The source file names. An entry is `null` for one of etalon's own modules. */
  readonly sources: readonly (string | null)[]
  readonly names: readonly string[]
  readonly mappings: string
  /** The hash of the code file. */
  readonly x_etalon_code: Digest
}

/** Parses a source map. Returns `undefined` unless it is one that `etalon code build` wrote. */
export function parseSourceMap(text: string): SourceMap | undefined {
  try {
    const map = JSON.parse(text.trim())
    const isComplete = typeof map.x_etalon_code === 'string' && typeof map.mappings === 'string'
    return isComplete && Array.isArray(map.sources) ? map : undefined
  } catch {
    return undefined
  }
}

/** A stack frame in a code file. Lines and columns start at 1. */
export interface Frame {
  /** The function's name. Empty for an anonymous function, and at the top level of a script. */
  readonly name: string
  readonly line: number
  readonly column: number
}

/**
 * Formats frames like a Node stack trace. With a source map, it shows the author's files and omits etalon's own code.
 */
export function stackText(frames: readonly Frame[], map: SourceMap | undefined): string {
  const findSource = map === undefined ? undefined : sourceFinder(map)
  const lines = frames.flatMap(({ name, line, column }) => {
    const place = findSource === undefined ? `code file:${line}:${column}` : findSource(line, column)
    if (place === undefined) return []
    return name === '' ? `    at ${place}` : `    at ${name} (${place})`
  })
  return lines.join('\n')
}
