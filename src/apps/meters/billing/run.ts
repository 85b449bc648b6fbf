import type { BillRow, BillTable } from '../readers/lists/bills.js'
import { type CheckedBill, checkBill } from './check.js'
import type { BillFolder } from './folder.js'
import type { Checker } from './nearby.js'

/** Check two bills at a time, so that the gateway can write the next series while the current one is being verified. */
const BILLS_AT_ONCE = 2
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
    const checked = checkBill(row, checker)
    // A failure surfaces later, when `addOldest` awaits this promise.
    checked.catch(() => undefined)
    running.push([row, checked])
    if (running.length === BILLS_AT_ONCE) await addOldest()
  }
  while (running.length > 0) await addOldest()
  folder.checkpoint()
}
