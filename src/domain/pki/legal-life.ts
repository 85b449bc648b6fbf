import type { TimeMs } from '../../types/index.js'
import type { InstrumentRecord } from './key-status.js'

/** Questions about the events that pki 2.2.0 adds to the history of an instrument. None changes the status of a key. */

/** Returns whether the period of verification had ended at a time. Of those that had begun, the last one recorded counts. */
export function isVerificationOver({ history }: InstrumentRecord, timeMs: TimeMs): boolean {
  const period = history.findLast(({ event, sinceMs }) => event === 'verified' && sinceMs <= timeMs)
  return period?.untilMs !== undefined && timeMs >= period.untilMs
}

/** Returns the organizations that operated an instrument from one time until just before another, in their order. */
export function operatorsBetween({ history, operator }: InstrumentRecord, fromMs: TimeMs, toMs: TimeMs): string[] {
  const later = history.filter(({ event, sinceMs }) => event === 'transferred' && sinceMs > fromMs)
  const successors = later.filter(({ sinceMs }) => sinceMs < toMs).flatMap(({ to }) => to ?? [])
  return [later[0]?.from ?? operator, ...successors]
}
