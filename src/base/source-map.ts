import { nodeProcess } from './node-process.js'

/**
 * Returns a function that gives the source of a generated line and column as `file:line:column`, all counted from 1.
 * It uses Node's reader of source maps, so there is none in a browser.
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
