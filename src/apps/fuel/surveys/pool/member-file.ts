import { basename } from 'node:path'
import { readBinaryFile } from '../../../../platform/whole-file.ts'
import { badTable, readTableText, TableFile, titleList } from '../../../tables/index.ts'
import { Budget, WRAPPER_BYTES_MAX } from '../../../unwrap/index.ts'
import { APPS } from '../../readers/drivers/apps.ts'
import { appOf, type FuelLog, type FuelLogOptions, readFuelLog } from '../../readers/drivers/fuel-log.ts'
import { isLevelLog, type LevelLog, logNameOf, readLevelLog } from '../../readers/logs/level-log.ts'

/** Reads one file of a club member: the export of a fuel-log app, or an OBD log. */

export const TABLE_NAME = /\.(?:[ct]sv|xlsx?|ods|zip)$/i

/** @throws EtalonError `cli/unreadable`, `cli/bad-table` */
export async function readMemberFile(
  path: string,
  options: FuelLogOptions,
  earlier: readonly LevelLog[],
): Promise<FuelLog | LevelLog> {
  const part = await onlyTableIn(path)
  const table = await TableFile.open(path, { part })
  // Ignore errors here, because an app's export may have quotes that are too irregular for `TableFile`. `readFuelLog`
  // below repairs them, or reports the error.
  const head = await table.head().catch(() => undefined)
  if (head !== undefined && appOf(head) === undefined && isLevelLog(head)) {
    const name = part === undefined ? logNameOf(path) : basename(part)
    const levels = await readLevelLog(table, { name, usualOrder: options.order, months: options.months, earlier })
    if (!levels.channels.some(({ kind }) => kind === 'level'))
      levels.file.notes.push(`no known title for the level among ${titleList(head[0]?.cells ?? [])}`)
    // If the rows are days apart, the file is not a level log. It is a list of refuels whose "Fuel" column holds
    // volumes.
    if (levels.isPeriodic || !Number.isFinite(levels.stepMs)) return levels
  }
  const log = readFuelLog(path, await readTableText(path, { part }), options)
  if (log !== undefined) return log
  const apps = APPS.map(({ name }) => name).join(', ')
  throw badTable(
    `it has neither the refuels of a known app (${apps}) nor the levels of an OBD log, or its column titles are unknown`,
    'Remove the file, or export it again with the app set to English.',
  )
}

/** Finds the only table in an app's ZIP backup. Damaged or ambiguous archives are left for `TableFile` to report. */
async function onlyTableIn(path: string): Promise<string | undefined> {
  if (!/\.zip$/i.test(path)) return undefined
  const { zipParts } = await import('../../../unwrap/zip.ts')
  const parts = await zipParts(readBinaryFile(path, WRAPPER_BYTES_MAX), new Budget()).catch(() => [])
  const tables = parts.filter(({ name }) => TABLE_NAME.test(name))
  return tables.length === 1 ? tables[0]?.name : undefined
}
