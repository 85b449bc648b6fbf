import type { Language, SeriesOptions } from '../../apps/bills/index.ts'
import { type LocalZone, ownZone, SERIES_TIME_MS_MAX, Wording } from '../../apps/bills/index.ts'
import { expandedDate, instantsOf, zoneNamed } from '../../apps/meters/index.ts'
import { parseTime } from '../../base/time-text.ts'
import { DAY_MS } from '../../base/units.ts'
import { usage } from '../output.ts'

/**
 * The options for a billing period. A day starts at a different instant in each time zone, so the zone is never
 * guessed.
 */

interface PeriodOptions {
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly zone?: string | undefined
}

/** Returns the time zone from `--zone`, or else the machine's. @throws EtalonError `cli/usage` */
export function readZone(name: string | undefined): LocalZone {
  if (name === undefined) return ownZone()
  const offsetAt = zoneNamed(name)
  if (offsetAt !== undefined) return { name, offsetAt }
  throw usage(`unknown time zone "${name}"`, 'Write it like Europe/Berlin, UTC or +01:00.')
}

/**
 * Returns the formatter for a report's language and time zone. Only an explicit `--zone` is treated as the meter's time
 * zone, because this machine may be in a different one.
 */
export const wordingOf = ({ zone }: PeriodOptions, language: Language = 'en'): Wording =>
  new Wording(language, readZone(zone), zone !== undefined)

/** Parses the period, session and time zone for checking a bill. @throws EtalonError `cli/usage` */
export function readQuestion(options: PeriodOptions & { readonly session?: string | true }): SeriesOptions {
  const { session } = options
  const zone = options.zone === undefined ? undefined : readZone(options.zone)
  return {
    ...readBillPeriod(options),
    session: typeof session === 'string' ? readBoundary('--session', session, zone) : session,
    offsetAt: zone?.offsetAt,
  }
}

/**
 * Parses the period from `--from` up to but excluding `--to`. A date in `--to` includes that whole day.
 * @throws EtalonError `cli/usage`
 */
export function readBillPeriod({ from, to, zone: name }: PeriodOptions): {
  readonly fromMs: number | undefined
  readonly toMs: number | undefined
} {
  const zone = name === undefined ? undefined : readZone(name)
  const fromMs = from === undefined ? undefined : readBoundary('--from', from, zone)
  const toMs = to === undefined ? undefined : readBoundary('--to', to, zone)
  if (fromMs === undefined || toMs === undefined || fromMs < toMs) return { fromMs, toMs }
  throw usage('--to must be after --from', 'Give the start of the period with --from, and its end with --to.')
}

function readBoundary(option: string, text: string, zone: LocalZone | undefined): number {
  // Require at least 12 digits for milliseconds, because shorter numbers are years, compact dates or seconds.
  const timeMs =
    /^\d{12,15}$/.test(text) && expandedDate(text) === undefined
      ? Number(text)
      : (parseTime(text) ?? readLocal(option, text, zone))
  if (timeMs !== undefined && timeMs >= 0 && timeMs <= SERIES_TIME_MS_MAX) return timeMs
  throw usage(`invalid ${option} "${text}"`, `Write it like ${EXACT}, or like 2026-03-01 with --zone.`)
}

const EXACT = '2026-03-01T00:00:00+01:00'

function readLocal(option: string, text: string, zone: LocalZone | undefined): number | undefined {
  const isDate = /^\d{4}-\d\d-\d\d$/.test(text)
  const localMs = parseTime(isDate ? `${text}T00:00Z` : `${text}Z`)
  if (localMs === undefined) return undefined
  if (zone === undefined) {
    throw usage(
      `${option} ${text} has no time zone`,
      `Add --zone, such as Europe/Berlin or UTC, or write it like ${EXACT}.`,
    )
  }
  const [first, second] = instantsOf(localMs + (isDate && option === '--to' ? DAY_MS : 0), zone.offsetAt, false)
  if (first !== undefined && (isDate || second === undefined)) return first
  throw usage(`${option} ${text} is in an hour that the clocks skip or repeat`, `Write it like ${EXACT}.`)
}
