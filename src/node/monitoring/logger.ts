import { pino } from 'pino'
import type { Logger } from '../../protocol/ports.js'
import { sinkOf } from './standard-streams.js'

/**
 * Structured logs on standard error, so that standard output contains only the output of the command. The logger never
 * waits for a reader and never throws: it drops the lines that it cannot write, and later logs their number.
 * @param level `debug`, `info`, `warn`, `error` or `silent`
 * @param fields values that every line contains
 * @example
 * const logger = createLogger('info', { replica: 2 })
 */
export function createLogger(level: string, fields: Readonly<Record<string, unknown>> = {}): Logger {
  return adjustableLogger(level, fields)
}

/** A logger whose level can be set. */
export interface AdjustableLogger extends Logger {
  level: string
}

export function adjustableLogger(level: string, fields: Readonly<Record<string, unknown>>): AdjustableLogger {
  return pino({ level, base: fields }, sinkOf('stderr'))
}
