import type { BillRow, BillTable } from '../readers/lists/bills.ts'
import { type CheckedBill, checkBill } from './check.ts'
import type { BillFolder } from './folder.ts'
import type { Checker } from './nearby.ts'

/**
 * Maximum number of bills that are checked at a time, which hides the distance to the gateway.
 * @bound bills. Beyond the limit: The next one waits.
 */
const BILLS_AT_ONCE_MAX = 16
/** With two, the gateway can write the next series while the current one is being verified. */
const BILLS_AT_ONCE_MIN = 2
/**
 * Size of the series that are fetched at a time, if each is as large as the largest so far.
 * @bound characters. Beyond the limit: Fewer bills are checked at a time, but at least two.
 */
const SERIES_AT_ONCE_LENGTH_MAX = 8_388_608
const CHECKPOINT_MS = 1_000

/**
 * Checks the bills that have no result in the folder yet, and adds the results in table order.
 * @param onProgress called at each checkpoint except the final one, with the number of bills that this call has added
 */
export async function runBills(
  table: BillTable,
  folder: BillFolder,
  checker: Checker,
  onProgress: (added: number) => void,
): Promise<void> {
  const running: (readonly [BillRow, Promise<CheckedBill>])[] = []
  let added = 0
  let savedMs = performance.now()
  let largest = 0
  const seriesOf: Checker['seriesOf'] = async (...selection) => {
    const text = await checker.seriesOf(...selection)
    largest = Math.max(largest, text.length)
    return text
  }
  // It grows with each finished bill, because the first ones show how large the series are.
  const atOnce = (): number =>
    Math.max(BILLS_AT_ONCE_MIN, Math.min(BILLS_AT_ONCE_MAX, added, SERIES_AT_ONCE_LENGTH_MAX / largest))
  const addOldest = async (): Promise<void> => {
    const [row, checked] = running.shift() as (typeof running)[number]
    folder.add(row, await checked)
    added += 1
    if (performance.now() - savedMs < CHECKPOINT_MS) return
    folder.checkpoint()
    savedMs = performance.now()
    onProgress(added)
  }
  for await (const row of table.rows()) {
    if (row.line <= folder.line) continue
    const checked = checkBill(row, { ...checker, seriesOf })
    // A failure surfaces later, when `addOldest` awaits this promise.
    checked.catch(() => undefined)
    running.push([row, checked])
    while (running.length >= atOnce()) await addOldest()
  }
  while (running.length > 0) await addOldest()
  folder.checkpoint()
}
