import { timeText } from '../../base/time-text.ts'
import { DAY_MS, HOUR_MS } from '../../base/units.ts'
import type { TimeMs } from '../../protocol/types/index.ts'

/** The wording that the log and the commands share for block time that is ahead of the clocks. */

export const BLOCK_TIME_REMEDY =
  'If the clocks are wrong, correct them. Otherwise leave them alone, because block time cannot be set back, and tell those who rely on the dates of receipts (docs/how-to/monitor.md).'

/** @example aheadText(5_400_000) // '90 minutes' */
export function aheadText(ms: number): string {
  if (ms >= 2 * DAY_MS) return `${Math.round(ms / DAY_MS)} days`
  return ms >= 2 * HOUR_MS ? `${Math.round(ms / HOUR_MS)} hours` : `${Math.round(ms / 60_000)} minutes`
}

export const blockTimeEffects = (blockMs: TimeMs): string =>
  `Until the clocks reach ${timeText(blockMs)}, every new receipt carries that date, earlier deadlines count as passed, and waiting periods do not advance.`
