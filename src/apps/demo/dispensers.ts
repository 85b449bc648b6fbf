import { registerId } from '../../metrology/rules/pki/register.ts'
import type { Scene } from './stage.ts'
import { DEMO_REGION, PUMPS, SHORT_PUMP } from './survey.ts'

const DAY_MS = 86_400_000
const AUTHORITY = 'nmi'
const TYPE = 'fuel dispenser'
const REPAIRER = registerId(AUTHORITY, 'R-17')

const dispenserAt = (pump: number): string => registerId(AUTHORITY, `dispenser-${pump}`)

/** The institute keeps the dispensers of a station in its register. The one at the short pump was rejected and repaired. */
export const dispensersScene: Scene = {
  name: 'dispensers',
  mark: `pki/licences/${REPAIRER}`,
  async play({ clientOf, step, submit }) {
    // The network of a folder from an earlier release has no register.
    const [status] = await Promise.allSettled([clientOf(AUTHORITY).query('pki', 'register', { timeMs: 0, limit: 1 })])
    if (status.status === 'rejected' && status.reason.code === 'runtime/unknown-query') return
    const todayMs = await step('today', () => Math.floor(Date.now() / DAY_MS) * DAY_MS)
    const dayMs = (days: number): number => todayMs + days * DAY_MS
    const on = (days: number) => ({ sinceMs: dayMs(days), latestMs: dayMs(days + 1) - 1 })
    const licence = { repairer: REPAIRER, kinds: [TYPE], sinceMs: dayMs(-400), untilMs: dayMs(1_400) }
    await submit(AUTHORITY, 'pki', 'license', { ...licence, verifyWithinMs: 90 * DAY_MS })
    const shared = { type: TYPE, make: 'Example Pumps', place: `${DEMO_REGION}/${SHORT_PUMP.station}`, public: true }
    for (let pump = 1; pump <= PUMPS; pump++) {
      const instrument = dispenserAt(pump)
      await submit(AUTHORITY, 'pki', 'enter', { ...shared, instrument, serial: `EP-480${pump}`, pump: String(pump) })
      const result = { passed: true, untilMs: dayMs(480), errorPpm: 400 * pump - 900, seals: [`S-10${pump}`] }
      await submit(AUTHORITY, 'pki', 'inspect', { instrument, ...on(-250), ...result })
    }
    const instrument = dispenserAt(SHORT_PUMP.pump)
    const failure = { passed: false, errorPpm: -98_000, dueMs: dayMs(28), reason: 'delivers too little' }
    await submit(AUTHORITY, 'pki', 'inspect', { instrument, ...on(-3), ...failure })
    const work = { repairer: REPAIRER, seals: ['R17-0042'], reason: 'pulser replaced' }
    await submit(AUTHORITY, 'pki', 'repair', { instrument, ...on(-1), ...work })
  },
}
