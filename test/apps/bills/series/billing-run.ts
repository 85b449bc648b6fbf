import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ENGLISH } from '../../../../src/apps/bills/reports/wording.ts'
import { checkBill } from '../../../../src/apps/meters/billing/check.ts'
import { openBills } from '../../../../src/apps/meters/readers/lists/bills.ts'
import { isOfUser, namesUser } from '../../../../src/metrology/formats/user.ts'
import { newLight } from './ledger.ts'
import { seriesText } from './operator.ts'

/** Checks rows of `card,from,to,kWh` as `etalon meter bills --charges` does, with the meter's records as the archive. */
export async function billingRun(
  meter,
  rows,
  isChecked = (_index) => true,
  { neighbours = 0, isOfCharges = true, showsAll = false } = {},
) {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bills-'))
  const seriesOf = async (_id, { fromMs, toMs }, user) => {
    const isShown = ({ record }) =>
      showsAll ||
      user === undefined ||
      isOfUser(record, user) ||
      (record.message.includes('"ST":"M"') && !namesUser(record))
    return seriesText(meter, fromMs, toMs, { neighbours, form: (it, usual) => (isShown(it) ? usual : 'hidden') })
  }
  try {
    const path = join(folder, 'bills.csv')
    writeFileSync(path, ['meter,card,from,to,kWh', ...rows.map((it) => `${meter.id},${it}`)].join('\n'))
    const table = await openBills(path, { zone: () => 0, isOfCharges }, () => undefined)
    const checker = { seriesOf, light: newLight(), wording: ENGLISH, isOfCharges, shared: table.shared }
    const checked = []
    for await (const row of table.rows()) if (isChecked(row.line - 2)) checked.push(await checkBill(row, checker))
    return checked
  } finally {
    rmSync(folder, { recursive: true })
  }
}
