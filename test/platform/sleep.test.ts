import { expect, it } from 'vitest'
import { DAY_MS } from '../../src/base/units.js'
import { sleep } from '../../src/platform/timers.js'

it('a 30-day sleep does not overflow its timer and end early, and can be aborted', async () => {
  const stop = new AbortController()
  const [long, short] = [30 * DAY_MS, 50].map((ms) => sleep(ms, stop.signal).then(() => ms))
  expect(await Promise.race([long, short])).toBe(50)
  stop.abort()
  expect(await long).toBe(30 * DAY_MS)
})
