import { DAY_MS, HOUR_MS, Meter, START_MS, seriesText } from '../apps/bills/series/operator.ts'

/** Series of the first days of March 2026, in UTC. */

/** Returns a household with 9.6 kWh a day, and readings from the day before `days` until the day after. */
export const household = (days: number, everyMs = HOUR_MS): Meter =>
  new Meter().readAll(START_MS - DAY_MS, START_MS + (days + 1) * DAY_MS, everyMs)

export const firstDays = (meter: Meter, days: number): string => seriesText(meter, START_MS, START_MS + days * DAY_MS)

/** Three days, of which the records 31 to 33 are missing. */
export function withGap(): string {
  const meter = household(3)
  meter.records.splice(30, 3)
  return firstDays(meter, 3)
}

/** Three days, in which the operator has changed one record before it was closed. */
export function withForgery(): string {
  const meter = household(3)
  for (const it of meter.records.slice(40, 41)) {
    meter.records[40] = { ...it, record: { ...it.record, message: it.record.message.replace('M-1', 'M-2') } }
  }
  return firstDays(meter, 3)
}

/** Three days of a station for the driver `MINE`, who has charged 11.75 and 8 kWh. */
export function ofDriver(): string {
  const meter = new Meter()
  for (const [index, wh] of [5_000, 11_750, 20_000, 8_000, 5_000].entries()) {
    const fromMs = START_MS + (index - 1) * DAY_MS + 8 * HOUR_MS
    meter.charge(fromMs, fromMs + HOUR_MS, wh, index % 2 === 1 ? 'MINE' : 'OTHER')
  }
  return seriesText(meter, START_MS, START_MS + 3 * DAY_MS, {
    form: ({ record }) => (record.message.includes('MINE') ? 'shown' : 'hidden'),
  })
}
