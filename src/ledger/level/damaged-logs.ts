import { readFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { syncFolderOf } from '../../platform/files.js'
import { createPrivateFolder } from '../../platform/private-files.js'
import { replaceFile } from '../../platform/replace-file.js'
import { KEPT_FOLDER, keptPath, namesIn } from '../tables/kept-files.js'
import { LOG } from './checkpoint.js'
import { linkOrCopy } from './keep-file.js'
import { usableManifest } from './level-manifest.js'
import { encodeLog, firstSequenceOf, type LogContent, lastSequenceOf, readLog } from './log-records.js'
import { StoreError } from './store-error.js'

/**
 * Finds holes in a database's logs before LevelDB opens it (ADR 24). LevelDB would drop intact writes near a hole,
 * replay the later ones, and delete the log.
 *
 * Every write is synced before the next one begins, so a power cut can tear only the last one. A bad record that an
 * intact write follows is therefore damage.
 *
 * Invariant: a log is changed only after the file itself is kept.
 */

/**
 * Maximum number of damaged logs that a database keeps.
 * @limit files. Beyond the limit: A store with another damaged log does not open until you have moved them away.
 */
export const DAMAGED_LOGS_MAX = 64

/** The name of a kept log: a number that makes it unique, and the log's own name. */
export const DAMAGED_LOG = /^[0-9]+\.[0-9]+\.log$/

export interface LogHole {
  /** File name of the log. */
  readonly log: string
  /** Where the hole is, and what follows it. */
  readonly why: string
}

/** How a store continues after a hole. Without a policy, it does not open. */
export interface HolePolicy {
  /**
   * `drop` continues from before the hole, as from a backup. `replay` applies every intact write, which is safe only for
   * rows that never change.
   */
  readonly laterWrites: 'drop' | 'replay'
  /** Runs before any file is changed. */
  onHole?(hole: LogHole): void | Promise<void>
}

export interface LogFindings {
  /** A log whose earlier writes are in no other file, because a log or the end of the manifest is missing. */
  readonly gap: string | undefined
  /** The log whose last write is incomplete or fails its checksum. LevelDB discards that write. */
  readonly torn: string | undefined
}

interface Log extends LogContent {
  readonly name: string
}

/**
 * Checks the logs that LevelDB will replay, and applies the policy if they have a hole.
 * @throws StoreError `damaged-log`, or an error of the file system
 */
export async function checkLogs(folder: string, policy: HolePolicy | undefined): Promise<LogFindings> {
  const manifest = usableManifest(folder)
  const logs = await liveLogs(folder, manifest?.logNumber ?? 0)
  const first = logs.findIndex(({ badAt }) => badAt !== undefined)
  const [damaged, ...later] = first === -1 ? [] : logs.slice(first)
  const gap = manifest && gapIn(first === -1 ? logs : logs.slice(0, first + 1), manifest.lastSequence)
  if (damaged === undefined) return { gap, torn: undefined }
  const intact = damaged.after.length + later.flatMap(writesOf).length
  if (intact === 0) return { gap, torn: damaged.name }
  const why = `it has a bad record at byte ${damaged.badAt}, but intact writes follow (${intact})`
  if (policy === undefined) throw new StoreError('damaged-log', `the log ${damaged.name} is damaged: ${why}`)
  await policy.onHole?.({ log: damaged.name, why })
  keep(folder, [damaged, ...later])
  // The damaged log goes last. If it were repaired first, a crash would hide the hole before the later logs.
  for (const log of [...later.toReversed(), damaged]) {
    const path = join(folder, log.name)
    const before = log === damaged ? log.before : []
    replaceFile(path, encodeLog(policy.laterWrites === 'replay' ? writesOf(log) : before))
  }
  return { gap, torn: undefined }
}

/** Returns the first log that does not continue the writes before it. @param sequence the manifest's last one */
function gapIn(logs: readonly Log[], sequence: number): string | undefined {
  let last = sequence
  for (const { name, before } of logs) {
    const [first] = before
    if (first === undefined) continue
    if (firstSequenceOf(first) > last + 1) return name
    last = Math.max(last, lastSequenceOf(before.at(-1) ?? first))
  }
  return undefined
}

const writesOf = ({ before, after }: LogContent): readonly Buffer[] => [...before, ...after]

async function liveLogs(folder: string, first: number): Promise<readonly Log[]> {
  const numberOf = (name: string): number => Number.parseInt(name, 10)
  const names = namesIn(folder).filter((name) => LOG.test(name) && numberOf(name) >= first)
  const logs: Log[] = []
  for (const name of names.sort((a, b) => numberOf(a) - numberOf(b)))
    logs.push({ name, ...readLog(await readFile(join(folder, name))) })
  return logs
}

function keep(folder: string, logs: readonly Log[]): void {
  const kept = join(folder, KEPT_FOLDER)
  if (damagedLogsOf(folder).length + logs.length > DAMAGED_LOGS_MAX)
    throw new Error(`another log is damaged, but ${kept} may keep at most ${DAMAGED_LOGS_MAX}`)
  createPrivateFolder(kept)
  syncFolderOf(kept)
  for (const { name } of logs) {
    const path = keptPath(kept, name, undefined)
    linkOrCopy(join(folder, name), path)
    syncFolderOf(path)
  }
}

/** Returns the paths of the damaged logs that a database keeps, oldest first. They stay until an operator deletes them. */
export function damagedLogsOf(folder: string): readonly string[] {
  const numberOf = (name: string): number => Number(name.split('.')[1])
  return namesIn(join(folder, KEPT_FOLDER))
    .filter((name) => DAMAGED_LOG.test(name))
    .sort((a, b) => numberOf(a) - numberOf(b))
    .map((name) => join(folder, KEPT_FOLDER, name))
}

/** Returns the intact writes in a kept log. */
export const intactWritesIn = (path: string): readonly Buffer[] => writesOf(readLog(readFileSync(path)))
