import { readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { groupBy } from '../../../base/group-by.js'
import { DAY_MS } from '../../../base/units.js'
import { unreadable } from '../../../node/files/bounded-file.js'
import { plainText } from '../../readers/fuel/columns.js'
import { APPS } from '../../readers/fuel/drivers/apps.js'
import {
  appOf,
  type FuelLog,
  type FuelLogOptions,
  type LoggedRefuel,
  readFuelLog,
} from '../../readers/fuel/drivers/fuel-log.js'
import { joinFiles } from '../../readers/fuel/join/join.js'
import { isLevelLog, type LevelLog, logNameOf, readLevelLog } from '../../readers/fuel/logs/level-log.js'
import { refuelsOfLogs } from '../../readers/fuel/logs/refuels.js'
import { READING } from '../../readers/fuel/reading.js'
import { inOrder, type StatementFile } from '../../readers/fuel/refuel.js'
import { badTable, inFile, quoted, readTableText } from '../../readers/table/records.js'
import { TableFile } from '../../readers/table/table-file.js'

/** Reads the folder of one club member: the exports of one car's fuel log, and its OBD logs. */

/**
 * Levels of folders inside a club member's folder.
 * @limit folders: `cli/bad-table`
 */
const MEMBER_DEPTH_MAX = 4
/** No car drives further in a day. */
const DAILY_KM_MAX = 2_500
const TABLE_NAME = /\.(?:[ct]sv|xlsx?|ods|zip)$/i
const SYSTEM_NAME = /^(?:\.|~\$|__MACOSX$|thumbs\.db$|desktop\.ini$)/i

export interface Member {
  readonly folder: string
  readonly apps: readonly string[]
  readonly files: readonly StatementFile[]
  /** Files that are no tables, such as photos of receipts. */
  readonly ignored: readonly string[]
  /** The oldest first. */
  readonly refuels: readonly LoggedRefuel[]
}

/** Lists a folder, without what operating systems leave in it. @throws EtalonError `cli/unreadable` */
export function listFolder(folder: string): { readonly files: string[]; readonly folders: string[] } {
  try {
    const paths = readdirSync(folder)
      .filter((it) => !SYSTEM_NAME.test(it))
      .sort()
      .map((it) => join(folder, it))
    const byKind = groupBy(paths, (it) => statSync(it).isDirectory())
    return { files: byKind.get(false) ?? [], folders: byKind.get(true) ?? [] }
  } catch (error) {
    throw unreadable(folder, error)
  }
}

function filesBelow(folder: string, depth = 0): string[] {
  if (depth > MEMBER_DEPTH_MAX)
    throw badTable(`${folder} is nested too deeply`, "Move its files into the member's folder.")
  const { files, folders } = listFolder(folder)
  return files.concat(folders.flatMap((it) => filesBelow(it, depth + 1)))
}

/** @throws EtalonError `cli/unreadable`, `cli/bad-table` */
export async function readMember(folder: string, options: FuelLogOptions): Promise<Member> {
  const paths = filesBelow(folder)
  const exports: FuelLog[] = []
  const logs: LevelLog[] = []
  for (const path of paths.filter((it) => TABLE_NAME.test(it))) {
    const read = await readFile(path, options, logs).catch(inFile(path))
    if ('app' in read) exports.push(read)
    else logs.push(read)
  }
  const current = withoutSuperseded(exports)
  const sign = signOfTwoCars(current, logs)
  if (sign !== undefined) {
    throw badTable(
      `${folder} seems to have two cars: ${sign}`,
      'Keep one car for each member, and remove the files of the other.',
    )
  }
  // Drivers log levels only now and then, so few partners are no reason to stop.
  const joined = joinFiles([...current, ...refuelsOfLogs(logs, () => '')], { reading: READING, isForced: true })
  return {
    folder: basename(folder),
    apps: [...new Set(exports.map(({ app }) => app))],
    files: [...exports, ...logs].map(({ file }) => file),
    ignored: paths.filter((it) => !TABLE_NAME.test(it)),
    // The join keeps every field of a bill.
    refuels: (joined as LoggedRefuel[]).sort(inOrder),
  }
}

async function readFile(
  path: string,
  options: FuelLogOptions,
  earlier: readonly LevelLog[],
): Promise<FuelLog | LevelLog> {
  const table = await TableFile.open(path)
  // An export's quotes may be too irregular for this reader. `readFuelLog` then repairs them, or reports the error.
  const head = await table.head().catch(() => undefined)
  if (head !== undefined && appOf(head) === undefined && isLevelLog(head)) {
    const levels = await readLevelLog(table, { name: logNameOf(path), usualOrder: options.order, earlier })
    // With days between its rows, it is a list of refuels whose column "Fuel" has the volumes.
    if (levels.isPeriodic || !Number.isFinite(levels.stepMs)) return levels
  }
  const log = readFuelLog(path, await readTableText(path), options)
  if (log !== undefined) return log
  const apps = APPS.map(({ name }) => name).join(', ')
  throw badTable(
    `it has neither the refuels of a known app (${apps}) nor the levels of an OBD log`,
    'Remove the file, or export it again with the app set to English.',
  )
}

/** A driver may correct a refuel between two exports, so the export that ends last wins. */
function withoutSuperseded(exports: readonly FuelLog[]): FuelLog[] {
  const endOf = ({ refuels }: FuelLog): number => refuels.reduce((last, it) => Math.max(last, it.timeMs), 0)
  const known = new Set<number>()
  return exports
    .toSorted((a, b) => endOf(b) - endOf(a))
    .map((log) => {
      const byRepeat = groupBy(log.refuels, ({ odometer }) => known.has(Math.round(odometer)))
      for (const { line } of byRepeat.get(true) ?? []) log.file.leftOut.add(line, 'repeats another row')
      for (const { odometer } of log.refuels) if (odometer > 0) known.add(Math.round(odometer))
      return { ...log, refuels: byRepeat.get(false) ?? [] }
    })
}

function signOfTwoCars(exports: readonly FuelLog[], logs: readonly LevelLog[]): string | undefined {
  const names = [
    ...[...groupBy(exports, ({ app }) => app).values()].map((ofApp) => ofApp.flatMap(({ cars }) => cars)),
    logs.flatMap(({ channels }) => channels.flatMap(({ vehicle }) => vehicle || [])),
  ]
  for (const [one = '', ...rest] of names) {
    const other = rest.find((it) => plainText(it) !== plainText(one))
    if (other !== undefined) return `${quoted(one)} and ${quoted(other)}`
  }
  const readings = exports.flatMap(({ refuels }) => refuels.filter(({ odometer }) => odometer > 0)).sort(inOrder)
  const steps = readings.slice(1).map((to, i) => ({ from: readings[i] as LoggedRefuel, to }))
  for (const [isWithinFile, some] of groupBy(steps, ({ from, to }) => from.file === to.file)) {
    const impossible = some.filter(({ from, to }) => {
      const km = to.odometer - from.odometer
      return km < -DAILY_KM_MAX || km > DAILY_KM_MAX * (1 + (to.timeMs - from.timeMs) / DAY_MS)
    })
    // A typing error makes two impossible steps.
    const [first] = impossible
    if (first === undefined || 4 * impossible.length < some.length || (isWithinFile && impossible.length <= 2)) continue
    const [from, to] = [first.from, first.to].map(
      (it) => `${Math.round(it.odometer)} km (${basename(it.file.path)}, line ${it.line})`,
    )
    return `the odometer jumps from ${from} to ${to}`
  }
  return undefined
}
