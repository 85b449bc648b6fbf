import { nodeProcess } from './node-process.ts'

/**
 * Returns a function that maps a generated line and column to its source, as `file:line:column`. All numbers count from
 * 1. Returns `undefined` in browsers, because it relies on Node's source map reader.
 */
export function sourceFinder(map: object): ((line: number, column: number) => string | undefined) | undefined {
  if (nodeProcess === undefined) return undefined
  const { SourceMap } = nodeProcess.getBuiltinModule('node:module')
  const parsed = new SourceMap(map)
  return (line, column) => {
    const { originalSource, originalLine = 0, originalColumn = 0 } = parsed.findEntry(line - 1, column - 1)
    return typeof originalSource === 'string'
      ? `${originalSource}:${originalLine + 1}:${originalColumn + 1}`
      : undefined
  }
}
