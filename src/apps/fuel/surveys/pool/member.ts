import { readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { EtalonError } from '../../../../base/errors.ts'
import { DAY_MS } from '../../../../base/units.ts'
import { unreadable } from '../../../../platform/bounded-file.ts'
import { badTable, inFile, quoted } from '../../../tables/index.ts'
import { plainText } from '../../readers/columns.ts'
import type { FuelLog, FuelLogOptions, LoggedRefuel } from '../../readers/drivers/fuel-log.ts'
import { joinFiles } from '../../readers/join/join.ts'
import { REPEATED_ROW } from '../../readers/left-out.ts'
import type { LevelLog } from '../../readers/logs/level-log.ts'
import { refuelsOfLogs } from '../../readers/logs/refuels.ts'
import { MonthNames } from '../../readers/month-names.ts'
import { READING } from '../../readers/reading.ts'
import { inOrder, type StatementFile } from '../../readers/refuel.ts'
import { readMemberFile, TABLE_NAME } from './member-file.ts'

/** Reads the folder of one club member: the exports of one car's fuel log, and its OBD logs. */

/**
 * Maximum depth of nested folders inside a club member's folder.
 * @limit folders. Beyond the limit: The folder is left out.
 */
const MEMBER_DEPTH_MAX = 4
/** The greatest plausible distance for a car in one day. */
const DAILY_KM_MAX = 2_500
const SYSTEM_NAME = /^(?:\.|~\$|__MACOSX$|thumbs\.db$|desktop\.ini$)/i

export interface Member {
  readonly folder: string
  readonly apps: readonly string[]
  readonly files: readonly StatementFile[]
  /** Files that are not tables, such as photos of receipts. */
  readonly ignored: readonly string[]
  /** Why a file, the logs or the whole folder were left out. */
  readonly problems: readonly EtalonError[]
  /** The member's refuels, oldest first. */
  readonly refuels: readonly LoggedRefuel[]
}

/** Lists a folder, skipping hidden and system files. @throws EtalonError `cli/unreadable` */
export function listFolder(folder: string): { readonly files: string[]; readonly folders: string[] } {
  try {
    const paths = readdirSync(folder)
      .filter((it) => !SYSTEM_NAME.test(it))
      .sort()
      .map((it) => join(folder, it))
    const byKind = Map.groupBy(paths, (it) => statSync(it, { throwIfNoEntry: false })?.isDirectory() === true)
    return { files: byKind.get(false) ?? [], folders: byKind.get(true) ?? [] }
  } catch (error) {
    throw unreadable(folder, error)
  }
}

/** Runs a step. On an `EtalonError`, adds it to `problems` and returns `undefined`. */
async function attempt<T>(problems: EtalonError[], step: () => T | Promise<T>): Promise<T | undefined> {
  try {
    return await step()
  } catch (error) {
    if (!(error instanceof EtalonError)) throw error
    // Replace a remedy that mentions `--part` or `--column`, because those options belong to other commands.
    const isForeign = /--(?:part|column)/.test(error.remedy)
    const remedy = 'Provide each table as a separate CSV file, with one column for each quantity.'
    problems.push(isForeign ? badTable(error.message, remedy) : error)
    return undefined
  }
}

async function filesBelow(folder: string, problems: EtalonError[], depth = 0): Promise<string[]> {
  const listed = await attempt(problems, () => {
    if (depth <= MEMBER_DEPTH_MAX) return listFolder(folder)
    throw badTable(`${folder} is nested too deeply`, "Move its files into the member's folder.")
  })
  let files = listed?.files ?? []
  for (const inner of listed?.folders ?? []) files = files.concat(await filesBelow(inner, problems, depth + 1))
  return files
}

async function readFiles(paths: readonly string[], options: FuelLogOptions) {
  const exports: FuelLog[] = []
  const logs: LevelLog[] = []
  const readEach = async (some: readonly string[], problems: EtalonError[]): Promise<string[]> => {
    const failed: string[] = []
    for (const path of some) {
      const read = await attempt(problems, () => readMemberFile(path, options, logs).catch(inFile(path)))
      if (read === undefined) failed.push(path)
      else if ('app' in read) exports.push(read)
      else logs.push(read)
    }
    return failed
  }
  const unread: EtalonError[] = []
  // Retry the files that failed. A later file may have revealed the language of their month names.
  await readEach(await readEach(paths, []), unread)
  return { exports, logs, unread }
}

/**
 * Reads one member's folder. Unreadable files are skipped and listed in `problems`, so that they do not make the whole
 * pool fail.
 */
export async function readMember(folder: string, options: Omit<FuelLogOptions, 'months'>): Promise<Member> {
  const problems: EtalonError[] = []
  const paths = await filesBelow(folder, problems)
  const tables = paths.filter((it) => TABLE_NAME.test(it))
  const { exports, logs, unread } = await readFiles(tables, { ...options, months: new MonthNames() })
  problems.push(...unread)
  const current = withoutSuperseded(exports)
  const mayLackExport = problems.length > 0
  const rises = (await attempt(problems, () => refuelsOfLogs(logs, () => ''))) ?? []
  const joined = await attempt(problems, () => {
    const sign = signOfTwoCars(current, logs)
    // Force the join even if few refuels match a level log, because drivers log levels only occasionally.
    if (sign === undefined) return joinFiles([...current, ...rises], { reading: READING, isForced: true })
    const remedy = 'Keep one car for each member, and remove the files of the other.'
    throw badTable(`${folder} seems to have two cars: ${sign}`, remedy)
  })
  // The cast is safe, because `joinFiles` keeps every field of the refuels from the fuel-log exports.
  const refuels = ((joined ?? []) as LoggedRefuel[]).sort(inOrder)
  return {
    folder: basename(folder),
    apps: [...new Set(exports.map(({ app }) => app))],
    files: [...exports, ...logs].map(({ file }) => file),
    ignored: paths.filter((it) => !TABLE_NAME.test(it)),
    problems,
    refuels: mayLackExport ? refuels.map(withGapBetweenExports) : refuels,
  }
}

/**
 * Marks a gap wherever a refuel comes from a different export than the refuel before it, because a skipped file may
 * have had refuels in between.
 */
const withGapBetweenExports = (refuel: LoggedRefuel, i: number, all: readonly LoggedRefuel[]): LoggedRefuel =>
  i > 0 && all[i - 1]?.file !== refuel.file ? { ...refuel, followsGap: true } : refuel

/**
 * Removes refuels that appear in several exports. The export that ends last wins, because the driver may have corrected
 * the entry in the meantime.
 */
function withoutSuperseded(exports: readonly FuelLog[]): FuelLog[] {
  const endOf = ({ refuels }: FuelLog): number => refuels.reduce((last, it) => Math.max(last, it.timeMs), 0)
  const known = new Set<number>()
  return exports
    .toSorted((a, b) => endOf(b) - endOf(a))
    .map((log) => {
      const byRepeat = Map.groupBy(log.refuels, ({ odometer }) => known.has(Math.round(odometer)))
      for (const { line } of byRepeat.get(true) ?? []) log.file.leftOut.add(line, REPEATED_ROW)
      for (const { odometer } of log.refuels) if (odometer > 0) known.add(Math.round(odometer))
      return { ...log, refuels: byRepeat.get(false) ?? [] }
    })
}

function signOfTwoCars(exports: readonly FuelLog[], logs: readonly LevelLog[]): string | undefined {
  const names = [
    ...[...Map.groupBy(exports, ({ app }) => app).values()].map((ofApp) => ofApp.flatMap(({ cars }) => cars)),
    logs.flatMap(({ channels }) => channels.flatMap(({ vehicle }) => vehicle || [])),
  ]
  for (const [one = '', ...rest] of names) {
    const other = rest.find((it) => plainText(it) !== plainText(one))
    if (other !== undefined) return `${quoted(one)} and ${quoted(other)}`
  }
  const readings = exports.flatMap(({ refuels }) => refuels.filter(({ odometer }) => odometer > 0)).sort(inOrder)
  const steps = readings.slice(1).map((to, i) => ({ from: readings[i] as LoggedRefuel, to }))
  for (const [isWithinFile, some] of Map.groupBy(steps, ({ from, to }) => from.file === to.file)) {
    const impossible = some.filter(({ from, to }) => {
      const km = to.odometer - from.odometer
      return km < -DAILY_KM_MAX || km > DAILY_KM_MAX * (1 + (to.timeMs - from.timeMs) / DAY_MS)
    })
    // Tolerate impossible steps if they are less than a quarter of the steps. Within files, always tolerate two, since
    // one mistyped odometer reading already causes that many.
    const [first] = impossible
    if (first === undefined || 4 * impossible.length < some.length || (isWithinFile && impossible.length <= 2)) continue
    const [from, to] = [first.from, first.to].map(
      (it) => `${Math.round(it.odometer)} km (${basename(it.file.path)}, line ${it.line})`,
    )
    return `the odometer jumps from ${from} to ${to}`
  }
  return undefined
}
