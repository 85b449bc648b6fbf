import { readFileSync } from 'node:fs'
import type { Logger } from '../../../../src/protocol/ports.ts'

/** Returns a logger, and the lines that it has received. */
export function recordingLogger(): { logger: Logger; log: Record<string, unknown>[] } {
  const log: Record<string, unknown>[] = []
  const method =
    (level: string): Logger['info'] =>
    (fields, message) =>
      void log.push({ level, message, ...fields })
  return { logger: { debug: method('debug'), info: method('info'), warn: method('warn'), error: method('error') }, log }
}

export const jsonLines = (path: string): Record<string, unknown>[] =>
  readFileSync(path, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line))
