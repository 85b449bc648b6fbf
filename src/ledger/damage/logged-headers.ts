import { describeKey } from '../keyspaces.js'
import { damagedLogsOf, intactWritesIn } from '../level/damaged-logs.js'
import type { BothDatabases } from '../level/database.js'
import { rowsOf } from '../level/log-records.js'
import { isSealed } from '../level/rows.js'
import { restoreRows } from '../tables/restore-rows.js'
import type { Entry } from '../tables/table-format.js'

/**
 * Adds the headers and certificates from the damaged logs that a ledger keeps, so that an import finds the blocks behind
 * a hole. They can lie above the tip, so only a temporary copy may get them.
 */
export async function restoreLoggedHeaders(ledger: string, databases: BothDatabases): Promise<void> {
  for (const path of damagedLogsOf(ledger)) {
    const rows: Entry[] = []
    for (const write of intactWritesIn(path)) {
      for (const { key, value } of rowsOf(write)) {
        const { space } = describeKey(key)
        const isWanted = space === 'header' || space === 'certificate'
        if (isWanted && value !== undefined && isSealed(key, value)) rows.push({ key, value })
      }
    }
    await restoreRows(databases, 'main', rows)
  }
}
