import { pino } from 'pino'
import { shield } from '../../base/shield.ts'
import type { Counters, LogFields, Logger } from '../../protocol/ports.ts'
import { sinkOf } from './standard-streams.ts'

/**
 * Creates a logger that writes structured logs to standard error, leaving standard output for the command's own output.
 * Logging never throws, and does not wait for a slow reader, except for up to a second when the process exits. Lines
 * that cannot be written are dropped, and their count is logged later.
 * @param level `debug`, `info`, `warn`, `error` or `silent`
 * @param fields values to include in every line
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

const LOGGER_FAILED = "the embedding program's logger failed; further failures are only counted"

/**
 * Wraps an embedding program's logger so that it never throws. The first failure is reported to that logger, or to
 * standard error if that fails too.
 */
export function shieldLogger(logger: Logger, counters: Counters): Logger {
  let isReported = false
  const onError = (problem: string): void => {
    counters.add('callback-errors')
    if (isReported) return
    isReported = true
    const reportTo = (target: Logger): void => target.error({ callback: 'logger', problem }, LOGGER_FAILED)
    shield(reportTo, () => reportTo(createLogger('error')))(logger)
  }
  const method = (level: keyof Logger): Logger['info'] =>
    shield((fields: LogFields, message: string) => logger[level](fields, message), onError)
  return { debug: method('debug'), info: method('info'), warn: method('warn'), error: method('error') }
}
