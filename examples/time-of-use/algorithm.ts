import { defineAlgorithm, object, Type } from 'etalon/contracts'
import { covers, wallClock, Zone } from './local-time.js'

/** Every offset in use today is a multiple of 15 minutes, so no interval straddles a local hour. */
const INTERVAL_MS = 900_000
const [SUNDAY, SATURDAY] = [0, 6]

const Hour = Type.Integer({ minimum: 0, maximum: 24 })
const energy = (name: string, wattHours: number) => ({ name, value: String(wattHours), unit: '\\watt\\hour' })

export default defineAlgorithm({
  name: 'time-of-use',
  summary: 'Splits up to a week of 15-minute intervals into peak and off-peak energy by local time.',
  inputs: object({
    startMs: Type.Integer({ minimum: 0, maximum: Date.UTC(9999, 0) }),
    // A week has one more hour when the clocks go back.
    wattHours: Type.Array(Type.Integer({ minimum: 0, maximum: 1_000_000_000 }), { maxItems: 7 * 96 + 4 }),
  }),
  /** The peak hours apply from Monday to Friday. */
  parameters: object({ zone: Zone, peakFromHour: Hour, peakUntilHour: Hour }),
  inputsProblem({ startMs, wattHours }, { zone }) {
    if (startMs % INTERVAL_MS !== 0) return 'the first interval must start on a quarter of an hour'
    const uncovered = wattHours.findIndex((_, i) => !covers(zone, startMs + i * INTERVAL_MS))
    if (uncovered === -1) return undefined
    return `the tariff has no UTC offset for ${new Date(startMs + uncovered * INTERVAL_MS).toISOString()}`
  },
  compute({ startMs, wattHours }, { zone, peakFromHour, peakUntilHour }) {
    let peak = 0
    let offPeak = 0
    for (const [i, used] of wattHours.entries()) {
      const local = wallClock(zone, startMs + i * INTERVAL_MS)
      const day = local.getUTCDay()
      const hour = local.getUTCHours()
      if (day !== SATURDAY && day !== SUNDAY && hour >= peakFromHour && hour < peakUntilHour) peak += used
      else offPeak += used
    }
    return { values: [energy('peak', peak), energy('off-peak', offPeak)], checks: [], amounts: [] }
  },
})
