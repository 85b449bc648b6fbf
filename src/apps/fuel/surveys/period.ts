import { usage } from '../../../base/errors.ts'
import { MONTH_PATTERN, monthNumber, monthStartMs, PERIOD_MONTHS_MAX } from '../../../contracts/fuel/model.ts'
import type { Refuel } from '../readers/refuel.ts'

/** First and last month, such as `2026-03`. */
export interface Period {
  readonly from: string
  readonly to: string
}

export type PeriodOptions = { readonly [End in keyof Period]?: string | undefined }

export const monthOf = (timeMs: number): string => new Date(timeMs).toISOString().slice(0, 7)

export const monthAfter = (month: string, months: number): string => monthOf(monthStartMs(monthNumber(month) + months))

export const monthsOf = ({ from, to }: Period): number => monthNumber(to) + 1 - monthNumber(from)

/**
 * Returns the period given in the options, which defaults to the span of the refuels.
 * @param nowMs the current time. If it is given, the default is limited to at most twelve complete months, as a report
 * requires.
 * @throws EtalonError `cli/usage`
 */
export function periodOf(refuels: readonly Refuel[], options: PeriodOptions, nowMs?: number): Period {
  for (const end of ['from', 'to'] as const) {
    const month = options[end]
    if (month !== undefined && !new RegExp(MONTH_PATTERN).test(month)) {
      throw usage(`invalid --${end} "${month}"`, 'Write a month like 2026-03.')
    }
  }
  const firstMs = refuels.reduce((first, { timeMs }) => Math.min(first, timeMs), Number.POSITIVE_INFINITY)
  const endMs = nowMs === undefined ? Number.POSITIVE_INFINITY : monthStartMs(monthNumber(monthOf(nowMs)))
  const lastMs = refuels.reduce((last, { timeMs }) => (timeMs < endMs ? Math.max(last, timeMs) : last), firstMs)
  const to = options.to ?? monthOf(lastMs)
  const earliestMs = nowMs === undefined ? firstMs : monthStartMs(monthNumber(to) + 1 - PERIOD_MONTHS_MAX)
  const from = options.from ?? monthOf(Math.max(firstMs, earliestMs))
  if (from > to) throw usage(`the period from ${from} to ${to} is empty`, 'Check --from and --to.')
  return { from, to }
}
