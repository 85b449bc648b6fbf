import { describeKey } from '../keyspaces.ts'
import { damagedLogsOf, intactWritesIn } from '../level/damaged-logs.ts'
import type { BothDatabases } from '../level/database.ts'
import { rowsOf } from '../level/log-records.ts'
import { isSealed } from '../level/rows.ts'
import { restoreRows } from '../tables/restore-rows.ts'
import type { Entry } from '../tables/table-format.ts'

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
