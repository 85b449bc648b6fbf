import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { openBills } from '../../../src/apps/readers/lists/bills.js'
import { temporaryFolder } from '../../cli/support.js'

const at = temporaryFolder()

it.each([
  ['k Wh', 'kWh'],
  ['Energy (Wh)', 'Wh'],
])("reads a backend's list of charges, with the energy under the title %s", async (title, unit) => {
  const row = 'm,2026-03-02 10:00,2026-03-02 10:00,04A1,2,0.4'
  writeFileSync(at('charges.csv'), `meter,startTimestamp,stopTimestamp,idTag,outlet,${title}\n${row}\n`)
  const options = { columns: undefined, zone: () => 0, isEndExcluded: false, isOfCharges: true } as const
  const { value } = await (await openBills(at('charges.csv'), options, () => undefined)).rows().next()
  const timeMs = Date.UTC(2026, 2, 2, 10)
  expect(value.bill).toMatchObject({ fromMs: timeMs, toMs: timeMs, user: '04A1', outlet: '2', billed: `00.4 ${unit}` })
})
