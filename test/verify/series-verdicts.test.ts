import { expect, it } from 'vitest'
import { readSeries } from '../../src/client/index.js'
import { nativeSuite } from '../../src/crypto/native.js'
import { DAY_MS, HOUR_MS, Meter, newLight, START_MS, seriesText } from './series/operator.js'

it('finds an honest series complete', async () => {
  const household = new Meter().readAll(START_MS - DAY_MS, START_MS + 3 * DAY_MS)
  const station = new Meter()
  for (let day = -1; day < 3; day++)
    station.charge(START_MS + day * DAY_MS + HOUR_MS, START_MS + day * DAY_MS + 3 * HOUR_MS, 11_500)
  for (const meter of [household, station]) {
    const verdict = await readSeries(newLight(), nativeSuite, seriesText(meter, START_MS, START_MS + 2 * DAY_MS))
    expect(verdict).toMatchObject({ complete: true, findings: [] })
  }
})
