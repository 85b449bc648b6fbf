import { parseDue } from '../../../src/apps/meters/browser.ts'
import { currentLanguage } from '../texts.ts'
import type { Selection } from './register.ts'

/** The months by which instruments are due, written as `etalon meter list --due` takes them. */

const names = new Intl.DateTimeFormat(currentLanguage(), { month: 'long', year: 'numeric', timeZone: 'UTC' })

export const isMonth = (text: string): boolean => /^[2-9]\d{3}-(?:0[1-9]|1[0-2])$/.test(text)

/** Returns the current month, or a later one, for example "2027-01". */
export function monthAhead(count = 0): string {
  const now = new Date()
  return new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + count)).toISOString().slice(0, 7)
}

export const monthName = (month: string): string => names.format(Date.parse(month))

export const dueIn = (month: string): Selection => ({ onlyDue: true, dueByMs: parseDue(month) as number })
