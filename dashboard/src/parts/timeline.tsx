import { type InstrumentRecord, statusAt } from '../../../src/metrology/rules/pki/key-status.ts'
import { standingsOf } from '../../../src/metrology/rules/pki/legal-status.ts'
import { formatTime } from '../format.ts'
import { keyStatusOf, statusWord } from '../instrument/status.tsx'
import { t } from '../texts.ts'

interface Period {
  readonly fromMs: number
  readonly untilMs: number
  readonly status: string
}

/** The status of each key of an instrument over time, as it was known at a height. */
export function Timeline(properties: {
  readonly record: InstrumentRecord
  readonly knownAtHeight: number
  readonly nowMs: number
}) {
  const { record, knownAtHeight, nowMs } = properties
  const startMs = Math.min(...timesOf(record))
  const spanMs = Math.max(1, nowMs - startMs)
  return (
    <div class="timeline">
      {record.keys.map(({ number }) => (
        <div key={number} class="row">
          <span>{t('keyNumber', { number })}</span>
          <div class="bar">
            {periodsOf(record, number, { startMs, nowMs, knownAtHeight }).map(({ fromMs, untilMs, status }) => (
              <span
                key={fromMs}
                class={`period ${status}`}
                style={{ flexGrow: (1_000 * (untilMs - fromMs + 1)) / spanMs }}
                title={`${statusWord(status)}: ${formatTime(fromMs)} – ${formatTime(untilMs)}`}
              >
                {statusWord(status)}
              </span>
            ))}
          </div>
        </div>
      ))}
      <div class="row note">
        <span />
        <div class="ends">
          <span>{formatTime(startMs)}</span>
          <span>{t('now')}</span>
        </div>
      </div>
    </div>
  )
}

/**
 * Returns all event times. If a correction moved an activation, its old time is included, since it still applies at
 * earlier heights.
 */
const timesOf = ({ history }: InstrumentRecord): readonly number[] =>
  history.flatMap(({ sinceMs, previousActiveMs = sinceMs }) => [sinceMs, previousActiveMs])

/** Splits the timeline at every event and expiry, and merges adjacent periods with the same status. */
function periodsOf(
  record: InstrumentRecord,
  key: number,
  {
    startMs,
    nowMs,
    knownAtHeight,
  }: { readonly startMs: number; readonly nowMs: number; readonly knownAtHeight: number },
): readonly Period[] {
  const changes = [startMs, ...timesOf(record), ...record.keys.map((it) => it.validUntilMs)]
  const times = [...new Set(changes)].filter((ms): ms is number => ms !== null && ms <= nowMs).sort((a, b) => a - b)
  const standingAt = standingsOf(record, knownAtHeight)
  const periods: Period[] = []
  for (const [at, fromMs] of times.entries()) {
    const status = keyStatusOf(statusAt(record, key, fromMs, knownAtHeight), standingAt(fromMs))
    const untilMs = times[at + 1] ?? nowMs
    const last = periods.at(-1)
    if (last?.status === status) periods[periods.length - 1] = { ...last, untilMs }
    else periods.push({ fromMs, untilMs, status })
  }
  return periods
}
