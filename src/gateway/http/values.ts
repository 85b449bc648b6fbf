import { EtalonError } from '../../base/errors.js'
import type { TimeMs } from '../../types/index.js'

/** Reads a number in a path or a query. @throws EtalonError `gateway/invalid-request` */
export function wholeNumber(what: string, text: string): number {
  if (/^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text)
  throw new EtalonError('gateway/invalid-request', `${what} is not a whole number`)
}

export const isoTime = (timeMs: TimeMs): string => new Date(timeMs).toISOString()
